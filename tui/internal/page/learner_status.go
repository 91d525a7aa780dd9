package page

import (
	"time"

	"redislab/exercises/course"
	"redislab/exercises/kit"
)

// LearnerStatus says where a learner is and what stands in the way, for a teacher.
type LearnerStatus struct {
	Lang        kit.Lang
	Lesson      course.Lesson // without an ID if none is open
	Step        int
	FailedCheck kit.Text // the first check that has failed; it may have placeholders
	TyposInARow int      // how many commands in a row were not understood
	StartErr    error    // why the lab did not start

	// Task is the lesson's task while the learner is at it, and nil before. Step is then the step before the task.
	Task *course.LessonStep

	// On a main route, the learner sees these in place of the lesson's title and Step. Section is nil elsewhere.
	Section       *course.Section
	StepInSection int

	LabBusy        bool // the lab is working, and the learner waits
	StepUnsolvable bool // the learner has changed the lab so that the step cannot succeed
	ClockPaused    bool
	WindowTooSmall bool // the terminal is too small to show anything
	PlanDone       bool // all lessons of the class's plan are finished
}

// Resumed tells the program that it could not be used for a time.
type Resumed struct{ PausedFor time.Duration }
