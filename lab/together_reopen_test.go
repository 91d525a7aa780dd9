package lab_test

import (
	"maps"
	"os"
	"slices"
	"strings"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/internal/tests/testkit"
)

// reopen closes the lab, and starts the next one in dir.
func (tr *trial) reopen(dir string) {
	served := tr.served()
	isOrdinary := tr.isOrdinary(served)
	before, closeErr := tr.closeAndRecord()
	if dir != tr.keptDir {
		tr.keptDir, tr.saved.items, tr.saved.named = dir, keySet{}, map[string]bool{}
	}
	folders := tr.subfolders()
	tr.open(tr.newBackend())
	tr.beginRun()
	tr.checkMembers()
	if tr.isHealthy {
		tr.awaitHealth()
	}
	if tr.isHealthy && !tr.saved.isUnusual {
		maps.Copy(served, tr.served().within(tr.local)) // a master may get the data of its writable replica
		tr.checkServes(served)
	}
	if tr.isHealthy && isOrdinary {
		tr.checkLeavesNoTrace(folders)
	}
	tr.checkSaved("a clean end")
	tr.recover()
	lost := before.without(tr.survivors(), tr.deleted, tr.keysInNamedFolders())
	if len(lost) > 0 && closeErr == nil {
		tr.fail("a reopening loses keys", "%v", lost)
	}
}

// beginRun forgets what belongs to the last lab in the folder.
func (tr *trial) beginRun() {
	tr.recorded, tr.isContinued = nil, true
	tr.saved.isUnusual = tr.saved.isUnusual || len(tr.edited) > 0
}

// isOrdinary reports whether the next start has no reason to say anything, if the lab closes now.
func (tr *trial) isOrdinary(served keySet) bool {
	if !tr.isHealthy || tr.saved.isUnusual || strings.Contains(tr.topology, "replica-read-only=no") {
		return false
	}
	return !tr.isCluster() || maps.Equal(served, tr.reachable())
}

func (tr *trial) subfolders() []string {
	entries, err := os.ReadDir(tr.keptDir)
	testkit.Must(tr.t, err)
	return lists.Map(lists.Filter(entries, os.DirEntry.IsDir), os.DirEntry.Name)
}

// checkLeavesNoTrace demands that a start has said nothing, and has made no subfolder besides the nodes'.
func (tr *trial) checkLeavesNoTrace(foldersBefore []string) {
	tr.score.add("judged an ordinary reopening")
	if notices := noticeTexts(tr.lab); len(notices) > 0 {
		tr.fail("an ordinary reopening warns", "%s", notices[0])
	}
	for _, name := range tr.subfolders() {
		if !slices.Contains(foldersBefore, name) && tr.lab.Node(name) == nil {
			tr.fail("an ordinary reopening leaves a copy", "%s", name)
		}
	}
}

// reopenOtherwise closes the lab, and lets the next start differ from the last one, or kills it.
func (tr *trial) reopenOtherwise() {
	switchesAOF := tr.oneIn(8)
	if switchesAOF {
		tr.switchAppendOnly()
	}
	_, _ = tr.closeAndRecord() // closeLab has judged the error
	tr.isHealthy, tr.wasDisturbed = false, true
	switch {
	case switchesAOF:
		tr.startAgain("CONFIG SET appendonly")
	case tr.isSimulated() && tr.oneIn(5):
		tr.killDuringStart()
		tr.startAgain("a kill during Start")
	default:
		tr.startChanged()
	}
}

// switchAppendOnly makes the nodes write other files than the next start will load.
func (tr *trial) switchAppendOnly() {
	tr.score.add("drawn: CONFIG SET appendonly before the end")
	s, value := tr.look(), "yes"
	if s.has("appendonly=yes") {
		value = "no"
	}
	for _, id := range s.ids(servesData) {
		_ = tr.must("@" + id + " CONFIG SET appendonly " + value)
	}
	tr.saved.isUnusual = true
	tr.writeKeys()
}

// startAgain starts the present topology after something else than a clean end.
func (tr *trial) startAgain(after string) {
	tr.note("# start %s", tr.topology)
	tr.open(tr.newBackend())
	tr.goOn(after)
}

// goOn judges a start, and prepares the lab for more commands.
func (tr *trial) goOn(after string) {
	tr.beginRun()
	tr.checkSaved(after)
	if tr.members == nil {
		tr.members = lists.Map(tr.lab.Nodes(), (*lab.Node).ID)
	}
	if !tr.isOver {
		tr.recover()
	}
}

