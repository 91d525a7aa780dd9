package explore_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/check"
)

// Six small services, each with one known flaw that a switch corrects.

// sentinelTopology is their topology. Its nodes keep their writes over a restart, so that a service that is right can survive.
func sentinelTopology() lab.Topology {
	return lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "2000"), lab.Set("failover-timeout", "5000")).
		With(lab.Set("appendonly", "yes"), lab.Set("appendfsync", "always"))
}

// Each service does that many things, with a pause after each.
const (
	serviceRounds = 30
	roundInterval = 100 * time.Millisecond
)

// retryUntilOK calls f until it works.
func retryUntilOK(ctx context.Context, f func() error) {
	for f() != nil && ctx.Err() == nil {
		time.Sleep(250 * time.Millisecond)
	}
}

// writeAndWait sends a write, and returns an error unless two replicas have it.
func writeAndWait(ctx context.Context, c *redis.Client, write ...any) (*redis.Cmd, error) {
	p := c.Pipeline()
	result, replicas := p.Do(ctx, write...), p.Do(ctx, "wait", 2, 500)
	if _, err := p.Exec(ctx); err != nil {
		return result, err
	}
	if n, _ := replicas.Int(); n < 2 {
		return result, fmt.Errorf("only %d replicas have the write", n)
	}
	return result, nil
}

// getNumber returns a key's number, or 0.
func getNumber(ctx context.Context, c redis.Cmdable, key string) (n int64) {
	retryUntilOK(ctx, func() (err error) {
		if n, err = c.Get(ctx, key).Int64(); lab.ErrorKind(err) == lab.ErrorKind(redis.Nil) {
			return nil
		}
		return err
	})
	return n
}

// counterService counts visits. Its flaw: it sends INCR again when it doesn't know what became of the first one. Corrected, each visit has a key that says whether
// it was counted.
func counterService(t *testing.T, l *lab.Lab, corrected bool) {
	const once = `if redis.call('set', KEYS[2], 1, 'get') == false then redis.call('incr', KEYS[1]) end return 1`
	c, ctx := l.FailoverClient(lab.MyMaster), t.Context()
	for i := range serviceRounds {
		if corrected {
			retryUntilOK(ctx, func() error {
				_, err := writeAndWait(ctx, c, "eval", once, 2, "visits", fmt.Sprint("visit:", i))
				return err
			})
		} else {
			retryUntilOK(ctx, func() error { return c.Incr(ctx, "visits").Err() })
		}
		time.Sleep(roundInterval)
	}
	l.Settle(t)
	if n := getNumber(ctx, c, "visits"); n > serviceRounds || corrected && n != serviceRounds {
		t.Errorf("%d visits were counted as %d", serviceRounds, n)
	}
}

// invoiceCounter hand out the numbers of invoices. They stand for a database beside Redis.
type invoiceCounter struct {
	mu          sync.Mutex
	next, token int64
}

// nextNumber returns the next number, and sets it if next is not 0. It refuses a token that is older than one that it has seen.
func (b *invoiceCounter) nextNumber(token, next int64) (int64, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if token < b.token {
		return 0, false
	}
	if b.token = token; next > 0 {
		b.next = next
	}
	return b.next, true
}

// invoiceService has two clerks who number invoices under a lock. Its flaw: a clerk continues after its lock has expired or was lost. Corrected, each holder gets a
// fencing token.
func invoiceService(t *testing.T, l *lab.Lab, corrected bool) {
	const unlock = `if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end return 1`
	h, ctx := check.New(t), t.Context()
	var b invoiceCounter
	var clerks sync.WaitGroup
	for _, name := range []string{"client-a", "client-b"} {
		c := l.NewObserver(name).FailoverClient(lab.MyMaster)
		clerks.Go(func() {
			for range serviceRounds / 3 {
				retryUntilOK(ctx, func() error { return c.SetArgs(ctx, "lock", name, redis.SetArgs{Mode: "NX", TTL: time.Second}).Err() })
				var token int64
				if corrected {
					retryUntilOK(ctx, func() error {
						result, err := writeAndWait(ctx, c, "incr", "fence")
						token, _ = result.Int64()
						return err
					})
				}
				number, _ := b.nextNumber(token, 0)
				time.Sleep(roundInterval)
				getNumber(ctx, c, "tax")
				if _, ok := b.nextNumber(token, number+1); ok {
					h.Ran(fmt.Sprint("invoice ", number))
				}
				c.Eval(ctx, unlock, []string{"lock"}, name)
				time.Sleep(2 * roundInterval)
			}
		})
	}
	clerks.Wait()
}

