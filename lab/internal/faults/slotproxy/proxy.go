// Package slotproxy is a proxy in front of a cluster. It sends each command to the master of the command's key, so
// its clients need no cluster support.
//
//	p := slotproxy.Start(life, listener, options, nodeAt)
//	defer p.Close()
package slotproxy

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/clock"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/internal/sockets/forward"
	"redislab/lab/view"
)

// Proxy is a running proxy.
type Proxy struct {
	listener net.Listener
	cluster  *redis.ClusterClient // keeps the slot map
	nodeAt   func(addr string) string
	cancel   context.CancelFunc
	state    atomic.Pointer[view.ProxyView]
}

// Start serves the listener's connections until Close. nodeAt returns the ID of the node at an address.
func Start(life *lifetime.Scope, ln net.Listener, opts redis.ClusterOptions, nodeAt func(string) string) *Proxy {
	opts.Protocol = 2
	ctx, cancel := context.WithCancel(life.Context())
	p := &Proxy{listener: ln, cluster: redis.NewClusterClient(&opts), nodeAt: nodeAt, cancel: cancel}
	p.state.Store(&view.ProxyView{Addr: ln.Addr().String()})
	life.Go(func() {
		forward.Accept(ctx, clock.Wall{}, ln, func(c net.Conn) {
			life.Go(func() { p.serve(ctx, c) })
		})
	})
	return p
}

// Close closes the proxy's port and connections.
func (p *Proxy) Close() error {
	p.cancel()
	return errors.Join(p.listener.Close(), p.cluster.Close())
}

// View returns the proxy's state.
func (p *Proxy) View() *view.ProxyView {
	state := *p.state.Load()
	return &state
}

func (p *Proxy) serve(ctx context.Context, c net.Conn) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = c.Close() })
	s := session{p, map[string]net.Conn{}}
	in := newCommandStream(c)
	for {
		words, err := in.next()
		if err != nil {
			return
		}
		if _, err := c.Write(s.reply(ctx, words)); err != nil {
			return
		}
	}
}

// record shows a command in the view, unless the node has refused it.
func (p *Proxy) record(command, addr string, reply []byte) {
	if reply[0] == '-' {
		return
	}
	state := p.View()
	state.Command, state.Node = strings.ToUpper(command), p.nodeAt(addr)
	p.state.Store(state)
}