// startChanged starts with other settings or another topology. The trial then keeps these, or goes back.
func (tr *trial) startChanged() {
	usual, change := tr.topology, tr.drawChange()
	tr.score.add("drawn: next start with " + change.kind)
	tr.topology, tr.saved.isUnusual = change.topology, true
	if change.isTopology {
		tr.members, tr.isOver = nil, true
	}
	if tr.isSimulated() && tr.oneIn(6) {
		tr.killDuringStart()
	}
	if !tr.tryStart() {
		tr.topology = usual
		tr.startAgain("a failed start")
		return
	}
	if change.canStay && tr.oneIn(2) {
		tr.goOn(change.summary())
		return
	}
	tr.checkSaved(change.summary())
	tr.writeKeys()
	if tr.isSimulated() && tr.oneIn(4) {
		tr.killBetweenCommands()
	} else {
		_, _ = tr.closeAndRecord() // closeLab has judged the error
	}
	tr.topology = usual
	if !tr.tryStart() { // the files may now have a newer format
		tr.topology, tr.isOver = change.topology, true
		tr.startAgain("a failed start")
		return
	}
	tr.goOn("the return from " + change.summary())
}

// tryStart reports whether a start succeeds that is allowed to fail.
func (tr *trial) tryStart() bool {
	tr.note("# start %s", tr.topology)
	err := tr.tryOpen(tr.newBackend())
	if err != nil {
		tr.score.add("a changed start has failed, as it may")
	}
	return err == nil
}

// startChange is how a start differs from the one before.
type startChange struct {
	kind       string
	topology   string
	isTopology bool // it has other nodes
	canStay    bool // a healthy lab accepts all drawn commands with it
}

func (c startChange) summary() string {
	if c.isTopology {
		return "another topology"
	}
	return "other settings"
}

func (tr *trial) drawChange() startChange {
	kinds := []string{"another topology", "another topology", "another topology", "appendonly", "appendonly",
		"dbfilename", "appenddirname", "maxmemory", "databases", "save", "a node that can't start"}
	if tr.isSimulated() {
		kinds = append(kinds, "speaks")
	}
	c := startChange{kind: tr.pick(kinds...)}
	switch c.kind {
	case "another topology":
		c.topology, c.isTopology = tr.drawOtherTopology(), true
	case "appendonly":
		c.topology, c.canStay = toggled(tr.topology, "appendonly=yes"), true
	case "dbfilename":
		c.topology, c.canStay = toggled(tr.topology, "dbfilename="+otherSnapshotName), true
	case "appenddirname":
		c.topology, c.canStay = withSettings(toggled(tr.topology, "appenddirname=other"), "appendonly=yes"), true
	case "maxmemory":
		c.topology = withSettings(tr.topology, "maxmemory=1", "maxmemory-policy=allkeys-"+tr.pick("lru", "random"))
	case "databases":
		c.topology = withSettings(tr.topology, "databases=2")
	case "save":
		c.topology = withSettings(tr.topology, `save=""`)
	case "speaks":
		c.topology = withSettings(tr.topology, tr.pick(speaksValkey, speaksValkey, "speaks=7.0", "speaks=7.4"))
	default:
		nodes := lists.Filter(tr.firstMembers(), func(id string) bool { return strings.HasPrefix(id, "node") })
		c.topology = withSettings(tr.topology, tr.pick(nodes...)+".aclfile=missing.acl")
	}
	return c
}

// drawOtherTopology mostly changes only the numbers of nodes.
func (tr *trial) drawOtherTopology() string {
	shape, settings, _ := strings.Cut(tr.topology, " ")
	related := []string{"single", "one-to-one", "one-to-many:2", "tree:1,1"}
	switch {
	case tr.oneIn(3):
		return tr.drawTopology(tr.isSimulated())
	case tr.isCluster():
		related = []string{"cluster:3,0", "cluster:3,1", "cluster:4,0"}
	case strings.HasPrefix(shape, "sentinel"):
		related = []string{"sentinel:3,1", "sentinel:3,2", "sentinel:1,1"}
	}
	other := tr.pick(lists.Filter(related, func(s string) bool { return s != shape })...)
	return strings.TrimSpace(other + " " + settings)
}

// settingOf returns the value that a topology's text gives all nodes.
func settingOf(topology, name, otherwise string) string {
	for field := range strings.FieldsSeq(topology) {
		if value, ok := strings.CutPrefix(field, name+"="); ok {
			return value
		}
	}
	return otherwise
}

// withSettings returns a topology's text in which settings replace those of the same names.
func withSettings(topology string, settings ...string) string {
	names := lists.Map(settings, nameOfItem)
	isKept := func(field string) bool { return !slices.Contains(names, nameOfItem(field)) }
	return strings.Join(append(lists.Filter(strings.Fields(topology), isKept), settings...), " ")
}

// toggled adds a setting to a topology's text, or removes it if it is there.
func toggled(topology, setting string) string {
	if strings.Contains(topology, " "+setting) {
		return strings.Replace(topology, " "+setting, "", 1)
	}
	return withSettings(topology, setting)
}
