package roster

import (
	"fmt"
	"time"

	"redislab/tui/i18n"
)

// DefaultStuckAfter is the usual time after which a student without progress counts as stuck.
const DefaultStuckAfter = 3 * time.Minute

const (
	maxTries      = 3                // failed checks, or mistyped commands in a row
	obstacleGrace = 20 * time.Second // for getting past an obstacle without help
	idleAfter     = 50 * time.Second // without a key; the student may just be reading
)

// Need says how much a student needs the teacher.
type Need int

// The needs, the most urgent first.
const (
	Stuck Need = iota
	Quiet
	Working
	Done
	Gone
)

// obstacle is something that keeps a student from going on.
type obstacle int

const (
	disconnected obstacle = iota
	tooSmall
	timeStopped
	blocked
)

// updateObstacles records when obstacles appear, and forgets those that are gone.
func (s *student) updateObstacles(now time.Duration) {
	present := [...]bool{disconnected: s.link == Silent || s.link == Offline, tooSmall: s.status.TooSmall, timeStopped: s.status.TimeStopped, blocked: s.status.Blocked}
	for i, is := range present {
		if _, known := s.obstacles[obstacle(i)]; is && !known {
			s.obstacles[obstacle(i)] = now
		} else if !is {
			delete(s.obstacles, obstacle(i))
		}
	}
}

// tries returns the failed checks in the student's current step.
func (s *student) tries() int {
	if ex := s.status.Lesson; s.status.Step < len(ex.Steps) {
		if e := s.steps[stepRef{ex.ID, ex.Steps[s.status.Step].Name}]; e != nil {
			return e.tries
		}
	}
	return 0
}

// helpNeeded returns how much a student needs the teacher, and why.
func (r *Roster) helpNeeded(s *student, lang i18n.Lang) (Need, string) {
	now := r.now()
	lasts := func(o obstacle) bool {
		since, present := s.obstacles[o]
		return present && now-since >= obstacleGrace
	}
	switch {
	case s.link == Left && s.status.Done:
		return Gone, i18n.StudentFinished.In(lang)
	case s.link == Left:
		return Gone, ""
	case s.status.Done:
		return Done, i18n.StudentFinished.In(lang)
	case lasts(disconnected):
		return Stuck, i18n.StuckConnection.In(lang)
	case s.status.NoLab != nil:
		return Stuck, i18n.StuckLabFailed.In(lang)
	case lasts(tooSmall):
		return Stuck, i18n.StuckSmallWindow.In(lang)
	case lasts(timeStopped):
		return Stuck, i18n.StuckClockStopped.In(lang)
	case lasts(blocked):
		return Stuck, i18n.StuckLabBroken.In(lang)
	case s.status.Typos >= maxTries:
		return Stuck, fmt.Sprintf(i18n.StuckTypos.In(lang), s.status.Typos)
	case s.tries() >= maxTries:
		return Stuck, i18n.StuckChecksFail.In(lang)
	case now-s.lastProgress >= r.stuckAfter:
		return Stuck, i18n.StuckNoProgress.In(lang)
	case now-s.lastKey >= idleAfter && now-s.lastProgress >= idleAfter && !s.status.Busy:
		return Quiet, i18n.StuckIdle.In(lang)
	}
	return Working, ""
}
