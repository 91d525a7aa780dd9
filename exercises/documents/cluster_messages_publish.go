package documents

import (
	"context"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/exercises/kit/wire"
)

// expectPublicationSpread expects the learner's PUBLISH on node-1 to reach each other node. Before the learner's turn,
// it tries a channel with subscribers, so that this trial is neither counted nor shown as theirs.
func expectPublicationSpread() kit.Check {
	const wasDeliveredVal kit.Key[bool] = "publication-delivered"
	others := without(fiveNodes(), node1)
	var checks []kit.Check
	for _, id := range others {
		checks = append(checks, expect.BusMessagesRise(id, "publish_received"))
	}
	delivers := kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		if wasDeliveredVal.Or(r, false) {
			return "", nil
		}
		return "", tryPublication(ctx, r, others)
	}}
	c := expect.Provided(expect.BusMessagesRise(node1, "publish_sent"), append(checks, delivers)...)
	c.Begin = expect.Sequence(func(ctx context.Context, r *kit.Run) error {
		wasDeliveredVal.Set(r, tryPublication(ctx, r, others) == nil) // otherwise the check tries again, and says why
		return nil
	}, c.Begin)
	return c.Named("node-1 sends your PUBLISH to every other node, for its own subscribers",
		"node-1 把你的 PUBLISH 发给其他每个节点，由它们通知各自的订阅者")
}

// tryPublication publishes on node-1. A subscriber on each of the others must get the message, but must not be counted.
func tryPublication(ctx context.Context, r *kit.Run, others []string) error {
	const channel = "lab-trial"
	subscribers := map[string]*wire.Conn{}
	defer func() {
		for _, conn := range subscribers {
			_ = conn.Close() // the trial is over
		}
	}()
	for _, id := range others {
		conn, err := r.Wire(ctx, id)
		if err != nil {
			return err
		}
		subscribers[id] = conn
		if _, err := conn.Do("SUBSCRIBE", channel); err != nil {
			return err
		}
	}
	count, err := expect.Ask(ctx, r, node1, "PUBLISH", channel, "hello")
	if err != nil {
		return err
	}
	for _, id := range others {
		if _, err := subscribers[id].Read(); err != nil {
			return r.Errorf("a subscriber on %s got no message", "%s 上的订阅者没有收到消息", id)
		}
	}
	hasNoPatterns := expect.Holds(ctx, r, expect.Reply(node1, "0", "PUBSUB", "NUMPAT"))
	return expect.ErrorIf(r, count != "0" && hasNoPatterns,
		"node-1 has no subscriber, but PUBLISH returned %s", "node-1 没有订阅者，PUBLISH 却返回 %s", count)
}
