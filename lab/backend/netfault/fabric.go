package netfault

import (
	"context"
	"io"
	"iter"
	"maps"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/internal/sockets/census"
	"redislab/lab/internal/sockets/meter"
	"redislab/lab/view/rule"
)

// LabEnd is the end of the lab's own connections, which no rule affects.
const LabEnd = "lab"

// Fabric is the network of one lab: the rules in force, the owners of addresses, and the connections.
type Fabric struct {
	clock clock.Clock

	mu                sync.Mutex
	rules             []rule.Rule
	meters            map[rule.Rule]*meter.Meter // of rules
	baseLatencyRules  []rule.Rule                // see SetLatency
	machineRules      []rule.Rule                // see SetBandwidth and PowerOff; Heal leaves them
	links             map[linkKey]*link
	ownersByAddr      map[string]addrOwner  // by host:port: who listens there, or will
	dialClassByNode   map[string]rule.Class // by node: the class of everything that it dials, if the node has one
	nodesBySourceHost map[string]string     // by host: the node that dials from there
	dialSources       map[string]netip.Addr // by end: the address it dials from, if that is not the usual one
	dialled           map[string]string     // by host:port of a dialling socket: the end it belongs to
	reservedListeners map[string]net.Listener
	openListeners     map[string]net.Listener // those that a node or a proxy accepts from
	heldPorts         map[string]*heldPort    // ports of nodes that do not run
	openConns         map[*conn]struct{}
	unpaired          map[route]*conn // connections whose other end has not come to pair yet
	closed            bool
	ctx               context.Context // ends with Close, which also ends the dials that wait
	cancel            context.CancelFunc
	portCursor        int         // how far the search for free ports has got
	memory            *memNetwork // nil: loopback TCP
	remoteNetwork     Way         // the way to the nodes of proxies; nil when they are in this network
	goroutines        taskGroup
	clients           census.Table
	unusedAddrsByName sync.Map               // by name: a function that returns its UnusedAddr
	taps              atomic.Pointer[[]*tap] // the current taps; atomic because every read looks at them

	vacated  map[netip.AddrPort]io.Closer // addresses that nodes have given up, each with its black hole or nil; guarded by mu
	usesPool bool                         // a node has had an IP of the pool; guarded by mu

	powerMu           sync.Mutex // orders changes of power; taken before mu
	powerFollowers    []*Fabric  // see SharePower
	silentInUserSpace atomic.Bool
	clientSockets     clientSockets

	commonPortsMu sync.Mutex
	commonPorts   map[string]int // by group and by their number, see CommonPort

	randMu sync.Mutex // not mu, since flows draw numbers while they hold their own locks
	rand   *rand.Rand
}

type addrOwner struct {
	nodeID string
	class  rule.Class
}

// NewMemory returns a network without sockets, for time simulated by testing/synctest and for nodes that are to be kept apart. Its
// addresses look like those of the loopback interface. Nobody outside can connect to it, and nobody inside can reach anything else.
func NewMemory(c clock.Clock, seed uint64) *Fabric {
	f := New(c, seed)
	f.memory = &memNetwork{listeners: map[string]*memListener{}, lastDialPort: firstEphemeralPort}
	return f
}

// New returns a network of loopback TCP connections on the given clock. The seed decides which packets get lost.
func New(c clock.Clock, seed uint64) *Fabric {
	life, end := context.WithCancel(context.Background())
	f := &Fabric{
		clock: c, ctx: life, cancel: end, rand: rand.New(rand.NewPCG(seed, seed)), meters: map[rule.Rule]*meter.Meter{},
		links: map[linkKey]*link{}, ownersByAddr: map[string]addrOwner{}, nodesBySourceHost: map[string]string{},
		dialClassByNode: map[string]rule.Class{},
		dialSources:     map[string]netip.Addr{}, dialled: map[string]string{}, unpaired: map[route]*conn{},
		reservedListeners: map[string]net.Listener{}, heldPorts: map[string]*heldPort{}, openConns: map[*conn]struct{}{},
		vacated: map[netip.AddrPort]io.Closer{}, commonPorts: map[string]int{}, openListeners: map[string]net.Listener{},
	}
	f.setDialSource(RemoteEnd, remoteHost)
	return f
}

func (f *Fabric) random() float64 {
	f.randMu.Lock()
	defer f.randMu.Unlock()
	return f.rand.Float64()
}

// Apply adds a rule. It replaces an earlier rule of the same kind, between the same ends and for the same class.
func (f *Fabric) Apply(r rule.Rule) error {
	if err := r.Validate(); err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.endRules(r.Replaces)
	f.rules, f.meters[r] = append(f.rules, r), meter.At(f.openUnder(r))
	f.applyRulesTo(f.linksNear(r))
	return nil
}

// Heal ends all rules.
func (f *Fabric) Heal() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.endRules(func(rule.Rule) bool { return true })
	f.updateLinks()
}

// HealLink ends the rules that were set between exactly these two ends, in either order.
func (f *Fabric) HealLink(a, b string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.endRules(func(r rule.Rule) bool { return r.From == a && r.To == b || r.From == b && r.To == a })
	f.updateLinks()
}

// Rules returns the rules in force, oldest first.
func (f *Fabric) Rules() []rule.Rule {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.rules)
}

func (f *Fabric) updateLinks() { f.applyRulesTo(maps.Values(f.links)) }

// applyRulesTo gives links the effect of the rules in force. The caller holds f.mu.
func (f *Fabric) applyRulesTo(links iter.Seq[*link]) {
	f.clientSockets.around(func() {
		for l := range links {
			l.setEffect(f.effectOn(l.linkKey))
		}
	})
}

