package lab_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/view"
	"redislab/node/redis/slot"
)

// The rule of a kept folder: whatever a clean end had saved is served after every later start, or is in a folder that
// a notice has named, unless a command, expiry or eviction during a run has deleted it.
//
// The trial knows what its own writes delete. What a fault or a move of slots has deleted, it sees only at the end of
// that run. Nothing excuses a loss during a start.

// savedData is what a kept folder owes its user.
type savedData struct {
	items keySet
	named map[string]bool // the paths of folders

	isAtRisk  bool // since the last start, a command may have deleted items that the trial can't name
	hasMoved  bool // MIGRATE may have deleted keys at a master that its replicas still have
	isUnusual bool // the folder may have data files that no node uses, so any start may have something to say
}

func newSavedData() savedData { return savedData{items: keySet{}, named: map[string]bool{}} }

// noteCommand records what a command may do to saved keys. Unlike other moves, remove-node must keep them on a disk.
func (d *savedData) noteCommand(name string, isCluster bool) {
	switch name {
	case "reshard", "move-keys", "close-slot", "fix-slots":
		d.hasMoved, d.isAtRisk = true, true
	case "remove-node":
		d.hasMoved = d.hasMoved || isCluster
	}
}

func noticeTexts(l *lab.Lab) []string {
	events := lists.Filter(l.Events(), func(e view.Event) bool { return e.Kind == view.EventKeptData })
	return lists.Map(events, func(e view.Event) string { return e.Text })
}

// readNotices records what a start has said. A notice about a node's own folder counts until that node starts.
func (tr *trial) readNotices(l *lab.Lab, startErr error) {
	notices := noticeTexts(l)
	if startErr != nil {
		notices = append(notices, startErr.Error())
	} else {
		for _, n := range l.Nodes() {
			delete(tr.saved.named, n.Dir())
		}
	}
	tr.acceptNotices(notices)
}

// acceptNotices records the subfolders that texts name. The path of a file doesn't name its folder.
func (tr *trial) acceptNotices(texts []string) {
	subfolder := regexp.MustCompile(regexp.QuoteMeta(tr.keptDir+string(filepath.Separator)) + `[\w./\\-]*\w`)
	for _, text := range texts {
		tr.note("# it says: %s", strings.ReplaceAll(text, "\n", " "))
		for _, path := range subfolder.FindAllString(text, -1) {
			if info, err := os.Stat(path); err == nil && info.IsDir() {
				tr.saved.named[path] = true
			}
		}
	}
}

func (tr *trial) keysInNamedFolders() keySet {
	all := keySet{}
	for path := range tr.saved.named {
		maps.Copy(all, tr.keysInFiles(path))
	}
	return all
}

// keepers returns the nodes whose files count at the end of a run.
func (tr *trial) keepers() []string {
	s := tr.look()
	if tr.saved.hasMoved {
		return s.ids(func(n view.NodeView) bool { return n.Role == view.Master })
	}
	return s.ids(keepsData)
}

func (tr *trial) keysInFoldersOf(ids []string) keySet {
	all := keySet{}
	for _, id := range ids {
		maps.Copy(all, tr.keysInFiles(filepath.Join(tr.keptDir, id)))
	}
	return all
}

// excuseLosses forgets the saved items that the run's commands have taken from all memory, or from all disks. left is
// what the nodes still have in both.
func (tr *trial) excuseLosses(left keySet) {
	if !tr.saved.isAtRisk {
		return
	}
	gone := tr.saved.items.without(left, tr.deleted, tr.keysInNamedFolders())
	if len(gone) > 0 {
		tr.score.add("excused: a run's faults or moves have deleted saved data")
		tr.note("# this run's commands have deleted %v", gone)
	}
	tr.saved.items = tr.saved.items.without(gone)
}

