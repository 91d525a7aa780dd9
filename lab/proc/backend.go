package proc

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
	"redislab/lab/base/clock"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	host "redislab/node/base/process"
	"redislab/node/base/product"
	"redislab/node/redis/version"
)

// Backend runs each node as a program of its own.
type Backend struct {
	name        string
	isRealRedis bool   // the program is real redis-server
	server      Server // which one, if real
	programPath string // its path; "" on another machine
	machine     Machine
	fabric      *netfault.Fabric
	canFault    bool // each process has a loopback address of its own, which faults need
	goroutines  sync.WaitGroup
	tailers     tailerGroup
	resolves    bool // the processes ask nameServer
	nameServer  nameServer

	mu                sync.Mutex
	closed            bool
	placedCount       int               // nodes placed so far, which gives the next one its loopback address
	innerAddrByPublic map[string]string // by public address: where the process listens
}

// Redis returns a backend of processes of a real server: Redis 6.2 or later, or Valkey. [FindServer] finds the program.
func Redis() (*Backend, error) {
	path, err := FindServer()
	if err != nil {
		return nil, err
	}
	return RedisAt(path)
}

// RedisAt is like Redis for the given redis-server or valkey-server.
func RedisAt(path string) (*Backend, error) { return newLocalBackend("proc-redis", path, true) }

// NodeAt returns a backend of processes that run the given program, which must be the lab's own node.
func NodeAt(path string) (*Backend, error) { return newLocalBackend("proc-node", path, false) }

func newLocalBackend(name, program string, real bool) (*Backend, error) {
	look := exec.LookPath
	if real {
		look = product.LookReal
	}
	path, err := look(program)
	if errors.Is(err, product.ErrNotReal) {
		err = notRealError(path)
	} else if err != nil && real {
		err = say.Errorf("%w; give the path of a redis-server or valkey-server program", "%w；请给出 redis-server 或 valkey-server 程序的路径", err)
	}
	if err == nil {
		path, err = filepath.Abs(path) // a node starts in its own folder
	}
	var server Server
	if err == nil && real {
		server, err = AskServer(context.Background(), path)
	}
	if err != nil {
		return nil, say.Errorf("backend %s: %w", "后端 %s：%w", name, err)
	}
	b := On(localMachine{path, newSpawner()}, name, real)
	b.canFault, b.programPath, b.server = netfault.HasHosts(), path, server
	b.resolves = real && systemAsksLab()
	return b, nil
}

// RedisOn is like On for a real server whose version is known.
func RedisOn(m Machine, name string, s Server) *Backend {
	b := On(m, name, true)
	b.server = s
	return b
}

// On returns a backend whose programs run on m, for example in containers. Closing the backend closes m. real says whether the programs
// are the real redis-server.
func On(m Machine, name string, real bool) *Backend {
	b := &Backend{
		name: name, isRealRedis: real, machine: m, fabric: netfault.New(clock.Wall{}, uint64(os.Getpid())), canFault: true, innerAddrByPublic: map[string]string{},
		tailers: tailerGroup{wake: make(chan struct{}, 1), latest: map[string]*fileTailer{}},
	}
	b.fabric.SetWay(m.Way())
	return b
}

// loopbackHost returns the loopback address for the process of the nth node.
func loopbackHost(n int) string { return fmt.Sprintf("127.0.%d.%d", 1+n/250, 1+n%250) }

// Name implements lab.Backend.
func (b *Backend) Name() string { return b.name }

// Capabilities implements lab.Backend.
func (b *Backend) Capabilities() backend.Capabilities {
	speaks := b.server.Version
	if !b.isRealRedis {
		speaks, _ = version.FromEnvironment(os.Getenv) // the start of a node reports a bad name
	}
	return backend.Capabilities{
		Faults: b.canFault, LosesReplies: b.canFault, OneWay: b.canFault, Delay: b.canFault, Pause: true, RealRedis: b.isRealRedis,
		Cluster: true, Record: b.canFault, Hosts: b.canFault, Events: !b.isRealRedis, Shell: host.HasShell(), Version: speaks, Server: b.server.Name,
		ChangesIPs: b.canFault && b.programPath != "", Resolves: b.resolves,
	}
}

// Faults implements lab.Backend.
func (b *Backend) Faults() backend.FaultPlane {
	if !b.canFault {
		return nil
	}
	return b.fabric
}

// SilencesMachines reports whether [lab.Node.PowerOff] works for nodes that have no unsynced data to lose.
func (b *Backend) SilencesMachines() bool { return b.canFault && b.programPath != "" }

