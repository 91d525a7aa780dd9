package sweep_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/sweep"
)

// withRival returns a body whose rival has a client with the given options.
func withRival(options redis.Options, rival func(ctx context.Context, other *redis.Client)) sweep.Body {
	return func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		options := options
		options.Addr, options.Dialer = l.Master(t).Addr(), l.Dialer("client-rival")
		rdb, other := connect(l, c.Dialer()), redis.NewClient(&options)
		l.Adopt(other)
		bystander := connect(l, l.Dialer("client-bystander"))
		go func() {
			for t.Context().Err() == nil {
				bystander.Incr(t.Context(), "ticks")
				time.Sleep(time.Second)
			}
		}()
		c.Rival(func(ctx context.Context) {
			rival(ctx, other)
			time.Sleep(2 * time.Second)
		})
		_ = c.Run(func(ctx context.Context) error { return rdb.Set(ctx, "seat", "a", 0).Err() })
	}
}

func takesSeat(ctx context.Context, other *redis.Client) {
	other.Get(ctx, "seat")
	other.Set(ctx, "seat", "b", 0)
}

func TestRivalOnTheOldMasterDoesNotCount(t *testing.T) {
	r := inproc.Sweep(t, sentinels(), withRival(redis.Options{}, takesSeat), sweep.Only(sweep.Rival, sweep.KillMaster))
	testkit.Equal(t, "cases", r.Cases, map[sweep.Fault]int{sweep.Rival: 1})
	testkit.Match(t, "reason", r.NotCounted["node-1,SET,1,kill-master"], "Redis has not served the rival (READONLY …)")
}

func TestRefusedRivalIsNotJudged(t *testing.T) {
	sends := func(command ...any) sweep.Body {
		return withRival(redis.Options{Password: "secret"}, func(ctx context.Context, other *redis.Client) {
			other.Get(ctx, "seat")
			other.Do(ctx, command...)
		})
	}
	for want, body := range map[string]sweep.Body{
		"NOAUTH":              withRival(redis.Options{}, takesSeat),
		"WRONGPASS":           withRival(redis.Options{Password: "wrong"}, takesSeat),
		"ERR DB index":        withRival(redis.Options{Password: "secret", DB: 99}, takesSeat),
		"ERR unknown command": sends("SETT", "seat", "b"),
		"ERR syntax error":    sends("SET", "seat", "b", "NZ"),
		"NOSCRIPT":            sends("EVALSHA", strings.Repeat("0", 40), 0),
	} {
		t.Run(want, func(t *testing.T) {
			out := failure(t, body, sweep.Lab(lab.WithPassword("secret")), sweep.Only(sweep.Rival, sweep.LoseReply))
			wantTexts(t, out, "not judged: no case counts", "Redis has not served the rival ("+want)
		})
	}
}

func TestRivalThatCanOnlyReadIsNotJudged(t *testing.T) {
	body := func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb, other := connect(l, c.Dialer()), connect(l, l.Dialer("client-rival"))
		other.Do(t.Context(), "ACL", "SETUSER", "default", "-incr")
		c.Rival(func(ctx context.Context) {
			if other.Exists(ctx, "seat").Val() == 0 {
				other.Incr(ctx, "seat")
			}
		})
		_ = c.Run(func(ctx context.Context) error { return rdb.Set(ctx, "seat", 1, 0).Err() })
	}
	out := failure(t, body, sweep.Only(sweep.Rival, sweep.LoseReply))
	wantTexts(t, out, "not judged: Redis has refused every write of the rival (NOPERM")
}

func TestStrictSweepNeedsAWriteAndARival(t *testing.T) {
	for want, key := range map[string]string{"HINCRBY user points 1 gets: WRONGTYPE": "user", "never sent": "new"} {
		t.Run(key, func(t *testing.T) {
			body := func(t *testing.T, l *lab.Lab, c *sweep.Case) {
				rdb := connect(l, c.Dialer())
				rdb.Set(t.Context(), "user", 0, 0)
				c.Rival(func(context.Context) {})
				_ = c.Run(func(ctx context.Context) error { return rdb.HIncrBy(ctx, key, "points", 1).Err() })
			}
			wantTexts(t, failure(t, body, sweep.Only(sweep.LoseReply), sweep.Lab(lab.Strict())), "not judged", want)
		})
	}
}