// prepareRemoval keeps earlier commands from excusing what the removal of a healthy cluster's master loses. The
// master's libraries go with it, as they belong to no slot.
func (tr *trial) prepareRemoval(id string) {
	if tr.keptDir == "" || !tr.isCluster() {
		return
	}
	s := tr.look()
	if !tr.isHealthy || !isMaster(s.Node(id)) {
		tr.saved.isAtRisk = true
		return
	}
	tr.excuseLosses(tr.served().within(tr.keysInFoldersOf(s.ids(isMaster))))
	tr.saved.isAtRisk = false
	maps.Copy(tr.deleted, tr.memoryOf(tr.lab.MustNode(id)).libraries())
}

// closeAndRecord closes the lab, and records what it has saved. It returns what the nodes had before.
func (tr *trial) closeAndRecord() (had keySet, err error) {
	if len(tr.look().Moving()) > 0 {
		tr.score.add("drawn: an open slot at the end")
	}
	had, keepers := tr.survivors(), tr.keepers()
	err = tr.closeLab()
	left := had.within(tr.keysInFoldersOf(keepers))
	tr.excuseLosses(left)
	if err == nil {
		maps.Copy(tr.saved.items, left)
	}
	return had, err
}

// checkSaved applies the rule to a lab that has started, and has had no command yet. after is what went before.
func (tr *trial) checkSaved(after string) {
	if !tr.isHealthy {
		tr.wait("3s") // a node may yet learn that it has lost its slots or its role
	}
	tr.saved.isAtRisk = false
	owed := tr.saved.items.without(tr.deleted)
	if len(owed) == 0 {
		return
	}
	tr.score.add("judged saved data after " + after)
	unserved := owed.without(tr.reachable())
	if len(unserved) == 0 {
		return
	}
	if lost := unserved.without(tr.keysInNamedFolders()); len(lost) > 0 {
		tr.fail("saved data is lost after "+after, "neither served nor in a named folder: %v\nin no file at all: %v",
			lost, lost.without(tr.keysInFiles(tr.keptDir)))
	}
	tr.score.add("found saved data only in a named folder")
}

// reachable returns what clients can get from the masters. In a cluster, a key must be where clients are sent for it.
func (tr *trial) reachable() keySet {
	all, masters := keySet{}, tr.askMasters()
	claims := lists.Map(masters, func(a nodeAnswer) slotClaims { return parseSlotClaims(a.clusterNodes) })
	for i, master := range masters {
		for item := range master.items {
			hasSlot := master.clusterNodes != "" && !isLibrary(item)
			if !hasSlot || claims[i].serves(slot.Of([]byte(nameOfItem(item))), claims) {
				all[item] = true
			}
		}
	}
	return all
}

// slotClaims is a node's own line of CLUSTER NODES.
type slotClaims struct {
	id    string
	slots []string // such as 7, 0-5460, [7->-ID] and [7-<-ID]
}

func parseSlotClaims(clusterNodes string) slotClaims {
	const firstSlotField = 8
	for line := range strings.Lines(clusterNodes) {
		if fields := strings.Fields(line); strings.Contains(fields[2], "myself") {
			return slotClaims{fields[0], fields[firstSlotField:]}
		}
	}
	return slotClaims{}
}

func (c slotClaims) owns(number int) bool {
	return slices.ContainsFunc(c.slots, func(field string) bool {
		from, to, isRange := strings.Cut(field, "-")
		first, err := strconv.Atoi(from)
		last := first
		if isRange {
			last, _ = strconv.Atoi(to) // only the mark of an open slot isn't a number
		}
		return err == nil && first <= number && number <= last
	})
}

// serves reports whether the node owns a slot, or the owner sends clients there with ASK. Importing alone isn't
// enough: a node that starts with keys of another node's slot marks that slot as importing.
func (c slotClaims) serves(number int, masters []slotClaims) bool {
	return c.owns(number) || slices.ContainsFunc(masters, func(owner slotClaims) bool {
		return slices.Contains(owner.slots, fmt.Sprintf("[%d->-%s]", number, c.id)) &&
			slices.Contains(c.slots, fmt.Sprintf("[%d-<-%s]", number, owner.id))
	})
}
