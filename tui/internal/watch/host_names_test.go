package watch_test

import (
	"context"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/tui/internal/watch"
)

// fakeDNS knows either all names or none.
type fakeDNS struct {
	resolves atomic.Bool
	lookups  atomic.Int64
}

func (d *fakeDNS) lookupHost(_ context.Context, name string) ([]string, error) {
	d.lookups.Add(1)
	if !d.resolves.Load() {
		return nil, &net.DNSError{Name: name, Err: "no such host", IsNotFound: true}
	}
	return []string{"127.0.0.1"}, nil
}

// watch watches a lab as processes, or else from its first node on.
func (d *fakeDNS) watch(t *testing.T, l *lab.Lab, o watch.Options) *watched {
	o.LookupHost = d.lookupHost
	o.Connect.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
		if port, ok := strings.CutPrefix(addr, "db.invalid:"); ok {
			ips, err := d.lookupHost(ctx, "db.invalid")
			if err != nil {
				return nil, &net.OpError{Op: "dial", Err: err}
			}
			addr = net.JoinHostPort(ips[0], port)
		}
		return dialerOf(l)(ctx, network, addr)
	}
	if o.Scan == nil {
		return watchByName(t, l, o, "node-1")
	}
	w := startWatching(t, l, o)
	t.Cleanup(w.Close)
	return w
}

// announceName has each node announce one host name, and redirect by a form of address.
func announceName(w *watched, form string) {
	for _, n := range w.lab.Nodes() {
		w.send(n.ID(), "CONFIG", "SET", "cluster-announce-hostname", "db.invalid")
	}
	w.changesIn(10 * time.Second) // until the others have heard it
	for _, n := range w.lab.Nodes() {
		w.send(n.ID(), "CONFIG", "SET", "cluster-preferred-endpoint-type", form)
	}
}

var healthyCluster = lab.Cluster(3, 1).With(lab.Set("appendonly", "yes"))

func TestRedirectsToAnUnknownName(t *testing.T) {
	for way, options := range map[string]func(*lab.Lab) watch.Options{
		"processes": func(l *lab.Lab) watch.Options { return asProcesses(l) },
		"one port":  func(*lab.Lab) watch.Options { return watch.Options{} },
	} {
		t.Run(way, func(t *testing.T) {
			inproc.Simulate(t, healthyCluster, func(t *testing.T, l *lab.Lab) {
				var dns fakeDNS
				w := dns.watch(t, l, options(l))
				w.reports("milestone slots-served")
				announceName(w, "hostname")
				if err := l.MustNode("node-1").Do(t.Context(), "GET", "foo").Err(); err == nil {
					t.Fatal("GET of another master's key succeeded, want MOVED")
				}
				w.reports("question unreachable-address: .*db.invalid")
				w.changesIn(15 * time.Second) // nor does watch blame the client for not following
				w.drawsOnce("unreachable-address")

				dns.resolves.Store(true)
				w.reports("solved unreachable-address")
			})
		})
	}
}

func TestUnusedNamesAreNotLookedUp(t *testing.T) {
	for form, only := range map[string]bool{"ip": false, "hostname": true} {
		inproc.Simulate(t, healthyCluster, func(t *testing.T, l *lab.Lab) {
			var dns fakeDNS
			o := asProcesses(l)
			o.Connect.OnlyFirst = only
			w := dns.watch(t, l, o)
			announceName(w, form)
			if got := w.changesIn(15*time.Second, "problem", "question"); len(got) > 0 || dns.lookups.Load() > 0 {
				t.Errorf("by %s, --only %t: %+v after %d lookups, want none", form, only, got, dns.lookups.Load())
			}
		})
	}
}
