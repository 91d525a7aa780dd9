package lesson

import (
	"redislab/exercises/course"
	"redislab/exercises/kit"
)

// Visit says in which course, and how, a lesson is taken.
type Visit struct {
	Course       course.Course // the zero value for none; a document's course may also just have offered the lesson
	Lesson       kit.Exercise
	Step         int  // the index of the step to begin at
	IsRepeat     bool // the lesson was finished before
	CannotResume bool // the lesson will not go on at the step where the learner leaves it
}

// Mode returns the mode in which a learner who has chosen a mode takes the lesson. A challenge offers no lines, a
// demonstration and a scene always do, and a hands-on course never hides them.
func (v Visit) Mode(chosen kit.Mode) kit.Mode {
	switch {
	case v.Lesson.Challenge || v.Course.IsHandsOn && chosen != kit.Watch:
		return kit.Do
	case v.Lesson.Shown || v.Course.IsScene:
		return kit.Watch
	}
	return chosen
}

// SectionOf returns the document's section that has the lesson's step with this index, and the step's index in that
// section. The lesson's end counts as its last step. ok is false unless the lesson is on a document's route.
func (v Visit) SectionOf(step int) (s *course.Section, index int, ok bool) {
	if !v.Course.IsDocument {
		return nil, 0, false
	}
	at, ok := v.Course.PositionOf(v.Lesson.ID, min(step, len(v.Lesson.Steps)-1))
	if !ok {
		return nil, 0, false
	}
	return &v.Course.Sections[at.Section], at.Step, true
}

// IsOnRoute reports whether the lesson is on a document's route.
func (v Visit) IsOnRoute() bool {
	_, _, ok := v.SectionOf(0)
	return ok
}
