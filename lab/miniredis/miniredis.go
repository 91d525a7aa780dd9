// Package miniredis has the API of github.com/alicebob/miniredis/v2 on top of Redis Lab's node. Tests move here by a change of their import
// path. They then get the commands, replies and scripts of a whole Redis, and faults through [Miniredis.Lab]:
//
//	s := miniredis.RunT(t)
//	s.Set("cart:7", "tea")
//	client := redis.NewClient(&redis.Options{Addr: s.Addr()})
//	s.Lab().Answer("master", lab.Answer{To: "incr", Cut: true, Times: 1}) // INCR runs, and its reply is lost
//
// README.md lists what differs from miniredis.
package miniredis

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	"redislab/lab/backend/netfault"
	"redislab/lab/base/clock"
	"redislab/lab/miniredis/server"
	"redislab/lab/say"
	"redislab/node"
)

// Miniredis is a Redis server for a test. Its methods for data work on the database chosen with Select, even while the server does not run.
type Miniredis struct {
	sync.Mutex // while it is locked, the commands of clients wait

	Ctx       context.Context // ends with Close
	CtxCancel context.CancelFunc

	*database

	node    *node.Embedded
	direct  *node.Session // for the methods
	server  atomic.Pointer[server.Server]
	clocks  clocks
	backend atomic.Pointer[labBackend] // nil without a lab
	test    *labsTest                  // nil unless RunT has got a testing.TB
	paused  sync.Mutex                 // locked while the lab has paused the node

	mu        sync.Mutex // held to start and to close, and for the fields below
	network   *netfault.Fabric
	addr      string
	tls       *tls.Config
	passwords map[string]string // by user
}

// Tester is what RunT needs of a [testing.T].
type Tester interface {
	Fatalf(string, ...any)
	Cleanup(func())
	Logf(format string, args ...any)
}

// NewMiniRedis returns a server that does not run yet. Start it with Start, or by the first Dial.
func NewMiniRedis() *Miniredis {
	m := &Miniredis{passwords: map[string]string{}}
	m.clocks.start()
	m.Ctx, m.CtxCancel = context.WithCancel(context.Background())
	commands, err := sharedCommands()
	if err == nil {
		m.node, err = node.Embed(m.nodeConfig(), commands, m, m.clocks.tick)
	}
	if err != nil {
		panic(fmt.Errorf("miniredis: %w", err)) // nothing that the caller does can cause it
	}
	m.direct = m.node.Connect(nil, nil)
	m.database = m.DB(0)
	m.server.Store(server.New(m.node, &m.Mutex, &m.paused))
	return m
}

// Run starts a server on a free port of 127.0.0.1. The caller must close it.
func Run() (*Miniredis, error) { return RunTLS(nil) }

// RunTLS is Run for clients with TLS.
func RunTLS(cfg *tls.Config) (*Miniredis, error) {
	m := NewMiniRedis()
	return m, m.StartTLS(cfg)
}

// RunT starts a server, and closes it when the test ends. If t is a [testing.TB], the labs of [Miniredis.Lab] are
// tied to it, as lab.Lab.Bind describes.
func RunT(t Tester) *Miniredis {
	m, err := Run()
	if err != nil {
		t.Fatalf("%v", err)
	}
	if tb, ok := t.(testing.TB); ok {
		m.test = &labsTest{TB: tb}
	}
	t.Cleanup(m.endTest)
	return m
}

const anyPort = "127.0.0.1:0"

// Start listens on a free port of 127.0.0.1.
func (m *Miniredis) Start() error { return m.StartTLS(nil) }

// StartTLS is Start for clients with TLS.
func (m *Miniredis) StartTLS(cfg *tls.Config) error { return m.StartAddrTLS(anyPort, cfg) }

// StartAddr listens on a loopback address such as "127.0.0.1:6379". Without a host, it listens on 127.0.0.1.
func (m *Miniredis) StartAddr(addr string) error { return m.StartAddrTLS(addr, nil) }

// StartAddrTLS is StartAddr for clients with TLS.
func (m *Miniredis) StartAddrTLS(addr string, cfg *tls.Config) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.Server().Addr() != nil {
		return say.Errorf("miniredis: the server runs on %s already: call Close first", "miniredis：服务器已在 %s 上运行，请先调用 Close", m.addr)
	}
	if m.network == nil {
		m.network = netfault.New(clock.Wall{}, 1)
	}
	l, err := m.network.Node(nodeID).Listen("tcp", addr)
	if err != nil {
		return say.Errorf("miniredis: choose a free port on the loopback interface: %w", "miniredis：请选择回环接口上的空闲端口：%w", err)
	}
	if m.addr, m.tls = l.Addr().String(), cfg; cfg != nil {
		l = tls.NewListener(l, cfg)
	}
	m.reopen().Serve(l)
	return nil
}

