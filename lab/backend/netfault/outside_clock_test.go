package netfault

import (
	"errors"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestDeadlineFromOutsideOfSimulatedTimePasses(t *testing.T) {
	fromOutside := time.Now().Add(time.Hour)
	synctest.Test(t, func(t *testing.T) {
		w, began := memoryWire(t), time.Now()
		if err := w.client.SetReadDeadline(fromOutside); err != nil {
			t.Fatal(err)
		}
		_, err := w.client.Read(make([]byte, 1))
		if waited := time.Since(began); !errors.Is(err, os.ErrDeadlineExceeded) || waited.Round(time.Hour) != time.Hour {
			t.Errorf("Read = %v after %v, want a timeout after an hour", err, waited)
		}
		distant := time.Now().AddDate(200, 0, 0)
		if got := onOwnClock(distant); !got.Equal(distant) {
			t.Errorf("a distant deadline became %v", got)
		}
	})
}
