package inproc_test

import (
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
)

// A lab that is started again in its folder has what was written after a failover: the new master is still the master.
func TestReusedDirAfterFailover(t *testing.T) {
	dir := t.TempDir()
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		if err := l.WaitReady(t.Context()); err != nil {
			t.Fatal(err)
		}
		old := l.Master(t)
		if err := old.Kill(); err != nil {
			t.Fatal(err)
		}
		if _, err := l.WaitFailover(t.Context(), lab.MyMaster, old.Addr()); err != nil {
			t.Fatal(err)
		}
		if err := l.Master(t).Client().Set(t.Context(), "k", "later", 0).Err(); err != nil {
			t.Fatal(err)
		}
	}, lab.Dir(dir))
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		if err := l.WaitReady(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, n := range l.Nodes()[:3] {
			if got := n.Client().Get(t.Context(), "k").Val(); got != "later" {
				t.Errorf("%s has %q, want %q", n.ID(), got, "later")
			}
		}
		if l.Master(t).ID() == "node-1" {
			t.Error("node-1 is master again, want the replica that replaced it")
		}
	}, lab.Dir(dir))
}
