package miniredis

import (
	"context"
	"fmt"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
	"redislab/lab/base/clock"
	"redislab/lab/say"
	"redislab/node"
)

// nodeID is the name of the server in its lab.
const nodeID = "node-1"

// Lab returns a lab whose only node is this server, "node-1" or "master". Its faults also affect clients that are connected already:
//
//	s.Lab().Cut("client", "master")
//
// The server must listen, or Lab panics. Close closes the lab, and after Restart there is a new one. If the lab kills the node, the data is
// lost; if it stops the node, the data stays.
func (m *Miniredis) Lab() *lab.Lab {
	m.mu.Lock()
	if m.backend.Load() == nil && m.Server().Addr() != nil {
		b := &labBackend{m: m, network: m.network, addr: m.addr}
		b.lab = sync.OnceValues(b.startLab)
		m.backend.Store(b)
	}
	b := m.backend.Load()
	m.mu.Unlock()
	if b == nil {
		panic(say.Errorf("miniredis: Lab needs a server that listens: call Start or Restart first", "miniredis：Lab 需要正在监听的服务器，请先调用 Start 或 Restart"))
	}
	l, err := b.lab()
	if err != nil {
		panic(err)
	}
	return l
}

// nodeConfig connects the node to the lab, as soon as there is one.
func (m *Miniredis) nodeConfig() node.Config {
	launched := func() *backend.LaunchSpec {
		if b := m.backend.Load(); b != nil {
			return b.spec.Load()
		}
		return nil
	}
	return node.Config{
		Trouble: func(client, command string, hasKey func(string) bool) node.Trouble {
			var a backend.Answer
			if spec := launched(); spec != nil {
				a = spec.Answer(client, command, hasKey)
			}
			return node.Trouble{Error: a.Error, Cut: a.Cut, Late: a.Late}
		},
		Own: func(command string) func([]string) any {
			if spec := launched(); spec != nil {
				return spec.Own(command)
			}
			return nil
		},
		Crashed: func(c *node.Crash) { panic(c) }, // there is no log that could show it
	}
}

// labBackend is a lab.Backend with a server that runs already. That saves tests without faults the time for a lab's folder and files.
type labBackend struct {
	m         *Miniredis
	network   *netfault.Fabric
	addr      string
	lab       func() (*lab.Lab, error)
	spec      atomic.Pointer[backend.LaunchSpec]
	isClosing atomic.Bool // the server's Close is under way
}

func (b *labBackend) startLab() (*lab.Lab, error) {
	l, err := lab.Start(context.Background(), lab.Single(), b)
	if err == nil && b.m.test != nil {
		l.Bind(b.m.test)
	}
	return l, err
}

func (b *labBackend) closeLab() {
	b.isClosing.Store(true)
	l, err := b.lab()
	if err != nil {
		return
	}
	if err := l.Close(); err != nil { // such as the slips of a strict lab without a test
		_, _ = fmt.Fprintln(os.Stderr, "redislab: warning:", err)
	}
}

func (b *labBackend) Name() string               { return "miniredis" }
func (b *labBackend) Faults() backend.FaultPlane { return b.network }
func (b *labBackend) Clock() clock.Clock         { return clock.Wall{} }
func (b *labBackend) Advance(d time.Duration)    { b.m.FastForward(d) }

func (b *labBackend) Capabilities() backend.Capabilities {
	return backend.Capabilities{Faults: true, OneWay: true, Delay: true, Pause: true, Events: true, Answers: true}
}

// Close closes the server too.
func (b *labBackend) Close() error {
	if b.m.backend.CompareAndSwap(b, nil) {
		b.m.Close()
	}
	return nil
}

func (b *labBackend) Place(_ context.Context, s backend.NodeSpec) (backend.Place, error) {
	if s.ID != nodeID {
		return backend.Place{}, say.Errorf("a lab from miniredis has one node; for more, use inproc.Run: %w", "miniredis 的实验环境只有一个节点；需要更多节点请用 inproc.Run：%w", lab.ErrUnsupported)
	}
	return backend.Place{Addr: b.addr}, nil
}

// Dial gives the lab itself connections that need neither a password nor TLS, and that are not counted.
func (b *labBackend) Dial(ctx context.Context, from, addr string) (net.Conn, error) {
	if from == netfault.LabEnd && addr == b.addr {
		if client, served := net.Pipe(); b.m.Server().ServeOwn(served) != nil {
			return client, nil
		}
	}
	return b.network.Dial(ctx, from, addr)
}

func (b *labBackend) Launch(_ context.Context, spec backend.LaunchSpec) (backend.Instance, error) {
	if b.m.Server().Closed() {
		if err := b.m.Restart(); err != nil {
			return nil, err
		}
	}
	b.spec.Store(&spec)
	return &instance{backend: b, done: make(chan struct{})}, nil
}

// instance is the server from a start by the lab to its end. The lab calls only one of the methods that change it at a time.
type instance struct {
	backend  *labBackend
	done     chan struct{}
	isPaused bool
}

func (i *instance) PID() int              { return os.Getpid() }
func (i *instance) Done() <-chan struct{} { return i.done }
func (i *instance) Err() error            { return nil }

func (i *instance) Pause() error {
	i.backend.m.paused.Lock()
	i.isPaused = true
	return nil
}

func (i *instance) Resume() error {
	if i.isPaused {
		i.isPaused = false
		i.backend.m.paused.Unlock()
	}
	return nil
}

func (i *instance) Stop(context.Context) error {
	i.backend.m.Server().Close()
	close(i.done)
	return i.Resume()
}

func (i *instance) Kill() error {
	err := i.Stop(context.Background())
	if m := i.backend.m; !i.backend.isClosing.Load() {
		m.FlushAll()
		m.must("SCRIPT", "FLUSH")
	}
	return err
}
