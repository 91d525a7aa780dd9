package sweep_test

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/sweep"
	"redislab/node/testkit/testset"
)

// operation is a piece of client code, and what must hold after it. Its keys begin as {k}n = 100 and {k}jobs = [a].
type operation struct {
	name     string
	isFlawed bool
	run      func(ctx context.Context, rdb redis.UniversalClient) error
	rival    func(ctx context.Context, rdb redis.UniversalClient)
	holds    func(ctx context.Context, rdb redis.UniversalClient, err error) bool
}

func operations() []operation {
	type client = redis.UniversalClient
	isRedeemedOnce := func(ctx context.Context, rdb client, err error) bool {
		n := rdb.Get(ctx, "{k}n").Val()
		return n == "70" || err != nil && n == "100"
	}
	lockExpires := func(ctx context.Context, rdb client, _ error) bool { return rdb.TTL(ctx, "{k}lock").Val() != -1 }
	jobIsKept := func(ctx context.Context, rdb client, _ error) bool {
		return rdb.Exists(ctx, "{k}jobs", "{k}taken").Val() == 1
	}
	claim := func(ctx context.Context, rdb client) {
		if rdb.SetNX(ctx, "{k}owner", "rival", 0).Val() {
			rdb.Set(ctx, "{k}rival-has-won", 1, 0)
		}
	}
	claimStands := func(ctx context.Context, rdb client, _ error) bool {
		return rdb.Exists(ctx, "{k}rival-has-won").Val() == 0 || rdb.Get(ctx, "{k}owner").Val() == "rival"
	}
	return []operation{
		{name: "decrement", isFlawed: true, holds: isRedeemedOnce, run: func(ctx context.Context, rdb client) error {
			return rdb.DecrBy(ctx, "{k}n", 30).Err()
		}},
		{name: "script", holds: isRedeemedOnce, run: func(ctx context.Context, rdb client) error {
			return redeemOnce.Eval(ctx, rdb, []string{"{k}n", "{k}order"}).Err()
		}},
		{name: "ignored-error", isFlawed: true, holds: isRedeemedOnce, run: func(ctx context.Context, rdb client) error {
			rdb.Set(ctx, "{k}n", 70, 0)
			return nil
		}},
		{name: "returned-error", holds: isRedeemedOnce, run: func(ctx context.Context, rdb client) error {
			return rdb.Set(ctx, "{k}n", 70, 0).Err()
		}},
		{name: "pipelined-lock", isFlawed: true, holds: lockExpires, run: func(ctx context.Context, rdb client) error {
			return setAndExpire(ctx, rdb.Pipeline())
		}},
		{name: "atomic-lock", holds: lockExpires, run: func(ctx context.Context, rdb client) error {
			return setAndExpire(ctx, rdb.TxPipeline())
		}},
		{name: "pop-and-add", isFlawed: true, holds: jobIsKept, run: func(ctx context.Context, rdb client) error {
			job, err := rdb.RPop(ctx, "{k}jobs").Result()
			if err != nil {
				return err
			}
			return rdb.SAdd(ctx, "{k}taken", job).Err()
		}},
		{name: "move", holds: jobIsKept, run: func(ctx context.Context, rdb client) error {
			return rdb.LMove(ctx, "{k}jobs", "{k}taken", "RIGHT", "LEFT").Err()
		}},
		{name: "check-and-set", isFlawed: true, rival: claim, holds: claimStands,
			run: func(ctx context.Context, rdb client) error {
				if err := rdb.Get(ctx, "{k}owner").Err(); !errors.Is(err, redis.Nil) {
					return err
				}
				return rdb.Set(ctx, "{k}owner", "me", 0).Err()
			}},
		{name: "set-if-new", rival: claim, holds: claimStands, run: func(ctx context.Context, rdb client) error {
			return rdb.SetNX(ctx, "{k}owner", "me", 0).Err()
		}},
	}
}

func setAndExpire(ctx context.Context, pipe redis.Pipeliner) error {
	pipe.Set(ctx, "{k}lock", 1, 0)
	pipe.Expire(ctx, "{k}lock", time.Hour)
	_, err := pipe.Exec(ctx)
	return err
}

// failingCases returns the cases after which the operation's promise doesn't hold.
func (o operation) failingCases(t *testing.T, topology lab.Topology, opts ...sweep.Option) (names []string) {
	inproc.Sweep(t, topology, func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		fresh := func() redis.UniversalClient { return connect(l, l.Dialer("client-other")) }
		ctx, rdb, setup := t.Context(), connect(l, c.Dialer()), fresh()
		testkit.Must(t, setup.Set(ctx, "{k}n", 100, 0).Err())
		testkit.Must(t, setup.RPush(ctx, "{k}jobs", "a").Err())
		if o.rival != nil {
			c.Rival(func(ctx context.Context) { o.rival(ctx, fresh()) })
		}
		err := c.Run(func(ctx context.Context) error { return o.run(ctx, rdb) })
		if !o.holds(ctx, fresh(), err) {
			names = append(names, path.Base(t.Name()))
		}
	}, append(opts, sweep.WithExpiryAndCancel())...)
	return names
}

// TestRealRedisAgrees compares the failing cases. Those with an outage depend on its length and on the client's random
// pauses, so there it only logs a difference. So it does for RivalOverlaps, which a busy machine adds for any rival.
func TestRealRedisAgrees(t *testing.T) {
	realRedis := onRealRedis(t)
	timed := []sweep.Fault{
		sweep.RestartMaster, sweep.KillMaster, sweep.KillMasterAfter, sweep.FreezeMaster, sweep.RivalOverlaps,
	}
	isTimed := func(name string) bool {
		return slices.Contains(timed, sweep.Fault(lists.Last(strings.Split(name, ","))))
	}
	faults := sweep.Without()
	if !testset.Release.Runs() {
		faults = sweep.Without(sweep.NoReply, sweep.KillMaster, sweep.FreezeMaster)
	}
	topologies := []lab.Topology{lab.Single(), lab.OneToOne(), lab.Sentinel(3, 2), lab.Cluster(3, 1)}
	for _, topology := range testset.Sample(4, topologies) {
		for _, o := range operations() {
			t.Run(topology.Name+"/"+o.name, func(t *testing.T) {
				var want []string
				t.Run("simulated", func(t *testing.T) {
					want = o.failingCases(t, topology, faults)
					testkit.Equal(t, "a case fails", len(want) > 0, o.isFlawed)
				})
				t.Parallel()
				got := o.failingCases(t, topology, faults, realRedis)
				testkit.Equal(t, "a case fails", len(got) > 0, o.isFlawed)
				t.Logf("failing in simulated time: %q\nfailing on real Redis: %q", want, got)
				testkit.Equal(t, "failing cases", slices.DeleteFunc(got, isTimed), slices.DeleteFunc(want, isTimed))
			})
		}
	}
}
