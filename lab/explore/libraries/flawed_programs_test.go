package libraries

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"testing"
	"time"

	redigo "github.com/gomodule/redigo/redis"
	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/check"
)

// ordersWaitingFor returns a program that waits for too few replicas.
func ordersWaitingFor(replicas int, open func(*testing.T, *lab.Lab) store) program {
	return func(t *testing.T, l *lab.Lab, followsAdvice bool) {
		s := open(t, l)
		if put := s.put; !followsAdvice {
			s.put = func(ctx context.Context, key string, _ int) error { return put(ctx, key, replicas) }
		}
		placeOrders(t, l, s)
	}
}

// bookPayments appends payments to a list, which must have none of them twice. The advice is to use the payment's ID as an idempotency key.
func bookPayments(t *testing.T, l *lab.Lab, followsAdvice bool, send func(args ...any) error, read func() ([]string, error)) {
	const once = `if redis.call("SADD", KEYS[2], ARGV[1]) == 1 then redis.call("RPUSH", KEYS[1], ARGV[1]) end return 0`
	for i := range 20 {
		if id := fmt.Sprint("payment-", i); followsAdvice {
			_ = send("EVAL", once, 2, "ledger", "booked", id)
		} else {
			_ = send("RPUSH", "ledger", id)
		}
		time.Sleep(200 * time.Millisecond)
	}
	l.Settle(t)
	h := check.New(t)
	mustRecover(t, "reading", func() error {
		ids, err := read()
		for _, id := range ids {
			h.Ran(id)
		}
		return err
	})
}

func goRedisPayments(t *testing.T, l *lab.Lab, followsAdvice bool) {
	c := newGoRedis(t, l, "client-a")
	bookPayments(t, l, followsAdvice, func(args ...any) error { return c.Do(t.Context(), args...).Err() },
		func() ([]string, error) { return c.LRange(t.Context(), "ledger", 0, -1).Result() })
}

func redigoPayments(t *testing.T, l *lab.Lab, followsAdvice bool) {
	do := newRedigo(t, l, "client-a")
	bookPayments(t, l, followsAdvice, func(args ...any) error {
		return retry(func() error {
			_, err := do(t.Context(), args[0].(string), args[1:]...)
			return err
		})
	}, func() ([]string, error) { return redigo.Strings(do(t.Context(), "LRANGE", "ledger", 0, -1)) })
}

// redigoQueue takes jobs from a list. The advice is to keep a job in a second list until it is done.
func redigoQueue(t *testing.T, l *lab.Lab, followsAdvice bool) {
	do, ctx, h, done := newRedigo(t, l, "client-a"), t.Context(), check.New(t), map[string]bool{}
	work := func() error {
		var id string
		var err error
		if !followsAdvice {
			id, err = redigo.String(do(ctx, "RPOP", "jobs"))
		} else if id, err = redigo.String(do(ctx, "LINDEX", "taken", 0)); errors.Is(err, redigo.ErrNil) {
			id, err = redigo.String(do(ctx, "LMOVE", "jobs", "taken", "RIGHT", "LEFT"))
		}
		if done[id] = true; err == nil && followsAdvice {
			_, err = do(ctx, "LREM", "taken", 1, id)
		}
		return err
	}
	for i := range 20 {
		id := fmt.Sprint("job-", i)
		if _, err := do(ctx, "LPUSH", "jobs", id); err == nil {
			h.Acked(id)
		}
		_ = work()
		time.Sleep(200 * time.Millisecond)
	}
	l.Settle(t)
	for !errors.Is(work(), redigo.ErrNil) {
		time.Sleep(100 * time.Millisecond)
	}
	h.NoneLost(func(id string) (bool, error) { return done[id], nil })
}

// readOwnWrites expects each read of a profile to return the version that was last written.
func readOwnWrites(t *testing.T, write func(version string) error, read func() (int64, error)) {
	h := check.New(t)
	for version := range int64(30) {
		if write(strconv.FormatInt(version, 10)) == nil {
			h.Wrote("profile", version)
		}
		time.Sleep(100 * time.Millisecond)
		_ = h.Read("profile", read)
		time.Sleep(100 * time.Millisecond)
	}
}

