package lesson

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/charmbracelet/bubbles/spinner"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/say"
	"redislab/tui/console"
	"redislab/tui/i18n"
)

// sessionToken identifies a session. Each session has its own pointer.
type sessionToken *byte

// sessionMsg is a message that belongs to one session.
type sessionMsg struct {
	gen sessionToken
	msg tea.Msg
}

// HandleOrphanedMsg handles a message whose page no longer exists. If a lab started too late, it closes the lab.
func HandleOrphanedMsg(msg tea.Msg) tea.Cmd {
	s, ok := msg.(sessionMsg)
	if !ok {
		return nil
	}
	if late, ok := s.msg.(startedMsg); ok && late.session != nil {
		return func() tea.Msg { _ = late.session.Close(); return nil } // no page uses this lab any more
	}
	return nil
}

type (
	startedMsg struct {
		session Session
		err     error
	}
	operationDoneMsg struct {
		op            operation
		opGen         int
		err           error
		results       []kit.Result
		outcome       *kit.Outcome
		commandOutput string          // of a command for the lab: the command and its output
		searchReport  *explore.Report // of a search
	}
	viewMsg struct {
		view        lab.View
		events      []lab.Event // up to the moment of the view
		pollAgain   bool        // schedule the next view
		trouble     kit.Trouble
		requestedAt lessonPosition // when the view was requested
	}
	inboxMsg  struct{}
	pollMsg   struct{}
	closedMsg struct {
		err     error
		nextMsg tea.Msg
	}
)

const (
	pollInterval     = 400 * time.Millisecond // time between two views of the topology
	idlePollInterval = time.Second            // the same while nothing happens
	minViewInterval  = 80 * time.Millisecond  // the least time between two views that events cause
	spinnerInterval  = 120 * time.Millisecond
	viewTimeout      = 2 * time.Second
)

// startSession opens a session and starts its lab.
func (m *Model) startSession() tea.Cmd {
	m.phase, m.op, m.err = phaseStarting, opStart, nil
	ctx, cancel := context.WithCancel(m.ctx)
	m.cancelOp = cancel
	gen, open, ex, at, up := m.sessionToken, m.openSession, m.ex, m.stepIndex, make(chan struct{})
	m.startDone = up
	return tea.Batch(m.startSpinner(), func() tea.Msg {
		defer close(up)
		s, err := open(ex)
		if err != nil {
			return sessionMsg{gen, startedMsg{err: err}}
		}
		if err := startAtStep(ctx, s, at); err != nil {
			return sessionMsg{gen, startedMsg{err: err}}
		}
		return sessionMsg{gen, startedMsg{session: s}}
	})
}

func (m *Model) handleStarted(msg startedMsg) tea.Cmd {
	if m.phase == phaseClosing { // the learner left while the lab was starting
		return HandleOrphanedMsg(sessionMsg{m.sessionToken, msg})
	}
	m.op = opNone
	if msg.err != nil {
		m.phase, m.err, m.solveAfterRestart = phaseStartFailed, msg.err, false
		return nil
	}
	m.session = msg.session
	m.session.Observe(m.inbox.addProgress)
	m.session.Pace(m.pacer.wait)
	events, unsub := m.session.Subscribe()
	m.unsubscribe = unsub
	go m.inbox.watchEvents(events)
	m.printContainerHint()
	if m.inCluster() {
		m.console.Print(i18n.ConsoleRedirectsNotFollowed.In(m.common.Lang))
	}
	cmd := m.enterStep()
	m.showOpeningNotice()
	m.slots.polling = m.eventsView == slotMap // the slot map may have been open when the step was restarted
	return tea.Batch(cmd, m.requestView(true), m.waitForInbox(), m.fetchCommandNames(), m.querySlots(true, m.slots.polling))
}

// showOpeningNotice tells the learner if the lesson continues at a later step, or if its ports are taken.
func (m *Model) showOpeningNotice() {
	if m.isResumed {
		m.isResumed = false
		m.setNotice(fmt.Sprintf(i18n.WelcomeBack.In(m.common.Lang), m.stepIndex+1))
	}
	if taken := m.session.TakenPorts(); len(taken) > 0 {
		text := fmt.Sprintf(i18n.PortsTaken.In(m.common.Lang), strings.Trim(fmt.Sprint(taken), "[]"))
		m.console.Print(text)    // the line at the bottom disappears at the next key
		if !m.portsNoticeShown { // after a reset, the line at the bottom is needed for something else
			m.setNotice(text)
		}
		m.portsNoticeShown = true
	}
}

// startOperation starts an operation in the background. Esc cancels it.
func (m *Model) startOperation(op operation, f func(ctx context.Context, s Session) operationDoneMsg) tea.Cmd {
	m.op, m.err, m.notice, m.trouble, m.keyPressedSinceCheck = op, nil, "", kit.Trouble{}, false
	var checked <-chan struct{}
	if op != opLabCommand { // it may not run beside the checks
		checked = m.cancelChecks()
		m.currentStepState().checkProgress = ""
	}
	m.pacer.setRunning(kit.Cmd{})
	m.opGen++
	ctx, cancel := context.WithCancel(m.ctx)
	m.cancelOp = cancel
	gen, opGen, s := m.sessionToken, m.opGen, m.session
	return tea.Batch(m.startSpinner(), func() tea.Msg {
		defer cancel()
		if checked != nil {
			<-checked
		}
		done := f(ctx, s)
		done.op, done.opGen = op, opGen
		if ctx.Err() != nil {
			done.err = ctx.Err()
		}
		return sessionMsg{gen, done}
	})
}

