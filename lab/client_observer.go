package lab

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
	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/clients/outage"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Observer records what go-redis clients experience: the addresses they try, the errors and redirections they get, and how long they find
// no writable master. Hook it into any client:
//
//	o := l.NewObserver()
//	c := o.Client(l.MustNode("node-1"))
//	c.Set(ctx, "k", 1, 0)
//	fmt.Println(o.Seen().Errors)
type Observer struct {
	lab        *Lab
	clientName string

	loadKind  LoadKind        // of the program that it belongs to, if any: a load reports its own results, see loadHost.Record
	generator *load.Generator // that program
	stopLoad  context.CancelFunc

	mu         sync.Mutex
	seen       Seen
	lastSentAt time.Time // when a client last sent something
	outages    outage.Log
	failedSlot map[string]int // by shard, the slot of the last write that failed
}

// maxRecordedDials is how many attempts to connect an observer keeps at least.
const maxRecordedDials = 10_000

// ErrorKind classifies an error from go-redis: it returns one of the kinds that [Seen] lists, or "" for nil.
func ErrorKind(err error) string { return goredis.ErrorKind(err) }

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

// DialSeen is one attempt to connect.
type DialSeen struct {
	At    time.Time
	Addr  string
	Error string // "" when it worked
}

// NewObserver returns a new observer. Its clients have the given name on the lab's network, or ClientEnd.
func (l *Lab) NewObserver(end ...string) *Observer {
	o := &Observer{lab: l, clientName: ClientEnd}
	if len(end) > 0 {
		o.clientName = end[0]
	}
	l.observers.add(o)
	return o
}

// NamedClient returns a new client of a node. Faults know the client by its name, which must start with "client-". The lab closes it.
func (l *Lab) NamedClient(name string, n *Node, opts ...func(*redis.Options)) *redis.Client {
	return l.NewObserver(name).Client(n, opts...)
}

// Client returns an observed client of one node. The lab closes it.
func (o *Observer) Client(n *Node, opts ...func(*redis.Options)) *redis.Client {
	c := redis.NewClient(withOptions(n.ClientOptions(o.clientName), opts))
	c.AddHook(o)
	return closeWithLab(n.lab, n.lab.withCallHook(c))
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
	now := o.lab.Clock().Now()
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
		d := DialSeen{At: o.lab.Clock().Now(), Addr: addr}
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
	now := o.lab.Clock().Now()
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
	o.failedSlot[shard] = SlotOf(fmt.Sprint(args[1]))
}

// slotsOfOwner returns all slots that the master of a slot has now, or only that slot if it has no master.
func slotsOfOwner(v View, slot int) []Slots {
	for _, owner := range v.SlotOwners() {
		if view.HasSlot(owner.Slots, slot) {
			return owner.Slots
		}
	}
	return []Slots{{First: slot, Last: slot}}
}

