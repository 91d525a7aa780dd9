package goredis

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/say"
	"redislab/node/redis/event"

	"github.com/redis/go-redis/v9"
)

// go-redis looks for masters while it holds mutexes, which stops simulated time, and in the order of a map, so that runs don't repeat.
// This file does those look-ups for the lab's own load.

// Servers returns the options for a client of each server that may be asked.
type Servers func() []*redis.Options

// askInTurn calls ask with a client of one server after the other until that works. turn says where to begin, and stays at the server
// that has answered. The caller closes the client that is returned.
func (s Servers) askInTurn(ctx context.Context, turn *atomic.Int64, ask func(*redis.Client) error) (*redis.Client, error) {
	servers, first := s(), turn.Load()
	err := say.Errorf("no server is known", "没有已知的服务器")
	for i := first; i < first+int64(len(servers)) && ctx.Err() == nil; i++ {
		o := servers[i%int64(len(servers))]
		o.PoolSize = 2 // when a pool has failed as often as it is large, it dials in the background
		setFieldIfPresent(o, "ReadBufferSize", smallBufferSize)
		setFieldIfPresent(o, "WriteBufferSize", smallBufferSize)
		c := redis.NewClient(o)
		if err = ask(c); err == nil {
			return c, nil
		}
		_ = c.Close() // it has no use
		turn.CompareAndSwap(i, i+1)
	}
	return nil, err
}

// WithRepeatableRouting makes a cluster client ask the nodes for its slot map in turn, and always wait equally long before a retry.
func WithRepeatableRouting(o *redis.ClusterOptions, nodes Servers) {
	var turn atomic.Int64
	o.MinRetryBackoff, o.MaxRetryBackoff = retryBackoff, retryBackoff
	if o.ReadOnly { // go-redis leaves this out if it doesn't load the slot map itself
		o.OnConnect = func(ctx context.Context, c *redis.Conn) error { return c.ReadOnly(ctx).Err() }
	}
	o.ClusterSlots = func(ctx context.Context) (slots []redis.ClusterSlot, err error) {
		c, err := nodes.askInTurn(ctx, &turn, func(c *redis.Client) (err error) {
			//nolint:staticcheck // the option needs this command's reply
			if slots, err = c.ClusterSlots(ctx).Result(); err == nil && len(slots) == 0 {
				return say.Errorf("the node knows no slots", "该节点不知道任何槽")
			}
			return err
		})
		if err != nil {
			return nil, err
		}
		turn.Add(1)
		return slots, c.Close()
	}
	if dropsLoopbackIPs() {
		hideIPs(o)
	}
}

// dropsLoopbackIPs reports whether go-redis may remove loopback IPs from the slot map of the option ClusterSlots, as versions before
// 9.24.1 do. Nodes with IPs of their own then all have the same address.
func dropsLoopbackIPs() bool { return isOlderThan(9, 24, 1) }

// hideIPs makes the addresses in the slot map look like host names, and gives each node's client the real address.
func hideIPs(o *redis.ClusterOptions) {
	const prefix = "hidden-ip-"
	loadSlots := o.ClusterSlots
	o.ClusterSlots = func(ctx context.Context) ([]redis.ClusterSlot, error) {
		slots, err := loadSlots(ctx)
		for _, s := range slots {
			for i := range s.Nodes {
				s.Nodes[i].Addr = prefix + s.Nodes[i].Addr
			}
		}
		return slots, err
	}
	o.NewClient = func(node *redis.Options) *redis.Client {
		node.Addr = strings.TrimPrefix(node.Addr, prefix)
		return redis.NewClient(node)
	}
}

// retryBackoff is about the mean of go-redis's random pauses, and not a round time at which other timers are due.
const retryBackoff = 27*time.Millisecond + 11*time.Microsecond

// SentinelDialer makes a plain client behave like a FailoverClient. It asks a sentinel before each dial, stays with that sentinel while it
// answers, and closes the connection when the sentinel announces another master.
type SentinelDialer struct {
	Sentinels Servers
	Name      string // of the master
	Replicas  bool   // connect to a healthy replica, if there is one
	DialNode  func(ctx context.Context, network, addr string) (net.Conn, error)

	turn, dials atomic.Int64

	mu    sync.Mutex
	addrs map[net.Conn]string // of the connections to masters
}

// Dial is the client's Dialer.
func (d *SentinelDialer) Dial(ctx context.Context, network, _ string) (net.Conn, error) {
	sentinel, addr, err := d.find(ctx)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNoSentinel, err)
	}
	_ = sentinel.Close() // it has answered
	conn, err := d.DialNode(ctx, network, addr)
	if err != nil || d.Replicas {
		return conn, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.addrs == nil {
		d.addrs = map[net.Conn]string{}
	}
	d.addrs[conn] = addr
	return conn, nil
}

var errNoSentinel = say.Errorf("no sentinel names a master", "没有哨兵给出主节点")

func (d *SentinelDialer) find(ctx context.Context) (sentinel *redis.Client, addr string, err error) {
	sentinel, err = d.Sentinels.askInTurn(ctx, &d.turn, func(c *redis.Client) error {
		master, err := c.Do(ctx, "sentinel", "get-master-addr-by-name", d.Name).StringSlice()
		if err != nil {
			return err
		}
		if addr = net.JoinHostPort(master[0], master[1]); !d.Replicas {
			return nil
		}
		replicas := redis.NewMapStringStringSliceCmd(ctx, "sentinel", "replicas", d.Name)
		err = c.Process(ctx, replicas)
		healthy := slices.DeleteFunc(replicas.Val(), func(r map[string]string) bool {
			return strings.Contains(r["flags"], "_down") || strings.Contains(r["flags"], "disconnected")
		})
		if len(healthy) > 0 {
			r := healthy[int(d.dials.Add(1))%len(healthy)]
			addr = net.JoinHostPort(r["ip"], r["port"])
		}
		return err
	})
	return sentinel, addr, err
}

// Watch follows the sentinel's announcements until ctx ends.
func (d *SentinelDialer) Watch(ctx context.Context) {
	for ; ctx.Err() == nil; time.Sleep(ResubscribeDelay) {
		sentinel, addr, err := d.find(ctx)
		if err != nil {
			continue
		}
		d.closeAllExcept(addr)
		Listen(ctx, sentinel, event.SwitchMaster, func(payload string) {
			if words := strings.Fields(payload); len(words) == 5 && words[0] == d.Name {
				d.closeAllExcept(net.JoinHostPort(words[3], words[4]))
			}
		})
		_ = sentinel.Close() // its connection has failed
	}
}

func (d *SentinelDialer) closeAllExcept(master string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for conn, addr := range d.addrs {
		if addr != master {
			_ = conn.Close() // the client may have closed it
			delete(d.addrs, conn)
		}
	}
}

// The times of PubSub.Channel: how long a subscription may be silent, and the pause before it subscribes again.
const (
	maxSilence       = 3 * time.Second
	ResubscribeDelay = 100 * time.Millisecond
)

// Listen passes on a channel's messages until the connection fails or ctx ends. PubSub.Channel would do that with goroutines that wait
// for each other's mutex.
func Listen(ctx context.Context, c redis.UniversalClient, channel string, got func(payload string)) {
	sub := c.Subscribe(ctx, channel)
	defer sub.Close()
	for wasPinged := false; ctx.Err() == nil; {
		reply, err := sub.ReceiveTimeout(ctx, maxSilence)
		if err != nil && (wasPinged || sub.Ping(ctx) != nil) {
			return
		}
		wasPinged = err != nil
		if m, ok := reply.(*redis.Message); ok {
			got(m.Payload)
		}
	}
}
