package reshape

import (
	"context"
	"errors"
	"maps"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/keptdir"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
)

func isLiveClusterMaster(v view.View, n *fleet.Node) bool {
	seen := v.Node(n.ID())
	return n.Spec().Cluster && seen.Answers() && seen.Role == view.Master
}

// giveAndSaveShares is giveShares for a kept folder. It returns when the takers have the node's keys and function
// libraries on disk.
func (p *Part) giveAndSaveShares(ctx context.Context, n *fleet.Node, v view.View, shares []members.Share) error {
	takers := lists.Map(shares, func(s members.Share) *fleet.Node { return p.fleet.MustNode(s.Taker) })
	hasSlots := len(v.SlotsOf(n.ID())) > 0
	libraries, err := n.Libraries(ctx)
	if err != nil {
		return say.Errorf("reading its function libraries: %w", "读取它的函数库：%w", err)
	}
	if !hasSlots && len(libraries) == 0 && !fleet.PresentFolder(n).HasFiles() {
		return nil
	}
	if err := p.giveLibraries(ctx, n, libraries, takers); err != nil {
		return err
	}
	return p.giveSharesWithCopy(ctx, n, v, shares, takers)
}

// giveSharesWithCopy sets files aside until each taker has saved its share. The keys exist only in memory for a while:
// the node may save at any time, and with its last slot it and its replicas begin to copy another master. A taker's
// save may also replace the last file with keys that an earlier reshard has moved.
func (p *Part) giveSharesWithCopy(ctx context.Context, n *fleet.Node, v view.View, shares []members.Share, takers []*fleet.Node) error {
	folders := p.foldersAtRisk(n, v, takers)
	aside, err := keptdir.BeforeRemoval(p.fleet.Root(), folders)
	if err != nil {
		return err
	}
	err = p.saveAndGiveShares(ctx, n, shares, takers)
	if err != nil && len(folders) > 0 {
		err = say.Errorf("%w; its earlier files are in %s", "%w；它原来的文件在 %s", err, aside.Path())
		return errors.Join(err, aside.Keep())
	}
	return errors.Join(err, aside.Drop())
}

func (p *Part) saveAndGiveShares(ctx context.Context, n *fleet.Node, shares []members.Share, takers []*fleet.Node) error {
	for _, taker := range takers { // one that can't save should get no slots
		if err := taker.SaveForNextStart(ctx); err != nil {
			return err
		}
	}
	for _, s := range shares {
		if err := p.giveAndSaveShare(ctx, n, s); err != nil {
			return err
		}
	}
	return nil
}

func (p *Part) giveAndSaveShare(ctx context.Context, n *fleet.Node, s members.Share) error {
	if len(s.Slots) == 0 {
		return nil
	}
	taker := p.fleet.MustNode(s.Taker)
	launch := taker.Generation()
	if err := p.giveShares(ctx, n, []members.Share{s}); err != nil {
		return err
	}
	if err := taker.SaveForNextStart(ctx); err != nil {
		return err
	}
	hasRestarted := taker.Generation() != launch
	if hasRestarted || p.fleet.ViewToJudge(ctx).Node(s.Taker).Role != view.Master {
		return say.Errorf("%s was restarted or replaced meanwhile, and may have lost keys",
			"%s 在此期间被重启或取代，可能丢失了部分键", s.Taker)
	}
	return nil
}

// foldersAtRisk returns the folders of a cluster's master, its replicas and the takers, if they have data files.
func (p *Part) foldersAtRisk(n *fleet.Node, v view.View, takers []*fleet.Node) map[string]keptdir.Folder {
	p.fleet.SyncFiles()
	folders := map[string]keptdir.Folder{}
	for _, o := range p.fleet.ClusterNodes() {
		isAtRisk := o == n || v.Node(o.ID()).MasterID == n.ID() || slices.Contains(takers, o)
		if folder := fleet.PresentFolder(o); isAtRisk && folder.HasFiles() {
			folders[o.ID()] = folder
		}
	}
	return folders
}

// giveLibraries gives the takers those function libraries of the node that they lack. It replaces none.
func (p *Part) giveLibraries(ctx context.Context, n *fleet.Node, own map[string]string, takers []*fleet.Node) error {
	for _, name := range slices.Sorted(maps.Keys(own)) {
		isHeld := false
		for _, taker := range takers {
			has, err := p.takeLibrary(ctx, taker, name, own[name])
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
func (p *Part) takeLibrary(ctx context.Context, n *fleet.Node, name, code string) (bool, error) {
	codes, err := n.Libraries(ctx)
	if present, ok := codes[name]; ok || err != nil {
		return present == code, err
	}
	conn := n.AdminConn()
	defer conn.Close()
	_, err = fleet.AskAll(ctx, conn, []string{"FUNCTION", "LOAD", code})
	return err == nil, err
}

// haveMastersSave makes the masters that have a node's data save it, before a kept folder gives up that node's files.
// Even a replica's files may be the only ones with some keys.
func (p *Part) haveMastersSave(ctx context.Context, n *fleet.Node, v view.View) error {
	if !p.fleet.KeepsDir() || n.Spec().Sentinel || !fleet.PresentFolder(n).HasFiles() {
		return nil
	}
	masters, seen := p.healthyMasters(v, n), v.Node(n.ID())
	own := lists.Filter(masters, func(m view.NodeView) bool { return m.ID == seen.MasterID })
	isOrdinaryReplica := n.Spec().Follows != "" && seen.Answers() && seen.LinkStatus == "up"
	if isOrdinaryReplica && len(own) > 0 { // otherwise any master may have keys from its files
		masters = own
	}
	for _, m := range masters {
		if err := p.fleet.MustNode(m.ID).SaveForNextStart(ctx); err != nil {
			return err
		}
	}
	return nil
}
