package collect_test

import (
	"context"
	"errors"
	"net"
	"slices"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/collect"
	"redislab/lab/inproc"
	"redislab/lab/view"
)

func pollerOf(l *lab.Lab, id string) *collect.Poller {
	dial := func(ctx context.Context, _, addr string) (net.Conn, error) {
		return l.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
	}
	return collect.NewPoller(collect.Options{Addr: l.MustNode(id).Addr(), Dial: dial})
}

func TestPollerFindsThePeersOfEachRole(t *testing.T) {
	for _, c := range []struct {
		topology lab.Topology
		node     string
		role     view.Role
	}{
		{lab.OneToOne(), "node-2", view.Replica},
		{lab.Sentinel(1, 1), "sentinel-1", view.SentinelRole},
		{lab.Cluster(3, 0), "node-2", view.Master},
	} {
		inproc.Simulate(t, c.topology, func(t *testing.T, l *lab.Lab) {
			p := pollerOf(l, c.node)
			defer p.Close()
			for range 2 { // the second poll reuses parts of the first
				r, err := p.Poll(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				if r.Role != c.role || !slices.Contains(r.Peers(), l.MustNode("node-1").Addr()) {
					t.Errorf("role = %s, peers = %v; want %s, and node-1 among them", r.Role, r.Peers(), c.role)
				}
			}
		})
	}
}

func TestPollerSaysHowLongANodeIsSilent(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		p, n := pollerOf(l, "node-1"), l.MustNode("node-1")
		defer p.Close()
		if err := n.Pause(); err != nil {
			t.Fatal(err)
		}
		var during time.Duration
		resumed := make(chan error, 1)
		time.AfterFunc(time.Second, func() {
			during = p.Waiting()
			resumed <- n.Resume()
		})
		_, err := p.Poll(t.Context())
		if err := errors.Join(err, <-resumed); err != nil {
			t.Fatal(err)
		}
		if during != time.Second || p.Waiting() != 0 {
			t.Errorf("Waiting = %v during the pause and %v after it, want 1s and 0s", during, p.Waiting())
		}
	})
}
