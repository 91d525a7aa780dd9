package proc_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/backend/conformance"
	"redislab/lab/proc"
	"redislab/lab/view"
	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

// backendOf returns a backend of the real server of a version, and skips the test if there is none.
func backendOf(t testing.TB, v version.Version) backend.Backend {
	t.Helper()
	b, err := proc.RedisAt(recording.RequireServerOf(t, v))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestConformanceOfLaterServers(t *testing.T) {
	for _, v := range []version.Version{version.Redis74, version.Redis88, version.Valkey80, version.Valkey91} {
		t.Run(v.String(), func(t *testing.T) {
			recording.RequireServerOf(t, v)
			conformance.Run(t, conformance.Subject{New: func(t testing.TB) backend.Backend { return backendOf(t, v) }})
		})
	}
}

// TestBothConnectionsOfASyncAreReplicationLinks checks that a fault on replication links reaches the second connection, and one on client links does not.
func TestBothConnectionsOfASyncAreReplicationLinks(t *testing.T) {
	for v, directive := range map[version.Version]string{version.Redis88: "repl-rdb-channel", version.Valkey91: "dual-channel-replication-enabled"} {
		t.Run(v.String(), func(t *testing.T) {
			pair := lab.Topology{Name: "pair", Nodes: []backend.NodeSpec{{ID: "a"}, {ID: "b"}}}
			l := lab.Run(t, pair.With(lab.Set(directive, "yes")), backendOf(t, v))
			const delay = 100 * time.Millisecond
			a, b := l.MustNode("a"), l.MustNode("b")
			if err := l.Cut("a", "b", view.ClientLink); err != nil {
				t.Fatal(err)
			}
			if err := l.Delay("a", "b", delay, view.ReplicationLink); err != nil {
				t.Fatal(err)
			}
			if err := b.Do(t.Context(), "REPLICAOF", a.Host(), a.Port()).Err(); err != nil {
				t.Fatal(err)
			}
			second, received := awaitLogLine(t, b, "initialize RDB channel"), awaitLogLine(t, b, "receiving streamed RDB")
			if took := received.Sub(second); took < 2*delay {
				t.Errorf("the snapshot began to arrive after %v, want at least a round trip of %v", took, 2*delay)
			}
		})
	}
}

// awaitLogLine returns the time of the first line with a text in a node's log.
func awaitLogLine(t *testing.T, n *lab.Node, text string) time.Time {
	t.Helper()
	for deadline := time.Now().Add(timeout); time.Now().Before(deadline); <-time.After(10 * time.Millisecond) {
		for _, line := range n.Logs() {
			if strings.Contains(line, text) {
				at, err := time.Parse("02 Jan 2006 15:04:05.000", strings.Join(strings.Fields(line)[1:5], " "))
				if err != nil {
					t.Fatal(err)
				}
				return at
			}
		}
	}
	t.Fatalf("no line with %q in %q", text, n.Logs())
	return time.Time{}
}

func TestCheckEventsNoticesAQuietLog(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	l, err := lab.Start(ctx, lab.OneToOne().With(lab.Set("loglevel", "warning")), realBackend(t))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if err := l.WaitReady(ctx); err != nil {
		t.Fatal(err)
	}
	const want = "node-1 has 0 events repl.psync, but INFO counts 1 full and 0 partial syncs"
	if err := l.CheckEvents(ctx); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("error: %v, want %q", err, want)
	}
}
