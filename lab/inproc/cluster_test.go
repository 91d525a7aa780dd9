package inproc_test

import (
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
)

// A cluster with Redis's default timeout: a node must be silent for fifteen seconds before it counts as down.
func TestClusterWithDefaultTimeouts(t *testing.T) {
	began := time.Time{}
	inproc.Bubble(t, func(t *testing.T) {
		began = time.Now()
		l := lab.Run(t, lab.Cluster(3, 1), inproc.Sim())
		if took := time.Since(began); took > 300*time.Millisecond {
			t.Errorf("nodes that know each other are ready after %s, want at most 300ms", took)
		}
		old, c := l.MasterOf(t, "user:7"), l.ClusterClient()
		if err := c.Set(t.Context(), "user:7", "before", 0).Err(); err != nil {
			t.Fatal(err)
		}
		if err := l.WaitReady(t.Context()); err != nil { // the replica has it
			t.Fatal(err)
		}
		if err := old.Kill(); err != nil {
			t.Fatal(err)
		}
		killed := time.Now()
		if _, err := l.WaitMasterOf(t.Context(), "user:7", old); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(killed); took < 15*time.Second || took > 25*time.Second {
			t.Errorf("a new master serves after %s, want took at least 15s and at most 25s", took)
		}
		time.Sleep(2 * time.Second) // the client looks at the map each second
		if got, err := c.Get(t.Context(), "user:7").Result(); got != "before" || err != nil {
			t.Errorf("the client finds %q, %v; want %q, no error", got, err, "before")
		}
	})
}

func TestClusterIsCreatedQuickly(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 1).Unassembled(), func(t *testing.T, l *lab.Lab) {
		began := time.Now()
		if err := l.CreateCluster(t.Context()); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(began); took > 600*time.Millisecond {
			t.Errorf("created after %s, want at most 600ms", took)
		}
	})
}

// What can never happen is an error at once.
func TestImpossibleWaitsFailFast(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(1, 1), func(t *testing.T, l *lab.Lab) {
		old, began := l.Master(t), time.Now()
		if _, err := l.WaitFailover(t.Context(), "orders", old.Addr()); err == nil || !strings.Contains(err.Error(), "the sentinels watch mymaster") {
			t.Errorf("a wrong name: %v, want an error containing %q", err, "the sentinels watch mymaster")
		}
		if _, err := l.WaitMasterOf(t.Context(), "k", old); err == nil {
			t.Error("WaitMasterOf without a cluster succeeded, want an error")
		}
		if took := time.Since(began); took > time.Second {
			t.Errorf("waited for %v, want at most 1s", took)
		}
		old.Kill()
		if now, err := l.WaitFailover(t.Context(), lab.MyMaster, old.ID()); err != nil || now == old {
			t.Errorf("named by its ID: %v, %v; want a new master", now, err)
		}
	})
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		if _, err := l.WaitFailover(t.Context(), lab.MyMaster, "node-1"); err == nil {
			t.Error("WaitFailover without sentinels succeeded, want an error")
		}
	})
}
