package replkit

import (
	"context"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// WaitForSync returns a line for pitfalls: it gives a replica the time to copy its master.
func WaitForSync() kit.Cmd { return kit.AtLab("wait " + expect.SyncWithin.String()) }

// WriteHundredKeys returns an action that fills the master. The append-only file of node-2 gets these keys too.
func WriteHundredKeys() expect.Action {
	return expect.Sequence(FillKeys(node1, "page", 100, "text"), expect.CaughtUp(node1, node2, node3))
}

// FillKeys returns an action that writes n keys to a node: prefix:0 and so on.
func FillKeys(node, prefix string, n int, value string) expect.Action {
	return func(ctx context.Context, r *kit.Run) error { return r.Fill(ctx, node, prefix, n, value) }
}

// OnNode returns an action that does something with a node.
func OnNode(id string, do func(ctx context.Context, r *kit.Run, n *lab.Node) error) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		n, err := r.Node(id)
		if err != nil {
			return err
		}
		return do(ctx, r, n)
	}
}

// WriteBytes returns an action that writes this much data to node-1.
func WriteBytes(size int64) expect.Action {
	return OnNode(node1, func(ctx context.Context, _ *kit.Run, n *lab.Node) error { return n.WriteBytes(ctx, int(size)) })
}

// Detach returns an action that makes a replica a master again.
func Detach(replica string) expect.Action { return kit.Lines(kit.At(replica, "REPLICAOF NO ONE")) }

// Kill returns an action that kills a node, which then saves nothing.
func Kill(id string) expect.Action {
	return OnNode(id, func(_ context.Context, _ *kit.Run, n *lab.Node) error { return n.Kill() })
}

// StoreAndShow stores a value and shows it to the learner under a name in each language.
func StoreAndShow[T any](r *kit.Run, key kit.Key[T], en, zh string, value T) {
	key.Set(r, value)
	r.Measure(en, zh, value)
}

// AcceptsWrites expects a node to accept a write.
func AcceptsWrites(node string) kit.Check {
	return expect.That(node+" takes writes", node+" 接受写入",
		func(ctx context.Context, r *kit.Run) (string, error) {
			if err := r.Call(node, func(c *redis.Client) redis.Cmder { return c.Set(ctx, ProbeKey, node, 0) }); err != nil {
				return "", err
			}
			return "OK", nil
		})
}

// ReplicaOf returns the command that makes a node a replica of another.
func ReplicaOf(node, of string) kit.Cmd { return kit.At(node, "REPLICAOF {host:"+of+"} {port:"+of+"}") }

// ProbeKey is the key that checks write to see whether a node accepts writes.
const ProbeKey = "beat"

// CutOf matches the event of a cut that blocks replication between two nodes, in either direction.
func CutOf(a, b string) expect.Match {
	return func(e view.Event) bool {
		f, err := rule.ParseRule(e.Text)
		if e.Kind != lab.EventFault || err != nil || f.Kind != rule.Cut {
			return false
		}
		return f.Touches(a, b, view.ReplicationLink) || f.Touches(b, a, view.ReplicationLink)
	}
}
