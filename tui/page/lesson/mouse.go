package lesson

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/topo"
	"redislab/tui/widget"
)

// What the pointer can be on, besides a pane and a node's box.
type (
	choiceTarget int
	stageTarget  struct{}
)

// wheelLines is how far one turn of the wheel scrolls a text.
const wheelLines = 3

// Point handles the wheel, and clicks that stand for no key.
func (m *Model) Point(p widget.Pointer) tea.Cmd {
	defer m.resizePanes()
	if p.Scroll != 0 {
		return m.turnWheel(p)
	}
	if len(p.Targets) == 0 {
		return nil
	}
	switch target := p.Targets[len(p.Targets)-1].(type) {
	case pane:
		m.panes.setFocus(target)
	case topo.NodeTarget:
		return m.openNode(string(target))
	case stageTarget: // a folded picture has names, but no boxes
		return m.openNode(p.Word)
	case choiceTarget:
		if m.step.phase == phasePredicting && !m.run.busy() {
			m.step.choose(int(target))
			m.panes.setFocus(stepPane)
			return m.Update(tea.KeyMsg{Type: tea.KeyEnter})
		}
	}
	return nil
}

// turnWheel scrolls what is under the pointer, and leaves the focus where it is.
func (m *Model) turnWheel(p widget.Pointer) tea.Cmd {
	arrow, pageKey := tea.KeyMsg{Type: tea.KeyDown}, tea.KeyMsg{Type: tea.KeyPgDown}
	if p.Scroll < 0 {
		arrow.Type, pageKey.Type = tea.KeyUp, tea.KeyPgUp
	}
	under := m.panes.focus
	for _, target := range p.Targets {
		if found, ok := target.(pane); ok {
			under = found
		}
	}
	switch {
	case m.menus.isOpen():
		return m.handleKey(arrow)
	case m.panes.pager != nil || m.inspector != nil:
		for range wheelLines {
			m.handleKey(arrow)
		}
	case under == consolePane:
		return m.console.Update(pageKey)
	default:
		m.scrollBy(under, p.Scroll*wheelLines)
	}
	return nil
}
