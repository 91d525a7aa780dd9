package inproc_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
)

// A program as it runs in production, with go-redis's default options. Its master dies while it writes. The program must go on with the
// next master and lose only what no replica had.
func TestAServiceOutlivesItsMaster(t *testing.T) {
	t.Parallel()
	l := inproc.Run(t, lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "1500"), lab.Set("failover-timeout", "5000")))
	old := l.Master(t)
	shop := redis.NewFailoverClient(&redis.FailoverOptions{MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs()})
	defer func() { _ = shop.Close() }()
	order := func(id string) {
		t.Helper()
		if err := shop.Set(t.Context(), "order:"+id, "tea", 0).Err(); err != nil {
			t.Fatal(err)
		}
		l.Ledger().Acked(id)
	}

	for i := range 10 {
		order(fmt.Sprint(i))
	}
	if err := l.WaitReady(t.Context()); err != nil { // the replicas have these
		t.Fatal(err)
	}
	if err := l.Cut(old.ID(), "*", lab.ReplicationLink); err != nil {
		t.Fatal(err)
	}
	order("late")
	if err := old.Kill(); err != nil {
		t.Fatal(err)
	}
	if _, err := l.WaitFailover(t.Context(), lab.MyMaster, old.Addr()); err != nil {
		t.Fatal(err)
	}
	order("next")

	lost, err := l.Ledger().Missing(func(id string) (bool, error) {
		n, err := shop.Exists(t.Context(), "order:"+id).Result()
		return n == 1, err
	})
	if err != nil || !slices.Equal(lost, []string{"late"}) {
		t.Errorf("lost: %q, %v; want [late]", lost, err)
	}
}

func TestServiceStartsWhileASentinelIsDown(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 1), func(t *testing.T, l *lab.Lab) {
		dead := l.Sentinels()[0]
		if err := dead.Kill(); err != nil {
			t.Fatal(err)
		}
		if all, running := l.AllSentinelAddrs(), l.SentinelAddrs(); len(all) != 3 || all[0] != dead.Addr() || len(running) != 2 {
			t.Errorf("AllSentinelAddrs = %v and SentinelAddrs = %v, want %s only in the first", all, running, dead.Addr())
		}
		c := l.FailoverClient(lab.MyMaster, func(o *redis.FailoverOptions) { o.SentinelAddrs = l.AllSentinelAddrs() })
		if err := c.Ping(t.Context()).Err(); err != nil {
			t.Error(err)
		}
	})
}
