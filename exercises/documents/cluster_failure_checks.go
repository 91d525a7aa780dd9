package documents

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/view"
	"redislab/node/redis/bus"
	"redislab/node/redis/event"
)

// ownSuspicions returns when nodes have begun to suspect a node during the learner's turn. Real Redis doesn't say.
func ownSuspicions(r *kit.Run, node string) []view.Event {
	return expect.Events(r, func(e view.Event) bool {
		return e.Kind == event.ClusterPFail && e.Fields["node"] == r.Expand(node) && e.Fields["by"] == ""
	})
}

// hasNodeTimeout reports whether the learner has left a node's timeout as the lesson has set it.
func hasNodeTimeout(ctx context.Context, r *kit.Run, node string, timeout time.Duration) bool {
	ms := strconv.FormatInt(timeout.Milliseconds(), 10)
	return expect.Holds(ctx, r, expect.Config(node, clusterkit.NodeTimeoutDirective, ms))
}

// expectSuspectedOnTime expects each suspicion of a node to have come one node timeout after the unanswered PING.
func expectSuspectedOnTime(node string, timeout time.Duration) kit.Check {
	earliest, latest := timeout-clusterkit.EventTimeTolerance, timeout*7/4 // the node's own pings put a suspicion off
	return kit.Check{Begin: expect.MarkTurn, Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		if !hasOneDisturbance(r) {
			return "", nil
		}
		v, err := expect.ClusterNodes(ctx, r)
		if err != nil {
			return "", err
		}
		for _, e := range ownSuspicions(r, node) {
			m := v.Node(e.Node).Cluster.Member(node)
			if m == nil || m.Pinged.IsZero() || e.At.Before(m.Pinged) {
				continue
			}
			waited := e.At.Sub(m.Pinged)
			isOnTime := earliest <= waited && waited <= latest
			if !isOnTime && hasNodeTimeout(ctx, r, e.Node, timeout) {
				return "", r.Errorf("%s suspected %s after %s, but the node timeout is %s",
					"%[1]s 在 %[3]s 后怀疑 %[2]s，而节点超时是 %[4]s", e.Node, node, kit.Seconds(waited), kit.Seconds(timeout))
			}
		}
		return "", nil
	}}
}

// expectWatched holds once the latest disturbance is some time ago, so that a check of what doesn't happen means
// something. It waits only in simulated time: in real time, the step's own wait has to do.
func expectWatched(d time.Duration) kit.Check {
	return kit.Check{Begin: expect.MarkTurn, Probe: func(_ context.Context, r *kit.Run) (string, error) {
		all := turnDisturbances(r)
		if !r.Simulated() || len(all) == 0 {
			return "", nil
		}
		isEarly := r.Lab.Clock().Now().Sub(all[len(all)-1].At) < d
		return "", expect.ErrorIf(r, isEarly, "the lab watches for %s", "实验环境要观察 %s", kit.Seconds(d))
	}}
}

// failIsBroadcast returns the rule that the first FAIL about a node goes to the others, which accept it at once.
func failIsBroadcast(failed string, others ...string) busRule {
	return func(ctx context.Context, r *kit.Run, h busHistory) error {
		if !hasOneDisturbance(r) || !h.isWhole() || len(ownFailMarks(r, failed)) == 0 {
			return nil
		}
		fails := h.where(isFailAbout(r, failed))
		if len(fails) == 0 {
			return r.Errorf("no node has sent FAIL about %s", "没有节点发送关于 %s 的 FAIL", failed)
		}
		sender := fails[0].From
		for _, id := range without(runningOf(r, others...), sender) {
			i := slices.IndexFunc(fails, isPacket(bus.Fail, sender, id))
			if i < 0 {
				return r.Errorf("%s hasn't sent its FAIL to %s", "%s 没有把 FAIL 发给 %s", sender, id)
			}
			mark, found := expect.FirstEvent(r, func(e view.Event) bool {
				return e.Node == id && marksFailed(e, failed)
			})
			isLate := found && !r.AtMost(mark.At.Sub(fails[i].At), promptPacketTime)
			if isLate || !expect.Holds(ctx, r, expect.Considers(id, failed, view.HealthFail)) {
				return r.Errorf("%s hasn't accepted the FAIL of %s", "%s 没有接受 %s 的 FAIL", id, sender)
			}
		}
		return nil
	}
}

