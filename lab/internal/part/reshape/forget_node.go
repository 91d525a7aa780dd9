package reshape

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/callopt"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
)

// forgetInCluster makes the cluster forget a node that has left the lab, and returns what is left to do. It waits for
// no node that is dead or frozen.
func (p *Part) forgetInCluster(ctx context.Context, n *fleet.Node) []say.Text {
	v, command := p.fleet.ViewToJudge(ctx), []string{"CLUSTER", "FORGET", n.ClusterID()}
	knows := func(o view.NodeView) bool {
		isGone := func(m view.Member) bool { return m.ID == n.ClusterID() }
		return o.Cluster != nil && slices.ContainsFunc(o.Cluster.Members, isGone)
	}
	if !slices.ContainsFunc(v.Nodes, knows) {
		return nil
	}
	callopt.ShowStep(ctx, "%s> %s", say.Textf("each node", "每个节点").In(callopt.LangOf(ctx)), strings.Join(command, " "))
	var untold []string
	for _, o := range p.fleet.ClusterNodes() {
		seen := v.Node(o.ID())
		if seen.Answers() && seen.Cluster != nil && !knows(seen) {
			continue
		}
		if !seen.Answers() || !p.obeys(ctx, o, command) {
			untold = append(untold, o.ID())
		}
	}
	if untold == nil {
		return nil
	}
	return []say.Text{say.Textf("%s could not be told. Once all nodes are back, send each of them `%s`",
		"没能通知 %s。等所有节点恢复后，请向每个节点发送 `%s`", strings.Join(untold, ", "), strings.Join(command, " "))}
}

// obeys sends a command past all faults, and reports whether the node has accepted it.
func (p *Part) obeys(ctx context.Context, n *fleet.Node, command []string) bool {
	_, err := n.ProbeWithRetry(ctx, command)
	return err == nil
}

// forgetAtSentinels makes the sentinels of a group forget a node that has left the lab, and returns what is left to do.
// They are reset one by one, so that the others can still replace the master.
func (p *Part) forgetAtSentinels(ctx context.Context, n *fleet.Node, g view.Group) []say.Text {
	command := []string{"SENTINEL", "RESET", g.Name}
	left := lists.Filter(g.Sentinels, func(id string) bool { return id != n.ID() })
	if len(left) > 1 && members.CheckCanResetSentinels(p.fleet.LastView(), g, n.ID()) == nil {
		note := say.Textf("# the sentinels forget it one by one, which takes up to 10 s each", "# 哨兵逐个忘记它，每个最多需要 10 秒")
		callopt.ShowStep(ctx, "%s", note.In(callopt.LangOf(ctx)))
	}
	for len(left) > 0 && p.forgetAtSentinel(ctx, n, left[0], g) {
		left = left[1:]
	}
	if len(left) == 0 {
		return nil
	}
	return []say.Text{say.Textf("%s may still list it. Once all nodes are back, send `%s` there, one by one",
		"%s 可能还记着它。等所有节点恢复后，请逐个向这些哨兵发送 `%s`", strings.Join(left, ", "), strings.Join(command, " "))}
}

// forgetAtSentinel reports whether a sentinel could be reset safely, and has found the other nodes again.
func (p *Part) forgetAtSentinel(ctx context.Context, n *fleet.Node, id string, g view.Group) bool {
	sentinel := p.fleet.Node(id)
	if sentinel == nil || members.CheckCanResetSentinels(p.fleet.ViewToJudge(ctx), g, n.ID()) != nil {
		return false
	}
	err := p.fleet.Clock().Sleep(ctx, p.timeUntilInfo(ctx, sentinel, g.Name))
	v := p.fleet.ViewToJudge(ctx)
	if err != nil || members.CheckCanResetSentinels(v, g, n.ID()) != nil {
		return false
	}
	master, _ := v.MasterIn(g) // the check has found it
	replicas := len(lists.Filter(v.Nodes, func(o view.NodeView) bool { return o.MasterID == master.Node }))
	sentinels := len(lists.Filter(g.Sentinels, func(id string) bool { return id != n.ID() }))
	await := func(isDone func(view.View) bool) bool {
		return p.AwaitGossip(ctx, func(v view.View) []say.Text {
			if isDone(v) {
				return nil
			}
			return []say.Text{{En: id}}
		}) == nil
	}
	if !await(func(v view.View) bool { return v.Node(master.Node).Replicas <= replicas }) { // or it would name the node again
		return false
	}
	callopt.ShowStep(ctx, "%s> SENTINEL RESET %s", id, g.Name)
	return p.obeys(ctx, sentinel, []string{"SENTINEL", "RESET", g.Name}) && p.fleet.ViewToJudge(ctx).Node(id).Answers() &&
		await(func(v view.View) bool {
			w := v.Node(id).Sentinel.Master(g.Name)
			return w != nil && w.Voters >= sentinels && len(w.Replicas) >= replicas
		})
}

// timeUntilInfo returns how long it is until just before a sentinel next asks its master for the replicas. After a
// reset, it can promote none of them until then.
func (p *Part) timeUntilInfo(ctx context.Context, n *fleet.Node, master string) time.Duration {
	const period, margin = 10 * time.Second, 500 * time.Millisecond
	replies, err := n.ProbeWithRetry(ctx, []string{"SENTINEL", "MASTER", master})
	if err != nil {
		return 0
	}
	fields := replies[0].Strings()
	at := slices.Index(fields, "info-refresh")
	if at < 0 || at+1 == len(fields) {
		return 0
	}
	millis, _ := strconv.Atoi(fields[at+1]) // it is a number
	return max(0, period-margin-time.Duration(millis)*time.Millisecond)
}
