package shop

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestLock(t *testing.T) {
	withLab(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		locks, master := OpenLocks(labEnv(t, l, "client-shop")), l.Master(t)
		take := func(ttl time.Duration) (unlock func() error) {
			t.Helper()
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			unlock, err := locks.Lock(ctx, "job", ttl)
			if unlock == nil || err != nil {
				t.Fatalf("nobody should hold the lock, but Lock didn't get it (error: %v)", err)
			}
			return unlock
		}
		isHeld := func(problem string) {
			t.Helper()
			unlock, err := locks.Lock(t.Context(), "job", time.Minute)
			noError(t, "Lock of a held lock", err)
			if unlock != nil || !master.Exists("lock:job") {
				t.Fatal(problem)
			}
		}
		lateUnlock := take(1800 * time.Millisecond)
		time.Sleep(1100 * time.Millisecond)
		isHeld("lock:job doesn't keep a second holder out until it expires")
		time.Sleep(800 * time.Millisecond)
		unlock := take(time.Hour)
		_ = lateUnlock()
		isHeld("a holder whose lock had expired has released the next holder's lock")

		time.Sleep(longestWait()) // the job takes a while
		accept := refuseWrites(t, l, master)
		time.AfterFunc(5*time.Second, accept)
		for range 2 {
			if unlock() == nil && master.Exists("lock:job") {
				t.Fatal("Redis refuses writes and unlock returned nil, but the lock is still there")
			}
		}
		time.Sleep(6 * time.Second)
		noError(t, "unlock after ctx has ended", unlock())
		take(time.Minute)
		_ = unlock()
		isHeld("a second call of unlock has released the next holder's lock")
	})

	sweepLab(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		locks, other, master := OpenLocks(sweptEnv(t, l, c)), OpenLocks(labEnv(t, l, "client-b")), l.Master(t)
		var rivalHolds atomic.Bool
		c.Rival(func(ctx context.Context) {
			unlock, _ := other.Lock(ctx, "job", time.Hour)
			rivalHolds.Store(unlock != nil)
		})
		_ = c.Run(func(ctx context.Context) error {
			expiry := time.Now().Add(time.Minute)
			unlock, err := locks.Lock(ctx, "job", time.Minute)
			if unlock == nil && err == nil && !rivalHolds.Load() {
				t.Fatal("Lock says that somebody else holds the lock, but nobody does")
			}
			if unlock == nil || err != nil {
				return err
			}
			if rivalHolds.Load() && time.Now().Before(expiry) {
				t.Fatal("two holders have the lock")
			}
			err = unlock()
			if err == nil && !rivalHolds.Load() && master.State() == lab.StateUp && master.Exists("lock:job") {
				t.Fatal("unlock returned nil, but the lock is still there")
			}
			return err
		})
		if rivalHolds.Load() && master.TTL("lock:job") < 30*time.Minute {
			t.Fatal("the rival took the lock for an hour, and has lost it")
		}
		if master.Client().TTL(t.Context(), "lock:job").Val() == -1 {
			t.Fatal("the lock never expires")
		}
	})
}
