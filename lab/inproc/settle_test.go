package inproc_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
)

func mustDo(t *testing.T, l *lab.Lab, lines ...string) {
	t.Helper()
	for _, line := range lines {
		if err := l.Do(t.Context(), line); err != nil {
			t.Fatal(line, err)
		}
	}
}

// wantWrite sends a write to a node, and expects an error of the given kind; "" means none.
func wantWrite(t *testing.T, n *lab.Node, kind string) {
	t.Helper()
	if err := n.Do(t.Context(), "INCR", "k").Err(); lab.ErrorKind(err) != kind {
		t.Errorf("a write at %s: got %v, want %q", n.ID(), err, kind)
	}
}

func TestDamagedDisks(t *testing.T) {
	inproc.Simulate(t, lab.Single().With(lab.Set("appendonly", "yes")), func(t *testing.T, l *lab.Lab) {
		n := l.Master(t)
		mustDo(t, l, "slow-disk node-1 2s")
		began := time.Now()
		if wantWrite(t, n, ""); time.Since(began) != 2*time.Second {
			t.Errorf("a write took %s, want 2s", time.Since(began))
		}
		// While an fsync runs, everysec puts off writing the log, as in Redis. The wait lets the fsync end, and keeps later writes
		// apart from the node's timer, which starts the next one.
		mustDo(t, l, "repair node-1", "wait 10ms", "fill-disk node-1")
		wantWrite(t, n, "") // as in Redis, the write that finds the disk full is acknowledged
		wantWrite(t, n, "MISCONF")
		if err := n.Do(t.Context(), "SAVE").Err(); err == nil {
			t.Error("SAVE worked, want an error")
		}
		mustDo(t, l, "repair node-1", "wait 2s")
		wantWrite(t, n, "")
		mustDo(t, l, "kill node-1", "repair node-1")
		n.Check(t, "k", "3")
		if err := l.Do(t.Context(), "wipe node-1"); err == nil || !strings.Contains(err.Error(), "a node that has ended") {
			t.Errorf("wiping a node that runs: %v, want an error containing %q", err, "a node that has ended")
		}
		mustDo(t, l, "stop node-1", "wipe node-1", "restart node-1")
		if n.Exists("k") {
			t.Error("the key has survived, want it to be wiped")
		}
	})
}

func TestStopReturnsOnAFullDisk(t *testing.T) {
	for name, fault := range map[string]string{"slow disk": "slow-disk node-1 200ms", "lagging replica": "pause node-2"} {
		t.Run(name, func(t *testing.T) {
			inproc.Simulate(t, lab.OneToOne().With(lab.Set("appendonly", "yes"), lab.Set("save", "3600 1")), func(t *testing.T, l *lab.Lab) {
				n := l.Master(t)
				mustDo(t, l, "wait 2010ms", "fill-disk node-1", fault)
				n.Do(t.Context(), "INCR", "k")
				mustDo(t, l, "wait 2s")
				defer time.AfterFunc(time.Minute, func() { panic("Stop hangs") }).Stop()
				if err := n.Stop(t.Context()); err == nil || !strings.Contains(err.Error(), "Errors trying to SHUTDOWN") {
					t.Errorf("Stop = %v, want the error of a failed SHUTDOWN", err)
				}
				wantWrite(t, n, "MISCONF")
				mustDo(t, l, "repair node-1", "stop node-1", "restart node-1")
				n.Check(t, "k", "1")
			})
		})
	}
}

func TestFullMemoryLastsUntilTheRepair(t *testing.T) {
	inproc.Simulate(t, lab.Single().With(lab.Set("maxmemory", "50mb")), func(t *testing.T, l *lab.Lab) {
		n := l.Master(t)
		mustDo(t, l, "fill-memory node-1", "fill-memory node-1")
		wantWrite(t, n, "OOM")
		n.Do(t.Context(), "CONFIG", "REWRITE") // as sentinels do
		mustDo(t, l, "repair node-1", "restart node-1")
		if got := n.Client().ConfigGet(t.Context(), "maxmemory").Val()["maxmemory"]; got != "52428800" {
			t.Errorf("maxmemory is %s, want %q", got, "52428800")
		}
	})
}

func TestLostReplyAndClockJump(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		n := l.Master(t)
		mustDo(t, l, "lose-reply node-1 incr")
		n.Do(t.Context(), "SET", "k", "1", "EX", "60")
		wantWrite(t, n, "closed")
		n.Check(t, "k", "2")
		if mustDo(t, l, "advance 1m"); n.Exists("k") {
			t.Error("the key has not expired")
		}
	})
}

func TestSettleWaitsForBackgroundWork(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		s, err := lab.ParseScenario("topology sentinel\n5s pause node-3\n6s fill-memory node-2\n7s kill node-1\n8s isolate sentinel-1\n60s end")
		if err != nil {
			t.Fatal(err)
		}
		l.Meanwhile(func(ctx context.Context) error { return s.Play(ctx, l) })
		l.Settle(t)
		if m := l.Master(t); m.ID() != "node-2" || len(l.Faults()) > 0 {
			t.Errorf("the master is %s, faults: %v; want ID = %q, len(Faults) = 0", m.ID(), l.Faults(), "node-2")
		}
		wantWrite(t, l.Master(t), "")
	})
}

// A failover ends one half of a slot's move. Settle must bring the keys together again.
func TestSettleFinishesMoves(t *testing.T) {
	for _, lines := range []string{"", "kill node-1;wait 30s", "kill node-2;wait 30s"} {
		inproc.Simulate(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) {
			c := l.ClusterClient()
			c.MSet(t.Context(), "{b}1", "x", "{b}2", "y") // slot 3300, of node-1
			mustDo(t, l, "open-slot 3300 node-2", "move-keys 3300 1", "wait 1s")
			mustDo(t, l, strings.FieldsFunc(lines, func(r rune) bool { return r == ';' })...)
			l.Settle(t)
			if n, err := l.MasterOf(t, "{b}").Client().Exists(t.Context(), "{b}1", "{b}2").Result(); n != 2 {
				t.Errorf("after %q: %d keys, %v; want 2", lines, n, err)
			}
		})
	}
}
