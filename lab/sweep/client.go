package sweep

import (
	"context"
	"maps"
	"sync"
	"time"

	"redislab/lab/internal/clients/tap"
)

// client stands for the process that runs the operation: its context, and all connections from its dialers.
type client struct {
	ctx    context.Context
	cancel context.CancelFunc

	mu          sync.Mutex
	conns       map[*tap.Conn]bool
	isDead      bool
	resumed     chan struct{} // closed at the end of a stall; nil before
	mayDial     chan struct{} // closed at the end of holdDials; nil before
	lostCommand fingerprint   // of a command that never arrives; nil for none
}

func newClient(ctx context.Context) *client {
	c := &client{conns: map[*tap.Conn]bool{}}
	c.ctx, c.cancel = context.WithCancel(ctx)
	return c
}

func (c *client) hasDied() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.isDead
}

// holdDials makes awaitDials wait until release is called.
func (c *client) holdDials() (release func()) {
	mayDial := make(chan struct{})
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mayDial = mayDial
	return func() { close(mayDial) }
}

func (c *client) awaitDials() {
	c.mu.Lock()
	mayDial := c.mayDial
	c.mu.Unlock()
	if mayDial != nil {
		<-mayDial
	}
}

func (c *client) hasOpen(conn *tap.Conn) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.conns[conn]
}

// add makes a new connection share the client's fate.
func (c *client) add(conn *tap.Conn) {
	conn.Observe(tap.Observer{Closed: func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.conns, conn)
	}})
	c.mu.Lock()
	defer c.mu.Unlock()
	c.conns[conn] = true
	if c.isDead {
		conn.Break()
	}
}

// kill ends the context and cuts all connections. awaitTurn keeps the client from sending anything in between.
func (c *client) kill() {
	c.mu.Lock()
	c.isDead = true
	conns := maps.Clone(c.conns)
	c.mu.Unlock()
	c.cancel()
	for conn := range conns {
		conn.Break()
	}
}

func (c *client) setLostCommand(command fingerprint) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lostCommand = command
}

func (c *client) loses(command fingerprint) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.lostCommand != nil && command.beginsWith(c.lostCommand)
}

// stall makes awaitTurn wait until resume is called.
func (c *client) stall() (resume func()) {
	resumed := make(chan struct{})
	c.mu.Lock()
	defer c.mu.Unlock()
	c.resumed = resumed
	return func() { close(resumed) }
}

// awaitTurn is called before a command leaves. It waits while the client stalls, and cuts a dead client's connection.
func (c *client) awaitTurn(conn *tap.Conn, mayWait bool) {
	c.mu.Lock()
	isDead, resumed := c.isDead, c.resumed
	c.mu.Unlock()
	if isDead {
		conn.Break()
	}
	if resumed != nil && mayWait {
		<-resumed
		_ = conn.SetWriteDeadline(time.Time{}) // the stall began just before the client set it
	}
}
