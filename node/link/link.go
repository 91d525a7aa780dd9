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
package link

import (
	"context"
	"fmt"
	"net"
	"slices"

	"redislab/node/host"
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
// The message must not refer to in.
type Parser[M any] func(in []byte) (message M, used int, err error)

// Links are the connections of one machine. All methods are called inside.
type Links[ID comparable, M any] struct {
	host      *host.Host
	machine   Machine[ID, M]
	newParser func() Parser[M]
	byID      map[ID]*link[ID, M]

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
	s.host.Go(func() {
		defer l.cancel()
		conn, err := s.Connect(l.ctx, addr)
		if err == nil {
			err = l.serveDialed(conn)
		}
		l.reportClosed(err)
	})
}

// Serve serves a connection that somebody else has opened. The machine must already know its ID: there is no LinkUp.
func (s *Links[ID, M]) Serve(id ID, conn net.Conn) {
	l := s.add(id)
	l.direct, _ = conn.(host.TryWriter)
	s.host.Go(func() {
		defer l.cancel()
		l.reportClosed(l.serve(conn))
	})
}

func (s *Links[ID, M]) add(id ID) *link[ID, M] {
	l := &link[ID, M]{links: s, id: id, wake: make(chan struct{}, 1)}
	l.ctx, l.cancel = context.WithCancel(s.host.Context())
	s.byID[id] = l
	return l
}

// Send queues a message. It does nothing if the connection is closed.
func (s *Links[ID, M]) Send(id ID, message []byte) {
	l := s.byID[id]
	if l == nil || l.direct != nil && !s.host.Frozen() && len(l.unsent)+l.bytesInFlight == 0 && l.direct.TryWrite(message) {
		return
	}
	l.unsent = append(l.unsent, message...)
	select {
	case l.wake <- struct{}{}:
	default: // the writer is told already
	}
}

// QueuedBytes returns the number of bytes that are queued or being written.
func (s *Links[ID, M]) QueuedBytes(id ID) int {
	if l := s.byID[id]; l != nil {
		return len(l.unsent) + l.bytesInFlight
	}
	return 0
}

// TotalQueuedBytes is QueuedBytes for all connections together.
func (s *Links[ID, M]) TotalQueuedBytes() (size int) {
	for _, l := range s.byID {
		size += len(l.unsent) + l.bytesInFlight
	}
	return size
}

// Close closes a connection.
func (s *Links[ID, M]) Close(id ID) {
	if l := s.byID[id]; l != nil {
		delete(s.byID, id)
		l.cancel()
	}
}

// link is one connection. One goroutine connects and reads, another one writes.
type link[ID comparable, M any] struct {
	links         *Links[ID, M]
	id            ID
	ctx           context.Context // of the connection
	cancel        context.CancelFunc
	direct        host.TryWriter // the connection, if Send can write to it
	wake          chan struct{}  // there is something to write
	unsent        []byte         // not written yet
	bytesInFlight int            // bytes that are being written
}

// serveDialed tells the machine that a connection it asked for is up, and serves the connection.
func (l *link[ID, M]) serveDialed(conn net.Conn) error {
	if !l.enter() {
		conn.Close()
		return nil
	}
	l.direct, _ = conn.(host.TryWriter)
	l.links.machine.LinkUp(l.id, conn.LocalAddr())
	l.links.host.Leave()
	return l.serve(conn)
}

// serve passes incoming messages to the machine until the connection ends.
func (l *link[ID, M]) serve(conn net.Conn) error {
	defer conn.Close()
	stop := context.AfterFunc(l.ctx, func() { conn.Close() })
	defer stop()
	l.links.host.Go(func() { l.write(conn) })
	return l.read(conn)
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

// write sends what is queued. If that fails it closes the connection, which also ends read.
func (l *link[ID, M]) write(conn net.Conn) {
	var out []byte
	for {
		select {
		case <-l.ctx.Done():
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
			if _, err := conn.Write(out); err != nil {
				conn.Close()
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

func (l *link[ID, M]) read(conn net.Conn) error {
	parse := l.links.newParser()
	var messages []M
	buf := make([]byte, 0, minReadBuffer) // the bytes that aren't parsed yet
	for {
		size, err := conn.Read(buf[len(buf):cap(buf)])
		if err != nil {
			return err
		}
		buf = buf[:len(buf)+size]
		in := buf
		for used := 1; used > 0 && err == nil; in = in[used:] {
			var m M
			if m, used, err = parse(in); used > 0 {
				messages = append(messages, m)
			}
		}
		if len(messages) > 0 && !l.receive(messages) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("reading a message: %w", err)
		}
		clear(messages)
		messages = messages[:0]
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
		delete(l.links.byID, l.id)
		l.links.machine.LinkDown(l.id, err)
		l.links.host.Leave()
	}
}
