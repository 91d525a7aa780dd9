// Package link manages a state machine's outbound and inbound connections, since the machine itself does no I/O. The machine requests a connection
// and is then notified when it is up, when messages arrive and when it goes down. Each notification is delivered once and in order.
//
//	links := link.New(h, machine, func() link.Parser[resp.Value] { return new(resp.Parser).Next })
//	links.Dial(7, "127.0.0.1:6379") // machine.LinkUp(7, …), or LinkDown(7, err)
//	links.Send(7, request)          // machine.Receive(7, reply)
//	links.Close(7)                  // no further notifications
//
//	links.Accept(listener, func(conn net.Conn) { links.Serve(8, conn) }) // machine.Receive(8, request)
//
// All of these methods must be called with the execution lock held ("inside", see package host). A frozen node neither sends nor receives.
//
// The manual doesn't show this package's names, so it promises nothing.
package link

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	"redislab/node/base/sparse"
	"redislab/node/io/host"
)

// Machine is told what happens on its connections. ID identifies a connection, M is the type of its messages. All methods are called
// inside.
type Machine[ID comparable, M any] interface {
	// LinkUp reports that a connection requested with Dial is up.
	LinkUp(id ID, local net.Addr)
	Receive(id ID, message M)
	// LinkDown reports that a connection has ended or could not be made, unless the machine has closed it itself.
	LinkDown(id ID, err error)
}

// Parser parses the message at the start of in and returns its length, 0 if it is incomplete. Each connection has its own Parser.
// The message may refer to in only if the machine doesn't use that part after Receive.
type Parser[M any] func(in []byte) (message M, used int, err error)

// Links are the connections of one machine. All methods are called inside.
type Links[ID comparable, M any] struct {
	host      *host.Host
	machine   Machine[ID, M]
	newParser func() Parser[M]
	byID      map[ID]*link[ID, M]
	readLoop  *readLoop[ID, M] // nil until a connection uses it
	scratch   []byte           // reused by attach

	// ShareReader makes one goroutine read all connections that are a host.NotifyingReader. Set it if there may be hundreds of connections.
	ShareReader bool

	// Connect opens a connection. New sets it to the host's Dial. It is called outside.
	Connect func(ctx context.Context, addr string) (net.Conn, error)
}

// New returns an empty set of connections.
func New[ID comparable, M any](h *host.Host, m Machine[ID, M], parser func() Parser[M]) *Links[ID, M] {
	return &Links[ID, M]{host: h, machine: m, newParser: parser, byID: map[ID]*link[ID, M]{}, Connect: h.Dial}
}

// Dial starts connecting to addr.
func (s *Links[ID, M]) Dial(id ID, addr string) {
	l := s.add(id)
	ctx := l.context()
	s.host.GoDial(addr, func() {
		conn, err := s.Connect(ctx, addr)
		if err != nil {
			l.reportClosed(err)
			return
		}
		if !l.enter() {
			conn.Close()
			return
		}
		isShared := l.attach(conn)
		s.machine.LinkUp(id, conn.LocalAddr())
		s.host.Leave()
		if !isShared {
			l.serve(ctx)
		}
	})
}

// Serve serves a connection that somebody else has opened. The machine must already know its ID: there is no LinkUp.
func (s *Links[ID, M]) Serve(id ID, conn net.Conn) {
	if l := s.add(id); !l.attach(conn) {
		ctx := l.context()
		s.host.Go(func() { l.serve(ctx) })
	}
}

func (s *Links[ID, M]) add(id ID) *link[ID, M] {
	l := &link[ID, M]{links: s, id: id, parse: s.newParser()}
	s.byID[id] = l
	return l
}

// Send queues a message. It does nothing if the connection is closed.
func (s *Links[ID, M]) Send(id ID, message []byte) {
	l := s.byID[id]
	if l == nil || l.direct != nil && !s.host.Frozen() && l.queuedBytes() == 0 && l.direct.TryWrite(message) {
		return
	}
	if l.conn == nil {
		if l.early == nil {
			l.early = new(sparse.Queue)
		}
		l.early.WriteSparse(message)
		return
	}
	l.unsent = append(l.unsent, message...)
	l.wakeWriter()
}

// QueuedBytes returns the number of bytes that are queued or being written.
func (s *Links[ID, M]) QueuedBytes(id ID) int {
	if l := s.byID[id]; l != nil {
		return l.queuedBytes()
	}
	return 0
}

// TotalQueuedBytes is QueuedBytes for all connections together.
func (s *Links[ID, M]) TotalQueuedBytes() (size int) {
	for _, l := range s.byID {
		size += l.queuedBytes()
	}
	return size
}

// Close closes a connection.
func (s *Links[ID, M]) Close(id ID) {
	if l := s.byID[id]; l != nil {
		delete(s.byID, id)
		l.close()
	}
}

// link is one connection. One goroutine connects and reads, unless the read loop reads. Another one writes what Send can't write itself.
type link[ID comparable, M any] struct {
	links         *Links[ID, M]
	id            ID
	conn          net.Conn        // nil until it is up
	ctx           context.Context // of its goroutines; nil while it has none
	cancel        context.CancelFunc
	direct        host.TryWriter // the connection, if Send can write to it
	wake          chan struct{}  // there is something to write; nil until the writer runs
	early         *sparse.Queue  // what was sent before the connection was up; nil for nothing
	unsent        []byte         // not written yet
	bytesInFlight int            // bytes that are being written

	parse    Parser[M]
	messages []M                  // reused by deliver
	shared   host.NotifyingReader // the connection, if the read loop reads it
	unparsed []byte               // the read loop's: the beginning of a message
	isReady  bool                 // it is in the read loop's queue; guarded by the loop's lock
}

