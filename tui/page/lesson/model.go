package lesson

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/charmbracelet/bubbles/spinner"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/say"
	"redislab/tui/console"
	"redislab/tui/flow"
	"redislab/tui/i18n"
	"redislab/tui/internal/inspect"
	"redislab/tui/lanes"
	"redislab/tui/page"
	"redislab/tui/slots"
	"redislab/tui/topo"
	"redislab/tui/widget"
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

// operation is what currently runs in the background.
type operation int

const (
	opNone operation = iota
	opStart
	opSetup   // the lab's part before the learner's turn
	opRunStep // the whole step, by the lab
	opSolve
	opLabCommand // a fault or a node action
	opClose
)

// pane is a part of the page that can have the focus.
type pane int

const (
	stepPane pane = iota
	checksPane
	consolePane
	eventsPane
	paneCount
)

// stepState is what the page knows about one step.
type stepState struct {
	guess         int // -1 if there is none
	outcome       *kit.Outcome
	results       []kit.Result
	checkProgress string // what the current check sees while it waits
	effort        stepEffort
	typosInARow   int                 // commands in a row that were not understood
	duration      time.Duration       // how long the step took
	solvedByLab   bool                // by the lab, although it was the learner's turn
	prose         map[kit.Lang]string // kept when the learner goes on, so that the step can be read again

	ranProgram bool // the learner has started a node or changed the cluster, which the solution must not repeat
	setupDone  bool // the lab has done its part before the learner's turn
}

// Model is the page.
type Model struct {
	common       *page.Common
	keys         page.KeyMap
	ex           kit.Exercise
	topologySpec lab.Topology // the lesson's topology
	openSession  func(kit.Exercise) (Session, error)
	recorder     ProgressRecorder
	mode         kit.Mode

	session      Session
	startDone    chan struct{} // closed when the lab has started, or has failed and is cleaned up
	sessionToken sessionToken  // identifies the session, so that messages of older ones can be dropped
	ctx          context.Context
	stopSession  context.CancelFunc

	phase    stepPhase
	op       operation
	opGen    int
	cancelOp context.CancelFunc
	spinner  spinner.Model
	err      error
	notice   string

	pacer              *typingPacer
	strayLetters       string    // keys pressed outside the console, as one text
	lastLetterAt       time.Time // when the last of the letters was pressed
	keyUndos           []keyUndo // what the last letters changed
	consoleJustOpened  bool      // c has opened the console, and nothing is typed yet
	consoleAutoShown   bool      // the console is shown because the lab types there
	switchedToFailover bool      // the pane has already switched to the current failover
	loadFailing        bool      // in a playground, the program has a problem

	isResumed        bool // the learner has come back to the lesson and continues at this step
	rewound          bool // this playground began by repeating earlier actions
	portsNoticeShown bool // the learner knows that other programs use the lesson's own ports

	checks               checkState
	keyPressedSinceCheck bool // a key was pressed since the learner asked for the checks
	hasUnreadAnswer      bool // the step is passed, and its answer has not been on the screen yet

	trouble           kit.Trouble // what keeps the step from succeeding
	solveAfterRestart bool        // the step is restarted so that the lab can solve it

	stepIndex    int
	readingStep  int // the step whose prose is shown: at or an earlier one
	steps        []stepState
	choiceCursor int // in the choices of a prediction

	view             lab.View
	hasNewEvents     bool // something has happened since the last view
	traffic          flow.TrafficHistory
	stage            topo.Stage
	replay           replayDirector
	keyMarker        keyMarker
	failoverAxis     lanes.Axis // of the latest failover
	timeline         timeline
	projectorMode    bool       // the view for a wall is on
	eventsView       eventsView // what the events pane shows
	showDetails      bool       // show events with all their fields, not one line each
	slots            slotPane
	startTime        time.Time // the time of the first event on the lab's clock; the timeline counts from there
	focus            pane
	scrollOffsets    [paneCount]int // the first line shown, offsetAtStart or offsetAtEnd; the console scrolls itself
	appliedPaneSizes [2]rect        // the sizes that the console and the slot map know
	console          console.Model
	menus            []openMenu
	pager            *widget.Pager                   // shows a long reply; nil if there is none
	foundScenario    *kit.Exercise                   // the playground that enter opens at the end of the pager; nil for none
	searchProgress   *atomic.Pointer[explore.Report] // the progress of the search that runs; nil if none does
	inspector        *inspect.Model                  // the open node; nil if there is none
	inbox            *inbox
	unsubscribe      func()
	msgAfterClose    tea.Msg // the message to send when the lab has shut down
}

