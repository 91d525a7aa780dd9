package lesson

import (
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/widget"
)

// handleKey handles one key. An open menu comes first, then the console, then the page.
func (m *Model) handleKey(msg tea.KeyMsg) tea.Cmd {
	m.notice = ""
	if m.phase != phaseStartFailed && m.phase != phaseFailed { // these phases show the error; elsewhere a failed lab command caused it, and the learner has read it by now
		m.err = nil
	}
	if m.inspector != nil && m.pager == nil && m.phase != phaseClosing {
		return m.handleInspectorKey(msg)
	}
	if cmd, taken := m.catchStrayTyping(msg); taken {
		m.pager = nil // a letter of the command may have opened it
		return cmd
	}
	m.keyPressedSinceCheck = m.keyPressedSinceCheck || !m.busy()
	switch {
	case m.phase == phaseClosing:
		return nil
	case m.pager != nil:
		return m.handlePagerKey(msg)
	case len(m.menus) > 0:
		return m.handleMenuKey(msg)
	}
	if cmd, taken := m.handleElectionKey(msg.String()); taken {
		return cmd
	}
	switch {
	case (m.focus != consolePane || m.console.Empty()) && m.handlePaceKey(msg.String()):
		return nil
	case m.slotsFocused():
		if cmd, taken := m.handleSlotKey(msg); taken {
			return cmd
		}
	}
	switch {
	case msg.String() == "esc" && m.handleEscape():
		return nil
	case msg.String() == "esc" && (m.phase == phaseStarting || m.phase == phaseStartFailed):
		return m.leave()
	case m.focus == consolePane && (!m.watchingConsole() || msg.Paste || msg.Type != tea.KeyRunes && msg.Type != tea.KeySpace): // if the lab types there, the learner only watches, and letters are keys
		return m.handleConsoleKey(msg)
	case m.phase == phasePredicting && !m.busy() && m.handleChoiceKey(msg.String()):
		return nil
	}
	switch msg.String() {
	case "h":
		return m.handleLeftRight(tea.KeyMsg{Type: tea.KeyLeft})
	case "l":
		at := m.readingStep
		cmd := m.handleLeftRight(tea.KeyMsg{Type: tea.KeyRight})
		if m.readingStep == at && m.focus != eventsPane {
			m.setNotice(i18n.SwitchLanguageHint.In(m.common.Lang)) // l had this meaning in older versions
		}
		return cmd
	}
	return m.handleLeftRight(msg)
}

// handleLeftRight handles the arrows to the left and right, which mean something else in some panes, and all other keys of the page.
func (m *Model) handleLeftRight(msg tea.KeyMsg) tea.Cmd {
	if key := msg.String(); m.focus == eventsPane && m.eventsView == eventList && (key == "right" || key == "left") {
		m.toggleEventDetails(key == "right")
		return nil
	}
	if m.handleAxisKey(msg.String()) {
		return nil
	}
	return m.handleAction(m.keys.Match(msg))
}

// handleEscape cancels the current operation, or else leaves the console or closes the view. It never leaves a running lesson, because one
// press too many would then cost the lab. It returns false if there was nothing to end.
func (m *Model) handleEscape() bool {
	switch {
	case m.focus == consolePane && m.console.Interrupt():
		return true
	case m.busy() && m.op != opStart && m.cancelOp != nil:
		m.cancelOp()
		return true
	case m.focus == consolePane:
		m.setFocus(stepPane)
		return true
	case m.focus == eventsPane && !m.projectorMode:
		m.toggleEventsView(m.eventsView, true, "")
		return true
	}
	return false
}

func (m *Model) handleConsoleKey(msg tea.KeyMsg) tea.Cmd {
	switch msg.String() {
	case "tab":
		if !m.console.Empty() {
			return m.tagWithSession(m.console.Complete())
		}
		m.nextPane(1)
		return nil
	case "shift+tab":
		m.nextPane(-1)
		return nil
	case "f1":
		return page.Send(page.ToggleHelp{})
	case "enter":
		if m.console.Empty() && !m.console.Busy() {
			return m.checkOnEmptyLine()
		}
		if m.rejectEarlyCommand(m.console.Addressed()) {
			return nil // the line stays on the prompt until it is its turn
		}
	}
	if m.session == nil {
		return nil
	}
	cmd := m.updateConsole(msg)
	m.restoreFirstLetter()
	return cmd
}

