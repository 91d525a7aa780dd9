package adopt

import (
	"context"
	"io"
	"net"
	"reflect"
	"sync"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/goredis"
	"redislab/lab/internal/socket"
)

// connect leads a client that has go-redis's default dialer into the lab's network. go-redis has decided by now
// what to do without a Dialer, such as to reload a cluster's slots after a failed dial, and keeps doing that.
func (n Network) connect(c *redis.Client) {
	o := c.Options()
	if n.Dial == nil || o.Network == "unix" || !goredis.IsDefaultDialer(o.Dialer) && !isStandIn(o.Dialer) {
		return
	}
	d := standIn{o, n.Dial}
	if o.MinIdleConns > 0 { // its pool is dialing already, and reads the option
		c.AddHook(standInHook{dial: d.dial})
		return
	}
	o.Dialer = d.dial // below all hooks, also those that come later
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

type standInHook struct {
	noHook
	dial Dialer
}

func (h standInHook) DialHook(redis.DialHook) redis.DialHook { return h.dial }

// sweptDialers has a func() Dialer for each lab of a sweep. It is global because Lab.Adopt gets nothing of the case.
var sweptDialers sync.Map

// Sweep makes a lab connect its clients without a Dialer through the results of newDialer, until stop is called.
func Sweep(lab io.Closer, newDialer func() Dialer) (stop func()) {
	sweptDialers.Store(lab, newDialer)
	return func() { sweptDialers.Delete(lab) }
}

// SweptDialer returns the function that [Sweep] has got for a lab, or nil.
func SweptDialer(lab io.Closer) func() Dialer {
	found, _ := sweptDialers.Load(lab)
	newDialer, _ := found.(func() Dialer)
	return newDialer
}
