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
	"redislab/tui/lanes"
	"redislab/tui/page"
	"redislab/tui/slots"
	"redislab/tui/topo"
	"redislab/tui/widget"
)

// phase says where the learner is in a step. It decides what enter does.
type phase int

const (
	starting    phase = iota // the lab starts
	startFailed              // the lab failed to start
	predicting               // the page asks for a prediction
	ready                    // the lab acts next
	acting                   // the learner's turn (not in mode Watch)
	failed                   // checks failed, or the lab's part did
	passed                   // all checks hold
	finished                 // the last step is passed
	playing                  // in a playground, which has no steps
	closing                  // the lab shuts down
)

// operation is what currently runs in the background.
type operation int

const (
	idle operation = iota
	opStart
	opSetup // the lab's part before the learner's turn
	opRun   // the whole step, by the lab
	opSolve
	opLab // a fault or a node action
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
	guess    int // -1 if there is none
	outcome  *kit.Outcome
	results  []kit.Result
	progress string // what the current check sees while it waits
	effort   stepEffort
	typos    int                 // commands in a row that were not understood
	took     time.Duration       // how long the step took
	solved   bool                // by the lab, although it was the learner's turn
	prose    map[kit.Lang]string // kept when the learner goes on, so that the step can be read again

	prepared bool // the lab has done its part before the learner's turn
}

// Model is the page.
type Model struct {
	common *page.Common
	keys   page.KeyMap
	ex     kit.Exercise
	plan   lab.Topology // the lesson's topology
	open   func(kit.Exercise) (Session, error)
	record Recorder
	mode   kit.Mode

	session     Session
	up          chan struct{} // closed when the lab has started, or has failed and is cleaned up
	gen         generation    // identifies the session, so that messages of older ones can be dropped
	ctx         context.Context
	stopSession context.CancelFunc

	phase  phase
	op     operation
	opGen  int
	cancel context.CancelFunc
	spin   spinner.Model
	err    error
	notice string

	pace               *pacer
	letters            string    // keys pressed outside the console, as one text
	lastLetter         time.Time // when the last of the letters was pressed
	undo               []undo    // what the last letters changed
	openedByC          bool      // c has opened the console, and nothing is typed yet
	watching           bool      // the console is shown because the lab types there
	switchedToFailover bool      // the pane has already switched to the current failover
	programFailing     bool      // in a playground, the program has a problem

	back             bool // the learner has come back to the lesson and continues at this step
	rewound          bool // this playground began by repeating earlier actions
	portsNoticeShown bool // the learner knows that other programs use the lesson's own ports

	checks  checkState
	touched bool // a key was pressed since the learner asked for the checks
	unread  bool // the step is passed, and its answer has not been on the screen yet

	trouble kit.Trouble // what keeps the step from succeeding
	solving bool        // the step is restarted so that the lab can solve it

	at          int
	readingStep int // the step whose prose is shown: at or an earlier one
	steps       []stepState
	cursor      int // in the choices of a prediction

	view          lab.View
	newEvents     bool // something has happened since the last view
	trace         flow.Trace
	stage         topo.Stage
	director      director
	keyMarker     keyMarker
	axis          lanes.Axis // of the latest failover
	timeline      timeline
	projector     bool       // the view for a wall is on
	eventsView    eventsView // what the events pane shows
	showDetails   bool       // show events with all their fields, not one line each
	slots         slotPane
	startTime     time.Time // the time of the first event on the lab's clock; the timeline counts from there
	focus         pane
	offsets       [paneCount]int // the first line shown, atStart or atEnd; the console scrolls itself
	fitted        [2]rect        // the sizes that the console and the slot map know
	console       console.Model
	menus         []openMenu
	pager         *widget.Pager                   // shows a long reply; nil if there is none
	foundScenario *kit.Exercise                   // the playground that enter opens at the end of the pager; nil for none
	searching     *atomic.Pointer[explore.Report] // the progress of the search that runs; nil if none does
	inbox         *inbox
	unsub         func()
	leaveNext     tea.Msg // the message to send when the lab has shut down
}

