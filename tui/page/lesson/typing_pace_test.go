package lesson

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"redislab/exercises/kit"
)

// The lab types at a reading pace. One key pauses it, and another skips the wait.
func TestTypingPace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, line := newTypingPacer(), kit.At("node-1", "GET city")
		took := func(ctx context.Context) time.Duration {
			from := time.Now()
			if err := p.wait(ctx, line); err != nil && ctx.Err() == nil {
				t.Error(err)
			}
			return time.Since(from)
		}
		if d := took(t.Context()); d != readingTime(line) || d < time.Second {
			t.Errorf("a line is shown for %v; want readingTime(line), at least %v", d, time.Second)
		}
		for _, timed := range []kit.Cmd{kit.AtLab("wait 1s"), kit.AtLab("resume node-1")} {
			if from := time.Now(); p.wait(t.Context(), timed) != nil || time.Since(from) > 0 {
				t.Errorf("%s comes after %v; want p.wait(t.Context(), timed) = nil, time.Since(from) at most 0", timed.Line, time.Since(from))
			}
		}
		time.AfterFunc(time.Second, p.togglePause)
		time.AfterFunc(time.Hour, p.skip)
		if d := took(t.Context()); d != time.Hour {
			t.Errorf("it went on after %v, want %v", d, time.Hour)
		}
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Minute, cancel)
		if d := took(ctx); d != time.Minute { // the pace is still paused
			t.Errorf("a step that is cancelled ends after %v", d)
		}
	})
}