// New returns the page. Init then starts the lab at the given step of the lesson.
func New(c *page.Common, ex kit.Exercise, step int, open func(kit.Exercise) (Session, error), r ProgressRecorder) *Model {
	m := &Model{common: c, keys: keysFor(c, ex, c.ModeFor(ex)), ex: ex, openSession: open, recorder: r, mode: c.ModeFor(ex), topologySpec: ex.Topology()}
	m.reset()
	m.stepIndex, m.readingStep, m.isResumed = step, step, step > 0 && !c.InScene
	return m
}

func keysFor(c *page.Common, ex kit.Exercise, mode kit.Mode) page.KeyMap {
	switch {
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

func (m *Model) reset() {
	m.sessionToken = new(byte)
	m.ctx, m.stopSession = context.WithCancel(context.Background())
	m.phase, m.op, m.err, m.notice, m.trouble = phaseStarting, opNone, nil, "", kit.Trouble{}
	m.checks, m.hasUnreadAnswer, m.pager, m.searchProgress = checkState{}, false, nil, nil
	m.stepIndex, m.readingStep, m.choiceCursor = 0, 0, 0
	m.steps = make([]stepState, len(m.ex.Steps))
	for i := range m.steps {
		m.steps[i].guess = -1
	}
	m.view, m.traffic, m.stage, m.failoverAxis, m.startTime, m.focus = lab.View{}, flow.TrafficHistory{}, topo.Stage{}, lanes.Axis{}, time.Time{}, stepPane
	m.replay, m.keyMarker, m.inspector = replayDirector{}, keyMarker{}, nil
	m.stage.AddView(m.topologySpec.View()) // the plan decides the shards' places and colours
	m.scrollOffsets, m.timeline, m.spinner = [paneCount]int{stepPane: offsetAtStart, eventsPane: offsetAtEnd}, timeline{}, newSpinner()
	m.inbox, m.pacer, m.slots = newInbox(), newTypingPacer(), slotPane{Model: slots.New()}
	m.console = console.New(m.dialNode, m.consoleTexts())
	m.SetSize()
}

// Init starts the lab in the background.
func (m *Model) Init() tea.Cmd { return m.startSession() }

// Keys returns the page's keys and a title for the help.
func (m *Model) Keys() (string, page.KeyMap) {
	if m.ex.Free {
		return i18n.Playground.In(m.common.Lang), m.keys
	}
	return i18n.HelpLessonHeading.In(m.common.Lang), m.keys
}

// LessonID returns the ID of the current lesson.
func (m *Model) LessonID() string { return m.ex.ID }

// Typing reports whether letters are text at the moment, and not keys.
func (m *Model) Typing() bool {
	if m.inspector != nil {
		return m.inspector.Editing()
	}
	return m.focus == consolePane && len(m.menus) == 0 || m.slotsFocused() && m.slots.Typing()
}

// SetSize applies a new size, which it reads from the Common.
func (m *Model) SetSize() {
	m.appliedPaneSizes = [2]rect{}
	m.resizePanes()
	if m.pager != nil {
		m.pager.SetSize(m.common.Width, m.common.Height-headerHeight-footerHeight)
	}
}

// resizePanes tells the panes that keep their own size if it has changed.
func (m *Model) resizePanes() {
	if r := m.layout(); m.appliedPaneSizes != [2]rect{r.console, r.events} {
		m.appliedPaneSizes = [2]rect{r.console, r.events}
		m.console.SetSize(r.console.inner())
		m.slots.SetSize(r.events.inner())
	}
}

// SetLang applies a new language, which it reads from the Common.
func (m *Model) SetLang() {
	m.console.SetWords(m.consoleTexts())
	m.menus = nil // their texts are in the old language
	m.SetSize()   // the drawing of the nodes may have a different height now
}

func (m *Model) consoleTexts() console.Words {
	lang := m.common.Lang
	return console.Words{
		Waiting: i18n.ConsoleWaiting.In(lang), Streaming: i18n.ConsoleStreaming.In(lang), Suggest: i18n.ConsoleSuggestionMark.In(lang),
		NoNode: i18n.ConsoleNoNode.In(lang), SeveralNodes: i18n.ConsoleSeveralNodes.In(lang),
		Error: func(err error) string { return say.In(lang, err) }, GivenUp: i18n.ConsoleStopped.In(lang), Placeholder: i18n.ConsolePlaceholder.In(lang),
		Follows: i18n.ConsoleFollowsRedirects.In(lang), Shows: i18n.ConsoleRedirectsNotFollowed.In(lang),
		Running: i18n.JobRunning.In(lang), Answer: i18n.JobAnswer.In(lang), InBackground: i18n.JobInBackground.In(lang), Lang: lang,
		JobEnded: i18n.JobEnded.In(lang), TooManyJobs: i18n.TooManyJobs.In(lang), ExitStatus: i18n.JobExitStatus.In(lang),
		ForLab: i18n.ConsoleLabCommandHint.In(lang), TooLong: i18n.ConsolePasteTooLong.In(lang),
	}
}

func (m *Model) step() kit.Step { return m.ex.Steps[m.stepIndex] }

func (m *Model) currentStepState() *stepState { return &m.steps[m.stepIndex] }

// Close shuts the lab down in the background and then sends next.
func (m *Model) Close(next tea.Msg) tea.Cmd {
	m.msgAfterClose = next
	if m.phase == phaseClosing {
		return nil
	}
	m.recordLeaving()
	return m.stopLab(next)
}

// CancelBackgroundWork ends all background work without closing the lab. It is for a program that ends without closing the page while its process
// keeps running.
func (m *Model) CancelBackgroundWork() {
	if m.ctx.Err() == nil {
		m.recordLeaving()
	}
	m.endReplay()
	m.stopSession()
	m.console.Close()
	if m.unsubscribe != nil { // the lab may keep running, and nobody would read its events
		m.unsubscribe()
	}
}

// Update handles messages. It drops those of older sessions.
func (m *Model) Update(msg tea.Msg) tea.Cmd {
	defer m.recordIfChanged()
	defer m.resizePanes() // what is read decides the layout
	switch msg := msg.(type) {
	case tea.KeyMsg:
		return m.handleKey(msg)
	case console.DoneMsg:
		m.recordCommand(msg)
		if msg.ChangesTopology() {
			m.currentStepState().ranProgram = true
		}
		if msg.Redirect != nil && m.session != nil { // the reply may come after the lab has closed
			m.session.RecordRedirect(*msg.Redirect)
		}
		cmd := m.updateConsole(msg)
		m.countTypos(msg)
		m.openPager(msg)
		return tea.Batch(cmd, m.markKeysOnSlotBar(msg.Target, msg.Line(), msg.Output), m.requestView(false), m.checkAgain())
	case page.Resumed:
		m.excludeTime(msg.PausedFor)
		return nil
	case console.EmptyMsg:
		return m.checkOnEmptyLine()
	case spinner.TickMsg:
		return m.advanceSpinner(msg)
	case sessionMsg:
		if msg.gen != m.sessionToken {
			return HandleOrphanedMsg(msg)
		}
		if m.deferVerdict(msg.msg) {
			return nil
		}
		return m.handle(msg.msg)
	}
	return m.updateConsole(msg)
}

func (m *Model) updateConsole(msg tea.Msg) tea.Cmd {
	var cmd tea.Cmd
	m.console, cmd = m.console.Update(msg)
	if key, ok := msg.(tea.KeyMsg); ok && key.Type == tea.KeyEnter && m.phase == phasePlayground && cmd != nil { // the learner may want to go back
		send, s := cmd, m.session
		cmd = func() tea.Msg { s.SaveCheckpoint(); return send() }
	}
	return m.tagWithSession(cmd)
}

// tagWithSession marks the console command's message as one of the current session. Otherwise a late reply from an old lab would reach the
// console of the new one.
func (m *Model) tagWithSession(cmd tea.Cmd) tea.Cmd {
	if cmd == nil {
		return nil
	}
	gen := m.sessionToken
	return func() tea.Msg { return sessionMsg{gen, cmd()} }
}

func (m *Model) handle(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case startedMsg:
		return m.handleStarted(msg)
	case operationDoneMsg:
		return m.handleDone(msg)
	case checksDoneMsg:
		return m.handleCheckResult(msg)
	case checkAgainMsg:
		if msg.round == m.checks.round {
			return m.checkAgain()
		}
	case viewMsg:
		return m.handleView(msg)
	case beatTickMsg:
		return m.advanceReplay()
	case keyMarker:
		m.handleKeyMarker(msg)
	case inboxMsg:
		probe := m.DrainInbox()
		m.hasNewEvents = true
		return tea.Batch(m.waitForInbox(), m.markTypedKeys(), probe)
	case inspect.Snapshot:
		m.inspector.Show(msg)
	case pollMsg:
		return tea.Batch(m.requestView(true), m.tagWithSession(m.inspector.Refresh(m.ctx)))
	case commandNamesMsg:
		s := m.session
		m.console.Know(msg, func(ctx context.Context, node, prefix string) []string { return scanKeys(ctx, s, node, prefix) })
	case slotsMsg:
		return m.handleSlots(msg)
	case slotsPollMsg:
		return m.handleSlotsPoll()
	case closedMsg:
		return m.handleClosed(msg)
	case nil:
	default: // messages of the console
		return m.Update(msg)
	}
	return nil
}

// busy reports whether a background operation runs. Enter must not start a second one.
func (m *Model) busy() bool { return m.op != opNone }

// setNotice shows a line at the bottom until the next key.
func (m *Model) setNotice(text string) { m.notice = widget.Truncate(text, 400) }
