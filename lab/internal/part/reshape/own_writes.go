package reshape

import (
	"cmp"
	"context"
	"os"
	"slices"
	"time"

	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/internal/nodes/keptdir"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
)

// keepOwnWrites keeps a copy of the snapshots of a replica that is about to be removed, if they may have writes that
// clients have sent to the replica itself. It returns the notes for the answer. It doesn't refuse the removal, because
// such a key looks just like one that the master has since changed or deleted.
func (p *Part) keepOwnWrites(ctx context.Context, n *fleet.Node, v view.View) ([]say.Text, error) {
	if n.Spec().Cluster || n.Spec().Sentinel || n.WriteAccess.RulesOutOwnWrites(fleet.AskWriteAccess(ctx, n)) {
		return nil, nil
	}
	c := replicaComparison{part: p, replica: n, isLinked: v.Node(n.ID()).LinkStatus == "up"}
	for _, m := range p.healthyMasters(v, n) { // there is one at most
		c.master = p.fleet.Node(m.ID)
	}
	differs, err := c.saveIfDifferent(ctx)
	if err != nil || !differs {
		return nil, cmp.Or(err, ctx.Err())
	}
	aside, err := keptdir.BeforeRemoval(p.fleet.Root(), map[string]keptdir.Folder{n.ID(): fleet.PresentFolder(n)})
	if err != nil {
		return nil, err
	}
	return []say.Text{say.Textf("its data differs from the master's, and clients may have written to it: "+
		"its snapshot is kept in %s",
		"它的数据与主节点不同，客户端可能直接向它写入过：它的快照已保留在 %s", aside.Path())}, aside.Keep()
}

// replicaComparison compares the contents of a replica with those of its master.
type replicaComparison struct {
	part            *Part
	replica, master *fleet.Node // master is nil if there is no healthy one
	isLinked        bool
}

// saveIfDifferent reports whether the replica has a snapshot with data that the master isn't shown to have. A running
// replica saves one if its memory has such data. Append-only files have no position, so no history has excused them.
func (c replicaComparison) saveIfDifferent(ctx context.Context) (bool, error) {
	n, own := c.replica, fleet.PresentFolder(c.replica)
	isUp := n.State() == view.StateUp
	if isUp {
		own.Snapshot = runningWith(ctx, n, nil).Snapshot
	}
	if isUp && !c.isMemoryOnMaster(ctx) {
		if err := n.SaveAsSnapshot(ctx, own); err != nil {
			return false, say.Errorf("it may have taken writes of its own, and can't save them: %w",
				"它可能自己接受过写入，却无法保存这些写入：%w", err)
		}
		return true, nil
	}
	found, err := holdings.Files(os.DirFS(n.Dir()))
	return slices.ContainsFunc(found, func(f holdings.DataFile) bool {
		isDecided := f.ID == "" // by checkFilesAreHeld, without a history
		if f.Name == own.Snapshot {
			isDecided = isUp // by its memory
		}
		return !isDecided && !c.isFileOnMaster(ctx, f)
	}), err
}

func (c replicaComparison) isFileOnMaster(ctx context.Context, f holdings.DataFile) bool {
	saved, err := f.All()
	if err != nil {
		return false
	}
	lacking, err := c.lackingOnMaster(ctx, saved)
	return err == nil && len(lacking) == 0
}

// recompareTimeout is how long the keys that differ are compared again, since the master may just be changing them.
const recompareTimeout = 2 * time.Second

func (c replicaComparison) isMemoryOnMaster(ctx context.Context) bool {
	keys, err := c.replica.ScanKeys(ctx)
	if err != nil {
		return false
	}
	keys, err = c.compareKeys(ctx, append(keys, holdings.AllLibraries()))
	if err != nil || len(keys) == 0 || !c.isLinked {
		return err == nil && len(keys) == 0
	}
	waitCtx, cancel := context.WithTimeout(ctx, recompareTimeout)
	defer cancel()
	waitErr := c.part.fleet.Life.WaitUntilMet(waitCtx, say.Text{}, func() []say.Text {
		keys, err = c.compareKeys(ctx, keys)
		if err != nil || len(keys) == 0 {
			return nil
		}
		return []say.Text{{En: c.replica.ID()}}
	})
	return waitErr == nil && err == nil
}

// compareKeys returns those of the replica's keys that the master lacks, or has with another value.
func (c replicaComparison) compareKeys(ctx context.Context, keys []holdings.Key) ([]holdings.Key, error) {
	own, err := liveContents(ctx, c.replica)(keys)
	if err != nil {
		return nil, err
	}
	return c.lackingOnMaster(ctx, own)
}

func (c replicaComparison) lackingOnMaster(ctx context.Context, own holdings.Digests) ([]holdings.Key, error) {
	var masters []holdings.Contents
	if c.master != nil {
		masters = append(masters, liveContents(ctx, c.master))
	}
	gap, err := holdings.Compare(own, masters, c.part.fleet.KeyTime.Now)
	return gap.Keys(), err
}
