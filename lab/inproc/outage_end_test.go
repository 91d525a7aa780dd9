package inproc_test

import (
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
)

// Once go-redis knows that a master has failed, it refuses writes by itself. That is not the end of the outage.
func TestOnlyAMasterEndsAnOutage(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 0, lab.Set("cluster-node-timeout", "1000")), func(t *testing.T, l *lab.Lab) {
		c := l.NewObserver().ClusterClient()
		l.MasterOf(t, "foo").Kill()
		for range 10 {
			c.ReloadState(t.Context())
			mustDo(t, l, "wait 400ms")
			if c.Set(t.Context(), "foo", "bar", 0).Err() == nil {
				t.Fatal("a dead master has acknowledged a write")
			}
		}
		count := map[string]int{}
		for _, e := range l.Events() {
			count[e.Kind]++
		}
		if count[view.EventOutage] != 1 || count[view.EventWriting] != 0 {
			t.Errorf("%d outages began and %d ended, want 1 and 0", count[view.EventOutage], count[view.EventWriting])
		}
	})
}
