package lab

import (
	"context"
	"errors"
	"maps"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/keptdir"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/say"
)

func isLiveClusterMaster(v View, n *Node) bool {
	seen := v.Node(n.ID())
	return n.spec.Cluster && seen.Answers() && seen.Role == Master
}

// giveAndSaveShares is giveShares for a kept folder. It returns when the takers have the node's keys and function
// libraries on disk.
func (n *Node) giveAndSaveShares(ctx context.Context, v View, shares []members.Share) error {
	l := n.lab
	takers := lists.Map(shares, func(s members.Share) *Node { return l.MustNode(s.Taker) })
	hasSlots := len(v.SlotsOf(n.ID())) > 0
	libraries, err := n.libraries(ctx)
	if err != nil {
		return say.Errorf("reading its function libraries: %w", "读取它的函数库：%w", err)
	}
	if !hasSlots && len(libraries) == 0 && !presentFolder(n).HasFiles() {
		return nil
	}
	if err := n.giveLibraries(ctx, libraries, takers); err != nil {
		return err
	}
	return n.giveSharesWithCopy(ctx, v, shares, takers)
}

// giveSharesWithCopy sets files aside until each taker has saved its share. The keys exist only in memory for a while:
// the node may save at any time, and with its last slot it and its replicas begin to copy another master. A taker's
// save may also replace the last file with keys that an earlier reshard has moved.
func (n *Node) giveSharesWithCopy(ctx context.Context, v View, shares []members.Share, takers []*Node) error {
	folders := n.foldersAtRisk(v, takers)
	aside, err := keptdir.BeforeRemoval(n.lab.dir, folders)
	if err != nil {
		return err
	}
	err = n.saveAndGiveShares(ctx, shares, takers)
	if err != nil && len(folders) > 0 {
		err = say.Errorf("%w; its earlier files are in %s", "%w；它原来的文件在 %s", err, aside.Path())
		return errors.Join(err, aside.Keep())
	}
	return errors.Join(err, aside.Drop())
}

func (n *Node) saveAndGiveShares(ctx context.Context, shares []members.Share, takers []*Node) error {
	for _, taker := range takers { // one that can't save should get no slots
		if err := taker.saveForNextStart(ctx); err != nil {
			return err
		}
	}
	for _, s := range shares {
		if err := n.giveAndSaveShare(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

func (n *Node) giveAndSaveShare(ctx context.Context, s members.Share) error {
	if len(s.Slots) == 0 {
		return nil
	}
	taker := n.lab.MustNode(s.Taker)
	launch := taker.process.Status().Generation
	if err := n.giveShares(ctx, []members.Share{s}); err != nil {
		return err
	}
	if err := taker.saveForNextStart(ctx); err != nil {
		return err
	}
	hasRestarted := taker.process.Status().Generation != launch
	if hasRestarted || n.lab.viewToJudge(ctx).Node(s.Taker).Role != Master {
		return say.Errorf("%s was restarted or replaced meanwhile, and may have lost keys",
			"%s 在此期间被重启或取代，可能丢失了部分键", s.Taker)
	}
	return nil
}

// foldersAtRisk returns the folders of a cluster's master, its replicas and the takers, if they have data files.
func (n *Node) foldersAtRisk(v View, takers []*Node) map[string]keptdir.Folder {
	n.lab.syncNodeFiles()
	folders := map[string]keptdir.Folder{}
	for _, o := range n.lab.clusterNodes() {
		isAtRisk := o == n || v.Node(o.ID()).MasterID == n.ID() || slices.Contains(takers, o)
		if folder := presentFolder(o); isAtRisk && folder.HasFiles() {
			folders[o.ID()] = folder
		}
	}
	return folders
}

// giveLibraries gives the takers those function libraries of the node that they lack. It replaces none.
func (n *Node) giveLibraries(ctx context.Context, own map[string]string, takers []*Node) error {
	for _, name := range slices.Sorted(maps.Keys(own)) {
		isHeld := false
		for _, taker := range takers {
			has, err := taker.takeLibrary(ctx, name, own[name])
			if err != nil {
				return say.Errorf("giving %s the function library %s: %w", "向 %s 提供函数库 %s：%w", taker.ID(), name, err)
			}
			isHeld = isHeld || has
		}
		if !isHeld {
			return say.Errorf("no other master has its version of the function library %s: "+
				"load it there, or run `FUNCTION DELETE %[1]s` on %s",
				"其他主节点都没有它这个版本的函数库 %s：请在其他主节点上加载，或在 %s 上执行 `FUNCTION DELETE %[1]s`", name, n.ID())
		}
	}
	return nil
}

// takeLibrary loads a library unless the node has one of that name, and reports whether it then has this code.
func (n *Node) takeLibrary(ctx context.Context, name, code string) (bool, error) {
	codes, err := n.libraries(ctx)
	if present, ok := codes[name]; ok || err != nil {
		return present == code, err
	}
	conn := n.adminConn()
	defer conn.Close()
	_, err = askAll(ctx, conn, []string{"FUNCTION", "LOAD", code})
	return err == nil, err
}

// haveMastersSave makes the masters that have a node's data save it, before a kept folder gives up that node's files.
// Even a replica's files may be the only ones with some keys.
func (n *Node) haveMastersSave(ctx context.Context, v View) error {
	l := n.lab
	if !l.KeepsDir() || n.spec.Sentinel || !presentFolder(n).HasFiles() {
		return nil
	}
	masters, seen := l.healthyMasters(v, n), v.Node(n.ID())
	own := lists.Filter(masters, func(m NodeView) bool { return m.ID == seen.MasterID })
	isOrdinaryReplica := n.spec.Follows != "" && seen.Answers() && seen.LinkStatus == "up"
	if isOrdinaryReplica && len(own) > 0 { // otherwise any master may have keys from its files
		masters = own
	}
	for _, m := range masters {
		if err := l.MustNode(m.ID).saveForNextStart(ctx); err != nil {
			return err
		}
	}
	return nil
}
