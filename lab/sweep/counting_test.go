package sweep_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/sweep"
)

func TestCasesThatProveNothingAreNamed(t *testing.T) {
	r := inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := connect(l, c.Dialer())
		_ = c.Run(func(ctx context.Context) error {
			if c.Fault() == sweep.NoReply {
				defer t.SkipNow()
			}
			rdb.Publish(ctx, "news", "a")
			return errors.New("sold out")
		})
		if c.Fault() == sweep.LoseReply {
			t.SkipNow()
		}
		rdb.Get(t.Context(), "k")
	}, sweep.Without(sweep.RestartMaster, sweep.KillMaster, sweep.KillMasterAfter, sweep.FreezeMaster))
	testkit.Match(t, "report", r.String(), `survived 2 cases: 1 lose-request, 1 lose-retries
not counted, because a check may have used the dead client; …:
  node-1,PUBLISH,1,kill-client  node-1,PUBLISH,1,kill-client-after
not counted, because the fault has changed no reply:
  node-1,PUBLISH,1,refuse-writes
not counted, because the test has called Skip:
  node-1,PUBLISH,1,lose-reply  node-1,PUBLISH,1,no-reply
even without faults, the operation returns the error "sold out"
not tried: keys that expire and contexts that end; add sweep.WithExpiryAndCancel()`)
}

func TestWhoUsesTheDeadClient(t *testing.T) {
	for name, want := range map[string]int{"guarded check": 1, "worker": 1, "check after errors": 0, "full pool": 0} {
		t.Run(name, func(t *testing.T) {
			r := inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
				options := &redis.Options{Addr: l.Master(t).Addr(), Dialer: c.Dialer(), PoolSize: 2}
				if name != "full pool" { // which stops dialling
					options.PoolSize = 100
				}
				rdb := redis.NewClient(options)
				l.Adopt(rdb)
				go work(t.Context(), rdb, func(string) {})
				err := c.Run(func(ctx context.Context) error {
					defer time.Sleep(5 * time.Second)
					return rdb.Set(ctx, "k", 1, 0).Err()
				})
				switch {
				case name == "worker":
					time.Sleep(time.Minute)
				case name == "guarded check" && c.ClientDied(), name == "check after errors" && err == nil:
				default:
					rdb.Get(t.Context(), "k")
				}
			}, sweep.Only(sweep.LoseRequest, sweep.KillClient))
			testkit.Equal(t, "cases with a dead client", r.Cases[sweep.KillClient], want)
		})
	}
}

func TestBackgroundWorkIsNotACheck(t *testing.T) {
	body := func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := connect(l, c.Dialer())
		time.AfterFunc(time.Second, func() { rdb.LPop(t.Context(), "jobs") })
		_ = c.Run(func(ctx context.Context) error { return rdb.Set(ctx, "k", 1, 0).Err() })
		time.Sleep(time.Minute)
	}
	testkit.Equal(t, "doubtful cases", len(inproc.Sweep(t, lab.Single(), body).NotCounted), 2)
	testkit.Equal(t, "with the option", len(inproc.Sweep(t, lab.Single(), body, sweep.WithBackgroundWork()).NotCounted), 0)
}

func work(ctx context.Context, rdb *redis.Client, handle func(job string)) {
	for ctx.Err() == nil {
		job, err := rdb.BRPop(ctx, 0, "jobs").Result()
		if err != nil {
			time.Sleep(77 * time.Millisecond)
		} else {
			handle(job[1])
		}
	}
}

func TestSweepWithoutEvidenceIsNotJudged(t *testing.T) {
	body := running(func(ctx context.Context, _ *testing.T, rdb *redis.Client) { rdb.Publish(ctx, "news", "a") })
	for want, option := range map[string]sweep.Option{
		"not judged: no case counts":                           sweep.Only(sweep.RefuseWrites),
		"not judged: Redis refuses the client's login: NOAUTH": sweep.Lab(lab.WithPassword("secret")),
	} {
		t.Run(want, func(t *testing.T) { wantTexts(t, failure(t, body, option), want) })
	}
}

func TestLeakIsNotBlamedOnAFault(t *testing.T) {
	out := failure(t, running(func(ctx context.Context, _ *testing.T, rdb *redis.Client) {
		go func() { select {} }()
		rdb.Incr(ctx, "n")
	}))
	wantTexts(t, out, "not judged: even without faults, goroutines are still running", "sweep.InRealTime(inproc.Open)")
	testkit.Equal(t, "a fault is named", strings.Contains(out, "lose-request"), false)
}

func TestStoryKeepsTheCommandsAroundItsFault(t *testing.T) {
	wantTexts(t, failure(t, func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb, other := connect(l, c.Dialer()), connect(l, l.Dialer("client-other"))
		chatter := func(ctx context.Context) {
			for _, key := range "abcdefghijklmnop" {
				other.Get(ctx, string(key))
			}
		}
		testkit.Must(t, l.Advance(time.Hour)) // an earlier fault
		chatter(t.Context())
		c.Rival(chatter)
		_ = c.Run(func(ctx context.Context) error {
			rdb.Get(ctx, "shop:orders:20270102:0000000042:billed")
			rdb.Incr(ctx, "n")
			return rdb.Del(ctx, "n").Err()
		})
		if strings.Contains(t.Name(), "INCR") {
			for range 300 {
				chatter(t.Context())
			}
			t.Fail()
		}
	}, sweep.Only(sweep.Rival)), "0042:billed → node-1: nil", "the test's checks begin", "INCR n → node-1: 1")
}

// redislab practice takes a line without a position for the learner's own print.
func TestReasonForASkipHasAPosition(t *testing.T) {
	body := running(func(ctx context.Context, _ *testing.T, rdb *redis.Client) { rdb.Publish(ctx, "news", "a") })
	if os.Getenv(childEnvVar) != "" {
		inproc.Sweep(t, lab.Single(), body, sweep.Only(sweep.RefuseWrites))
		return
	}
	wantTexts(t, outputOfFailure(t, t.Name(), "-test.v"), ": not counted: the fault has changed no reply")
}