// jobQueue works off jobs. Its flaw: it takes a job off the list before the work is done. Corrected, it removes the job afterwards.
func jobQueue(t *testing.T, l *lab.Lab, corrected bool) {
	c, h, ctx := l.FailoverClient(lab.MyMaster), check.New(t), t.Context()
	done := map[string]bool{}
	work := func() (err error) {
		var job string
		if corrected {
			job, err = c.LIndex(ctx, "jobs", 0).Result()
		} else {
			job, err = c.LPop(ctx, "jobs").Result()
		}
		if err != nil {
			return err
		}
		if done[job] = true; corrected {
			return c.LRem(ctx, "jobs", 1, job).Err()
		}
		return nil
	}
	for i := range serviceRounds {
		job := fmt.Sprint("job-", i)
		if _, err := writeAndWait(ctx, c, "rpush", "jobs", job); err == nil {
			h.Acked(job)
		}
		time.Sleep(roundInterval)
		_ = work() // there is another try
	}
	l.Settle(t)
	retryUntilOK(ctx, func() error {
		if err := work(); lab.ErrorKind(err) != lab.ErrorKind(redis.Nil) {
			return errors.New("there may be more")
		}
		return nil
	})
	h.NoneLost(func(job string) (bool, error) { return done[job], nil })
}

// profileService saves a user's profile and shows it. Its flaw: it shows what a replica has. Corrected, it asks again until it gets the version that it has saved.
func profileService(t *testing.T, l *lab.Lab, corrected bool) {
	master, replica := l.FailoverClient(lab.MyMaster), l.MustNode("node-3").Client(func(*redis.Options) {})
	h, ctx := check.New(t), t.Context()
	for version := int64(1); version <= serviceRounds; version++ {
		if corrected {
			retryUntilOK(ctx, func() error { _, err := writeAndWait(ctx, master, "set", "profile", version); return err })
		} else if master.Set(ctx, "profile", version, 0).Err() != nil {
			continue
		}
		h.Wrote("profile", version)
		time.Sleep(roundInterval)
		_ = h.Read("profile", func() (int64, error) { // a page may fail
			got, err := replica.Get(ctx, "profile").Int64()
			if corrected && got < version {
				if got, err = master.Get(ctx, "profile").Int64(); got < version {
					err = errors.New("try again later")
				}
			}
			return got, err
		})
	}
}

// priceCacheService keeps in its own memory what it has written. Its flaw: it keeps a price that a failover takes back. Corrected, it keeps only what the replicas have.
func priceCacheService(t *testing.T, l *lab.Lab, corrected bool) {
	c, ctx := l.FailoverClient(lab.MyMaster), t.Context()
	cache := make([]int64, serviceRounds)
	for i := range cache {
		key, price := fmt.Sprint("price:", i), int64(100+i)
		var err error
		if corrected {
			_, err = writeAndWait(ctx, c, "set", key, price)
		} else {
			err = c.Set(ctx, key, price, 0).Err()
		}
		if err == nil {
			cache[i] = price
		}
		time.Sleep(roundInterval)
	}
	l.Settle(t)
	for i, price := range cache {
		if stored := getNumber(ctx, c, fmt.Sprint("price:", i)); price != 0 && price != stored {
			t.Fatalf("the cache has %d for price:%d, and Redis %d", price, i, stored)
		}
	}
}

// sessionService logs users in. Its flaw: it trusts the OK of SET. Corrected, it waits for the replicas.
func sessionService(t *testing.T, l *lab.Lab, corrected bool) {
	c, h, ctx := l.FailoverClient(lab.MyMaster), check.New(t), t.Context()
	for i := range serviceRounds {
		session := fmt.Sprint("session:", i)
		var err error
		if corrected {
			_, err = writeAndWait(ctx, c, "set", session, 1, "ex", 86400)
		} else {
			err = c.Set(ctx, session, 1, 24*time.Hour).Err()
		}
		if err == nil {
			h.Acked(session)
		}
		time.Sleep(roundInterval)
	}
	l.Settle(t)
	h.NoneLost(func(session string) (bool, error) { return getNumber(ctx, c, session) == 1, nil })
}
