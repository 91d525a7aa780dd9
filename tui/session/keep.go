package session

import (
	"context"
	"sync/atomic"

	"redislab/exercises/kit"
)

// resumePoint is the step at which a kept lab would go on.
type resumePoint struct {
	isValid     atomic.Bool  // the lab has started, and no replay has stopped within a step
	afterPassed atomic.Int64 // the index after the last step that was passed
}

// SkipTo takes the lab to a step, as kit.Runner.SkipTo does.
func (s *Session) SkipTo(ctx context.Context, step int) error {
	err := s.Runner.SkipTo(ctx, step)
	if err != nil {
		s.resume.isValid.Store(false)
	}
	return err
}

// Check runs the step's checks, as kit.Runner.Check does.
func (s *Session) Check(ctx context.Context) []kit.Result {
	results := s.Runner.Check(ctx)
	if kit.AllOK(results) {
		s.resume.afterPassed.Store(int64(s.At() + 1))
	}
	return results
}

// keep passes the lab to the registry's Keep.
func (s *Session) keep() {
	if s.reg.Keep != nil && s.resume.isValid.Load() {
		s.reg.Keep(s.Lab(), s.Exercise().ID, max(s.At(), int(s.resume.afterPassed.Load())))
	}
}
