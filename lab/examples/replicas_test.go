package examples_test

import (
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
)

func TestReplicaServesReadsUntilYouPromoteIt(t *testing.T) {
	inproc.Simulate(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab) {
		ctx, master := t.Context(), l.Master(t)
		replica := redis.NewClient(&redis.Options{Addr: l.MustNode("node-2").Addr()})
		l.Adopt(replica) // the lab connects it to the simulated network, and closes it
		if err := master.Client().Set(ctx, "greeting", "hello", 0).Err(); err != nil {
			t.Fatal(err)
		}
		if err := l.WaitReady(ctx); err != nil { // the replicas have the write
			t.Fatal(err)
		}

		master.Kill()
		if got, err := replica.Get(ctx, "greeting").Result(); got != "hello" {
			t.Errorf("GET on the replica = %q, %v; want hello", got, err)
		}
		if err := replica.Set(ctx, "greeting", "bye", 0).Err(); !redis.HasErrorPrefix(err, "READONLY") {
			t.Errorf("SET on the replica: %v, want READONLY", err)
		}

		if err := replica.Do(ctx, "REPLICAOF", "NO", "ONE").Err(); err != nil { // without sentinels, nobody else does
			t.Fatal(err)
		}
		if err := replica.Set(ctx, "greeting", "bye", 0).Err(); err != nil {
			t.Errorf("SET after the promotion: %v", err)
		}
	})
}
