package libraries

import (
	"context"
	"crypto/tls"
	"errors"
	"maps"
	"net"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/bsm/redislock"
	"github.com/go-redis/redis_rate/v10"
	"github.com/go-redsync/redsync/v4"
	syncgoredis "github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
	"github.com/redis/rueidis/rueidislock"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/lab/sweep"
)

type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// stage strikes an operation: a case of the sweep, or one fault by hand.
type stage interface {
	Dialer() dialFunc
	Run(operation func(context.Context) error) error
}

// lostReply loses the reply to one command of the operation.
type lostReply struct {
	lab     *lab.Lab
	command string
}

func (s lostReply) Dialer() dialFunc { return s.lab.Dialer("client") }

func (s lostReply) Run(operation func(context.Context) error) error {
	s.lab.Answer("master", lab.Answer{To: s.command, Cut: true, Times: 1})
	return operation(context.Background())
}

func defaultClient(l *lab.Lab, s stage) *redis.Client {
	c := redis.NewClient(&redis.Options{Addr: l.Nodes()[0].Addr(), Dialer: s.Dialer()})
	l.Adopt(c)
	return c
}

// Each of the following returns what is wrong after its operation, or "".

func redsyncLocks(t *testing.T, l *lab.Lab, s stage) string {
	m := redsync.New(syncgoredis.NewPool(defaultClient(l, s))).NewMutex("lock", redsync.WithExpiry(time.Hour))
	err := s.Run(m.TryLockContext)
	var taken *redsync.ErrTaken
	if errors.As(err, &taken) {
		return "taken by nobody"
	}
	if err == nil && l.Master(t).Get("lock") != m.Value() {
		return "not locked"
	}
	return ""
}

func redislockLocks(t *testing.T, l *lab.Lab, s stage) string {
	c := defaultClient(l, s)
	err := s.Run(func(ctx context.Context) error {
		_, err := redislock.Obtain(ctx, c, "lock", time.Hour, nil)
		return err
	})
	if errors.Is(err, redislock.ErrNotObtained) || err == nil && !l.Master(t).Exists("lock") {
		return "wrong answer"
	}
	return ""
}

func redislockReleases(t *testing.T, l *lab.Lab, s stage) string {
	lock, err := redislock.Obtain(t.Context(), defaultClient(l, s), "lock", time.Hour, nil)
	if err != nil {
		t.Fatal(err)
	}
	if errors.Is(s.Run(lock.Release), redislock.ErrLockNotHeld) {
		return "held, but told otherwise"
	}
	return ""
}

func redisRateAllows(_ *testing.T, l *lab.Lab, s stage) (finding string) {
	limiter := redis_rate.NewLimiter(defaultClient(l, s))
	_ = s.Run(func(ctx context.Context) error {
		r, err := limiter.Allow(ctx, "logins", redis_rate.PerHour(1))
		if err == nil && r.Allowed == 0 {
			finding = "first request refused"
		}
		return err
	})
	return finding
}

func asynqEnqueues(_ *testing.T, l *lab.Lab, s stage) string {
	c := asynq.NewClientFromRedisClient(defaultClient(l, s))
	err := s.Run(func(ctx context.Context) error {
		_, err := c.EnqueueContext(ctx, asynq.NewTask("mail", nil))
		return err
	})
	if errors.Is(err, asynq.ErrTaskIDConflict) {
		return "conflict with itself"
	}
	return ""
}

func rueidisLocksOnce(t *testing.T, l *lab.Lab, s stage) (finding string) {
	options, dial := rueidisOptions(l, ""), s.Dialer()
	options.DialCtxFn = func(ctx context.Context, addr string, _ *net.Dialer, _ *tls.Config) (net.Conn, error) {
		return dial(ctx, "tcp", addr)
	}
	locker, err := rueidislock.NewLocker(rueidislock.LockerOption{ClientOption: options, KeyMajority: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer locker.Close()
	_ = s.Run(func(ctx context.Context) error {
		held, release, err := locker.TryWithContext(ctx, "lock")
		if err != nil {
			return err
		}
		defer release()
		if held.Err() == nil && len(l.Master(t).Keys()) == 0 {
			finding = "not locked"
		}
		return nil
	})
	time.Sleep(time.Minute)
	if len(l.Master(t).Keys()) > 0 {
		return "never released"
	}
	return finding
}

// TestSweepOfLibraries repeats each finding of the sweep with one fault on real Redis, if redis-server is on PATH.
func TestSweepOfLibraries(t *testing.T) {
	for _, c := range []struct {
		name      string
		operation func(*testing.T, *lab.Lab, stage) string
		want      string
		command   string // whose lost reply shows the finding
	}{
		{"redsync", redsyncLocks, "taken by nobody", "set"},
		{"redislock/Obtain", redislockLocks, "", ""},
		{"redislock/Release", redislockReleases, "held, but told otherwise", "eval"},
		{"redis_rate", redisRateAllows, "first request refused", "eval"},
		{"asynq", asynqEnqueues, "conflict with itself", "eval"},
		{"rueidislock", rueidisLocksOnce, "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			casesOf := map[string][]string{}
			inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, s *sweep.Case) {
				finding := c.operation(t, l, s)
				if finding != "" {
					casesOf[finding] = append(casesOf[finding], path.Base(t.Name()))
				}
			})
			t.Log("findings:", casesOf)
			if strings.Join(slices.Sorted(maps.Keys(casesOf)), "; ") != c.want {
				t.Fatalf("want only the finding %q", c.want)
			}
			if c.want == "" {
				return
			}
			servers, err := proc.Redis()
			if err != nil {
				t.Skip(err)
			}
			l := lab.Run(t, lab.Single(), servers)
			got := c.operation(t, l, lostReply{l, c.command})
			if got != c.want {
				t.Errorf("on real Redis, finding = %q, want %q", got, c.want)
			}
		})
	}
}
