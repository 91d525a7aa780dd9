package inproc_test

import (
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/node/testkit/testset"
)

func TestEndlessScriptBecomesBusyInSimulatedTime(t *testing.T) {
	testset.All.Only(t)
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		ctx, n, began := t.Context(), l.Master(t), time.Now()
		testkit.Must(t, n.Do(ctx, "EVAL", "for i = 1, 1e6 do end return 1", 0).Err())
		testkit.Equal(t, "time of an ordinary script", time.Since(began), 0)

		go n.Do(ctx, "EVAL", "while true do end", 0)
		time.Sleep(6 * time.Second)
		testkit.Match(t, "GET", n.Do(ctx, "GET", "k").Err(), "BUSY …")
		testkit.Must(t, n.Do(ctx, "SCRIPT", "KILL").Err())
		time.Sleep(time.Second)
		testkit.Must(t, n.Do(ctx, "PING").Err())

		err := n.Do(ctx, "FUNCTION", "LOAD", "#!lua name=a\nwhile true do end").Err()
		testkit.Match(t, "FUNCTION LOAD", err, "… timeout")

		go n.Do(ctx, "EVAL", "redis.call('set', 'k', 1) while true do end", 0) // it ends with the lab
		time.Sleep(time.Millisecond)
	})
}
