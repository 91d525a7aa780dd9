package lab

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"
)

// ClusterOptions returns options for a go-redis ClusterClient with the given name on the lab's network. The client is told the nodes that
// are up. It follows redirections and retries like any go-redis client: three times. It reloads the slot map every second: with
// go-redis's own minute, it might keep using a dead master for that long.
func (l *Lab) ClusterOptions(end string) *redis.ClusterOptions {
	o := plainly(&redis.ClusterOptions{Dialer: l.Dialer(end), ContextTimeoutEnabled: true, PoolSize: l.poolSize()})
	o.TLSConfig = l.TLSConfig() // the Dialer does TLS, but go-redis takes the TLS ports from CLUSTER SHARDS only if this is set
	for _, n := range l.seedNodes() {
		if n.State() == StateUp {
			o.Addrs, o.Password = append(o.Addrs, n.Addr()), n.password()
		}
	}
	return o
}

// seedNodes returns the nodes that a client may ask for the slot map first. It leaves out those that started alone, which may not know
// the cluster, unless there are no others.
func (l *Lab) seedNodes() []*Node {
	all := l.members()
	if some := slices.DeleteFunc(slices.Clone(all), func(n *Node) bool { return n.spec.Alone }); len(some) > 0 {
		return some
	}
	return all
}

// ClusterClient returns a go-redis client of the lab's cluster. The lab closes it.
func (l *Lab) ClusterClient(opts ...func(*redis.ClusterOptions)) *redis.ClusterClient {
	return l.Observe().ClusterClient(opts...)
}

// ClusterClient returns an observed client of the lab's cluster. The lab closes it. Seen counts every command that the client sends to a
// node, including redirected ones and requests for the slot map. Outages are those that the caller notices.
func (o *Observer) ClusterClient(opts ...func(*redis.ClusterOptions)) *redis.ClusterClient {
	co := o.lab.ClusterOptions(o.end)
	for _, f := range opts {
		f(co)
	}
	c := redis.NewClusterClient(co)
	c.OnNewNode(func(node *redis.Client) {
		node.AddHook(partHook{o, func(cmd redis.Cmder, sent time.Time, err error) {
			o.noteSent(cmd, sent, err)
			if err == nil {
				return
			}
			if r, ok := ParseRedirect(err.Error()); ok {
				r.From = node.Options().Addr
				o.lab.Redirected(r)
			}
		}})
	})
	c.AddHook(partHook{o, o.noteResult})
	o.lab.keepOpen(c)
	return c
}

// partHook records a part of what Observer's own hook records. A cluster client shows each command twice: as it got it from its caller,
// and as it sends it to a node. A partHook for each keeps the two apart.
type partHook struct {
	*Observer
	note func(cmd redis.Cmder, sent time.Time, err error)
}

// ProcessHook implements redis.Hook.
func (h partHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		sent := h.lab.Clock().Now()
		err := next(ctx, cmd)
		h.note(cmd, sent, err)
		return err
	}
}

// ProcessPipelineHook implements redis.Hook.
func (h partHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		sent := h.lab.Clock().Now()
		err := next(ctx, cmds)
		for _, cmd := range cmds {
			h.note(cmd, sent, cmd.Err())
		}
		return err
	}
}

// shardOf returns the shard that a write belongs to: the ID of the node that had the key's slot when the lab began. The shard stays the
// same when slots move, so that a failed write can be matched with the next one that works.
func (l *Lab) shardOf(args []any) string {
	if len(args) < 2 {
		return ""
	}
	slot := -1
	for _, n := range l.members() {
		if slot < 0 {
			slot = SlotOf(fmt.Sprint(args[1]))
		}
		for _, r := range n.spec.Slots {
			if r.First <= slot && slot <= r.Last {
				return n.spec.ID
			}
		}
	}
	return ""
}
