package shop

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestScan(t *testing.T) {
	withLab(t, clusterLab(), func(t *testing.T, l *lab.Lab) {
		ctx, sessions, pipe := t.Context(), OpenSessions(labEnv(t, l, "client-shop")), l.ClusterClient().Pipeline()
		var want []string
		for i := range 30 { // so few that some pages of a scan are empty
			want = append(want, fmt.Sprintf("session:%02d", i))
			pipe.Set(ctx, want[i], "ann", 0)
		}
		for i := range 4000 {
			pipe.Set(ctx, fmt.Sprint("sessions-per-day:", i), 1, 0)
		}
		_, err := pipe.Exec(ctx)
		noError(t, "storing sessions", cmp.Or(err, l.WaitReady(ctx)))
		all := func() error {
			got, err := sessions.All(ctx)
			slices.Sort(got)
			if err == nil && !slices.Equal(got, want) {
				different := len(slices.Compact(got))
				return fmt.Errorf("got %d keys, %d different; want the %d sessions", len(got), different, len(want))
			}
			return err
		}
		noError(t, "All", returnsWithin(t, 10*time.Second, "All", all))
		for _, n := range l.Nodes() {
			keys, _ := n.Calls(ctx, "keys")
			scans, _ := n.Calls(ctx, "scan")
			if keys > 0 || scans == 1 {
				t.Fatalf("All has blocked %s: it has read over 1000 keys with one command", n.ID())
			}
		}

		time.Sleep(5 * time.Second) // by now, all nodes list the replicas as online
		old := l.MasterOf(t, "session:00")
		l.Cut(old.ID(), "*", lab.ReplicationLink)
		note(l, "session:00 ends, and its master deletes it")
		mustDo(t, old, "DEL", "session:00")
		want = want[1:]
		noError(t, "All while a replica still has a session that has ended", all())
		l.Heal()
		noError(t, "waiting for the replicas", l.WaitReady(ctx))

		old.Kill()
		got, err := sessions.All(ctx)
		if err == nil && len(got) != len(want) {
			t.Fatalf("a master is dead, but All returned %d of %d sessions without an error", len(got), len(want))
		}
		master, err := l.WaitMasterOf(ctx, "session:00", old)
		noError(t, "waiting for the election", err)
		if isOnRealRedis() { // it may be Redis 7.0
			noError(t, "restarting the old master", old.Restart(ctx))
		}
		worksWithin(t, 90*time.Second, "All after the election", all)

		// A scan can meet a moving key on both masters.
		key := want[slices.IndexFunc(want, func(key string) bool { return l.MasterOf(t, key) != master })]
		move, err := l.OpenSlot(ctx, lab.SlotOf(key), master.ID())
		noError(t, "opening a slot", err)
		worksWithin(t, 10*time.Second, "MIGRATE", func() error {
			return move.From.Do(ctx, "MIGRATE", master.Host(), master.Port(), key, 0, 5000, "COPY").Err()
		})
		note(l, "%s is moving, and two masters have it", key)
		noError(t, "All while a session moves", all())
	})

	sweepLab(t, clusterLab(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		sessions, admin := OpenSessions(sweptEnv(t, l, c)), l.ClusterClient()
		for i := range 9 {
			noError(t, "storing a session", admin.Set(t.Context(), fmt.Sprint("session:", i), "ann", 0).Err())
		}
		_ = c.Run(func(ctx context.Context) error {
			got, err := sessions.All(ctx)
			if err == nil && len(got) != 9 {
				t.Fatalf("All returned %d of 9 sessions without an error", len(got))
			}
			return err
		})
	})
}
