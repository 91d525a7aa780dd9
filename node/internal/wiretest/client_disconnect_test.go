package wiretest

import (
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"redislab/node"
	"redislab/node/io/host"
)

// lateCloseNet is a network on which a node notices the end of a connection only when the test is over.
type lateCloseNet struct {
	host.SystemNet
	over <-chan struct{}
}

func (l *lateCloseNet) Listen(network, address string) (net.Listener, error) {
	ln, err := l.SystemNet.Listen(network, address)
	return lateCloseListener{ln, l.over}, err
}

type lateCloseListener struct {
	net.Listener
	over <-chan struct{}
}

func (l lateCloseListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return lateCloseConn{conn, l.over}, err
}

type lateCloseConn struct {
	net.Conn
	over <-chan struct{}
}

func (c lateCloseConn) Read(p []byte) (int, error) {
	size, err := c.Conn.Read(p)
	if err != nil {
		<-c.over
	}
	return size, err
}

// startNodeOnNet starts a node on a network, nil for the system's with the event loop.
func startNodeOnNet(t *testing.T, network node.Net, args ...string) *node.Node {
	n := startNodeOnPort(t, node.Config{
		Args: append([]string{"--bind", "127.0.0.1", "--port", "0", "--save", ""}, args...),
		Net:  network, WorkDir: t.TempDir(), AnyPort: true, NoSync: true, Logger: slog.New(slog.DiscardHandler),
	})
	t.Cleanup(n.Kill)
	return n
}

// A client is gone for everybody as soon as it has its last reply or sees its connection close.
func TestClientIsRemovedBeforeItSeesTheClose(t *testing.T) {
	large := strings.Repeat("x", 100_000)
	for _, c := range []struct {
		name, send string
		other      []any // another client's command
		last       string
	}{
		{name: "quit", send: "QUIT\r\n", last: "+OK\r\n"},
		{name: "quit after a large reply", send: "GET large\r\nQUIT\r\n", last: "$100000\r\n" + large + "\r\n+OK\r\n"},
		{name: "quit without a reply", send: "CLIENT REPLY OFF\r\nQUIT\r\n"},
		{name: "kills itself", send: "CLIENT KILL USER ann SKIPME no\r\n", last: ":1\r\n"},
		{name: "deletes its user", send: "ACL DELUSER ann\r\n", last: ":1\r\n"},
		{name: "protocol error", send: "*x\r\n", last: "-ERR Protocol error: invalid multibulk length\r\n"},
		{name: "HTTP", send: "POST / HTTP/1.1\r\n"},
		{name: "killed", other: []any{"CLIENT", "KILL", "USER", "ann"}},
		{name: "user deleted", other: []any{"ACL", "DELUSER", "ann"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, network := range []node.Net{nil, &lateCloseNet{over: t.Context().Done()}} {
				n := startNodeOnNet(t, network)
				other := testClient(t, n.Addr().String())
				mustDo(t, other, "SET", "large", large)
				for range 10 {
					mustDo(t, other, "ACL", "SETUSER", "ann", "on", "nopass", "+@all", "~*")
					conn := dialRaw(t, n)
					conn.send("AUTH ann x\r\n")
					conn.expect("+OK\r\n")
					if conn.send(c.send); c.other != nil {
						mustDo(t, other, c.other...)
					}
					if conn.expect(c.last); c.last == "" {
						conn.expectClosed()
					}
					if list := other.ClientList(t.Context()).Val(); strings.Count(list, "\n") != 1 {
						t.Fatalf("with network %T, CLIENT LIST has more than the client that asks:\n%s", network, list)
					}
					conn.expectClosed()
				}
			}
		})
	}
}

func TestKilledReplicationLinksAreGoneAtOnce(t *testing.T) {
	n := testNode(t)
	master, replica := testClient(t, n.Addr().String()), testClient(t, testNode(t).Addr().String())
	for kind, killer := range map[string]string{"replica": master.Options().Addr, "master": replica.Options().Addr} {
		mustDo(t, replica, "REPLICAOF", "NO", "ONE")
		replicaOf(t, replica, n.Addr().String())
		awaitInSync(t, master, replica)
		p := testClient(t, killer).Pipeline()
		p.Do(t.Context(), "CLIENT", "KILL", "TYPE", kind)
		list := p.Do(t.Context(), "CLIENT", "LIST", "TYPE", kind)
		if _, err := p.Exec(t.Context()); err != nil || list.Val() != "" {
			t.Errorf("after CLIENT KILL TYPE %s, CLIENT LIST = %q, %v; want no such client", kind, list.Val(), err)
		}
	}
}

// pipeNet is a network without buffers: a write lasts until the other side has read it.
type pipeNet struct {
	host.SystemNet
	conns chan net.Conn
}

func (p *pipeNet) Listen(string, string) (net.Listener, error) { return p, nil }
func (p *pipeNet) Addr() net.Addr                              { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)} }
func (p *pipeNet) Close() error                                { close(p.conns); return nil }

func (p *pipeNet) Accept() (net.Conn, error) {
	if conn, ok := <-p.conns; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

// A client that quits stays in CLIENT LIST while much of its output is unread. Afterwards nobody can kill it, so it has limited time.
func TestClientThatQuitsAndDoesNotRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &pipeNet{conns: make(chan net.Conn)}
		n := startNodeOnNet(t, network, "--protected-mode", "no", "--hz", "1")
		ours, theirs := net.Pipe()
		network.conns <- theirs
		listed := func() (count int) {
			synctest.Wait()
			parts(n).Host.Inspect(func() { count = len(parts(n).Clients.Connected()) })
			return count
		}
		conn := &rawConn{t: t, Conn: ours}
		conn.send("SETRANGE k 50000 x\r\nGET k\r\nQUIT\r\n")
		if got := listed(); got != 1 {
			t.Errorf("%d clients while the reply is unread, want 1", got)
		}
		if _, err := ours.Read(make([]byte, 1<<20)); err != nil || listed() != 0 {
			t.Errorf("%d clients when only the end of the reply is unread (%v), want 0", listed(), err)
		}
		<-time.After(time.Minute + time.Second)
		if size, err := ours.Read(make([]byte, 1)); err == nil {
			t.Errorf("read %d bytes after the timeout, want the end of the connection", size)
		}
	})
}
