package lab

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/sockets/census"
)

// Connections returns how many connections of clients to the node are open now, and how many the node has accepted
// since the lab's start. A client that leaks connections raises open, and one that churns them raises total.
//
//	service.Close()
//	if open, _ := n.Connections(); open != 0 {
//		t.Errorf("%d connections have leaked", open)
//	}
//
// Replicas, sentinels and the lab itself don't count, as with [Node.Get], [Node.Do] or a load. A client that you take
// from the lab does, such as [Node.Client]. So does the MIGRATE of a node in another process.
// Connections needs a backend with network faults, and otherwise fails like [Lab.MustNode].
func (n *Node) Connections() (open, total int) {
	l := n.lab
	network, ok := l.backend.Faults().(connectionCounter)
	if !ok {
		l.noteMistake()
		l.failTest(fmt.Sprintf("counting connections: %v on %s", ErrUnsupported, l.backend.Name()))
	}
	if l.inBubble() {
		time.Sleep(time.Nanosecond) // a client may close its connections in other goroutines
	}
	open, total = network.Connections(n.ID())
	if !n.isRunning() { // a proxy or a silent machine may still hold sockets
		return 0, total
	}
	return open, total
}

// connectionCounter is a FaultPlane that tells clients from nodes.
type connectionCounter interface {
	Connections(id string) (open, total int)
}

// asLab returns a dialer whose connections [Node.Connections] doesn't count.
func asLab(dial dialFunc) dialFunc {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		return dial(census.AsLab(ctx), network, addr)
	}
}

// clientLoan says whether anybody but the lab has got a node's cached client. From then on, its new connections count,
// or a leak through that client would go unnoticed.
type clientLoan struct{ isLent atomic.Bool }

func (c *clientLoan) noteCaller() {
	if c.isLent.Load() {
		return
	}
	call := caller.Find()
	if !call.IsNested && !call.IsFromMachinery() {
		c.isLent.Store(true)
	}
}

func (c *clientLoan) dialer(dial dialFunc) dialFunc {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		if !c.isLent.Load() {
			ctx = census.AsLab(ctx)
		}
		return dial(ctx, network, addr)
	}
}
