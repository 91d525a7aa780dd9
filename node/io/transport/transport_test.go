package transport_test

import (
	"bytes"
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"os"
	"strconv"
	"testing"
	"time"

	"redislab/node/io/host"
	"redislab/node/io/transport"
	"redislab/node/testkit/testcert"
)

// echoClient is a client that answers with what it receives. All of its fields are used under the node's lock.
type echoClient struct {
	conn           transport.Conn
	out            []byte
	taken          int // and not sent yet
	last           bool
	hasFinalOutput bool // still has output after the node has ended
	maxChunkLen    int  // bytes that it has received at a time
	closed         chan struct{}
}

func (e *echoClient) Feed(data []byte) (lack int) {
	e.maxChunkLen = max(e.maxChunkLen, len(data))
	e.out = append(e.out, data...)
	e.last = bytes.HasSuffix(data, []byte("bye"))
	if string(data) == "move" {
		if s, err := e.conn.Detach(); err == nil {
			e.conn = s
		}
	}
	e.conn.Notify()
	return 0
}

func (e *echoClient) Take() (out []byte, more bool) {
	if len(e.out) == 0 {
		return nil, e.last
	}
	out, e.out = e.out, nil
	e.taken += len(out)
	return out, e.last
}

func (e *echoClient) Sent(size int)     { e.taken -= size }
func (e *echoClient) Gone()             { close(e.closed) }
func (e *echoClient) FinalSender() bool { return e.hasFinalOutput }

// acceptingHandler accepts clients and passes them to the test.
type acceptingHandler struct {
	full    bool
	clients chan *echoClient
}

func (r *acceptingHandler) Admit(c transport.Conn, _, _ net.Addr) (transport.Client, string) {
	if r.full && !c.TLS() {
		return nil, "full"
	}
	e := &echoClient{conn: c, closed: make(chan struct{})}
	r.clients <- e
	return e, ""
}

func (r *acceptingHandler) Shaken(_ transport.Client, failure error) string {
	if r.full && failure == nil {
		return "full"
	}
	return ""
}

// forEachTransport runs a test with an event loop, with goroutines, and with TLS.
func forEachTransport(t *testing.T, test func(t *testing.T, h *host.Host, r *acceptingHandler, dial func() net.Conn)) {
	for _, way := range []string{"event loop", "goroutines", "TLS"} {
		t.Run(way, func(t *testing.T) {
			var s *transport.Server
			h, err := host.New(host.Config{
				Log:   host.LogConfig{Logger: slog.New(slog.DiscardHandler)},
				Hooks: host.Hooks{Leaving: func() { s.EndBatch() }, Thawed: func() { s.Wake() }, Ended: func() { s.Close() }},
			})
			if err != nil {
				t.Fatal(err)
			}
			r := &acceptingHandler{clients: make(chan *echoClient, 10)}
			s = transport.New(h, r)
			t.Cleanup(h.Kill)
			pair := testcert.New(t).Issue("both").Config()
			s.StartTLS = func(c net.Conn) *tls.Conn { return tls.Server(c, pair) }
			if way == "event loop" {
				if err := s.StartLoop(false); err != nil {
					t.Skip(err)
				}
			}
			h.Enter()
			err = s.Bind([]string{"127.0.0.1", "-192.0.2.1"}, transport.ListenPort{TLS: way == "TLS"}) // 192.0.2.1 is reserved for documentation
			addr := s.Addr()
			h.Leave()
			if err != nil {
				t.Fatal(err)
			}
			test(t, h, r, func() net.Conn {
				c, err := net.Dial("tcp", addr.String())
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { c.Close() })
				_ = c.SetDeadline(time.Now().Add(time.Minute))
				if way != "TLS" {
					return c
				}
				secured := tls.Client(&lastRecord{Conn: c}, pair)
				if err := secured.Handshake(); err != nil {
					t.Fatal(err)
				}
				return secured
			})
		})
	}
}

// lastRecord keeps the end of what a client with TLS 1.3 has received.
type lastRecord struct {
	net.Conn
	end []byte
}

func (l *lastRecord) Read(b []byte) (int, error) {
	n, err := l.Conn.Read(b)
	l.end = append(l.end, b[:n]...)
	l.end = l.end[max(0, len(l.end)-24):]
	return n, err
}

// isCloseAlert reports whether that is an alert: two encrypted bytes, in a record of 19.
func (l *lastRecord) isCloseAlert() bool { return bytes.HasPrefix(l.end, []byte{23, 3, 3, 0, 19}) }

func expect(t *testing.T, c net.Conn, want []byte) {
	t.Helper()
	got := make([]byte, len(want))
	if n, err := io.ReadFull(c, got); err != nil || !bytes.Equal(got, want) {
		t.Fatalf("%d of %d bytes, %v; want all bytes unchanged", n, len(want), err)
	}
}

