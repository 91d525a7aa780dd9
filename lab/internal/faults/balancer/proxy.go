package balancer

import (
	"context"
	"net"
	"sync"

	"redislab/lab/base/clock"
	"redislab/lab/internal/sockets/forward"
)

// Proxy forwards connections to nodes.
type Proxy struct {
	Pick func() string // returns the node for a new connection; with "", the proxy closes the connection
	Dial func(ctx context.Context, id string) (net.Conn, error)

	mu       sync.Mutex
	sessions map[*session]struct{}
}

type session struct {
	node string
	end  context.CancelFunc
}

// Serve forwards the connections of l. After ctx has ended and l is closed, it closes them and returns.
func (p *Proxy) Serve(ctx context.Context, l net.Listener) {
	var sessions sync.WaitGroup
	defer sessions.Wait()
	forward.Accept(ctx, clock.Wall{}, l, func(c net.Conn) {
		ctx, s := p.begin(ctx) // here, so that the nodes take turns in the order of the connections
		sessions.Go(func() { p.forward(ctx, s, c) })
	})
}

func (p *Proxy) begin(ctx context.Context) (context.Context, *session) {
	ctx, end := context.WithCancel(ctx)
	p.mu.Lock() // also for Pick, so that CloseUnless can't miss a session with a former target
	defer p.mu.Unlock()
	s := &session{p.Pick(), end}
	if p.sessions == nil {
		p.sessions = map[*session]struct{}{}
	}
	p.sessions[s] = struct{}{}
	return ctx, s
}

func (p *Proxy) forward(ctx context.Context, s *session, client net.Conn) {
	defer func() {
		s.end()
		_ = client.Close() // it may be closed already
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.sessions, s)
	}()
	if s.node == "" {
		return
	}
	node, err := p.Dial(ctx, s.node)
	if err != nil {
		return
	}
	defer node.Close()
	defer context.AfterFunc(ctx, func() { _, _ = client.Close(), node.Close() })() // a second Close does no harm
	forward.Join(client, node)
}

// CloseUnless closes the connections to the nodes that keep doesn't want.
func (p *Proxy) CloseUnless(keep func(id string) bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for s := range p.sessions {
		if !keep(s.node) {
			s.end()
		}
	}
}