func TestStrictSweepMayMissItsKey(t *testing.T) {
	r := inproc.Sweep(t, lab.Single(), func(_ *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := connect(l, c.Dialer())
		_ = c.Run(func(ctx context.Context) error { return rdb.Get(ctx, "session:unknown").Err() })
	}, sweep.Only(sweep.LoseReply), sweep.Lab(lab.Strict()))
	wantTexts(t, r.String(), "survived 1 case", `the operation returns the error "redis: nil"`)
}

func TestUnusualRivalsCount(t *testing.T) {
	for name, command := range map[string][]any{
		"reads":           {"GET", "seat"},
		"administers":     {"CLIENT", "KILL", "TYPE", "pubsub"},
		"loses the race":  {"RENAME", "free-seat", "seat"},
		"gets an error":   {"EVAL", `return redis.error_reply("BUSY try later")`, 0},
		"raises an error": {"EVAL", `error("attempt to book twice")`, 0},
		"sends nothing":   nil,
	} {
		t.Run(name, func(t *testing.T) {
			r := inproc.Sweep(t, lab.Single(), withRival(redis.Options{}, func(ctx context.Context, other *redis.Client) {
				if command != nil {
					other.Do(ctx, command...)
				}
			}), sweep.Only(sweep.Rival, sweep.LoseReply))
			testkit.Equal(t, "cases", r.Total(), 2)
		})
	}
}

func TestRivalWithoutItsOwnClientIsNamed(t *testing.T) {
	for want, usesClient := range map[string]bool{"the rival has used the dead": true, "the rival sends no": false} {
		r := inproc.Sweep(t, lab.Single(), func(_ *testing.T, l *lab.Lab, c *sweep.Case) {
			rdb := connect(l, c.Dialer())
			c.Rival(func(ctx context.Context) {
				if usesClient {
					rdb.Incr(ctx, "n")
				}
			})
			_ = c.Run(func(ctx context.Context) error { return rdb.Incr(ctx, "n").Err() })
		}, sweep.Only(sweep.LoseRequest, sweep.KillClient))
		wantTexts(t, r.String(), want)
	}
}

// sending returns a body whose operation sends all commands. It returns what report makes of their errors.
func sending(report func(error) error, commands ...[]any) sweep.Body {
	return func(_ *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := withoutRetries(l, c)
		_ = c.Run(func(ctx context.Context) (err error) {
			for _, command := range commands {
				err = errors.Join(err, rdb.Do(ctx, command...).Err())
			}
			return report(err)
		})
	}
}

func returned(err error) error { return err }
func swallowed(error) error    { return nil }
func reworded(error) error     { return errors.New("sorry") }

func script(source string) []any { return []any{"EVAL", source, 1, "n"} }

func TestBrokenOperationIsNotJudged(t *testing.T) {
	lock, unlock, typo := []any{"SET", "lock", 1}, []any{"DEL", "lock"}, []any{"INCRR", "n"}
	for name, body := range map[string]sweep.Body{
		"unknown command":  sending(returned, typo, []any{"EXPIRE", "n", 1}),
		"swallowed":        sending(swallowed, []any{"EXISTS", "n"}, typo),
		"under a lock":     sending(reworded, lock, typo, unlock),
		"arity":            sending(reworded, []any{"INCRBY", "n"}),
		"syntax":           sending(reworded, []any{"SET", "n", 1, "NZ"}),
		"when queued":      sending(reworded, []any{"MULTI"}, typo, lock, []any{"EXEC"}),
		"in a transaction": sending(swallowed, []any{"MULTI"}, script(`return x`), []any{"EXEC"}),
		"never loaded":     sending(reworded, []any{"EVALSHA", strings.Repeat("0", 40), 0}),
		"Lua command":      sending(reworded, script(`return redis.call("INCRR", KEYS[1])`)),
		"Lua arity":        sending(reworded, script(`return redis.call("INCR")`)),
		"Lua option":       sending(reworded, script(`return redis.call("SET", KEYS[1], 1, "NZ")`)),
		"Lua argument":     sending(reworded, script(`return redis.call("SET", KEYS[1], ARGV[1])`)),
		"Lua number":       sending(reworded, script(`return redis.call("INCRBY", KEYS[1], "ten")`)),
		"Lua syntax":       sending(reworded, script(`retrun 1`)),
		"Lua arithmetic":   sending(reworded, script(`return redis.call("GET", KEYS[1]) + 1`)),
		"Lua comparison":   sending(reworded, script(`return tonumber(ARGV[1]) > 1`)),
		"Lua call":         sending(reworded, script(`return redis.cal("GET", KEYS[1])`)),
		"Lua library":      sending(reworded, script(`return string.rep(nil)`)),
		"Lua loop":         sending(reworded, script(`for i = 1, ARGV[1] do end`)),
		"Lua JSON":         sending(reworded, script(`return cjson.decode("x")`)),
	} {
		t.Run(name, func(t *testing.T) {
			wantTexts(t, failure(t, body), "not judged: even without faults, the operation fails at ")
		})
	}
}

