package netfault_test

import (
	"errors"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/backend/netfault"
	"redislab/lab/base/clock"
	"redislab/lab/view/rule"
)

func TestDialWithoutWaitingTakesNoTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := netfault.NewMemory(clock.Wall{}, 1)
		defer f.Close()
		cut, err := f.Reserve("m", 0)
		if err = errors.Join(err, f.Apply(rule.Rule{Kind: rule.Cut, From: "client", To: "m"})); err != nil {
			t.Fatal(err)
		}
		vacant, _ := f.Reserve("r", 0)
		f.Vacate(vacant)
		for _, addr := range []string{cut, vacant} {
			began := time.Now()
			if _, err := f.Dial(netfault.WithoutWaiting(t.Context()), "client", addr); !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(began) > 0 {
				t.Errorf("%s: got %v after %s, want a timeout at once", addr, err, time.Since(began))
			}
		}
	})
}
