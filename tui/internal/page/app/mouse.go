package app

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/widget"
)

// mouseState says whether the learner wants to select text.
type mouseState struct{ selectsText, hasDragged bool }

// handleMouse turns a click or the wheel into keys. The top page gets what stands for no key.
func (m *Model) handleMouse(msg tea.MouseMsg) tea.Cmd {
	scroll, known := map[tea.MouseButton]int{tea.MouseButtonLeft: 0, tea.MouseButtonWheelUp: -1, tea.MouseButtonWheelDown: 1}[msg.Button]
	if msg.Action != tea.MouseActionRelease {
		m.hasDragged = msg.Action == tea.MouseActionMotion
	}
	if !known || msg.Action != tea.MouseActionPress || m.common.TooSmall() {
		return nil
	}
	m.warnsUnsaved = false
	if m.helpPage > 0 {
		return m.press(widget.Press("esc"))
	}
	p := m.common.Theme.Locate(m.view, msg.X, msg.Y)
	p.Scroll = scroll
	for _, target := range p.Targets {
		if keys, ok := target.(widget.Keys); ok && scroll == 0 {
			return m.press(keys)
		}
	}
	if top := m.pages.top(); scroll == 0 || top.Traits().Input == page.AllInput {
		return top.Update(p)
	}
	return m.press(widget.Press(map[int]string{-1: "↑", 1: "↓"}[scroll]))
}

func (m *Model) press(keys widget.Keys) tea.Cmd {
	var cmds []tea.Cmd
	for _, key := range keys {
		cmds = append(cmds, m.handleKey(key))
	}
	return tea.Batch(cmds...)
}

// toggleMouse hands the mouse to the terminal, which then selects text with it, or takes it back.
func (m *Model) toggleMouse() tea.Cmd {
	m.selectsText = !m.selectsText
	if m.selectsText {
		return tea.DisableMouse
	}
	return tea.EnableMouseCellMotion
}
