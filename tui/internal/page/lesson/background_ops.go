package lesson

import (
	"fmt"
	"strings"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/explore"
	"redislab/lab/view"
	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/kept"
	"redislab/tui/internal/ui/i18n"
)

type (
	startedMsg struct {
		session Session
		keeper  *kept.Keeper
		err     error
	}
	operationDoneMsg struct {
		step.Done
		opGen        int
		command      string          // for the lab
		searchReport *explore.Report // of a search
	}
	viewMsg struct {
		view      view.View
		events    []view.Event // up to the moment of the view
		pollAgain bool         // schedule the next view
		trouble   step.Seen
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
	if m.step.IsClosing() { // the learner left while the lab was starting
		return HandleOrphanedMsg(sessionMsg{m.run.sessionToken, msg})
	}
	m.run.setSession(msg.session)
	m.own.setKeeper(msg.keeper)
	if msg.err != nil {
		return m.step.feed(step.Started{Err: msg.err})
	}
	if m.step.Lesson().Free {
		m.program.recordCalls()
	}
	m.step.text.writeSkippedSteps()
	m.step.text.writeHeading(m.step.Index())
	m.writeOpeningNotes()
	cmd := m.step.feed(m.own.started())
	if m.step.Lesson().Free { // the graph may push the text out without a key
		m.readWindow()
	}
	m.own.warnIfUnsaved()
	return tea.Batch(cmd, m.step.requestView(true), m.run.waitForInbox(), m.console.fetchCommandNames(m.seen.topologySpec.Nodes), m.events.pollSlots())
}

// writeOpeningNotes tells the learner if the lesson continues at a later step, or if its ports are taken.
func (m *Model) writeOpeningNotes() {
	m.console.printContainerHint()
	switch {
	case m.own.areKept():
		m.own.showOrigin()
	case m.isResumed && !m.run.visit.Course.IsDocument: // a document often enters a lesson at a later step
		m.step.text.say(transcript.Quiet, i18n.Format(i18n.WelcomeBack, m.step.Index()+1))
	}
	m.isResumed = false
	if m.own.areRestored() || m.step.Lesson().From != nil { // saved nodes have the ports that they had
		return
	}
	taken := m.run.session.TakenPorts()
	if len(taken) > 0 && !m.portsNoticeShown {
		m.step.text.say(transcript.Quiet, i18n.Format(i18n.PortsTaken, strings.Trim(fmt.Sprint(taken), "[]")))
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
	if msg.searchReport != nil && msg.Err == nil {
		m.showSearchResult(*msg.searchReport)
	}
	if msg.command != "" && msg.Err == nil && !m.showsTranscript() {
		m.notice.set(i18n.AppliedPrefix.In(m.common.Lang) + " " + msg.command + " — " + oneLine(msg.Reply))
	}
	m.run.endOperation()
	return m.step.feed(msg.Done)
}

// handleView takes the next snapshot. Only here do the view and the events change, so a frame shows one moment.
func (m *Model) handleView(msg viewMsg) tea.Cmd {
	if !m.run.isUp() { // the lab is closing
		return nil
	}
	first := len(m.seen.view.Nodes) == 0
	wasPromptAlive := !m.seen.view.Node(m.console.Target().ID).Ended()
	m.panel.keepEventsInPlace(m.seen.addView(msg.view, msg.events))
	m.updateTitle()
	m.step.feed(msg.trouble)
	m.events.slots.SetView(m.seen.view, m.seen.picture)
	show := m.stage.updateReplay(first)
	m.updateMessages()
	show = tea.Batch(show, m.releaseVerdicts())
	if m.step.IsPlaying() && m.program.beginsToFail() {
		m.notice.clear() // the program's problem is more important than the notice about its cause
	}
	m.console.setNodes(m.step.namedNodes(), m.seen.topologySpec.Places())
	isNewChallenge := m.step.Lesson().Challenge && m.console.IsUnused() // the lab may have killed the prompt's node
	hasNoLine := m.console.Empty() && len(m.console.Waiting()) == 0     // a line goes to the node that it was typed for
	staysDown := m.run.lab() != nil && m.step.KeepsDown(m.console.Target().ID) && !m.step.HidesState()
	if isNewChallenge || wasPromptAlive && hasNoLine && staysDown {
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
	return tea.Batch(show, m.diagnose(), m.run.sendAfter(next, pollMsg{}))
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
	m.run.setSession(nil)
	m.own.setKeeper(nil)
	if again, ok := m.msgAfterClose.(restartMsg); ok {
		return m.restart(again)
	}
	return page.Send(m.msgAfterClose)
}
