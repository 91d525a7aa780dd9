// Package lesson is the page for taking one lesson or using a playground, with its prompt, menus and panes. It shows
// the live topology and, below it, one transcript that ends in one prompt. Model.enterAction decides what enter does
// there.
//
// It drives a Session. In the real program, the Session is a kit.Runner on a lab; tests use a fake without nodes:
//
//	m := lesson.New(common, lesson.Visit{Lesson: exercise}, openSession, store)
//	cmd := m.Init()               // starts the lab in the background
//	screen := m.View()
//
// Model only wires its parts: stageModel, stepModel, ownNodes, eventsModel, programPane, consoleModel, menusModel and
// the inspector. They share the running lab (labRun), what was seen of it (labState), and the transcript. stepModel
// feeds the machine of tui/internal/lesson/step, which makes all decisions about a step.
package lesson

import (
	"context"
	"net"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/view"
	"redislab/node/resp"
	"redislab/tui/internal/lesson/savedtest"
	"redislab/tui/internal/saved/state"
)

// StepContent returns the texts and commands of the current step.
type StepContent interface {
	Prose(kit.Lang) string
	Expand(text string) string // fills in placeholders
	Commands() []kit.Cmd
	Look() []kit.Cmd
	Measures() []kit.Measure
}

// StepDriver takes a lesson through its steps. Only one of its methods may run at a time.
type StepDriver interface {
	Start(ctx context.Context) error
	SkipTo(ctx context.Context, step int) error // after Start: the lab takes the steps before this one
	RunDo(ctx context.Context) error
	Solve(ctx context.Context) error
	Check(ctx context.Context) []kit.Result
	Guess(choice int) error
	Answer(ctx context.Context) (*kit.Outcome, error)
	Next() bool
	Close() error
}

// Lab is the running topology of a lesson. Its methods may be called at any time after Start.
type Lab interface {
	View(ctx context.Context) view.View
	Probe(ctx context.Context, node string, commands ...[]string) ([]resp.Value, error) // asks a node as a client would; lessons do not count these commands
	RunLabCommand(ctx context.Context, line string) (string, error)                     // runs a command for the lab: "kill master", "delay a b 200ms", "heal" …
	Dial(ctx context.Context, addr string) (net.Conn, error)
	Events() []view.Event // so far, oldest first
	Subscribe() (<-chan view.Event, func())
	RecordCommand(node, line string)        // reports a command that the console sent to a node
	Scenario() lab.Scenario                 // everything that was done so far
	SaveCheckpoint()                        // keeps the state of a playground before something is done in the console
	CheckpointBefore(line int) *lab.Moment  // the state before this line of the scenario; nil if it is not known
	SaveScenario() (file string, err error) // writes the scenario to a file
	TakenPorts() []int                      // the lesson's ports that other programs use, so that nodes got others
	RecordRedirect(view.Redirect)           // reports a redirection in the console, for the next views to show
	Observe(func(kit.Progress))
	Pace(func(ctx context.Context, next kit.Cmd) error) // sets a function that waits before each line that the lab types
	Trouble() kit.Trouble                               // what keeps the step from succeeding
	Capabilities() backend.Capabilities
	Clock() (clock.Control, bool)
}

// TestSaver saves a playground or the demonstration as a Go test.
type TestSaver interface {
	RecordReply(reply string)        // reports the reply to the command of the last RecordCommand
	RecordGivenUp(node, line string) // reports a command whose reply the learner didn't wait for
	SaveTest(ctx context.Context, lang kit.Lang, isGuest bool) (savedtest.Saved, error)
}

// Session is one run of a lesson.
type Session interface {
	StepContent
	StepDriver
	Lab
	TestSaver
}

// ProgressRecorder stores the learner's progress.
type ProgressRecorder interface {
	Pass(lesson, mode, step string) error
	Finish(lesson, mode string) error
	RecordAttempt(state.Attempt) error // records how a step went; the recorder adds the time
	Attempts(lesson string) []state.Attempt
}
