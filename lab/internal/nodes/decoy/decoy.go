// Package decoy holds real ports for simulated nodes. A simulated address looks like a real one, so a client that
// dials past the lab would otherwise reach whoever has that port:
//
//	defer decoy.Watch(t, len(topology.Nodes))()
//	port, ok := decoy.Current().Port(0)
package decoy

import (
	"context"
	"io"
	"net"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"

	"redislab/lab/backend/netfault"
	"redislab/node/base/syserr"
)

// The ports are below those of labs in real time and of dialing sockets, so no client of a server that has ended dials
// them. They have five digits, as all simulated ports do, so that messages have the same size in every run.
const (
	firstPort = 10_500
	lastPort  = 65_535 - netfault.BusOffset
	blockSize = 50
)

// claims has the blocks of ports that this process has tried, by their first port: a socket that keeps other test
// processes out of the block, or nil if one of them was first. So all runs of a process have the same ports.
var claims sync.Map

// claim reports whether the block that begins at port belongs to this process.
func claim(port int) bool {
	once, _ := claims.LoadOrStore(port, sync.OnceValue(func() net.PacketConn {
		socket, err := net.ListenPacket("udp", loopbackAddr(port))
		if err != nil {
			return nil
		}
		return socket
	}))
	return once.(func() net.PacketConn)() != nil
}

func loopbackAddr(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// Ports are held ports. They are safe for concurrent use.
type Ports struct {
	stop    context.CancelFunc
	serving sync.WaitGroup

	expectsHandshakes atomic.Bool

	mu        sync.Mutex
	listeners []net.Listener
	nextPort  int
}

// Hold listens on count ports until Close. It passes the first byte that a client sends to onSend, and answers with
// the error reply. Call it outside of simulated time, which a goroutine that waits for a socket would stop.
func Hold(count int, reply string, onSend func(first byte)) *Ports {
	ctx, stop := context.WithCancel(context.Background())
	p := &Ports{stop: stop, nextPort: firstPort}
	p.grow(count)
	for _, l := range p.listeners {
		p.serving.Go(func() {
			for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
				p.serving.Go(func() { refuse(ctx, conn, reply, onSend) })
			}
		})
	}
	return p
}

func refuse(ctx context.Context, conn net.Conn, reply string, onSend func(byte)) {
	hangUp := func() { _ = conn.Close() } // the reply needn't arrive
	defer hangUp()
	defer context.AfterFunc(ctx, hangUp)() // a pool may keep it without ever sending
	request := make([]byte, 4096)
	if _, err := conn.Read(request); err == nil {
		onSend(request[0])
		_, _ = io.WriteString(conn, "-ERR "+reply+"\r\n") // the test fails in any case
	}
}

// Port returns the port with an index, in ascending order. Ports beyond the count of [Hold] are held from now on, but
// answer nobody. It reports false if the system gives this process no more ports.
func (p *Ports) Port(index int) (int, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.grow(index + 1)
	if index >= len(p.listeners) {
		return 0, false
	}
	return p.listeners[index].Addr().(*net.TCPAddr).Port, true
}

// grow listens until there are count ports, and skips those that are in use.
func (p *Ports) grow(count int) {
	for ; len(p.listeners) < count && p.nextPort <= lastPort; p.nextPort++ {
		if !claim(p.nextPort - p.nextPort%blockSize) {
			continue
		}
		if runtime.GOOS != "linux" && !netfault.PortIsFree(p.nextPort) { // there, Listen may share a port
			continue
		}
		l, err := net.Listen("tcp", loopbackAddr(p.nextPort))
		if err == nil {
			p.listeners = append(p.listeners, l)
		} else if !syserr.Is(err, syscall.EADDRINUSE) {
			return
		}
	}
}

// Close frees the ports, and waits until onSend has returned.
func (p *Ports) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stop()
	for _, l := range p.listeners {
		_ = l.Close() // it has nothing to flush
	}
	p.nextPort = lastPort + 1
	p.serving.Wait()
}
