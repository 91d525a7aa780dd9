package watch_test

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"syscall"
	"testing"

	"redislab/lab"
	"redislab/lab/collect"
	"redislab/lab/inproc"
	"redislab/tui/internal/watch"
)

// asPublished names each of a lab's nodes by a forwarded port, and makes its own address unreachable, as Docker Desktop
// does.
func asPublished(l *lab.Lab) (o watch.Options) {
	inner := map[string]string{}
	o.Connect.Dial = func(ctx context.Context, _, addr string) (net.Conn, error) {
		if inner[addr] == "" {
			return nil, &net.OpError{Op: "dial", Err: syscall.ENETUNREACH}
		}
		return l.Parts().Clients.Dial(ctx, lab.ClientEnd, inner[addr])
	}
	for i, n := range l.Nodes() {
		target := collect.Options{Addr: fmt.Sprint("127.0.0.1:", 40001+i), Dial: o.Connect.Dial}
		inner[target.Addr], o.Targets = n.Addr(), append(o.Targets, target)
	}
	return o
}

// drawsOnce expects one group in which each node appears once, and only problems of these kinds.
func (w *watched) drawsOnce(kinds ...string) {
	w.t.Helper()
	if len(w.shot.Groups) != 1 || len(w.shot.Groups[0].Nodes) != len(w.lab.Nodes()) {
		w.t.Fatalf("groups = %+v, want one of %d nodes", w.shot.Groups, len(w.lab.Nodes()))
	}
	for _, p := range w.shot.Groups[0].Problems {
		if !slices.Contains(kinds, string(p.Kind)) {
			w.t.Errorf("problem %s: %s; want only %s", p.Kind, p.Text.En, strings.Join(kinds, ", "))
		}
	}
}

func TestPublishedPorts(t *testing.T) {
	for name, c := range map[string]struct {
		topology  lab.Topology
		milestone string
		problems  []string
	}{
		"replica":   {lab.OneToOne(), "in-sync", nil},
		"sentinels": {lab.Sentinel(3, 2), "quorum", []string{"unreachable-address"}},
		"cluster":   {lab.Cluster(3, 1), "slots-served", []string{"unreachable-address"}},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Simulate(t, c.topology.With(lab.Set("appendonly", "yes")), func(t *testing.T, l *lab.Lab) {
				w := startWatching(t, l, asPublished(l))
				defer w.Close()
				w.reports(append([]string{"milestone " + c.milestone}, c.problems...)...)
				w.drawsOnce(c.problems...)
				w.do("kill node-1").reports("127.0.0.1:40001 has stopped", "problem master-down")
				if got := len(w.shot.Groups[0].Nodes); got != len(l.Nodes()) {
					t.Errorf("after the kill, %d nodes are drawn, want %d", got, len(l.Nodes()))
				}
			})
		})
	}
}

// containerConn has its node report another IP address as its own, which must be as long as 127.0.0.1.
type containerConn struct {
	net.Conn
	ip string
}

func (c containerConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	copy(p, bytes.ReplaceAll(p[:n], []byte(" laddr=127.0.0.1:"), []byte(" laddr="+c.ip+":")))
	return n, err
}

// A master knows only the addresses of its replicas. If it has several, each must say which address it has.
func TestPublishedPortsOfSeveralReplicas(t *testing.T) {
	ips := map[string]string{
		"127.0.0.1:40001": "127.0.0.1", "127.0.0.1:40002": "192.0.2.2", "127.0.0.1:40003": "192.0.2.3",
	}
	topology := lab.OneToMany(2).With(lab.Set("appendonly", "yes")).
		WithNode("node-2", lab.Set("replica-announce-ip", "192.0.2.2")).
		WithNode("node-3", lab.Set("replica-announce-ip", "192.0.2.3"))
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		o := asPublished(l)
		for i := range o.Targets {
			o.Targets[i].Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
				c, err := o.Connect.Dial(ctx, network, addr)
				return containerConn{c, ips[addr]}, err
			}
		}
		w := startWatching(t, l, o)
		defer w.Close()
		w.reports("milestone in-sync")
		w.drawsOnce()
	})
}
