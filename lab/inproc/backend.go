package inproc

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
	"redislab/lab/base/clock"
	"redislab/lab/explore"
	"redislab/lab/internal/nodes/decoy"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node"
	"redislab/node/base/process"
	"redislab/node/engine/persist"
	"redislab/node/redis/version"
)

// Backend runs nodes in this process.
type Backend struct {
	clock           clock.Clock
	fabric          *netfault.Fabric
	shortcut        *netfault.Shortcut // nil except in process time
	isSimulated     bool
	isStaggered     bool  // no two timers of its nodes are due at the same instant
	maxNewNodes     int   // see MaxNewNodes
	memoryLimit     int64 // bytes of memory that a node may use, see Apart; 0 without it
	scriptSemaphore chan struct{}
	memoryBudget    *Budget
	seed            uint64
	exploreRun      *explore.Run // what plays a schedule here; nil outside of Explore and Replay
	heldPorts       *heldPorts   // nil outside of a simulated test
	keyTimeOffset   atomic.Int64 // how much older the keys are than the clock says
	holding         simtime.Mutex

	mu       sync.Mutex
	launches *launchHistory // nil until the first launch
}

// Option adjusts a backend.
type Option func(*Backend)

// Seed makes everything random in nodes and network repeatable. Without it, Sim is repeatable anyway and New is not.
func Seed(seed uint64) Option { return func(b *Backend) { b.seed = seed } }

// Apart is for users who may use the lab but nothing else on the machine. It puts the nodes of a backend of [New] into a network in
// memory: nobody outside can connect to them, and they can connect to nobody outside. It also limits them by [node.Bounds] to their own
// folders and the given number of bytes of memory each.
func Apart(memory int64) Option { return func(b *Backend) { b.memoryLimit = memory } }

// Turns makes several backends of a process share a limit for scripts that take long. The channel has room for as many as may run at a
// time, and the others wait. It only has an effect together with [Apart].
func Turns(turns chan struct{}) Option { return func(b *Backend) { b.scriptSemaphore = turns } }

// MaxNewNodes limits how many nodes from the command new-node a lab may have at a time. 0 means no limit.
func MaxNewNodes(count int) Option { return func(b *Backend) { b.maxNewNodes = count } }

// HasRoomAfter reports whether a lab with that many nodes from the command new-node may have another one.
func (b *Backend) HasRoomAfter(newNodes int) bool {
	return b.maxNewNodes == 0 || newNodes < b.maxNewNodes
}

// Recording makes a backend of [New] report its clients and their commands to a run in real time, see [explore.ProgramPlayer].
func Recording(run *explore.Run) Option { return func(b *Backend) { b.exploreRun = run } }

// diskToMemoryRatio says how much a node may write to its folder, as a multiple of its memory.
const diskToMemoryRatio = 8

// New returns a backend on loopback TCP, with a clock that the lab controls.
func New(opts ...Option) *Backend {
	b := &Backend{clock: clock.NewControlled()}
	for _, o := range opts {
		o(b)
	}
	network := netfault.New
	if b.memoryLimit > 0 {
		network = netfault.NewMemory
	}
	b.fabric = network(b.clock, cmp.Or(b.seed, uint64(os.Getpid())))
	return b
}

// Sim returns a backend for simulated time. Make the backend, and everything that uses it, inside one testing/synctest bubble.
func Sim(opts ...Option) *Backend {
	b := &Backend{clock: clock.Wall{}, isSimulated: true, seed: 1}
	for _, o := range opts {
		o(b)
	}
	b.fabric = netfault.NewMemory(b.clock, b.seed)
	ports := decoy.Current()
	if ports != nil {
		b.heldPorts = &heldPorts{ports: ports, byGroup: map[string]int{}}
	}
	return b
}

// Name implements lab.Backend.
func (b *Backend) Name() string {
	if b.isSimulated {
		return "inproc-sim"
	}
	return "inproc"
}

