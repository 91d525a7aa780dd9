package examples_test

import (
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
)

func clusterClient(l *lab.Lab) *redis.ClusterClient {
	options := &redis.ClusterOptions{}
	for _, node := range l.Nodes() {
		options.Addrs = append(options.Addrs, node.Addr())
	}
	rdb := redis.NewClusterClient(options)
	l.Adopt(rdb) // the lab connects it to the simulated network, and closes it
	return rdb
}

func TestHashTagsKeepKeysTogether(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) { // three masters with a replica each
		ctx, rdb := t.Context(), clusterClient(l)
		if err := rdb.MSet(ctx, "ann:name", "Ann", "ann:city", "Oslo").Err(); !redis.HasErrorPrefix(err, "CROSSSLOT") {
			t.Errorf("MSET without a hash tag: %v, want CROSSSLOT", err)
		}
		if err := rdb.MSet(ctx, "{ann}:name", "Ann", "{ann}:city", "Oslo").Err(); err != nil {
			t.Errorf("MSET with a hash tag: %v", err)
		}
	})
}

func TestReplicaWinsTheElection(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) {
		ctx, rdb, old := t.Context(), clusterClient(l), l.MasterOf(t, "greeting")
		if err := rdb.Set(ctx, "greeting", "hello", 0).Err(); err != nil {
			t.Fatal(err)
		}
		if err := l.WaitReady(ctx); err != nil { // the replica has the write
			t.Fatal(err)
		}

		old.Kill()
		master, err := l.WaitMasterOf(ctx, "greeting", old) // 15 simulated seconds and more
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("%s has replaced %s", master.ID(), old.ID())

		// The client's first commands still go to the dead master. Their failure makes it reload the slot map.
		got, err := rdb.Get(ctx, "greeting").Result()
		for tries := 0; err != nil && tries < 10; tries++ {
			time.Sleep(100 * time.Millisecond)
			got, err = rdb.Get(ctx, "greeting").Result()
		}
		if got != "hello" {
			t.Errorf("after the election, GET = %q, %v; want hello", got, err)
		}
	})
}

func TestClientFollowsAReshard(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) {
		ctx, rdb := t.Context(), clusterClient(l)
		if err := rdb.Set(ctx, "foo", "bar", 0).Err(); err != nil { // slot 12182, on node-3
			t.Fatal(err)
		}

		if _, err := l.MoveSlots(ctx, lab.Move{To: "node-1", Slots: []lab.Slots{{First: 12100, Last: 12199}}}); err != nil {
			t.Fatal(err)
		}

		if got := l.MasterOf(t, "foo").ID(); got != "node-1" {
			t.Errorf("after the reshard, foo is on %s, want node-1", got)
		}
		if got, err := rdb.Get(ctx, "foo").Result(); got != "bar" { // node-3 replies MOVED, and the client follows
			t.Errorf("after the reshard, GET = %q, %v; want bar", got, err)
		}
	})
}
