package balancer_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/internal/faults/balancer"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/say"
)

// splitBrain is a lab whose nodes a and b both pass as masters, while b is the true one. Each node sends its name.
// It is also the endpoint's listener.
type splitBrain struct {
	lifetime.Backend
	net.Listener
	clients chan net.Conn
}

func (h splitBrain) Clock() clock.Clock                          { return clock.Wall{} }
func (h splitBrain) Listen() (net.Listener, error)               { return h, nil }
func (h splitBrain) Addr() net.Addr                              { return &net.UnixAddr{Name: "front"} }
func (h splitBrain) TrueMaster(context.Context) (string, string) { return "b", "b" }

func (h splitBrain) Nodes() []backend.NodeSpec {
	return []backend.NodeSpec{{ID: "a", Directives: setting("endpoint", "any-master")}, {ID: "b"}}
}

func (h splitBrain) CheckRole(_ context.Context, id string) (string, balancer.Result) {
	return id, balancer.Passed
}

func (h splitBrain) Accept() (net.Conn, error) {
	if c, ok := <-h.clients; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (h splitBrain) Dial(_ context.Context, addr string) (net.Conn, error) {
	near, far := net.Pipe()
	go func() { _, _ = fmt.Fprintln(far, addr) }()
	return near, nil
}

func setting(name, value string) []backend.Directive {
	return []backend.Directive{{Name: name, Value: value}}
}

func TestEndpointClosesConnectionsToAFormerTarget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := splitBrain{clients: make(chan net.Conn)}
		defer close(h.clients)
		var published atomic.Value
		publish := func(_, _ string, text say.Text, _ map[string]string) { published.Store(text) }
		e := balancer.NewEndpoint(h, lifetime.New(t.Context(), h), publish)
		testkit.Equal(t, "Set before Start", e.Set(nil), balancer.ErrNoEndpoint)
		testkit.Must(t, e.Start(t.Context()))
		testkit.Match(t, "View", *e.View(), "{front any-master delay=2s connections=close init-state=up [a b]}")
		conns := map[string]net.Conn{}
		for range 2 {
			client, front := net.Pipe()
			h.clients <- front
			var name string
			_, err := fmt.Fscanln(client, &name)
			testkit.Must(t, err)
			conns[name] = client
		}
		testkit.Match(t, "Set hz", e.Set(setting("hz", "1")), `unknown setting "hz"…`)
		testkit.Match(t, "Set none", e.Set(setting("endpoint", "none")), "a lab can't give up its endpoint…")
		testkit.Must(t, e.Set(setting("endpoint", "master")))
		time.Sleep(time.Second)
		testkit.Match(t, "last event", published.Load(), "the endpoint sends new connections to b")
		testkit.Equal(t, "connection to a", conns["a"].SetDeadline(time.Time{}), io.ErrClosedPipe)
		testkit.Equal(t, "connection to b", conns["b"].SetDeadline(time.Time{}), nil)
	})
}