// runChecks runs the checks and, if all hold, computes the answer to the question.
func runChecks(ctx context.Context, s Session) operationDoneMsg {
	done := operationDoneMsg{results: s.Check(ctx)}
	if kit.AllOK(done.results) {
		done.outcome, done.err = s.Answer(ctx)
	}
	return done
}

// requestView requests a view of the lab. With poll it repeats this on its own.
func (m *Model) requestView(poll bool) tea.Cmd {
	if m.session == nil || m.phase == phaseClosing {
		return nil
	}
	gen, s, life, now := m.sessionToken, m.session, m.ctx, m.currentPosition()
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(life, viewTimeout)
		defer cancel()
		v := s.View(ctx)
		return sessionMsg{gen, viewMsg{v, v.Reflected(s.Events()), poll, s.Trouble(), now}}
	}
}

// handleView takes the next snapshot. Only here do the view and the events change, so all panes of a frame show the same moment.
func (m *Model) handleView(msg viewMsg) tea.Cmd {
	if m.session == nil || m.phase == phaseClosing { // the lab is closing
		return nil
	}
	first := len(m.view.Nodes) == 0
	if overtaken := msg.view.Seq > 0 && (msg.view.Seq < m.view.Seq || msg.view.At.Before(m.view.At)); !overtaken {
		m.view = keepLastKnown(msg.view, m.view)
		m.addEvents(msg.events)
		m.traffic.Add(m.view)
		m.stage.AddView(m.view)
	}
	m.setTrouble(msg.trouble, msg.requestedAt)
	m.slots.SetView(m.view, m.stage)
	show := m.updateReplay(first)
	if m.phase == phasePlayground {
		m.updatePlayground()
	}
	m.switchToFailover(first)
	targets := make([]console.Target, 0, len(m.view.Nodes)+1)
	for _, n := range m.view.Nodes {
		t := console.Target{ID: n.ID, Addr: n.Addr}
		if n.State == lab.StateUp && !n.Silent { // a node that is down is shown with its last role
			t.Role = string(n.Role)
		}
		targets = append(targets, t)
	}
	m.console.SetTargets(append(targets, m.labTarget()))
	if !msg.pollAgain { // something was done that may have changed what nodes answer
		return tea.Batch(show, m.querySlots(true, false))
	}
	gen, next := m.sessionToken, pollInterval
	m.hasNewEvents = false
	if m.isQuiet() {
		next = idlePollInterval
	}
	return tea.Batch(show, m.common.WrapWaitingCmd(tea.Tick(next, func(time.Time) tea.Msg { return sessionMsg{gen, pollMsg{}} })))
}

// isQuiet reports whether nothing happens that needs frequent looks. Every action causes a look of its own anyway.
func (m *Model) isQuiet() bool {
	return !m.hasNewEvents && !m.busy() && !m.masterFailing() && len(m.view.Faults) == 0 && !m.stage.IsResharding(m.view)
}

// keepLastKnown returns the view with the last known state of ended nodes. The lab only knows their planned role. But a
// promoted replica that died was a master, and events and other sentinels still refer to a dead sentinel by its run ID.
func keepLastKnown(v, before lab.View) lab.View {
	for i := range v.Nodes {
		n := &v.Nodes[i]
		if !n.Ended() {
			continue
		}
		for _, old := range before.Nodes {
			if old.ID != n.ID {
				continue
			}
			n.Role, n.MasterID, n.MasterAddr = old.Role, old.MasterID, old.MasterAddr
			n.Offset, n.ReplID, n.Backlog = old.Offset, old.ReplID, old.Backlog
			if n.Sentinel == nil {
				n.Sentinel = old.Sentinel
			}
		}
	}
	return v
}

func (m *Model) dialNode(ctx context.Context, addr string) (net.Conn, error) {
	if s := m.session; s != nil { // the console may follow a redirection after the lab has closed
		return s.Dial(ctx, addr)
	}
	return nil, net.ErrClosed
}

// newSpinner returns a spinner that is slow enough not to distract.
func newSpinner() spinner.Model {
	dots := spinner.MiniDot
	dots.FPS = spinnerInterval
	return spinner.New(spinner.WithSpinner(dots))
}

// startSpinner starts the spinner. It stops on its own when no operation runs.
func (m *Model) startSpinner() tea.Cmd { return m.common.WrapWaitingCmd(m.spinner.Tick) }

func (m *Model) advanceSpinner(msg spinner.TickMsg) tea.Cmd {
	if !m.busy() {
		return nil
	}
	var cmd tea.Cmd
	m.spinner, cmd = m.spinner.Update(msg)
	return m.common.WrapWaitingCmd(cmd)
}

