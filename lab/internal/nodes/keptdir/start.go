package keptdir

import (
	"context"
	"path/filepath"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/say"
	"redislab/node/base/files"
	"redislab/node/redis/version"
)

// Node is a node that is about to start.
type Node struct {
	ID string
	Folder
	Version      version.Version
	Master       string // the node at the top of the chain that it will replicate; "" for a master
	WasWritable  bool   // as a replica, by its last configuration
	IgnoresFiles bool   // it is a sentinel, or starts from a moment of another lab
}

// Start guards the data of one start. The nil Start has no data to guard.
type Start struct {
	own      *backup   // nil if the nodes have no data
	leftOver []*backup // by earlier labs that ended before their review
	kept     []string  // the backups that were announced
	loaded   map[string]load
	served   map[string][]Stamp

	unconfirmed      []*backup // that Review has kept
	replacesLeftOver bool      // own has the same files as such a backup had
}

// SetAside copies the nodes' data files to a new subfolder of dir. Then, if a replica has all the writes of its master
// and more, the master gets that replica's data, and a notice says so. It returns nil if there is no data.
func SetAside(dir string, nodes []Node) (*Start, []Notice, error) {
	s := &Start{loaded: map[string]load{}, served: map[string][]Stamp{}}
	err := s.findEarlier(dir, nodes)
	if err == nil {
		err = s.copyFiles(dir, nodes)
	}
	if err != nil {
		return nil, nil, say.Errorf("no node was started, because the lab can't set their data files aside: %w; "+
			"make room in %s, or fix that file",
			"无法先保存一份数据文件，因此没有启动任何节点：%w；请在 %s 腾出空间，或修复该文件", err, dir)
	}
	if s.own == nil && len(s.leftOver) == 0 {
		return nil, nil, nil
	}
	notices, err := s.donate(nodes)
	return s, notices, err
}

// findEarlier drops an unchecked backup that the next one would only repeat, so that failing starts pile up no copies.
func (s *Start) findEarlier(dir string, nodes []Node) error {
	kept, unchecked, err := findBackups(dir)
	if err != nil {
		return err
	}
	s.kept = kept
	for _, path := range unchecked {
		b, err := readBackup(path)
		if err != nil {
			return err
		}
		if b.isInUse(nodes) {
			continue
		}
		if !b.isUnchanged() {
			s.leftOver = append(s.leftOver, b)
			continue
		}
		if err := b.drop(); err != nil {
			return err
		}
		s.replacesLeftOver = true
	}
	return nil
}

