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

// textPager shows a long text on the whole page.
type textPager struct {
	widget.Pager
	scenario *kit.Exercise // the playground that enter opens at the end of the text; nil for none
}

// showText opens the pager.
func (s *paneSet) showText(title string, lines []string, scenario *kit.Exercise) {
	s.pager = &textPager{widget.Pager{Title: title, Text: lines}, scenario}
	s.switches++
	s.pager.SetSize(s.common.Width, s.common.Height-headerHeight-footerHeight)
}

func (s *paneSet) closePager() { s.pager = nil }

// openPager shows a reply on the whole page if it is too long for the console. It leaves a learner alone who is already typing the next
// line or has left the console.
func (m *Model) openPager(msg console.DoneMsg) {
	if m.panes.focus != consolePane || !m.console.Empty() || m.console.Busy() || m.menus.isOpen() {
		return
	}
	if text := m.console.Overflow(msg); text != nil {
		m.panes.showText(kit.Cmd{Node: msg.Target, Line: msg.Line()}.Input(), text, nil)
	}
}

// handlePagerKey handles a key while the pager is open. Whoever types the next command needs not close it first.
func (m *Model) handlePagerKey(msg tea.KeyMsg) tea.Cmd {
	if msg.String() == "f1" {
		return page.Send(page.ToggleHelp{})
	}
	scenario := m.panes.pager.scenario
	closed, taken := m.panes.pager.HandleKey(msg)
	if closed || !taken {
		m.panes.closePager()
	}
	if closed && msg.Type == tea.KeyEnter && scenario != nil {
		return m.Close(restartMsg{wholeLesson: true, ex: scenario})
	}
	if taken || m.panes.focus != consolePane {
		return nil
	}
	return m.handleConsoleKey(msg)
}

func (s *paneSet) pagerHints() []key.Binding {
	lang := s.common.Lang
	leave := i18n.BackKeyLabel.In(lang)
	if s.focus == consolePane {
		leave = i18n.LeavePager.In(lang)
	}
	first := widget.KeyHint("enter", leave)
	switch {
	case !s.pager.AtEnd():
		first = widget.KeyHint("space", i18n.NextPage.In(lang))
	case s.pager.scenario != nil:
		first = widget.KeyHint("enter", i18n.FaultSearchReplay.In(lang))
	}
	return []key.Binding{first, widget.KeyHint("↑↓", i18n.ScrollKeys.In(lang)), widget.KeyHint("esc", leave)}
}
