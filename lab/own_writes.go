package lab

import (
	"cmp"
	"context"
	"os"
	"slices"
	"time"

	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/internal/nodes/keptdir"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/say"
	"redislab/lab/view"
)

// askWriteAccess returns what a data node outside of a cluster shows now. It waits only briefly.
func askWriteAccess(ctx context.Context, n *Node) members.Access {
	if n.spec.Cluster || n.spec.Sentinel || n.State() != StateUp {
		return members.AccessUnknown
	}
	ctx, cancel := context.WithTimeout(ctx, refreshTimeout)
	defer cancel()
	conn := n.readerConn()
	defer conn.Close()
	const setting = "replica-read-only"
	replies, err := askAll(ctx, conn, []string{"CONFIG", "GET", setting}, []string{"INFO", "commandstats"})
	if err != nil {
		return members.AccessUnknown
	}
	return members.AccessOf(replies[0].Fields()[setting], view.ParseInfo(replies[1].Text))
}

// keepOwnWrites keeps a copy of the snapshots of a replica that is about to be removed, if they may have writes that
// clients have sent to the replica itself. It returns the notes for the answer. It doesn't refuse the removal, because
// such a key looks just like one that the master has since changed or deleted.
func (n *Node) keepOwnWrites(ctx context.Context, v View) ([]say.Text, error) {
	if n.spec.Cluster || n.spec.Sentinel || n.writeAccess.RulesOutOwnWrites(askWriteAccess(ctx, n)) {
		return nil, nil
	}
	c := replicaComparison{replica: n, isLinked: v.Node(n.ID()).LinkStatus == "up"}
	for _, m := range n.lab.healthyMasters(v, n) { // there is one at most
		c.master = n.lab.Node(m.ID)
	}
	differs, err := c.saveIfDifferent(ctx)
	if err != nil || !differs {
		return nil, cmp.Or(err, ctx.Err())
	}
	aside, err := keptdir.BeforeRemoval(n.lab.dir, map[string]keptdir.Folder{n.ID(): presentFolder(n)})
	if err != nil {
		return nil, err
	}
	return []say.Text{say.Textf("its data differs from the master's, and clients may have written to it: "+
		"its snapshot is kept in %s",
		"它的数据与主节点不同，客户端可能直接向它写入过：它的快照已保留在 %s", aside.Path())}, aside.Keep()
}

// replicaComparison compares the contents of a replica with those of its master.
type replicaComparison struct {
	replica, master *Node // master is nil if there is no healthy one
	isLinked        bool
}

// saveIfDifferent reports whether the replica has a snapshot with data that the master isn't shown to have. A running
// replica saves one if its memory has such data. Append-only files have no position, so no history has excused them.
func (c replicaComparison) saveIfDifferent(ctx context.Context) (bool, error) {
	n, own := c.replica, presentFolder(c.replica)
	isUp := n.State() == StateUp
	if isUp {
		own.Snapshot = runningWith(ctx, n, nil).Snapshot
	}
	if isUp && !c.isMemoryOnMaster(ctx) {
		if err := n.saveAsSnapshot(ctx, own); err != nil {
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
	keys, err := c.replica.scanKeys(ctx)
	if err != nil {
		return false
	}
	keys, err = c.compareKeys(ctx, append(keys, holdings.AllLibraries()))
	if err != nil || len(keys) == 0 || !c.isLinked {
		return err == nil && len(keys) == 0
	}
	waitCtx, cancel := context.WithTimeout(ctx, recompareTimeout)
	defer cancel()
	waitErr := c.replica.lab.life.WaitUntilMet(waitCtx, say.Text{}, func() []say.Text {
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
	gap, err := holdings.Compare(own, masters, c.replica.lab.keyTime.now)
	return gap.Keys(), err
}