// UnusedAddr returns the address for [lab.Lab.UnusedAddr].
func (b *Backend) UnusedAddr(name string) (string, error) { return b.fabric.UnusedAddr(name) }

// Clock implements lab.Backend. Processes use wall time.
func (b *Backend) Clock() clock.Clock { return clock.Wall{} }

// Place implements lab.Backend.
func (b *Backend) Place(_ context.Context, s backend.NodeSpec) (backend.Place, error) {
	var p backend.Place
	var err error
	if s.Cluster {
		p.Addr, p.Bus, err = b.fabric.ReserveWithBus(s.ID, s.Port)
	} else {
		p.Addr, err = b.fabric.Reserve(s.ID, s.Port)
	}
	if err != nil {
		return backend.Place{}, err
	}
	if !b.canFault {
		p.Directives = []backend.Directive{{Name: "bind", Value: "127.0.0.1"}}
		return p, nil
	}
	return b.behindProxy(s, p, "127.0.0.1")
}

// behindProxy completes the place of a process that listens on a loopback address that nobody else uses, and announces publicIP.
func (b *Backend) behindProxy(s backend.NodeSpec, p backend.Place, publicIP string) (backend.Place, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	own := loopbackHost(b.placedCount)
	b.placedCount++
	for _, public := range clientAndBusAddrs(p.Addr, p.Bus) {
		_, port, err := net.SplitHostPort(public)
		if err != nil {
			return backend.Place{}, err
		}
		b.innerAddrByPublic[public] = net.JoinHostPort(own, port)
	}
	b.fabric.RegisterSource(s.ID, own)
	p.Announce, p.Directives = publicIP, b.bindDirectives(own)
	return p, nil
}

// bindDirectives returns the directives that make a process listen on ip and dial from it.
func (b *Backend) bindDirectives(ip string) []backend.Directive {
	if !b.server.Version.Offers(version.Redis70) { // older servers dial from the address of bind
		return []backend.Directive{lab.Set("bind", ip)}
	}
	return []backend.Directive{lab.Set("bind", ip), lab.Set("bind-source-addr", ip)}
}

// clientAndBusAddrs returns a node's address and, if it has one, the address of its bus.
func clientAndBusAddrs(addr, bus string) []string {
	if bus == "" {
		return []string{addr}
	}
	return []string{addr, bus}
}

// Dial implements lab.Backend.
func (b *Backend) Dial(ctx context.Context, from, addr string) (net.Conn, error) {
	if from == netfault.LabEnd {
		return b.fabric.DialNode(ctx, b.innerAddr(addr))
	}
	return b.fabric.Dial(ctx, from, addr)
}

// Listen implements backend.Listener.
func (b *Backend) Listen(id string) (net.Listener, error) { return b.fabric.Serve(id) }

// innerAddr returns the address on which the process behind a public address listens.
func (b *Backend) innerAddr(public string) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return cmp.Or(b.innerAddrByPublic[public], public)
}

// Launch implements lab.Backend.
func (b *Backend) Launch(ctx context.Context, spec backend.LaunchSpec) (backend.Instance, error) {
	b.mu.Lock()
	closed := b.closed
	b.mu.Unlock()
	if closed {
		return nil, lab.ErrClosed
	}
	if b.resolves && spec.Resolve != nil {
		if err := b.nameServer.start(NameServerIP+":53", spec.Resolve); err != nil {
			return nil, err
		}
	}
	if !b.canFault {
		for _, public := range clientAndBusAddrs(spec.Addr, spec.Bus) {
			b.fabric.Release(public) // the process listens there itself
		}
	}
	if spec.Role == view.SentinelRole {
		b.fabric.RegisterDialer(spec.ID, rule.Sentinel)
	}
	file, parse := eventsFile(spec), parseNodeEvent
	if b.isRealRedis {
		var log view.LogReader
		file, parse = spec.LogFile, func(line string) (view.Observation, bool) { return log.Parse(line, time.Now()) }
	}
	from := fileSize(file)
	if spec.Adopts { // the program has already begun to write
		from = min(from, b.tailers.lastOffset(file))
	}
	b.fabric.PowerOn(spec.ID)
	program, err := b.machine.Start(ctx, spec)
	if err != nil {
		return nil, err
	}
	p := &process{Program: program, done: make(chan struct{})}
	proxies, err := b.openProxies(ctx, p, spec)
	if err != nil {
		killed := program.Kill()
		if killed == nil {
			<-p.Ended()
		}
		return nil, errors.Join(err, killed)
	}
	b.tailers.add(file, from, fileTailer{programEnded: p.Ended(), parse: parse, onEvent: spec.Observe})
	b.goroutines.Go(func() {
		<-p.Ended()
		b.tailers.readNow()
		for _, proxy := range proxies {
			_ = proxy.Close() // its port is free afterwards, even after an error
		}
		close(p.done)
	})
	return p, nil
}

