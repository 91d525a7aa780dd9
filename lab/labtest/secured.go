package labtest

import (
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
)

func securedCases() []testCase {
	return []testCase{
		{name: "secured/single", body: securedSingle},
		{name: "secured/replicas", body: securedReplicas, waits: true},
		{name: "secured/sentinel", body: securedSentinel, waits: true},
		{name: "secured/cluster", body: securedCluster, waits: true},
	}
}

// secured starts a topology with TLS and a password, and checks that clients need both.
func secured(t *testing.T, topology lab.Topology, b lab.Backend) *lab.Lab {
	t.Helper()
	l := lab.Run(t, topology, b, lab.WithTLS(), lab.WithPassword("s3cret"))
	n := l.MustNode("node-1")
	set(t, n, lab.KeyIn(0), "v")
	if !b.Capabilities().OwnPorts {
		own := redis.NewClient(&redis.Options{Addr: n.Addr(), TLSConfig: l.TLSConfig(), MaxRetries: -1})
		defer own.Close()
		if kind := lab.ErrorKind(own.Get(t.Context(), lab.KeyIn(0)).Err()); kind != "NOAUTH" {
			t.Errorf("a program's own client, without the password: %q", kind)
		}
	}
	c, err := b.Dial(within(t, patience), lab.ClientEnd, n.Addr())
	must(t, err)
	defer c.Close()
	must(t, c.SetDeadline(time.Now().Add(patience)))
	_, err = c.Write([]byte("PING\r\n"))
	must(t, err)
	answer := make([]byte, 5)
	if size, err := c.Read(answer); err == nil && (answer[0] == '+' || answer[0] == '-') {
		t.Errorf("without TLS, the node answers %q", answer[:size])
	}
	return l
}

func securedSingle(t *testing.T, b lab.Backend) {
	l := secured(t, lab.Single().With(lab.Set("appendonly", "yes"), lab.Set("appendfsync", "always")), b)
	n := l.MustNode("node-1")
	must(t, n.Kill())
	must(t, n.Restart(within(t, patience)))
	if v := get(t, n, lab.KeyIn(0)); v != "v" {
		t.Errorf("after a restart: %q", v)
	}
}

func securedReplicas(t *testing.T, b lab.Backend) {
	l := secured(t, lab.OneToMany(2), b)
	must(t, l.MustNode("node-1").Do(within(t, patience), "FAILOVER").Err())
	await(t, "a replica is the master", func() (any, bool) {
		role, err := l.MustNode("node-1").Role(within(t, patience))
		return err, role == lab.Replica
	})
	must(t, l.WaitReady(within(t, patience)))
	set(t, l.Master(t), "k", "after")
	if v := get(t, l.Master(t), "k"); v != "after" {
		t.Errorf("the new master has %q", v)
	}
}

func securedSentinel(t *testing.T, b lab.Backend) {
	l := secured(t, lab.Sentinel(3, 2, quick()...), b)
	ctx, old := within(t, time.Minute), l.MustNode("node-1")
	must(t, old.Kill())
	_, err := l.WaitFailover(ctx, lab.MyMaster, old.Addr())
	must(t, err)
	must(t, l.FailoverClient(lab.MyMaster).Set(ctx, "k", "after", 0).Err())
	must(t, old.Restart(ctx))
	must(t, l.WaitReady(ctx))
	if v := get(t, old, "k"); v != "after" {
		t.Errorf("the old master has %q after its return", v)
	}
}

func securedCluster(t *testing.T, b lab.Backend) {
	l := secured(t, quickCluster(), b)
	ctx, key := within(t, time.Minute), lab.KeyIn(0)
	c := l.ClusterClient()
	must(t, c.Set(ctx, key, "v", 0).Err())
	_, err := l.MoveSlots(ctx, lab.Move{From: "node-1", To: "node-2", Count: 10})
	must(t, err)
	old, heir := l.MasterOf(t, key), l.ReplicaOf(t, key)
	await(t, "the replica has the moved key", func() (any, bool) {
		keys, err := heir.Do(ctx, "CLUSTER", "COUNTKEYSINSLOT", 0).Int()
		return err, keys == 1
	})
	must(t, old.Kill())
	_, err = l.WaitMasterOf(ctx, key, old)
	must(t, err)
	await(t, "the cluster serves the key", func() (any, bool) {
		v, err := c.Get(ctx, key).Result()
		return err, v == "v"
	})
	must(t, old.Restart(ctx))
	must(t, l.WaitReady(ctx))
}
