package netfault

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"

	"redislab/lab/view/rule"
)

// conn is a TCP connection whose bytes go over links, and whose deadlines are on the lab's clock. While a link is healthy, the bytes go
// straight through. The first fault starts a flow, which the connection then keeps.
type conn struct {
	*net.TCPConn
	fabric          *Fabric
	inLink, outLink *link // nil: the other end of the connection handles that direction
	rd, wd          *deadline
	inbox, outbox   *inbox // outbox is the other end's inbox
	inStream        Stream
	onClose         func()
	once            sync.Once
	closed          chan struct{} // the owner has closed it
	aborted         chan struct{} // the socket is gone

	// One read and one write run at a time, as on a socket. A second one would stay on the socket, without a deadline, when the first starts a flow.
	readMu, writeMu sync.Mutex

	mu              sync.Mutex
	inFlow, outFlow *flow
	abortOnce       sync.Once
}

func (f *Fabric) wrapConn(inner *net.TCPConn, in, out *link, onClose func()) *conn {
	c := &conn{
		TCPConn: inner, fabric: f, inLink: in, outLink: out, onClose: onClose,
		rd: newDeadline(f.clock), wd: newDeadline(f.clock), inStream: newStream(in.class),
		closed: make(chan struct{}), aborted: make(chan struct{}),
	}
	// Setting a deadline fails only on a closed socket, where reads and writes fail as well.
	c.rd.onExpire = func() { _ = inner.SetReadDeadline(time.Unix(1, 0)) }
	c.rd.onExtend = func() { _ = inner.SetReadDeadline(time.Time{}) }
	c.wd.onExpire = func() { _ = inner.SetWriteDeadline(time.Unix(1, 0)) }
	c.wd.onExtend = func() { _ = inner.SetWriteDeadline(time.Time{}) }
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		_ = inner.Close() // the lab is ending
	}
	if f.isPoweredOffLocked(c.sender()) {
		c.silence(f.dialled[c.RemoteAddr().String()] != "", time.Time{})
	}
	f.openConns[c] = struct{}{}
	in.open.Add(1)
	f.countDial(in.linkKey) // a program that dials by itself shows only here
	return c
}

// abort closes the socket at once.
func (c *conn) abort() {
	c.abortOnce.Do(func() {
		close(c.aborted)
		c.inLink.open.Add(-1)
		if _, out := c.flows(); out != nil {
			out.wake()
		}
		_ = c.TCPConn.Close() // whoever still uses it gets an error
		c.fabric.mu.Lock()
		delete(c.fabric.openConns, c)
		if c.inLink.class != rule.Client {
			delete(c.fabric.unpaired, routeOf(c.LocalAddr(), c.RemoteAddr()))
		}
		c.fabric.mu.Unlock()
		if c.onClose != nil {
			c.onClose()
		}
	})
}

func (c *conn) flows() (in, out *flow) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.inFlow, c.outFlow
}

func (c *conn) Read(p []byte) (int, error) {
	c.inbox.beginRead()
	n, err := c.read(p)
	c.inbox.endRead(n)
	c.fabric.notifyTaps(c.inLink, c.inStream, p[:n])
	return n, err
}

// writeAndNotifyTaps sends bytes to the other end, and shows them to the taps.
func (c *conn) writeAndNotifyTaps(p []byte) (int, error) {
	if c.inLink.class != rule.Client { // otherwise the taps might hear the answer first; a proxy never repeats a write
		c.fabric.notifyTaps(c.outLink, c.inStream.opposite(), p)
		return c.TCPConn.Write(p)
	}
	n, err := c.TCPConn.Write(p)
	c.fabric.notifyTaps(c.outLink, c.inStream.opposite(), p[:n])
	return n, err
}

func (c *conn) read(p []byte) (int, error) {
	c.readMu.Lock()
	defer c.readMu.Unlock()
	for {
		if isClosed(c.closed) {
			return 0, ioError("read", c, net.ErrClosed)
		}
		if in, _ := c.flows(); in != nil {
			n, err := in.pop(p, c.rd, c.closed)
			return n, ioError("read", c, err)
		}
		if c.rd.isExpired() {
			return 0, ioError("read", c, os.ErrDeadlineExceeded)
		}
		n, err := c.TCPConn.Read(p)
		if n == 0 && errors.Is(err, os.ErrDeadlineExceeded) {
			continue // the lab's deadline has passed, or has been moved meanwhile
		}
		if c.inLink == nil || c.inLink.isHealthy.Load() || len(p) == 0 || isClosed(c.closed) {
			return n, err
		}
		c.startInFlow(p[:n], err)
	}
}

