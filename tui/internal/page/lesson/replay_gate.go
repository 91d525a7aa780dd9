package lesson

import (
	"context"
	"sync/atomic"

	"redislab/exercises/kit"
)

// replayGate keeps a step's Solve from typing its next line while an election is shown. The page sets it, and Solve
// waits in another goroutine.
type replayGate struct {
	opened atomic.Pointer[chan struct{}] // nil while the gate is open
}

func (g *replayGate) setHeld(isHeld bool) {
	if isHeld {
		g.opened.CompareAndSwap(nil, new(make(chan struct{})))
		return
	}
	if opened := g.opened.Swap(nil); opened != nil {
		close(*opened)
	}
}

func (g *replayGate) wait(ctx context.Context, _ kit.Cmd) error {
	if opened := g.opened.Load(); opened != nil {
		select {
		case <-*opened:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}
