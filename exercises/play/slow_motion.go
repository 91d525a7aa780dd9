package play

import (
	"context"
	"slices"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// Slowly is like [On] for a scenario that a search has found. If the lab's clock can be controlled, it runs in slow motion after each line and during each
// election, where much happens within a second.
func Slowly(t lab.Topology, s lab.Scenario) kit.Exercise {
	return Script{Topology: t, Scenario: s, Slow: true}.Exercise()
}

// startSlowMotion controls the clock and announces the lines while a scenario plays.
func startSlowMotion(r *kit.Run, s lab.Scenario) {
	events, cancel := r.Lab.Parts().Fleet.Subscribe()
	r.Background(func(ctx context.Context) {
		defer cancel()
		if len(s.Lines) > 0 {
			_ = runAtSpeed(r, fastForwardSpeed, func() error { return r.Sleep(ctx, s.Lines[0].At-leadInTime) }) // slowDownOnEvents notices the end of life
		}
		slowDownOnEvents(ctx, r, events)
	})
	r.Background(func(ctx context.Context) { announceNextLine(ctx, r, s) })
}

const (
	leadOutTime      = 15 * time.Second // after the last line: sentinels take that long to demote an old master
	leadInTime       = 3 * time.Second  // before the first line; until then the clock hurries
	fastForwardSpeed = 5
	slowMotionSpeed  = 0.2
	slowMotionTime   = 600 * time.Millisecond // on the lab's clock
)

// announceNextLine says which line comes next, and when.
func announceNextLine(ctx context.Context, r *kit.Run, s lab.Scenario) {
	const en, zh = "Next in the scenario", "场景的下一步"
	for _, line := range s.Lines {
		text := line.Line
		if line.Node != "" {
			text = "@" + line.Node + " " + text
		}
		for left := line.At - r.Lab.Scenario().End; left > 0; left = line.At - r.Lab.Scenario().End {
			r.Show(en, zh, r.Say("%s, in %d s", "%s，%d 秒后", text, (left+time.Second-1)/time.Second), true)
			if r.Sleep(ctx, min(left, time.Second)) != nil {
				return
			}
		}
	}
	r.Show(en, zh, "–", false)
}

// slowDownOnEvents slows the clock for a moment after each event that is worth a close look, until ctx ends.
func slowDownOnEvents(ctx context.Context, r *kit.Run, events <-chan view.Event) {
	clock, ok := r.Lab.ControlClock()
	var until time.Time
	for ok {
		select {
		case <-ctx.Done():
			return
		case e, open := <-events:
			if ok = open; !deservesSlowMotion(e) || e.At.Before(until) || clock.Speed() != 1 { // another speed is the learner's choice
				continue
			}
		}
		clock.SetSpeed(slowMotionSpeed)
		_ = r.Sleep(ctx, slowMotionTime) // the next round notices the end of ctx
		if until = clock.Now(); clock.Speed() == slowMotionSpeed {
			clock.SetSpeed(1)
		}
	}
}

func deservesSlowMotion(e view.Event) bool {
	return e.Fields["name"] == "+odown" || e.Fields["name"] == "+try-failover" || slices.Contains([]string{
		lab.EventFault, view.EventHealed, view.EventKilled, view.EventStopped, view.EventStarted, view.EventPaused, view.EventResumed, view.EventDamaged,
		event.ClusterElection,
	}, e.Kind)
}