func (f *Fabric) effectOn(e linkKey) rule.Effect {
	return rule.EffectOf(slices.Concat(f.baseLatencyRules, f.machineRules, f.rules), e.from, e.to, e.class)
}

// SetLatency makes the healthy links of some classes between nodes take time, in each direction. That is not a fault: Heal leaves it, and Rules
// doesn't list it.
func (f *Fabric) SetLatency(d time.Duration, classes ...rule.Class) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.baseLatencyRules = nil
	for _, c := range classes {
		r := rule.Rule{Kind: rule.Delay, From: rule.AnyNode, To: rule.AnyNode, Class: c, Delay: d}
		f.baseLatencyRules = append(f.baseLatencyRules, r)
	}
	f.updateLinks()
}

// link returns one direction of a link. The lab's own links are never broken.
func (f *Fabric) link(from, to string, class rule.Class) *link {
	e := linkKey{from, to, class}
	if from == LabEnd || to == LabEnd {
		return newLink(e, rule.Effect{})
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	l := f.links[e]
	if l == nil {
		l = newLink(e, f.effectOn(e))
		f.links[e] = l
	}
	return l
}

// Register says that a node listens at an address, now or later. With class Bus, connections to the address are bus links. With AnyClass,
// their class depends on who dials.
func (f *Fabric) Register(id, addr string, class rule.Class) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ownersByAddr[addr] = addrOwner{id, class}
}

// RegisterDialer says that everything that a node dials is a link of the given class, as with a sentinel.
func (f *Fabric) RegisterDialer(id string, class rule.Class) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dialClassByNode[id] = class
}

// RegisterSource says that a node dials from a host address of its own.
func (f *Fabric) RegisterSource(id, host string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.nodesBySourceHost[host] = id
}

// classOf returns the class of a connection that from dials to an owner's address.
func (f *Fabric) classOf(o addrOwner, from string) rule.Class {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case rule.IsClient(from) || from == LabEnd:
		return rule.Client
	case f.dialClassByNode[from] != rule.AnyClass:
		return f.dialClassByNode[from]
	case o.class != rule.AnyClass:
		return o.class
	}
	return rule.Replication
}

func (f *Fabric) ownerOf(addr string) addrOwner {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.ownersByAddr[addr]
}

// How Linux dials: an unanswered SYN is sent again after 1 s, 2 s … six times, then the dial fails.
const (
	synRetryDelay  = time.Second
	maxSynAttempts = 7
	dialTimeout    = 127 * time.Second
)

type impatientKey struct{}

// WithoutWaiting returns a context in which a dial times out at once if it would hang, because its link is cut or nobody has the address.
// On a slow or lossy link, the dial takes no time. In memory, neither do the bytes that are sent in the same instant.
func WithoutWaiting(ctx context.Context) context.Context {
	return context.WithValue(ctx, impatientKey{}, true)
}

func isImpatient(ctx context.Context) bool { return ctx.Value(impatientKey{}) != nil }

// awaitHandshake waits until a dial gets through: while either direction is cut, and for the time that the handshake takes there and back.
func (f *Fabric) awaitHandshake(ctx context.Context, from, to string, class rule.Class) error {
	there, back := f.link(from, to, class), f.link(to, from, class)
	if there.isHealthy.Load() && back.isHealthy.Load() {
		return ctx.Err()
	}
	f.mu.Lock()
	f.countDial(there.linkKey)
	f.mu.Unlock()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(f.ctx, cancel)()
	gaveUp := make(chan struct{})
	t := f.clock.AfterFunc(dialTimeout, func() { close(gaveUp) })
	defer t.Stop()
	for {
		a, aChanged := there.state()
		b, bChanged := back.state()
		if !a.Cut && !b.Cut {
			err := f.simulateHandshake(ctx, a, b, f.beatOf(there, "dial").chance(f.clock.Now(), f.random))
			if f.ctx.Err() != nil {
				return net.ErrClosed
			}
			return err
		}
		if isImpatient(ctx) {
			return os.ErrDeadlineExceeded
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-gaveUp:
			return errTimedOut()
		case <-aChanged:
		case <-bChanged:
		}
	}
}

func (f *Fabric) simulateHandshake(ctx context.Context, there, back rule.Effect, chance func() float64) error {
	if isImpatient(ctx) {
		if max(there.Drop, back.Drop) >= 1 {
			return os.ErrDeadlineExceeded
		}
		return nil
	}
	wait := there.Delay + back.Delay
	if p := 1 - (1-there.Drop)*(1-back.Drop); p > 0 {
		again, lost := retransmitDelay(p, chance, synRetryDelay, dialTimeout, maxSynAttempts)
		wait += again
		if lost {
			if err := f.clock.Sleep(ctx, wait); err != nil {
				return err
			}
			return errTimedOut()
		}
	}
	return f.clock.Sleep(ctx, wait)
}

// Close ends the network, with its held ports and all connections. Call it after the nodes have ended.
func (f *Fabric) Close() error {
	f.cancel() // before the links work again: a dial that waits must not get through
	f.Heal()
	f.clientSockets.removeAll()
	f.mu.Lock()
	f.closed = true
	held, open := f.reservedListeners, f.openConns
	f.reservedListeners, f.openConns = map[string]net.Listener{}, map[*conn]struct{}{}
	for addr := range f.heldPorts {
		f.freeHeldPort(addr)
	}
	f.reopen(func(netip.AddrPort) bool { return true })
	f.mu.Unlock()
	for _, l := range held {
		_ = l.Close() // nobody knows of it
	}
	for c := range open {
		c.abort()
	}
	f.goroutines.Wait()
	return nil
}
