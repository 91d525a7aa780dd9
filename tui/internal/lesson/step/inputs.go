package step

import (
	"time"

	"redislab/exercises/kit"
	"redislab/lab/view"
)

// Input is something that has happened.
type Input interface{ apply(*Machine) }

// Event is an input without details.
type Event int

// The events.
const (
	Enter      Event = iota // on an empty prompt, with everything read: see Machine.Meaning
	AnyKey                  // the learner has seen any error
	NextChoice              // of the open question
	PreviousChoice
	CheckNow
	AskHint
	AskToSolve
	TryAlone // the learner no longer wants the lab to solve the step after a reset
	ToggleMode
	SkipTask
	ShowState // see Machine.HidesState

	Tick         // after every message of the page: the machine does what is due without a key
	Appeared     // the page shows something new, which Enter must not skip
	CommandBegan // the page runs a command for the lab; Done follows
	NodesSaved   // the answer to SaveNodes
	NextOpened   // the answer to OpenNext
	Closing      // the lab shuts down
	Restarting   // a new lab starts at the current step; Started follows
)

func (e Event) apply(m *Machine) {
	[...]func(){
		Enter: m.pressEnter, AnyKey: m.dismissError, CheckNow: m.checkOnRequest, AskHint: m.askHint,
		NextChoice: func() { m.moveChoice(1) }, PreviousChoice: func() { m.moveChoice(-1) },
		AskToSolve: m.solve, TryAlone: func() { m.solveAfterRestart = false }, ToggleMode: m.toggleMode,
		SkipTask: m.skipTask, ShowState: m.showState,
		Tick: m.tick, Appeared: m.pauseEnter, CommandBegan: m.beginCommand, NextOpened: m.enterNext,
		NodesSaved: func() { m.state().offer.repair.isSaving = false }, Closing: m.close, Restarting: m.restart,
	}[e]()
}

type (
	// Started ends the start of the lab.
	Started struct {
		Err        error
		IsFinished bool // the learner's nodes are those from after the last step
		IsUsed     bool // and have been through the task
		IsBuilding bool // which they go on with
	}
	// Answered is the learner's answer to the question.
	Answered struct{ Choice int }
	// Sent is a line that Admits has let through, and that is about to run.
	Sent struct{ Cmd kit.Cmd }
	// Replied ends a line.
	Replied struct {
		Cmd                               kit.Cmd
		Output                            string
		GivenUp, Succeeded, ChangesLayout bool // the last two are about a program such as redis-cli --cluster
	}
	// Failed is an error of the page, which the status shows until the next key.
	Failed struct{ Err error }
	// Resumed says for how long the learner could not work.
	Resumed struct{ PausedFor time.Duration }

	// Done ends a Work.
	Done struct {
		Verdict
		Reply    string // of a command for the lab
		IsSearch bool   // the command has used labs of its own
	}
	// Checked is the answer to Check.
	Checked struct {
		Round int
		Verdict
	}
	// Peeked is the answer to Peek.
	Peeked struct {
		Peek
		Holding int        // counted from the first check
		Holds   []bool     // for each check, if the Peek asks for that
		Calls   CallCounts // of the Peek's line
		Took    time.Duration
	}
	// Progress is what the checks report while they run.
	Progress struct{ kit.Progress }
	// Seen is what kept the step from succeeding at a position.
	Seen struct {
		Trouble kit.Trouble
		At      Position
	}

	// CheckDue comes from an After. Like the next two, it counts only if nothing newer has begun since.
	CheckDue struct{ round int }
	// PeekDue comes from an After.
	PeekDue struct{ round int }
	// PauseOver comes from an After.
	PauseOver struct{ count int }
)

// Timers are the inputs that the current Afters lead to.
type Timers struct {
	Check CheckDue
	Peek  PeekDue
	Pause PauseOver
}

// Timers lets a test end a wait at once.
func (m *Machine) Timers() Timers {
	return Timers{CheckDue{m.checks.round}, PeekDue{m.checks.round}, PauseOver{m.pause.count}}
}

// Verdict is what the lab has found at the end of a step.
type Verdict struct {
	Err     error
	Results []kit.Result
	Outcome *kit.Outcome // of the question
}

// World answers the machine's questions. None of its methods changes anything, or waits.
type World interface {
	Content
	Prompt
	Nodes
}

// Content is the current step with the roles and addresses that the lab has now.
type Content interface {
	Commands() []kit.Cmd
	Look() []kit.Cmd
	Trouble() kit.Trouble
}

// Prompt is where the learner's lines run.
type Prompt interface {
	Resolve(kit.Cmd) kit.Cmd // returns the node and the command that a line stands for
	IsSending() bool
	HasWaitingLines() bool
}

// Nodes is what is known of the lab's nodes.
type Nodes interface {
	Effect(kit.Cmd) Effect
	IsAppended(kit.Cmd) bool  // the line appends to files, and all of them have its text
	EndsForGood(kit.Cmd) bool // the line ends containers that no orchestrator starts again
	Answers(node string) bool
	HasAutoFailover() bool
}

// Effect is what a line does to the state of nodes. Most lines have the zero value.
type Effect struct {
	Nodes  []string
	States []view.NodeState // in which it may leave them
	Holds  bool             // all of them are in such a state now
	IsMoot bool             // it is meant for a node that is dead or gone
}
