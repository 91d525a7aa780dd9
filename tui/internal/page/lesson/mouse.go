package lesson

import (
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/ui/widget"
)

// What the pointer can be on, besides a node's box.
type (
	choiceTarget int
	stageTarget  struct{}
	panelTarget  struct{}
)

// wheelLines is how far one turn of the wheel scrolls a text.
const wheelLines = 3

// point handles the wheel, and clicks that stand for no key.
func (m *Model) point(p widget.Pointer) tea.Cmd {
	if p.Scroll != 0 {
		return m.turnWheel(p)
	}
	if len(p.Targets) == 0 {
		return nil
	}
	switch target := p.Targets[len(p.Targets)-1].(type) {
	case topo.NodeTarget:
		return m.openNode(string(target))
	case stageTarget: // a folded picture has names, but no boxes
		return m.openNode(p.Word)
	case choiceTarget:
		if m.step.CanAnswer() {
			return m.answer(int(target), m.readWindow())
		}
	}
	return nil
}

// turnWheel scrolls what is under the pointer.
func (m *Model) turnWheel(p widget.Pointer) tea.Cmd {
	arrow := tea.KeyMsg{Type: tea.KeyDown}
	if p.Scroll < 0 {
		arrow.Type = tea.KeyUp
	}
	isPanel := func(target tea.Msg) bool { return target == panelTarget{} }
	switch {
	case m.menus.isOpen():
		return m.handleKey(arrow)
	case m.panel.pager != nil || m.inspector != nil:
		for range wheelLines {
			m.handleKey(arrow)
		}
	case slices.ContainsFunc(p.Targets, isPanel):
		m.scrollPanel(p.Scroll * wheelLines)
	case m.showsTranscript():
		m.window().Scroll(p.Scroll * wheelLines)
	}
	return nil
}