// reopen returns the server, which is a new one after Close.
func (m *Miniredis) reopen() *server.Server {
	if m.Server().Closed() {
		m.server.Store(server.New(m.node, &m.Mutex, &m.paused))
	}
	if m.Ctx.Err() != nil {
		m.Ctx, m.CtxCancel = context.WithCancel(context.Background())
	}
	return m.Server()
}

// Restart starts a closed server again, on the same port and with the same data.
func (m *Miniredis) Restart() error {
	m.mu.Lock()
	addr, cfg := cmp.Or(m.addr, anyPort), m.tls
	m.mu.Unlock()
	return m.StartAddrTLS(addr, cfg)
}

// Close ends the server, its connections and its lab. The data stays.
func (m *Miniredis) Close() {
	if b := m.backend.Swap(nil); b != nil {
		b.closeLab()
	}
	m.mu.Lock()
	network := m.network
	m.network = nil
	m.CtxCancel()
	m.mu.Unlock()
	if m.Server().Close(); network != nil {
		_ = network.Close() // it never fails
	}
}

// Dial returns a connection in memory, which also works in a testing/synctest bubble. The server need not have been started.
func (m *Miniredis) Dial() (net.Conn, error) {
	m.mu.Lock()
	s := m.reopen()
	m.mu.Unlock()
	client, served := net.Pipe()
	s.ServeConn(served)
	return client, nil
}

// Addr returns the server's host:port, or "" if it has never listened.
func (m *Miniredis) Addr() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.addr
}

// Host returns the host of Addr.
func (m *Miniredis) Host() string {
	host, _, _ := net.SplitHostPort(m.Addr())
	return host
}

// Port returns the port of Addr.
func (m *Miniredis) Port() string {
	_, port, _ := net.SplitHostPort(m.Addr())
	return port
}

// Server returns the place for hooks and commands of your own. After a restart it is a new one, without them.
func (m *Miniredis) Server() *server.Server { return m.server.Load() }

// CommandCount returns how many commands clients and their scripts have sent since the start.
func (m *Miniredis) CommandCount() int { return m.Server().TotalCommands() }

// CurrentConnectionCount returns how many clients are connected now.
func (m *Miniredis) CurrentConnectionCount() int { return m.Server().ClientsLen() }

// TotalConnectionCount returns how many clients have connected since the start.
func (m *Miniredis) TotalConnectionCount() int { return m.Server().TotalConnections() }

// IsReadOnlyCommand reports whether a command only reads data.
func (m *Miniredis) IsReadOnlyCommand(cmd string) bool { return m.Server().IsReadOnlyCommand(cmd) }

// SetError makes msg the reply to every command, until it is called with "". It replaces the hook of [server.Server.SetPreHook].
func (m *Miniredis) SetError(msg string) {
	var hook server.Hook
	if msg != "" {
		hook = func(c *server.Peer, _ string, _ ...string) bool { c.WriteError(msg); return true }
	}
	m.Server().SetPreHook(hook)
}

// RequireAuth makes clients log in with a password, also those that are connected already. "" removes the password.
func (m *Miniredis) RequireAuth(pw string) { m.RequireUserAuth("default", pw) }

// RequireUserAuth adds a user who may do everything, or removes the user if pw is "". While there is a user, clients must log in.
func (m *Miniredis) RequireUserAuth(username, pw string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.passwords[username] = pw; pw == "" {
		delete(m.passwords, username)
		m.must("ACL", "SETUSER", username, "resetpass")
	} else {
		m.must("ACL", "SETUSER", username, "resetpass", ">"+pw, "on", "~*", "&*", "+@all")
	}
	if len(m.passwords) == 0 {
		m.must("ACL", "SETUSER", "default", "nopass")
	} else if m.passwords["default"] == "" {
		m.must("ACL", "SETUSER", "default", "resetpass")
	}
}

// Seed makes the choices of RANDOMKEY, SPOP and the like follow from a seed.
func (m *Miniredis) Seed(seed int) { m.node.Seed(uint64(seed)) }
