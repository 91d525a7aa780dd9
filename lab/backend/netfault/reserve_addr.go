package netfault

import (
	"context"
	"errors"
	"hash/maphash"
	"net"
	"net/netip"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"redislab/lab/say"
	"redislab/lab/view/rule"
	"redislab/node/base/syserr"
)

// parseAddr parses host:port. The host must be an IP address, or one of the names of this machine. Nothing but the loopback interface is
// ever listened on or dialled: "every address" means 127.0.0.1 here, and other addresses cannot be reached.
func parseAddr(addr string) (netip.AddrPort, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return netip.AddrPort{}, &net.AddrError{Err: "not host:port", Addr: addr}
	}
	n, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return netip.AddrPort{}, &net.AddrError{Err: "invalid port", Addr: addr}
	}
	switch strings.ToLower(host) {
	case "", "*", "0.0.0.0", "localhost":
		host = "127.0.0.1"
	case "::":
		host = "::1"
	}
	ip, err := netip.ParseAddr(host)
	if err != nil {
		return netip.AddrPort{}, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
	}
	ip = ip.Unmap()
	if !ip.IsLoopback() {
		return netip.AddrPort{}, errUnreachable()
	}
	return netip.AddrPortFrom(ip, uint16(n)), nil
}

// Reserve gives a node its address on 127.0.0.1 before the node listens there. Port 0 asks for any free port. Nobody else can take the
// address in the meantime.
func (f *Fabric) Reserve(id string, port int) (string, error) {
	if f.memory != nil {
		return f.memory.reserve(f, id, port)
	}
	l, err := f.listenOnFreePort(port)
	if err != nil {
		return "", err
	}
	addr := l.Addr().String()
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		_ = l.Close() // nobody knows of it
		return "", net.ErrClosed
	}
	f.reservedListeners[addr] = l
	f.ownersByAddr[addr] = addrOwner{nodeID: id}
	return addr, nil
}

// UnusedAddr returns an address that refuses connections, one for each name. Its port is kept like that of a node that is down.
func (f *Fabric) UnusedAddr(name string) (string, error) {
	once, _ := f.unusedAddrsByName.LoadOrStore(name, sync.OnceValues(f.reserveUnused))
	return once.(func() (string, error))()
}

func (f *Fabric) reserveUnused() (string, error) {
	addr, err := f.Reserve("", 0)
	if err != nil {
		return "", err
	}
	return addr, f.refuseAt(addr)
}

// refuseAt makes a reserved address refuse connections, and keeps its port.
func (f *Fabric) refuseAt(addr string) error {
	l, err := f.Node("").Listen("tcp", addr)
	if err != nil {
		return err
	}
	return l.Close()
}

// BusOffset is the difference between the port of a node's cluster bus and the node's own port.
const BusOffset = 10_000

// ReserveWithBus gives a node of a cluster its own address and the address of its bus, whose links are of class Bus.
func (f *Fabric) ReserveWithBus(id string, port int) (addr, bus string, err error) {
	for range portCount {
		if addr, err = f.Reserve(id, port); err != nil {
			return "", "", err
		}
		ap, err := netip.ParseAddrPort(addr)
		if err != nil {
			return "", "", err
		}
		if bus, err = f.Reserve(id, int(ap.Port())+BusOffset); err == nil {
			f.Register(id, bus, rule.Bus)
			return addr, bus, nil
		}
		f.Release(addr)
		if port != 0 {
			return "", "", say.Errorf("for the cluster bus: %w", "集群总线：%w", err)
		}
	}
	return "", "", say.Errorf("no port is free together with the one %d above it: %w", "没有两个相差 %d 的空闲端口：%w", BusOffset, syscall.EADDRINUSE)
}

// The ports from which nodes get free ones. They are below those that Linux gives to dialling sockets, so that a node finds its port
// again after it was down, and they leave room for the bus port, 10000 above. Ports from 20000 to 22999, and their bus ports, are left
// to labs that choose their own.
const (
	firstPort = 13_000
	portCount = 7_000
)