func (s *Start) copyFiles(dir string, nodes []Node) error {
	listings := map[string]map[string]fileKind{}
	for _, n := range nodes {
		listing, err := n.listing()
		if err != nil {
			return err
		}
		if listing != nil {
			listings[n.ID] = listing
		}
	}
	if len(listings) == 0 {
		return nil
	}
	b, err := makeBackup(dir, beforeStart, func(path string) error {
		for _, n := range nodes {
			if err := n.copyInto(path, listings[n.ID]); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if b.hasNoData() {
		return b.drop()
	}
	s.own = b
	return nil
}

// copyInto also copies the note of a node without data files, since that note may record a FLUSHALL.
func (n Node) copyInto(backup string, listing map[string]fileKind) error {
	target := Folder{Path: filepath.Join(backup, n.ID)}
	if listing == nil && exists(n.join(noteName)) {
		listing = map[string]fileKind{noteName: description}
	}
	if err := n.copyTo(target, listing); err != nil {
		return err
	}
	if listing == nil || !n.WasWritable {
		return nil
	}
	copied := target.readNote()
	copied.Memory.IsWritable = true
	return target.writeNote(copied)
}

// donate gives masters the data of replicas that are ahead, and notes what each node is going to load.
func (s *Start) donate(nodes []Node) (notices []Notice, err error) {
	if s.own == nil {
		return nil, nil
	}
	var starters []*starter
	for _, n := range nodes {
		if !n.IgnoresFiles {
			set := s.own.loadedBy(n.ID, n.Layout)
			s.loaded[n.ID] = load{set: set}
			starters = append(starters, &starter{n, set})
		}
	}
	for _, d := range findDonations(starters, s.own.emptied()) {
		if err := d.carryOut(); err != nil {
			return notices, say.Errorf("giving %s the data of %s: %w", "让 %s 改用 %s 的数据：%w",
				d.master.ID, d.replica.ID, err)
		}
		s.loaded[d.master.ID] = load{set: d.replica.data, isDonated: true}
		notices = append(notices, describeDonation(d))
	}
	return notices, nil
}

// Review compares the copies with what the masters have. It drops what they have, and keeps the rest. If ctx ends
// first, the next start does that.
func (s *Start) Review(ctx context.Context, now Served) (notices []Notice, err error) {
	j := newJudge(now, s.loaded)
	doubts := map[*backup]map[*dataSet]doubt{}
	all := s.leftOver
	if s.own != nil {
		j.emptied = lists.Filter(s.own.emptied(), func(c holdings.Copy) bool { return c.IsCurrent })
		doubts[s.own] = j.doubts(s.own, s.isKept)
		s.noteServed(j)
		all = append(slices.Clip(all), s.own)
	}
	for _, b := range s.leftOver {
		// The masters' histories don't count, since the start that left it may have removed keys.
		earlier := &judge{Served: now, served: s.unchangedAndServed(b, j)}
		doubts[b] = earlier.doubts(b, s.isKept)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	for _, b := range all {
		said, err := s.conclude(b, doubts[b])
		if err != nil {
			return notices, say.Errorf("keeping the nodes' earlier files in %s: %w", "把节点原来的文件保存到 %s：%w", b.path, err)
		}
		notices = append(notices, said...)
	}
	s.own, s.leftOver, s.loaded = nil, nil, nil
	return notices, nil
}

// unchangedAndServed returns the sets of an earlier backup that this start has found again, and seen served.
func (s *Start) unchangedAndServed(b *backup, j *judge) (sets []*dataSet) {
	for _, set := range b.sets() {
		isSame := func(o *dataSet) bool { return set.fingerprint().isAmong(o.fingerprint()) }
		if slices.ContainsFunc(j.served, isSame) {
			sets = append(sets, set)
		}
	}
	return sets
}

// isKept reports whether a backup that was announced has the same files.
func (s *Start) isKept(n *nodeCopy, set *dataSet) bool {
	return slices.ContainsFunc(s.kept, func(path string) bool {
		return set.hasCopyIn(Folder{Path: filepath.Join(path, n.id)})
	})
}

func (s *Start) noteServed(j *judge) {
	for _, n := range s.own.nodes {
		for _, set := range n.sets {
			if j.isServed(set) {
				s.served[n.id] = append(s.served[n.id], set.Files)
			}
		}
	}
}

// conclude leaves only the doubtful sets in a backup.
func (s *Start) conclude(b *backup, doubts map[*dataSet]doubt) (notices []Notice, err error) {
	isLeftOver := b != s.own || s.replacesLeftOver
	for _, n := range b.nodes {
		needed := slices.DeleteFunc(slices.Clone(n.sets), func(set *dataSet) bool {
			_, isDoubtful := doubts[set]
			return !isDoubtful || s.isKept(n, set) // this review may just have kept it
		})
		if err := n.keepOnly(needed); err != nil {
			return nil, err
		}
		if len(needed) > 0 {
			notices = append(notices, describeDoubts(n, needed, doubts))
		}
	}
	isNeeded := len(notices) > 0
	if isLeftOver {
		notices = slices.Insert(notices, 0, describeLeftOver(b, isNeeded))
	}
	if !isNeeded {
		return notices, b.drop()
	}
	s.kept, s.unconfirmed = append(s.kept, b.path), append(s.unconfirmed, b)
	return notices, b.detach()
}

// Confirm notes that the user has got the notices of Review. Until then, the next start would name the copies again.
func (s *Start) Confirm() {
	if s == nil {
		return
	}
	for _, b := range s.unconfirmed {
		_ = b.markAnnounced() // otherwise it is only named twice
	}
}

func (n *nodeCopy) keepOnly(needed []*dataSet) error {
	if len(needed) == 0 {
		return files.RemoveAll(n.Path)
	}
	for _, s := range n.sets {
		if slices.Contains(needed, s) {
			continue
		}
		if err := s.remove(); err != nil {
			return err
		}
	}
	return nil
}

// IsUnreviewed reports whether the nodes may lack some of their files' data without anybody having noticed.
func (s *Start) IsUnreviewed() bool { return s != nil && s.own != nil }

// Abandon leaves the copy of a start that has failed to the next start.
func (s *Start) Abandon() {
	if s.IsUnreviewed() {
		_ = s.own.detach() // until somebody writes into the node's file, a link keeps the data too
	}
}

// Served returns the data sets in a node's folder that Review has seen served.
func (s *Start) Served(id string) []Stamp {
	if s == nil {
		return nil
	}
	return s.served[id]
}
