package step

import (
	"time"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/saved/state"
)

// Output is something that the page has to do.
type Output interface{ isOutput() }

// Part is a piece of the current step for the transcript. The page fills in its placeholders, and lays it out.
type Part int

// The parts.
const (
	Heading    Part = iota
	Text            // what the learner reads first
	FreshProse      // the step's text again, with the present roles
	Prediction
	Goal      // of a step whose commands are hidden
	FreshGoal // its ticks
	Hint      // the latest
	Outcome
	Turn       // the learner sends something
	ScrollDown // to the end
	SkipUnread // the learner has gone on, and needn't be led through the rest
)

// Action is an output without details.
type Action int

// The actions.
const (
	Look        Action = iota // take a view of the lab, and report its trouble with Seen
	StopChecks                // cancel the round that runs
	SaveNodes                 // a repair may cost data; NodesSaved follows
	DropWaiting               // the lines at the prompt will not run
	TakeWaiting               // the lab types those lines itself
	WatchNodes                // the learner has set something off

	RetryStart
	Reset      // take the lab back to the start of the step
	AskToReset // likewise, but ask if that can't be undone
	OpenNext   // take the session to the next step; NextOpened follows
	Finish
	OpenFaults
)

// Work is something that the lab does in the background. As an output, it begins that work. Done ends it.
type Work int

// The kinds of work.
const (
	NoWork     Work = iota
	Setup           // the lab's part before the learner's turn
	WholeStep       // that, the solution and the checks
	Solution        // the solution and the checks
	LabCommand      // never an output: see CommandBegan
)

type (
	// Say adds a sentence to the transcript. The learner has to read an urgent one.
	Say struct {
		transcript.Message
		IsUrgent bool
	}
	// Reply adds the reply to a command for the lab.
	Reply struct{ Text string }
	// Failure says in full why the lab's part of the step has failed.
	Failure struct{ Err error }
	// Notice replaces the status until the next key. Without a text, it ends the last notice.
	Notice struct{ Text kit.Text }

	// Send sends lines at the prompt.
	Send struct{ Lines []kit.Cmd }
	// Predict passes the learner's answer to the session.
	Predict struct{ Choice int }
	// Check runs the checks in the background; Checked follows.
	Check struct {
		Round   int
		IsQuick bool // a check that doesn't hold fails at once, so that the ticks of a task's goal stay current
	}
	// Peek looks at the checks without changing the lab, and counts the calls of a line; Peeked follows.
	Peek struct {
		Line             kit.Cmd // the zero value for none
		AsksEach         bool
		round, sentCount int
	}
	// After passes an input to the machine later.
	After struct {
		Delay time.Duration
		Input Input
	}

	// Record adds a line to the learner's record. Its Explained may still have placeholders.
	Record struct{ state.Attempt }
	// Pass stores that the current step has passed in a mode. After the last step, Lesson is the whole lesson's mode.
	Pass struct{ Step, Lesson kit.Mode }
	// SetMode stores the learner's mode.
	SetMode struct{ Mode kit.Mode }
)

func (Part) isOutput()    {}
func (Action) isOutput()  {}
func (Work) isOutput()    {}
func (Say) isOutput()     {}
func (Reply) isOutput()   {}
func (Failure) isOutput() {}
func (Notice) isOutput()  {}
func (Send) isOutput()    {}
func (Predict) isOutput() {}
func (Check) isOutput()   {}
func (Peek) isOutput()    {}
func (After) isOutput()   {}
func (Record) isOutput()  {}
func (Pass) isOutput()    {}
func (SetMode) isOutput() {}

func (m *Machine) say(tone transcript.Tone, text kit.Text) {
	m.emit(Say{Message: transcript.Message{Tone: tone, Text: text}})
}
