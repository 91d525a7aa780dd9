package lesson

import (
	"sync/atomic"

	"github.com/charmbracelet/bubbles/spinner"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/explore"
	"redislab/tui/internal/lesson/console"
	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/inspect"
	"redislab/tui/internal/ui/widget"
)

// Model is the page. It lays its parts out and passes keys and messages to them. A step's progress belongs to
// package step, and the learner's saved nodes to ownNodes.
type Model struct {
	SearchFaults FaultSearcher // must be set if the Common says CanSearch

	common      *page.Common
	openSession func(kit.Exercise) (Session, error)

	run    *labRun
	seen   *labState
	panel  *panelState
	notice *noticeLine
	log    *transcript.Log

	stage     stageModel
	step      *stepModel
	own       *ownNodes
	program   programPane
	causes    *causesModel
	events    eventsModel
	console   *consoleModel
	menus     *menusModel
	inspector *inspect.Model // the open node; nil if there is none

	isResumed        bool                            // the learner has come back to the lesson and continues at this step
	rewound          bool                            // this playground began by repeating earlier actions
	portsNoticeShown bool                            // the learner knows that other programs use the lesson's own ports
	hasNewEvents     bool                            // something has happened since the last view
	searchProgress   *atomic.Pointer[explore.Report] // the progress of the search that runs; nil if none does
	msgAfterClose    tea.Msg                         // the message to send when the lab has shut down
}

// New returns the page. Init then starts the lab at the visit's step.
func New(c *page.Common, v Visit, open func(kit.Exercise) (Session, error), r ProgressRecorder) *Model {
	run, seen, notice, mode := &labRun{common: c, visit: v}, &labState{}, &noticeLine{common: c}, v.Mode(c.Mode)
	m := &Model{common: c, openSession: open, run: run, seen: seen, notice: notice}
	m.isResumed = v.Step > 0 && !v.CannotResume
	m.log, m.panel = transcript.New(), &panelState{common: c}
	m.console = &consoleModel{common: c, run: run, log: m.log}
	m.own = &ownNodes{common: c, run: run, notice: notice, page: m}
	m.step = &stepModel{common: c, run: run, seen: seen, notice: notice, console: m.console, own: m.own}
	m.step.recorder, m.step.askPage = r, m.act
	m.stage = stageModel{common: c, run: run, seen: seen, step: m.step}
	m.program = programPane{common: c, run: run, seen: seen}
	m.causes = &causesModel{common: c, run: run}
	m.events = eventsModel{common: c, run: run, seen: seen, panel: m.panel, causes: m.causes, step: m.step}
	m.menus = &menusModel{common: c, run: run, seen: seen, notice: notice, runCommand: m.step.runLabCommand}
	if v.Lesson.Free {
		m.menus.growth.typeLine = m.typeLabLine
	}
	m.own.step, m.own.menus, m.menus.step = m.step, m.menus, m.step
	m.step.load(v.Lesson, v.Step, mode)
	m.reset(v.Lesson.Topology())
	return m
}

// reset prepares all parts for a new lab.
func (m *Model) reset(topology lab.Topology) {
	m.run.reset()
	m.seen.reset(topology)
	m.menus.growth.stop()
	m.panel.close()
	m.panel.closePager()
	m.log.NewPage()
	m.log.SkipUnread()
	m.notice.clear()
	m.stage.reset()
	m.step.reset()
	m.events.reset()
	m.causes.reset()
	m.console.reset(m.step.admit)
	m.console.HideStateWhile(func() bool { return m.step.IsOpenChallenge() })
	m.inspector, m.searchProgress = nil, nil
	m.SetSize()
}

// Init starts the lab in the background.
func (m *Model) Init() tea.Cmd { return m.run.start(m.own.starter(m.openSession), m.step.Index()) }

// SetSize applies a new size, which it reads from the Common.
func (m *Model) SetSize() {
	m.stage.chooseLayout(m.stageHeightLimit())
	m.fitStage()
	if m.panel.pager != nil {
		m.panel.pager.SetSize(m.common.Width, m.common.Height-headerHeight-footerHeight)
	}
}

// SetLang applies a new language, which it reads from the Common.
func (m *Model) SetLang() {
	m.console.SetLang(m.common.Lang)
	m.menus.closeAll() // their texts are in the old language
	m.SetSize()        // the drawing of the nodes may have a different height now
}