// ownFailMarks returns when nodes have found by themselves, during the learner's turn, that a node has failed.
func ownFailMarks(r *kit.Run, node string) []view.Event {
	return expect.Events(r, func(e view.Event) bool { return marksFailed(e, node) && e.Fields["by"] == "" })
}

func marksFailed(e view.Event, node string) bool {
	return e.Kind == event.ClusterFail && e.Fields["node"] == node
}

func isFailAbout(r *kit.Run, node string) func(lab.BusPacket) bool {
	id := r.Lab.MustNode(node).ClusterID()
	return func(p lab.BusPacket) bool { return p.Type == bus.Fail && p.Subject == id }
}

// failNeedsBothMasters returns the rule that a node sends FAIL only when it knows that both other masters suspect the
// failed one. Nobody may have suspected that node before the step.
func failNeedsBothMasters(failed string, masters ...string) busRule {
	return func(_ context.Context, r *kit.Run, h busHistory) error {
		isKill := func(e view.Event) bool { return e.Kind == view.EventKilled && e.Node == failed }
		if !hasOneDisturbance(r) || !h.isWhole() || !slices.ContainsFunc(turnDisturbances(r), isKill) {
			return nil
		}
		id, isFail := r.Lab.MustNode(failed).ClusterID(), isFailAbout(r, failed)
		accuses := func(g bus.Gossip) bool { return g.ID == id && g.Flags&(bus.PFail|bus.Failed) != 0 }
		told := map[string][]string{} // who has told each node of a suspicion
		for _, p := range h.packets {
			if slices.ContainsFunc(p.Gossip, accuses) {
				told[p.To] = append(told[p.To], p.From)
			}
			if !isFail(p) {
				continue
			}
			if silent := without(without(masters, p.From), told[p.From]...); len(silent) > 0 {
				return r.Errorf("%s sent FAIL without a report from %s", "%s 没收到 %s 的报告就发送了 FAIL", p.From, silent[0])
			}
		}
		return nil
	}
}

// expectSlotsCounted expects a field of an observer's CLUSTER INFO to count the slots of the masters in one state.
func expectSlotsCounted(observer, field string, health view.Health) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		v, err := expect.ClusterNodes(ctx, r)
		if err != nil {
			return "", err
		}
		own := v.Node(observer).Cluster
		if own == nil {
			return "", r.Errorf("%s doesn't answer", "%s 没有响应", observer)
		}
		count := 0
		for _, m := range own.Members {
			for _, s := range m.Slots {
				if m.Health == health {
					count += s.Last - s.First + 1
				}
			}
		}
		return expect.ClusterInfo(observer, field, strconv.Itoa(count)).Probe(ctx, r)
	}}
}

// expectReportHeard expects an observer to have another master's report that a node is silent.
func expectReportHeard(observer, about string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		id := r.Lab.MustNode(about).ClusterID()
		count, err := expect.Ask(ctx, r, observer, "CLUSTER", "COUNT-FAILURE-REPORTS", id)
		if err != nil {
			return "", err
		}
		return "", expect.ErrorIf(r, count == "0",
			"%s has no report about %s yet", "%s 还没有收到关于 %s 的报告", observer, about)
	}}
}

// expectNoReads expects a node to refuse reads, of its own slots and of others.
func expectNoReads(node string) kit.Check {
	refuses := func(key string) kit.Check { return expect.Fails(node, "CLUSTERDOWN", "GET", key) }
	refusesAll := allOf(expect.ClusterInfo(node, "cluster_state", "fail"),
		refuses("hello"), refuses("name"), refuses("foo"))
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		if mayServeWhileUncovered(r) {
			return "", nil
		}
		return refusesAll.Probe(ctx, r)
	}}
}

// mayServeWhileUncovered reports whether the learner has typed a setting that lets a cluster serve without all its
// slots. CONFIG GET wouldn't tell that from a wrong default.
func mayServeWhileUncovered(r *kit.Run) bool {
	return slices.ContainsFunc(r.Lab.Scenario().Lines, func(typed commands.TypedLine) bool {
		line := strings.ToLower(typed.Line)
		return strings.Contains(line, clusterkit.FullCoverageDirective) ||
			strings.Contains(line, "allow-reads-when-down")
	})
}
