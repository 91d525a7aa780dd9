package fleet_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/redis/event"
)

func infoCalls(t *testing.T, n *lab.Node) (calls int) {
	t.Helper()
	stats := n.Client().InfoMap(t.Context(), "commandstats").Item("Commandstats", "cmdstat_info")
	if _, err := fmt.Sscanf(stats, "calls=%d", &calls); err != nil {
		t.Fatalf("cmdstat_info = %q: %v", stats, err)
	}
	return calls
}

func TestWaitSeesAnElectionAtOnceWithFewPolls(t *testing.T) {
	inproc.Repeat(t, 1, func(t *testing.T, b *inproc.Backend) {
		l := lab.Run(t, lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "1000")), b)
		old, bystander := l.MasterOf(t, "a"), l.MasterOf(t, "b")
		callsBefore := infoCalls(t, bystander)
		if err := old.Kill(); err != nil {
			t.Fatal(err)
		}
		if _, err := l.WaitMasterOf(t.Context(), "a", old); err != nil {
			t.Fatal(err)
		}

		events := l.Events()
		won := events[slices.IndexFunc(events, func(e lab.Event) bool { return e.Kind == event.ClusterWon })]
		if late := time.Since(won.At); late > 250*time.Millisecond {
			t.Errorf("the wait has ended %s after the election, want at most 250ms", late)
		}
		const sectionsPerPoll = 4
		if polls := (infoCalls(t, bystander) - callsBefore) / sectionsPerPoll; polls > 20 {
			t.Errorf("the wait has polled %d times, want at most 20", polls)
		}
	})
}
