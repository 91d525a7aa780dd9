package session

import (
	"context"
	"sync"
	"sync/atomic"

	"redislab/exercises/kit"
	"redislab/lab/view"
	"redislab/tui/internal/lesson/diagnosis"
)

type sessionDiagnosis struct {
	diagnoser diagnosis.Diagnoser
	commands  atomic.Int64              // that have ended
	view      atomic.Pointer[view.View] // the latest one that Diagnose hasn't used

	mu      sync.Mutex
	givenUp []kit.Cmd // since the last Diagnose
}

// noteLabCommand records that a line for the lab has ended.
func (d *sessionDiagnosis) noteLabCommand(ctx context.Context, line string) {
	d.commands.Add(1)
	if ctx.Err() != nil {
		d.addGivenUp(kit.AtLab(line))
	}
}

func (d *sessionDiagnosis) addGivenUp(c kit.Cmd) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.givenUp = append(d.givenUp, c)
}

func (d *sessionDiagnosis) takeGivenUp() (lines []kit.Cmd) {
	d.mu.Lock()
	defer d.mu.Unlock()
	lines, d.givenUp = d.givenUp, nil
	return lines
}

// Diagnose returns why the lab's nodes don't work or have lost data, the root cause first. Call it about once a second,
// from one goroutine at a time: a cause appears only after several calls, so only Health gives an all-clear. It may
// wait half a second for a silent node.
func (s *Session) Diagnose(ctx context.Context) []diagnosis.Cause {
	l := s.Lab()
	if l == nil || s.ctx.Err() != nil {
		return nil
	}
	v := s.diagnosis.view.Swap(nil)
	if v == nil {
		v = new(l.View(ctx))
	}
	causes := s.diagnosis.diagnoser.Diagnose(ctx, l, *v, s.diagnosis.commands.Load())
	for _, c := range s.diagnosis.takeGivenUp() { // last, so that a line counts that was given up meanwhile
		s.diagnosis.diagnoser.SeeGivenUp(l, c, causes)
	}
	return causes
}

// Health returns what the last Diagnose has seen. Call it from the same goroutine.
func (s *Session) Health() diagnosis.Health { return s.diagnosis.diagnoser.Health() }