func (l *link[ID, M]) queuedBytes() int {
	if l.early != nil {
		return l.early.Len()
	}
	return len(l.unsent) + l.bytesInFlight
}

// context returns a context that ends with the connection. It is called inside.
func (l *link[ID, M]) context() context.Context {
	if l.ctx == nil {
		l.ctx, l.cancel = context.WithCancel(l.links.host.Context())
	}
	return l.ctx
}

// close ends the connection and its goroutines. It is called inside.
func (l *link[ID, M]) close() {
	if l.cancel != nil {
		l.cancel()
	}
	if l.shared != nil {
		l.conn.Close()
	}
}

// attach gives the link its connection, and reports whether the read loop reads it. If not, the caller must call serve. It is called inside.
func (l *link[ID, M]) attach(conn net.Conn) bool {
	l.conn = conn
	l.direct, _ = conn.(host.TryWriter)
	isShared := l.links.ShareReader && l.joinReadLoop()
	if isShared && l.cancel != nil { // the dial is over, and no other goroutine is needed
		l.cancel()
		l.ctx, l.cancel = nil, nil
	}
	if s, early := l.links, l.early; early != nil {
		l.early = nil
		buf := slices.Grow(s.scratch[:0], early.Len())[:early.Len()]
		s.Send(l.id, buf[:early.Take(buf)])
		if cap(buf) <= maxRetainedBuffer {
			s.scratch = buf
		}
	}
	return isShared
}

// serve passes incoming messages to the machine until the connection ends.
func (l *link[ID, M]) serve(ctx context.Context) {
	stop := context.AfterFunc(ctx, func() { l.conn.Close() })
	err := func() error {
		defer l.conn.Close() // also if the machine panics
		defer stop()
		return l.read()
	}()
	l.reportClosed(err)
}

// enter enters the node. It returns false, without the lock, if the machine no longer wants the connection.
func (l *link[ID, M]) enter() bool {
	if !l.links.host.Enter() {
		return false
	}
	if l.isCurrent() {
		return true
	}
	l.links.host.Leave()
	return false
}

func (l *link[ID, M]) isCurrent() bool { return !l.links.host.Ended() && l.links.byID[l.id] == l }

// wakeWriter has the queued bytes written. It is called inside.
func (l *link[ID, M]) wakeWriter() {
	if l.wake == nil {
		l.wake = make(chan struct{}, 1)
		ctx := l.context()
		l.links.host.Go(func() { l.write(ctx) })
	}
	select {
	case l.wake <- struct{}{}:
	default: // the writer is told already
	}
}

// write sends what is queued. If that fails it closes the connection, which the reader then reports.
func (l *link[ID, M]) write(ctx context.Context) {
	var out []byte
	for {
		select {
		case <-ctx.Done():
			return
		case <-l.wake:
		}
		for {
			if !l.enter() {
				return
			}
			out, l.unsent = l.unsent, out[:0]
			l.bytesInFlight = len(out)
			l.links.host.Leave()
			if len(out) == 0 {
				break
			}
			if _, err := l.conn.Write(out); err != nil {
				l.conn.Close()
				return
			}
			if cap(out) > maxRetainedBuffer {
				out = nil
			}
		}
	}
}

const (
	minReadBuffer     = 1 << 10  // it grows to the size of the messages
	maxRetainedBuffer = 64 << 10 // the size up to which a buffer is kept for reuse
)

func (l *link[ID, M]) read() error {
	buf := make([]byte, 0, minReadBuffer) // the bytes that aren't parsed yet
	for {
		size, err := l.conn.Read(buf[len(buf):cap(buf)])
		if err != nil {
			return err
		}
		buf = buf[:len(buf)+size]
		in, err := l.deliver(buf)
		if err != nil {
			return err
		}
		switch {
		case len(in) == 0 && cap(buf) > maxRetainedBuffer:
			buf = make([]byte, 0, minReadBuffer)
		case len(in) < len(buf):
			buf = append(buf[:0], in...)
		case len(buf) == cap(buf):
			buf = slices.Grow(buf, len(buf))
		}
	}
}

// errUnwanted ends the reading of a connection that the machine no longer wants.
var errUnwanted = errors.New("the connection is no longer wanted")

// deliver passes the complete messages at the start of in to the machine, and returns the rest.
func (l *link[ID, M]) deliver(in []byte) (rest []byte, err error) {
	for used := 1; used > 0 && err == nil; in = in[used:] {
		var m M
		if m, used, err = l.parse(in); used > 0 {
			l.messages = append(l.messages, m)
		}
	}
	if len(l.messages) > 0 && !l.receive(l.messages) {
		return nil, errUnwanted
	}
	if err != nil {
		return nil, fmt.Errorf("reading a message: %w", err)
	}
	clear(l.messages)
	l.messages = l.messages[:0]
	return in, nil
}

// receive passes messages to the machine. It returns false if the machine no longer wants the connection.
func (l *link[ID, M]) receive(messages []M) bool {
	if !l.enter() {
		return false
	}
	defer l.links.host.Leave()
	for _, m := range messages {
		if !l.isCurrent() {
			return false
		}
		l.links.machine.Receive(l.id, m)
	}
	return true
}

// reportClosed tells the machine that the connection has ended, unless the machine has closed it itself.
func (l *link[ID, M]) reportClosed(err error) {
	if l.enter() {
		l.links.Close(l.id)
		l.links.machine.LinkDown(l.id, err)
		l.links.host.Leave()
	}
}
