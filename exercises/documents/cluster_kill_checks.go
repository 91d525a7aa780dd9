package documents

import (
	"context"
	"slices"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// A plainKill is the death of a healthy member during the learner's turn, in a cluster that nothing else has disturbed.
// Only then do the rules of failure detection and elections fix what must follow.
type plainKill struct {
	victim string
	at     time.Time
	after  []view.Event
	layout clusterkit.Layout // now
}

// first returns the first event of a kind about the victim.
func (k plainKill) first(kind string) (e view.Event, found bool) {
	i := slices.IndexFunc(k.after, func(e view.Event) bool { return e.Kind == kind && e.Fields["node"] == k.victim })
	if i < 0 {
		return e, false
	}
	return k.after[i], true
}

func (k plainKill) majority() int { return len(k.layout.Masters())/2 + 1 }

// A killRule returns an error if what has followed a kill contradicts a lesson.
type killRule func(ctx context.Context, r *kit.Run, k plainKill) error

// afterPlainKill returns a check for expect.Provided. It holds if the learner has taken another route than a plainKill.
func afterPlainKill(victim kit.Role, rules ...killRule) kit.Check {
	return kit.Check{Begin: noteSuspects, Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		k, isPlain, err := findPlainKill(ctx, r, victim.In(r))
		if err != nil || !isPlain {
			return "", err
		}
		for _, rule := range rules {
			if err := rule(ctx, r, k); err != nil {
				return "", err
			}
		}
		return "", nil
	}}
}

// suspectsVal lists the members that any node had flagged when the learner's turn began.
const suspectsVal kit.Key[[]string] = "suspects-before"

func noteSuspects(ctx context.Context, r *kit.Run) error {
	v, err := expect.ClusterNodes(ctx, r)
	if err != nil {
		return err
	}
	var suspects []string
	for _, n := range v.Nodes {
		for _, m := range n.Cluster.Members {
			if m.Health != view.HealthOK || !m.Linked {
				suspects = append(suspects, m.NodeID)
			}
		}
	}
	suspectsVal.Set(r, suspects)
	return expect.MarkTurn(ctx, r)
}

func findPlainKill(ctx context.Context, r *kit.Run, victim string) (k plainKill, isPlain bool, err error) {
	suspects := suspectsVal.Or(r, nil)
	upheavals := slices.DeleteFunc(expect.Events(r, isUpheaval), func(e view.Event) bool {
		return e.Kind == view.EventStarted && slices.Contains(suspects, e.Node) // a step may bring another member back
	})
	if len(upheavals) != 1 || !expect.Kind(view.EventKilled, victim)(upheavals[0]) || slices.Contains(suspects, victim) {
		return k, false, nil
	}
	kill := upheavals[0]
	after := expect.Events(r, func(e view.Event) bool { return e.Seq > kill.Seq })
	k = plainKill{victim: victim, at: kill.At, after: after}
	if k.layout, err = clusterkit.ReadLayout(ctx, r); err != nil {
		return k, false, err
	}
	meddling, err := countCalls(ctx, r, k.layout.Members, "cluster|failover", "config|set", "config|resetstat")
	return k, meddling == 0, err
}

// startTimeoutVal is the node timeout of a node that nobody had given one.
const startTimeoutVal kit.Key[time.Duration] = "default-node-timeout"

// noteDefaultTimeout is for a step on new nodes. Later, a restored lab may hide the learner's CONFIG SET.
func noteDefaultTimeout(ctx context.Context, r *kit.Run) error {
	inFile, err := savedValue(r, node1, clusterkit.NodeTimeoutDirective, "")
	if err != nil || inFile != "" || startTimeoutVal.Or(r, 0) != 0 {
		return err
	}
	changes, err := countCalls(ctx, r, []string{node1}, "config|set")
	if err != nil || changes > 0 {
		return err
	}
	timeout, err := nodeTimeoutOf(ctx, r, node1)
	startTimeoutVal.Set(r, timeout)
	return err
}

func defaultIs15Seconds(_ context.Context, r *kit.Run, _ plainKill) error {
	const want = 15 * time.Second
	timeout := startTimeoutVal.Or(r, want)
	return expect.ErrorIf(r, timeout != want, "the default node timeout is %s", "默认的节点超时是 %s", kit.Seconds(timeout))
}