func (f *Fabric) listenOnFreePort(port int) (net.Listener, error) {
	if port != 0 {
		l, err := listenTCP(net.JoinHostPort("127.0.0.1", strconv.Itoa(port)), time.Sleep)
		if err != nil {
			return nil, say.Errorf("can't use port %d: %w", "无法使用端口 %d：%w", port, err)
		}
		return l, nil
	}
	for range portCount {
		f.mu.Lock()
		if f.portCursor == 0 { // each lab starts its search somewhere else, so it seldom meets a port that another one has just left
			f.portCursor = int(maphash.String(maphash.MakeSeed(), "") % portCount)
		}
		f.portCursor++
		try := firstPort + f.portCursor%portCount
		f.mu.Unlock()
		l, err := listenOnce(net.JoinHostPort("127.0.0.1", strconv.Itoa(try)))
		if err == nil {
			return l, nil
		}
	}
	return nil, say.Errorf("no free port between %d and %d: %w", "%d 到 %d 之间没有空闲端口：%w", firstPort, firstPort+portCount-1, syscall.EADDRINUSE)
}

func (f *Fabric) takeReservedListener(addr string) net.Listener {
	f.mu.Lock()
	defer f.mu.Unlock()
	l, reserved := f.reservedListeners[addr]
	if !reserved {
		return f.relisten(addr)
	}
	delete(f.reservedListeners, addr)
	return l
}

// ReserveAgain makes the address of a node that has ended accept connections, as it did before the node's first start. They wait until the
// node runs. If that is not possible, the address goes on refusing them. The node's machine gets its power back.
func (f *Fabric) ReserveAgain(addr string) {
	f.PowerOn(f.ownerOf(addr).nodeID)
	f.mu.Lock()
	defer f.mu.Unlock()
	if l := f.relisten(addr); l != nil {
		f.reservedListeners[addr] = l
	}
}

// RefuseUntilStart undoes ReserveAgain: the address refuses connections, like that of a node that has ended.
func (f *Fabric) RefuseUntilStart(addr string) {
	l := f.takeReservedListener(addr)
	if l != nil {
		_ = f.holdPort(l) // at worst, the port is free until the node starts
	}
}

// Release gives up a reserved address, so that somebody else's socket can use it.
func (f *Fabric) Release(addr string) {
	if l := f.takeReservedListener(addr); l != nil {
		_ = l.Close() // it was never used
	}
}

// How long to wait for a port that is busy though nobody seems to have it, and how often to try it in the meantime. This is wall time, since
// the kernel knows no other.
const (
	reopenTimeout  = 500 * time.Millisecond
	reopenInterval = 2 * time.Millisecond
)

// listenTCP opens a listening socket at an address that was in use until a moment ago.
//
// Closing a listener does not always free its port at once. A program that this process starts at the same moment (a real server, a
// sentinel's script) begins as a copy of this process, with a copy of every socket. It gives them up only when it has become that
// program. On a busy machine that takes tens of milliseconds, in which binding fails with "address already in use". So listenTCP tries
// again for a while. If somebody really uses the address, it is still in use after that.
func listenTCP(addr string, rest func(time.Duration)) (net.Listener, error) {
	for waited := time.Duration(0); ; waited += reopenInterval {
		l, err := listenOnce(addr)
		if !syserr.Is(err, syscall.EADDRINUSE) || waited >= reopenTimeout {
			return l, err
		}
		rest(reopenInterval)
	}
}

// listenOnce opens a listening socket for plain TCP. Go's default is Multipath TCP, whose sockets can't be relied on to keep their port
// when they stop listening.
func listenOnce(addr string) (net.Listener, error) {
	// Other systems let us bind 127.0.0.1:6379 while the user's own Redis has *:6379, and then give us its clients.
	if runtime.GOOS != "linux" && acceptsConnections(addr) {
		return nil, &net.OpError{Op: "listen", Net: "tcp", Err: os.NewSyscallError("bind", syscall.EADDRINUSE)}
	}
	var c net.ListenConfig
	c.SetMultipathTCP(false)
	l, err := c.Listen(context.Background(), "tcp", addr)
	if call := (*os.SyscallError)(nil); errors.As(err, &call) && syserr.Is(call, syscall.EADDRINUSE) {
		call.Err = syscall.EADDRINUSE // Windows has another number and other words
	}
	return l, err
}

// probeTimeout limits a dial to this machine. On macOS, a dial hangs if the port is bound but nobody listens there.
const probeTimeout = 200 * time.Millisecond

func acceptsConnections(addr string) bool {
	c, err := net.DialTimeout("tcp", addr, probeTimeout)
	return err == nil && c.Close() == nil
}

// PortIsFree reports whether a node could have a port on 127.0.0.1 without taking another program's clients.
func PortIsFree(port int) bool {
	l, err := listenOnce(net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	return err == nil && l.Close() == nil
}
