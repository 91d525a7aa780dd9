package lab

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/say"
	"redislab/node/syserr"
)

// Observer records what go-redis clients experience: the addresses they try, the errors and redirections they get, and how long they find
// no writable master. Hook it into any client:
//
//	o := l.Observe()
//	c := o.Client(l.MustNode("node-1"))
//	c.Set(ctx, "k", 1, 0)
//	fmt.Println(o.Seen().Errors)
type Observer struct {
	lab *Lab
	end string

	load LoadKind // of the program that it belongs to, if any: a load reports its own results, see load.note

	mu      sync.Mutex
	seen    Seen
	last    time.Time // when a client last sent something
	outages outages
}

// Seen is what an observer has recorded so far.
type Seen struct {
	Dials     []DialSeen     // in order, the latest ten thousand at least
	Commands  int            // commands sent, including each one in a pipeline, and the HELLO of each connection
	Failed    int            // of those
	Errors    map[string]int // by kind: the first word of an error reply ("READONLY"), "timeout", "refused", "closed", "no-sentinel", "other"
	Redirects int            // MOVED and ASK among them
	Refreshes int            // how often clients asked for a cluster's slot map: CLUSTER SLOTS or CLUSTER SHARDS
	Outages   []Outage       // times when writes failed
}

// DialSeen is one attempt to connect.
type DialSeen struct {
	At    time.Time
	Addr  string
	Error string // "" when it worked
}

// Observe returns a new observer. Its clients have the given name on the lab's network, or ClientEnd.
func (l *Lab) Observe(end ...string) *Observer {
	o := &Observer{lab: l, end: ClientEnd}
	if len(end) > 0 {
		o.end = end[0]
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.observers = append(l.observers, o)
	return o
}

// Client returns an observed client of one node. The lab closes it.
func (o *Observer) Client(n *Node, opts ...func(*redis.Options)) *redis.Client {
	ro := n.ClientOptions(o.end)
	for _, f := range opts {
		f(ro)
	}
	c := redis.NewClient(ro)
	c.AddHook(o)
	return n.lab.keep(c)
}

// Seen returns what the observer has recorded so far.
func (o *Observer) Seen() Seen {
	o.mu.Lock()
	defer o.mu.Unlock()
	s := o.seen
	s.Dials = append([]DialSeen(nil), s.Dials...)
	s.Outages = append([]Outage(nil), o.outages.all...)
	s.Errors = map[string]int{}
	for k, n := range o.seen.Errors {
		s.Errors[k] = n
	}
	return s
}

// Unwritable returns the total length of the outages. One that still lasts counts up to now.
func (o *Observer) Unwritable() time.Duration {
	now := o.lab.Clock().Now()
	var sum time.Duration
	for _, out := range o.Seen().Outages {
		sum += out.lasts(now)
	}
	return sum
}

// DialHook implements redis.Hook.
func (o *Observer) DialHook(next redis.DialHook) redis.DialHook {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		c, err := next(ctx, network, addr)
		o.noteDial(addr, err)
		return c, err
	}
}

func (o *Observer) noteDial(addr string, err error) {
	d := DialSeen{At: o.lab.Clock().Now(), Addr: addr}
	if err != nil {
		d.Error = err.Error()
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.seen.Dials) >= 2*keptEvents { // a program that finds no master all day dials all day
		o.seen.Dials = append([]DialSeen(nil), o.seen.Dials[keptEvents:]...)
	}
	o.seen.Dials = append(o.seen.Dials, d)
}

// ProcessHook implements redis.Hook.
func (o *Observer) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		sent := o.lab.Clock().Now()
		err := next(ctx, cmd)
		o.note(cmd, sent, err)
		return err
	}
}

// ProcessPipelineHook implements redis.Hook.
func (o *Observer) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		sent := o.lab.Clock().Now()
		err := next(ctx, cmds)
		for _, cmd := range cmds {
			o.note(cmd, sent, cmd.Err())
		}
		return err
	}
}

func (o *Observer) note(cmd redis.Cmder, sent time.Time, err error) {
	if args := cmd.Args(); len(args) > 1 && args[0] == "client" && args[1] == "maint_notifications" {
		return // go-redis sends this on each new connection and ignores the error: only Redis Enterprise knows it
	}
	o.noteSent(cmd, sent, err)
	o.noteResult(cmd, sent, err)
}

// noteSent counts a command that was sent to a node, and its error.
func (o *Observer) noteSent(cmd redis.Cmder, _ time.Time, err error) {
	now := o.lab.Clock().Now()
	o.mu.Lock()
	defer o.mu.Unlock()
	o.seen.Commands++
	o.last = now
	if args := cmd.Args(); cmd.Name() == "cluster" && len(args) > 1 && (args[1] == "slots" || args[1] == "shards") {
		o.seen.Refreshes++
	}
	if err == nil || isNil(err) {
		return
	}
	kind := ErrorKind(err)
	o.seen.Failed++
	if o.seen.Errors == nil {
		o.seen.Errors = map[string]int{}
	}
	o.seen.Errors[kind]++
	if kind == "MOVED" || kind == "ASK" {
		o.seen.Redirects++
	}
}

