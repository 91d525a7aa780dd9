package clients

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/faults/balancer"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// maxRecordedDials is how many attempts to connect an observer keeps at least.
const maxRecordedDials = 10_000

// NewObserver returns a new observer.
func (p *Part) NewObserver(end ...string) *Observer {
	o := &Observer{part: p, clientName: rule.ClientEnd}
	if len(end) > 0 {
		o.clientName = end[0]
	}
	p.observers.add(o)
	return o
}

// Client returns an observed client of one node.
func (o *Observer) Client(n *fleet.Node, opts ...func(*redis.Options)) *redis.Client {
	c := redis.NewClient(withOptions(o.part.ClientOptions(n, o.clientName), opts))
	c.AddHook(o)
	return closeWithLab(o.part, o.part.withCallHook(c))
}

// Seen returns what the observer has recorded so far.
func (o *Observer) Seen() Seen {
	o.mu.Lock()
	defer o.mu.Unlock()
	s := o.seen
	s.Dials = append([]DialSeen(nil), s.Dials...)
	s.Outages = slices.Clone(o.outages.All)
	s.Errors = map[string]int{}
	maps.Copy(s.Errors, o.seen.Errors)
	return s
}

// Unwritable returns the total length of the outages. One that still lasts counts up to now.
func (o *Observer) Unwritable() time.Duration {
	now := o.part.fleet.Clock().Now()
	var sum time.Duration
	for _, out := range o.Seen().Outages {
		sum += out.Duration(now)
	}
	return sum
}

// DialHook implements redis.Hook.
func (o *Observer) DialHook(next redis.DialHook) redis.DialHook {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		c, err := next(ctx, network, addr)
		d := DialSeen{At: o.part.fleet.Clock().Now(), Addr: addr}
		if err != nil {
			d.Error = err.Error()
		}
		o.mu.Lock()
		defer o.mu.Unlock()
		if len(o.seen.Dials) >= 2*maxRecordedDials { // a program that finds no master all day dials all day
			o.seen.Dials = append([]DialSeen(nil), o.seen.Dials[maxRecordedDials:]...)
		}
		o.seen.Dials = append(o.seen.Dials, d)
		return c, err
	}
}

// ProcessHook implements redis.Hook.
func (o *Observer) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return resultHook{o, o.recordCommand}.ProcessHook(next)
}

// ProcessPipelineHook implements redis.Hook.
func (o *Observer) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return resultHook{o, o.recordCommand}.ProcessPipelineHook(next)
}

func (o *Observer) recordCommand(cmd redis.Cmder, sent time.Time, err error) {
	if args := cmd.Args(); len(args) > 1 && args[0] == "client" && args[1] == "maint_notifications" {
		return // go-redis sends this on each new connection and ignores the error: only Redis Enterprise knows it
	}
	o.recordSent(cmd, sent, err)
	o.recordResult(cmd, sent, err)
}

// recordSent counts a command that was sent to a node, and its error.
func (o *Observer) recordSent(cmd redis.Cmder, _ time.Time, err error) {
	now := o.part.fleet.Clock().Now()
	o.mu.Lock()
	defer o.mu.Unlock()
	o.seen.Commands++
	o.lastSentAt = now
	if args := cmd.Args(); cmd.Name() == "cluster" && len(args) > 1 && (args[1] == "slots" || args[1] == "shards") {
		o.seen.Refreshes++
	}
	if err == nil || goredis.IsNilReply(err) {
		return
	}
	kind := goredis.ErrorKind(err)
	o.seen.Failed++
	if o.seen.Errors == nil {
		o.seen.Errors = map[string]int{}
	}
	o.seen.Errors[kind]++
	if kind == "MOVED" || kind == "ASK" {
		o.seen.Redirects++
	}
}

// recordResult keeps track of the outages, by what callers get. A write that was refused for its own sake (wrong type, syntax) did find a
// master. A write that its caller gave up says nothing, nor does an error that no node has sent.
func (o *Observer) recordResult(cmd redis.Cmder, sent time.Time, err error) {
	if !goredis.IsWrite(cmd.Name()) || o.loadKind != "" || errors.Is(err, context.Canceled) {
		return
	}
	kind := goredis.ErrorKind(err)
	failed := goredis.IsUnavailable(kind) || kind == "other" && strings.HasPrefix(err.Error(), "redis: cluster ") // go-redis knows no master for the slot
	if failed {
		o.recordFailedSlot(cmd.Args())
	}
	if failed || kind != "other" {
		o.recordWrite(o.shardOf(cmd.Args()), sent, err, failed)
	}
}

