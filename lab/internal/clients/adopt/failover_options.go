package adopt

import (
	"context"
	"crypto/tls"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/sockets/socket"
)

// failoverOptions are the options of a failover client that go-redis leaves to its Dialer. Such a client has the lab's
// dialer only because Adopt can't connect it, so that dialer applies them.
type failoverOptions struct {
	tls         *tls.Config
	dialTimeout time.Duration // 0 for none
}

// failoverOptionsOf returns nil for a client that doesn't ask sentinels.
func failoverOptionsOf(client redis.UniversalClient) *failoverOptions {
	switch c := client.(type) {
	case *redis.Client:
		o := c.Options()
		if o.Addr == failoverClientAddr {
			return &failoverOptions{o.TLSConfig, o.DialTimeout}
		}
	case *redis.ClusterClient:
		o := c.Options()
		if goredis.AsksSentinels(o) {
			return &failoverOptions{o.TLSConfig, orDefaultTimeout(o.DialTimeout)}
		}
	}
	return nil
}

// DialTimeout returns the DialTimeout of the adopted failover client that dials with ctx, if there is one.
func (cs *Clients) DialTimeout(ctx context.Context) (time.Duration, bool) {
	f := cs.finderOfDial(ctx)
	if f == nil || f.failover == nil {
		return 0, false
	}
	return f.failover.dialTimeout, true
}

// WithOwnTLS returns the context for a dial that uses the TLSConfig of its adopted failover client, if there is one.
// A client without a TLSConfig gets the lab's TLS, as every user of the lab's dialer does.
func (cs *Clients) WithOwnTLS(ctx context.Context, labHasTLS bool) context.Context {
	f := cs.finderOfDial(ctx)
	_, hasOptions := socket.OptionsOf(ctx)
	if f == nil || f.failover == nil || hasOptions {
		return ctx
	}
	if f.failover.tls != nil {
		return socket.With(ctx, socket.Options{TLS: f.failover.tls})
	}
	if labHasTLS {
		f.dials.lacksTLS.Store(true)
	}
	return ctx
}
