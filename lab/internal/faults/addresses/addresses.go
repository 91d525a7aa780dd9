// Package addresses gives nodes their addresses, moves them to others, and remembers which they have given up.
package addresses

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
	"redislab/lab/internal/nodes/eventlog"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Lease is the address of one node. It changes only while the node is down.
type Lease struct {
	spec    backend.NodeSpec
	first   string
	wasUsed atomic.Bool
	place   atomic.Pointer[backend.Place]
}

// Place returns the present address.
func (l *Lease) Place() backend.Place { return *l.place.Load() }

// First returns the address with which the node began.
func (l *Lease) First() string { return l.first }

// MarkUsed records that the node has been started at its present address.
func (l *Lease) MarkUsed() { l.wasUsed.Store(true) }

// WasUsed reports whether the node has been started at its present address.
func (l *Lease) WasUsed() bool { return l.wasUsed.Load() }

// Book keeps the addresses of one lab.
type Book struct {
	backend backend.Backend
	leases  func() []*Lease
	publish eventlog.PublishFunc

	changeMu sync.Mutex   // held while an address is chosen and taken
	usedIPs  atomic.Int64 // how many IPs of the pool have been handed out

	mu      sync.Mutex
	givenUp []formerAddr // oldest first; without those that a node has had since
}

// formerAddr is an address that a node has given up.
type formerAddr struct {
	NodeID string `json:"node"`
	Addr   string `json:"addr"`
}

// New returns an empty book. leases returns those of the nodes that are in the lab now.
func New(b backend.Backend, leases func() []*Lease, publish eventlog.PublishFunc) *Book {
	return &Book{backend: b, leases: leases, publish: publish}
}

// CheckMovable returns an error if the backend can't change addresses.
func (b *Book) CheckMovable() error {
	if _, ok := b.backend.(backend.IPChanger); ok && b.backend.Capabilities().ChangesIPs {
		return nil
	}
	return backend.Lacks(b.backend, backend.CanChangeIP)
}

// Lease finds the first address of a node.
func (b *Book) Lease(ctx context.Context, s backend.NodeSpec) (_ *Lease, err error) {
	var place backend.Place
	if s.HasOwnIP() {
		b.changeMu.Lock()
		defer b.changeMu.Unlock()
		place, err = b.reserve(s, net.JoinHostPort(b.nextFreeIP(), "0"))
	} else {
		place, err = b.backend.Place(ctx, s)
	}
	if err != nil {
		return nil, errNoAddress(s, err)
	}
	l := &Lease{spec: s, first: place.Addr}
	l.place.Store(&place)
	return l, nil
}

func errNoAddress(s backend.NodeSpec, err error) error {
	return say.Errorf("node %s: %w", "%s：%w", s.ID, err)
}

// reserve reserves an address for a node. One with an IP of its own gets the usual port of its kind instead of the port in addr.
func (b *Book) reserve(s backend.NodeSpec, addr string) (backend.Place, error) {
	if err := b.CheckMovable(); err != nil {
		return backend.Place{}, err
	}
	at, err := netip.ParseAddrPort(addr)
	if err != nil {
		return backend.Place{}, err
	}
	changer := b.backend.(backend.IPChanger)
	if s.HasOwnIP() {
		return changer.PlaceAt(s, at.Addr().String(), 0)
	}
	return changer.PlaceAt(s, at.Addr().String(), int(at.Port()))
}

// nextFreeIP returns the next IP of the pool that no node has. The pool is larger than any lab.
func (b *Book) nextFreeIP() string {
	for leases := b.leases(); ; {
		ip := netfault.PoolIP(int(b.usedIPs.Add(1) - 1))
		if !slices.ContainsFunc(leases, func(l *Lease) bool { return strings.HasPrefix(l.Place().Addr, ip+":") }) {
			return ip
		}
	}
}

// NewIP asks Move for the next free IP.
const NewIP = ""

// Move gives a node that has ended another address. It calls reconfigure before it publishes the move.
func (b *Book) Move(l *Lease, addr string, reconfigure func() error) error {
	b.changeMu.Lock()
	defer b.changeMu.Unlock()
	id, old := l.spec.ID, l.Place()
	if addr == NewIP {
		_, port, _ := net.SplitHostPort(old.Addr)
		addr = net.JoinHostPort(b.nextFreeIP(), port)
	}
	for _, holder := range b.leases() {
		if held := holder.Place().Addr; collide(held, addr) {
			return say.Errorf("%s has the address %s now", "地址 %[2]s 现在属于 %[1]s", holder.spec.ID, held)
		}
	}
	lastOwner := b.NodeIDs()[addr]
	place, err := b.reserve(l.spec, addr)
	if err != nil {
		return errNoAddress(l.spec, err)
	}
	b.backend.(backend.IPChanger).Vacate(old)
	l.place.Store(&place)
	l.wasUsed.Store(false)
	b.mu.Lock()
	b.givenUp = slices.DeleteFunc(b.givenUp, func(f formerAddr) bool { return collide(f.Addr, place.Addr) })
	b.givenUp = append(b.givenUp, formerAddr{id, old.Addr})
	b.mu.Unlock()
	if err := reconfigure(); err != nil {
		return err
	}
	fields := map[string]string{"addr": place.Addr, "old": old.Addr}
	text := say.Textf("%s moved from %s to %s", "%s 的地址从 %s 变为 %s", id, old.Addr, place.Addr)
	if lastOwner != "" && lastOwner != id {
		fields["from"] = lastOwner
		text = say.Textf("%s, the former IP of %s", "%s（%s 原来的 IP）", text, lastOwner)
	}
	b.publish(id, view.EventNewIP, text, fields)
	return nil
}