func TestOperationsThatExpectErrorsAreJudged(t *testing.T) {
	probe, write := []any{"INCREX2", "n"}, []any{"INCR", "n"}
	for name, body := range map[string]sweep.Body{
		"falls back":            sending(swallowed, probe, write),
		"falls back and denies": sending(reworded, probe, []any{"EXISTS", "other"}),
		"does without":          sending(swallowed, write, probe),
		"returns an error":      sending(returned, script(`return redis.error_reply("ERR sold out")`)),
		"raises an error":       sending(returned, script(`error("invalid amount")`)),
	} {
		t.Run(name, func(t *testing.T) {
			wantTexts(t, inproc.Sweep(t, lab.Single(), body, sweep.Only(sweep.LoseReply)).String(),
				"survived ", "even without faults, ")
		})
	}
}

// countsHits falls back to EVAL after any error, which is only wrong if the script is loaded.
func countsHits(t *testing.T, l *lab.Lab, c *sweep.Case) {
	rdb, hit := withoutRetries(l, c), redis.NewScript(`return redis.call("INCR", KEYS[1])`)
	_ = c.Run(func(ctx context.Context) error {
		if hit.EvalSha(ctx, rdb, []string{"hits"}).Err() == nil {
			return nil
		}
		return hit.Eval(ctx, rdb, []string{"hits"}).Err()
	})
	if l.Master(t).Get("hits") == "2" {
		t.Error("one request counts twice")
	}
}

func TestLoadedScriptsAreSwept(t *testing.T) {
	for name, option := range map[string]sweep.Option{"simulated": sweep.Lab(), "real": sweep.InRealTime(inproc.Open)} {
		t.Run(name, func(t *testing.T) {
			const loaded = "/^scripts-loaded,node-1,EVALSHA,1,lose-reply$"
			wantTexts(t, failure(t, countsHits, option, sweep.Only(sweep.LoseReply)), loaded, "1 failed of 3 cases")
			wantTexts(t, outputOfFailure(t, t.Name()+loaded), "1 failed of 1 case")
			wantTexts(t, outputOfPass(t, t.Name()+"/^node-1,EVALSHA,1,lose-reply$"), "survived 1 case")
		})
	}
}

func TestLoadedScriptsSurviveAFailover(t *testing.T) {
	r := inproc.Sweep(t, sentinels(), countsHits, sweep.Only(sweep.KillMaster))
	testkit.Equal(t, "cases", r.Total(), 3)
}

func TestSetUpMayFlushScripts(t *testing.T) {
	r := inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		testkit.Must(t, l.Master(t).Do(t.Context(), "SCRIPT", "FLUSH").Err())
		countsHits(t, l, c)
	}, sweep.Only(sweep.LoseReply))
	testkit.Match(t, "report", r, "survived 2 cases…\nnot tried: a script that is loaded already…")
}

// outputOfPass runs tests in a child process, where they must pass.
func outputOfPass(t *testing.T, pattern string, flags ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], append(flags, "-test.v", "-test.run="+pattern)...)
	cmd.Env = append(os.Environ(), childEnvVar+"=1")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s has failed:\n%s", pattern, out)
	}
	return string(out)
}

