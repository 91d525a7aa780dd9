package lesson

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/i18n"
	"redislab/tui/page"
)

// handleKey handles one key, or pasted text.
func (m *Model) handleKey(msg tea.KeyMsg) tea.Cmd {
	if m.run.own.isSaving {
		m.run.own.heldKeys = append(m.run.own.heldKeys, msg)
		return nil
	}
	m.notice.clear()
	m.step.dismissError()
	if cmd, taken := m.catchStrayTyping(msg); taken {
		return cmd
	}
	return tea.Batch(m.releaseHeldKeys(), m.dispatchKey(msg))
}

// dispatchKey passes a key to the part that it is for. An open menu comes first, then the console, then the page.
func (m *Model) dispatchKey(msg tea.KeyMsg) tea.Cmd {
	if m.inspector != nil && m.panes.pager == nil && m.step.phase != phaseClosing {
		return m.handleInspectorKey(msg)
	}
	m.step.noteKeyPress()
	switch {
	case m.step.phase == phaseClosing:
		return nil
	case m.panes.pager != nil:
		return m.handlePagerKey(msg)
	case m.menus.isOpen():
		return m.handleMenuKey(msg)
	}
	if cmd, taken := m.handleElectionKey(msg.String()); taken {
		return cmd
	}
	switch {
	case (m.panes.focus != consolePane || m.console.Empty()) && m.run.handlePaceKey(msg.String()):
		return nil
	case m.slotsFocused():
		if cmd, taken := m.handleSlotKey(msg); taken {
			return cmd
		}
	}
	switch {
	case msg.String() == "esc" && m.handleEscape():
		return nil
	case msg.String() == "esc" && (m.step.phase == phaseStarting || m.step.phase == phaseStartFailed):
		return m.leave()
	case m.panes.focus == consolePane && (!m.panes.watchingConsole() || msg.Paste || msg.Type != tea.KeyRunes && msg.Type != tea.KeySpace): // if the lab types there, the learner only watches, and letters are keys
		return m.handleConsoleKey(msg)
	case m.step.phase == phasePredicting && !m.run.busy() && m.handleChoiceKey(msg.String()):
		return nil
	}
	switch msg.String() {
	case "h":
		return m.handleLeftRight(tea.KeyMsg{Type: tea.KeyLeft})
	case "l":
		at := m.step.reading
		cmd := m.handleLeftRight(tea.KeyMsg{Type: tea.KeyRight})
		if m.step.reading == at && m.panes.focus != eventsPane {
			m.notice.say(i18n.SwitchLanguageHint) // l had this meaning in older versions
		}
		return cmd
	}
	if _, ok := m.console.Next(); ok && msg.Type == tea.KeyRight && !m.step.showsEarlier() && m.panes.focus != eventsPane {
		m.panes.setFocus(consolePane) // the status line says that this key fills in the command
		return m.handleConsoleKey(msg)
	}
	return m.handleLeftRight(msg)
}

// handleElectionKey offers a key to the stage, unless the focused pane needs it.
func (m *Model) handleElectionKey(pressed string) (tea.Cmd, bool) {
	if m.run.session == nil || m.panes.focus == consolePane && !m.console.Empty() || m.events.takesArrows() && !m.stage.replay.showsFrame && pressed != " " {
		return nil, false
	}
	cmd, taken := m.stage.handleReplayKey(pressed, m.canPauseElection())
	return tea.Batch(cmd, m.releaseVerdicts()), taken
}

// canPauseElection reports whether space pauses an election rather than scrolling the text.
func (m *Model) canPauseElection() bool {
	return m.stage.electionInProgress() && (m.run.busy() || m.step.ex.Free || !m.hasUnreadText())
}

// handleLeftRight handles the arrows to the left and right, which mean something else in some panes, and all other keys of the page.
func (m *Model) handleLeftRight(msg tea.KeyMsg) tea.Cmd {
	if key := msg.String(); m.panes.focus == eventsPane && m.panes.eventsView == eventList && (key == "right" || key == "left") {
		m.events.toggleEventDetails(key == "right")
		return nil
	}
	if w, _ := m.applied.events.inner(); m.events.handleAxisKey(msg.String(), w) {
		return nil
	}
	return m.handleAction(m.step.keys.Match(msg))
}

// handleEscape cancels the current operation, or else leaves the console or closes the view. It never leaves a running lesson, because one
// press too many would then cost the lab. It returns false if there was nothing to end.
func (m *Model) handleEscape() bool {
	switch {
	case m.panes.focus == consolePane && m.console.Interrupt():
		return true
	case m.run.busy() && m.run.op != opStart && m.run.cancelOp != nil:
		m.run.cancelOp()
		return true
	case m.panes.focus == consolePane:
		if _, ok := m.pageKeyOnPrompt(); ok { // it was meant as a key
			m.console.SetLine("")
		}
		m.panes.setFocus(stepPane)
		return true
	case m.panes.focus == eventsPane && !m.panes.projectorMode:
		m.panes.toggleEventsView(m.panes.eventsView)
		return true
	}
	return false
}