// recordWrite records the result of a write, and publishes an event if an outage begins or ends with it.
func (o *Observer) recordWrite(shard string, sent time.Time, err error, failed bool) {
	now := o.lab.Clock().Now()
	o.mu.Lock()
	defer o.mu.Unlock()
	if failed {
		if out := o.outages.RecordFailure(shard, sent, err); out != nil {
			o.lab.publishEvent(o.clientName, EventOutage, say.Textf("a write failed: %s", "写入失败：%s", err),
				map[string]string{"error": goredis.ErrorKind(err), "shard": shard, "waited": now.Sub(out.From).String()})
		}
		return
	}
	if out := o.outages.RecordSuccess(shard, now); out != nil {
		after := out.Duration(now).Round(time.Millisecond)
		o.lab.publishEvent(o.clientName, EventWriting, say.Textf("writes work again, after %s", "写入恢复，中断了 %s", after),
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
		sent := h.lab.Clock().Now()
		err := next(ctx, cmd)
		h.record(cmd, sent, err)
		return err
	}
}

// ProcessPipelineHook implements redis.Hook.
func (h resultHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		sent := h.lab.Clock().Now()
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

	members := o.lab.clusterNodes()
	if len(args) < 2 || len(members) == 0 {
		return ""
	}
	slot := SlotOf(fmt.Sprint(args[1]))
	if n := lists.First(members, func(n *Node) bool { return view.HasSlot(n.spec.Slots, slot) }); n != nil {
		return n.spec.ID
	}
	return ""
}

// idleClientTTL is how long a View keeps showing a client that has become quiet.
const idleClientTTL = 3 * time.Second

func (o *Observer) view(nodes View, byAddr map[string]string) (v view.ClientView, busy bool) {
	now := nodes.At
	several, slots := len(o.lab.clusterNodes()) > 0, map[string]string{}
	shards := o.lab.Topology().loadShards
	if o.generator != nil {
		shards = o.generator.Shards
	}
	for _, s := range shards() {
		slots[s.Name] = view.FormatSlots(s.Slots)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	v = view.ClientView{Name: o.clientName, Sent: o.seen.Commands, Failed: o.seen.Failed, Load: o.loadKind}
	if several {
		v.Failed -= o.seen.Redirects
	}
	for i := len(o.seen.Dials) - 1; i >= 0 && !several && v.NodeID == ""; i-- {
		d := o.seen.Dials[i]
		if d.Error != "" { // without a master there are thousands of them
			continue
		}
		if n := o.lab.Node(byAddr[d.Addr]); n != nil && !n.spec.Sentinel {
			v.NodeID = n.spec.ID
		}
	}
	if out := o.outages.LongestOpen(); out != nil {
		v.Since, v.Tries, v.Slots = out.From, out.Failed, slots[out.Shard]
		if slot, ok := o.failedSlot[out.Shard]; ok { // slots may have moved since the lab began
			v.Slots = view.FormatSlots(slotsOfOwner(nodes, slot))
		}
		v.FirstFailing = view.ShardStatus{Slots: v.Slots, Without: out.Duration(now)}
		if all, _ := o.outages.AllShardsDownTime(max(1, len(slots)), now); all > 0 { // no shard takes any
			v.Since, v.Slots = now.Add(-all), ""
		}
	}
	return v, o.seen.Commands > 0 && now.Sub(o.lastSentAt) < idleClientTTL
}

// FailoverClient returns a go-redis client that asks the sentinels for the named master. The lab closes it.
func (l *Lab) FailoverClient(master string, opts ...func(*redis.FailoverOptions)) *redis.Client {
	return l.NewObserver().FailoverClient(master, opts...)
}

// FailoverClient returns an observed client that asks the sentinels for the named master. The lab closes it. Seen lists all addresses
// that the client tries, including those of sentinels.
func (o *Observer) FailoverClient(master string, opts ...func(*redis.FailoverOptions)) *redis.Client {
	fo := withOptions(o.lab.FailoverOptions(o.clientName, master), opts)
	fo.Dialer = o.DialHook(fo.Dialer)
	return o.lab.withCallHook(o.newFailoverClient(fo))
}

// failoverHook is an Observer that records no dials: when go-redis calls the hook, it doesn't know yet where it will connect to.
type failoverHook struct{ *Observer }

// DialHook implements redis.Hook.
func (failoverHook) DialHook(next redis.DialHook) redis.DialHook { return next }

// ClusterClient returns a go-redis client of the lab's cluster. The lab closes it.
func (l *Lab) ClusterClient(opts ...func(*redis.ClusterOptions)) *redis.ClusterClient {
	return l.NewObserver().ClusterClient(opts...)
}

// ClusterClient returns an observed client of the lab's cluster. The lab closes it. Seen counts every command that the client sends to a
// node, including redirected ones and requests for the slot map. Outages are those that the caller notices.
func (o *Observer) ClusterClient(opts ...func(*redis.ClusterOptions)) *redis.ClusterClient {
	c := redis.NewClusterClient(withOptions(o.lab.ClusterOptions(o.clientName), opts))
	c.OnNewNode(func(node *redis.Client) {
		o.lab.withCallHook(node).AddHook(resultHook{o, func(cmd redis.Cmder, sent time.Time, err error) {
			o.recordSent(cmd, sent, err)
			if err == nil {
				return
			}
			if r, ok := view.ParseRedirect(err.Error()); ok {
				r.From = node.Options().Addr
				o.lab.Redirected(r)
			}
		}})
	})
	c.AddHook(resultHook{o, o.recordResult})
	return closeWithLab(o.lab, c)
}

// Redirected records that a client was redirected, so that a View shows it for a few seconds. The lab's own cluster clients call it
// themselves.
func (l *Lab) Redirected(r Redirect) {
	l.redirects.Add(r, l.Clock().Now())
}
