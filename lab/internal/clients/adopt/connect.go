package adopt

import (
	"cmp"
	"context"
	"net"
	"reflect"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/nodes/decoy"
	"redislab/lab/internal/sockets/socket"
	"redislab/lab/say"
)

// connects reports whether a client with these options gets the lab's dialer.
func (n Network) connects(o *redis.Options) bool {
	if n.Dial == nil || o.Network == "unix" {
		return false
	}
	hasNoDialer := o.Dialer == nil || goredis.IsDefaultDialer(o.Dialer) || isStandIn(o.Dialer)
	return hasNoDialer && (n.Reaches == nil || n.Reaches(o.Addr))
}

// hookDials watches a client's dials, and leads them into the lab's network if it has go-redis's default dialer.
// go-redis has decided by now what to do without a Dialer, such as to reload a cluster's slots after a failed dial,
// and keeps doing that.
func (f *masterFinder) hookDials(c *redis.Client) {
	o, hook := c.Options(), dialHook{finder: f}
	d := standIn{o, f.network.Dial}
	switch {
	case !f.network.connects(o):
	case o.MinIdleConns > 0: // its pool is dialing already, and reads the option
		hook.standIn = d.dial
	default:
		o.Dialer = d.dial // below all hooks, also those that come later
	}
	c.AddHook(hook)
}

// connectAtOnce wraps the option NewClient of a cluster or ring with MinIdleConns, whose new nodes would dial before
// OnNewNode can connect them.
func (n Network) connectAtOnce(newClient func(*redis.Options) *redis.Client) func(*redis.Options) *redis.Client {
	return func(o *redis.Options) *redis.Client {
		if !n.connects(o) {
			return newClient(o)
		}
		early := &redis.Options{TLSConfig: o.TLSConfig, DialTimeout: orDefaultTimeout(o.DialTimeout)}
		o.Dialer = standIn{early, n.Dial}.dial
		node := newClient(o)
		if isStandIn(node.Options().Dialer) {
			goredis.ActAsWithoutDialer(node)
		}
		return node
	}
}

// orDefaultTimeout returns the DialTimeout that go-redis gives the nodes of a cluster or ring, or 0 for none.
func orDefaultTimeout(option time.Duration) time.Duration {
	return max(0, cmp.Or(option, 5*time.Second))
}

// dropEarlyConns closes the connections that a pool has made before Adopt, unless it would make the same ones now.
// With MinIdleConns, they may lead to any server that has the port. go-redis has sent nothing on those yet.
func (f *masterFinder) dropEarlyConns(c *redis.Client) {
	o := c.Options()
	hasOwnTLS := f.failover != nil && f.failover.tls != nil
	isConnected := f.network.connects(o)
	if o.MinIdleConns > 0 && (isConnected || hasOwnTLS) {
		f.network.awaitEarlyDials(c)
	}
	if o.MinIdleConns > 0 && o.TLSConfig != nil && isConnected {
		decoy.ExpectHandshakes()
	}
	if hasOwnTLS {
		goredis.CloseConns(c, func(net.Conn) bool { return true })
	} else if isConnected || f.network.ForbidsSockets {
		goredis.CloseConns(c, goredis.IsRealSocket)
	}
}

// maxEarlyDialTime limits the wait for a pool whose node is down.
const maxEarlyDialTime = 2 * time.Second

// awaitEarlyDials waits for the dials with which a new client fills its pool.
func (n Network) awaitEarlyDials(c *redis.Client) {
	if n.InBubble {
		time.Sleep(time.Nanosecond) // no time passes while a goroutine waits for a real socket
		return
	}
	wanted := min(c.Options().MinIdleConns, c.Options().PoolSize)
	end := time.Now().Add(maxEarlyDialTime)
	for int(c.PoolStats().TotalConns) < wanted && time.Now().Before(end) {
		time.Sleep(time.Millisecond)
	}
}

// standIn does on the lab's network what go-redis's default dialer does on a real one.
type standIn struct {
	options *redis.Options
	dialLab Dialer
}

func (d standIn) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	if d.options.DialTimeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, d.options.DialTimeout)
		defer cancel()
	}
	ctx = socket.With(ctx, socket.Options{TLS: d.options.TLSConfig, KeepAlive: goredis.DefaultKeepAlive()})
	return d.dialLab(ctx, network, addr)
}

// isStandIn recognizes the dialer of an earlier lab. Old versions of go-redis don't copy the options that they get.
func isStandIn(dial Dialer) bool {
	return reflect.ValueOf(dial).Pointer() == reflect.ValueOf(standIn{}.dial).Pointer()
}

// ErrKilled is what a swept client gets for a dial once it has died.
var ErrKilled = say.Errorf("the sweep has killed this client", "注入的故障已终止这个客户端")
