package promise

import (
	"context"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/sweep"
	"redislab/node/testkit/testset"
)

// These are the tests of lab/README.md.

func TestFailover(t *testing.T) {
	testset.All.Only(t)
	ctx := t.Context()
	topology := lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "1500"), lab.Set("failover-timeout", "5000"))
	l := inproc.Run(t, topology, lab.Strict())
	rdb := redis.NewFailoverClient(&redis.FailoverOptions{MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs()})
	defer rdb.Close()

	rdb.Set(ctx, "order:7", "tea", 0)
	if err := l.WaitReady(ctx); err != nil { // the replicas have the order
		t.Fatal(err)
	}

	old := l.Master(t)
	old.Kill()
	if _, err := l.WaitFailover(ctx, lab.MyMaster, old.Addr()); err != nil {
		t.Fatal(err) // says what blocks the failover
	}

	if order, err := rdb.Get(ctx, "order:7").Result(); order != "tea" {
		t.Errorf("order = %q, %v", order, err)
	}
}

func TestCluster(t *testing.T) {
	testset.All.Only(t)
	ctx := t.Context()
	l := inproc.Run(t, lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "1000")), lab.Strict())
	rdb := redis.NewClusterClient(&redis.ClusterOptions{
		Addrs: []string{l.MustNode("node-1").Addr(), l.MustNode("node-2").Addr()},
	})
	defer rdb.Close()
	order := func() error { return rdb.Set(ctx, "order:7", "tea", 0).Err() }
	if err := order(); err != nil {
		t.Fatal(err)
	}

	old := l.MasterOf(t, "order:7")
	old.Kill()
	if _, err := l.WaitMasterOf(ctx, "order:7", old); err != nil {
		t.Fatal(err) // says why no replica was elected
	}

	for deadline := time.Now().Add(30 * time.Second); order() != nil; {
		if time.Now().After(deadline) {
			t.Fatal("the client hasn't found the new master")
		}
	}
}

// The guide shows how this test fails: see TestRedeemFailsAsShown.
func redeemExample(t *testing.T) {
	inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr(), Dialer: c.Dialer()})
		l.Adopt(rdb) // the lab closes it
		rdb.Set(t.Context(), "points", 100, 0)

		err := c.Run(func(ctx context.Context) error { return rdb.DecrBy(ctx, "points", 30).Err() })

		if points := l.Master(t).Get("points"); points != "70" && (err == nil || points != "100") {
			t.Errorf("%s points are left, and the error is %v", points, err)
		}
	}, sweep.Lab(lab.Strict()))
}

func TestRedeemWithoutRetries(t *testing.T) {
	inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr(), Dialer: c.Dialer(), MaxRetries: -1})
		l.Adopt(rdb) // the lab closes it
		rdb.Set(t.Context(), "points", 100, 0)

		err := c.Run(func(ctx context.Context) error { return rdb.DecrBy(ctx, "points", 30).Err() })

		if points := l.Master(t).Get("points"); points != "70" && (err == nil || points != "100") {
			t.Errorf("%s points are left, and the error is %v", points, err)
		}
	}, sweep.Lab(lab.Strict()))
}