// suspectedAfterTimeout wants the first suspicion at the end of the node timeout. Real Redis may log only the verdict.
func suspectedAfterTimeout(ctx context.Context, r *kit.Run, k plainKill) error {
	e, found := k.first(event.ClusterPFail)
	if !found {
		e, found = k.first(event.ClusterFail)
	}
	if !found {
		return nil
	}
	var timeouts []time.Duration
	for _, id := range k.layout.Where(k.layout.Runs) {
		timeout, err := nodeTimeoutOf(ctx, r, id)
		if err != nil {
			return err
		}
		timeouts = append(timeouts, timeout)
	}
	timeout, took := slices.Min(timeouts), e.At.Sub(k.at)
	slack := timeout / 2 // a busy machine may have silenced the node before its death
	if r.Simulated() {
		slack = 2 * time.Second
	}
	latest := slices.Max(timeouts) * 3 / 2 // the time runs from the next ping, up to half a timeout after the death
	isOff := took < timeout-slack || !r.AtMost(took, latest+slack)
	return expect.ErrorIf(r, isOff, "it was suspected after %s, but the node timeout is %s", "它在 %s 后被怀疑，而节点超时是 %s",
		kit.Seconds(took), kit.Seconds(timeout))
}

// failedByMajority wants the first node that declares the failure to have heard from most masters. Only the lab's own
// nodes report what they hear.
func failedByMajority(_ context.Context, r *kit.Run, k plainKill) error {
	verdict, found := k.first(event.ClusterFail)
	if !found || verdict.Fields["by"] != "" || !r.Simulated() {
		return nil
	}
	agreeing := []string{verdict.Node}
	for _, e := range clusterkit.EventsOfKind(r, event.ClusterPFail, k.victim) {
		if e.Node == verdict.Node && e.Seq < verdict.Seq {
			agreeing = append(agreeing, e.Fields["by"])
		}
	}
	masters := k.layout.Where(func(id string) bool {
		return slices.Contains(agreeing, id) && k.layout.MasterOf(id) == ""
	})
	return expect.ErrorIf(r, len(masters) < k.majority(), "%s has declared it too early: %d agreed, %d needed",
		"%s 在 %d 个主节点同意时就做了判定，但需要 %d 个", verdict.Node, len(masters), k.majority())
}

// stoppedTheCluster wants a dead master's slots to stop a node that requires full coverage.
func stoppedTheCluster(ctx context.Context, r *kit.Run, k plainKill) error {
	isStop := func(e view.Event) bool { return e.Kind == event.ClusterState && e.Fields["state"] == "fail" }
	verdict, found := k.first(event.ClusterFail)
	if !found || slices.ContainsFunc(k.after, isStop) {
		return nil
	}
	isStrict, err := expect.ConfigValue(ctx, r, verdict.Node, clusterkit.FullCoverageDirective)
	if err != nil {
		return err
	}
	return expect.ErrorIf(r, isStrict == "yes", "no node has reported the cluster as down", "没有节点报告集群不可用")
}

// expectFailBroadcast backs a check that has just seen the flag fail, which no node has before one has broadcast FAIL.
func expectFailBroadcast(victim kit.Role) kit.Check {
	const before, wasEarly = kit.Key[int64]("fail-sent-before"), kit.Key[bool]("fail-without-broadcast")
	c := afterPlainKill(victim, func(ctx context.Context, r *kit.Run, _ plainKill) error {
		sent, err := countFailsSent(ctx, r, victim.In(r))
		if err != nil {
			return err
		}
		if sent == before.Or(r, 0) {
			wasEarly.Set(r, true)
		}
		return expect.ErrorIf(r, wasEarly.Or(r, false), "it had that flag before any node broadcast FAIL",
			"还没有节点广播 FAIL，它就有了这个标志")
	})
	counted := kit.Key[string]("fail-sent-without")
	c.Begin = expect.Sequence(c.Begin, func(ctx context.Context, r *kit.Run) error {
		sent, err := countFailsSent(ctx, r, victim.In(r))
		before.Set(r, sent)
		counted.Set(r, victim.In(r))
		wasEarly.Set(r, false)
		return err
	})
	probe := c.Probe
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		if counted.Or(r, "") != victim.In(r) { // the role has changed hands, so the sums don't compare
			return "", nil
		}
		return probe(ctx, r)
	}
	return c
}

