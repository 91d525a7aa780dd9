// Package coding is the page of redislab practice. It shows a task, reruns its test whenever the learner saves, and
// plays the test's run on the diagram.
//
//	m := coding.New(common, openWorkspace, "")
//	cmd := m.Init()
package coding

import (
	"context"
	"slices"
	"sync"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/practice"
	"redislab/lab/view"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/workspace"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Workspace is what the page needs of the learner's module.
type Workspace interface {
	Path(practice.Exercise) string
	Stamp() string
	Passed() []string
	Run(context.Context, practice.Exercise) (workspace.Attempt, error)
	Record(context.Context, practice.Exercise, workspace.Attempt) (view.Recording, error)
	Edition() practice.Edition
	Upgrade(context.Context) (workspace.Upgraded, error)
}

// Opener returns the learner's module, and writes it first if necessary.
type Opener func(context.Context) (Workspace, error)

// tickInterval is how often the page looks for saved files, and moves a replay on.
const tickInterval = 100 * time.Millisecond

// Model is the page.
type Model struct {
	page.Idle
	common    *page.Common
	keys      page.KeyMap
	open      Opener
	workspace Workspace // nil until it is open
	exercises []practice.Exercise
	current   int // -1 for the next one that is not passed
	passed    []string
	stamp     string
	upgrade   upgrade

	job     *job               // nil while nothing runs
	jobs    sync.WaitGroup     // including those that were cancelled
	attempt *workspace.Attempt // the last one of this exercise; nil before the first
	err     error

	shown  page.Action // AskHint, SolveStep or UpgradeTests, while the pane shows that instead of the result
	hints  int         // how many the learner has asked for
	pager  widget.Pager
	replay *replay // nil unless it is shown
}

// job is work in the background.
type job struct {
	cancel      context.CancelFunc
	ticks       int
	isRecording bool
	isUpgrading bool
}

type (
	tickMsg struct{ page *Model }
	// doneMsg ends a job. apply changes the page by the job's result.
	doneMsg struct {
		job   *job
		apply func() tea.Cmd
	}
)

// New returns the page at the exercise with an ID, or at the next one if that is "".
func New(c *page.Common, open Opener, id string) *Model {
	m := &Model{common: c, keys: page.PracticeKeys(), open: open, exercises: practice.Exercises()}
	m.current = slices.IndexFunc(m.exercises, func(ex practice.Exercise) bool { return ex.ID == id })
	return m
}

// Init opens the module.
func (m *Model) Init() tea.Cmd { return tea.Batch(m.tick(), m.openWorkspace()) }

// Traits implements page.Page.
func (m *Model) Traits() page.Traits {
	return page.Traits{Keys: m.keys, HelpTitle: i18n.HelpPracticeHeading}
}

// CancelBackgroundWork ends the running test, and waits until it has cleaned up.
func (m *Model) CancelBackgroundWork() {
	m.cancelJob()
	m.jobs.Wait()
}

func (m *Model) tick() tea.Cmd {
	return m.common.WrapWaitingCmd(tea.Tick(tickInterval, func(time.Time) tea.Msg { return tickMsg{m} }))
}

// start replaces the running job. work runs in the background, and returns a function that runs in Update.
func (m *Model) start(work func(context.Context) (apply func() tea.Cmd)) tea.Cmd {
	m.cancelJob()
	ctx, cancel := context.WithCancel(context.Background())
	j, result := &job{cancel: cancel}, make(chan doneMsg, 1)
	m.job, m.err = j, nil
	m.jobs.Go(func() { result <- doneMsg{j, work(ctx)} })
	return func() tea.Msg { return <-result }
}

func (m *Model) cancelJob() {
	if m.job != nil {
		m.job.cancel()
	}
	m.job = nil
}

func (m *Model) openWorkspace() tea.Cmd {
	return m.start(func(ctx context.Context) func() tea.Cmd {
		w, err := m.open(ctx)
		return func() tea.Cmd {
			m.err = err
			if err != nil {
				return nil
			}
			m.workspace = w
			m.loadCourse()
			if m.current >= len(m.exercises) { // only a later edition has it
				m.current = -1
				m.show(page.UpgradeTests)
			}
			if m.current < 0 {
				m.current = workspace.Next(m.exercises, m.passed)
			}
			return m.runTest()
		}
	})
}

func (m *Model) runTest() tea.Cmd {
	w, ex := m.workspace, m.exercises[m.current]
	m.stamp = w.Stamp()
	return m.start(func(ctx context.Context) func() tea.Cmd {
		attempt, err := w.Run(ctx, ex)
		return func() tea.Cmd {
			m.attempt, m.err, m.passed = &attempt, err, w.Passed()
			if err != nil {
				m.attempt = nil
			}
			if m.shown == page.NoAction {
				m.show(page.NoAction)
			}
			return nil
		}
	})
}

func (m *Model) record() tea.Cmd {
	w, ex, attempt := m.workspace, m.exercises[m.current], *m.attempt
	m.show(page.NoAction)
	cmd := m.start(func(ctx context.Context) func() tea.Cmd {
		recording, err := w.Record(ctx, ex, attempt)
		return func() tea.Cmd {
			m.err = err
			if err == nil {
				m.replay = newReplay(recording)
			}
			return nil
		}
	})
	m.job.isRecording = true
	return cmd
}

// Update takes ticks and the results of jobs.
func (m *Model) Update(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case tickMsg:
		if msg.page == m {
			return tea.Batch(m.tick(), m.onTick())
		}
	case doneMsg:
		if msg.job == m.job {
			m.cancelJob()
			return msg.apply()
		}
	}
	return nil
}

