package kit

import (
	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit/wire"
	"redislab/lab"
)

// newClientBufferSize is far less than go-redis's default, because checks make a client for each look.
const newClientBufferSize = 4 << 10

// newClientPoolSize is more than the one dial of a call. A pool that has failed as often as it is large keeps dialing
// in a goroutine, which outlives the client by up to a second.
const newClientPoolSize = 2

// Call makes one call on a new go-redis client of a node, and closes the client. Unlike the node's own [lab.Node.Client], it leaves no
// connection behind, and it meets the node as any new client does. A running check has the call in its Trace.
//
//	err := r.Call("node-1", func(c *redis.Client) redis.Cmder { return c.Ping(ctx) })
func (r *Run) Call(id string, call func(*redis.Client) redis.Cmder, opts ...func(*redis.Options)) error {
	return callOnNewClient(r, id, redis.NewClient, call, opts...)
}

// CallSentinel is like Call with a go-redis SentinelClient.
func (r *Run) CallSentinel(id string, call func(*redis.SentinelClient) redis.Cmder) error {
	return callOnNewClient(r, id, redis.NewSentinelClient, call)
}

func callOnNewClient[C interface{ Close() error }](
	r *Run, id string, newClient func(*redis.Options) C, call func(C) redis.Cmder, opts ...func(*redis.Options),
) error {
	n, err := r.Node(id)
	if err != nil {
		return err
	}
	o := n.ClientOptions(lab.ClientEnd)
	o.Protocol, o.ReadTimeout = 2, wire.DefaultTimeout // a busy machine may need longer than go-redis waits
	o.PoolSize = newClientPoolSize
	o.ReadBufferSize, o.WriteBufferSize = newClientBufferSize, newClientBufferSize
	for _, change := range opts {
		change(o)
	}
	c := newClient(o)
	defer func() { _ = c.Close() }()
	cmd := call(c)
	r.tracer.Load().addCall(Call{Node: n.ID(), Cmd: cmd, Err: cmd.Err()})
	return cmd.Err()
}
