package lesson

import (
	"fmt"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
)

// handleKey passes a key, or pasted text, to what is open on top. If nothing is, the key is for the prompt.
func (m *Model) handleKey(msg tea.KeyMsg) tea.Cmd {
	if m.own.holdKey(msg) {
		return nil
	}
	w := m.readWindow() // before the notice goes, which changes the room
	m.notice.clear()
	m.step.feed(step.AnyKey)
	switch {
	case m.step.IsClosing():
		return nil
	case m.panel.pager != nil:
		return m.handlePagerKey(msg)
	case m.menus.isOpen():
		return m.handleMenuKey(halfWidth(msg))
	case m.inspector != nil:
		return m.handleInspectorKey(msg)
	case m.panel.mapHasKeys:
		return m.handleSlotKey(msg)
	}
	if m.console.Empty() && !m.console.Asking() && !msg.Paste {
		if cmd, ok := m.handleEmptyPromptKey(halfWidth(msg).String(), w); ok {
			return cmd
		}
	}
	return m.handlePromptKey(msg, w)
}

// readWindow returns the transcript's window. If that is on the screen, it counts as read.
func (m *Model) readWindow() transcript.Window {
	w := m.window()
	if m.showsTranscript() && !m.step.IsPausing() {
		w.MarkRead()
	}
	return w
}

// halfWidth returns the ASCII key for what a Chinese input method sends in its place.
func halfWidth(msg tea.KeyMsg) tea.KeyMsg {
	if msg.Type != tea.KeyRunes || len(msg.Runes) != 1 {
		return msg
	}
	r := msg.Runes[0]
	switch {
	case r == '、':
		r = '/'
	case r == '【':
		r = '['
	case r == '】':
		r = ']'
	case r >= '！' && r <= '～':
		r += '!' - '！'
	}
	msg.Runes = []rune{r}
	return msg
}

// handleEmptyPromptKey handles the keys that begin no command. It reports whether the key was one of them.
func (m *Model) handleEmptyPromptKey(key string, w transcript.Window) (cmd tea.Cmd, ok bool) {
	if !m.stage.replay.showsFrame && m.handlePanelKey(key) {
		return nil, true
	}
	if cmd, ok := m.stage.handleReplayKey(key); ok {
		return tea.Batch(cmd, m.releaseVerdicts()), true
	}
	isAsking := m.step.CanAnswer()
	direction := map[string]int{"up": -1, "down": 1}[key]
	switch {
	case key == "/":
		m.openActionMenu()
	case key == "?":
		return page.Send(page.ToggleHelp{}), true
	case key == "tab" && m.panel.view == slotMap:
		m.panel.mapHasKeys = true
	case key == "tab" || key == "right":
		if c, ok := m.suggestion(); ok {
			m.console.SetLine(m.console.InputFor(c))
		}
	case key == " ":
		w.Scroll(pageRows(w))
	case direction != 0 && !w.ShowsEnd():
		w.Scroll(direction)
	case direction > 0 && isAsking:
		m.step.feed(step.NextChoice)
	case direction < 0 && isAsking:
		m.step.feed(step.PreviousChoice)
	case isAsking && len(key) == 1 && key >= "0" && key <= "9":
		return m.answer(int(key[0])-'1', w), true
	default:
		return nil, false
	}
	return nil, true
}

// pageRows returns how far a page key scrolls. One line stays, so that the reader finds their place.
func pageRows(w transcript.Window) int { return max(1, w.Height()-1) }

// answer takes the choice with an index, if the question is on the screen. Otherwise it leads there.
func (m *Model) answer(choice int, w transcript.Window) tea.Cmd {
	count := len(m.step.Current().Question.Choices)
	switch {
	case !m.showsTranscript():
		m.uncoverTranscript()
	case w.IsScrolled():
		m.log.Follow()
	case !w.ShowsEnd():
		w.ReadOn()
	case m.step.MustReset(): // the status says why
	case choice < 0 || choice >= count:
		m.notice.set(fmt.Sprintf(i18n.PredictPrompt.In(m.common.Lang), count))
	default:
		return m.step.feed(step.Answered{Choice: choice})
	}
	return nil
}

