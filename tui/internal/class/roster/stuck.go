package roster

import (
	"fmt"
	"time"

	"redislab/tui/internal/ui/i18n"
)

// DefaultStuckAfter is the usual time after which a student without progress counts as stuck.
const DefaultStuckAfter = 3 * time.Minute

const (
	maxFailedTries = 3                // failed checks, or mistyped commands in a row
	obstacleGrace  = 20 * time.Second // for getting past an obstacle without help
	idleAfter      = 50 * time.Second // without a key; the student may just be reading
)

// HelpNeed says how much a student needs the teacher.
type HelpNeed int

// The needs, the most urgent first.
const (
	Stuck HelpNeed = iota
	Idle
	Working
	Done
	Gone
)

// obstacle is something that keeps a student from going on.
type obstacle int

const (
	disconnected obstacle = iota
	windowTooSmall
	clockPaused
	stepUnsolvable
)

// updateObstacles records when obstacles appear, and forgets those that are gone.
func (s *student) updateObstacles(now time.Duration) {
	present := [...]bool{disconnected: s.connState == Unresponsive || s.connState == Offline, windowTooSmall: s.status.WindowTooSmall, clockPaused: s.status.ClockPaused, stepUnsolvable: s.status.StepUnsolvable}
	for i, is := range present {
		if _, known := s.obstacleSince[obstacle(i)]; is && !known {
			s.obstacleSince[obstacle(i)] = now
		} else if !is {
			delete(s.obstacleSince, obstacle(i))
		}
	}
}

// failedTries returns the failed checks in the student's current step or task.
func (s *student) failedTries() int {
	ex, step := s.status.Lesson, s.status.Task
	if step == nil && s.status.Step < len(ex.Steps) {
		step = &ex.Steps[s.status.Step]
	}
	if step == nil {
		return 0
	}
	if e := s.steps[stepRef{ex.ID, step.Name}]; e != nil {
		return e.failedTries
	}
	return 0
}

// helpNeeded returns how much a student needs the teacher, and why.
func (r *Roster) helpNeeded(s *student, lang i18n.Lang) (HelpNeed, string) {
	now := r.now()
	lasts := func(o obstacle) bool {
		since, present := s.obstacleSince[o]
		return present && now-since >= obstacleGrace
	}
	switch {
	case s.connState == Left && s.status.PlanDone:
		return Gone, i18n.StudentFinished.In(lang)
	case s.connState == Left:
		return Gone, ""
	case s.status.PlanDone:
		return Done, i18n.StudentFinished.In(lang)
	case lasts(disconnected):
		return Stuck, i18n.StuckConnectionLost.In(lang)
	case s.status.StartErr != nil:
		return Stuck, i18n.StuckLabFailed.In(lang)
	case lasts(windowTooSmall):
		return Stuck, i18n.StuckSmallWindow.In(lang)
	case lasts(clockPaused):
		return Stuck, i18n.StuckClockStopped.In(lang)
	case lasts(stepUnsolvable):
		return Stuck, i18n.StuckLabBroken.In(lang)
	case s.status.TyposInARow >= maxFailedTries:
		return Stuck, fmt.Sprintf(i18n.StuckTypos.In(lang), s.status.TyposInARow)
	case s.failedTries() >= maxFailedTries:
		return Stuck, i18n.StuckChecksFail.In(lang)
	case now-s.lastProgressAt >= r.stuckAfter:
		return Stuck, i18n.StuckNoProgress.In(lang)
	case now-s.lastKeyAt >= idleAfter && now-s.lastProgressAt >= idleAfter && !s.status.LabBusy:
		return Idle, i18n.StuckIdle.In(lang)
	}
	return Working, ""
}
