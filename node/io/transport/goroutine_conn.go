package transport

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"syscall"
	"time"

	"redislab/node/io/host"
)

// Stream serves one net.Conn with a reading and a writing goroutine. It is for connections that the event loop cannot serve: TLS, networks
// other than TCP, systems other than Linux, and replicas, whose full sync is written straight to the connection.
type Stream struct {
	host          *host.Host
	client        Client
	conn          net.Conn
	tls           *tls.Conn // conn, if it is encrypted
	handshakeDone bool      // the TLS handshake is over
	wake          chan struct{}
	closed        chan struct{}
	cancelEndHook func() bool // cancels the call of ended
	hijack        func(net.Conn)

	// If the connection never makes its writer wait, Notify writes by itself while the writer is idle. These fields are used inside.
	direct       host.TryWriter
	isWriterIdle bool
	unwritten    []byte // what Notify has taken and left to the writer

	writerDone chan struct{} // closed when the writer has ended
}

// NewStream returns a Stream for conn. It serves nothing before Serve or ServeOutput.
func NewStream(h *host.Host, conn net.Conn) *Stream {
	s := &Stream{host: h, conn: conn, wake: make(chan struct{}, 1), closed: make(chan struct{}), writerDone: make(chan struct{})}
	s.tls, _ = conn.(*tls.Conn)
	s.direct, _ = conn.(host.TryWriter)
	return s
}

// serveStream admits a connection and serves it until it closes.
func (s *Server) serveStream(conn net.Conn) {
	st := NewStream(s.host, conn)
	if !s.host.EnterForClient() {
		conn.Close()
		return
	}
	client, refusal := s.handler.Admit(st, conn.RemoteAddr(), conn.LocalAddr())
	if client != nil {
		st.ServeOutput(client)
	}
	s.host.Leave()
	if client == nil {
		st.refuse(refusal)
		return
	}
	st.read()
}

// serveTLS is serveStream for a connection with TLS. As in Redis, the client exists before the handshake, so one that never finishes it
// is counted and can be closed. A client that is refused before the handshake gets no reply.
func (s *Server) serveTLS(conn *tls.Conn) {
	st := NewStream(s.host, conn)
	if !s.host.EnterForClient() {
		st.closeNow()
		return
	}
	client, _ := s.handler.Admit(st, conn.RemoteAddr(), conn.LocalAddr())
	s.host.Leave()
	if client == nil {
		st.closeNow()
		return
	}
	failure := conn.HandshakeContext(s.host.Context())
	if !s.host.EnterForClient() {
		st.closeNow()
		return
	}
	refusal := s.handler.Shaken(client, failure)
	served := failure == nil && refusal == ""
	if served {
		st.Serve(client) // on another goroutine: the handshake has left this one with a large stack
	} else {
		client.Gone()
	}
	s.host.Leave()
	switch {
	case served:
	case failure == nil:
		st.refuse(refusal)
	default:
		st.closeNow()
	}
}

// refuse tells a client why it is refused, and closes the connection.
func (s *Stream) refuse(why string) {
	_ = s.conn.SetWriteDeadline(time.Now().Add(time.Second))
	_, _ = io.WriteString(s.conn, why)
	s.close()
}

// Serve starts serving a client. It must be called inside.
func (s *Stream) Serve(c Client) {
	s.ServeOutput(c)
	s.host.Go(s.read)
}

// ServeOutput starts sending a client's output. The caller reads the input itself, and calls End when the connection has ended. ServeOutput
// must be called inside.
func (s *Stream) ServeOutput(c Client) {
	s.client, s.handshakeDone = c, true
	s.cancelEndHook = context.AfterFunc(s.host.Context(), s.onNodeEnd)
	s.host.Go(s.write)
}

// End closes the connection and ends ServeOutput.
func (s *Stream) End() {
	s.close()
	s.cancelEndHook()
	close(s.closed)
}

// Wait waits until a connection that Serve has started is no longer served.
func (s *Stream) Wait() {
	<-s.closed
	<-s.writerDone
}

// closeNow closes the connection at once.
func (s *Stream) closeNow() {
	if s.tls != nil {
		hangUp(s.tls.NetConn())
		return
	}
	hangUp(s.conn)
}