// hasShell looks only once, since the lab asks for the capabilities at every dial.
var hasShell = sync.OnceValue(process.HasShell)

// Capabilities implements lab.Backend.
func (b *Backend) Capabilities() backend.Capabilities {
	speaks, _ := version.FromEnvironment(os.Getenv) // the start of a node reports a bad name
	inMemory := b.isSimulated && b.shortcut == nil || b.memoryLimit > 0
	hosts := inMemory || netfault.HasHosts()
	return backend.Capabilities{
		Faults: true, OneWay: true, Delay: true, Pause: true, Events: true, Cluster: true, Record: true, SimulatedTime: b.isSimulated, ClockControl: !b.isSimulated,
		Shell: b.memoryLimit == 0 && hasShell(), Ages: true, Resolves: true, Answers: true, OwnPorts: inMemory,
		Hosts: hosts, ChangesIPs: hosts, DataSets: true, PowersOff: true, Confined: b.memoryLimit > 0, Version: speaks,
	}
}

// Place implements lab.Backend.
func (b *Backend) Place(_ context.Context, s backend.NodeSpec) (backend.Place, error) {
	p := backend.Place{Directives: []backend.Directive{{Name: "bind", Value: "127.0.0.1"}}}
	reserve := func(port int) (err error) {
		if s.Cluster {
			p.Addr, p.Bus, err = b.fabric.ReserveWithBus(s.ID, port)
		} else {
			p.Addr, err = b.fabric.Reserve(s.ID, port)
		}
		return err
	}
	var err error
	if s.Port != 0 || b.heldPorts == nil {
		err = reserve(s.Port)
	} else {
		err = b.heldPorts.take("", reserve)
	}
	return p, err
}

// Dial implements lab.Backend.
func (b *Backend) Dial(ctx context.Context, from, addr string) (net.Conn, error) {
	if b.exploreRun != nil {
		return b.exploreRun.Dial(ctx, from, addr, b.dial)
	}
	return b.dial(ctx, from, addr)
}

func (b *Backend) dial(ctx context.Context, from, addr string) (net.Conn, error) {
	if b.shortcut == nil {
		return b.fabric.Dial(ctx, from, addr)
	}
	conn, err := b.shortcut.As(from).Dial(ctx, "tcp", addr)
	if err != nil && rule.IsClient(from) {
		_ = b.clock.Sleep(ctx, failedDialTime) // the dial has failed in any case
	}
	return conn, err
}

// Listen implements backend.Listener.
func (b *Backend) Listen(id string) (net.Listener, error) {
	if b.heldPorts == nil {
		return b.fabric.Serve(id)
	}
	var addr string
	err := b.heldPorts.take("", func(port int) (err error) {
		addr, err = b.fabric.Reserve(id, port)
		return err
	})
	if err != nil {
		return nil, err
	}
	return b.fabric.Node(id).Listen("tcp", addr)
}

// Faults implements lab.Backend.
func (b *Backend) Faults() backend.FaultPlane { return b.fabric }

// Clock implements lab.Backend.
func (b *Backend) Clock() clock.Clock { return b.clock }

// Advance implements backend.Advancer. It adds a millisecond because a key lives until its last millisecond is over.
func (b *Backend) Advance(d time.Duration) { b.keyTimeOffset.Add(int64(d + time.Millisecond)) }

// Close implements lab.Backend.
func (b *Backend) Close() error {
	if b.memoryBudget != nil {
		b.memoryBudget.release(b)
	}
	return b.fabric.Close()
}

