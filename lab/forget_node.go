package lab

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/say"
	"redislab/lab/view"
)

// forgetInCluster makes the cluster forget a node that has left the lab, and returns what is left to do. It waits for
// no node that is dead or frozen.
func (n *Node) forgetInCluster(ctx context.Context) []say.Text {
	l := n.lab
	v, command := l.viewToJudge(ctx), []string{"CLUSTER", "FORGET", n.ClusterID()}
	knows := func(o NodeView) bool {
		isGone := func(m view.Member) bool { return m.ID == n.ClusterID() }
		return o.Cluster != nil && slices.ContainsFunc(o.Cluster.Members, isGone)
	}
	if !slices.ContainsFunc(v.Nodes, knows) {
		return nil
	}
	showStep(ctx, "%s> %s", say.Textf("each node", "每个节点").In(langOf(ctx)), strings.Join(command, " "))
	var untold []string
	for _, o := range l.clusterNodes() {
		seen := v.Node(o.ID())
		if seen.Answers() && seen.Cluster != nil && !knows(seen) {
			continue
		}
		if !seen.Answers() || !o.obeys(ctx, command) {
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
func (n *Node) obeys(ctx context.Context, command []string) bool {
	_, err := n.probeWithRetry(ctx, command)
	return err == nil
}

// forgetAtSentinels makes the sentinels of a group forget a node that has left the lab, and returns what is left to do.
// They are reset one by one, so that the others can still replace the master.
func (n *Node) forgetAtSentinels(ctx context.Context, g view.Group) []say.Text {
	command := []string{"SENTINEL", "RESET", g.Name}
	left := lists.Filter(g.Sentinels, func(id string) bool { return id != n.ID() })
	if len(left) > 1 && members.CheckCanResetSentinels(n.lab.lastView(), g, n.ID()) == nil {
		note := say.Textf("# the sentinels forget it one by one, which takes up to 10 s each", "# 哨兵逐个忘记它，每个最多需要 10 秒")
		showStep(ctx, "%s", note.In(langOf(ctx)))
	}
	for len(left) > 0 && n.forgetAtSentinel(ctx, left[0], g) {
		left = left[1:]
	}
	if len(left) == 0 {
		return nil
	}
	return []say.Text{say.Textf("%s may still list it. Once all nodes are back, send `%s` there, one by one",
		"%s 可能还记着它。等所有节点恢复后，请逐个向这些哨兵发送 `%s`", strings.Join(left, ", "), strings.Join(command, " "))}
}

// forgetAtSentinel reports whether a sentinel could be reset safely, and has found the other nodes again.
func (n *Node) forgetAtSentinel(ctx context.Context, id string, g view.Group) bool {
	l := n.lab
	sentinel := l.Node(id)
	if sentinel == nil || members.CheckCanResetSentinels(l.viewToJudge(ctx), g, n.ID()) != nil {
		return false
	}
	err := l.Clock().Sleep(ctx, sentinel.timeUntilInfo(ctx, g.Name))
	v := l.viewToJudge(ctx)
	if err != nil || members.CheckCanResetSentinels(v, g, n.ID()) != nil {
		return false
	}
	master, _ := v.MasterIn(g) // the check has found it
	replicas := len(lists.Filter(v.Nodes, func(o NodeView) bool { return o.MasterID == master.Node }))
	sentinels := len(lists.Filter(g.Sentinels, func(id string) bool { return id != n.ID() }))
	await := func(isDone func(View) bool) bool {
		return l.awaitGossip(ctx, func(v View) []say.Text {
			if isDone(v) {
				return nil
			}
			return []say.Text{{En: id}}
		}) == nil
	}
	if !await(func(v View) bool { return v.Node(master.Node).Replicas <= replicas }) { // or it would name the node again
		return false
	}
	showStep(ctx, "%s> SENTINEL RESET %s", id, g.Name)
	return sentinel.obeys(ctx, []string{"SENTINEL", "RESET", g.Name}) && l.viewToJudge(ctx).Node(id).Answers() &&
		await(func(v View) bool {
			w := v.Node(id).Sentinel.Master(g.Name)
			return w != nil && w.Voters >= sentinels && len(w.Replicas) >= replicas
		})
}

// timeUntilInfo returns how long it is until just before a sentinel next asks its master for the replicas. After a
// reset, it can promote none of them until then.
func (n *Node) timeUntilInfo(ctx context.Context, master string) time.Duration {
	const period, margin = 10 * time.Second, 500 * time.Millisecond
	replies, err := n.probeWithRetry(ctx, []string{"SENTINEL", "MASTER", master})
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
