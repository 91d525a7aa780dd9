// Package libraries runs the search on public Go libraries. README.md reports the results. It is a module of its own, so that the lab doesn't depend on them.
package libraries

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/go-redis/redis_rate/v10"
	"github.com/go-redsync/redsync/v4"
	syncredis "github.com/go-redsync/redsync/v4/redis"
	syncgoredis "github.com/go-redsync/redsync/v4/redis/goredis/v9"
	celery "github.com/marselester/gopher-celery"
	celeryredis "github.com/marselester/gopher-celery/goredis"
	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/check"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/say"
)

// Nodes keep their writes over a restart, so that a finding is not just a node without files.
var durable = []lab.Directive{lab.Set("appendonly", "yes"), lab.Set("appendfsync", "always")}

func sentinelTopology() lab.Topology {
	return lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "2000"), lab.Set("failover-timeout", "5000")).With(durable...)
}

// finds expects a search to find a failure, and logs it.
func finds(t *testing.T, topology lab.Topology, body func(*testing.T, *lab.Lab), opts ...explore.Option) {
	t.Helper()
	r := inproc.Search(t, topology, body, append(opts, explore.Seed(1), explore.Schedules(1000))...)
	if r.Failure == nil || len(r.Failure.Scenario.Lines) == 0 {
		t.Fatalf("no fault breaks it in %s: %+v, want a failure with a scenario", r.Summary(), r.Failure)
	}
	t.Log(r.Summary(), r.Failure.In(say.En))
}

// takeTurns has two programs take a lock in turns. Each works only for as long as redsync says that its lock is valid.
func takeTurns(t *testing.T, pools func(program string) []syncredis.Pool) {
	h := check.New(t)
	var programs sync.WaitGroup
	for _, name := range []string{"client-a", "client-b"} {
		m := redsync.New(pools(name)...).NewMutex("lock", redsync.WithExpiry(8*time.Second))
		programs.Go(func() {
			for range 3 {
				if m.LockContext(t.Context()) != nil {
					continue
				}
				release := h.Hold("lock", name)
				time.Sleep(min(4*time.Second, time.Until(m.Until())))
				release()
				_, _ = m.UnlockContext(t.Context()) // otherwise it expires
				time.Sleep(300 * time.Millisecond)
			}
		})
	}
	programs.Wait()
}

func TestRedsyncOnOneReplicatedMaster(t *testing.T) {
	finds(t, sentinelTopology(), func(t *testing.T, l *lab.Lab) {
		takeTurns(t, func(program string) []syncredis.Pool {
			return []syncredis.Pool{syncgoredis.NewPool(l.NewObserver(program).FailoverClient(lab.MyMaster))}
		})
	})
}

func threeMasters() lab.Topology {
	return lab.Topology{Name: "three masters", Nodes: []lab.NodeSpec{{ID: "node-1"}, {ID: "node-2"}, {ID: "node-3"}}}
}

func takeTurnsOnAll(t *testing.T, l *lab.Lab) {
	takeTurns(t, func(program string) (pools []syncredis.Pool) {
		for _, n := range l.Nodes() {
			pools = append(pools, syncgoredis.NewPool(l.NewObserver(program).Client(n)))
		}
		return pools
	})
}

func TestRedsyncOnThreeMasters(t *testing.T) {
	inproc.Explore(t, threeMasters().With(durable...), takeTurnsOnAll, explore.Seed(1), explore.Schedules(1000))
}

func TestRedsyncOnThreeMastersWithoutFiles(t *testing.T) { finds(t, threeMasters(), takeTurnsOnAll) }

// runTasks sends tasks through gopher-celery and calls ran for each that a worker runs. Its client tries again, as go-redis does by default.
func runTasks(t *testing.T, l *lab.Lab, sent, ran func(id string)) {
	app := func() *celery.App {
		c := l.NewObserver().Client(l.Master(t), func(o *redis.Options) { o.MaxRetries = 0 })
		return celery.NewApp(celery.WithBroker(celeryredis.NewBroker(celeryredis.WithClient(c))))
	}
	producer, consumer := app(), app()
	consumer.Register("mail", "tasks", func(_ context.Context, p *celery.TaskParam) error {
		ran(p.Args()[0].(string))
		return nil
	})
	ctx, stop := context.WithCancel(t.Context())
	var worker sync.WaitGroup
	worker.Go(func() {
		for ctx.Err() == nil {
			_ = consumer.Run(ctx) // it returns at the first error of Redis, and a supervisor starts it again
			time.Sleep(time.Second)
		}
	})
	for i := range 30 {
		if id := fmt.Sprint("mail-", i); producer.Delay("mail", "tasks", id) == nil {
			sent(id)
		}
		time.Sleep(100 * time.Millisecond)
	}
	l.Settle(t)
	time.Sleep(time.Minute)
	stop()
	worker.Wait()
}

func TestCeleryLosesNoTask(t *testing.T) {
	finds(t, lab.Single().With(durable...), func(t *testing.T, l *lab.Lab) {
		h := check.New(t)
		var done sync.Map
		runTasks(t, l, h.Acked, func(id string) { done.Store(id, true) })
		h.NoneLost(func(id string) (bool, error) {
			_, ok := done.Load(id)
			return ok, nil
		})
	})
}

func TestCeleryRunsNoTaskTwice(t *testing.T) {
	finds(t, lab.Single().With(durable...), func(t *testing.T, l *lab.Lab) { runTasks(t, l, func(string) {}, check.New(t).Ran) })
}

func TestRateLimitHolds(t *testing.T) {
	finds(t, sentinelTopology(), func(t *testing.T, l *lab.Lab) {
		limiter, allowed := redis_rate.NewLimiter(l.FailoverClient(lab.MyMaster)), 0
		for range 50 { // within less than the six minutes after which the limit allows one more
			if r, err := limiter.Allow(t.Context(), "logins", redis_rate.PerHour(10)); err == nil {
				allowed += r.Allowed
			}
			time.Sleep(200 * time.Millisecond)
		}
		if allowed > 10 {
			t.Errorf("a limit of 10 has allowed %d", allowed)
		}
	})
}
