package gateway

import (
	"context"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/internal/sockets/forward"
)

// Handle leads whoever has started a program to the program's gateway. It travels in the context, since the code in between is the user's.
type Handle struct{ atomic.Pointer[Gateway] }

type handleKey struct{}

// WithHandle returns a context in which [Offer] fills the handle.
func WithHandle(ctx context.Context, h *Handle) context.Context {
	return context.WithValue(ctx, handleKey{}, h)
}

// Offer stores a gateway in the context's handle, if it has one.
func Offer(ctx context.Context, g *Gateway) {
	if h, ok := ctx.Value(handleKey{}).(*Handle); ok {
		h.Store(g)
	}
}

const socketPollInterval = 250 * time.Millisecond

// LookAtDeadPorts counts for a while the attempts to connect to each dead node, and the connections whose bytes can't arrive there. A
// node whose port it can't watch is missing from attempts. The ports of dead nodes close connections meanwhile, where they would refuse
// them, so call it only once the program is judged.
func (g *Gateway) LookAtDeadPorts(ctx context.Context, d time.Duration) (attempts, undelivered map[string]int) {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	attempts, undelivered = map[string]int{}, map[string]int{}
	var mu sync.Mutex
	var looking sync.WaitGroup
	for _, n := range g.cfg.Nodes {
		if n.IsRunning() {
			continue
		}
		count := g.countRefusedDials
		if g.ports.IsPoweredOff(n.ID) {
			count = g.countSilentDials
		}
		looking.Go(func() {
			dials, ok := count(ctx, n.ID)
			mu.Lock()
			defer mu.Unlock()
			if ok {
				attempts[n.ID] = dials
			}
		})
	}
	g.undelivered.Range(func(_, id any) bool {
		undelivered[id.(string)]++
		return true
	})
	looking.Wait()
	return attempts, undelivered
}

// countRefusedDials opens a node's port until ctx ends, and closes each connection at once.
func (g *Gateway) countRefusedDials(ctx context.Context, id string) (dials int, ok bool) {
	l, err := g.ports.Node(id).Listen("tcp", "127.0.0.1:"+strconv.Itoa(g.portByID[id]))
	if err != nil {
		return 0, false
	}
	context.AfterFunc(ctx, func() { _ = l.Close() })
	forward.Accept(context.Background(), clock.Wall{}, l, func(c net.Conn) {
		dials++
		_ = c.Close() // it has carried nothing
	})
	return dials, true
}

// countSilentDials reads Linux's tables of sockets until ctx ends. It misses an attempt that begins and ends between two readings.
func (g *Gateway) countSilentDials(ctx context.Context, id string) (dials int, ok bool) {
	const synSent = "02"
	port, dialers := fmt.Sprintf(":%04X", g.portByID[id]), map[string]bool{}
	for {
		table, err := os.ReadFile("/proc/net/tcp")
		if err != nil {
			return 0, false
		}
		more, _ := os.ReadFile("/proc/net/tcp6") // missing without IPv6
		for line := range strings.Lines(string(table) + string(more)) {
			f := strings.Fields(line) // number, local address, remote address, state, …
			if len(f) > 3 && f[3] == synSent && strings.HasSuffix(f[2], port) {
				dialers[f[1]] = true
			}
		}
		if (clock.Wall{}).Sleep(ctx, socketPollInterval) != nil {
			return len(dialers), true
		}
	}
}
