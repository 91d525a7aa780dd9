package fleet

import (
	"context"
	"time"

	"redislab/lab/internal/nodes/poll"
	"redislab/lab/say"
	"redislab/lab/view"
)

// WaitFailover waits until every running sentinel gives the same address for the named master, one other than before, and the node there says that it is a master.
func (fl *Fleet) WaitFailover(ctx context.Context, name, before string) (*Node, error) {
	if err := view.CheckWatched(fl.FreshView(), name); err != nil {
		return nil, err
	}
	if old := fl.Node(before); old != nil {
		before = old.Addr()
	}
	var id string
	title := say.Textf("no failover of %s", "%s 没有发生故障转移", name)
	err := fl.waitForNewRoles(ctx, title, func(v view.View) (why []say.Text) {
		id, why = view.NewMaster(v, name, before)
		return why
	})
	return fl.Node(id), err
}

// WaitAnyFailover waits until a master has been replaced since NoteMastersUnless, and returns the ID of the new master.
func (fl *Fleet) WaitAnyFailover(ctx context.Context, timeout time.Duration) (id string, err error) {
	before := fl.Incumbents()
	if len(before) == 0 {
		return "", say.Errorf("only sentinels and clusters replace a master, so there is no failover to wait for",
			"只有哨兵和集群会替换主节点，所以这里不会发生故障转移")
	}
	ctx, cancel := fl.Life.WithClockTimeout(ctx, timeout)
	defer cancel()
	err = fl.waitForNewRoles(ctx, say.Textf("no failover", "没有发生故障转移"), func(v view.View) (why []say.Text) {
		id, why = view.Successor(v, before)
		return why
	})
	return id, fl.NoteMastersUnless(err)
}

// NoteMastersUnless records the present masters for the next wait-failover if err is nil. It returns err.
func (fl *Fleet) NoteMastersUnless(err error) error {
	if err == nil {
		fl.KnownMasters.Set(view.Incumbents(fl.LastView()))
	}
	return err
}

// WaitMasterOf waits until a key has another master than before and every running node knows it, so that each sends clients there.
func (fl *Fleet) WaitMasterOf(ctx context.Context, key string, before *Node) (*Node, error) {
	if !fl.Plan().IsCluster() {
		return nil, poll.ErrNoCluster
	}
	var now *Node
	title := say.Textf("no new master of %q", "%q 还没有新的主节点", key)
	err := fl.waitForNewRoles(ctx, title, func(v view.View) []say.Text {
		n, err := fl.SlotOwnerInView(v, view.SlotOf(key))
		switch {
		case err != nil:
			return []say.Text{say.Textf("%s%s", "%s%s", err, view.WhyNoSuccessor(v, before.ID()))}
		case n == before:
			return []say.Text{say.Textf("%s is still master%s", "%s 仍是主节点%s", n.ID(), view.WhyNoSuccessor(v, n.ID()))}
		}
		if o := v.Node(n.ID()); o.Role != view.Master || o.Cluster == nil || !o.Cluster.OK {
			return []say.Text{say.Textf("%s does not serve its slots yet", "%s 还没有开始服务它的槽", n.ID())}
		}
		now = n
		return view.UnawareOfOwner(v, view.SlotOf(key), n.ID())
	})
	return now, err
}

// maxQuietTime is how long a wait in simulated time trusts that nothing has changed, if no event says so.
const maxQuietTime = time.Second

// waitForNewRoles waits until check finds nothing missing in a fresh view. Each step of a failover is an event, so in
// simulated time the nodes are asked again only after an event, or after maxQuietTime. Real servers report events late.
func (fl *Fleet) waitForNewRoles(ctx context.Context, title say.Text, check func(view.View) []say.Text) error {
	var missing []say.Text
	var askedAt time.Time
	var seq uint64
	deadline, hasDeadline := ctx.Deadline()
	return fl.Life.WaitUntilMet(ctx, title, func() []say.Text {
		isQuiet := fl.Stream.LastSeq() == seq && time.Since(askedAt) < maxQuietTime
		endsSoon := hasDeadline && time.Until(deadline) < maxQuietTime // the error needs the latest reasons
		if !fl.Capabilities().SimulatedTime || !isQuiet || endsSoon {
			seq, askedAt = fl.Stream.LastSeq(), time.Now()
			missing = check(fl.FreshView())
		}
		return missing
	})
}