func (o *Observer) recordFailedSlot(args []any) {
	shard := o.shardOf(args)
	if shard == "" {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.failedSlot == nil {
		o.failedSlot = map[string]int{}
	}
	o.failedSlot[shard] = view.SlotOf(fmt.Sprint(args[1]))
}

// recordWrite records the result of a write, and publishes an event if an outage begins or ends with it.
func (o *Observer) recordWrite(shard string, sent time.Time, err error, failed bool) {
	now := o.part.fleet.Clock().Now()
	o.mu.Lock()
	defer o.mu.Unlock()
	if failed {
		if out := o.outages.RecordFailure(shard, sent, err); out != nil {
			o.part.fleet.Publish(o.clientName, view.EventOutage, say.Textf("a write failed: %s", "写入失败：%s", err),
				map[string]string{"error": goredis.ErrorKind(err), "shard": shard, "waited": now.Sub(out.From).String()})
		}
		return
	}
	if out := o.outages.RecordSuccess(shard, now); out != nil {
		after := out.Duration(now).Round(time.Millisecond)
		o.part.fleet.Publish(o.clientName, view.EventWriting, say.Textf("writes work again, after %s", "写入恢复，中断了 %s", after),
			map[string]string{"after": after.String(), "shard": shard})
	}
}

// resultHook records a part of what Observer's own hook records. A cluster client shows each command twice: as it got it from its caller,
// and as it sends it to a node. A resultHook for each keeps the two apart.
type resultHook struct {
	*Observer
	record func(cmd redis.Cmder, sent time.Time, err error)
}

// ProcessHook implements redis.Hook.
func (h resultHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		sent := h.part.fleet.Clock().Now()
		err := next(ctx, cmd)
		h.record(cmd, sent, err)
		return err
	}
}

// ProcessPipelineHook implements redis.Hook.
func (h resultHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		sent := h.part.fleet.Clock().Now()
		err := next(ctx, cmds)
		for _, cmd := range cmds {
			h.record(cmd, sent, cmd.Err())
		}
		return err
	}
}

// shardOf returns the shard that a write belongs to: the ID of the node that had the key's slot when the lab began. The shard stays the
// same when slots move, so that a failed write can be matched with the next one that works.
func (o *Observer) shardOf(args []any) string {

	members := o.part.fleet.ClusterNodes()
	if len(args) < 2 || len(members) == 0 {
		return ""
	}
	slot := view.SlotOf(fmt.Sprint(args[1]))
	if n := lists.First(members, func(n *fleet.Node) bool { return view.HasSlot(n.Spec().Slots, slot) }); n != nil {
		return n.ID()
	}
	return ""
}

// FailoverClient returns an observed client that asks the sentinels for the named master. The lab closes it. Seen lists all addresses
// that the client tries, including those of sentinels.
func (o *Observer) FailoverClient(master string, opts ...func(*redis.FailoverOptions)) *redis.Client {
	fo := withOptions(o.part.FailoverOptions(o.clientName, master), opts)
	fo.Dialer = o.DialHook(fo.Dialer)
	return o.part.withCallHook(o.newFailoverClient(fo))
}

// failoverHook is an Observer that records no dials: when go-redis calls the hook, it doesn't know yet where it will connect to.
type failoverHook struct{ *Observer }

// DialHook implements redis.Hook.
func (failoverHook) DialHook(next redis.DialHook) redis.DialHook { return next }

// ClusterClient returns an observed client of the lab's cluster. The lab closes it. Seen counts every command that the client sends to a
// node, including redirected ones and requests for the slot map. Outages are those that the caller notices.
func (o *Observer) ClusterClient(opts ...func(*redis.ClusterOptions)) *redis.ClusterClient {
	c := redis.NewClusterClient(withOptions(o.part.ClusterOptions(o.clientName), opts))
	c.OnNewNode(func(node *redis.Client) {
		o.part.withCallHook(node).AddHook(resultHook{o, func(cmd redis.Cmder, sent time.Time, err error) {
			o.recordSent(cmd, sent, err)
			if err == nil {
				return
			}
			if r, ok := view.ParseRedirect(err.Error()); ok {
				r.From = node.Options().Addr
				o.part.Redirected(r)
			}
		}})
	})
	c.AddHook(resultHook{o, o.recordResult})
	return closeWithLab(o.part, c)
}

// Redirected records that a client was redirected, so that a View shows it for a few seconds. The lab's own cluster clients call it
// themselves.
func (p *Part) Redirected(r view.Redirect) {
	p.redirects.Add(r, p.fleet.Clock().Now())
}

// EndpointClient returns an observed client of the endpoint.
func (o *Observer) EndpointClient(opts ...func(*redis.Options)) *redis.Client {
	addr, nodes := o.part.faults.EndpointAddr(), o.part.faults.EndpointNodes()
	if addr == "" || len(nodes) == 0 {
		o.part.audit.NoteMistake()
		o.part.audit.FailTest(balancer.ErrNoEndpoint.Error())
	}
	return o.Client(nodes[0], slices.Insert(opts, 0, func(options *redis.Options) { options.Addr = addr })...)
}

// failoverClientDNSMu is held while go-redis makes a failover client, for which it looks up a host name. Go shares the
// result with everybody in the process who looks up the same name meanwhile, and between simulated time and the rest
// of the process that is fatal.
var failoverClientDNSMu sync.Mutex

// newFailoverClient returns an observed client. The lab closes it.
func (o *Observer) newFailoverClient(fo *redis.FailoverOptions) *redis.Client {
	failoverClientDNSMu.Lock()
	c := redis.NewFailoverClient(fo)
	failoverClientDNSMu.Unlock()
	c.AddHook(failoverHook{o})
	if o.part.fleet.InBubble() {
		o.part.adoptInto(o.part.adoptionNetwork(), c)
		return c
	}
	return closeWithLab(o.part, c)
}
