package gateway

import (
	"context"
	"io"
	"net"
	"strconv"
	"testing"
	"time"
)

func TestLookCountsAttemptsAtADeadNode(t *testing.T) {
	const addr = "node-1:1"
	g, err := Open(Config{Nodes: []Node{{ID: "node-1", Addr: func() string { return addr }, IsRunning: func() bool { return false }}}})
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	dial := func() (net.Conn, error) { return net.Dial("tcp", "127.0.0.1:"+strconv.Itoa(g.Port(addr))) }
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		defer cancel()
		for closed := 0; closed < 3 && ctx.Err() == nil; {
			if c, err := dial(); err == nil { // it is refused until the look begins
				_, _ = io.Copy(io.Discard, c)
				_ = c.Close()
				closed++
			}
		}
	}()
	if attempts, _ := g.LookAtDeadPorts(ctx, time.Minute); attempts["node-1"] != 3 {
		t.Errorf("attempts = %v, want 3", attempts)
	}
}