// New returns the page. Init then starts the lab at the given step of the lesson.
func New(c *page.Common, ex kit.Exercise, step int, open func(kit.Exercise) (Session, error), r Recorder) *Model {
	m := &Model{common: c, keys: keysFor(c, ex, c.ModeFor(ex)), ex: ex, open: open, record: r, mode: c.ModeFor(ex), plan: ex.Topology()}
	m.reset()
	m.at, m.readingStep, m.back = step, step, step > 0 && !c.Scene
	return m
}

func keysFor(c *page.Common, ex kit.Exercise, mode kit.Mode) page.KeyMap {
	switch {
	case ex.Free:
		return slices.DeleteFunc(page.PlayKeys(), func(b page.Binding) bool { return b.Action == page.SearchFaults && c.Search == nil })
	case ex.Shown:
		return page.DemoKeys()
	case ex.Challenge && ex.Searchable && c.Search != nil:
		return append(page.KeyMap{page.SearchKey()}, page.ChallengeKeys()...)
	case ex.Challenge:
		return page.ChallengeKeys()
	case mode == kit.Goal:
		return page.GoalKeys()
	}
	return page.LessonKeys()
}

func (m *Model) reset() {
	m.gen = new(byte)
	m.ctx, m.stopSession = context.WithCancel(context.Background())
	m.phase, m.op, m.err, m.notice, m.trouble = starting, idle, nil, "", kit.Trouble{}
	m.checks, m.unread, m.pager, m.searching = checkState{}, false, nil, nil
	m.at, m.readingStep, m.cursor = 0, 0, 0
	m.steps = make([]stepState, len(m.ex.Steps))
	for i := range m.steps {
		m.steps[i].guess = -1
	}
	m.view, m.trace, m.stage, m.axis, m.startTime, m.focus = lab.View{}, flow.Trace{}, topo.Stage{}, lanes.Axis{}, time.Time{}, stepPane
	m.director, m.keyMarker = director{}, keyMarker{}
	m.stage.Add(m.plan.View()) // the plan decides the shards' places and colours
	m.offsets, m.timeline, m.spin = [paneCount]int{stepPane: atStart, eventsPane: atEnd}, timeline{}, newSpinner()
	m.inbox, m.pace, m.slots = newInbox(), newPacer(), slotPane{Model: slots.New()}
	m.console = console.New(m.dial, m.consoleWords())
	m.SetSize()
}

// Init starts the lab in the background.
func (m *Model) Init() tea.Cmd { return m.start() }

// Keys returns the page's keys and a title for the help.
func (m *Model) Keys() (string, page.KeyMap) {
	if m.ex.Free {
		return i18n.Playground.In(m.common.Lang), m.keys
	}
	return i18n.HelpLesson.In(m.common.Lang), m.keys
}

// Lesson returns the ID of the current lesson.
func (m *Model) Lesson() string { return m.ex.ID }

// Typing reports whether letters are text at the moment, and not keys.
func (m *Model) Typing() bool {
	return m.focus == consolePane && len(m.menus) == 0 || m.slotsFocused() && m.slots.Typing()
}

// SetSize applies a new size, which it reads from the Common.
func (m *Model) SetSize() {
	m.fitted = [2]rect{}
	m.resizePanes()
	if m.pager != nil {
		m.pager.SetSize(m.common.Width, m.common.Height-chromeTop-chromeBottom)
	}
}

// resizePanes tells the panes that keep their own size if it has changed.
func (m *Model) resizePanes() {
	if r := m.layout(); m.fitted != [2]rect{r.console, r.events} {
		m.fitted = [2]rect{r.console, r.events}
		m.console.SetSize(r.console.inner())
		m.slots.SetSize(r.events.inner())
	}
}

// SetLang applies a new language, which it reads from the Common.
func (m *Model) SetLang() {
	m.console.SetWords(m.consoleWords())
	m.menus = nil // their texts are in the old language
	m.SetSize()   // the drawing of the nodes may have a different height now
}