// checkOnEmptyLine is for an empty line in the console.
func (m *Model) checkOnEmptyLine() tea.Cmd {
	if m.phase == phasePlayground { // in a playground there is nothing to check
		return nil
	}
	return m.primaryAction()
}

// handleChoiceKey moves the cursor in the choices of a prediction, or picks a choice by its number. The arrows scroll the text first, as far as
// it goes. A number also works from another pane while the choices are visible; there the arrows only scroll. It returns false for all
// other keys, such as enter, which answers.
func (m *Model) handleChoiceKey(key string) bool {
	here := m.focus == stepPane
	if !here && !m.sideBySide() || m.readingStep != m.stepIndex {
		return false
	}
	n := len(m.step().Question.Choices)
	switch {
	case here && (key == "up" || key == "k"):
		if m.choiceCursor > 0 || !m.scrollText(-1) {
			m.choiceCursor = (m.choiceCursor + n - 1) % n
		}
	case here && (key == "down" || key == "j"):
		if !m.scrollText(1) {
			m.choiceCursor = (m.choiceCursor + 1) % n
		}
	default:
		if len(key) != 1 || key[0] < '1' || int(key[0]-'1') >= n {
			return false
		}
		m.choiceCursor = int(key[0] - '1')
	}
	return true
}

func (m *Model) handleAction(a page.Action) tea.Cmd {
	panes := []page.Action{page.NextPane, page.PrevPane, page.ToggleFailoverLanes, page.ToggleBeliefs, page.ToggleSlots, page.ToggleReplicationView, page.ToggleEvents}
	if slices.Contains(panes, a) {
		defer func() { m.projectorMode = false }() // the learner wants to see the pane
	}
	switch a {
	case page.PrimaryAction:
		return m.primaryAction()
	case page.NextPane:
		m.nextPane(1)
	case page.PrevPane:
		m.nextPane(-1)
	case page.OpenConsole:
		m.setFocus(consolePane)
		m.consoleJustOpened = m.console.Empty()
	case page.Up:
		m.scrollBy(m.focus, -1)
	case page.Down:
		m.scrollBy(m.focus, 1)
	case page.PageUp:
		m.scrollPage(-1)
	case page.PageDown:
		m.scrollPage(1)
	case page.EarlierStep:
		m.showStepText(m.readingStep - 1)
	case page.LaterStep:
		m.showStepText(m.readingStep + 1)
	case page.AskHint:
		m.askHint()
	case page.SolveStep:
		m.askToSolve()
	case page.OpenFaultMenu:
		m.openFaultMenu()
	case page.OpenNode:
		return m.askNodeToOpen()
	case page.OpenClockMenu:
		m.openClockMenu()
	case page.ToggleFailoverLanes:
		m.toggleEventsView(failoverLanes, m.hasAutoFailover(), i18n.FailoversNeedSentinels.In(m.common.Lang))
	case page.ToggleEvents:
		m.toggleEventsView(eventList, true, "")
	case page.ToggleBeliefs:
		m.toggleEventsView(beliefGrid, m.inCluster(), i18n.BeliefsNeedCluster.In(m.common.Lang))
	case page.ToggleSlots:
		return m.toggleSlots()
	case page.OpenLoadMenu:
		m.openLoadMenu()
	case page.ToggleReplicationView:
		m.toggleEventsView(replicationView, m.hasReplicas(), i18n.ReplicationNoReplicas.In(m.common.Lang))
	case page.ToggleProjector:
		m.projectorMode = !m.projectorMode
	case page.SearchFaults:
		m.openSearchMenu()
	case page.SaveScenario:
		return m.saveScenario()
	case page.ShowAssertions:
		m.showAssertions()
	case page.SaveTest:
		m.saveTest()
	case page.RestartLesson:
		m.askWhatToRestart()
	case page.ToggleMode:
		return m.toggleMode()
	case page.ToggleLang:
		if n := len(m.keyUndos); n > 0 {
			m.keyUndos[n-1].switchedLang = true
		}
		return page.Send(page.SwitchLang{})
	case page.ShowHelp:
		return page.Send(page.ToggleHelp{})
	case page.GoBack:
		return m.leave()
	}
	return nil
}

