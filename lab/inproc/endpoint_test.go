package inproc_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/view"
)

// nodeBehind returns the ID of the node that answers a client, or "" if none does.
func nodeBehind(t *testing.T, l *lab.Lab, c *redis.Client) string {
	runID := view.ParseInfo(c.Info(t.Context(), "server").Val())["run_id"]
	for _, n := range l.View(t.Context()).Nodes {
		if n.RunID == runID && runID != "" {
			return n.ID
		}
	}
	return ""
}

// wantNewConnections makes a new connection to the endpoint for each node that is wanted, in any order.
func wantNewConnections(t *testing.T, l *lab.Lab, want ...string) {
	t.Helper()
	var got []string
	for range want {
		got = append(got, nodeBehind(t, l, l.NewObserver().EndpointClient()))
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("new connections reach %q, want %q", got, want)
	}
}

func TestEndpointFollowsTheMaster(t *testing.T) {
	for connections, wantOld := range map[string]string{"keep": "node-1", "close": "node-2"} {
		simulateText(t, "sentinel:3,1 down-after-milliseconds=1500 endpoint=master endpoint-delay=5s endpoint-connections="+connections, func(t *testing.T, l *lab.Lab) {
			old := l.NewObserver().EndpointClient()
			nodeBehind(t, l, old)
			mustDo(t, l, "isolate node-1", "wait-failover", "wait 3s")
			wantNewConnections(t, l, "node-1")
			mustDo(t, l, "wait 3s")
			wantNewConnections(t, l, "node-2", "node-2")
			if got := nodeBehind(t, l, old); got != wantOld {
				t.Errorf("with %s, the old client reaches %q, want %q", connections, got, wantOld)
			}
			addr := l.EndpointAddr()
			mustDo(t, l, "endpoint delay=1m", "reset")
			if got, _ := l.Exec(t.Context(), "endpoint"); !strings.HasPrefix(got, addr+" -> node-1 (master delay=5s") {
				t.Errorf("after a reset, the endpoint is %q", got)
			}
		})
	}
}

func TestEndpointSpreadsOverAllMasters(t *testing.T) {
	simulateText(t, "one-to-one endpoint=any-master endpoint-delay=3s requirepass=secret", func(t *testing.T, l *lab.Lab) {
		l.MustNode("node-2").Do(t.Context(), "REPLICAOF", "NO", "ONE")
		mustDo(t, l, "wait 1500ms")
		wantNewConnections(t, l, "node-1", "node-1")
		mustDo(t, l, "wait 2s")
		wantNewConnections(t, l, "node-1", "node-2")
		mustDo(t, l, "cut endpoint node-1", "wait 2100ms")
		wantNewConnections(t, l, "node-2", "node-2")
		mustDo(t, l, "kill node-2", "wait 2s")
		wantNewConnections(t, l, "")
		mustDo(t, l, "heal endpoint node-1", "wait 4s")
		wantNewConnections(t, l, "node-1")
		mustDo(t, l, "cut client endpoint")
		wantNewConnections(t, l, "")
		wantWrite(t, l.MustNode("node-1"), "")
	})
}

func TestLoadUsesTheEndpoint(t *testing.T) {
	simulateText(t, "sentinel:3,1 down-after-milliseconds=1500 endpoint=master endpoint-delay=6s", func(t *testing.T, l *lab.Lab) {
		mustDo(t, l, "load writes 10", "wait 1s", "kill master", "wait 12s")
		if s := l.WriteLoad(); s.Longest.Seconds() < 7.5 || s.Without > 0 {
			t.Errorf("the outage lasted %s, and still lasts for %s; want an end after the failover and the delay", s.Longest, s.Without)
		}
	})
}