// Launch implements lab.Backend.
func (b *Backend) Launch(ctx context.Context, spec backend.LaunchSpec) (backend.Instance, error) {
	args := []string{spec.ConfigFile}
	if spec.Role == view.SentinelRole {
		args = append(args, "--sentinel")
		if spec.ByName { // no program is started here that could have a name; the argument has the same effect, in any place
			args = node.SentinelArgs([]string{"--sentinel", spec.ConfigFile})
		}
		b.fabric.RegisterDialer(spec.ID, rule.Sentinel)
	}
	var bounds *node.Bounds
	if b.memoryLimit > 0 {
		bounds = &node.Bounds{Memory: b.memoryLimit, Disk: diskToMemoryRatio * b.memoryLimit, Turns: b.scriptSemaphore}
		if b.memoryBudget != nil {
			if err := b.memoryBudget.reserveForNode(b, spec.ID); err != nil {
				return nil, err
			}
			bounds.Shared = budgetAccount{b, spec.ID}
		}
	}
	cfg := node.Config{
		Args:   append(args, keepingDaemonize(spec.Options)...),
		Bounds: bounds, Net: b.fabric.Node(spec.ID), Clock: nodeClock{b.clock}, Seed: b.nodeSeed(spec),
		WorkDir: spec.Dir, NoSync: true, ClusterAtOnce: spec.Fresh, SentinelAge: spec.Age, SentinelTried: spec.Tried, Observe: func(e node.Event) {
			spec.Observe(view.Observation{At: e.At, Kind: e.Kind, Fields: e.Fields})
		},
		Ahead: func() time.Duration { return time.Duration(b.keyTimeOffset.Load()) },
		Trouble: func(client, command string, hasKey func(string) bool) node.Trouble {
			a := spec.Answer(client, command, hasKey)
			return node.Trouble{Error: a.Error, Cut: a.Cut, Late: a.Late}
		},
		Own: spec.Own, Resolve: spec.Resolve, Image: (*node.Image)(spec.Image),
	}
	cfg.Seed = seedAfter(spec.Image, cfg.Seed)
	disk := persist.NewPageCache(b.clock.Now)
	cfg.Files, cfg.StandIn = disk, true
	b.fabric.PowerOn(spec.ID)
	if spec.Disk != nil {
		cfg.Disk = func() node.DiskTrouble { return node.DiskTrouble(spec.Disk()) }
	}
	if spec.DiskMet != nil {
		cfg.DiskMet = func(t node.DiskTrouble) { spec.DiskMet(backend.DiskFault(t)) }
	}
	b.instrumentNode(spec.ID, &cfg)
	n, err := node.Start(ctx, cfg)
	if err != nil {
		return nil, fmt.Errorf("in this process: %w", err)
	}
	if b.exploreRun != nil && spec.Fresh {
		b.exploreRun.Started()
	}
	return &instance{node: n, id: spec.ID, fabric: b.fabric, disk: disk, seed: cfg.Seed}, nil
}

// nodeClock adapts the lab's clock to the interface that nodes need.
type nodeClock struct{ clock clock.Clock }

func (c nodeClock) Now() time.Time { return c.clock.Now() }

func (c nodeClock) AfterFunc(d time.Duration, f func()) node.Timer { return c.clock.AfterFunc(d, f) }

// instance is one life of a node.
type instance struct {
	node   *node.Node
	id     string
	fabric *netfault.Fabric
	disk   *persist.PageCache
	seed   uint64
}

func (i *instance) PID() int { return os.Getpid() }

func (i *instance) Done() <-chan struct{} { return i.node.Done() }

func (i *instance) Err() error { return i.node.Err() }

func (i *instance) Kill() error { i.node.Kill(); return nil }

func (i *instance) Pause() error { i.node.Pause(); return nil }

func (i *instance) Resume() error { i.node.Resume(); return nil }

func (i *instance) Stop(ctx context.Context) error { return i.node.Stop(ctx) }

// keepingDaemonize drops the option that keeps a server in the foreground. A node in this process stays there anyway,
// and CONFIG REWRITE would copy the option into its file.
func keepingDaemonize(options []string) []string {
	i := slices.Index(options, "--daemonize")
	if i < 0 || i+1 == len(options) || options[i+1] != "no" {
		return options
	}
	return slices.Concat(options[:i], options[i+2:])
}
