package libraries

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/bsm/redislock"

	"redislab/lab"
	"redislab/lab/check"
	"redislab/lab/explore"
	"redislab/lab/inproc"
)

// redislockTurns has two programs take a lock in turns. Each counts the lock's life from before it asked, and stops working in time.
func redislockTurns(t *testing.T, l *lab.Lab) {
	const ttl = 5 * time.Second
	h := check.New(t)
	var programs sync.WaitGroup
	var turns []func() error
	for _, name := range []string{"client-a", "client-b"} {
		c := newGoRedis(t, l, name)
		takeTurn := func() error {
			asked := time.Now()
			lock, err := redislock.Obtain(t.Context(), c, "job", ttl, nil)
			if err != nil {
				return err
			}
			if left := time.Until(asked.Add(ttl - time.Second)); left > 0 {
				release := h.Hold("job", name)
				time.Sleep(min(time.Second, left))
				release()
			}
			_ = lock.Release(t.Context()) // otherwise it expires
			return nil
		}
		turns = append(turns, takeTurn)
		programs.Go(func() {
			for range 15 {
				_ = takeTurn()
				time.Sleep(300 * time.Millisecond)
			}
		})
	}
	programs.Wait()
	l.Settle(t)
	for _, takeTurn := range turns {
		mustRecover(t, "locking", takeTurn)
	}
}

func TestRedislock(t *testing.T) { survives(t, singleTopology(), redislockTurns) }

func redislockHandOver(t *testing.T, l *lab.Lab) { redislockWorkers(t, l, check.New(t).Hold) }

// redislockWorkers has two programs wait for a lock, and work four seconds each time. The lock is free only for a few milliseconds.
func redislockWorkers(t *testing.T, l *lab.Lab, hold holdFunc) {
	var programs sync.WaitGroup
	for _, name := range []string{"client-a", "client-b"} {
		c := newGoRedis(t, l, name)
		programs.Go(func() {
			for turns, tries := 0, 0; turns < 3 && tries < 300; tries++ {
				asked := time.Now()
				lock, err := redislock.Obtain(t.Context(), c, "job", 10*time.Second, nil)
				if err != nil {
					time.Sleep(100 * time.Millisecond)
					continue
				}
				if left := time.Until(asked.Add(9 * time.Second)); left > 0 {
					release := hold("job", name)
					time.Sleep(min(4*time.Second, left))
					release()
				}
				_ = lock.Release(t.Context()) // otherwise it expires
				time.Sleep(300 * time.Millisecond)
				turns++
			}
		})
	}
	programs.Wait()
}

// With sentinels, one planned failover gives the lock two holders. Every seed must find that.
func TestRedislockOnSentinelsHasTwoHolders(t *testing.T) {
	for seed := uint64(1); seed <= 20; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			durable := lab.Sentinel(3, 2).With(lab.Set("appendonly", "yes"), lab.Set("appendfsync", "always"))
			r := inproc.Search(t, durable, redislockHandOver, explore.Seed(seed))
			if r.Failure == nil || !strings.Contains(r.Failure.In("en"), "fencing token") {
				t.Fatalf("got %+v after %s, want two holders, explained", r.Failure, r.Summary())
			}
			t.Log(r.Summary(), r.Failure.Story.In("en"))
		})
	}
}