// visiblePaneCount returns how many panes there are. The last one exists only while it has a view.
func (m *Model) visiblePaneCount() pane {
	if m.eventsView == noEventsView {
		return eventsPane
	}
	return paneCount
}

func (m *Model) nextPane(by pane) {
	m.setFocus((m.focus + m.visiblePaneCount() + by) % m.visiblePaneCount())
}

func (m *Model) setFocus(p pane) {
	m.focus, m.consoleAutoShown = p, false
	defer m.SetSize() // a pane with the focus may be higher
	if p == consolePane {
		m.projectorMode = false // the learner wants to see what they type
		m.console.Focus()
	} else {
		m.console.Blur()
	}
}

// leave goes back at once if the learner would lose nothing. Otherwise it asks first.
func (m *Model) leave() tea.Cmd {
	begun := m.stepIndex > 0 || m.phase == phasePassed || m.phase == phasePlayground || m.ex.Challenge && (m.phase == phaseLearnersTurn || m.phase == phaseFailed) // a challenge has only one step, so its first step counts too
	if m.ex.Shown || !begun || m.phase == phaseFinished || m.phase == phaseStarting || m.phase == phaseStartFailed {
		return m.Close(page.LeavePage{})
	}
	m.askToLeave()
	return nil
}

func (m *Model) askToLeave() {
	lang := m.common.Lang
	menu := m.common.ConfirmMenu(i18n.LeaveLessonConfirm.In(lang))
	answers := []func() tea.Cmd{func() tea.Cmd { return m.Close(page.LeavePage{}) }, func() tea.Cmd { return nil }}
	if m.ex.Free {
		menu = m.common.ConfirmMenu(i18n.PlaygroundLeaveConfirm.In(lang))
	}
	if m.ex.Free && m.common.CanKeepRunning {
		menu.Items = append(menu.Items, widget.MenuItem{Key: "k", Label: i18n.KeepRunningChoice.In(lang), Note: i18n.KeepRunningNote.In(lang)})
		answers = append(answers, func() tea.Cmd { return page.Send(page.QuitKeepingLab{}) })
	}
	m.pushMenu(menu, func(i int) tea.Cmd {
		m.menus = nil
		return answers[i]()
	})
	m.menus[len(m.menus)-1].asksToLeave = true
}

// toggleMode changes who acts from here on. It refuses while a step is in progress. A step that is ready still begins with enter, so that
// the learner can go on to the next mode.
func (m *Model) toggleMode() tea.Cmd {
	if m.busy() || m.phase == phaseLearnersTurn || m.phase == phaseFailed || m.phase == phasePlayground {
		m.setNotice(i18n.ChangeModeAfterStep.In(m.common.Lang))
		return nil
	}
	m.mode = m.mode.Next()
	m.keys = keysFor(m.common, m.ex, m.mode)
	cmd := page.Send(page.SetMode{Mode: m.mode})
	if m.phase != phasePredicting { // the commands to type may give the answer away
		m.suggestCommands()
	}
	return cmd
}

// openMenu is a menu with the function that runs the choice.
type openMenu struct {
	widget.Menu
	onPick      func(i int) tea.Cmd
	asksToLeave bool // it asks whether to leave the lesson
}

func (m *Model) askConfirmation(question string, yes func() tea.Cmd) {
	menu := m.common.ConfirmMenu(question)
	m.pushMenu(menu, func(i int) tea.Cmd {
		m.menus = nil
		if i == 0 {
			return yes()
		}
		return nil
	})
}

func (m *Model) handleMenuKey(msg tea.KeyMsg) tea.Cmd {
	top := &m.menus[len(m.menus)-1]
	menu, picked := top.Update(msg)
	top.Menu = menu
	switch picked {
	case widget.NothingPicked:
		if msg.Type == tea.KeyRunes && !slices.ContainsFunc(menu.Items, func(it widget.MenuItem) bool { return it.Key == msg.String() }) {
			m.menus = nil // the learner is typing a command, and its other letters must not choose anything
		}
		return nil
	case widget.MenuClosed:
		m.menus = m.menus[:len(m.menus)-1]
		return nil
	}
	m.strayLetters = "" // the letter was meant for the menu
	return top.onPick(picked)
}
