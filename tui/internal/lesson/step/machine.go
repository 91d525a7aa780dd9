// Package step decides how a learner gets through the steps of a lesson. Its Machine takes what the learner did,
// replies, results of checks and the time. It returns entries for the transcript, and actions for the lesson's page:
//
//	m := step.New(step.Config{Lesson: ex, Mode: kit.Do}, world)
//	for _, out := range m.Step(now, step.Started{}) {
//		// carry it out, and later pass its result to Step
//	}
//
// A Machine has no clock, goroutine or connection, and changes nothing outside itself. Its phases are private: the page
// asks questions such as IsPassed, and gets the meaning of Enter and the status line from it.
//
// # Adding a phase
//
// Name the phase in phases.go, and decide which of the questions there, such as isOpen and IsPassed, it answers with
// yes. Only judge passes a step. Give Enter a meaning in enter.go, and the status a text in trouble.go.
//
// The outputs in outputs.go already write sentences, set timers and run checks. Only a new kind of background work
// needs code in the page, in tui/internal/page/lesson/step.go.
package step

import (
	"slices"
	"time"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/saved/state"
)

// Config says which lesson is taken, and how.
type Config struct {
	Lesson    kit.Exercise
	Index     int // of the step to begin with
	Mode      kit.Mode
	IsHandsOn bool            // the learner builds their own nodes
	IsGuest   bool            // the learner has no client but the prompt
	Past      []state.Attempt // earlier attempts at a challenge or a task
	Seed      uint            // draws the first fault of a diagnosis
}

// Machine is a learner's progress through one lesson.
type Machine struct {
	cfg   Config // with the current step and mode
	world World
	steps []stepState

	phase             phase
	work              Work
	workCount         int
	err               error
	trouble           kit.Trouble // what keeps the step from succeeding
	checks            checkState
	pause             enterPause
	choiceCursor      int  // in the choices of a prediction; -1 until an arrow key selects one
	solveAfterRestart bool // the step is restarted so that the lab can solve it

	draw uint // the form of the task
	task taskNodes

	now time.Time // of the current input
	out []Output
}

// stepState is what the machine knows about one step.
type stepState struct {
	guess         int // -1 if there is none
	outcome       *kit.Outcome
	results       []assertions.Record
	holding       int      // how many checks held at the last peek
	holds         []bool   // and which ones, if the step lists its goal
	checkProgress kit.Text // what the current check sees while it waits
	offer         stepOffer
	effort        stepEffort
	typosInARow   int           // commands in a row that were not understood
	duration      time.Duration // how long the step took
	solvedByLab   bool          // by the lab, although it was the learner's turn

	isSkipped  bool // the learner has given an open task up
	ranProgram bool // the learner has started a node or changed the cluster, which the solution must not repeat
	setupDone  bool // the lab has done its part before the learner's turn
}

// New returns a machine that waits for Started. It adds the lesson's task as a last step.
func New(cfg Config, w World) *Machine {
	m := &Machine{cfg: cfg, world: w, draw: firstDraw(cfg)}
	m.cfg.Lesson = cfg.Lesson.WithTask(m.draw)
	m.steps = slices.Repeat([]stepState{{guess: -1}}, len(m.cfg.Lesson.Steps))
	return m
}

// Step takes an input, and returns what to do, in order. It ignores an input that comes at the wrong time.
func (m *Machine) Step(now time.Time, in Input) []Output {
	m.now, m.out = now, nil
	in.apply(m)
	return m.out
}

func (m *Machine) emit(out ...Output) { m.out = append(m.out, out...) }

func (m *Machine) state() *stepState { return &m.steps[m.cfg.Index] }

// Lesson returns the lesson that is taken.
func (m *Machine) Lesson() *kit.Exercise { return &m.cfg.Lesson }

// Index returns the index of the current step.
func (m *Machine) Index() int { return m.cfg.Index }

// Current returns the current step.
func (m *Machine) Current() kit.Step { return m.cfg.Lesson.Steps[m.cfg.Index] }

// Mode returns the present mode. A task is the same in every mode.
func (m *Machine) Mode() kit.Mode {
	if m.Current().IsTask {
		return kit.Do
	}
	return m.cfg.Mode
}

// ChosenMode returns the mode of the ordinary steps.
func (m *Machine) ChosenMode() kit.Mode { return m.cfg.Mode }

// Err returns the error of the start, or of the lab's last work.
func (m *Machine) Err() error { return m.err }

// Work returns what the lab is doing for the step.
func (m *Machine) Work() Work { return m.work }
