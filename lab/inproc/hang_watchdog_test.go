package inproc

import (
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// A lock that is held outside of the bubble keeps time from passing, until the test releases it.
func TestWatchdogNamesBlockedGoroutine(t *testing.T) {
	dog := &hangWatchdog{testName: t.Name()}
	var mu sync.Mutex
	mu.Lock()
	found := make(chan string, 1)
	go func() {
		defer mu.Unlock()
		for range 10_000 {
			if culprits, alive := dog.findBlockers(); !alive && len(culprits) > 0 {
				found <- strings.Join(culprits, "\n")
				return
			}
			time.Sleep(time.Millisecond)
		}
		found <- "nobody"
	}()
	synctest.Test(t, func(t *testing.T) {
		defer dog.countSimulatedSeconds()()
		wait(&mu)
		time.Sleep(time.Minute)
	})
	for _, want := range []string{"hang_watchdog_test.go:", "inproc.wait", "Another goroutine holds this lock"} {
		if text := <-found; !strings.Contains(text, want) {
			t.Errorf("it does not say %q:\n%s", want, text)
		} else {
			found <- text
		}
	}
	if n := dog.simulatedSeconds.Load(); n < 60 {
		t.Errorf("%d seconds were counted in a minute, want at least 60", n)
	}
}

func wait(mu *sync.Mutex) {
	mu.Lock()
	defer mu.Unlock()
}
