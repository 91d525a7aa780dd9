package kit_test

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
)

func TestFailedCallDoesNotKeepDialing(t *testing.T) {
	var dials atomic.Int64
	refuse := func(o *redis.Options) {
		o.Dialer = func(context.Context, string, string) (net.Conn, error) {
			dials.Add(1)
			return nil, errors.New("refused")
		}
	}
	call := func(ctx context.Context, r *kit.Run) error {
		_ = r.Call("node-1", func(c *redis.Client) redis.Cmder {
			defer synctest.Wait() // for go-redis's goroutines, while the client is still open
			return c.Ping(ctx)
		}, refuse)
		return nil
	}
	step := writeStep("a", "1")
	step.Do = call
	runSimulated(t, lessonWithSteps(step), kit.Do, func(_ *kit.Runner, _ kit.Report, err error) {
		if err != nil || dials.Load() != 1 {
			t.Errorf("got %d dials and %v, want 1 dial and no error", dials.Load(), err)
		}
	})
}
