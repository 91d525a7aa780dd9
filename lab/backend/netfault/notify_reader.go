package netfault

import (
	"net"
	"slices"
	"sync"

	"redislab/node/base/sparse"
)

// signal wakes those who wait for a flow: goroutines, and a reader that has none of its own.
type signal struct {
	sync.Cond
	notify func() // nil for none
}

// Broadcast wakes all who wait. The caller must hold the lock.
func (s *signal) Broadcast() {
	s.Cond.Broadcast()
	if s.notify != nil {
		s.notify()
	}
}

// NotifyReadable implements host.NotifyingReader. A connection with an inbox can't do it, because a fast clock follows the calls of Read.
func (c *memConn) NotifyReadable(ready func()) bool {
	if c.inbox != nil {
		return false
	}
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	c.in.changed.notify, c.in.idleBuffers = ready, &c.fabric.memory.idleBuffers
	return true
}

// AppendArrived implements host.NotifyingReader.
func (c *memConn) AppendArrived(p []byte) ([]byte, error) {
	if isClosed(c.closed) {
		return p, ioError("read", c, net.ErrClosed)
	}
	all, err := c.in.appendArrived(p)
	c.fabric.notifyTaps(c.in.link, c.inStream, all[len(p):])
	return all, ioError("read", c, err)
}

// appendArrived appends the bytes that have arrived to p, and returns the end of the stream if it is next. An empty flow then keeps no
// buffer: connections that are read this way are many, and mostly idle.
func (q *flow) appendArrived(p []byte) ([]byte, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	p = slices.Grow(p, q.queued.Len())
	n, err := q.takeArrived(p[len(p):cap(p)])
	if n > 0 {
		_, err = q.takeArrived(nil)
	}
	if q.queued.Len() == 0 {
		q.idleBuffers.takeBack(&q.queued)
	}
	return p[:len(p)+n], err
}

// bufferPool keeps the buffers of empty flows for other flows. A nil pool lends nothing.
type bufferPool struct {
	mu   sync.Mutex
	idle []sparse.Queue
}

// maxPooledBuffers keeps a pool from growing to the size of a burst, such as the first pings of a cluster.
const maxPooledBuffers = 1000

// minPooledBuffer saves most buffers from growing: it holds the first two packets of a link in a cluster of 100 nodes.
const minPooledBuffer = 2 << 10

// lend gives b a buffer if it has none.
func (p *bufferPool) lend(b *sparse.Queue) {
	if p == nil || b.Cap() > 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if last := len(p.idle) - 1; last >= 0 {
		*b = p.idle[last]
		p.idle = slices.Delete(p.idle, last, last+1)
	} else {
		b.Grow(minPooledBuffer)
	}
}

// takeBack takes the buffer of b, which is empty.
func (p *bufferPool) takeBack(b *sparse.Queue) {
	if b.Cap() == 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.idle) < maxPooledBuffers {
		p.idle = append(p.idle, *b)
	}
	*b = sparse.Queue{}
}
