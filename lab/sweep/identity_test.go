package sweep_test

import (
	"cmp"
	"context"
	"crypto/rand"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/sweep"
)

func TestLostRetriesSpareLookalikes(t *testing.T) {
	prefix := strings.Repeat("shop:", 20)
	for _, inTransaction := range []bool{false, true} {
		got := observe(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) string {
			rdb := connect(l, c.Dialer())
			pipe := rdb.Pipeline()
			if inTransaction {
				pipe = rdb.TxPipeline()
			}
			_ = c.Run(func(ctx context.Context) error {
				for _, state := range []string{"billed", "shipped"} {
					pipe.Set(ctx, prefix+state+prefix, state, 0)
					_, _ = pipe.Exec(ctx)
				}
				return nil
			})
			return l.Master(t).Get(prefix+"billed"+prefix) + l.Master(t).Get(prefix+"shipped"+prefix)
		}, sweep.Only(sweep.LoseRetries))
		testkit.Equal(t, "states", slices.Compact(slices.Sorted(maps.Values(got))), []string{"billed", "shipped"})
	}
}

func TestCommandIsFoundOnAnyNode(t *testing.T) {
	if os.Getenv(childEnvVar) == "" {
		for _, name := range []string{"any-node,INCR,1,lose-reply", "node-2,INCR,1,lose-reply"} {
			wantTexts(t, outputOfFailure(t, t.Name()+"/^"+name+"$"), "1 failed of 1 case", "^any-node,INCR,1,lose-reply$")
		}
		return
	}
	keys := []string{"a", "b", "c"} // one on each master
	inproc.Sweep(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb, key := connect(l, c.Dialer()), keys[0]
		keys = keys[1:]
		_ = c.Run(func(ctx context.Context) error { return rdb.Incr(ctx, key).Err() })
		l.MasterOf(t, key).Check(t, key, "1")
	})
}

func TestKeyThatOnlySeemsStable(t *testing.T) {
	got := observe(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) string {
		rdb, key := connect(l, c.Dialer()), "today"
		if c.Fault() != "" {
			key = rand.Text()
		}
		_ = c.Run(func(ctx context.Context) error { return cmp.Or(rdb.Incr(ctx, "all").Err(), rdb.Incr(ctx, key).Err()) })
		return l.Master(t).Get(key)
	}, sweep.Only(sweep.LoseReply))
	testkit.Equal(t, "value at the second attempt", got["by-position"], "2")
}
