package conformance

import (
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

func tlsCases() []testCase {
	return []testCase{
		{name: "secured/single", body: testTLSSingle},
		{name: "secured/replicas", body: testTLSReplicas, isSlow: true},
		{name: "secured/sentinel", body: testTLSSentinel, isSlow: true},
		{name: "secured/cluster", body: testTLSCluster, isSlow: true},
	}
}

// startWithTLSAndPassword starts a topology with TLS and a password, and checks that clients need both.
func startWithTLSAndPassword(t *testing.T, topology lab.Topology, b backend.Backend) *lab.Lab {
	t.Helper()
	l := lab.Run(t, topology, b, lab.WithTLS(), lab.WithPassword("s3cret"))
	n := l.MustNode("node-1")
	mustSet(t, n, view.KeyIn(0), "v")
	if !b.Capabilities().OwnPorts {
		own := redis.NewClient(&redis.Options{Addr: n.Addr(), TLSConfig: l.TLSConfig(), MaxRetries: -1})
		defer own.Close()
		wantErrorKind(t, own.Get(t.Context(), view.KeyIn(0)).Err(), "NOAUTH")
	}
	c, err := b.Dial(withTimeout(t, waitTimeout), lab.ClientEnd, n.Addr())
	must(t, err)
	defer c.Close()
	must(t, c.SetDeadline(time.Now().Add(waitTimeout)))
	_, err = c.Write([]byte("PING\r\n"))
	must(t, err)
	answer := make([]byte, 5)
	if size, err := c.Read(answer); err == nil && (answer[0] == '+' || answer[0] == '-') {
		t.Errorf("without TLS, the node answers %q; want no reply", answer[:size])
	}
	return l
}

func testTLSSingle(t *testing.T, b backend.Backend) {
	l := startWithTLSAndPassword(t, lab.Single().With(lab.Set("appendonly", "yes"), lab.Set("appendfsync", "always")), b)
	n := l.MustNode("node-1")
	must(t, n.Kill())
	must(t, n.Restart(withTimeout(t, waitTimeout)))
	wantValue(t, n, view.KeyIn(0), "v")
}

func testTLSReplicas(t *testing.T, b backend.Backend) {
	l := startWithTLSAndPassword(t, lab.OneToMany(2), b)
	must(t, l.MustNode("node-1").Do(withTimeout(t, waitTimeout), "FAILOVER").Err())
	await(t, "a replica is the master", func() (any, bool) {
		role, err := l.MustNode("node-1").Role(withTimeout(t, waitTimeout))
		return err, role == view.Replica
	})
	must(t, l.WaitReady(withTimeout(t, waitTimeout)))
	mustSet(t, l.Master(t), "k", "after")
	wantValue(t, l.Master(t), "k", "after")
}

func testTLSSentinel(t *testing.T, b backend.Backend) {
	l := startWithTLSAndPassword(t, lab.Sentinel(3, 2, shortSentinelTimeouts()...), b)
	ctx, old := withTimeout(t, time.Minute), l.MustNode("node-1")
	must(t, old.Kill())
	_, err := l.WaitFailover(ctx, lab.MyMaster, old.Addr())
	must(t, err)
	must(t, l.FailoverClient(lab.MyMaster).Set(ctx, "k", "after", 0).Err())
	must(t, old.Restart(ctx))
	must(t, l.WaitReady(ctx))
	wantValue(t, old, "k", "after")
}

func testTLSCluster(t *testing.T, b backend.Backend) {
	l := startWithTLSAndPassword(t, shortTimeoutCluster(), b)
	ctx, key := withTimeout(t, time.Minute), view.KeyIn(0)
	c := l.ClusterClient()
	must(t, c.Set(ctx, key, "v", 0).Err())
	_, err := l.MoveSlots(ctx, lab.Move{From: "node-1", To: "node-2", Count: 10})
	must(t, err)
	old, successor := l.MasterOf(t, key), l.ReplicaOf(t, key)
	await(t, "the replica has the moved key", func() (any, bool) {
		keys, err := successor.Do(ctx, "CLUSTER", "COUNTKEYSINSLOT", 0).Int()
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
