package tap

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"redislab/lab/internal/runtime/simtime"
	"redislab/node/resp"
)

// Conn is a tapped connection.
type Conn struct {
	net.Conn
	Route
	isNodeSide bool
	deadline   atomic.Int64 // of reads, in Unix nanoseconds; 0 for none
	isClosed   atomic.Bool
	isBroken   atomic.Bool
	isReading  atomic.Bool
	actor      Actor

	mu       sync.Mutex
	dialogue dialogue
	backlog  backlog
}

// On taps the client's end of a connection. If that has a tap already, On returns it, so the bytes are parsed once.
func On(conn net.Conn, r Route) *Conn {
	if tapped, ok := conn.(*Conn); ok {
		return tapped
	}
	c := &Conn{Conn: conn, Route: r}
	c.dialogue.reader.Limits = resp.DefaultLimits()
	return c
}

// AtNode taps the node's end of a connection. Such a tap can only observe.
func AtNode(conn net.Conn, r Route) *Conn {
	c := On(conn, r)
	c.isNodeSide = true
	return c
}

// Observe adds an observer. Call it before the connection is used.
func (c *Conn) Observe(o Observer) { c.dialogue.observers = append(c.dialogue.observers, o) }

// Write records before it writes, since the other end may answer before Write returns.
func (c *Conn) Write(p []byte) (int, error) {
	if c.isNodeSide {
		c.mu.Lock()
		c.dialogue.noteReplies(p)
		c.mu.Unlock()
		return c.Conn.Write(p)
	}
	if c.isClosed.Load() { // the backlog would take the bytes
		return 0, &net.OpError{Op: "write", Net: "tcp", Addr: c.RemoteAddr(), Err: net.ErrClosed}
	}
	if c.isBroken.Load() {
		return 0, &net.OpError{Op: "write", Net: "tcp", Addr: c.RemoteAddr(), Err: syscall.EPIPE}
	}
	c.mu.Lock()
	requests := c.dialogue.parseRequests(p)
	c.mu.Unlock()
	if c.actor != nil && c.holdForActions(requests) {
		return len(p), nil
	}
	return c.send(p, requests...)
}

// delayedWriter is a connection of the network in memory.
type delayedWriter interface {
	WriteDelayed(p []byte, delay time.Duration) (int, error)
}

// send passes the bytes of some requests on to the node.
func (c *Conn) send(p []byte, requests ...request) (int, error) {
	c.mu.Lock()
	delay := c.dialogue.noteSent(requests)
	c.mu.Unlock()
	if w, ok := c.Conn.(delayedWriter); ok && delay > 0 {
		return w.WriteDelayed(p, delay) // libraries rely on a Write that doesn't wait, as with TCP
	}
	return c.Conn.Write(p)
}

func (c *Conn) Read(p []byte) (n int, err error) {
	var pauses []func()
	c.isReading.Store(true)
	for n == 0 && err == nil && len(p) > 0 { // an action may withhold all that was read
		if c.deadline.Load() != 0 || c.isNodeSide {
			n, err = c.Conn.Read(p)
		} else {
			n, err = simtime.ReadWithoutDeadline(c.Conn, p)
		}
		if c.isBroken.Load() {
			n, err = 0, io.EOF
		}
		n, pauses = c.noteRead(p[:n], err)
	}
	c.isReading.Store(false)
	for _, pause := range pauses {
		pause()
	}
	return n, err
}

// noteRead records the result of a read, and returns how many of its bytes the reader gets.
func (c *Conn) noteRead(p []byte, err error) (n int, pauses []func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	d, n := &c.dialogue, len(p)
	if c.isNodeSide {
		d.noteSent(d.parseRequests(p))
	} else {
		n = d.noteReplies(p)
	}
	for _, o := range d.observers {
		if o.Read != nil {
			o.Read(n, err)
		}
	}
	if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		d.end(!c.isNodeSide)
	}
	pauses, d.pauses = d.pauses, nil
	return n, pauses
}

// Unanswered returns the oldest command whose reply the client may still get.
func (c *Conn) Unanswered() (Command, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.dialogue.pending) == 0 || c.dialogue.isMuted || c.isBroken.Load() {
		return Command{}, false
	}
	return c.dialogue.pending[0].Command, true
}

// IsReading reports whether the owner is in a call of Read.
func (c *Conn) IsReading() bool { return c.isReading.Load() }

// Close closes the connection. As with TCP, requests that are under way still arrive.
func (c *Conn) Close() error {
	c.isClosed.Store(true)
	c.mu.Lock()
	for _, o := range c.dialogue.observers {
		if o.Closed != nil {
			o.Closed()
		}
	}
	c.dialogue.end(c.isNodeSide)
	mustWait := c.backlog.isForwarding
	c.mu.Unlock()
	switch {
	case c.isBroken.Load():
		return nil
	case mustWait:
		return c.Conn.SetReadDeadline(time.Unix(1, 0)) // ends a read
	}
	return c.Conn.Close()
}

// SetDeadline implements net.Conn.
func (c *Conn) SetDeadline(t time.Time) error {
	c.noteDeadline(t)
	return c.unlessBroken(c.Conn.SetDeadline(t))
}

// SetReadDeadline implements net.Conn.
func (c *Conn) SetReadDeadline(t time.Time) error {
	c.noteDeadline(t)
	return c.unlessBroken(c.Conn.SetReadDeadline(t))
}

func (c *Conn) noteDeadline(t time.Time) {
	if t.IsZero() {
		c.deadline.Store(0)
	} else {
		c.deadline.Store(t.UnixNano())
	}
}

// TimesOutWithin reports whether the owner has set a deadline for reads that is at most d away.
func (c *Conn) TimesOutWithin(d time.Duration) bool {
	deadline := c.deadline.Load()
	return deadline != 0 && time.Until(time.Unix(0, deadline)) <= d
}

// SetWriteDeadline implements net.Conn.
func (c *Conn) SetWriteDeadline(t time.Time) error { return c.unlessBroken(c.Conn.SetWriteDeadline(t)) }

// unlessBroken hides that Break has closed the socket: a client learns of a broken network only by reading or writing.
func (c *Conn) unlessBroken(err error) error {
	if c.isBroken.Load() {
		return nil
	}
	return err
}

// CloseWrite closes the writing side, if the tapped connection can.
func (c *Conn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}

// SyscallConn lets go-redis see whether a connection in its pool has ended or has data.
func (c *Conn) SyscallConn() (syscall.RawConn, error) { return SyscallConn(c.Conn) }