func TestSelectedCaseMustExist(t *testing.T) {
	if os.Getenv(childEnvVar) != "" {
		for _, command := range []string{"INCR", "DECR"} {
			body := sending(returned, []any{command, "n"})
			inproc.Sweep(t, lab.Single(), body, sweep.Only(sweep.LoseReply))
			t.Run("sub", func(t *testing.T) { inproc.Sweep(t, lab.Single(), body, sweep.Only(sweep.LoseRequest)) })
		}
		return
	}
	for _, below := range []string{
		"^node-1,INCR,1,lose-reply$", "node-1,DECR,1,lose-reply", "node-1,.+,1,lose-reply", "DECR",
		"sub/node-1,INCR,1,lose-request", "sub/node-1,DECR,1,lose-request",
	} {
		wantTexts(t, outputOfPass(t, t.Name()+"/"+below), "survived 1 case")
	}
	outputOfPass(t, t.Name()+"/^$")
	outputOfPass(t, t.Name()+"/INCR", "-test.skip=/lose-reply")
	for _, below := range []string{
		"^node-1,SET,1,lose-reply$", "SET", "no-reply", "node-1,(INCR|SET),1,lose-reply", "node-1,INCR,1,lose-repyl",
		"sub/node-1,INCR,1,lose-reply",
	} {
		wantTexts(t, outputOfFailure(t, t.Name()+"/"+below), "not judged: the operation has no case", " node-1,DECR,1,lose-")
	}
}

func TestParallelFailsOnlyItsTest(t *testing.T) {
	body := sending(returned, []any{"INCR", "n"})
	sweeps := func(t *testing.T) { inproc.Sweep(t, lab.Single(), body, sweep.Only(sweep.LoseReply)) }
	before := func(test func(*testing.T)) func(*testing.T) {
		return func(t *testing.T) {
			t.Parallel()
			test(t)
		}
	}
	tests := map[string]func(*testing.T){
		"sweep":  before(sweeps),
		"parent": before(func(t *testing.T) { t.Run("sub", sweeps) }),
		"bubble": before(func(t *testing.T) { inproc.Bubble(t, func(*testing.T) {}) }),
		"repeat": before(func(t *testing.T) { inproc.Repeat(t, 1, func(*testing.T, *inproc.Backend) {}) }),
		"inside": func(t *testing.T) { inproc.Simulate(t, lab.Single(), func(t *testing.T, _ *lab.Lab) { t.Parallel() }) },
		"case": func(t *testing.T) {
			inproc.Sweep(t, lab.Single(), func(t *testing.T, _ *lab.Lab, _ *sweep.Case) { t.Parallel() })
		},
	}
	if os.Getenv(childEnvVar) != "" {
		for name, test := range tests {
			t.Run(name, test)
		}
		t.Run("afterwards", func(t *testing.T) {
			sweeps(t)
			t.Parallel()
		})
		return
	}
	out := outputOfFailure(t, t.Name(), "-test.v")
	testkit.Equal(t, "failures with the rule", strings.Count(out, "don't call t.Parallel"), len(tests))
	wantTexts(t, out, "--- PASS: "+t.Name()+"/afterwards")
}

func TestWritesWithoutFaultsAreNamed(t *testing.T) {
	r := inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb, audit, other := withoutRetries(l, c), connect(l, l.Dialer("client-audit")), connect(l, l.Dialer("client-b"))
		audit.Set(t.Context(), "set-up", 1, 0)
		c.Rival(func(ctx context.Context) { other.Incr(ctx, "rival") })
		_ = c.Run(func(ctx context.Context) error {
			audit.Get(ctx, "log")
			audit.RPush(ctx, fmt.Sprint("log:", time.Now().UnixNano()), "order")
			rdb.Set(ctx, "lock", rand.Text(), 0)
			rdb.SAdd(ctx, rand.Text(), 1)
			rdb.IncrBy(ctx, "stock", -1)
			err := redeemOnce.Run(ctx, rdb, []string{"points", "order"}).Err()
			if err != nil {
				rdb.IncrBy(ctx, "stock", 1)
				rdb.Set(ctx, "state", "failed", 0)
			}
			return err
		})
		audit.Set(t.Context(), "check", 1, 0)
	}, sweep.Only(sweep.LoseReply, sweep.ForgetScripts, sweep.Rival))
	testkit.Match(t, "report", r, `survived …
no faults at these writes:
  RPUSH log:# (from client-audit)
  INCRBY stock (only after a fault)
  SET state (only after a fault)`)
}

func TestTheLabsMigrateIsNoUnsweptWrite(t *testing.T) {
	r := inproc.Sweep(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := connect(l, c.Dialer())
		rdb.Set(t.Context(), "stock", 10, 0)
		_ = c.Run(func(ctx context.Context) error { return rdb.Decr(ctx, "stock").Err() })
	}, sweep.Only(sweep.MoveSlot, sweep.HalfMoveSlot))
	testkit.Equal(t, "unswept writes", r.Unswept, nil)
}