// noteResult keeps track of the outages, by what callers get. A write that was refused for its own sake (wrong type, syntax) did find a
// master. A write that its caller gave up says nothing, nor does an error that no node has sent.
func (o *Observer) noteResult(cmd redis.Cmder, sent time.Time, err error) {
	if !isWrite(cmd.Name()) || o.load != "" || errors.Is(err, context.Canceled) {
		return
	}
	kind := ErrorKind(err)
	failed := unavailable(kind) || kind == "other" && strings.HasPrefix(err.Error(), "redis: cluster ") // go-redis knows no master for the slot
	if failed || kind != "other" {
		o.wrote(o.lab.shardOf(cmd.Args()), sent, err, failed)
	}
}

// wrote records the result of a write, and publishes an event if an outage begins or ends with it.
func (o *Observer) wrote(shard string, sent time.Time, err error, failed bool) {
	now := o.lab.Clock().Now()
	o.mu.Lock()
	defer o.mu.Unlock()
	if failed {
		if out := o.outages.failed(shard, sent, err); out != nil {
			o.lab.note(o.end, EventOutage, say.Textf("a write failed: %s", "写入失败：%s", err),
				map[string]string{"error": ErrorKind(err), "shard": shard, "waited": now.Sub(out.From).String()})
		}
		return
	}
	if out := o.outages.ok(shard, now); out != nil {
		after := out.lasts(now).Round(time.Millisecond)
		o.lab.note(o.end, EventWriting, say.Textf("writes work again, after %s", "写入恢复，中断了 %s", after),
			map[string]string{"after": after.String(), "shard": shard})
	}
}

// used records the result of one use by a load. Only for writes are there events: everything that shows outages is about writes.
func (o *Observer) used(write bool, shard string, sent time.Time, err error) {
	if write {
		o.wrote(shard, sent, err, err != nil)
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if err != nil {
		o.outages.failed(shard, sent, err)
		return
	}
	o.outages.ok(shard, o.lab.Clock().Now())
}

// ErrorKind returns the kind of an error from go-redis: the first word of an error reply, or what happened to the connection, as in
// [Seen]; "" for nil.
func ErrorKind(err error) string {
	if err == nil {
		return ""
	}
	if noSentinel(err) { // it wraps what each sentinel has said, or why it can't be reached
		return "no-sentinel"
	}
	var said redis.Error
	if errors.As(err, &said) {
		word, _, _ := strings.Cut(said.Error(), " ")
		return word
	}
	var op *net.OpError
	var timeout interface{ Timeout() bool }
	text := err.Error()
	switch {
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, &timeout) && timeout.Timeout():
		return "timeout"
	case syserr.Is(err, syscall.ECONNREFUSED), strings.Contains(text, "connection refused"):
		return "refused"
	case strings.Contains(text, "EOF"), errors.Is(err, net.ErrClosed), strings.Contains(text, "closed"),
		strings.Contains(text, "connection reset"), errors.As(err, &op):
		return "closed"
	}
	return "other"
}

// noSentinel reports whether a FailoverClient has found no master. go-redis has no names for these errors.
func noSentinel(err error) bool {
	return strings.Contains(err.Error(), "all sentinels specified") || strings.Contains(err.Error(), "no sentinels configured")
}

// isNil reports whether a command was answered with nil: there is no such key. A FailoverClient also wraps redis.Nil when no sentinel knows the
// master; that says nothing about the key.
func isNil(err error) bool { return errors.Is(err, redis.Nil) && !noSentinel(err) }

// unavailable reports whether an error means that no master takes this write now.
func unavailable(kind string) bool {
	switch kind {
	case "READONLY", "LOADING", "MASTERDOWN", "NOREPLICAS", "MISCONF", "CLUSTERDOWN", "TRYAGAIN", "timeout", "refused", "closed", "no-sentinel":
		return true
	}
	return false
}

// writeCommands are the commands with which applications change data.
const writeCommands = " append bitfield bitop blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin copy decr decrby del" +
	" expire expireat flushall flushdb geoadd getdel getex getset hdel hincrby hincrbyfloat hmset hset hsetnx incr incrby" +
	" incrbyfloat linsert lmove lmpop lpop lpush lpushx lrem lset ltrim mset msetnx move persist pexpire pexpireat pfadd" +
	" pfmerge psetex rename renamenx restore rpop rpoplpush rpush rpushx sadd sdiffstore set setbit setex setnx setrange" +
	" sinterstore smove sort spop srem sunionstore swapdb unlink xadd xdel xtrim zadd zdiffstore zincrby zinterstore zmpop" +
	" zpopmax zpopmin zrangestore zrem zremrangebylex zremrangebyrank zremrangebyscore zunionstore "

func isWrite(name string) bool { return strings.Contains(writeCommands, " "+strings.ToLower(name)+" ") }