func (m *Model) consoleWords() console.Words {
	lang := m.common.Lang
	return console.Words{
		Waiting: i18n.ConsoleWaiting.In(lang), Streaming: i18n.ConsoleStreaming.In(lang), Suggest: i18n.ConsoleSuggestion.In(lang),
		NoNode: i18n.ConsoleNoNode.In(lang), SeveralNodes: i18n.ConsoleSeveralNodes.In(lang),
		Error: func(err error) string { return say.In(lang, err) }, GivenUp: i18n.ConsoleStopped.In(lang), Placeholder: i18n.ConsolePlaceholder.In(lang),
		Follows: i18n.ConsoleFollows.In(lang), Shows: i18n.ConsoleNoFollow.In(lang),
		Options: i18n.ConsoleOptions.In(lang), ForLab: i18n.ConsoleLabCommand.In(lang), TooLong: i18n.ConsoleTooLong.In(lang),
	}
}

func (m *Model) step() kit.Step { return m.ex.Steps[m.at] }

func (m *Model) state() *stepState { return &m.steps[m.at] }

// Close shuts the lab down in the background and then sends next.
func (m *Model) Close(next tea.Msg) tea.Cmd {
	m.leaveNext = next
	if m.phase == closing {
		return nil
	}
	m.recordLeaving()
	return m.stop(next)
}

// Abandon ends all background work without closing the lab. It is for a program that ends without closing the page while its process
// keeps running.
func (m *Model) Abandon() {
	if m.ctx.Err() == nil {
		m.recordLeaving()
	}
	m.endReplay()
	m.stopSession()
	m.console.Close()
	if m.unsub != nil { // the lab may keep running, and nobody would read its events
		m.unsub()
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
		if m.phase == playing && msg.Target != kit.LabNode && msg.Redirect == nil && !msg.GivenUp { // a redirected command did nothing at this node
			m.session.Typed(msg.Target, msg.Line())
		}
		if msg.Redirect != nil && m.session != nil { // the reply may come after the lab has closed
			m.session.Redirected(*msg.Redirect)
		}
		cmd := m.updateConsole(msg)
		m.countTypos(msg)
		m.openPager(msg)
		return tea.Batch(cmd, m.markKeys(msg.Target, msg.Line(), msg.Output), m.requestView(false), m.checkAgain())
	case page.Resumed:
		m.excludeTime(msg.After)
		return nil
	case console.EmptyMsg:
		return m.checkNow()
	case spinner.TickMsg:
		return m.advanceSpinner(msg)
	case sessionMsg:
		if msg.gen != m.gen {
			return Orphan(msg)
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
	if key, ok := msg.(tea.KeyMsg); ok && key.Type == tea.KeyEnter && m.phase == playing && cmd != nil { // the learner may want to go back
		send, s := cmd, m.session
		cmd = func() tea.Msg { s.Remember(); return send() }
	}
	return m.tagWithSession(cmd)
}

// tagWithSession marks the console command's message as one of the current session. Otherwise a late reply from an old lab would reach the
// console of the new one.
func (m *Model) tagWithSession(cmd tea.Cmd) tea.Cmd {
	if cmd == nil {
		return nil
	}
	gen := m.gen
	return func() tea.Msg { return sessionMsg{gen, cmd()} }
}

func (m *Model) handle(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case startedMsg:
		return m.handleStarted(msg)
	case doneMsg:
		return m.handleDone(msg)
	case checkedMsg:
		return m.handleCheckResult(msg)
	case checkAgainMsg:
		if msg.round == m.checks.round {
			return m.checkAgain()
		}
	case viewMsg:
		return m.handleView(msg)
	case beatMsg:
		return m.tick()
	case keyMarker:
		m.handleKeyMarker(msg)
	case inboxMsg:
		probe := m.Receive()
		m.newEvents = true
		return tea.Batch(m.listen(), m.markTypedKeys(), probe)
	case pollMsg:
		return m.requestView(true)
	case namesMsg:
		s := m.session
		m.console.Know(msg, func(ctx context.Context, node, prefix string) []string { return scanKeys(ctx, s, node, prefix) })
	case slotsMsg:
		return m.handleSlots(msg)
	case slotsPollMsg:
		return m.slotsPoll()
	case closedMsg:
		return m.handleClosed(msg)
	case nil:
	default: // messages of the console
		return m.Update(msg)
	}
	return nil
}

// busy reports whether a background operation runs. Enter must not start a second one.
func (m *Model) busy() bool { return m.op != idle }

// setNotice shows a line at the bottom until the next key.
func (m *Model) setNotice(text string) { m.notice = widget.Cut(text, 400) }
