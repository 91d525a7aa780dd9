package host_test

import (
	"runtime"
	"testing"

	"redislab/node/io/host"
)

// TestTheEventLoopDoesDelegatedWork checks who does the work. The rounds of the event loop run while the caller waits.
func TestTheEventLoopDoesDelegatedWork(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(max(2, runtime.GOMAXPROCS(0))))
	h := start(t, host.Hooks{})
	inRound, by := false, ""
	round := func() {
		inRound = true
		h.DoDelegated()
		inRound = false
	}
	work := func() {
		if by = "the caller"; inRound {
			by = "the loop"
		}
	}
	for _, c := range []struct {
		what   string
		before func()
		yield  func()
		want   string
	}{
		{"the loop has done nothing yet", func() {}, round, "the caller"},
		{"the loop is busy", round, round, "the loop"},
		{"the loop has gone to sleep", round, func() {}, "the caller"},
		{"the loop still sleeps", func() {}, round, "the caller"},
	} {
		c.before()
		if there := h.Delegate(work, c.yield); !there || by != c.want {
			t.Errorf("%s: %s did the work (there: %v), want %s", c.what, by, there, c.want)
		}
	}
}

func TestDelegatedWorkOfAPausedOrEndedNode(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(max(2, runtime.GOMAXPROCS(0))))
	h := start(t, host.Hooks{})
	h.DoDelegated()
	h.Pause()
	rounds := 0
	there := h.Delegate(func() { t.Error("somebody got in") }, func() {
		if h.DoDelegated(); rounds == 0 { // it must neither wait nor do the work
			go h.Kill()
		}
		rounds++
	})
	if there || rounds == 0 {
		t.Errorf("after %d rounds, the node is running: %v; want false after at least one round", rounds, there)
	}
	h.DoDelegated()
}

func TestDelegatedWorkThatPanicsEndsTheNode(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(max(2, runtime.GOMAXPROCS(0))))
	h := start(t, host.Hooks{})
	h.DoDelegated()
	h.Delegate(func() { panic("planted") }, func() {
		defer h.RecoverPanic() // as the event loop's goroutine has it
		h.DoDelegated()
	})
	<-h.Done()
	if err := h.Err(); err == nil || err.Error() != "crashed: planted" {
		t.Errorf("the node ended with %v, want %q", err, "crashed: planted")
	}
	if h.Delegate(func() { t.Error("somebody got in") }, func() {}) {
		t.Error("the node is still there")
	}
}