// Close shuts the lab down in the background and then sends next. It saves the learner's own nodes first. If that
// fails, the learner may choose to stay.
func (m *Model) Close(next tea.Msg) tea.Cmd {
	return m.own.saveOnLeaving(func() tea.Cmd { return m.stopLab(next) })
}

// stopLab is like Close, after the save.
func (m *Model) stopLab(next tea.Msg) tea.Cmd {
	m.msgAfterClose = next
	if m.step.IsClosing() {
		return nil
	}
	m.step.feed(step.Closing)
	m.menus.closeAll() // a menu may refer to the old lab's clock
	m.stage.endReplay()
	m.console.Close()
	return m.run.stop()
}

// CancelBackgroundWork ends all background work without closing the lab. It is for a program that ends without closing the page while its process
// keeps running.
func (m *Model) CancelBackgroundWork() {
	m.step.feed(step.Closing)
	m.stage.endReplay()
	m.run.stopSession()
	m.console.Close()
	if m.run.unsubscribe != nil { // the lab may keep running, and nobody would read its events
		m.run.unsubscribe()
	}
}

// Update handles messages. It drops those of older sessions.
func (m *Model) Update(msg tea.Msg) tea.Cmd {
	defer m.closeStateViews()
	if mayChangePicture(msg) {
		defer m.fitStage()
	}
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.SetSize()
		return nil
	case page.LangSwitched:
		m.SetLang()
		return nil
	case widget.Pointer:
		return tea.Batch(m.point(msg), m.step.feed(step.Tick))
	}
	return tea.Batch(m.dispatch(msg), m.console.send(), m.step.feed(step.Tick))
}

func (m *Model) dispatch(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case tea.KeyMsg:
		return m.handleKey(msg)
	case console.DoneMsg:
		if msg.Redirect != nil && m.run.session != nil { // the reply may come after the lab has closed
			m.run.session.RecordRedirect(*msg.Redirect)
		}
		cmd := m.console.Update(msg)
		m.adviseOnReply(msg)
		if msg.GivenUp {
			m.causes.withdrawRepairs()
		}
		if msg.ChangesTopology() && !m.console.KnowsCommands() { // no node was running when the lesson began
			cmd = tea.Batch(cmd, m.console.fetchCommandNames(m.seen.topologySpec.Nodes))
		}
		return tea.Batch(cmd, m.stage.Update(msg), m.step.handleReply(msg), m.continueGrowth(msg))
	case page.Resumed:
		return m.step.feed(step.Resumed{PausedFor: msg.PausedFor})
	case console.LeaveMsg:
		return m.leave()
	case spinner.TickMsg:
		if !m.run.busy() && !m.own.isSaving {
			return nil
		}
		return m.run.advanceSpinner(msg)
	case sessionMsg:
		if msg.gen != m.run.sessionToken {
			return HandleOrphanedMsg(msg)
		}
		if m.stage.deferVerdict(msg.msg) {
			return nil
		}
		return m.handle(msg.msg)
	}
	return m.console.Update(msg)
}

func (m *Model) handle(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case startedMsg:
		return m.handleStarted(msg)
	case operationDoneMsg:
		m.DrainInbox() // the lines that the lab has typed come before the outcome
		return m.handleOperationDone(msg)
	case step.Checked:
		m.DrainInbox() // what the round has reported must not count for the next one
		return m.step.feed(msg)
	case step.Input:
		return m.step.feed(msg)
	case testSavedMsg:
		m.showSavedTest(msg)
	case dockerOffer:
		m.step.docker = msg
	case viewMsg:
		return m.handleView(msg)
	case beatTickMsg, keyMarker:
		return tea.Batch(m.stage.Update(msg), m.releaseVerdicts())
	case inboxMsg:
		probe := m.DrainInbox()
		m.hasNewEvents = true
		return tea.Batch(m.run.waitForInbox(), m.stage.markTypedKeys(), probe)
	case causesMsg:
		m.causes.take(msg)
	case inspect.Snapshot:
		m.inspector.Show(msg)
	case pollMsg:
		return tea.Batch(m.step.requestView(true), m.refreshInspector())
	case slotsMsg, slotsPollMsg:
		return m.events.Update(msg)
	case savedMsg:
		return msg()
	case closedMsg:
		return m.handleClosed()
	case nil:
	default: // messages of the console
		return m.dispatch(msg)
	}
	return nil
}
