package lab

import (
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/part/clients"
	"redislab/lab/view"
)

// Observer records what go-redis clients experience: the addresses they try, the errors and redirections they get, and
// how long they find no writable master. Hook it into any client:
//
//	o := l.NewObserver()
//	c := o.Client(l.MustNode("node-1"))
//	c.Set(ctx, "k", 1, 0)
//	fmt.Println(o.Seen().Errors)
type Observer clients.Observer

func (o *Observer) part() *clients.Observer { return (*clients.Observer)(o) }

// NewObserver returns a new observer. Its clients have the given name on the lab's network, or ClientEnd.
func (l *Lab) NewObserver(end ...string) *Observer {
	return (*Observer)(l.parts.Clients.NewObserver(end...))
}

// Seen is what an observer has recorded so far.
type Seen struct {
	Dials     []DialSeen     // in order, the latest ten thousand at least
	Commands  int            // commands sent, including each one in a pipeline, and the HELLO of each connection
	Failed    int            // of those
	Errors    map[string]int // by kind: the first word of an error reply ("READONLY"), "timeout", "refused", "closed", "no-sentinel", "other"
	Redirects int            // MOVED and ASK among them
	Refreshes int            // how often clients asked for a cluster's slot map: CLUSTER SLOTS or CLUSTER SHARDS
	Outages   []view.Outage  // times when writes failed
}

// DialSeen is one attempt to connect. Its fields are At, Addr and Error, which is "" if it has worked.
type DialSeen = clients.DialSeen

// ErrorKind classifies an error from go-redis: it returns one of the kinds that [Seen] lists, or "" for nil.
func ErrorKind(err error) string { return goredis.ErrorKind(err) }

// Seen returns what the observer has recorded so far.
func (o *Observer) Seen() Seen { return Seen(o.part().Seen()) }

// Unwritable returns the total length of the outages. One that still lasts counts up to now.
func (o *Observer) Unwritable() time.Duration { return o.part().Unwritable() }

// Client returns an observed client of one node. The lab closes it.
func (o *Observer) Client(n *Node, opts ...func(*redis.Options)) *redis.Client {
	return o.part().Client(n.node, opts...)
}

// FailoverClient returns an observed client that asks the sentinels for the named master. The lab closes it. Seen lists
// all addresses that the client tries, including those of sentinels.
func (o *Observer) FailoverClient(master string, opts ...func(*redis.FailoverOptions)) *redis.Client {
	return o.part().FailoverClient(master, opts...)
}

// ClusterClient returns an observed client of the lab's cluster. The lab closes it. Seen counts every command that the
// client sends to a node, including redirected ones and requests for the slot map. Outages are those that the caller
// notices.
func (o *Observer) ClusterClient(opts ...func(*redis.ClusterOptions)) *redis.ClusterClient {
	return o.part().ClusterClient(opts...)
}

// EndpointClient returns an observed client of [Lab.EndpointAddr]. Without an endpoint, it fails like [Lab.MustNode].
func (o *Observer) EndpointClient(opts ...func(*redis.Options)) *redis.Client {
	return o.part().EndpointClient(opts...)
}

// DialHook implements redis.Hook.
func (o *Observer) DialHook(next redis.DialHook) redis.DialHook { return o.part().DialHook(next) }

// ProcessHook implements redis.Hook.
func (o *Observer) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return o.part().ProcessHook(next)
}

// ProcessPipelineHook implements redis.Hook.
func (o *Observer) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return o.part().ProcessPipelineHook(next)
}
