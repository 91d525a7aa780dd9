package shop

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"redislab/lab"
)

func TestScan(t *testing.T) {
	withLab(t, clusterLab(), func(t *testing.T, l *lab.Lab) {
		ctx, sessions, pipe := t.Context(), OpenSessions(labEnv(t, l, "client-shop")), l.ClusterClient().Pipeline()
		var want []string
		for i := range 1000 {
			want = append(want, fmt.Sprintf("session:%04d", i))
			pipe.Set(ctx, want[i], "ann", 0)
			pipe.Set(ctx, fmt.Sprint("other:", i), 1, 0)
		}
		_, err := pipe.Exec(ctx)
		noError(t, "storing sessions", cmp.Or(err, l.WaitReady(ctx)))

		var got []string
		noError(t, "All", returnsWithin(t, 10*time.Second, "All", func() (err error) {
			got, err = sessions.All(ctx)
			return err
		}))
		slices.Sort(got)
		if !slices.Equal(got, want) {
			different := len(slices.Compact(slices.Clone(got)))
			t.Fatalf("All returned %d keys, %d of them different; want the 1000 sessions", len(got), different)
		}
		for _, n := range l.Nodes() {
			if calls, _ := n.Calls(ctx, "keys"); calls > 0 {
				t.Fatalf("All has sent KEYS to %s", n.ID())
			}
		}

		l.MasterOf(t, want[0]).Kill()
		if got, err := sessions.All(ctx); err == nil && len(got) != len(want) {
			t.Fatalf("a master is dead, but All returned %d of 1000 sessions without an error", len(got))
		}
	})
}
