package examples_test

import (
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
)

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
	})
}
