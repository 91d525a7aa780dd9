package commands

import (
	"context"

	"redislab/lab/callopt"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/faults"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/part/reshape"
	"redislab/lab/say"
	"redislab/lab/view"
)

// parseAddNode parses "add-node". Its answer says why a node can't take slots yet.
func parseAddNode(names []string) (commandFunc, error) {
	return func(ctx context.Context, p *Part) (string, error) {
		var notes []say.Text
		err := p.faults.ForEachNode(ctx, "add-node", names, func(n *fleet.Node) error {
			own, err := p.reshape.AddToCluster(ctx, n)
			notes = append(notes, own...)
			if err != nil {
				err = say.Errorf("adding node %s: %w", "添加节点 %s：%w", n.ID(), err)
			}
			return p.audit.Record(ctx, audit.ChangeOf(n, "add-node", ""), audit.FailsIfUnknown, err)
		})
		return okWith(ctx, notes), err
	}, faults.RequireNodes(names)
}

func parseDelNode(names []string) (commandFunc, error) {
	return replyingOK(func(ctx context.Context, p *Part) error {
		return p.faults.ForEachNode(ctx, "del-node", names, func(n *fleet.Node) error {
			err := p.reshape.RemoveFromCluster(ctx, n)
			return p.audit.Record(ctx, audit.ChangeOf(n, "del-node", ""), audit.FailsIfUnknown, err)
		})
	}), faults.RequireNodes(names)
}

// okWith returns the answer of a command that has succeeded, but has something to add.
func okWith(ctx context.Context, notes []say.Text) string {
	return say.Join(append([]say.Text{{En: "OK"}}, notes...), "; ", "；").In(callopt.LangOf(ctx))
}

func parseNewNodeRequest(args []string) (reshape.NewNodeRequest, error) {
	roles := map[string]view.Role{"replica-of": view.Replica, "sentinel-of": view.SentinelRole}
	r := reshape.NewNodeRequest{Role: view.Master}
	if len(args)%2 == 1 && roles[args[0]] == "" {
		r.ID, args = args[0], args[1:]
	}
	switch {
	case len(args) == 2 && roles[args[0]] != "":
		r.Role, r.Master = roles[args[0]], args[1]
	case len(args) > 0:
		return r, say.Errorf("want replica-of or sentinel-of, and a master", "需要 replica-of 或 sentinel-of，以及一个主节点")
	}
	if _, isRole := map[view.Role]bool{view.Master: true, view.Replica: true, view.SentinelRole: true}[view.Role(r.ID)]; isRole {
		return r, say.Errorf("%q is a role, not a name", "%q 是角色，不能用作名称", r.ID)
	}
	return r, nil
}

// parseNewNode parses "new-node", which answers a program with the new node's ID.
func parseNewNode(args []string) (commandFunc, error) {
	r, err := parseNewNodeRequest(args)
	return func(ctx context.Context, p *Part) (string, error) {
		n, err := p.reshape.NewNode(ctx, r)
		if err != nil {
			return "", err
		}
		err = p.audit.Record(ctx, audit.ChangeOf(n, "new-node", "remove-node"), audit.FailsIfUnknown, nil)
		t, isTerminal := callopt.TerminalOf(ctx)
		if !isTerminal {
			return n.ID(), err
		}
		answer := say.Textf("%s runs at %s", "%s 已在 %s 上运行", n.ID(), n.Addr())
		if r.Role == view.Master && !members.IsInCluster(p.fleet.LastView(), n.ID()) {
			answer = say.Textf("%s, empty and outside the cluster", "%s，是集群之外的空节点", answer)
		}
		return answer.In(t.Lang), err
	}, err
}

// parseRemoveNode parses "remove-node". Its answer says what is left to do, and what the deployment can no longer do.
func parseRemoveNode(args []string) (commandFunc, error) {
	if len(args) != 1 {
		return nil, say.Errorf("want one node", "需要一个节点")
	}
	return func(ctx context.Context, p *Part) (string, error) {
		if p.fleet.Node(args[0]) == nil && p.fleet.Roster.Record.Repeats(members.Change{Kind: members.Removed, ID: args[0]}) {
			note := say.Textf("an earlier run has removed %s", "%s 已在之前的运行中被移除", args[0])
			return okWith(ctx, []say.Text{note}), p.audit.Record(ctx, audit.Change("remove-node "+args[0]), audit.FailsIfUnknown, nil)
		}
		n, err := p.fleet.FindNode(ctx, args[0])
		if err != nil {
			return "", err
		}
		notes, err := p.reshape.Retire(ctx, n)
		if err != nil {
			return "", say.Errorf("can't remove %s: %w", "无法移除 %s：%w", n.ID(), err)
		}
		return okWith(ctx, notes), p.audit.Record(ctx, audit.ChangeOf(n, "remove-node", ""), audit.FailsIfUnknown, nil)
	}, nil
}