// collide reports whether two nodes can't have these addresses at the same time: they are equal, or on the same IP of the pool.
func collide(a, b string) bool {
	hostA, _, _ := net.SplitHostPort(a)
	hostB, _, _ := net.SplitHostPort(b)
	return a == b || hostA == hostB && netfault.InPool(hostA)
}

// IsVacant reports whether a dial to addr hangs because no node has the address.
func (b *Book) IsVacant(addr string) bool {
	network, ok := b.backend.Faults().(interface{ IsVacant(string) bool })
	return ok && network.IsVacant(addr)
}

func (b *Book) former() []formerAddr {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.givenUp)
}

// GivenUpBy returns the addresses that a node has given up and no node has had since, oldest first.
func (b *Book) GivenUpBy(id string) (addrs []string) {
	for _, f := range b.former() {
		if f.NodeID == id {
			addrs = append(addrs, f.Addr)
		}
	}
	return addrs
}

// NodeIDs maps the addresses of the nodes, by IP and by name, to their IDs. An address that was given up stands for the node that had it last.
func (b *Book) NodeIDs() map[string]string {
	ids := map[string]string{}
	for _, f := range b.former() {
		ids[f.Addr] = f.NodeID
	}
	for _, l := range b.leases() {
		id, addr := l.spec.ID, l.Place().Addr
		ids[addr], ids[view.NamedAddr(id, addr)] = id, id
	}
	return ids
}

// Snapshot is the state of a Book.
type Snapshot struct {
	Nodes   map[string]SavedLease `json:"nodes"` // by ID
	UsedIPs uint32                `json:"used_ips,omitempty"`
	GivenUp []formerAddr          `json:"given_up,omitempty"`
}

// SavedLease is the state of a Lease.
type SavedLease struct {
	First   string `json:"first"`
	Present string `json:"present"`
}

// IsValid reports whether both addresses have a host and a port.
func (s SavedLease) IsValid() bool {
	_, _, firstErr := net.SplitHostPort(s.First)
	_, _, presentErr := net.SplitHostPort(s.Present)
	return firstErr == nil && presentErr == nil
}

// Snapshot returns the present state, for Restore.
func (b *Book) Snapshot() Snapshot {
	s := Snapshot{Nodes: map[string]SavedLease{}, UsedIPs: uint32(b.usedIPs.Load()), GivenUp: b.former()}
	for _, l := range b.leases() {
		s.Nodes[l.spec.ID] = SavedLease{First: l.first, Present: l.Place().Addr}
	}
	return s
}

// Restore continues from another lab's book. No node may run yet.
func (b *Book) Restore(s Snapshot) error {
	b.usedIPs.Store(int64(s.UsedIPs))
	for _, l := range b.leases() {
		l.first = s.Nodes[l.spec.ID].First
	}
	return b.putAll(func(l *Lease) string { return s.Nodes[l.spec.ID].Present }, s.GivenUp)
}

// Reset gives all nodes the addresses with which they began, and releases all other addresses. The nodes must have ended, and need new
// configuration files.
func (b *Book) Reset() error {
	if network, ok := b.backend.Faults().(interface{ ReleaseVacated() }); ok {
		defer network.ReleaseVacated()
	}
	return b.putAll((*Lease).First, nil)
}

// putAll puts nodes that don't run at the given addresses, without an event and without a change to their files.
func (b *Book) putAll(addrOf func(*Lease) string, givenUp []formerAddr) error {
	b.changeMu.Lock()
	defer b.changeMu.Unlock()
	var moved []*Lease
	for _, l := range b.leases() {
		if l.wasUsed.Store(false); l.Place().Addr != addrOf(l) {
			if err := b.CheckMovable(); err != nil {
				return errNoAddress(l.spec, err)
			}
			b.backend.(backend.IPChanger).Vacate(l.Place()) // first all, since one may need the address of another
			moved = append(moved, l)
		}
	}
	for _, l := range moved {
		place, err := b.reserve(l.spec, addrOf(l))
		if err != nil {
			return errNoAddress(l.spec, err)
		}
		l.place.Store(&place)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.givenUp = slices.Clone(givenUp)
	return nil
}
