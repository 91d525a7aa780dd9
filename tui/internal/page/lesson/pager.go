package lesson

import (
	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// textPager shows a long text on the whole page.
type textPager struct {
	widget.Pager
	scenario *kit.Exercise // the playground that enter opens at the end of the text; nil for none
}

// showText opens the pager.
func (s *panelState) showText(title string, lines []string, scenario *kit.Exercise) {
	s.pager = &textPager{widget.Pager{Title: title, Text: lines}, scenario}
	s.pager.SetSize(s.common.Width, s.common.Height-headerHeight-footerHeight)
}

func (s *panelState) closePager() { s.pager = nil }

// handlePagerKey handles a key while the pager is open. Whoever types the next command needs not close it first.
func (m *Model) handlePagerKey(msg tea.KeyMsg) tea.Cmd {
	if msg.String() == "f1" {
		return page.Send(page.ToggleHelp{})
	}
	scenario := m.panel.pager.scenario
	closed, taken := m.panel.pager.HandleKey(msg)
	if closed || !taken {
		m.panel.closePager()
	}
	if closed && msg.Type == tea.KeyEnter && scenario != nil {
		return m.Close(restartMsg{wholeLesson: true, ex: scenario})
	}
	if taken {
		return nil
	}
	return m.handleKey(msg)
}

func (s *panelState) pagerHints() []key.Binding {
	lang := s.common.Lang
	leave := i18n.BackKeyLabel.In(lang)
	first := widget.KeyHint("enter", leave)
	switch {
	case !s.pager.AtEnd():
		first = widget.KeyHint("space", i18n.NextPage.In(lang))
	case s.pager.scenario != nil:
		first = widget.KeyHint("enter", i18n.FaultSearchReplay.In(lang))
	}
	return []key.Binding{first, widget.KeyHint("↑↓", i18n.ScrollKeys.In(lang)), widget.KeyHint("esc", leave)}
}
