package launch

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/internal/nodes/keptdir"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
)

// keptNodes describes the nodes that are about to start. Call it when they have their nodes.conf, but still their old
// configuration files.
func (p *Part) keptNodes() []keptdir.Node {
	conf, follows := p.fleet.Conf(), p.mastersAtStart()
	return lists.Map(p.fleet.Nodes(), func(n *fleet.Node) keptdir.Node {
		settings := nodeconf.ParseSettings(conf.Config(n.Conf(), nodeconf.Start{}), nil)
		return keptdir.Node{
			ID: n.ID(), Folder: fleet.DataFolder(n, settings), Version: n.Version(),
			Master: follows.TopOf(n.ID()), WasWritable: fleet.WasWritable(n), IgnoresFiles: n.Spec().Sentinel,
		}
	})
}

// setDataAside copies the data files that a start could overwrite, until reviewKeptData has seen their data served.
func (p *Part) setDataAside(nodes []keptdir.Node) error {
	start, notices, err := keptdir.SetAside(p.fleet.Root(), nodes)
	p.fleet.KeptData = start
	p.publishKeptData(notices)
	return err
}

// reviewKeptData drops the copy of setDataAside, or keeps it and says what the masters lack.
func (p *Part) reviewKeptData(ctx context.Context) error {
	if p.fleet.KeptData == nil {
		return nil
	}
	v, err := p.awaitSettledRoles(ctx)
	if err != nil {
		return err
	}
	served := keptdir.Served{Now: p.fleet.KeyTime.Now}
	for _, n := range p.fleet.Nodes() {
		conn := n.ReaderConn()
		defer conn.Close()
		served.Ask(ctx, v, n.ID(), conn.Do)
	}
	notices, err := p.fleet.KeptData.Review(ctx, served)
	p.publishKeptData(notices)
	if err == nil && !p.untilReady {
		p.fleet.KeptData.Confirm()
	}
	return err
}

// roleTimeout is how long the nodes get to agree on their roles, once they have loaded their data.
const roleTimeout = 8 * time.Second

// awaitSettledRoles waits until the start can take no more keys from the masters. Nodes that never agree only delay it.
func (p *Part) awaitSettledRoles(ctx context.Context) (v view.View, err error) {
	loadedAt := time.Now()
	err = p.fleet.Life.WaitUntilMet(ctx, say.Textf("the start is not complete", "启动尚未完成"), func() []say.Text {
		v = p.fleet.FreshView()
		if slices.ContainsFunc(v.Nodes, func(n view.NodeView) bool { return n.Answers() && n.LoadedPercent > 0 }) {
			loadedAt = time.Now()
		}
		if time.Since(loadedAt) > roleTimeout {
			return nil
		}
		return keptdir.Unsettled(v)
	})
	return v, err
}

func (p *Part) publishKeptData(notices []keptdir.Notice) {
	for _, notice := range notices {
		p.fleet.Publish(notice.Node, view.EventKeptData, notice.Text, nil)
	}
}

func (p *Part) mastersAtStart() keptdir.Follows {
	follows, nodesConfs := keptdir.Follows{}, map[string]string{}
	for _, n := range p.fleet.Nodes() {
		if !n.Spec().Cluster {
			follows[n.ID()] = n.Spec().Follows
		} else if text, err := os.ReadFile(filepath.Join(n.Root(), nodeconf.NodesConfName)); err == nil {
			nodesConfs[n.ID()] = string(text)
		}
	}
	follows.AddCluster(nodesConfs)
	return follows
}

// withKeptMembers returns the topology as new-node and remove-node have changed it in a kept folder.
func (p *Part) withKeptMembers(t topology.Plan) (topology.Plan, error) {
	asked := t.WithAvailablePorts(p.isFree) // so that a removal changes no other node's port
	asked.PortBases = nil
	if err := fleet.CheckRecordSizes(p.fleet.Root(), members.FileName); err != nil {
		return t, err
	}
	plan, notices := p.fleet.Roster.Record.Open(p.fleet.Root(), asked)
	if err := p.fleet.CheckNodeRecordSizes(plan.Nodes...); err != nil {
		return t, err
	}
	for _, notice := range notices {
		p.fleet.Publish(notice.Node, view.EventKeptData, notice.Text, nil)
	}
	for i, s := range plan.Nodes {
		if p.fleet.Roster.Record.AddedAs(s.ID) != "" && !members.HasFreePorts(s, p.isFree) {
			plan.Nodes[i].Port = 0
		}
	}
	return plan, p.fleet.Roster.Record.ClaimFolders()
}

// ReplaceKeptFiles calls restore, which gives the nodes the files of a moment. It sets their own data aside meanwhile.
func (p *Part) ReplaceKeptFiles(ctx context.Context, specs []backend.NodeSpec, restore func() error) error {
	var nodes []keptdir.Node
	for _, s := range specs {
		if !slices.ContainsFunc(nodes, func(n keptdir.Node) bool { return n.ID == s.ID }) {
			folder := keptdir.Folder{Path: filepath.Join(p.fleet.Root(), s.ID), Layout: holdings.LayoutOf(s.Setting)}
			nodes = append(nodes, keptdir.Node{ID: s.ID, Folder: folder, IgnoresFiles: true})
		}
	}
	if err := p.setDataAside(nodes); err != nil {
		return err
	}
	if err := restore(); err != nil {
		return err
	}
	return p.reviewKeptData(ctx)
}
