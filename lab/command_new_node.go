package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/say"
	"redislab/node/base/files"
)

// newNodeRequest is a parsed "new-node".
type newNodeRequest struct {
	id     string // "" for the next one
	role   Role   // Master stands for an empty node of the cluster
	master string // as it was typed
}

func parseNewNodeRequest(args []string) (newNodeRequest, error) {
	roles := map[string]Role{"replica-of": Replica, "sentinel-of": SentinelRole}
	r := newNodeRequest{role: Master}
	if len(args)%2 == 1 && roles[args[0]] == "" {
		r.id, args = args[0], args[1:]
	}
	switch {
	case len(args) == 2 && roles[args[0]] != "":
		r.role, r.master = roles[args[0]], args[1]
	case len(args) > 0:
		return r, say.Errorf("want replica-of or sentinel-of, and a master", "需要 replica-of 或 sentinel-of，以及一个主节点")
	}
	if _, isRole := map[Role]bool{Master: true, Replica: true, SentinelRole: true}[Role(r.id)]; isRole {
		return r, say.Errorf("%q is a role, not a name", "%q 是角色，不能用作名称", r.id)
	}
	return r, nil
}

// parseNewNode parses "new-node", which answers a program with the new node's ID.
func parseNewNode(args []string) (commandFunc, error) {
	r, err := parseNewNodeRequest(args)
	return func(ctx context.Context, l *Lab) (string, error) {
		n, err := r.carryOut(ctx, l)
		if err != nil {
			return "", err
		}
		err = l.record(n.change("new-node", "remove-node"), failsIfUnknown, nil)
		t, isTerminal := ctx.Value(terminalKey{}).(Terminal)
		if !isTerminal {
			return n.ID(), err
		}
		answer := say.Textf("%s runs at %s", "%s 已在 %s 上运行", n.ID(), n.Addr())
		if r.role == Master && !members.IsInCluster(l.lastView(), n.ID()) {
			answer = say.Textf("%s, empty and outside the cluster", "%s，是集群之外的空节点", answer)
		}
		return answer.In(t.Lang), err
	}, err
}

// NextNodeID returns the ID that the command new-node would give to a node with that role.
func (l *Lab) NextNodeID(role Role) string { return topology.NextID(role, usedNames(l)) }

// usedNames returns the IDs of all nodes that the lab ever had, and the names in its folder.
func usedNames(l *Lab) []string {
	entries, _ := os.ReadDir(l.dir) // without them, the start fails anyway
	return append(l.roster.UsedIDs(), lists.Map(entries, os.DirEntry.Name)...)
}

// carryOut returns the new node, or the same one of an earlier run in a kept folder. It leaves no node behind if it
// fails.
func (typed newNodeRequest) carryOut(ctx context.Context, l *Lab) (*Node, error) {
	l.beforeResets.resetting.Lock()
	defer l.beforeResets.resetting.Unlock()
	r := members.Request{ID: cmp.Or(typed.id, l.NextNodeID(typed.role)), Role: typed.role}
	var master *Node
	if typed.master != "" {
		var err error
		if master, err = l.FindNode(ctx, typed.master); err != nil {
			return nil, err
		}
		r.Master = master.ID()
	}
	scene, record := l.sceneToJudge(ctx), &l.roster.Record
	isThere := record.AddedAs(r.ID) == r.Role && scene.Fulfills(r)
	if n := l.Node(r.ID); n != nil && isThere && record.Repeats(members.Change{Kind: members.Started, ID: r.ID}) {
		return n, nil
	}
	s, err := specOfNewNode(l, scene, r)
	if err != nil {
		return nil, err
	}
	n, err := l.registerOnAnyPort(ctx, s)
	if err != nil {
		return nil, err
	}
	l.roster.SetFate(n, members.IsDiscarded)
	n.isSpare.Store(r.Role == Master)
	if err = n.deleteFiles(); err == nil { // which remove-node may have left in a kept folder
		err = n.startBeside(ctx, master)
	}
	if err == nil {
		err = record.Add(s, scene.GroupMaster(r.Master))
	}
	if err != nil {
		return nil, errors.Join(err, n.abandon(context.WithoutCancel(ctx)))
	}
	l.orchestrator.Add(partNode{n})
	return n, nil
}

// specOfNewNode returns the node that a request asks for, or why the lab can't have it.
func specOfNewNode(l *Lab, scene members.Scene, r members.Request) (NodeSpec, error) {
	added := l.roster.CountAdded()
	if b, ok := l.backend.(interface{ HasRoomAfter(newNodes int) bool }); ok && !b.HasRoomAfter(added) {
		return NodeSpec{}, say.Errorf("you have added %d nodes, which is the most that this lab allows",
			"你已添加 %d 个节点，达到了这个实验环境的上限", added)
	}
	used := usedNames(l)
	if _, err := os.Lstat(filepath.Join(l.dir, r.ID)); err == nil { // the file system may ignore case
		used = append(used, r.ID)
	}
	if l.roster.Record.HasRemoved(r.ID) && !slices.Contains(l.roster.UsedIDs(), r.ID) { // in an earlier run
		used = slices.DeleteFunc(used, func(name string) bool { return name == r.ID })
	}
	if err := members.CheckRoom(scene.Plan, r, used); err != nil {
		return NodeSpec{}, err
	}
	s, err := scene.SpecFor(r)
	if err != nil {
		return s, err
	}
	if model := l.Node(scene.Model(r)); model != nil {
		login := model.loggedIn().login
		if login.User == "" && (login.Password != model.spec.Password() || login.Password != members.PasswordOf(s)) {
			s = members.WithPassword(s, login.Password)
		}
	}
	return members.CheckSpec(scene.Plan, s, l.backend.Capabilities())
}

// startBeside gives a registered node its first start. In a cluster, it then follows master, unless that is nil.
func (n *Node) startBeside(ctx context.Context, master *Node) error {
	if err := errors.Join(n.lab.applyBandwidths([]NodeSpec{n.spec}), n.writeConfig()); err != nil {
		return err
	}
	file := n.ID() + "/" + filepath.Base(n.ConfigFile())
	for line := range strings.Lines(n.SavedConfig()) {
		if strings.HasPrefix(line, "replicaof ") || strings.HasPrefix(line, "sentinel monitor ") {
			showStep(ctx, "$ echo '%s' >> %s", strings.TrimSpace(line), file)
		}
	}
	if n.spec.Sentinel {
		file += " --sentinel"
	}
	showStep(ctx, "$ redis-server %s", file)
	if err := n.launch(ctx); err != nil {
		return err
	}
	if !n.spec.Cluster || master == nil {
		return nil
	}
	return n.joinAsReplica(ctx, master)
}

// abandon removes a node whose start has failed.
func (n *Node) abandon(ctx context.Context) error {
	err := errors.Join(n.shutDown(), n.drop(), files.RemoveAll(n.Dir()))
	if n.spec.Cluster {
		n.forgetInCluster(ctx)
	}
	return err
}

// langOf returns the language of the terminal at which a command was typed, or else English.
func langOf(ctx context.Context) say.Lang {
	t, _ := ctx.Value(terminalKey{}).(Terminal)
	return t.Lang
}

// showStep prints a real command that a command of the lab runs, if somebody watches.
func showStep(ctx context.Context, format string, args ...any) {
	if t, _ := ctx.Value(terminalKey{}).(Terminal); t.Out != nil {
		_, _ = fmt.Fprintf(t.Out, format+"\n", args...) // a screen that is gone cancels the command
	}
}