// startInFlow starts a flow for incoming bytes. What was just read are its first bytes.
func (c *conn) startInFlow(first []byte, end error) {
	q := newFlow(c.fabric, c.inLink)
	_, _ = q.push(first, nil, c.closed) // fits, as any one read does
	c.rd.removeCallbacks()
	_ = c.TCPConn.SetReadDeadline(time.Time{})
	c.mu.Lock()
	c.inFlow = q
	c.mu.Unlock()
	if end != nil {
		q.closeWriter(errorSeenByPeer(end))
		return
	}
	c.fabric.goroutines.Go(func() { c.pumpIn(q) })
}

const pumpBufferSize = 32 << 10

func (c *conn) pumpIn(q *flow) {
	buf := make([]byte, pumpBufferSize)
	for {
		n, err := c.TCPConn.Read(buf)
		if n > 0 {
			if _, err := q.push(buf[:n], nil, c.closed); err != nil {
				return
			}
		}
		if errors.Is(err, os.ErrDeadlineExceeded) && !isClosed(c.closed) {
			continue // the deadline was set before the flow was started
		}
		if err != nil {
			q.closeWriter(errorSeenByPeer(err))
			return
		}
	}
}

func (c *conn) Write(p []byte) (int, error) {
	c.writeMu.Lock()
	defer c.writeMu.Unlock()
	if isClosed(c.closed) {
		return 0, ioError("write", c, net.ErrClosed)
	}
	if c.wd.isExpired() {
		return 0, ioError("write", c, os.ErrDeadlineExceeded)
	}
	c.outbox.expect(len(p))
	if q := c.writeFlow(); q != nil {
		n, err := q.push(p, c.wd, c.closed)
		return n, ioError("write", c, err)
	}
	done := 0
	for {
		n, err := c.writeAndNotifyTaps(p[done:])
		done += n
		if errors.Is(err, os.ErrDeadlineExceeded) && !c.wd.isExpired() && !isClosed(c.closed) {
			continue // the deadline has been moved meanwhile
		}
		return done, err
	}
}

// writeFlow returns the flow that writes must take; nil if the link is healthy and has always been.
func (c *conn) writeFlow() *flow {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.outFlow != nil || c.outLink == nil || c.outLink.isHealthy.Load() {
		return c.outFlow
	}
	q := newFlow(c.fabric, c.outLink)
	c.outFlow = q
	c.wd.removeCallbacks()
	_ = c.TCPConn.SetWriteDeadline(time.Time{})
	c.fabric.goroutines.Go(func() { c.pumpOut(q) })
	return q
}

// pumpOut sends what has arrived over the link, and closes the socket after the last byte.
func (c *conn) pumpOut(q *flow) {
	defer q.link.unwatch(q)
	buf := make([]byte, pumpBufferSize)
	for {
		n, err := q.pop(buf, nil, c.aborted)
		if n > 0 {
			if _, err := c.writeAndNotifyTaps(buf[:n]); err != nil {
				q.closeReader(syscall.EPIPE)
				return
			}
			continue
		}
		if errors.Is(err, io.EOF) && !isClosed(c.closed) {
			_ = c.TCPConn.CloseWrite() // only the writing side was closed
			select {
			case <-c.closed:
			case <-c.aborted:
			}
		}
		c.abort()
		return
	}
}

// CloseWrite closes the writing side, after the bytes that are still under way.
func (c *conn) CloseWrite() error {
	if q := c.writeFlow(); q != nil {
		q.closeWriter(io.EOF)
		return nil
	}
	return c.TCPConn.CloseWrite()
}

// Close closes the connection. If the link is broken, the other end learns of it only after the link has healed.
func (c *conn) Close() error {
	err := ioError("close", c, net.ErrClosed)
	c.once.Do(func() {
		err = nil
		close(c.closed)
		c.inbox.close()
		c.rd.stop()
		c.wd.stop()
		if in, _ := c.flows(); in != nil {
			in.closeReader(syscall.EPIPE)
		}
		q := c.writeFlow()
		if q == nil {
			c.abort()
			return
		}
		_ = c.TCPConn.SetReadDeadline(time.Unix(1, 0)) // ends pumpIn
		q.closeWriter(io.EOF)
	})
	return err
}

func (c *conn) SetDeadline(t time.Time) error { return setDeadlines(c, c.closed, t, c.rd, c.wd) }

func (c *conn) SetReadDeadline(t time.Time) error { return setDeadlines(c, c.closed, t, c.rd) }

func (c *conn) SetWriteDeadline(t time.Time) error { return setDeadlines(c, c.closed, t, c.wd) }

// ReadFrom keeps io.Copy from going around Write.
func (c *conn) ReadFrom(r io.Reader) (int64, error) {
	return io.Copy(struct{ io.Writer }{c}, r)
}

// WriteTo keeps io.Copy from going around Read.
func (c *conn) WriteTo(w io.Writer) (int64, error) {
	return io.Copy(w, struct{ io.Reader }{c})
}