// goRedisProfile reads at replicas. The advice is to read at the master.
func goRedisProfile(t *testing.T, l *lab.Lab, followsAdvice bool) {
	c := redis.NewClusterClient(&redis.ClusterOptions{Addrs: nodeAddrs(l), Dialer: l.Dialer("client-a"), ReadOnly: !followsAdvice})
	defer c.Close()
	// go-redis avoids a replica that CLUSTER SHARDS lists as loading. That lasts until the replica has received a write
	// and has told the other nodes.
	c.Set(t.Context(), "profile", 0, 0)
	time.Sleep(2 * time.Second)
	c.ReloadState(t.Context())
	readOwnWrites(t, func(version string) error { return c.Set(t.Context(), "profile", version, 0).Err() },
		func() (int64, error) { return c.Get(t.Context(), "profile").Int64() })
}

// rueidisCachedProfile reads through the client-side cache, which no node sees.
func rueidisCachedProfile(t *testing.T, l *lab.Lab, _ bool) {
	writer, reader := newGoRedis(t, l, "client-writer"), newRueidis(t, l, "client-reader")
	readOwnWrites(t, func(version string) error { return writer.Set(t.Context(), "profile", version, 0).Err() }, func() (int64, error) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		return reader.DoCache(ctx, reader.B().Get().Key("profile").Cache(), time.Hour).AsInt64()
	})
}

// goRedisWithoutErrors expects every write to succeed. The advice is to try again.
func goRedisWithoutErrors(t *testing.T, l *lab.Lab, followsAdvice bool) {
	c := newGoRedis(t, l, "client-a")
	for i := range 20 {
		write := func() error { return c.Set(t.Context(), "visits", i, 0).Err() }
		if err := write(); err != nil && (!followsAdvice || retry(write) != nil) {
			t.Fatal(err)
		}
		time.Sleep(200 * time.Millisecond)
	}
	l.Settle(t)
}

// holdFunc starts a holder's work on the resource that a lock protects, and returns the function that ends it.
type holdFunc func(lock, holder string) (release func())

// fenced returns a program whose workers rely on a lock alone. The advice is a fencing token: once the resource has given one to a new
// holder, it refuses the work of the old one.
func fenced(workers func(*testing.T, *lab.Lab, holdFunc)) program {
	return func(t *testing.T, l *lab.Lab, followsAdvice bool) {
		h := check.New(t)
		if !followsAdvice {
			workers(t, l, h.Hold)
			return
		}
		var mu sync.Mutex
		refuseOld := func() {}
		workers(t, l, func(lock, holder string) func() {
			mu.Lock()
			defer mu.Unlock()
			refuseOld()
			refuseOld = sync.OnceFunc(h.Hold(lock, holder))
			return refuseOld
		})
	}
}

// asynqOnce expects no task to run twice. The advice is to skip IDs that have taken effect.
func asynqOnce(t *testing.T, l *lab.Lab, followsAdvice bool) {
	h := check.New(t)
	var done sync.Map
	runAsynq(t, l, newGoRedis(t, l, "client-producer"), func(string) {}, func(id string) {
		if _, isDone := done.LoadOrStore(id, true); !isDone || !followsAdvice {
			h.Ran(id)
		}
	})
}

// asynqReplicated expects each accepted task to run. The advice is WAIT, which a hook sends after each of asynq's scripts.
func asynqReplicated(t *testing.T, l *lab.Lab, followsAdvice bool) {
	producer := newGoRedis(t, l, "client-producer")
	if followsAdvice {
		producer.AddHook(waitHook{producer, replicasPerMaster(l)})
	}
	asynqLosesNoMail(t, l, producer)
}

// waitHook sends each script in one pipeline with WAIT.
type waitHook struct {
	client   redis.UniversalClient
	replicas int
}

func (waitHook) DialHook(next redis.DialHook) redis.DialHook { return next }

func (waitHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (h waitHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if cmd.Name() != "eval" && cmd.Name() != "evalsha" {
			return next(ctx, cmd)
		}
		p := h.client.Pipeline()
		_ = p.Process(ctx, cmd) // it only queues the command
		wait := p.Do(ctx, "WAIT", h.replicas, 1000)
		_, err := p.Exec(ctx)
		got, _ := wait.Int64()
		return confirmed(got, err, h.replicas)
	}
}
