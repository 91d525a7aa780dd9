// Package server lets a test add commands to a [redislab/lab/miniredis.Miniredis], and see or replace those that it has. It stands for
// the package of this name in miniredis.
//
//	s.Server().Register("JSON.GET", func(c *server.Peer, cmd string, args []string) { c.WriteBulk(`{"id":7}`) })
package server

import (
	"bufio"
	"net"
	"strings"
	"sync"
	"sync/atomic"

	"redislab/lab/say"
	"redislab/node"
	"redislab/node/engine/command"
)

// Cmd carries out a registered command. cmd is its name in upper case.
type Cmd func(c *Peer, cmd string, args []string)

// Hook runs before a command. It returns true if it has replied, and the command is then not run.
type Hook func(*Peer, string, ...string) bool

// DisconnectHandler is a function that is told about the end of a connection.
type DisconnectHandler func(c *Peer)

// CmdOption describes a command for [Server.Register].
type CmdOption func(*registered)

// ReadOnlyOption makes [Server.IsReadOnlyCommand] true for the command.
func ReadOnlyOption() CmdOption { return func(r *registered) { r.isReadOnly = true } }

type registered struct {
	run        Cmd
	isReadOnly bool
}

// Server is what a Miniredis has from a start to its Close: connections, counters, the hook and registered commands.
type Server struct {
	node     *node.Embedded
	gates    []*sync.Mutex
	commands atomic.Int64
	running  sync.WaitGroup

	mu          sync.Mutex
	listener    net.Listener
	isClient    map[net.Conn]bool // the open connections; false for those of ServeOwn
	connections int
	hook        Hook
	byName      map[string]registered
	isClosed    bool
}

// New is for package miniredis. It returns a server for a node. Commands wait while one of the gates is locked.
func New(n *node.Embedded, gates ...*sync.Mutex) *Server {
	return &Server{node: n, gates: gates, isClient: map[net.Conn]bool{}, byName: map[string]registered{}}
}

// Serve accepts connections in the background until Close, which closes the listener.
func (s *Server) Serve(l net.Listener) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.listener = l
	s.running.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			s.ServeConn(conn)
		}
	})
}

// ServeConn serves a connection in the background.
func (s *Server) ServeConn(conn net.Conn) { s.serve(conn, true) }

// ServeOwn is for package miniredis. It serves a connection that is not counted and needs no password. It returns nil after Close.
func (s *Server) ServeOwn(conn net.Conn) *node.Session { return s.serve(conn, false) }

func (s *Server) serve(conn net.Conn, isClient bool) *node.Session {
	s.mu.Lock()
	if s.isClosed {
		s.mu.Unlock()
		conn.Close()
		return nil
	}
	peer := newPeer()
	var hook node.Hook
	if s.isClient[conn] = isClient; isClient {
		s.connections++
		hook = func(argv [][]byte, known bool) func(int, string) bool { return s.intercept(peer, argv, known) }
	}
	s.running.Add(1)
	s.mu.Unlock()

	peer.mu.Lock() // the first command may come before Connect returns
	session := s.node.Connect(conn, hook)
	peer.session = session
	peer.mu.Unlock()
	go func() {
		defer s.running.Done()
		if session != nil {
			session.Wait()
		}
		conn.Close()
		s.mu.Lock()
		delete(s.isClient, conn)
		s.mu.Unlock()
		peer.disconnect()
	}()
	return session
}

// intercept implements node.Hook.
func (s *Server) intercept(peer *Peer, argv [][]byte, known bool) func(proto int, clientName string) bool {
	name := strings.ToUpper(string(argv[0]))
	s.mu.Lock()
	hook, run := s.hook, s.byName[name].run
	s.mu.Unlock()
	if hook == nil && run == nil && s.gatesAreOpen() {
		if known {
			s.CountCommand()
		}
		return nil
	}
	args := make([]string, len(argv)-1)
	for i, arg := range argv[1:] {
		args[i] = string(arg)
	}
	return func(proto int, clientName string) bool {
		for _, gate := range s.gates {
			gate.Lock()
			//nolint:staticcheck // it only waits for the gate
			gate.Unlock()
		}
		peer.mu.Lock()
		if peer.Resp3, peer.ClientName = proto == 3, clientName; peer.out == nil {
			peer.out = bufio.NewWriter(peer.session)
		}
		peer.mu.Unlock()
		defer peer.endCommand()
		if hook != nil && hook(peer, name, args...) {
			return true
		}
		if known || run != nil {
			s.CountCommand()
		}
		if run != nil {
			run(peer, name, args)
		}
		return run != nil
	}
}

func (s *Server) gatesAreOpen() bool {
	for _, gate := range s.gates {
		if !gate.TryLock() {
			return false
		}
		gate.Unlock()
	}
	return true
}

// Close closes the listener and all connections, and waits until they have ended.
func (s *Server) Close() {
	s.mu.Lock()
	s.isClosed = true
	if s.listener != nil {
		s.listener.Close()
	}
	for conn := range s.isClient {
		s.running.Go(func() { conn.Close() }) // with TLS that may wait for the other side
	}
	s.listener = nil
	s.mu.Unlock()
	s.running.Wait()
}

// Closed reports whether Close has been called.
func (s *Server) Closed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.isClosed
}

// Addr returns the address of the listener, or nil if there is none.
func (s *Server) Addr() *net.TCPAddr {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.listener == nil {
		return nil
	}
	addr, _ := s.listener.Addr().(*net.TCPAddr)
	return addr
}

// Register adds a command. To replace one that the server has, use SetPreHook.
func (s *Server) Register(cmd string, f Cmd, options ...CmdOption) error {
	cmd = strings.ToUpper(cmd)
	r := registered{run: f}
	for _, o := range options {
		o(&r)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, taken := s.byName[cmd]; taken || s.node.Spec(cmd) != nil {
		return say.Errorf("command already registered: %s; to replace it, use SetPreHook", "命令已注册：%s；要替换它，请用 SetPreHook", cmd)
	}
	s.byName[cmd] = r
	return nil
}

// SetPreHook sets the function that sees each command of a client first. nil removes it.
func (s *Server) SetPreHook(h Hook) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hook = h
}

// IsRegisteredCommand reports whether the server has a command.
func (s *Server) IsRegisteredCommand(cmd string) bool {
	_, found := s.find(cmd)
	return found
}

// IsReadOnlyCommand reports whether the server has a command that only reads data.
func (s *Server) IsReadOnlyCommand(cmd string) bool {
	r, _ := s.find(cmd)
	return r.isReadOnly
}

func (s *Server) find(cmd string) (r registered, found bool) {
	if spec := s.node.Spec(cmd); spec != nil {
		return registered{isReadOnly: spec.Flags&command.ReadOnly != 0}, true
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	r, found = s.byName[strings.ToUpper(cmd)]
	return r, found
}

// CountCommand is for package miniredis. It adds one to TotalCommands.
func (s *Server) CountCommand() { s.commands.Add(1) }

// TotalCommands returns how many known commands clients and their scripts have sent, except for those that the hook has answered.
func (s *Server) TotalCommands() int { return int(s.commands.Load()) }

// TotalConnections returns how many clients have connected.
func (s *Server) TotalConnections() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.connections
}

// ClientsLen returns how many clients are connected now.
func (s *Server) ClientsLen() (count int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, isClient := range s.isClient {
		if isClient {
			count++
		}
	}
	return count
}
