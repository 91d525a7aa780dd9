package netfault

import (
	"context"
	"io"
	"maps"
	"net"
	"net/netip"
	"os"
	"strconv"
	"time"

	"redislab/lab/say"
	"redislab/lab/view/rule"
)

// PoolSize is the number of IP addresses that a network has for nodes with an address of their own. All labs use the same ones: their
// ports keep them apart.
const PoolSize = 4 * hostsPerSubnet

const hostsPerSubnet = 250

// PoolIP returns the IP address with the given index: 127.1.0.1, 127.1.0.2 … After PoolSize addresses, they repeat.
func PoolIP(i int) string {
	i %= PoolSize
	return netip.AddrFrom4([4]byte{127, 1, byte(i / hostsPerSubnet), byte(1 + i%hostsPerSubnet)}).String()
}

// InPool reports whether ip is in the subnet of PoolIP.
func InPool(ip string) bool {
	a, err := netip.ParseAddr(ip)
	return err == nil && isPoolAddr(a)
}

func isPoolAddr(a netip.Addr) bool { return a.Is4() && a.As4()[0] == 127 && a.As4()[1] == 1 }

// CommonPort returns a port that the nodes of a group use, each on its own IP address: wanted, or for 0 a free one that is the same in
// each call. The port stays reserved on 127.0.0.1, where it refuses connections, so that no other lab chooses it.
func (f *Fabric) CommonPort(group string, wanted int, withBus bool) (int, error) {
	f.commonPortsMu.Lock()
	defer f.commonPortsMu.Unlock()
	key := group
	if wanted != 0 {
		key = strconv.Itoa(wanted)
	}
	if port := f.commonPorts[key]; port != 0 {
		return port, nil
	}
	var addr, bus string
	var err error
	if withBus {
		if addr, bus, err = f.ReserveWithBus("", wanted); err == nil {
			err = f.refuseAt(bus)
		}
	} else {
		addr, err = f.Reserve("", wanted)
	}
	if err == nil {
		err = f.refuseAt(addr)
	}
	if err != nil {
		return 0, err
	}
	port := int(netip.MustParseAddrPort(addr).Port())
	f.commonPorts[key], f.commonPorts[strconv.Itoa(port)] = port, port
	return port, nil
}

// ReserveAt is like Reserve for a given address, which may be one that a node has vacated. With withBus it also reserves the address of
// the cluster bus, and returns that.
func (f *Fabric) ReserveAt(id, addr string, withBus bool) (bus string, err error) {
	ap, err := parseAddr(addr)
	if err != nil {
		return "", err
	}
	if err := f.reserveExactly(ap, addrOwner{nodeID: id}); err != nil {
		return "", err
	}
	if withBus {
		busAt := netip.AddrPortFrom(ap.Addr(), ap.Port()+BusOffset)
		if err := f.reserveExactly(busAt, addrOwner{id, rule.Bus}); err != nil {
			f.Vacate(addr)
			return "", err
		}
		bus = busAt.String()
	}
	if isPoolAddr(ap.Addr()) {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.nodesBySourceHost[ap.Addr().String()], f.usesPool = id, true
		f.reopen(func(vacant netip.AddrPort) bool { return vacant.Addr() == ap.Addr() }) // the IP's other ports refuse connections again
	}
	return bus, nil
}

func (f *Fabric) reserveExactly(ap netip.AddrPort, owner addrOwner) error {
	f.mu.Lock()
	f.reopen(func(vacant netip.AddrPort) bool { return vacant == ap })
	f.ownersByAddr[ap.String()] = owner
	f.mu.Unlock()
	if f.memory != nil {
		return nil
	}
	l, err := listenTCP(ap.String(), time.Sleep)
	if err != nil {
		return say.Errorf("can't use the address %s: %w", "无法使用地址 %s：%w", ap, err)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		_ = l.Close() // nobody knows of it
		return net.ErrClosed
	}
	f.reservedListeners[ap.String()] = l
	return nil
}

// Vacate takes an address away from a node that has ended. From then on nothing answers there, as in a network of pods: a dial hangs until
// it times out, or until another node has the address. For programs outside the lab that is so on Linux; elsewhere they are refused.
func (f *Fabric) Vacate(addr string) {
	ap, err := parseAddr(addr)
	if err != nil {
		return // "" stands for the bus of a node without one
	}
	var hole io.Closer
	if f.memory == nil {
		f.Release(addr)
		hole = openBlackHole(addr)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.vacated[ap], f.ownersByAddr[addr] = hole, addrOwner{} // Reserve must not give the port to a new node
	if isPoolAddr(ap.Addr()) {
		delete(f.nodesBySourceHost, ap.Addr().String())
	}
	if f.closed {
		f.reopen(func(netip.AddrPort) bool { return true })
	}
}

// ReleaseVacated closes the sockets of all vacated addresses. Programs outside the lab are refused there from then on.
func (f *Fabric) ReleaseVacated() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.reopen(func(netip.AddrPort) bool { return true })
}

// reopen forgets the vacated addresses that match, and frees their ports. The caller holds f.mu.
func (f *Fabric) reopen(matches func(netip.AddrPort) bool) {
	maps.DeleteFunc(f.vacated, func(ap netip.AddrPort, hole io.Closer) bool {
		if matches(ap) && hole != nil {
			_ = hole.Close() // nothing was ever sent there
		}
		return matches(ap)
	})
}

// IsVacant reports whether a dial to addr hangs because no node has the address.
func (f *Fabric) IsVacant(addr string) bool {
	ap, err := parseAddr(addr)
	return err == nil && f.isVacant(ap)
}

func (f *Fabric) isVacant(ap netip.AddrPort) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, vacated := f.vacated[ap]
	return vacated || f.usesPool && isPoolAddr(ap.Addr()) && f.nodesBySourceHost[ap.Addr().String()] == ""
}

// awaitOwner waits while an address is vacant. Like the kernel, it tries again after 1 s, 2 s, 4 s …
func (f *Fabric) awaitOwner(ctx context.Context, ap netip.AddrPort) error {
	if !f.isVacant(ap) {
		return nil
	}
	if isImpatient(ctx) {
		return os.ErrDeadlineExceeded
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(f.ctx, cancel)()
	for try := range maxSynAttempts {
		if !f.isVacant(ap) {
			return nil
		}
		if err := f.clock.Sleep(ctx, synRetryDelay<<try); err != nil {
			return err
		}
	}
	return errTimedOut()
}
