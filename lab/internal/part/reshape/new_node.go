package reshape

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/callopt"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/base/files"
)

// NewNodeRequest is a parsed "new-node".
type NewNodeRequest struct {
	ID     string    // "" for the next one
	Role   view.Role // Master stands for an empty node of the cluster
	Master string    // as it was typed
}

// NextNodeID returns the ID that the command new-node would give to a node with that role.
func (p *Part) NextNodeID(role view.Role) string { return topology.NextID(role, p.usedNames()) }

// usedNames returns the IDs of all nodes that the lab ever had, and the names in its folder.
func (p *Part) usedNames() []string {
	entries, _ := os.ReadDir(p.fleet.Root()) // without them, the start fails anyway
	return append(p.fleet.Roster.UsedIDs(), lists.Map(entries, os.DirEntry.Name)...)
}

// NewNode returns the new node, or the same one of an earlier run in a kept folder. It leaves no node behind if it
// fails.
func (p *Part) NewNode(ctx context.Context, typed NewNodeRequest) (*fleet.Node, error) {
	p.fleet.MembersLock.Lock()
	defer p.fleet.MembersLock.Unlock()
	r := members.Request{ID: cmp.Or(typed.ID, p.NextNodeID(typed.Role)), Role: typed.Role}
	var master *fleet.Node
	if typed.Master != "" {
		var err error
		if master, err = p.fleet.FindNode(ctx, typed.Master); err != nil {
			return nil, err
		}
		r.Master = master.ID()
	}
	scene, record := p.fleet.SceneToJudge(ctx), &p.fleet.Roster.Record
	isThere := record.AddedAs(r.ID) == r.Role && scene.Fulfills(r)
	if n := p.fleet.Node(r.ID); n != nil && isThere && record.Repeats(members.Change{Kind: members.Started, ID: r.ID}) {
		return n, nil
	}
	s, err := p.specOfNewNode(scene, r)
	if err != nil {
		return nil, err
	}
	n, err := p.fleet.RegisterOnAnyPort(ctx, s)
	if err != nil {
		return nil, err
	}
	p.fleet.Roster.SetFate(n, members.IsDiscarded)
	n.IsSpare.Store(r.Role == view.Master)
	if err = n.DeleteFiles(); err == nil { // which remove-node may have left in a kept folder
		err = p.startBeside(ctx, n, master)
	}
	if err == nil {
		err = record.Add(s, scene.GroupMaster(r.Master))
	}
	if err != nil {
		return nil, errors.Join(err, p.abandon(context.WithoutCancel(ctx), n))
	}
	p.fleet.Orchestrator.Add(n)
	return n, nil
}

// specOfNewNode returns the node that a request asks for, or why the lab can't have it.
func (p *Part) specOfNewNode(scene members.Scene, r members.Request) (backend.NodeSpec, error) {
	added := p.fleet.Roster.CountAdded()
	if b, ok := p.fleet.Backend().(interface{ HasRoomAfter(newNodes int) bool }); ok && !b.HasRoomAfter(added) {
		return backend.NodeSpec{}, say.Errorf("you have added %d nodes, which is the most that this lab allows",
			"你已添加 %d 个节点，达到了这个实验环境的上限", added)
	}
	used := p.usedNames()
	if _, err := os.Lstat(filepath.Join(p.fleet.Root(), r.ID)); err == nil { // the file system may ignore case
		used = append(used, r.ID)
	}
	if p.fleet.Roster.Record.HasRemoved(r.ID) && !slices.Contains(p.fleet.Roster.UsedIDs(), r.ID) { // in an earlier run
		used = slices.DeleteFunc(used, func(name string) bool { return name == r.ID })
	}
	if err := members.CheckRoom(scene.Plan, r, used); err != nil {
		return backend.NodeSpec{}, err
	}
	s, err := scene.SpecFor(r)
	if err != nil {
		return s, err
	}
	if model := p.fleet.Node(scene.Model(r)); model != nil {
		login := model.WorkingLogin()
		if login.User == "" && (login.Password != model.Spec().Password() || login.Password != members.PasswordOf(s)) {
			s = members.WithPassword(s, login.Password)
		}
	}
	return members.CheckSpec(scene.Plan, s, p.fleet.Capabilities())
}

// startBeside gives a registered node its first start. In a cluster, it then follows master, unless that is nil.
func (p *Part) startBeside(ctx context.Context, n *fleet.Node, master *fleet.Node) error {
	if err := errors.Join(p.fleet.ApplyBandwidths([]backend.NodeSpec{n.Spec()}), n.WriteConfig()); err != nil {
		return err
	}
	file := n.ID() + "/" + filepath.Base(n.ConfigFile())
	for line := range strings.Lines(n.SavedConfig()) {
		if strings.HasPrefix(line, "replicaof ") || strings.HasPrefix(line, "sentinel monitor ") {
			callopt.ShowStep(ctx, "$ echo '%s' >> %s", strings.TrimSpace(line), file)
		}
	}
	if n.Spec().Sentinel {
		file += " --sentinel"
	}
	callopt.ShowStep(ctx, "$ redis-server %s", file)
	if err := n.Launch(ctx); err != nil {
		return err
	}
	if !n.Spec().Cluster || master == nil {
		return nil
	}
	return p.joinAsReplica(ctx, n, master)
}

// abandon removes a node whose start has failed.
func (p *Part) abandon(ctx context.Context, n *fleet.Node) error {
	err := errors.Join(n.ShutDown(), n.Drop(), files.RemoveAll(n.Dir()))
	if n.Spec().Cluster {
		p.forgetInCluster(ctx, n)
	}
	return err
}