func (m *Model) handleConsoleKey(msg tea.KeyMsg) tea.Cmd {
	switch msg.String() {
	case "tab":
		if !m.console.Empty() {
			return m.run.tagWithSession(m.console.Complete())
		}
		m.panes.nextPane(1)
		return nil
	case "shift+tab":
		m.panes.nextPane(-1)
		return nil
	case "f1":
		return page.Send(page.ToggleHelp{})
	case "enter":
		if m.console.Empty() && !m.console.Busy() {
			return m.checkOnEmptyLine()
		}
		if b, ok := m.pageKeyOnPrompt(); ok {
			m.console.SetLine("")
			return m.handleAction(b.Action)
		}
		if m.step.rejectEarlyCommand(m.console.Addressed()) {
			return nil // the line stays on the prompt until it is its turn
		}
	}
	if m.run.session == nil {
		return nil
	}
	cmd := m.console.Update(msg)
	m.console.restoreFirstLetter()
	if s := m.run.session; msg.Type == tea.KeyEnter && m.step.phase == phasePlayground && cmd != nil { // the learner may want to go back
		return func() tea.Msg { s.SaveCheckpoint(); return cmd() }
	}
	return cmd
}

// pageKeyOnPrompt returns the page's key whose letter is all that stands on the prompt. Enter then uses that key, so that a text can say
// "press o" wherever the focus is.
func (m *Model) pageKeyOnPrompt() (b page.Binding, ok bool) {
	line := m.console.Line()
	if m.panes.focus != consolePane || len(line) != 1 || m.console.Busy() || m.menus.isOpen() {
		return b, false
	}
	for _, b := range m.step.keys.Without(page.OpenConsole) {
		if b.Help().Key == line {
			return b, true
		}
	}
	return b, false
}

// checkOnEmptyLine is for an empty line in the console.
func (m *Model) checkOnEmptyLine() tea.Cmd {
	if m.step.phase == phasePlayground { // in a playground there is nothing to check
		return nil
	}
	return m.primaryAction()
}

// handleChoiceKey moves the cursor in the choices of a prediction, or picks a choice by its number. The arrows scroll the text first, as far as
// it goes. A number also works from another pane while the choices are visible; there the arrows only scroll. It returns false for all
// other keys, such as enter, which answers.
func (m *Model) handleChoiceKey(key string) bool {
	here := m.panes.focus == stepPane
	if !here && !m.panes.sideBySide() || m.step.showsEarlier() {
		return false
	}
	n := len(m.step.current().Question.Choices)
	switch {
	case here && (key == "up" || key == "k"):
		if m.step.choiceCursor > 0 || !m.scrollText(-1) {
			m.step.choose((m.step.choiceCursor + n - 1) % n)
		}
	case here && (key == "down" || key == "j"):
		if !m.scrollText(1) {
			m.step.choose((m.step.choiceCursor + 1) % n)
		}
	default:
		if len(key) != 1 || key[0] < '1' || int(key[0]-'1') >= n {
			return false
		}
		m.step.choose(int(key[0] - '1'))
		m.panes.scrollTo(stepPane, offsetAtEnd)
	}
	return true
}

func (m *Model) handleMenuKey(msg tea.KeyMsg) tea.Cmd {
	cmd, hasPicked := m.menus.Update(msg)
	if hasPicked {
		m.console.forgetLetters() // the letter was meant for the menu
	}
	if m.run.own.asksToMove && !m.menus.isOpen() {
		return m.leaveNow()
	}
	return cmd
}

// slotsFocused reports whether keys go to the slot map.
func (m *Model) slotsFocused() bool {
	return m.panes.eventsView == slotMap && m.panes.focus == eventsPane && !m.menus.isOpen()
}

// handleSlotKey passes a key to the slot map. It returns false if the key is for the page.
func (m *Model) handleSlotKey(msg tea.KeyMsg) (tea.Cmd, bool) {
	line, taken := m.events.slots.HandleKey(msg)
	switch {
	case !taken && msg.String() == "esc":
		m.panes.setProjector(false)
		return m.toggleSlots(), true
	case !taken:
		return nil, false
	case line != "" && m.run.busy():
		m.notice.say(i18n.NotPossibleNow)
		return nil, true
	case line != "":
		return m.step.runLabCommand(line), true
	}
	return m.events.querySlots(false, false), true
}

// Interrupt handles ctrl+c. In the console it cancels a command or clears the line. Elsewhere it asks whether to leave, and a second ctrl+c ends the program.
func (m *Model) Interrupt() tea.Cmd {
	m.notice.clear()
	switch {
	case m.step.phase == phaseClosing || m.run.own.isSaving: // the program still waits for the save at its end
		return page.Send(page.Quit{})
	case m.menus.asksToLeave():
		return m.saveOnLeaving(func() tea.Cmd { return page.Send(page.Quit{}) })
	case m.run.own.asksToMove:
		return m.leaveNow()
	case m.panes.pager != nil:
		m.panes.closePager()
	case m.menus.isOpen():
		m.menus.closeAll()
	case m.inspector != nil:
		return m.handleInspectorKey(tea.KeyMsg{Type: tea.KeyEsc})
	case m.run.session == nil || m.step.phase == phaseFinished:
		return m.leave()
	case m.panes.focus != consolePane || m.panes.watchingConsole(): // it asks even where q does not, because the key may have been meant for something else
		m.menus.askToLeave(m.step.ex.Free, m.leaveNow)
	case m.console.Cancel():
	case m.console.Empty():
		m.notice.say(i18n.EmptyLineHint)
	default:
		m.console.SetLine("")
	}
	return nil
}