// inboxBatch is what has arrived since the page last looked.
type inboxBatch struct {
	progress  []kit.Progress
	hasEvents bool // the events themselves come with the next view
}

// inbox collects progress and notices events. It never blocks their senders.
type inbox struct {
	mu     sync.Mutex
	batch  inboxBatch
	signal chan struct{}
}

func newInbox() *inbox { return &inbox{signal: make(chan struct{}, 1)} }

func (b *inbox) addProgress(p kit.Progress) {
	b.mu.Lock()
	b.batch.progress = append(b.batch.progress, p)
	b.mu.Unlock()
	b.wake()
}

func (b *inbox) watchEvents(events <-chan lab.Event) {
	for range events {
		b.mu.Lock()
		b.batch.hasEvents = true
		b.mu.Unlock()
		b.wake()
	}
}

func (b *inbox) wake() {
	select {
	case b.signal <- struct{}{}:
	default:
	}
}

func (b *inbox) drain() inboxBatch {
	b.mu.Lock()
	defer b.mu.Unlock()
	out := b.batch
	b.batch = inboxBatch{}
	return out
}

// waitForInbox waits for the next batch. It first lets a burst of events gather, because each batch with events costs a view.
func (m *Model) waitForInbox() tea.Cmd {
	gen, in, ctx := m.sessionToken, m.inbox, m.ctx
	return m.common.WrapWaitingCmd(func() tea.Msg {
		select {
		case <-time.After(minViewInterval):
		case <-ctx.Done():
		}
		select {
		case <-in.signal:
			return sessionMsg{gen, inboxMsg{}}
		case <-ctx.Done():
			return nil
		}
	})
}

// DrainInbox handles everything in the inbox. Update calls it when something has arrived. It returns the command that fetches new events,
// if there are any.
func (m *Model) DrainInbox() tea.Cmd {
	news := m.inbox.drain()
	for _, p := range news.progress {
		m.handleProgress(p)
	}
	if !news.hasEvents && !m.isQuiet() { // the next view comes soon anyway
		return nil
	}
	return m.requestView(false)
}

func (m *Model) handleProgress(p kit.Progress) {
	switch {
	case p.Typed != nil:
		m.keyMarker.pendingCommand = p.Typed
		m.pacer.setRunning(kit.Cmd{})
		m.console.Print(p.Typed.Cmd.Echo() + "\n" + p.Typed.Reply)
		if r, ok := lab.ParseRedirect(strings.TrimPrefix(p.Typed.Reply, "(error) ")); ok && m.session != nil {
			r.From = p.Typed.Cmd.Node
			m.session.RecordRedirect(r)
		}
	case m.checks.stale:
	case p.Step == m.step().Name && m.checks.running():
		m.handleCheckUpdate(p)
	case p.Kind == kit.Awaiting && p.Step == m.step().Name && m.busy():
		m.switchToChecks()
		m.currentStepState().checkProgress = p.SeenIn(m.common.Lang)
	case p.Result != nil && p.Step == m.step().Name && m.busy():
		m.switchToChecks()
		m.currentStepState().checkProgress = ""
		m.currentStepState().results = append(m.currentStepState().results, *p.Result)
	}
}

// stopLab shuts the lab down in the background.
func (m *Model) stopLab(next tea.Msg) tea.Cmd {
	m.phase, m.op, m.menus = phaseClosing, opClose, nil // a menu may refer to the old lab's clock
	m.endReplay()
	m.opGen++        // the cancelled operation must not change the phase any more
	m.cancelChecks() // nor may the checks
	if m.cancelOp != nil {
		m.cancelOp()
	}
	m.stopSession()
	m.console.Close()
	gen, s, unsub, up := m.sessionToken, m.session, m.unsubscribe, m.startDone
	if s == nil { // the lab is still starting: startAtStep notices the cancelled context and closes it; the next lab must wait for that
		return tea.Batch(m.startSpinner(), func() tea.Msg {
			if up != nil {
				<-up
			}
			return sessionMsg{gen, closedMsg{nextMsg: next}}
		})
	}
	return tea.Batch(m.startSpinner(), func() tea.Msg {
		if unsub != nil {
			unsub()
		}
		return sessionMsg{gen, closedMsg{err: s.Close(), nextMsg: next}}
	})
}

func (m *Model) handleClosed(msg closedMsg) tea.Cmd {
	m.session, m.unsubscribe, m.op = nil, nil, opNone
	next := m.msgAfterClose
	m.msgAfterClose = nil
	if next == nil {
		next = msg.nextMsg
	}
	if again, ok := next.(restartMsg); ok {
		if again.ex != nil {
			m.ex, m.topologySpec, m.rewound = *again.ex, again.ex.Topology(), true
		}
		return m.restart(again.wholeLesson)
	}
	return func() tea.Msg { return next }
}

// errorLine puts an error's text on one line.
func (m *Model) errorLine(err error) string {
	return strings.ReplaceAll(say.In(m.common.Lang, err), "\n", "; ")
}