func TestClientInputAndOutput(t *testing.T) {
	forEachTransport(t, func(t *testing.T, h *host.Host, r *acceptingHandler, dial func() net.Conn) {
		c := dial()
		text := bytes.Repeat([]byte("0123456789abcdef"), 1<<18) // more than sockets hold, so both sides must take turns
		go c.Write(text)
		expect(t, c, text)
		_, _ = io.WriteString(c, "bye")
		expect(t, c, []byte("bye"))
		if rest, err := io.ReadAll(c); len(rest) > 0 || err != nil {
			t.Errorf("after the last word: %q, %v; want the end of the connection", rest, err)
		}
		if secured, ok := c.(*tls.Conn); ok && !secured.NetConn().(*lastRecord).isCloseAlert() {
			t.Error("the end of the connection looks like a cut")
		}
		client := <-r.clients
		<-client.closed
		h.Inspect(func() {
			if client.taken != 0 && client.taken != len("bye") { // the last write may be counted or not
				t.Errorf("%d bytes are said to be on their way, want 0 or 3", client.taken)
			}
			if client.maxChunkLen > 16<<10 {
				t.Errorf("the others had to wait for %d bytes at once, want at most %v", client.maxChunkLen, 16<<10)
			}
			r.full = true
		})
		expect(t, dial(), []byte("full"))
	})
}

func TestStalledClientCanBeClosed(t *testing.T) {
	forEachTransport(t, func(t *testing.T, h *host.Host, r *acceptingHandler, dial func() net.Conn) {
		dial()
		client := <-r.clients
		h.Enter()
		client.out = make([]byte, 64<<20)
		client.conn.Notify()
		h.Leave()
		h.Enter()
		client.conn.Cut()
		client.conn.Notify()
		h.Leave()
		<-client.closed
	})
}

// TestFinalOutput ends the node while there is output that no client has read yet.
func TestFinalOutput(t *testing.T) {
	forEachTransport(t, func(t *testing.T, h *host.Host, r *acceptingHandler, dial func() net.Conn) {
		text := bytes.Repeat([]byte("last"), 1000)
		greeted := func() (net.Conn, *echoClient) {
			c := dial()
			_, _ = io.WriteString(c, "first")
			expect(t, c, []byte("first"))
			return c, <-r.clients
		}
		parting, one := greeted()
		other, two := greeted()
		h.Enter()
		one.out, one.hasFinalOutput, two.out = text, true, text
		one.conn.Notify()
		two.conn.Notify()
		h.End(nil)
		h.Leave()
		if got, _ := io.ReadAll(parting); !bytes.Equal(got, text) {
			t.Errorf("%d of the last %d bytes have come, want all of them", len(got), len(text))
		}
		if got, _ := io.ReadAll(other); len(got) > 0 {
			t.Errorf("%d bytes have come to somebody else, want at most 0", len(got))
		}
	})
}

// TestDetach moves a connection to goroutines of its own in the middle of a conversation.
func TestDetach(t *testing.T) {
	forEachTransport(t, func(t *testing.T, h *host.Host, r *acceptingHandler, dial func() net.Conn) {
		c := dial()
		for _, text := range []string{"before", "move"} {
			_, _ = io.WriteString(c, text)
			expect(t, c, []byte(text))
		}
		client := <-r.clients
		h.Enter()
		s, moved := client.conn.(*transport.Stream)
		h.Leave()
		if !moved {
			t.Fatal("the connection has not moved")
		}
		_, _ = io.WriteString(s.Conn(), "direct")
		expect(t, c, []byte("direct"))
		_, _ = io.WriteString(c, "after")
		expect(t, c, []byte("after"))
	})
}

// fdKeepingNet is the system's network. It keeps copies of the descriptors, as a child process does that is just being started.
type fdKeepingNet struct {
	host.SystemNet
	copies []*os.File
}

func (k *fdKeepingNet) Listen(network, address string) (net.Listener, error) {
	ln, err := k.SystemNet.Listen(network, address)
	if err == nil {
		f, _ := ln.(*net.TCPListener).File()
		k.copies = append(k.copies, f)
	}
	return ln, err
}

// needListenerShutdown skips the test if the kernel shuts down only connected sockets, as that of macOS does.
func needListenerShutdown(t *testing.T) {
	t.Helper()
	k := &fdKeepingNet{}
	l, err := k.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = l.Close(), k.copies[0].Close() }()
	socket, err := net.FileConn(k.copies[0])
	if err == nil {
		err = socket.(*net.TCPConn).CloseRead()
		_ = socket.Close()
	}
	if err != nil {
		t.Skip("this system can't shut down a listener:", err)
	}
}

func TestEndFreesThePortAtOnce(t *testing.T) {
	needListenerShutdown(t)
	k := &fdKeepingNet{}
	address := "127.0.0.1:0"
	for range 2 {
		var s *transport.Server
		h, err := host.New(host.Config{Net: k, Log: host.LogConfig{Logger: slog.New(slog.DiscardHandler)}, Hooks: host.Hooks{Ended: func() { s.Close() }}})
		if err != nil {
			t.Fatal(err)
		}
		s = transport.New(h, &acceptingHandler{clients: make(chan *echoClient, 10)})
		name, port, _ := net.SplitHostPort(address)
		number, _ := strconv.ParseInt(port, 10, 64)
		h.Inspect(func() { err = s.Bind([]string{name}, transport.ListenPort{Port: number}) })
		if err != nil {
			t.Fatal(err)
		}
		h.Inspect(func() { address = s.Addr().String() })
		c, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		h.Kill()
	}
	for _, f := range k.copies {
		f.Close()
	}
}
