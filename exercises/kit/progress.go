package kit

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/view"
)

// ProgressKind says what a Progress reports.
type ProgressKind string

// The kinds of progress.
const (
	Started   ProgressKind = "started"   // the lab is up
	Entered   ProgressKind = "entered"   // a step began
	Did       ProgressKind = "did"       // the lab's part of the step is done
	TypedLine ProgressKind = "typed"     // a line was typed for the learner
	Solved    ProgressKind = "solved"    // the reference solution was applied
	Awaiting  ProgressKind = "awaiting"  // a check does not hold yet, and what it sees has changed
	Checked   ProgressKind = "checked"   // a check held or gave up
	Rechecked ProgressKind = "rechecked" // a check that had held has a new result
	Heard     ProgressKind = "heard"     // without a learner, a step with Messages has run its checks
	Answered  ProgressKind = "answered"
	Measured  ProgressKind = "measured"
	Finished  ProgressKind = "finished" // all steps are done
	Closed    ProgressKind = "closed"   // the lab is torn down
)

// Progress is one thing that happened during an exercise.
type Progress struct {
	Kind    ProgressKind
	Step    string
	Seen    string   // Awaiting
	Result  *Result  // Checked
	Typed   *Typed   // TypedLine
	Outcome *Outcome // Answered
	Measure *Measure // Measured
	Err     error
	Trace   *Trace  `json:"-"` // Awaiting: the latest attempt
	Revised *Result `json:"-"` // Rechecked
}

// SeenIn returns Seen in a language.
func (p Progress) SeenIn(l Lang) string {
	if p.Trace == nil {
		return p.Seen
	}
	return p.Trace.Seen.In(l)
}

// Result is the result of one check.
type Result struct {
	Step, Check   string
	Items         []int
	OK            bool
	Awaited, Seen string
	Took          time.Duration // of the lab's clock
	Trace         Trace         `json:"-"`
	Stopped       bool          `json:",omitempty"` // the context ended before the check held or gave up
	Overload      view.Overload `json:"-"`          // until then, for a check that does not hold
}

// SeenIn returns Seen in a language.
func (r Result) SeenIn(l Lang) string { return cmp.Or(r.Trace.Seen.In(l), r.Seen) }

// AllOK reports whether every check held.
func AllOK(rs []Result) bool {
	return !slices.ContainsFunc(rs, func(r Result) bool { return !r.OK })
}

// Outcome compares the learner's prediction with the right answer.
type Outcome struct {
	Guess   int // -1 if the learner made none
	Correct int
	Key     string // of the right choice
	Right   bool
	Choice  string // the right choice's text
	Explain string
}
