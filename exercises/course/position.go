package course

import (
	"slices"

	"redislab/exercises/documents"
)

// Position is a step of a course: the index of its section, and its index in that section's Steps.
type Position struct{ Section, Step int }

// At returns the step at a position.
func (c Course) At(p Position) Step { return c.Sections[p.Section].Steps[p.Step] }

// Has reports whether the course has a step at a position.
func (c Course) Has(p Position) bool {
	hasSection := p.Section >= 0 && p.Section < len(c.Sections)
	return hasSection && p.Step >= 0 && p.Step < len(c.Sections[p.Section].Steps)
}

// PositionOf returns where the course first takes the step of a lesson that has this index.
func (c Course) PositionOf(lessonID string, index int) (p Position, ok bool) {
	for ok = c.Has(p); ok; p, ok = c.After(p) {
		if c.At(p).Lesson.ID == lessonID && c.At(p).Index == index {
			return p, true
		}
	}
	return p, false
}

// Leg returns the positions from p on that one lab can take without a break: consecutive steps of one lesson. A leg
// may cross several sections.
func (c Course) Leg(p Position) (leg []Position) {
	first := c.At(p)
	for ok := true; ok && c.At(p) == (Step{first.Lesson, first.Index + len(leg)}); p, ok = c.After(p) {
		leg = append(leg, p)
	}
	return leg
}

// After returns the position after p. ok is false at the course's end.
func (c Course) After(p Position) (next Position, ok bool) {
	if p.Step+1 < len(c.Sections[p.Section].Steps) {
		return Position{p.Section, p.Step + 1}, true
	}
	return Position{Section: p.Section + 1}, p.Section+1 < len(c.Sections)
}

// Learner is how far somebody has got, on their backend.
type Learner interface {
	HasPassed(lesson, step string) bool // in any mode
	CanRun(Lesson) bool
}

// IsPassed reports whether the learner has passed the step.
func (s Step) IsPassed(l Learner) bool { return l.HasPassed(s.Lesson.ID, s.Name()) }

// Counts reports whether one of the section's steps counts as passed. On a main route, all of them count for a learner
// who has finished another version of the section. For a practice, that must have been before tasks counted, since its
// other version is the end of the route without it.
func (s Section) Counts(step Step, l Learner) bool {
	if step.IsPassed(l) {
		return true
	}
	if s.isPractice() {
		l = asEarlier(l)
	}
	isDone := func(steps []Step) bool { return Section{Steps: steps}.hasAllSteps(l) }
	return slices.ContainsFunc(s.OtherVersions, isDone)
}

// Progress returns how many of the section's steps the learner has passed, of those that can run.
func (s Section) Progress(l Learner) (passed, runnable int) {
	for _, step := range s.Steps {
		if !l.CanRun(*step.Lesson) {
			continue
		}
		runnable++
		if s.Counts(step, l) {
			passed++
		}
	}
	return passed, runnable
}

// IsDone reports whether the learner has passed all the steps that can run, there are any, and the section awaits no
// task.
func (s Section) IsDone(l Learner) bool { return s.hasAllSteps(l) && !s.AwaitsTask(l) }

func (s Section) hasAllSteps(l Learner) bool {
	passed, runnable := s.Progress(l)
	return runnable > 0 && passed == runnable
}

// StepToTake returns the index of the first step that can run and isn't passed. If all are passed, the section begins
// again. ok is false if no step can run.
func (s Section) StepToTake(l Learner) (index int, ok bool) {
	isDone := s.hasAllSteps(l)
	index = slices.IndexFunc(s.Steps, func(step Step) bool {
		return l.CanRun(*step.Lesson) && (isDone || !s.Counts(step, l))
	})
	return index, index >= 0
}

// SectionToTake returns the index of the section to go on with: the first one with steps left or a task that it
// awaits, from the last hands-on one that the learner has begun. So skipped sections come last.
// It returns 0 if nothing is left.
func (c Course) SectionToTake(l Learner) int {
	lastBegun := 0
	for i, s := range c.Sections {
		isBegun := slices.ContainsFunc(s.Steps, func(step Step) bool { return l.CanRun(*step.Lesson) && step.IsPassed(l) })
		if isBegun && s.isOwn() {
			lastBegun = i
		}
	}
	for i := range c.Sections {
		at := (lastBegun + i) % len(c.Sections)
		passed, runnable := c.Sections[at].Progress(l)
		if passed < runnable || c.Sections[at].AwaitsTask(l) {
			return at
		}
	}
	return 0
}

// isOwn reports whether the section begins with a hands-on lesson. Learners pass the steps of other lessons in other
// courses too, so those don't show where they are in a document.
func (s Section) isOwn() bool { return s.Steps[0].Lesson.Chapter == documents.ChapterID }
