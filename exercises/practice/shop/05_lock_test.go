package shop

import (
	"cmp"
	"errors"
	"testing"
	"time"

	"redislab/lab"
)

func TestLock(t *testing.T) {
	withLab(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		a, b := OpenLocks(labEnv(t, l, "client-a")), OpenLocks(labEnv(t, l, "client-b"))
		take := func(k *Locks, name string, ttl time.Duration) (unlock func() error) {
			t.Helper()
			worksWithin(t, 5*time.Second, "taking the lock "+name, func() (err error) {
				if unlock, err = k.Lock(t.Context(), name, ttl); unlock == nil {
					return cmp.Or(err, errors.New("it is still held"))
				}
				return nil
			})
			return unlock
		}
		isHeld := func(name, problem string) {
			t.Helper()
			if unlock, _ := b.Lock(t.Context(), name, time.Minute); unlock != nil || !l.Master(t).Exists("lock:"+name) {
				t.Fatal(problem)
			}
		}
		noError(t, "unlock", take(a, "free", time.Minute)())
		take(b, "free", time.Minute)
		isHeld("free", "lock:free doesn't keep a second holder out")

		lateUnlock := take(a, "late", time.Second)
		take(a, "late", time.Minute) // another goroutine of a gets it when it expires
		_ = lateUnlock()
		isHeld("late", "two goroutines of a: the one whose lock had expired has released the next holder's lock")

		slowUnlock, hasUnlocked := take(a, "slow", time.Second), make(chan error, 1)
		l.Delay("client-a", "master", 700*time.Millisecond)
		go func() { hasUnlocked <- slowUnlock() }()
		take(b, "slow", time.Minute)
		<-hasUnlocked
		isHeld("slow", "a's lock expired in the middle of its unlock, which then released b's lock")
	})
}
