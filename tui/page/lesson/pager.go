package lesson

import (
	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/console"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/widget"
)

// openPager shows a reply on the whole page if it is too long for the console. It leaves a learner alone who is already typing the next
// line or has left the console.
func (m *Model) openPager(msg console.DoneMsg) {
	if m.focus != consolePane || !m.console.Empty() || m.console.Busy() || len(m.menus) > 0 {
		return
	}
	if text := m.console.Overflow(msg); text != nil {
		m.foundScenario = nil
		m.pager = &widget.Pager{Title: kit.Cmd{Node: msg.Target, Line: msg.Line()}.Input(), Text: text}
		m.SetSize()
	}
}

// handlePagerKey handles a key while the pager is open. Whoever types the next command needs not close it first.
func (m *Model) handlePagerKey(msg tea.KeyMsg) tea.Cmd {
	if msg.String() == "f1" {
		return page.Send(page.ToggleHelp{})
	}
	closed, taken := m.pager.HandleKey(msg)
	if closed || !taken {
		m.pager = nil
	}
	if closed && msg.Type == tea.KeyEnter && m.foundScenario != nil {
		return m.Close(restartMsg{wholeLesson: true, ex: m.foundScenario})
	}
	if taken || m.focus != consolePane {
		return nil
	}
	return m.handleConsoleKey(msg)
}

func (m *Model) pagerHints() []key.Binding {
	lang := m.common.Lang
	leave := i18n.BackKeyLabel.In(lang)
	if m.focus == consolePane {
		leave = i18n.LeavePager.In(lang)
	}
	first := widget.KeyHint("enter", leave)
	switch {
	case !m.pager.AtEnd():
		first = widget.KeyHint("space", i18n.NextPage.In(lang))
	case m.foundScenario != nil:
		first = widget.KeyHint("enter", i18n.FaultSearchReplay.In(lang))
	}
	return []key.Binding{first, widget.KeyHint("↑↓", i18n.ScrollKeys.In(lang)), widget.KeyHint("esc", leave)}
}
