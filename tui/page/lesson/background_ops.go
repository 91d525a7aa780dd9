package lesson

import (
	"fmt"
	"strings"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/explore"
	"redislab/tui/i18n"
	"redislab/tui/internal/kept"
	"redislab/tui/page"
)

type (
	startedMsg struct {
		session Session
		keeper  *kept.Keeper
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
	closedMsg struct{}
)

const (
	pollInterval     = 400 * time.Millisecond // time between two views of the topology
	idlePollInterval = time.Second            // the same while nothing happens
	minViewInterval  = 80 * time.Millisecond  // the least time between two views that events cause
	spinnerInterval  = 120 * time.Millisecond
	viewTimeout      = 2 * time.Second
)

func (m *Model) handleStarted(msg startedMsg) tea.Cmd {
	if m.step.phase == phaseClosing { // the learner left while the lab was starting
		return HandleOrphanedMsg(sessionMsg{m.run.sessionToken, msg})
	}
	m.run.setSession(msg.session, msg.keeper)
	if msg.err != nil {
		m.step.failToStart(msg.err)
		return nil
	}
	if m.step.ex.Free {
		m.program.recordCalls()
	}
	m.console.printContainerHint()
	if m.seen.inCluster() {
		m.console.Print(i18n.ConsoleRedirectsNotFollowed.In(m.common.Lang))
	}
	var cmd tea.Cmd
	if m.run.own.beginsFinished() {
		m.step.phase, m.step.state().holding = phaseFinished, len(m.step.current().Checks)
	} else {
		cmd = m.step.enterStep()
	}
	m.showOpeningNotice()
	if msg.keeper != nil && msg.keeper.Origin == kept.Restored { // the learner chose this, and now needs the status line
		cmd = tea.Batch(cmd, m.run.sendAfter(noticeTime, noticeReadMsg{m.notice.text}))
	}
	m.step.warnIfUnsaved()
	return tea.Batch(cmd, m.step.requestView(true), m.run.waitForInbox(), m.console.fetchCommandNames(m.seen.topologySpec.Nodes), m.events.pollSlots())
}

// showOpeningNotice tells the learner if the lesson continues at a later step, or if its ports are taken.
func (m *Model) showOpeningNotice() {
	switch {
	case m.run.own.areKept():
		m.showOrigin()
	case m.isResumed && m.common.Walk == nil: // a document often enters a lesson at a later step
		m.notice.set(fmt.Sprintf(i18n.WelcomeBack.In(m.common.Lang), m.step.index+1))
	}
	m.isResumed = false
	if m.run.own.start.From.Exists() || m.step.ex.From != nil { // saved nodes have the ports that they had
		return
	}
	if taken := m.run.session.TakenPorts(); len(taken) > 0 {
		text := fmt.Sprintf(i18n.PortsTaken.In(m.common.Lang), strings.Trim(fmt.Sprint(taken), "[]"))
		m.console.Print(text) // the line at the bottom disappears at the next key
		saysOrigin := m.run.own.areKept() && m.notice.text != ""
		if !m.portsNoticeShown && !saysOrigin { // after a reset, the line at the bottom is needed for something else
			m.notice.set(text)
		}
		m.portsNoticeShown = true
	}
}

func (m *Model) handleOperationDone(msg operationDoneMsg) tea.Cmd {
	if msg.searchReport != nil {
		m.searchProgress = nil
	}
	if msg.opGen != m.run.opGen {
		return nil
	}
	if msg.searchReport != nil && msg.err == nil {
		m.showSearchResult(*msg.searchReport)
	}
	return m.restartIfNeeded(m.step.handleDone(msg))
}

// handleView takes the next snapshot. Only here do the view and the events change, so all panes of a frame show the same moment.
func (m *Model) handleView(msg viewMsg) tea.Cmd {
	if !m.run.isUp() { // the lab is closing
		return nil
	}
	first := len(m.seen.view.Nodes) == 0
	m.panes.keepEventsInPlace(m.seen.addView(msg.view, msg.events))
	m.step.setTrouble(msg.trouble, msg.requestedAt)
	m.events.slots.SetView(m.seen.view, m.seen.picture)
	show := m.stage.updateReplay(first)
	if m.stage.electionInProgress() {
		m.panes.switchToChecks() // the lab has typed its line
	}
	show = tea.Batch(show, m.releaseVerdicts())
	if m.step.phase == phasePlayground && m.program.beginsToFail() {
		m.notice.clear() // the program's problem is more important than the notice about its cause
	}
	m.switchToFailover(first)
	m.console.setNodes(m.seen.view.Nodes, m.seen.topologySpec.Places())
	if m.step.ex.Challenge && m.step.state().replies.last.Reply == "" && m.panes.focus != consolePane { // the lab may have killed it
		m.console.leaveDeadNode(m.seen.view)
	}
	if !msg.pollAgain { // something was done that may have changed what nodes answer
		return tea.Batch(show, m.events.querySlots(true, false))
	}
	next := pollInterval
	m.hasNewEvents = false
	if m.isQuiet() {
		next = idlePollInterval
	}
	return tea.Batch(show, m.run.sendAfter(next, pollMsg{}))
}

// releaseVerdicts handles the verdicts that the stage no longer keeps back.
func (m *Model) releaseVerdicts() tea.Cmd {
	var cmds []tea.Cmd
	for msg := m.stage.nextVerdict(); msg != nil; msg = m.stage.nextVerdict() {
		cmds = append(cmds, m.handle(msg))
	}
	return tea.Batch(cmds...)
}

// isQuiet reports whether nothing happens that needs frequent looks. Every action causes a look of its own anyway.
func (m *Model) isQuiet() bool {
	return !m.hasNewEvents && !m.run.busy() && !m.seen.masterFailing() && len(m.seen.view.Faults) == 0 && !m.seen.isResharding()
}

// DrainInbox handles everything in the inbox. Update calls it when something has arrived. It returns the command that fetches new events,
// if there are any.
func (m *Model) DrainInbox() tea.Cmd {
	news := m.run.inbox.drain()
	for _, p := range news.progress {
		if p.Typed != nil {
			m.stage.Update(p.Typed)
		}
		m.step.handleProgress(p)
	}
	if !news.hasEvents && !m.isQuiet() { // the next view comes soon anyway
		return nil
	}
	return m.step.requestView(false)
}

func (m *Model) handleClosed() tea.Cmd {
	m.run.setSession(nil, nil)
	if again, ok := m.msgAfterClose.(restartMsg); ok {
		return m.restart(again)
	}
	return page.Send(m.msgAfterClose)
}

// switchToFailover shows the lanes when a master is down and its failover has stalled, because they say why. It does not interrupt a
// learner who types, chooses or reads, and it does not replace another view of the pane. The first view never counts. In a challenge, the learner
// finds out why nothing happens.
func (m *Model) switchToFailover(first bool) {
	isTyping := m.panes.focus == consolePane && !m.panes.watchingConsole()
	isReading := m.step.phase == phasePredicting || m.step.showsEarlier() || m.step.isPassed()
	if !m.stage.beginsToStall() || first || m.step.ex.Challenge || isTyping || isReading || m.menus.isOpen() {
		return
	}
	if m.panes.eventsView == noEventsView || m.panes.eventsView == failoverLanes && !m.panes.eventsViewVisible() {
		m.panes.toggleEventsView(failoverLanes)
	}
}
