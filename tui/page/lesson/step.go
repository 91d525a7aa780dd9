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
	"redislab/tui/page"
)

// stepPhase says where the learner is in a step. It decides what enter does.
type stepPhase int

const (
	phaseStarting     stepPhase = iota // the lab starts
	phaseStartFailed                   // the lab failed to start
	phasePredicting                    // the page asks for a prediction
	phaseReady                         // the lab acts next
	phaseLearnersTurn                  // the learner's turn (not in mode Watch)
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
	replies       lastReplies
	offer         stepOffer
	effort        stepEffort
	typosInARow   int                 // commands in a row that were not understood
	duration      time.Duration       // how long the step took
	solvedByLab   bool                // by the lab, although it was the learner's turn
	prose         map[kit.Lang]string // kept when the learner goes on, so that the step can be read again

	ranProgram bool // the learner has started a node or changed the cluster, which the solution must not repeat
	setupDone  bool // the lab has done its part before the learner's turn
}

// stepModel takes the learner through the steps of a lesson. It owns their phases, questions, hints, checks and records.
type stepModel struct {
	common   *page.Common
	run      *labRun
	panes    *paneSet
	notice   *noticeLine
	console  stepConsole
	recorder ProgressRecorder

	ex      kit.Exercise
	mode    kit.Mode
	keys    page.KeyMap // they depend on the lesson and the mode
	steps   []stepState
	index   int
	reading int // the step whose prose is shown: the current one or an earlier one

	phase                stepPhase
	err                  error
	trouble              kit.Trouble // what keeps the step from succeeding
	checks               checkState
	choiceCursor         int  // in the choices of a prediction
	mustConfirmChoice    bool // enter has just turned a page, so the next enter is not yet an answer
	keyPressedSinceCheck bool // a key was pressed since the learner asked for the checks
	hasUnreadAnswer      bool // the step is passed, and its answer has not been on the screen yet
	solveAfterRestart    bool // the step is restarted so that the lab can solve it
}

// stepConsole is what a step needs of the console.
type stepConsole interface {
	Suggest(typed, looks []console.Suggestion)
	Next() (console.Suggestion, bool)
	NextRequired() (console.Suggestion, bool)
	Busy() bool
	Print(text string)
	Empty() bool
	mayBeTyping() bool
	forgetLetters()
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
	m.reading, m.choiceCursor, m.hasUnreadAnswer = m.index, 0, false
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
		m.state().replies.add(kit.Typed{Cmd: kit.At(msg.Target, msg.Line()), Reply: msg.Output})
		m.countTypos(msg)
		if msg.ChangesTopology() {
			m.state().ranProgram = true
		}
		return tea.Batch(m.requestView(false), m.checkAgain())
	case page.Resumed:
		m.excludeTime(msg.PausedFor)
	}
	return nil
}

func (m *stepModel) handleAction(a page.Action) tea.Cmd {
	switch a {
	case page.EarlierStep:
		m.showStepText(m.reading - 1)
	case page.LaterStep:
		m.showStepText(m.reading + 1)
	case page.AskHint:
		m.askHint()
	case page.SaveTest:
		return m.saveTest()
	case page.SaveScenario:
		return m.saveScenario()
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

func (m *stepModel) noteKeyPress() { m.keyPressedSinceCheck = m.keyPressedSinceCheck || !m.run.busy() }

func (m *stepModel) choose(choice int) { m.choiceCursor, m.mustConfirmChoice = choice, false }

func (m *stepModel) results() []assertions.Record { return m.state().results }

// withResults returns a copy that shows earlier results of the checks.
func (m *stepModel) withResults(results []assertions.Record) *stepModel {
	then := *m
	then.steps = slices.Clone(m.steps)
	then.state().results, then.state().checkProgress = results, ""
	return &then
}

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

// showsEarlier reports whether the learner is reading an earlier step.
func (m *stepModel) showsEarlier() bool { return m.reading != m.index }

func (m *stepModel) current() kit.Step { return m.ex.Steps[m.index] }

func (m *stepModel) state() *stepState { return &m.steps[m.index] }

// keysNow returns the keys for the lesson and the present mode.
func (m *stepModel) keysNow() page.KeyMap {
	keys := keysFor(m.common, m.ex, m.mode)
	if m.run.own.areKept() {
		return append(keys, page.PlayOwnNodesKey())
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

// toggleMode changes who acts from here on. It refuses while a step is in progress. A step that is ready still begins with enter, so that
// the learner can go on to the next mode.
func (m *stepModel) toggleMode() tea.Cmd {
	if m.run.busy() || m.isInProgress() || m.phase == phasePlayground {
		m.notice.say(i18n.ChangeModeAfterStep)
		return nil
	}
	m.mode = m.mode.Next()
	m.keys = m.keysNow()
	cmd := page.Send(page.SetMode{Mode: m.mode})
	if m.phase != phasePredicting { // the commands to type may give the answer away
		m.suggestCommands()
	}
	return cmd
}

// applyUndo reverts what the first letters of a command did as keys.
func (m *stepModel) applyUndo(before keyUndo) tea.Cmd {
	var cmds []tea.Cmd
	if before.switchedLang {
		cmds = append(cmds, page.Send(page.SwitchLang{}))
	}
	changed := m.state().effort.hintsAsked != before.prevHintCount
	m.state().effort.hintsAsked = before.prevHintCount
	if m.mode != before.prevMode && !m.run.busy() && !m.isInProgress() { // in these phases the learner's turn has already begun in the new mode
		m.mode, changed = before.prevMode, true
		m.keys = m.keysNow()
		cmds = append(cmds, page.Send(page.SetMode{Mode: m.mode}))
	}
	if changed && m.phase != phasePredicting {
		m.suggestCommands()
	}
	return tea.Batch(cmds...)
}
