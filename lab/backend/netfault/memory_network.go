package netfault

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/internal/sockets/peek"
	"redislab/lab/internal/sockets/socket"
	"redislab/lab/say"
	"redislab/lab/view/rule"
	"redislab/node/base/syserr"
)

const (
	firstMemoryPort     = 47000 // a client that dials such an address by itself should not find a Redis of this machine
	firstEphemeralPort  = 32768 // of dialling ends
	memoryAcceptBacklog = 511
)

// memNetwork is the part of a Fabric that replaces the kernel.
type memNetwork struct {
	mu           sync.Mutex
	listeners    map[string]*memListener
	lastDialPort uint16 // the latest that a dialling end got
	lastNodePort int    // the latest that reserve chose
	staggerSeed  uint64 // 0 without Stagger

	idleBuffers bufferPool // see appendArrived
}

func (m *memNetwork) reserve(f *Fabric, id string, port int) (string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	m.mu.Lock()
	defer m.mu.Unlock()
	addr := func(p int) string { return fmt.Sprintf("127.0.0.1:%d", p) }
	if port != 0 {
		if o, taken := f.ownersByAddr[addr(port)]; taken {
			return "", say.Errorf("port %d is node %s's: %w", "端口 %d 属于节点 %s：%w", port, o.nodeID, syscall.EADDRINUSE)
		}
	}
	for port == 0 {
		m.lastNodePort = max(m.lastNodePort+1, firstMemoryPort)
		if _, taken := f.ownersByAddr[addr(m.lastNodePort)]; !taken {
			port = m.lastNodePort
		}
	}
	f.ownersByAddr[addr(port)] = addrOwner{nodeID: id}
	return addr(port), nil
}

func (m *memNetwork) listen(ap netip.AddrPort, network string) (net.Listener, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	addr := net.TCPAddrFromAddrPort(ap)
	if m.listeners[ap.String()] != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Addr: addr, Err: os.NewSyscallError("bind", syscall.EADDRINUSE)}
	}
	l := &memListener{memory: m, addr: addr, acceptQueue: make(chan *memConn, memoryAcceptBacklog), closed: make(chan struct{})}
	m.listeners[ap.String()] = l
	return l, nil
}