func countFailsSent(ctx context.Context, r *kit.Run, except string) (sum int64, err error) {
	for _, id := range clusterkit.OtherRunningNodes(r, except) {
		sent, err := expect.BusMessages(ctx, r, id, "fail_sent")
		if err != nil {
			return 0, err
		}
		sum += sent
	}
	return sum, nil
}

// expectDeclaredFailed expects an observer to mark the victim as failed, in the way that the lessons describe.
func expectDeclaredFailed(observer string, victim kit.Role, more ...killRule) kit.Check {
	rules := append([]killRule{suspectedAfterTimeout, failedByMajority}, more...)
	c := expect.Provided(expectFailed(observer, victim), afterPlainKill(victim, rules...), expectFailBroadcast(victim))
	return remarking(c, "that takes the node timeout and most masters", "需要节点超时和多数主节点")
}

// electedByMajority wants the new master of a key to have got the votes of most masters.
func electedByMajority(key string) killRule {
	return func(ctx context.Context, r *kit.Run, k plainKill) error {
		winner := k.layout.Owner(view.SlotOf(key))
		votes, err := expect.BusMessages(ctx, r, winner, "auth-ack_received")
		if err != nil {
			return err
		}
		return expect.ErrorIf(r, votes < int64(k.majority()), "%s has got %d of the %d votes that it needs",
			"%s 只得到 %d 票，而它需要 %d 票", winner, votes, k.majority())
	}
}

func onlyMastersVoted(_ context.Context, r *kit.Run, k plainKill) error {
	for _, e := range k.after {
		if e.Kind == event.ClusterVote && k.layout.MasterOf(e.Node) != "" {
			return r.Errorf("the replica %s has voted", "从节点 %s 投了票", e.Node)
		}
	}
	return nil
}

// askedPromptly wants the request for votes soon after the verdict. A replica of the first rank waits up to a second.
func askedPromptly(_ context.Context, r *kit.Run, k plainKill) error {
	const limit = 5 * time.Second
	verdict, found := k.first(event.ClusterFail)
	i := slices.IndexFunc(k.after, func(e view.Event) bool { return e.Kind == event.ClusterElection })
	if !found || i < 0 {
		return nil
	}
	request := k.after[i]
	hasStoodBefore := clusterkit.EventsOfKind(r, event.ClusterElection, request.Node)[0].Seq != request.Seq
	took := request.At.Sub(verdict.At)
	return expect.ErrorIf(r, !hasStoodBefore && !r.AtMost(took, limit), "%s has asked for votes only after %s more",
		"%s 又过了 %s 才请求投票", request.Node, kit.Seconds(took))
}

// expectFollowsSuccessor expects a replaced master to return as a replica of the node that has its slots now, unless
// the learner has given it another master.
func expectFollowsSuccessor(returning kit.Role) kit.Check {
	const slotsVal kit.Key[[]view.Slots] = "slots-of-returning"
	id := returning.String()
	follows := aboutLayout(func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
		slots, node := slotsVal.Or(r, nil), returning.In(r)
		isInShard := func(s view.Slots) bool { return l.Owner(s.First) == l.MasterOf(node) }
		if len(slots) == 0 || slices.ContainsFunc(slots, isInShard) {
			return "", nil
		}
		orders, err := countCalls(ctx, r, []string{node}, "cluster|replicate")
		if err != nil {
			return "", err
		}
		return "", expect.ErrorIf(r, orders == 0, "its slots are on %s, but it replicates %s", "它的槽在 %s 上，它却在复制 %s",
			l.Owner(slots[0].First), l.MasterOf(node))
	})
	follows.Begin = func(_ context.Context, r *kit.Run) error {
		slotsVal.Set(r, nil)
		if saved, _, err := readNodesFile(r, returning.In(r)); err == nil { // the learner may have removed the file
			slotsVal.Set(r, saved.Me().Slots)
		}
		return nil
	}
	return expect.Provided(expect.LinkUp(id), follows).In(expect.GossipWithin).
		Named(id+" is back, as a replica of its successor", id+" 已回来，成为其继任者的从节点")
}
