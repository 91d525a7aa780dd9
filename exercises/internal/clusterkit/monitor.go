package clusterkit

import (
	"context"
	"errors"
	"net"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/wire"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Monitor follows the commands that the nodes with data run. It uses MONITOR, so it sees every client on every backend.
// It sees neither refused commands nor those for administration, such as DEBUG.
// Its functions are called from one goroutine for each node.
type Monitor struct {
	// Heard gets each command, with its name in upper case.
	Heard func(ctx context.Context, n *lab.Node, args []string)
	// Missed is called when a running node may have run commands that Heard won't get. It may be nil.
	Missed func(n *lab.Node)
}

// Start returns once the running nodes are being followed. That goes on, also across restarts, until stop is called or
// the lesson is left.
func (m Monitor) Start(r *kit.Run) (stop func()) {
	stopped, stop := context.WithCancel(context.Background())
	for _, n := range r.Lab.Nodes() {
		if n.Spec().Sentinel {
			continue
		}
		started := make(chan struct{})
		r.Background(func(ctx context.Context) {
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			defer context.AfterFunc(stopped, cancel)()
			conn := m.connect(ctx, r, n)
			close(started)
			m.follow(ctx, r, n, conn)
		})
		<-started
	}
	return stop
}

// follow takes the first connection, which may be nil.
func (m Monitor) follow(ctx context.Context, r *kit.Run, n *lab.Node, conn *wire.Conn) {
	const retryInterval = 250 * time.Millisecond
	for {
		if conn != nil {
			m.listen(ctx, n, conn)
		}
		if r.Sleep(ctx, retryInterval) != nil {
			return
		}
		if n.State() == view.StateUp {
			m.reportMiss(n)
		}
		conn = m.connect(ctx, r, n)
	}
}

func (m Monitor) reportMiss(n *lab.Node) {
	if m.Missed != nil {
		m.Missed(n)
	}
}

// connect returns nil if the node doesn't answer, or refuses MONITOR.
func (m Monitor) connect(ctx context.Context, r *kit.Run, n *lab.Node) *wire.Conn {
	if n.State() != view.StateUp || r.Lab.Parts().Fleet.IsSilent(lab.ClientEnd, n.Addr()) {
		return nil
	}
	// Run.Wire would enter the trace of whichever check is running.
	dial := func(ctx context.Context, _, addr string) (net.Conn, error) {
		return r.Lab.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
	}
	conn, err := wire.Dial(ctx, dial, n.Addr())
	if err != nil {
		return nil
	}
	reply, err := conn.Do("MONITOR")
	if err != nil || reply.Err() != nil {
		_ = conn.Close() // it has failed already
		return nil
	}
	return conn
}

// listen reads a connection until it ends, and closes it.
func (m Monitor) listen(ctx context.Context, n *lab.Node, conn *wire.Conn) {
	defer func() { _ = conn.Close() }()
	for ctx.Err() == nil {
		line, err := conn.Read()
		var netErr net.Error
		if errors.As(err, &netErr) && netErr.Timeout() { // the node is idle
			continue
		}
		if err != nil {
			return
		}
		if args := monitoredCommand(line.Text); len(args) > 0 {
			m.Heard(ctx, n, args)
		}
	}
}

// monitoredCommand parses a line such as `1.5 [0 127.0.0.1:4711] "get" "foo"`. It returns nil for any other.
func monitoredCommand(line string) []string {
	_, command, _ := strings.Cut(line, "] ")
	args, ok := resp.SplitArgs(command)
	if !ok || len(args) == 0 {
		return nil
	}
	args[0] = strings.ToUpper(args[0])
	return args
}
