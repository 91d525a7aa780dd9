package testset

import (
	"runtime/pprof"
	"strings"
	"testing"
	"time"
)

// AwaitingProbes is for goleak.VerifyTestMain in a package that uses go-redis. After failed dials, a pool probes its
// server once a second, and sees only then that it is closed. That is longer than goleak waits.
type AwaitingProbes struct{ M *testing.M }

// Run runs the tests, and waits for the probes to end. One of a client that was never closed remains for goleak.
func (a AwaitingProbes) Run() int {
	code := a.M.Run()
	for end := time.Now().Add(10 * time.Second); isProbing() && time.Now().Before(end); {
		time.Sleep(50 * time.Millisecond)
	}
	return code
}

func isProbing() bool {
	var stacks strings.Builder
	_ = pprof.Lookup("goroutine").WriteTo(&stacks, 1) // a Builder can't fail
	return strings.Contains(stacks.String(), "pool.(*ConnPool).tryDial")
}
