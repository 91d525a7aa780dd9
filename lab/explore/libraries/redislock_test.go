package libraries

import (
	"sync"
	"testing"
	"time"

	"github.com/bsm/redislock"

	"redislab/lab"
	"redislab/lab/check"
)

// redislockTurns has two programs take a lock in turns. Each counts the lock's life from before it asked, and stops working in time.
func redislockTurns(t *testing.T, l *lab.Lab) {
	const ttl = 5 * time.Second
	h := check.New(t)
	var programs sync.WaitGroup
	var turns []func() error
	for _, name := range []string{"client-a", "client-b"} {
		c := newGoRedis(t, l, name)
		takeTurn := func() error {
			asked := time.Now()
			lock, err := redislock.Obtain(t.Context(), c, "job", ttl, nil)
			if err != nil {
				return err
			}
			if left := time.Until(asked.Add(ttl - time.Second)); left > 0 {
				release := h.Hold("job", name)
				time.Sleep(min(time.Second, left))
				release()
			}
			_ = lock.Release(t.Context()) // otherwise it expires
			return nil
		}
		turns = append(turns, takeTurn)
		programs.Go(func() {
			for range 15 {
				_ = takeTurn()
				time.Sleep(300 * time.Millisecond)
			}
		})
	}
	programs.Wait()
	l.Settle(t)
	for _, takeTurn := range turns {
		mustRecover(t, "locking", takeTurn)
	}
}

func TestRedislock(t *testing.T) { survives(t, singleTopology(), redislockTurns) }
