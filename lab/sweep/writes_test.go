package sweep_test

import (
	"context"
	"slices"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/sweep"
)

func TestWriteThroughAnotherClientIsNotJudged(t *testing.T) {
	out := failure(t, func(_ *testing.T, l *lab.Lab, c *sweep.Case) {
		reader, writer := connect(l, c.Dialer()), connect(l, l.Dialer("client-orders"))
		_ = c.Run(func(ctx context.Context) error {
			reader.Get(ctx, "price")
			return writer.Incr(ctx, "orders").Err()
		})
	}, sweep.Only(sweep.LoseReply))
	wantTexts(t, out, "not judged: the operation writes, but none", "INCR orders (from client-orders)", "l.Adopt")
}

func TestWriteThroughTheLabsClientIsNotJudged(t *testing.T) {
	out := failure(t, func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		reader, writer := connect(l, c.Dialer()), l.Master(t).Client()
		_ = c.Run(func(ctx context.Context) error {
			reader.Get(ctx, "price")
			return writer.Incr(ctx, "orders").Err()
		})
	}, sweep.Only(sweep.LoseReply))
	wantTexts(t, out, "not judged: the operation writes, but none", "INCR orders")
}

func TestWriteWhoseCasesDontCountIsNotJudged(t *testing.T) {
	out := failure(t, func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := withoutRetries(l, c)
		var writeErr error
		_ = c.Run(func(ctx context.Context) error {
			rdb.Get(ctx, "price")
			writeErr = rdb.Incr(ctx, "orders").Err()
			return writeErr
		})
		if writeErr != nil {
			t.Skip()
		}
	}, sweep.Only(sweep.LoseReply))
	wantTexts(t, out, "not judged: the operation writes, but none", "Choose faults that fit", "has called Skip")
}

func TestOperationThatOnlyReadsIsJudged(t *testing.T) {
	r := inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb, other := connect(l, c.Dialer()), connect(l, l.Dialer("client-rival"))
		other.Set(t.Context(), "price", 1, 0)
		c.Rival(func(ctx context.Context) { other.Incr(ctx, "price") })
		_ = c.Run(func(ctx context.Context) error { return rdb.Get(ctx, "price").Err() })
	}, sweep.Only(sweep.LoseReply, sweep.Rival))
	testkit.Match(t, "report", r, "survived 2 cases…")
}

func TestAdoptedClientIsSweptInRealTime(t *testing.T) {
	for name, minIdle := range map[string]int{"lazy": 0, "min-idle": 3} {
		t.Run(name, func(t *testing.T) {
			var counts []string
			inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
				rdb := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr(), MinIdleConns: minIdle})
				checks := redis.NewClient(&redis.Options{Addr: c.OtherAddresses().Addr})
				l.Adopt(rdb)
				l.Adopt(checks)
				_ = c.Run(func(ctx context.Context) error { return rdb.Incr(ctx, "n").Err() })
				counts = append(counts, checks.Get(t.Context(), "n").Val())
			}, sweep.Only(sweep.LoseReply, sweep.KillClientAfter), sweep.InRealTime(inproc.Open))
			testkit.Equal(t, "counts", slices.Compact(counts), []string{"1", "2", "1"})
		})
	}
}
