package clients

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"slices"

	"redislab/lab/internal/clients/adopt"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/internal/sockets/census"
	"redislab/lab/internal/sockets/peek"
	"redislab/lab/internal/sockets/socket"
	"redislab/lab/view/rule"
)

// Dialer returns a function that connects clients of any kind to the lab's nodes.
func (p *Part) Dialer(call caller.Call, end string) dialFunc {
	origin, dial := call.Beyond(caller.SweepCase).Position(), p.OwnDialer(end)
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		return dial(context.WithValue(ctx, originKey{}, origin), network, addr)
	}
}

// OwnDialer is Dialer for the lab's own clients.
func (p *Part) OwnDialer(end string) dialFunc {
	return func(ctx context.Context, _, addr string) (net.Conn, error) {
		if _, hasOwnLimit := socket.OptionsOf(ctx); hasOwnLimit {
			return p.Dial(ctx, end, addr)
		}
		limit, hasOwnLimit := p.adopted.DialTimeout(ctx)
		if !hasOwnLimit {
			limit = fleet.DialTimeout
		}
		if limit > 0 {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, limit)
			defer cancel()
		}
		return p.Dial(ctx, end, addr)
	}
}

// Dial connects to a node as a client with the given name, which is ClientEnd or starts with "client-". Faults that affect this client delay or
// prevent it.
func (p *Part) Dial(ctx context.Context, end, addr string) (net.Conn, error) {
	if !rule.IsClient(end) {
		err := fmt.Errorf("a client's name is %q or starts with %q, unlike %q", rule.ClientEnd, rule.ClientEnd+"-", end)
		p.adopted.NoteMistake(ctx, err)
		return nil, err
	}
	// go-redis dials in the background. A failover client that reaches a sentinel after Lab.Close has closed the client subscribes there, and
	// tries to do so again forever.
	if p.fleet.Ctx.Err() != nil {
		p.noteLateDial(ctx)
		return nil, lifetime.ErrClosed
	}
	ctx = p.adopted.WithOwnTLS(ctx, p.fleet.HasTLS())
	if !p.fleet.InBubble() {
		return p.dialRecorded(ctx, end, addr)
	}
	noteResult := p.adopted.NoteDial(ctx, addr)
	conn, err := p.dialInBubble(ctx, end, addr)
	noteResult(err == nil || p.fleet.IsReserved(addr) || p.isNodeAddr(addr))
	return conn, err
}

func (p *Part) dialInBubble(ctx context.Context, end, addr string) (net.Conn, error) {
	dial := func(ctx context.Context) (net.Conn, error) {
		ctx, err := p.keepTimeGoing(ctx, end, addr)
		if err != nil {
			p.fleet.ClientNames.NoteConnect(end)
			return nil, socket.DialError(addr, err)
		}
		conn, err := p.dialRecorded(ctx, end, addr)
		if err != nil {
			return nil, err
		}
		return adopt.GuardHandshake(ctx, conn), nil
	}
	n := p.fleet.NodeDialedAt(addr)
	if n != nil && n.Spec().Sentinel {
		return p.adopted.DialSentinel(ctx, slices.Index(p.fleet.Sentinels(), n), dial)
	}
	return dial(ctx)
}

// dialWithTLS connects a client to a node, with its own TLS settings or else the lab's.
func (p *Part) dialWithTLS(ctx context.Context, end, addr string) (net.Conn, error) {
	config := p.fleet.TLSConfig()
	if own, ok := socket.OptionsOf(ctx); ok {
		config = own.TLSFor(addr)
	}
	conn, err := p.fleet.DialPlain(ctx, end, addr)
	if err != nil || config == nil {
		return conn, err
	}
	defer adopt.GuardTLS(ctx, conn)()
	if p.story.Load() == nil { // callers of Dial may rely on a *tls.Conn, unless a tap will hide it from go-redis
		return fleet.Handshake(ctx, conn, tls.Client(conn, config))
	}
	return fleet.Handshake(ctx, conn, peek.TLSClient(conn, config))
}

// asLab returns a dialer whose connections Node.Connections doesn't count.
func asLab(dial dialFunc) dialFunc {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		return dial(census.AsLab(ctx), network, addr)
	}
}
