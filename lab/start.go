package lab

import (
	"context"
	"slices"
	"time"

	"redislab/lab/say"
)

// launchAll starts the nodes in the given order.
func (l *Lab) launchAll(ctx context.Context, order []NodeSpec) error {
	inSync, sentinels := true, 0
	for i, s := range order {
		if err := ctx.Err(); err != nil {
			return err
		}
		if s.waitsForSync(order[:i]) && inSync {
			inSync = l.attach(ctx, syncPatience) // after the first failure nobody waits any more: one replica must not hold up all others
		}
		n := l.Node(s.ID)
		if s.Sentinel {
			if err := l.beforeSentinel(ctx, n, sentinels); err != nil {
				return err
			}
			sentinels++
		}
		if err := n.configure(); err != nil {
			return err
		}
		if err := n.launch(ctx); err != nil {
			return err
		}
	}
	return nil
}

// syncPatience is how long the start of a replica waits for the one before it. More would be useless: a replica that comes too early asks
// again after a second.
const syncPatience = time.Second

// waitsForSync reports whether a replica should not ask for its data before replicas that were started earlier have theirs. A master
// makes one snapshot at a time. A replica that asks meanwhile gets the next one, up to a second later. And a replica without data has
// none to pass on: the replicas below it must ask again after a second, too.
func (s NodeSpec) waitsForSync(earlier []NodeSpec) bool {
	return s.Follows != "" && !s.Cluster && slices.ContainsFunc(earlier, func(o NodeSpec) bool {
		return o.Follows == s.Follows || o.ID == s.Follows && o.Follows != ""
	})
}

// sentinelsApart is the time between the starts of two sentinels. Sentinels that start together also ping together and find a dead master
// together. Then each votes for itself, and a round without a winner costs minutes. Operators also start sentinels one by one.
const sentinelsApart = 300 * time.Millisecond

// beforeSentinel waits for what a sentinel needs before its start. started is how many sentinels were started before it.
func (l *Lab) beforeSentinel(ctx context.Context, n *Node, started int) error {
	if started == 0 {
		l.attach(ctx, attachPatience)
		return nil
	}
	if l.backend.Capabilities().Ages {
		n.age = time.Duration(started) * sentinelsApart
		return nil
	}
	return l.Clock().Sleep(ctx, sentinelsApart)
}

// attachPatience is how long the start of the first sentinel waits for the replicas, which may be unable to attach.
const attachPatience = 5 * time.Second

// attach waits for up to patience until the masters count all started replicas as online, and reports whether they do. A sentinel asks
// its master for the replicas when it starts, and learns about later ones only ten seconds later. Callers that need every replica use
// WaitReady, whose error says what is missing.
func (l *Lab) attach(ctx context.Context, patience time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return l.wait(ctx, say.Text{En: "replicas are not attached"}, func() []say.Text {
		l.refresh(l.life, readyPatience, true)
		v := l.picture()
		v.Nodes = slices.DeleteFunc(v.Nodes, func(n NodeView) bool { return n.State != StateUp })
		return failing([]Predicate{l.inSync(v), l.online(v)})
	}) == nil
}
