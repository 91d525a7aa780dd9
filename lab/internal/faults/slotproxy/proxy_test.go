package slotproxy_test

import (
	"io"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
)

func TestProxyRoutesByKey(t *testing.T) {
	for _, endpoint := range []string{"ip", "unknown-endpoint"} { // with the second, a redirect names no host
		t.Run(endpoint, func(t *testing.T) { checkRoutes(t, lab.Set("cluster-preferred-endpoint-type", endpoint)) })
	}
}

func checkRoutes(t *testing.T, setting backend.Directive) {
	inproc.Simulate(t, lab.Cluster(3, 0, setting), func(t *testing.T, l *lab.Lab) {
		addr, err := l.Parts().Clients.StartProxy()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := l.Exec(t.Context(), "open-slot 9252 node-1"); err != nil {
			t.Fatal(err)
		}
		_, port, _ := strings.Cut(addr, ":")
		for _, c := range []struct{ command, reply, lastNode string }{
			{"incr foo", "(integer) 1", "node-3"},
			{"set hello OK", "OK", "node-1"},
			{"get hello", `"OK"`, "node-1"},
			{"object encoding foo", `"int"`, "node-3"},
			{"get key:test:2", "(nil)", "node-1"}, // after ASK
			{"mget foo hello", "(error) CROSSSLOT", "node-1"},
			{"multi", "(error) ERR proxy: unsupported", "node-1"},
		} {
			reply, err := l.Exec(t.Context(), "redis-cli -p "+port+" "+c.command)
			node := l.View(t.Context()).Proxy.Node
			if !strings.HasPrefix(reply, c.reply) || node != c.lastNode {
				t.Errorf("%s = %q, %v, last node %s; want %q, %s", c.command, reply, err, node, c.reply, c.lastNode)
			}
		}
		l.Parts().Clients.StopProxy()
		if l.View(t.Context()).Proxy != nil {
			t.Error("the view has a proxy that was stopped")
		}
	})
}

func TestProxyTakesInlineCommands(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		addr, err := l.Parts().Clients.StartProxy()
		if err != nil {
			t.Fatal(err)
		}
		c, err := l.Parts().Clients.Dial(t.Context(), "client", addr)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = c.Close() }()
		pieces := []string{"\r\nSET foo 'a", " b'\r\n*0\r\n*2\r\n$3\r\nGET\r\n$3\r\nf", "oo\r\nSTRLEN foo\n"}
		for _, piece := range pieces {
			if _, err := io.WriteString(c, piece); err != nil {
				t.Fatal(err)
			}
		}
		const want = "+OK\r\n$3\r\na b\r\n:3\r\n"
		got := make([]byte, len(want))
		if _, err := io.ReadFull(c, got); err != nil || string(got) != want {
			t.Errorf("replies = %q, %v; want %q", got, err, want)
		}
	})
}
