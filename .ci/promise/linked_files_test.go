package promise

import (
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
)

// These are the files of lab/examples, which README.md offers for copying.

func TestAppendOnlyFileSurvivesACrash(t *testing.T) {
	topology := lab.Single().With(lab.Set("appendonly", "yes"), lab.Set("appendfsync", "always"))
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		ctx, node := t.Context(), l.Master(t)
		rdb := redis.NewClient(&redis.Options{Addr: node.Addr()})
		l.Adopt(rdb) // the lab connects it to the simulated network, and closes it
		if err := rdb.Set(ctx, "greeting", "hello", 0).Err(); err != nil {
			t.Fatal(err)
		}

		node.Kill()
		if err := rdb.Ping(ctx).Err(); err == nil {
			t.Fatal("a killed node has answered")
		}
		if err := node.Restart(ctx); err != nil {
			t.Fatal(err)
		}

		if got, err := rdb.Get(ctx, "greeting").Result(); got != "hello" {
			t.Errorf("after the restart, GET = %q, %v; want hello", got, err)
		}
	}, lab.Strict())
}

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
	}, lab.Strict())
}

func TestSentinelsReplaceADeadMaster(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) { // three sentinels, two replicas
		ctx, old := t.Context(), l.Master(t)
		rdb := redis.NewFailoverClient(&redis.FailoverOptions{
			MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs(), Dialer: l.Dialer("client"),
		})
		l.Adopt(rdb) // the lab closes it
		if err := rdb.Incr(ctx, "visits").Err(); err != nil {
			t.Fatal(err)
		}
		if err := l.WaitReady(ctx); err != nil { // the replicas have the write
			t.Fatal(err)
		}

		old.Kill()
		master, err := l.WaitFailover(ctx, lab.MyMaster, old.Addr()) // 30 simulated seconds
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("the sentinels have replaced %s with %s", old.ID(), master.ID())

		if got, err := rdb.Incr(ctx, "visits").Result(); got != 2 {
			t.Errorf("after the failover, INCR = %d, %v; want 2", got, err)
		}
	}, lab.Strict())
}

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
	}, lab.Strict())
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
	}, lab.Strict())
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
	}, lab.Strict())
}