func (m *Model) onTick() tea.Cmd {
	if m.job != nil {
		m.job.ticks++
	}
	if m.replay != nil {
		m.replay.tick()
	}
	if m.workspace == nil || m.isUpgrading() || m.workspace.Stamp() == m.stamp {
		return nil
	}
	m.replay = nil
	m.show(page.NoAction)
	return m.runTest()
}

// show fills the pane from its first line: with hints, the solution, or for NoAction the result.
func (m *Model) show(what page.Action) { m.shown, m.pager = what, widget.Pager{} }

// HandleKey implements page.Page.
func (m *Model) HandleKey(msg tea.KeyMsg) tea.Cmd {
	action := m.keys.Match(msg)
	switch {
	case action == page.ToggleLang || action == page.ShowHelp:
		return action.Cmd()
	case m.replay != nil && action == page.GoBack:
		m.replay = nil
	case m.replay != nil:
		m.replay.do(action)
	case m.isUpgrading() && action != page.GoBack: // another job would cancel the upgrade
	case m.asksToUpgrade() && action == page.PrimaryAction:
		return m.startUpgrade()
	case m.shown != page.NoAction && (action == page.GoBack || action == page.PrimaryAction):
		m.show(page.NoAction)
	case action == page.GoBack:
		return action.Cmd()
	case m.workspace == nil && action == page.PrimaryAction:
		return m.openWorkspace()
	case m.workspace != nil:
		return m.do(action, msg)
	}
	return nil
}

func (m *Model) do(action page.Action, msg tea.KeyMsg) tea.Cmd {
	switch action {
	case page.PrimaryAction:
		if next, ok := m.nextToDo(); ok {
			return m.goTo(next)
		}
		return m.runTest()
	case page.EarlierStep:
		return m.goTo((m.current + len(m.exercises) - 1) % len(m.exercises))
	case page.LaterStep:
		return m.goTo((m.current + 1) % len(m.exercises))
	case page.AskHint:
		if m.hints == 0 || m.shown == page.AskHint {
			m.hints = min(m.hints+1, len(m.exercises[m.current].Hints))
		}
		m.show(action)
	case page.SolveStep, page.UpgradeTests:
		m.show(action)
	case page.PlayRun:
		if m.canPlay() {
			return m.record()
		}
	case page.Up, page.Down, page.PageUp, page.PageDown:
		m.layOut()
		m.pager.HandleKey(msg)
	}
	return nil
}

func (m *Model) hasPassed() bool {
	return m.job == nil && m.attempt != nil && m.attempt.Outcome == workspace.Passed
}

func (m *Model) canPlay() bool {
	return m.hasPassed() || m.job == nil && m.attempt != nil && m.attempt.Outcome == workspace.Failed
}

// nextToDo returns the index of the exercise to go on with, once the current one has passed.
func (m *Model) nextToDo() (index int, ok bool) {
	for i := 1; i < len(m.exercises) && m.hasPassed(); i++ {
		index = (m.current + i) % len(m.exercises)
		if !slices.Contains(m.passed, m.exercises[index].ID) {
			return index, true
		}
	}
	return 0, false
}

func (m *Model) goTo(index int) tea.Cmd {
	m.current, m.attempt, m.hints = index, nil, 0
	m.show(page.NoAction)
	return m.runTest()
}
