package nodetest

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"redislab/node"
)

// world holds the servers of one case.
type world struct {
	t         testing.TB
	setups    Setups
	count     uint64
	servers   sync.Map // *server by name
	listeners sync.Map // *listener by address
}

// server is a machine with an address and a folder. It is the node.Net of its node.
type server struct {
	*world
	name, ip string
	config   node.Config
	node     *node.Node
	clients  sync.Map // *client by name
	log      buffer
	diskFull atomic.Bool
	held     *heldJobs // nil until the step "hold"
}

func (w *world) server(name string) *server {
	if s, ok := w.servers.Load(name); ok {
		return s.(*server)
	}
	w.count++
	s := &server{world: w, name: name, ip: fmt.Sprint("192.0.2.", w.count)}
	s.config = s.defaultConfig()
	s.config.Seed = w.count * 1000 // each start adds 1
	w.servers.Store(name, s)
	w.t.Cleanup(s.kill)
	return s
}

// resolve knows the names of the servers. With the prefix "slow-", the answer takes three seconds.
func (w *world) resolve(host string) (ip string, takes time.Duration, err error) {
	host, isSlow := strings.CutPrefix(host, "slow-")
	if isSlow {
		takes = 3 * time.Second
	}
	if s, ok := w.servers.Load(host); ok {
		return s.(*server).ip, takes, nil
	}
	_, err = netip.ParseAddr(host)
	return host, takes, err
}

func (s *server) Listen(_, address string) (net.Listener, error) {
	l := &listener{addr: tcpAddr(address), conns: make(chan net.Conn, 16)}
	l.open, l.close = context.WithCancel(s.t.Context())
	s.listeners.Store(address, l)
	return l, nil
}

func (s *server) Dial(_ context.Context, _, address string) (net.Conn, error) {
	return s.dial(s.ip, address)
}

func (w *world) dial(fromIP, address string) (net.Conn, error) {
	found, _ := w.listeners.Load(address)
	l, ok := found.(*listener)
	if !ok || l.open.Err() != nil {
		return nil, syscall.ECONNREFUSED
	}
	from := tcpAddr(fmt.Sprintf("%s:%d", fromIP, 50000+l.dials.Add(1)))
	near, far := net.Pipe()
	l.conns <- pipe{far, l.addr, from}
	return pipe{near, from, l.addr}, nil
}

func tcpAddr(address string) net.Addr {
	return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(address))
}

type listener struct {
	addr  net.Addr
	conns chan net.Conn
	dials atomic.Int32
	open  context.Context
	close func()
}

func (l *listener) Addr() net.Addr { return l.addr }

func (l *listener) Close() error {
	l.close()
	return nil
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.open.Done():
		return nil, net.ErrClosed
	}
}

type pipe struct {
	net.Conn
	local, remote net.Addr
}

func (p pipe) LocalAddr() net.Addr  { return p.local }
func (p pipe) RemoteAddr() net.Addr { return p.remote }

// Uplink and Occupy let a full sync send stand-in data, at 100 MB a second.
func (pipe) Uplink() (bandwidth int64, toNode bool) { return 100 << 20, true }
func (pipe) Occupy(size int64) time.Duration        { return time.Duration(size) * time.Second / (100 << 20) }

func (s *server) listen() {
	l, err := s.Listen("tcp", s.ip+":6379")
	must(s.t, err)
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			s.addClient("", conn)
		}
	}()
}

// client is a transcript's end of a connection.
type client struct {
	net.Conn
	arrived buffer
}

func (s *server) client(name string) *client {
	if c, ok := s.clients.Load(name); ok {
		return c.(*client)
	}
	s.running()
	from := "127.0.0.1"
	if name == "far" {
		from = "192.0.2.99"
	}
	conn, err := s.dial(from, s.ip+":6379")
	must(s.t, err)
	return s.addClient(name, conn)
}

func (s *server) addClient(name string, conn net.Conn) *client {
	c := &client{Conn: conn}
	s.clients.Store(name, c)
	go func() {
		if _, err := io.Copy(&c.arrived, conn); err == nil {
			c.arrived.println("+(closed)\r")
		}
	}()
	return c
}

func (c *client) send(data []byte) string {
	_ = c.SetWriteDeadline(time.Now().Add(time.Minute)) // read shows whether the connection has ended
	_, _ = c.Write(data)
	return c.read()
}

func (c *client) read() string {
	synctest.Wait()
	return cmp.Or(format(c.arrived.take()), nothing)
}

// buffer collects bytes from other goroutines.
type buffer struct {
	mu   sync.Mutex
	data []byte
}

func (b *buffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.data = append(b.data, p...)
	return len(p), nil
}

func (b *buffer) println(args ...any) { _, _ = fmt.Fprintln(b, args...) }

func (b *buffer) take() (data []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	data, b.data = b.data, nil
	return data
}
