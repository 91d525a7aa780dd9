package kit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
)

// Mode says who acts in an exercise.
type Mode string

// The modes.
const (
	Watch Mode = "watch" // the lab acts
	Do    Mode = "do"    // the learner acts, the lab checks
	Goal  Mode = "goal"  // the learner acts and also has to find out what to type
)

// Modes lists the modes, the easiest first.
func Modes() []Mode { return []Mode{Watch, Do, Goal} }

// Next returns the mode after m, and the first mode after the last.
func (m Mode) Next() Mode { return Modes()[(slices.Index(Modes(), m)+1)%len(Modes())] }

// SkipError means that a backend lacks something that an exercise needs.
type SkipError struct {
	Exercise string
	Backend  string
	Missing  []backend.Capability
	Version  error // why the server's version is wrong; nil if only capabilities are missing
}

// Unwrap returns the reason about the version, so that say.In finds its Chinese text.
func (e *SkipError) Unwrap() error { return e.Version }

func (e *SkipError) Error() string {
	if e.Version != nil {
		return fmt.Sprintf("%s: %v", e.Exercise, e.Version)
	}
	return fmt.Sprintf("%s needs %v, which backend %s does not have", e.Exercise, e.Missing, e.Backend)
}

// unsolvedWatchTime is how long to watch the checks of an unsolved step, in case they hold too early.
const unsolvedWatchTime = 100 * time.Millisecond

// Runner takes one exercise through its steps. Call its methods one at a time; only Lab, Measures and Close may be
// called at any time.
type Runner struct {
	exercise        Exercise
	backend         backend.Backend
	mode            Mode
	lang            Lang
	adjustTopology  func(lab.Topology) lab.Topology
	recordsMessages bool

	mu                sync.Mutex
	run               *Run
	stepIndex         int
	guessesByStep     map[int]int
	progressObservers []func(Progress)
	waitBeforeTyping  func(context.Context, Cmd) error
	closed            bool
}

// Option changes how a Runner starts its lab.
type Option func(*Runner)

// WithTopology changes the exercise's topology before the lab starts, for example to give it fixed ports.
func WithTopology(f func(lab.Topology) lab.Topology) Option {
	return func(r *Runner) { r.adjustTopology = f }
}

// WithPorts gives the nodes fixed ports from base upwards.
func WithPorts(base int) Option {
	return WithTopology(func(t lab.Topology) lab.Topology { return t.WithPorts(base) })
}

// New returns a runner. Its Start method starts the lab on b, and the runner closes that lab in Close.
func New(ex Exercise, b backend.Backend, mode Mode, l Lang, opts ...Option) *Runner {
	r := &Runner{exercise: ex, backend: b, mode: mode, lang: l, stepIndex: ex.FromStep, guessesByStep: map[int]int{}}
	for _, o := range opts {
		o(r)
	}
	return r
}

// Observe adds a listener. It is called from the goroutine that drives the
// runner and must not block.
func (r *Runner) Observe(f func(Progress)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.progressObservers = append(r.progressObservers, f)
}

// Pace makes the lab call f before each line that it types, so that people can follow: f returns when the line may
// be typed. nil means no pause.
func (r *Runner) Pace(f func(ctx context.Context, next Cmd) error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.waitBeforeTyping = f
}

func (r *Runner) waitForPace(ctx context.Context, next Cmd) error {
	r.mu.Lock()
	pace := r.waitBeforeTyping
	r.mu.Unlock()
	if pace == nil {
		return nil
	}
	return pace(ctx, next)
}

func (r *Runner) notifyProgress(p Progress) {
	r.mu.Lock()
	fs := r.progressObservers
	r.mu.Unlock()
	for _, f := range fs {
		f(p)
	}
}

// Missing lists the capabilities that the exercise needs and the backend lacks.
func Missing(ex Exercise, b backend.Backend) []backend.Capability {
	return b.Capabilities().Missing(ex.Needs...)
}

