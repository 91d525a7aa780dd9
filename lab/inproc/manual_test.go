package inproc_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/check"
	"redislab/lab/explore"
	"redislab/lab/inproc"
)

// The functions of this file are the examples in lab/docs/TESTS.md and lab/docs/EXPLORE.md.
// make generate PKG=./.ci/repo copies them there.

// shop stands for a service under test.
type shop struct{ redis.UniversalClient }

func (s shop) order(ctx context.Context, id string) error {
	return s.Set(ctx, "order:"+id, "tea", 0).Err()
}

// orderSafely returns an error unless both replicas have the order.
func (s shop) orderSafely(ctx context.Context, id string) error {
	p := s.Pipeline() // WAIT must use the same connection as the write; in a cluster, take the pipeline from MasterForKey
	p.Set(ctx, "order:"+id, "tea", 0)
	replicas := p.Do(ctx, "WAIT", 2, 1000)
	if _, err := p.Exec(ctx); err != nil {
		return err
	}
	if replicas.Val() != int64(2) {
		return fmt.Errorf("only %v replicas have order %s", replicas.Val(), id)
	}
	return nil
}

func (s shop) has(ctx context.Context, id string) (bool, error) {
	n, err := s.Exists(ctx, "order:"+id).Result()
	return n == 1, err
}

func openShop(l *lab.Lab) shop {
	c := redis.NewFailoverClient(&redis.FailoverOptions{ // with the options that your service has in production
		MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs(), Dialer: l.Dialer("client"),
	})
	l.Adopt(c) // keeps go-redis's locks from stopping the clock, and closes the client with the lab
	return shop{c}
}

func TestAFailoverInSimulatedTime(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		s := openShop(l)

		old := l.Master(t)
		old.Kill()
		if _, err := l.WaitFailover(t.Context(), lab.MyMaster, old.Addr()); err != nil {
			t.Fatal(err)
		}

		if err := s.order(t.Context(), "7"); err != nil { // 30 simulated seconds later, a few real milliseconds
			t.Error(err)
		}
	})
}

func TestWhichOrdersAreLost(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		s, old := openShop(l), l.Master(t)
		order := func(id string) {
			if err := s.order(t.Context(), id); err != nil {
				t.Fatal(err)
			}
			l.Ledger().Acked(id) // the service has confirmed the order
		}

		order("1")
		if err := l.WaitReady(t.Context()); err != nil { // the replicas have it
			t.Fatal(err)
		}
		l.Cut(old.ID(), "*", lab.ReplicationLink)
		order("2") // on the master only
		old.Kill()
		if _, err := l.WaitFailover(t.Context(), lab.MyMaster, old.Addr()); err != nil {
			t.Fatal(err)
		}

		lost, err := l.Ledger().Missing(func(id string) (bool, error) { return s.has(t.Context(), id) })
		if err != nil || !slices.Equal(lost, []string{"2"}) {
			t.Errorf("lost: %v, %v", lost, err)
		}
	})
}

func TestOrdersReuseTheirConnection(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		s, n := openShop(l), l.Master(t)
		for range 20 {
			if err := s.order(t.Context(), "7"); err != nil {
				t.Fatal(err)
			}
		}
		s.Close()

		if open, total := n.Connections(); open > 0 || total > 1 {
			t.Errorf("%d of %d connections are still open", open, total)
		}
	})
}

func TestBadAnswersAndADayLater(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		c, ctx := l.Master(t).Client(), t.Context()

		l.Answer("master", lab.Answer{To: "get", Error: "LOADING Redis is loading the dataset in memory", Times: 2})
		fmt.Println(c.Get(ctx, "cart:7").Err()) // LOADING Redis is …

		l.Answer("master", lab.Answer{Key: "cart:*", Cut: true, Times: 1})
		fmt.Println(c.Set(ctx, "cart:7", "tea", 24*time.Hour).Err()) // EOF: the write has taken effect, but the client can't know

		l.Advance(24 * time.Hour) // only keys age: connections and sentinels are unaffected
		if n := c.Exists(ctx, "cart:7").Val(); n != 0 {
			t.Error("the cart is still there")
		}
	})
}

func TestOrdersSurvive(t *testing.T) {
	topology := lab.Sentinel(3, 2).With(lab.Set("appendonly", "yes"), lab.Set("appendfsync", "always"))
	inproc.Explore(t, topology, ordersSurvive, explore.Schedules(10), explore.Seed(1)) // default: 300, with a new seed
}

func ordersSurvive(t *testing.T, l *lab.Lab) { // runs once for each schedule of faults
	s, h := openShop(l), check.New(t)
	for i := range 50 { // meanwhile nodes die and links break
		if id := fmt.Sprint(i); s.orderSafely(t.Context(), id) == nil { // errors are fine
			h.Acked(id)
		}
		time.Sleep(100 * time.Millisecond)
	}
	l.Settle(t) // repairs everything and lets the nodes recover
	h.NoneLost(func(id string) (bool, error) { return s.has(t.Context(), id) })
}

func TestOrdersRecover(t *testing.T) {
	inproc.Explore(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		s, h := openShop(l), check.New(t)
		order := func() error { return s.order(t.Context(), "7") }
		for range 10 {
			_ = order()
			time.Sleep(time.Second)
		}
		l.WaitRecovered(t)                      // Redis serves; the old master may still be dead
		h.RecoversWithin(30*time.Second, order) // retries until it succeeds
		l.Settle(t)
	}, explore.Schedules(10), explore.Seed(1))
}

func TestOrderMeetsTheFault(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		s, n := openShop(l), l.Master(t)
		l.Answer(n.ID(), lab.Answer{To: "set", Cut: true, Times: 1})

		if err := s.order(t.Context(), "7"); err != nil {
			t.Error(err)
		}

		if sets, err := n.Calls(t.Context(), "set"); sets != 2 { // the lost one, and its retry
			t.Errorf("SET ran %d times (%v), so the order has missed the fault", sets, err)
		}
	})
}