// openProxies makes the node's public addresses lead to the process as soon as that answers, so that clients see it
// load its data. It returns when the data is loaded.
func (b *Backend) openProxies(ctx context.Context, p *process, spec backend.LaunchSpec) ([]*netfault.Proxy, error) {
	var proxies []*netfault.Proxy
	reached, err := b.awaitPhase(ctx, p, spec, loading)
	if err == nil && b.canFault {
		proxies, err = b.forward(spec)
	}
	if err == nil && reached == loading {
		_, err = b.awaitPhase(ctx, p, spec, serving)
	}
	if err != nil {
		for _, opened := range proxies {
			_ = opened.Close() // its port is free afterwards, even after an error
		}
		return nil, err
	}
	return proxies, nil
}

// forward returns the proxies that it has opened, also after an error.
func (b *Backend) forward(spec backend.LaunchSpec) (proxies []*netfault.Proxy, err error) {
	for _, public := range clientAndBusAddrs(spec.Addr, spec.Bus) {
		var loses func(command string) bool
		if public == spec.Addr && spec.TLS == nil && spec.Answer != nil {
			loses = func(command string) bool { return spec.Answer("", command, nil).Cut }
		}
		proxy, err := b.fabric.ForwardLosingReplies(spec.ID, public, b.innerAddr(public), loses)
		if err != nil {
			return proxies, err
		}
		proxies = append(proxies, proxy)
	}
	return proxies, nil
}

// startPhase is how far a server's start has got.
type startPhase int

const (
	unreachable startPhase = iota
	loading
	serving
)

const acceptPollInterval = 3 * time.Millisecond

// awaitPhase waits until the node has reached at least a phase, and returns the one it has. A frozen node counts as
// serving.
func (b *Backend) awaitPhase(ctx context.Context, p *process, s backend.LaunchSpec, want startPhase) (startPhase, error) {
	addr := b.innerAddr(s.Addr)
	t := time.NewTimer(0)
	defer t.Stop()
	slow := time.NewTicker(time.Second)
	defer slow.Stop()
	for {
		reached := b.ping(ctx, addr, s.TLS)
		if reached >= want {
			return reached, nil
		}
		t.Reset(acceptPollInterval)
		select {
		case <-p.Ended():
			exit := cmp.Or(p.Program.Err(), say.Errorf("exit status 0", "退出状态 0"))
			return reached, say.Errorf("the node's program ended at once: %w", "节点的程序一启动就退出了：%w", exit)
		case <-ctx.Done():
			return reached, say.Errorf("the node's program does not answer on %s: %w", "节点的程序在 %s 上没有响应：%w", addr, ctx.Err())
		case <-slow.C:
			if f, ok := p.Program.(freezable); ok && f.IsFrozen(ctx) {
				return serving, nil
			}
		case <-t.C:
		}
	}
}

// ping returns a node's phase. Any answer but LOADING counts as serving: the node may want a password, or be a replica
// that has lost its master and serves no stale data.
func (b *Backend) ping(ctx context.Context, addr string, secured *tls.Config) startPhase {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	c, err := b.fabric.DialNode(ctx, addr)
	if err != nil {
		return unreachable
	}
	defer c.Close()
	if secured != nil {
		c = tls.Client(c, secured)
	}
	deadline, _ := ctx.Deadline()
	if c.SetDeadline(deadline) != nil {
		return unreachable
	}
	if _, err := c.Write([]byte("PING\r\n")); err != nil {
		return unreachable
	}
	buf := make([]byte, 64)
	n, err := c.Read(buf)
	switch {
	case err != nil || n < 5:
		return unreachable
	case string(buf[:5]) == "-LOAD":
		return loading
	}
	return serving
}

// Close implements lab.Backend.
func (b *Backend) Close() error {
	b.mu.Lock()
	if b.closed {
		b.mu.Unlock()
		return nil
	}
	b.closed = true
	b.mu.Unlock()
	b.nameServer.close()
	b.goroutines.Wait()
	b.tailers.goroutines.Wait()
	return errors.Join(b.fabric.Close(), b.machine.Close())
}