// Start starts the lab and waits until it is ready. If it fails, nothing is left running. The error is a *SkipError
// if the backend lacks something that the exercise needs.
func (r *Runner) Start(ctx context.Context) error {
	can := r.backend.Capabilities()
	if miss, wrong := Missing(r.exercise, r.backend), WrongVersion(r.exercise, can); len(miss) > 0 || wrong != nil {
		return &SkipError{Exercise: r.exercise.ID, Backend: r.backend.Name(), Missing: miss, Version: wrong}
	}
	topo := r.exercise.withVersion(r.exercise.Topology(), can)
	if r.exercise.Short != nil && !can.SimulatedTime {
		topo = r.exercise.Short(topo)
	}
	if r.adjustTopology != nil {
		topo = r.adjustTopology(topo)
	}
	opts := []lab.Option{lab.HoldFailoversUntilReady()}
	if r.recordsMessages || r.exercise.showsMessages() {
		opts = append(opts, lab.RecordMessages())
	}
	if r.exercise.From != nil {
		opts = append(opts, lab.From(r.exercise.From))
	}
	l, err := lab.Start(ctx, topo, r.backend, opts...)
	if err != nil {
		return fmt.Errorf("%s: start the lab: %w", r.exercise.ID, err)
	}
	run := newRun(l, r)
	r.mu.Lock()
	dup := r.run != nil || r.closed
	if !dup {
		r.run = run
	}
	r.mu.Unlock()
	if dup {
		return errors.Join(fmt.Errorf("%s: the runner was started or closed before", r.exercise.ID), l.Close())
	}
	if r.exercise.From != nil {
		// Nodes may be down at that moment, or the network split.
	} else if err := l.WaitReady(ctx); err != nil {
		return errors.Join(fmt.Errorf("%s: %w", r.exercise.ID, err), r.Close())
	}
	if r.exercise.Begin != nil {
		if err := r.exercise.Begin(ctx, run); err != nil {
			return errors.Join(fmt.Errorf("%s: beginning: %w", r.exercise.ID, err), r.Close())
		}
	}
	r.takeRolesOf(ctx, r.At())
	if r.exercise.From != nil && r.At() < len(r.exercise.Steps) {
		run.noteRestore(ctx, r.Step())
	}
	run.setBaseline(false, nil)
	r.notifyProgress(Progress{Kind: Started})
	return nil
}

// Close stops the lab. It may be called more than once.
func (r *Runner) Close() error {
	r.mu.Lock()
	run, closed := r.run, r.closed
	r.closed = true
	r.mu.Unlock()
	if run == nil || closed {
		return nil
	}
	run.endBackground()
	run.closeConsoles()
	err := run.Lab.Close()
	r.notifyProgress(Progress{Kind: Closed, Err: err})
	return err
}

// Exercise returns the exercise that this runner takes.
func (r *Runner) Exercise() Exercise { return r.exercise }

// Mode returns the runner's mode.
func (r *Runner) Mode() Mode { return r.mode }

// Lab returns the running lab, or nil before Start.
func (r *Runner) Lab() *lab.Lab {
	if run := r.currentRun(); run != nil {
		return run.Lab
	}
	return nil
}

// Measures lists what the lesson has measured so far.
func (r *Runner) Measures() []Measure {
	if run := r.currentRun(); run != nil {
		return run.Values.Measures()
	}
	return nil
}

func (r *Runner) currentRun() *Run {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.run
}

// At returns the index of the current step.
func (r *Runner) At() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stepIndex
}

// Step returns the current step.
func (r *Runner) Step() Step { return r.exercise.Steps[r.At()] }

// Next goes to the next step. It returns false if there is none.
func (r *Runner) Next() bool {
	r.mu.Lock()
	more := r.stepIndex+1 < len(r.exercise.Steps)
	if more {
		r.stepIndex++
	}
	r.mu.Unlock()
	if !more {
		r.notifyProgress(Progress{Kind: Finished})
	}
	return more
}

// Prose returns the current step's Markdown in a language, with placeholders filled in.
func (r *Runner) Prose(l Lang) string {
	p, err := r.exercise.Page(l)
	if err != nil {
		return err.Error()
	}
	return r.Expand(p.Steps[r.Step().Name].Body)
}

// Expand fills in {host:ID} and the like, as Run.Expand does. Before Start it returns s unchanged.
func (r *Runner) Expand(s string) string {
	if run := r.currentRun(); run != nil {
		return run.Expand(s)
	}
	return s
}

// Commands returns the lines that solve the current step, with placeholders filled in.
func (r *Runner) Commands() []Cmd { return r.expandCommands(r.Step().Commands) }

// Look returns the lines that only show something, with placeholders filled in.
func (r *Runner) Look() []Cmd { return r.expandCommands(r.Step().Look) }

func (r *Runner) expandCommands(cmds []Cmd) []Cmd {
	if run := r.currentRun(); run != nil {
		return run.expandCommands(cmds)
	}
	return slices.Clone(cmds)
}

func (r *Run) expandCommands(cmds []Cmd) (out []Cmd) {
	for _, c := range cmds {
		out = append(out, At(r.withRoles(c.Node), r.Expand(c.Line)))
	}
	return out
}

// takeRolesOf takes the roles of the step with this index, if there is one.
func (r *Runner) takeRolesOf(ctx context.Context, step int) {
	if step < len(r.exercise.Steps) {
		r.currentRun().takeRoles(ctx, r.exercise.Steps[step].Roles)
	}
}

// Guess records the learner's prediction for the current step.
func (r *Runner) Guess(choice int) error {
	q := r.Step().Question
	if q == nil {
		return fmt.Errorf("step %s asks no question", r.Step().Name)
	}
	if choice < 0 || choice >= len(q.Choices) {
		return fmt.Errorf("choice %d: there are %d choices, from 0", choice, len(q.Choices))
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.guessesByStep[r.stepIndex] = choice
	return nil
}
