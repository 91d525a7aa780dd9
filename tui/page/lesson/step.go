package lesson

import (
	"slices"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/tui/console"
	"redislab/tui/i18n"
	"redislab/tui/internal/assertions"
	"redislab/tui/internal/transcript"
	"redislab/tui/page"
)

// stepPhase says where the learner is in a step.
type stepPhase int

const (
	phaseStarting     stepPhase = iota // the lab starts
	phaseStartFailed                   // the lab failed to start
	phasePredicting                    // the page asks for a prediction
	phaseReady                         // the lab acts next
	phaseLearnersTurn                  // the step's lines are due, or its checks run
	phaseFailed                        // checks failed, or the lab's part did
	phasePassed                        // all checks hold
	phaseFinished                      // the last step is passed
	phasePlayground                    // in a playground, which has no steps
	phaseClosing                       // the lab shuts down
)

// stepState is what the page knows about one step.
type stepState struct {
	guess         int // -1 if there is none
	outcome       *kit.Outcome
	results       []assertions.Record
	holding       int    // how many checks held at the last peek
	checkProgress string // what the current check sees while it waits
	entries       stepEntries
	messages      shownMessages
	offer         stepOffer
	effort        stepEffort
	typosInARow   int           // commands in a row that were not understood
	duration      time.Duration // how long the step took
	solvedByLab   bool          // by the lab, although it was the learner's turn

	ranProgram bool // the learner has started a node or changed the cluster, which the solution must not repeat
	setupDone  bool // the lab has done its part before the learner's turn
}

// stepModel takes the learner through the steps of a lesson. It owns their phases, questions, hints, checks and records.
type stepModel struct {
	common   *page.Common
	run      *labRun
	seen     *labState
	log      *transcript.Log
	notice   *noticeLine
	console  *consoleModel
	recorder ProgressRecorder

	ex    kit.Exercise
	mode  kit.Mode
	steps []stepState
	index int

	phase             stepPhase
	err               error
	trouble           kit.Trouble // what keeps the step from succeeding
	checks            checkState
	pause             enterPause
	choiceCursor      int  // in the choices of a prediction; -1 until an arrow key selects one
	solveAfterRestart bool // the step is restarted so that the lab can solve it
}

// load begins a lesson afresh at a step.
func (m *stepModel) load(ex kit.Exercise, step int) {
	m.ex, m.index, m.steps = ex, step, slices.Repeat([]stepState{{guess: -1}}, len(ex.Steps))
}

// reset prepares the current step for a new lab. It keeps the results of earlier steps, and this step's prediction and help record.
func (m *stepModel) reset() {
	st := m.state()
	*st = stepState{guess: st.guess, effort: st.effort}
	m.phase, m.err, m.trouble, m.checks = phaseStarting, nil, kit.Trouble{}, checkState{}
	m.pause = enterPause{}
}

func (m *stepModel) failToStart(err error) {
	m.phase, m.err, m.solveAfterRestart = phaseStartFailed, err, false
}

func (m *stepModel) close() {
	m.recordLeaving()
	m.phase = phaseClosing
	m.cancelChecks() // they must not change the phase any more
}

// Update handles the results of checks and of the learner's commands, and the end of a pause.
func (m *stepModel) Update(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case checksDoneMsg:
		return m.handleCheckResult(msg)
	case checkAgainMsg:
		if msg.round == m.checks.round {
			return m.checkAgain()
		}
	case peekDueMsg:
		return m.handlePeekDue(msg)
	case peekDoneMsg:
		return m.handlePeekDone(msg)
	case console.DoneMsg:
		m.recordCommand(msg)
		m.noteReply(msg)
		m.skipStartupLog(msg)
		m.countTypos(msg)
		if msg.ChangesTopology() {
			m.state().ranProgram = true
		}
		return tea.Batch(m.requestView(false), m.checkAgain())
	case enterPauseOverMsg:
		m.pause.isOn = m.pause.isOn && msg.count != m.pause.count
	case savedBeforeRepairMsg:
		m.state().offer.repair.isSaving = false
		m.warnIfUnsaved()
	case page.Resumed:
		m.excludeTime(msg.PausedFor)
	}
	return nil
}