// dial connects to the listener at ap. The caller has already waited until the link lets the dial through.
func (m *memNetwork) dial(ctx context.Context, f *Fabric, from string, to addrOwner, ap netip.AddrPort) (net.Conn, error) {
	source, class := f.dialSource(from, ap.Addr()), f.classOf(to, from)
	if b, now := f.beatOf(f.link(from, to.nodeID, class), "dial"), f.clock.Now(); b != 0 {
		if err := f.clock.Sleep(ctx, b.after(now).Sub(now)); err != nil {
			return nil, err
		}
	}
	m.mu.Lock()
	l := m.listeners[ap.String()]
	m.lastDialPort = max(m.lastDialPort+1, firstEphemeralPort)
	local := net.TCPAddrFromAddrPort(netip.AddrPortFrom(source, m.lastDialPort))
	m.mu.Unlock()
	if l == nil {
		return nil, errRefused()
	}
	there := newFlow(f, f.link(from, to.nodeID, class))
	back := newFlow(f, f.link(to.nodeID, from, class))
	there.beat, back.beat = f.beatOf(there.link, "requests"), f.beatOf(back.link, "replies")
	if isImpatient(ctx) {
		there.undelayedAt, back.undelayedAt = f.clock.Now(), f.clock.Now()
	}
	mine := newMemConn(f, local, l.addr, back, there)
	if rule.IsClient(from) || from == LabEnd { // deadlines of programs are on the machine's time, as with loopback TCP
		mine.rd, mine.wd = newDeadline(clock.Wall{}), newDeadline(clock.Wall{})
	}
	theirs := newMemConn(f, l.addr, local, there, back)
	mine.inbox, theirs.inbox = f.newInbox(back.link), f.newInbox(there.link)
	theirs.inStream = newStream(class)
	mine.inStream = theirs.inStream.opposite()
	mine.outbox, theirs.outbox = theirs.inbox, mine.inbox
	select {
	case l.acceptQueue <- theirs:
	case <-l.closed:
		return nil, errRefused()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if isClosed(l.closed) { // Close may not have seen it in the queue
		theirs.reset()
	}
	if isCounted(ctx, from) {
		ofClient, ofNode := mine.closed, theirs.closed // the buffers needn't outlive the connection
		f.clients.Add(to.nodeID, func() bool { return !isClosed(ofClient) && !isClosed(ofNode) })
	}
	if rule.IsClient(from) {
		options, _ := socket.OptionsOf(ctx)
		mine.noteEarlyReset = socket.EarlyResetNote(ctx)
		f.clientSockets.add(mine, options.KeepAlive)
		return memClientConn{mine}, nil
	}
	return mine, nil
}

// memListener is a listening socket without a kernel.
type memListener struct {
	memory      *memNetwork
	addr        *net.TCPAddr
	acceptQueue chan *memConn
	once        sync.Once
	closed      chan struct{}
}

func (l *memListener) Addr() net.Addr { return l.addr }

func (l *memListener) Accept() (net.Conn, error) {
	if isClosed(l.closed) {
		return nil, l.errClosed()
	}
	select {
	case c := <-l.acceptQueue:
		return c, nil
	case <-l.closed:
		return nil, l.errClosed()
	}
}

func (l *memListener) errClosed() error {
	return &net.OpError{Op: "accept", Net: "tcp", Addr: l.addr, Err: net.ErrClosed}
}

func (l *memListener) Close() error {
	first := false
	l.once.Do(func() { first = true })
	if !first {
		return &net.OpError{Op: "close", Net: "tcp", Addr: l.addr, Err: net.ErrClosed}
	}
	l.memory.mu.Lock()
	delete(l.memory.listeners, l.addr.String())
	l.memory.mu.Unlock()
	close(l.closed)
	for {
		select {
		case c := <-l.acceptQueue:
			c.reset()
		default:
			return nil
		}
	}
}

// memConn is one end of a connection without a kernel.
type memConn struct {
	fabric        *Fabric
	local, remote net.Addr
	in, out       *flow
	inStream      Stream
	rd, wd        *deadline
	inbox, outbox *inbox // outbox is the other end's inbox
	once          sync.Once
	closed        chan struct{}

	hasReportedEnd atomic.Bool // see reportOnce
	isResetEarly   atomic.Bool // its node has power again, and it has sent nothing that the node could reset
	noteEarlyReset func()      // nil for nobody
}

func newMemConn(f *Fabric, local, remote net.Addr, in, out *flow) *memConn {
	in.link.open.Add(1)
	return &memConn{
		fabric: f, local: local, remote: remote, in: in, out: out,
		rd: newDeadline(f.clock), wd: newDeadline(f.clock), closed: make(chan struct{}),
	}
}

func (c *memConn) LocalAddr() net.Addr { return c.local }

func (c *memConn) RemoteAddr() net.Addr { return c.remote }

func (c *memConn) Read(p []byte) (int, error) {
	if isClosed(c.closed) {
		return 0, ioError("read", c, net.ErrClosed)
	}
	c.inbox.beginRead()
	n, err := c.in.pop(p, c.rd, c.closed)
	err = c.reportOnce(err, io.EOF)
	if c.isResetEarly.Load() && syserr.Is(err, syscall.ECONNRESET) {
		c.noteEarlyReset()
	}
	c.inbox.endRead(n)
	c.fabric.notifyTaps(c.in.link, c.inStream, p[:n])
	return n, ioError("read", c, err)
}

func (c *memConn) Write(p []byte) (int, error) { return c.WriteDelayed(p, 0) }

// WriteDelayed is Write for bytes that arrive later by delay. Like Write, it doesn't wait for them to arrive.
func (c *memConn) WriteDelayed(p []byte, delay time.Duration) (int, error) {
	if isClosed(c.closed) {
		return 0, ioError("write", c, net.ErrClosed)
	}
	if c.hasReportedEnd.Load() {
		return 0, ioError("write", c, syscall.EPIPE)
	}
	c.isResetEarly.Store(false)
	c.outbox.expect(len(p))
	n, err := c.out.pushDelayed(p, delay, c.wd, c.closed)
	if syserr.Is(err, syscall.EPIPE) {
		_, pending := c.in.peek()
		if isFatal(pending) {
			err = c.reportOnce(pending, err)
		}
	}
	return n, ioError("write", c, err)
}

// isFatal reports whether TCP has given up a connection with err.
func isFatal(err error) bool {
	return syserr.Is(err, syscall.ECONNRESET) || syserr.Is(err, syscall.ETIMEDOUT)
}

// reportOnce does what Linux does with a fatal error: one read or write gets it, and all others get later.
func (c *memConn) reportOnce(err, later error) error {
	if err != nil && isFatal(err) && c.hasReportedEnd.Swap(true) {
		return later
	}
	return err
}

// TryWrite writes all of p if that needs no waiting, and reports whether it did. A node then needn't wake a goroutine to write.
func (c *memConn) TryWrite(p []byte) bool {
	return c.outbox == nil && !c.wd.isExpired() && c.out.tryPush(p)
}

// Close closes both directions. As with TCP, the other end gets a reset if there are bytes that were not read.
func (c *memConn) Close() error {
	if !c.closeWith(nil) {
		return ioError("close", c, net.ErrClosed)
	}
	return nil
}

// CloseWrite closes the writing side, after the bytes that are still under way.
func (c *memConn) CloseWrite() error {
	if isClosed(c.closed) {
		return ioError("close", c, net.ErrClosed)
	}
	c.out.closeWriter(io.EOF)
	return nil
}

// reset ends a connection that nobody has accepted.
func (c *memConn) reset() { c.closeWith(syscall.ECONNRESET) }

func (c *memConn) closeWith(with error) (first bool) {
	c.once.Do(func() {
		first = true
		close(c.closed)
		c.in.link.open.Add(-1)
		c.inbox.close()
		c.fabric.clientSockets.remove(c)
		unread := c.in.closeReader(syscall.EPIPE)
		if unread {
			with = syscall.ECONNRESET
		}
		c.out.closeWriter(errorSeenByPeer(with))
		c.rd.stop()
		c.wd.stop()
	})
	return first
}

func (c *memConn) SetDeadline(t time.Time) error { return setDeadlines(c, c.closed, t, c.rd, c.wd) }

func (c *memConn) SetReadDeadline(t time.Time) error { return setDeadlines(c, c.closed, t, c.rd) }

func (c *memConn) SetWriteDeadline(t time.Time) error { return setDeadlines(c, c.closed, t, c.wd) }

// memClientConn is a client's end of a connection without a kernel. go-redis peeks at its sockets, to see whether they
// have ended or have data. There is no socket here, but SyscallConn gives the same answers.
type memClientConn struct{ *memConn }

// SyscallConn implements syscall.Conn, for one peek. It returns an error if the connection has ended.
func (c memClientConn) SyscallConn() (syscall.RawConn, error) {
	if isClosed(c.closed) {
		return nil, net.ErrClosed
	}
	hasData, err := c.in.peek()
	switch {
	case err != nil:
		return nil, err
	case hasData:
		return peek.Readable{}, nil
	}
	return peek.Empty{}, nil
}
