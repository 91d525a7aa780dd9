// Package transport moves bytes between connections and clients. It feeds each client its input and collects its output, so a client never deals with
// sockets.
//
//	s := transport.New(h, node)  // node.Admit accepts or refuses clients
//	s.StartLoop(false)           // TCP on Linux: all connections in one goroutine; others have two each
//	s.Bind([]string{"127.0.0.1"}, transport.ListenPort{Port: 6379})
//
// All clients with pending input are served under a single acquisition of the execution lock. Work that must happen before their replies are sent,
// such as writing the append-only file, belongs in the node's Leaving hook, before it calls Notify and EndBatch.
//
// The manual doesn't show this package's names, so it promises nothing.
package transport

import (
	"crypto/tls"
	"errors"
	"net"
	"sync/atomic"
	"syscall"
	"time"

	"redislab/node/base/syserr"
	"redislab/node/io/host"
)

// Client is the node's side of a connection. All of its methods are called inside.
type Client interface {
	// Feed takes bytes that have arrived. data belongs to the transport, so Feed must not keep it. Feed returns the least number of bytes
	// that it still needs to continue, 0 if it doesn't know.
	Feed(data []byte) (missing int)
	// Take returns the next output, nil if there is none now. It is called only after all earlier output has left. more reports whether
	// something follows: another Take or, if out is nil, the end of the connection.
	Take() (out []byte, more bool)
	// Sent reports how many bytes of the output have been written. The transport no longer uses them.
	Sent(size int)
	// Gone is called once, when the connection is closed.
	Gone()
}

// smallBufferSize is how much is read from a connection at a time. All other clients wait while the commands in it run. A client that waits for a
// larger value gets more at a time, up to largeBufferSize.
const (
	smallBufferSize = 16 << 10
	largeBufferSize = 256 << 10
)

// Conn is a connection as its client sees it. All of its methods must be called inside, and none of them blocks.
type Conn interface {
	// Notify tells the transport to call Take: there is output, or the connection is to be closed.
	Notify()
	// Cut drops unsent output, even if the other side does not read. The next Notify closes the connection.
	Cut()
	// FD returns the number of the connection's descriptor, 0 when it has none of its own.
	FD() int
	// Detach gives the connection goroutines of its own, if it has none yet, so that the caller can write to it directly.
	Detach() (*Stream, error)
	// TLS reports whether the connection is encrypted.
	TLS() bool
}

// Handler is the node behind the connections.
type Handler interface {
	// Admit returns the client of a new connection, or nil and the reply to send before the connection is closed. It is called
	// inside.
	Admit(c Conn, remote, local net.Addr) (client Client, refusal string)
	// Shaken reports that a client's TLS handshake is over. failure is nil if it succeeded; otherwise the client is gone. Shaken returns
	// the reply to send before the connection is closed, "" to accept the client. It is called inside.
	Shaken(client Client, failure error) (refusal string)
}

// Server listens and serves connections.
type Server struct {
	host      *host.Host
	handler   Handler
	loop      *eventLoop // nil when there is none
	listeners []listener
	keepAlive atomic.Int64 // seconds

	// StartTLS begins TLS on a connection to a TLS port.
	StartTLS func(net.Conn) *tls.Conn

	// OnWritesReported is called inside after each round of the loop, when the clients know of everything that was written. It may be nil.
	OnWritesReported func()
}

// New makes a server that does not listen yet.
func New(h *host.Host, handler Handler) *Server { return &Server{host: h, handler: handler} }

// StartLoop serves TCP connections with an event loop. prompt gives it a thread that the kernel prefers, for a process that runs only this
// node. Without epoll, StartLoop returns an error and connections get goroutines.
func (s *Server) StartLoop(prompt bool) error {
	l, err := newEventLoop(s)
	if err != nil {
		return err
	}
	s.loop = l
	s.host.Go(func() {
		defer l.shutdown()
		defer s.host.RecoverPanic() // runs before shutdown, because ending the node still wakes the loop
		if prompt {
			lockLowLatencyThread()
		}
		l.run()
	})
	return nil
}

// HasLoop reports whether there is an event loop.
func (s *Server) HasLoop() bool { return s.loop != nil }

// SetKeepAlive sets tcp-keepalive, in seconds, for future connections.
func (s *Server) SetKeepAlive(seconds int64) { s.keepAlive.Store(seconds) }

// EndBatch ends a batch. If the batch is the event loop's, EndBatch takes the clients' output. It must be called inside.
func (s *Server) EndBatch() {
	if s.loop != nil {
		s.loop.endBatch()
	}
}

// WritesReported reports whether the clients know of everything that was written. If not, OnWritesReported will be called soon. It must be called inside.
func (s *Server) WritesReported() bool { return s.loop == nil || s.loop.writesReported() }

// Poll serves the connections that are ready, in the middle of a long command. It skips own, the client of that command, and calls settle
// before it sends replies. It does nothing if the command doesn't keep the event loop waiting.
func (s *Server) Poll(own Client, settle func()) {
	if s.loop != nil {
		s.loop.poll(own, settle)
	}
}

// WhileUnlocked calls f, which lets others enter: see Host.RunUnlocked.
func (s *Server) WhileUnlocked(f func()) {
	if s.loop == nil {
		f()
		return
	}
	s.loop.whileUnlocked(f)
}

// Wake makes the event loop check its connections, after the node was frozen or has ended. It must be called inside.
func (s *Server) Wake() {
	if s.loop != nil {
		s.loop.wake()
	}
}

// accept accepts connections on a listener until it closes.
func (s *Server) accept(ln listener) {
	for {
		conn, err := ln.Accept()
		if err != nil {
			if errors.Is(err, net.ErrClosed) || errors.Is(err, syscall.EINVAL) || s.host.Context().Err() != nil {
				return // it does not listen any more
			}
			s.host.Warnf("Accepting client connection: %s", syserr.Call(err))
			if !s.pauseAccept() {
				return
			}
			continue
		}
		s.enableKeepAlive(conn)
		if ln.tls {
			s.host.Go(func() { s.serveTLS(s.StartTLS(conn)) })
			continue
		}
		if s.loop != nil && s.loop.serve(conn) {
			continue
		}
		s.host.Go(func() { s.serveStream(conn) })
	}
}

// pauseAccept waits a little when the system is out of descriptors. It returns false when the node has ended.
func (s *Server) pauseAccept() bool {
	ctx, cancel := s.host.WithTimeout(50 * time.Millisecond)
	defer cancel()
	<-ctx.Done()
	return s.host.Context().Err() == nil
}

func (s *Server) enableKeepAlive(conn net.Conn) {
	if tcp, ok := conn.(*net.TCPConn); ok {
		idle := time.Duration(s.keepAlive.Load()) * time.Second
		_ = tcp.SetKeepAliveConfig(net.KeepAliveConfig{Enable: idle > 0, Idle: idle, Interval: max(idle/3, time.Second), Count: 3})
	}
}