func (m *stepModel) handleAction(a page.Action) tea.Cmd {
	switch a {
	case page.CheckNow:
		return m.checkOnRequest()
	case page.AskHint:
		m.askHint()
	case page.SaveTest:
		return m.saveTest()
	case page.SaveScenario:
		return m.saveScenario()
	case page.ToggleMessages:
		m.toggleAllMessages()
	case page.ToggleMode:
		return m.toggleMode()
	}
	return nil
}

// dismissError forgets the error of a command for the lab, which the learner has read. The error of a failed phase stays.
func (m *stepModel) dismissError() {
	if m.phase != phaseStartFailed && m.phase != phaseFailed {
		m.err = nil
	}
}

// moveChoice selects the next choice of the question, or the previous one if by is -1.
func (m *stepModel) moveChoice(by int) {
	n := len(m.current().Question.Choices)
	if m.choiceCursor < 0 && by < 0 {
		m.choiceCursor = 0
	}
	m.choiceCursor = (m.choiceCursor + n + by) % n
}

func (m *stepModel) results() []assertions.Record { return m.state().results }

func (m *stepModel) isPassed() bool { return m.phase == phasePassed || m.phase == phaseFinished }

func (m *stepModel) isInProgress() bool {
	return m.phase == phaseLearnersTurn || m.phase == phaseFailed
}

func (m *stepModel) isPlayground() bool { return m.ex.Free }

func (m *stepModel) isOpenChallenge() bool { return m.ex.Challenge && !m.isPassed() }

// offersChoice reports whether a question is open, and has a choice with this key.
func (m *stepModel) offersChoice(key string) bool {
	return m.phase == phasePredicting && m.current().Question.Index(key) >= 0
}

func (m *stepModel) current() kit.Step { return m.ex.Steps[m.index] }

func (m *stepModel) state() *stepState { return &m.steps[m.index] }

// keys returns the actions for the lesson and the present mode.
func (m *stepModel) keys() page.KeyMap {
	keys := keysFor(m.common, m.ex, m.mode)
	if m.run.own.areKept() {
		return slices.Insert(keys, 0, page.PlayOwnNodesKey())
	}
	return keys
}

func keysFor(c *page.Common, ex kit.Exercise, mode kit.Mode) page.KeyMap {
	switch {
	case ex.ID == play.OwnNodesID:
		return page.PlaygroundKeys().Without(page.SaveScenario, page.SaveTest, page.SearchFaults)
	case ex.Free:
		return slices.DeleteFunc(page.PlaygroundKeys(), func(b page.Binding) bool { return b.Action == page.SearchFaults && c.SearchFaults == nil })
	case ex.Shown:
		return page.DemoKeys()
	case ex.Challenge && ex.Searchable && c.SearchFaults != nil:
		return append(page.KeyMap{page.FaultSearchKey()}, page.ChallengeKeys()...)
	case ex.Challenge:
		return page.ChallengeKeys()
	case mode == kit.Goal:
		return page.GoalModeKeys()
	}
	return page.LessonKeys()
}

// toggleMode changes what the prompt offers from here on.
func (m *stepModel) toggleMode() tea.Cmd {
	if !m.run.isIdle() {
		m.notice.say(i18n.NotPossibleNow)
		return nil
	}
	m.mode = m.mode.Next()
	notices := map[kit.Mode]kit.Text{kit.Watch: i18n.NowWatching, kit.Do: i18n.NowDoing, kit.Goal: i18n.NowGoals}
	m.notice.say(notices[m.mode])
	if !m.showsGoalOnly() {
		m.writeProse()
	}
	return page.Send(page.SetMode{Mode: m.mode})
}
