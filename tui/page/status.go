package page

import (
	"time"

	"redislab/exercises/kit"
)

// Status says where a learner is and what stands in the way, for a teacher.
type Status struct {
	Lang    kit.Lang
	Lesson  kit.Exercise // without an ID if none is open
	Step    int
	Missing kit.Text // the first check that has failed; it may have placeholders
	Typos   int      // how many commands in a row were not understood
	NoLab   error    // why the lab did not start

	Busy        bool // the lab is working, and the learner waits
	Blocked     bool // the learner has changed the lab so that the step cannot succeed
	TimeStopped bool
	TooSmall    bool // the terminal is too small to show anything
	Done        bool // all lessons of the class's plan are finished
}

// Resumed tells the program that it could not be used for a time.
type Resumed struct{ After time.Duration }
