package sweep_test

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/sweep"
	"redislab/node/testkit/testset"
)

const childEnvVar = "TEST_IS_CHILD"

// outputOfFailure runs tests in a child process, where they must fail.
func outputOfFailure(t *testing.T, pattern string, flags ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], append(flags, "-test.run="+pattern)...)
	cmd.Env = append(os.Environ(), childEnvVar+"=1", "REDISLAB_LOGS=")
	out, err := cmd.CombinedOutput()
	if err == nil {
		t.Fatalf("the sweep has passed, want a failure:\n%s", out)
	}
	return string(out)
}

// failure returns the output of a sweep that must fail.
func failure(t *testing.T, body sweep.Body, opts ...sweep.Option) string {
	t.Helper()
	if os.Getenv(childEnvVar) != "" {
		inproc.Sweep(t, lab.Single(), body, opts...)
		t.SkipNow()
	}
	return outputOfFailure(t, caller.TestPattern(t.Name()))
}

func wantTexts(t *testing.T, output string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(output, text) {
			t.Errorf("want %q in the output:\n%s", text, output)
		}
	}
}

func TestFailureNamesItsCase(t *testing.T) {
	out := failure(t, func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := connect(l, c.Dialer())
		rdb.Set(t.Context(), "points", 100, 0)
		if c.Run(func(ctx context.Context) error { return rdb.DecrBy(ctx, "points", 30).Err() }) == nil {
			l.Master(t).Check(t, "points", "70")
		}
	})
	const fault = "The fault, at node-1: DECRBY points 30 runs, but its reply is lost."
	const pattern = "^TestFailureNamesItsCase$/^node-1,DECRBY,1,lose-reply$"
	wantTexts(t, out, fault, "DECRBY points 30 → node-1: 40", "go test -run '"+pattern+"'", "1 failed of 2 cases")
	wantTexts(t, outputOfFailure(t, pattern), fault, "1 failed of 1 case that ran")
}

// running returns a body that only runs an operation.
func running(operation func(ctx context.Context, t *testing.T, rdb *redis.Client)) sweep.Body {
	return func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := withoutRetries(l, c)
		_ = c.Run(func(ctx context.Context) error {
			operation(ctx, t, rdb)
			return nil
		})
	}
}

func TestOperationsThatDoNotPass(t *testing.T) {
	var once sync.Once
	for want, operation := range map[string]func(context.Context, *testing.T, *redis.Client){
		"not judged: the operation has sent no command": func(ctx context.Context, _ *testing.T, rdb *redis.Client) {
			rdb.Ping(ctx)
		},
		"not judged: the operation sends more than 100": func(ctx context.Context, _ *testing.T, rdb *redis.Client) {
			for rdb.Incr(ctx, "n").Err() == nil {
				continue
			}
		},
		"not judged: the operation has not returned": func(ctx context.Context, _ *testing.T, rdb *redis.Client) {
			rdb.BLPop(ctx, 0, "jobs")
		},
		"not judged: the operation repeats SETNX": func(ctx context.Context, _ *testing.T, rdb *redis.Client) {
			for rdb.Do(ctx, "SETNX", "lock", 1).Val() != int64(1) && ctx.Err() == nil {
				continue
			}
		},
		"not judged: the sweep can't follow": func(ctx context.Context, _ *testing.T, rdb *redis.Client) {
			rdb.Do(ctx, "CLIENT", "REPLY", "OFF")
		},
		"not judged: 10 of 10 cases never reached": func(ctx context.Context, _ *testing.T, rdb *redis.Client) {
			once.Do(func() { rdb.Get(ctx, "k") })
		},
		"The test fails without any fault": func(_ context.Context, t *testing.T, _ *redis.Client) { t.Fatal("wrong") },
		"The fault, at node-1: TIME is lost": func(ctx context.Context, t *testing.T, rdb *redis.Client) {
			t.Log(rdb.Do(ctx, "TIME").Val().([]any)) // panics
		},
	} {
		t.Run(want, func(t *testing.T) { wantTexts(t, failure(t, running(operation)), want) })
	}
}

func TestBodyWithoutAnOperationIsNotJudged(t *testing.T) {
	wantTexts(t, failure(t, func(*testing.T, *lab.Lab, *sweep.Case) {}), "not judged: the test has not called Case.Run")
}

func TestChoiceOfFaultsIsChecked(t *testing.T) {
	body := running(func(ctx context.Context, _ *testing.T, rdb *redis.Client) { rdb.Get(ctx, "k") })
	for fault, want := range map[sweep.Fault]string{"typo": `no fault "typo"`, sweep.MoveSlot: "not judged: none of"} {
		t.Run(string(fault), func(t *testing.T) { wantTexts(t, failure(t, body, sweep.Only(fault)), want) })
	}
}

func TestCheckWithTheDeadClientGetsAHint(t *testing.T) {
	wantTexts(t, failure(t, func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := connect(l, c.Dialer())
		_ = c.Run(func(ctx context.Context) error { return rdb.Set(ctx, "k", 1, 0).Err() })
		testkit.Must(t, rdb.Exists(t.Context(), "k").Err())
	}), "give the check another client")
}

func TestStoppedClockIsNotJudged(t *testing.T) {
	testset.All.Only(t)
	wantTexts(t, failure(t, running(func(ctx context.Context, _ *testing.T, rdb *redis.Client) {
		var mu sync.Mutex
		var wg sync.WaitGroup
		for range 2 {
			wg.Go(func() {
				mu.Lock()
				defer mu.Unlock()
				rdb.Incr(ctx, "n")
			})
		}
		wg.Wait()
	})), "not judged: TestStoppedClockIsNotJudged/node-1,INCR,1,lose-request hangs", "holds this lock",
		"inproc.Sweep(t, topology, body, sweep.InRealTime(inproc.Open))")
}