func (m *Model) handlePromptKey(msg tea.KeyMsg, w transcript.Window) tea.Cmd {
	switch msg.String() {
	case "enter":
		return m.pressEnter(w)
	case "esc":
		m.handleEscape(w)
	case "tab":
		return m.run.tagWithSession(m.console.Complete())
	case "f1":
		return page.Send(page.ToggleHelp{})
	case "ctrl+o":
		m.unfold()
	case "pgup":
		w.Scroll(-pageRows(w))
	case "pgdown":
		w.Scroll(pageRows(w))
	case "shift+up":
		w.Scroll(-1)
	case "shift+down":
		w.Scroll(1)
	default:
		return m.console.Update(msg)
	}
	return nil
}

// sendLine enters the typed line. A few words are for the page.
func (m *Model) sendLine() tea.Cmd {
	word := strings.ToLower(strings.TrimSpace(m.console.Line()))
	cannotRun := m.console.Busy() || len(m.console.Waiting()) > 0 || !m.run.isUp()
	switch {
	case m.console.Asking():
	case word == "q", word == "quit" && cannotRun: // otherwise, quit may end a redis-cli
		m.console.SetLine("")
		return m.leave()
	case word == "help":
		m.console.SetLine("")
		return page.Send(page.ToggleHelp{})
	case m.console.Streaming():
		m.console.Cancel()
	}
	m.uncoverTranscript()
	m.step.text.beginTurn()
	cmd, s := m.console.Update(tea.KeyMsg{Type: tea.KeyEnter}), m.run.session
	if m.step.IsPlaying() && cmd != nil { // the learner may want to go back
		return func() tea.Msg { s.SaveCheckpoint(); return cmd() }
	}
	return cmd
}

// handleEscape closes or cancels one thing. It never leaves, because one press too many would then cost the lab.
func (m *Model) handleEscape(w transcript.Window) {
	switch {
	case !m.console.Empty() && !m.console.Asking():
		m.console.SetLine("")
	case m.showsProjector():
		m.panel.projector = projectorOff
	case m.panel.view != noPanel:
		m.panel.close()
	case w.IsScrolled():
		m.log.Follow()
	case m.console.Interrupt():
	case m.run.session == nil:
		m.askToLeave()
	case m.run.busy() && m.run.cancelOp != nil:
		m.run.cancelOp()
	default:
		m.notice.say(i18n.HowToLeave)
	}
}

// makeRoomForMenu closes what would take a menu's keys.
func (m *Model) makeRoomForMenu() {
	m.inspector = nil
	m.panel.closePager()
}

func (m *Model) handleMenuKey(msg tea.KeyMsg) tea.Cmd {
	action := m.step.keys().Match(msg)
	if m.menus.top().listsActions && action != page.NoAction { // also one that isn't listed now, which then says why
		m.menus.closeAll()
		return m.handleAction(action)
	}
	return m.menus.Update(msg)
}

// Interrupt handles ctrl+c. It cancels a command, clears the line or closes what is open. Otherwise it asks whether to
// leave, and a second ctrl+c ends the program.
func (m *Model) Interrupt() tea.Cmd {
	m.notice.clear()
	switch {
	case m.step.IsClosing() || m.own.isSaving: // the program still waits for the save at its end
		return page.Send(page.Quit{})
	case m.menus.asksToLeave():
		return m.own.saveOnLeaving(func() tea.Cmd { return page.Send(page.Quit{}) })
	case m.panel.pager != nil:
		m.panel.closePager()
	case m.menus.isOpen():
		cmd := m.menus.dismiss()
		m.menus.closeAll()
		return cmd
	case m.inspector != nil:
		return m.handleInspectorKey(tea.KeyMsg{Type: tea.KeyEsc})
	case m.console.Cancel():
	case !m.console.Empty():
		m.console.SetLine("")
	case m.run.session == nil || m.step.IsFinished():
		return m.leave()
	default: // it asks even where q does not, because the key may have been meant for something else
		m.askToLeave()
	}
	return nil
}