// close closes the connection after what was written. With TLS it first announces the end, so that the other side can distinguish this
// from a broken connection.
func (s *Stream) close() {
	if s.tls != nil {
		s.shortenWriteDeadline()
		_ = s.tls.CloseWrite()
	}
	s.closeNow()
}

// shortenWriteDeadline gives a blocked write another 50 ms.
func (s *Stream) shortenWriteDeadline() {
	_ = s.conn.SetWriteDeadline(time.Now().Add(50 * time.Millisecond))
}

// TLS implements Conn.
func (s *Stream) TLS() bool { return s.tls != nil }

// Conn returns the connection, for callers that write to it directly.
func (s *Stream) Conn() net.Conn { return s.conn }

// Notify implements Conn.
func (s *Stream) Notify() {
	if s.direct != nil && s.isWriterIdle && !s.host.Frozen() {
		out, more := s.client.Take()
		if len(out) > 0 && s.direct.TryWrite(out) {
			s.client.Sent(len(out))
			out = nil
		}
		if len(out) == 0 && !more {
			return
		}
		s.unwritten = out
	}
	s.isWriterIdle = false
	s.wakeWriter()
}

func (s *Stream) wakeWriter() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// Cut implements Conn. It can't leave everything to the writer, which may be blocked because nobody reads the connection.
func (s *Stream) Cut() {
	if s.tls != nil && s.handshakeDone {
		s.shortenWriteDeadline() // the writer closes the connection
		return
	}
	s.closeNow()
}

// FD implements Conn.
func (s *Stream) FD() (fd int) {
	if s.tls == nil {
		return 0
	}
	if c, ok := s.tls.NetConn().(syscall.Conn); ok {
		if raw, err := c.SyscallConn(); err == nil {
			_ = raw.Control(func(own uintptr) { fd = int(own) })
		}
	}
	return fd
}

// Detach implements Conn.
func (s *Stream) Detach() (*Stream, error) { return s, nil }

// HandOver stops serving the client, then calls f with the connection. Everything read before was fed to the client. The connection is
// closed after f. HandOver must be called inside.
func (s *Stream) HandOver(f func(net.Conn)) {
	s.hijack = f
	_ = s.conn.SetReadDeadline(time.Unix(1, 0)) // the reader may be waiting
}

func (s *Stream) read() {
	defer s.End()
	buf, limit := make([]byte, smallBufferSize), largeBufferSize
	if s.tls != nil {
		limit = smallBufferSize // a TLS record holds no more, and each Read returns one record
	}
	for {
		size, err := s.conn.Read(buf)
		missing := 0
		if !s.host.EnterForClient() {
			s.awaitFinalOutput()
			return
		}
		if size > 0 {
			missing = s.client.Feed(buf[:size])
		}
		hijack := s.hijack
		if err != nil && hijack == nil {
			s.client.Gone()
		}
		s.host.Leave()
		if hijack != nil {
			_ = s.conn.SetReadDeadline(time.Time{})
			hijack(s.conn)
			return
		}
		if err != nil {
			return
		}
		if room := min(max(smallBufferSize, missing), limit); room <= cap(buf) {
			buf = buf[:room]
		} else {
			buf = make([]byte, room)
		}
	}
}

// maxWriteChunk is the most that is written before the writer checks again whether the node still runs.
const maxWriteChunk = 256 << 10

func (s *Stream) write() {
	defer close(s.writerDone)
	var out []byte
	for wrote := 0; ; {
		isInside := s.host.EnterForClient()
		if out = out[wrote:]; s.unwritten != nil {
			out, s.unwritten = s.unwritten, nil
		}
		if !isInside {
			sendFinalOutput(s.host, s.client, out, func(p []byte) bool { _, err := s.conn.Write(p); return err == nil })
			s.closeNow()
			return
		}
		if wrote > 0 {
			s.client.Sent(wrote)
		}
		more := false
		if len(out) == 0 {
			out, more = s.client.Take()
		}
		s.isWriterIdle = len(out) == 0 && !more
		s.host.Leave()
		if len(out) == 0 {
			if more {
				s.close() // the reader notices and calls Gone
				return
			}
			wrote = 0
			select {
			case <-s.wake:
				continue
			case <-s.closed:
				return
			}
		}
		wrote = min(len(out), maxWriteChunk)
		if _, err := s.conn.Write(out[:wrote]); err != nil {
			s.closeNow()
			return
		}
	}
}
