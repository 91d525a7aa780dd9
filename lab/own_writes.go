package lab

import (
	"context"
	"os"
	"slices"
	"time"

	"redislab/lab/internal/holdings"
	"redislab/lab/internal/members"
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
	sources, err := c.differingSnapshots(ctx)
	if err != nil || len(sources) == 0 {
		return nil, err
	}
	aside, err := members.SetAside(n.lab.dir, n.ID(), sources)
	if err != nil {
		return nil, err
	}
	return []say.Text{say.Textf("its data differs from the master's, and clients may have written to it: "+
		"its snapshot is kept in %s",
		"它的数据与主节点不同，客户端可能直接向它写入过：它的快照已保留在 %s", aside.Keep())}, nil
}

// replicaComparison compares the contents of a replica with those of its master.
type replicaComparison struct {
	replica, master *Node // master is nil if there is no healthy one
	isLinked        bool
}

// differingSnapshots returns the replica's snapshots with data that the master isn't shown to have. A running replica
// saves one if its memory has such data. Append-only files have no position, so no history has excused them.
func (c replicaComparison) differingSnapshots(ctx context.Context) (sources []members.Source, err error) {
	n := c.replica
	own := dataSource(n, n.startSettings(nil))
	var differing []string
	if n.State() == StateUp {
		own.Layout.Snapshot = runningWith(ctx, n, nil).Snapshot
		if !c.isMemoryOnMaster(ctx) {
			if err := n.saveAsSnapshot(ctx, own); err != nil {
				return nil, say.Errorf("it may have taken writes of its own, and can't save them: %w",
					"它可能自己接受过写入，却无法保存这些写入：%w", err)
			}
			differing = append(differing, own.Layout.Snapshot)
		}
	} else if !c.isSnapshotOnMaster(ctx, own.Folder, own.Layout.Snapshot) {
		differing = append(differing, own.Layout.Snapshot)
	}
	found, err := holdings.Files(os.DirFS(own.Folder))
	if err != nil {
		return nil, err
	}
	for _, f := range found {
		isOtherSnapshot := f.ID != "" && f.Name != own.Layout.Snapshot
		if isOtherSnapshot && !c.isSnapshotOnMaster(ctx, own.Folder, f.Name) {
			differing = append(differing, f.Name)
		}
	}
	for _, name := range differing {
		own.Layout = holdings.Layout{Snapshot: name}
		sources = append(sources, own)
	}
	return slices.DeleteFunc(sources, func(s members.Source) bool { return !s.HasFiles() }), ctx.Err()
}

func (c replicaComparison) isSnapshotOnMaster(ctx context.Context, folder, name string) bool {
	now := c.replica.lab.keyTime.save(forExport).Keys
	saved, err := holdings.ReadInventory(os.DirFS(folder), name, now)
	return err == nil && c.lackingOnMaster(ctx, saved).IsEmpty()
}

// recompareTimeout is how long the keys that differ are compared again, since the master may just be changing them.
const recompareTimeout = 2 * time.Second

func (c replicaComparison) isMemoryOnMaster(ctx context.Context) bool {
	keys, err := c.replica.scanKeys(ctx)
	if err != nil {
		return false
	}
	rest, err := c.compareKeys(ctx, keys)
	if err != nil || rest.IsEmpty() || !c.isLinked {
		return err == nil && rest.IsEmpty()
	}
	waitCtx, cancel := context.WithTimeout(ctx, recompareTimeout)
	defer cancel()
	waitErr := c.replica.lab.life.WaitUntilMet(waitCtx, say.Text{}, func() []say.Text {
		rest, err = c.compareKeys(ctx, rest.KeyNames())
		if err != nil || rest.IsEmpty() {
			return nil
		}
		return []say.Text{{En: c.replica.ID()}}
	})
	return waitErr == nil && err == nil
}

// compareKeys returns what the master lacks of these keys of the replica, and of its libraries.
func (c replicaComparison) compareKeys(ctx context.Context, keys []holdings.Key) (holdings.Inventory, error) {
	own, err := c.replica.completeInventory(ctx, keys)
	if err != nil {
		return own, err
	}
	return c.lackingOnMaster(ctx, own), nil
}

// lackingOnMaster returns all of an inventory if the master can't be read.
func (c replicaComparison) lackingOnMaster(ctx context.Context, own holdings.Inventory) holdings.Inventory {
	if c.master == nil || own.IsEmpty() {
		return own
	}
	held, err := c.master.inventory(ctx, own.KeyNames())
	if err != nil {
		return own
	}
	return own.Without(held)
}
