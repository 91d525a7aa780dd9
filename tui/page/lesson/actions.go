package lesson

import (
	"fmt"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/say"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/widget"
)

// handleAction does what a key of the page stands for.
func (m *Model) handleAction(a page.Action) tea.Cmd {
	m.console.noteAction(a)
	switch a {
	case page.NextPane, page.PrevPane, page.ToggleFailoverLanes, page.ToggleBeliefs, page.ToggleSlots, page.ToggleReplicationView, page.ToggleEvents:
		defer m.panes.setProjector(false) // the learner wants to see the pane
		return m.switchPane(a)
	case page.Up, page.Down, page.PageUp, page.PageDown:
		m.scroll(a)
	case page.SolveStep, page.OpenFaultMenu, page.OpenNode, page.OpenClockMenu, page.OpenLoadMenu, page.SearchFaults, page.RestartLesson:
		m.openMenuFor(a)
	case page.PrimaryAction:
		return m.primaryAction()
	case page.PlayOwnNodes:
		return m.playOwnNodes()
	case page.OpenConsole:
		m.panes.setFocus(consolePane)
	case page.ToggleProjector:
		m.panes.setProjector(!m.panes.projectorMode)
	case page.ShowAssertions:
		m.showCalls()
	case page.ToggleLang, page.ShowHelp:
		return a.Cmd()
	case page.GoBack:
		return m.leave()
	default:
		return m.step.handleAction(a)
	}
	return nil
}

// switchPane goes to another pane or view. If the lesson has nothing to show in a view, it says why instead.
func (m *Model) switchPane(a page.Action) tea.Cmd {
	toggle := func(view eventsView, possible bool, whyNot say.Text) {
		if possible {
			m.panes.toggleEventsView(view)
		} else {
			m.notice.say(whyNot)
		}
	}
	switch a {
	case page.NextPane:
		m.panes.nextPane(1)
	case page.PrevPane:
		m.panes.nextPane(-1)
	case page.ToggleEvents:
		m.panes.toggleEventsView(eventList)
	case page.ToggleFailoverLanes:
		toggle(failoverLanes, m.seen.hasAutoFailover(), i18n.FailoversNeedSentinels)
	case page.ToggleBeliefs:
		toggle(beliefGrid, m.seen.inCluster(), i18n.BeliefsNeedCluster)
	case page.ToggleReplicationView:
		toggle(replicationView, m.seen.hasReplicas(), i18n.ReplicationNoReplicas)
	case page.ToggleSlots:
		return m.toggleSlots()
	}
	return nil
}

func (m *Model) openMenuFor(a page.Action) {
	switch a {
	case page.SolveStep:
		m.askToSolve()
	case page.OpenFaultMenu:
		m.menus.openFaultMenu()
	case page.OpenNode:
		m.menus.askNodeToOpen(m.openNode)
	case page.OpenClockMenu:
		m.menus.openClockMenu()
	case page.OpenLoadMenu:
		m.menus.openLoadMenu()
	case page.SearchFaults:
		m.openSearchMenu()
	case page.RestartLesson:
		m.askWhatToRestart()
	}
}

// toggleSlots shows the slot map in the events pane, or returns to the step.
func (m *Model) toggleSlots() tea.Cmd {
	switch {
	case !m.seen.inCluster():
		m.notice.say(i18n.BeliefsNeedCluster)
		return nil
	case m.run.session == nil:
		m.notice.say(i18n.NotPossibleNow)
		return nil
	case m.panes.eventsView != slotMap || m.slotsFocused():
		m.panes.toggleEventsView(slotMap)
	}
	if m.panes.eventsView != slotMap {
		m.panes.setFocus(stepPane)
		return nil
	}
	m.panes.setFocus(eventsPane)
	m.resizePanes() // the pane is higher with the focus
	return m.events.pollSlots()
}

// primaryAction does what enter means now.
func (m *Model) primaryAction() tea.Cmd {
	if m.run.busy() {
		return nil
	}
	if m.step.showsEarlier() { // first show the current step: nothing may run for a step that is not visible
		m.step.showStepText(m.step.index)
		return nil
	}
	if m.step.mustReset() && m.run.own.areKept() && !m.step.mustGoBack() {
		return m.resetStep()
	}
	if m.step.mustReset() { // here a reset can't be undone, or may not go back far enough
		m.askWhatToRestart()
		return nil
	}
	if m.step.isPassed() && m.step.showAnswer() {
		return nil
	}
	if m.hasUnreadText() {
		m.readOn()
		m.step.mustConfirmChoice = m.step.phase == phasePredicting
		return nil
	}
	switch m.step.phase {
	case phaseStartFailed:
		return m.retryStart()
	case phasePredicting:
		if !m.questionSeen() { // nobody can answer a question that is not visible
			m.step.showStepText(m.step.index)
			return nil
		}
		if m.step.mustConfirmChoice {
			m.step.mustConfirmChoice = false
			m.notice.set(fmt.Sprintf(i18n.ConfirmChoice.In(m.common.Lang), len(m.step.current().Question.Choices)))
			return nil
		}
		return m.step.submitPrediction(m.step.choiceCursor)
	case phaseReady:
		if m.step.hasLearnerTask() {
			return m.step.runSetup()
		}
		return m.step.runWholeStep()
	case phaseLearnersTurn, phaseFailed:
		return m.step.checkOnRequest()
	case phasePassed:
		return m.nextStep()
	case phaseFinished:
		if m.step.ex.Shown {
			return m.Close(page.ContinueAfterDemo{})
		}
		return m.Close(page.OpenLesson{}) // without an ID, the next lesson opens
	case phasePlayground:
		m.menus.openFaultMenu()
	}
	return nil
}

// askToSolve asks before the lab solves the step. The letter alone may have been meant for the console and must not
// reveal the solution.
func (m *Model) askToSolve() {
	lang := m.common.Lang
	if !m.step.canSolve() {
		return
	}
	menu := widget.NewMenu(i18n.SolveConfirm.In(lang), []widget.MenuItem{{Key: "s", Label: i18n.SolveYes.In(lang)}, {Key: "n", Label: i18n.SolveNo.In(lang)}})
	menu.Cursor = 1
	menu.Text = i18n.SolveMayDiscard.In(lang)
	if m.run.own.areKept() {
		menu.Text = i18n.SolveMayGoBack.In(lang)
	}
	m.menus.askConfirmation(menu, func() tea.Cmd { return m.restartIfNeeded(m.step.solve()) })
}

// leave goes back at once if the learner would lose nothing. Otherwise it asks first.
func (m *Model) leave() tea.Cmd {
	begun := m.step.index > 0 || m.step.phase == phasePassed || m.step.phase == phasePlayground || m.step.ex.Challenge && m.step.isInProgress() // a challenge has only one step, so its first step counts too
	if m.step.ex.Shown || !begun || m.step.phase == phaseFinished || m.step.phase == phaseStarting || m.step.phase == phaseStartFailed {
		return m.leaveNow()
	}
	m.menus.askToLeave(m.step.ex.Free, m.leaveNow)
	return nil
}

func (m *Model) leaveNow() tea.Cmd { return m.Close(page.LeavePage{}) }
