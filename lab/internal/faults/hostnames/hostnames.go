// Package hostnames answers look-ups of the nodes' host names, and keeps what is wrong with the answers.
package hostnames

import (
	"context"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/internal/nodes/eventlog"
	"redislab/lab/internal/sockets/meter"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Node is the owner of a name.
type Node interface {
	ID() string
	Host() string // its present IP address
	Spec() backend.NodeSpec
}

// Lab is what a Service needs from its lab.
type Lab[N Node] interface {
	Nodes() []N
	Clock() clock.Clock
}

// Service is the name service of one lab.
type Service[N Node] struct {
	lab       Lab[N]
	publish   eventlog.PublishFunc
	hasRecord func(n N, asker string) bool

	mu         sync.Mutex
	faultsByID map[string]view.DNSFault
	metersByID map[string][]*meter.Meter // see Meter
	busyUntil  time.Time                 // when the last slow answer arrives; it may outlast its fault
}

// New returns a service without faults. A name exists only while hasRecord returns true.
func New[N Node](l Lab[N], publish eventlog.PublishFunc, hasRecord func(n N, asker string) bool) *Service[N] {
	return &Service[N]{
		lab: l, publish: publish, hasRecord: hasRecord,
		faultsByID: map[string]view.DNSFault{}, metersByID: map[string][]*meter.Meter{},
	}
}

// Fault returns what is wrong with a node's name.
func (s *Service[N]) Fault(id string) view.DNSFault {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.faultsByID[id]
}

// Meter returns the count of the lookups of a node's name, from now until the name is repaired.
func (s *Service[N]) Meter(id string) *meter.Meter {
	s.mu.Lock()
	defer s.mu.Unlock()
	lookups := new(meter.Meter)
	s.metersByID[id] = append(s.metersByID[id], lookups)
	return lookups
}

// countLookup is Fault for a name that somebody looks up.
func (s *Service[N]) countLookup(id string) view.DNSFault {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, lookups := range s.metersByID[id] {
		lookups.Add(1)
	}
	return s.faultsByID[id]
}

// Snapshot returns all faults, by the ID of the node.
func (s *Service[N]) Snapshot() map[string]view.DNSFault {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.faultsByID)
}

// Restore brings back the faults of a Snapshot, without events.
func (s *Service[N]) Restore(faults map[string]view.DNSFault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.Copy(s.faultsByID, faults)
}

// Resolve returns the answer for a host name, and how long it takes. No name is ever passed on to the machine's resolver.
// asker is the ID of a node, or "" for a client.
func (s *Service[N]) Resolve(host, asker string) (ip string, takes time.Duration, err error) {
	name := strings.TrimSuffix(host, ".")
	if strings.EqualFold(name, "localhost") {
		return "127.0.0.1", 0, nil
	}
	var f view.DNSFault
	for _, n := range s.lab.Nodes() {
		if !strings.EqualFold(name, view.HostName(n.ID())) {
			continue
		}
		if f = s.countLookup(n.ID()); f.Slow > 0 {
			s.noteAnswer(s.lab.Clock().Now().Add(f.Slow))
		}
		if f.Stale != "" {
			return f.Stale, f.Slow, nil
		} else if !f.Missing && s.hasRecord(n, asker) {
			return n.Host(), f.Slow, nil
		}
	}
	return "", f.Slow, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
}

// noteAnswer records when a slow answer will arrive.
func (s *Service[N]) noteAnswer(at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if at.After(s.busyUntil) {
		s.busyUntil = at
	}
}

// LookupHost answers a client, and waits as long as the answer takes.
func (s *Service[N]) LookupHost(ctx context.Context, host string) (ip string, err error) {
	if _, err := netip.ParseAddr(host); err == nil {
		return host, nil
	}
	ip, takes, err := s.Resolve(host, "")
	if takes > 0 {
		if err := s.lab.Clock().Sleep(ctx, takes); err != nil {
			return "", &net.DNSError{UnwrapErr: err, Err: "i/o timeout", Name: host, IsTimeout: true}
		}
	}
	return ip, err
}

// ResolveAddr returns addr with an IP address in place of a node's host name. It leaves other addresses to the backend.
func (s *Service[N]) ResolveAddr(ctx context.Context, addr string) (string, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil || !strings.HasSuffix(strings.ToLower(host), view.HostName("")) {
		return addr, nil
	}
	ip, err := s.LookupHost(ctx, host)
	if err != nil {
		return "", &net.OpError{Op: "dial", Net: "tcp", Err: err}
	}
	return net.JoinHostPort(ip, port), nil
}

// Update changes the fault of a node's name, and publishes the change.
func (s *Service[N]) Update(id string, change func(*view.DNSFault)) {
	s.mu.Lock()
	was, f := s.faultsByID[id], s.faultsByID[id]
	change(&f)
	s.faultsByID[id] = f
	if f == (view.DNSFault{}) {
		delete(s.metersByID, id)
	}
	s.mu.Unlock()
	if f == was {
		return
	}
	name := view.HostName(id)
	text := say.Textf("%s resolves normally", "%s 解析正常", name)
	switch {
	case f.Stale != "":
		text = say.Textf("%s keeps resolving to %s", "%s 将一直解析为 %s", name, f.Stale)
	case f.Missing:
		text = say.Textf("%s doesn't resolve", "%s 无法解析", name)
	case f.Slow > 0:
		text = say.Textf("%s resolves slowly", "%s 解析缓慢", name)
	}
	if f.Slow > 0 {
		text = say.Textf("%s: each look-up takes %s", "%s：每次查询需要 %s", text, f.Slow)
	}
	if f != (view.DNSFault{}) && !slices.ContainsFunc(s.lab.Nodes(), func(o N) bool { return o.Spec().Uses(backend.NamesSetting) }) {
		text = say.Textf("%s. The nodes use IP addresses and won't notice, unless the topology has names=yes", "%s。节点使用 IP 地址，不会受到影响，除非拓扑里有 names=yes", text)
	}
	s.publish(id, view.EventDNS, text, map[string]string{"name": name, "state": f.String()})
}

// Repair ends the faults of the nodes' names.
func (s *Service[N]) Repair(nodes ...N) {
	for _, n := range nodes {
		s.Update(n.ID(), func(f *view.DNSFault) { *f = view.DNSFault{} })
	}
}

// MayBlock reports whether a node is a sentinel that slow look-ups may block at any moment.
func (s *Service[N]) MayBlock(n backend.NodeSpec) bool {
	s.mu.Lock()
	busyUntil := s.busyUntil
	s.mu.Unlock()
	return n.Sentinel && n.Uses(backend.NamesSetting) &&
		(s.lab.Clock().Now().Before(busyUntil) || slices.ContainsFunc(s.lab.Nodes(), func(o N) bool { return s.Fault(o.ID()).Slow > 0 }))
}
