package lesson

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/page"
	"redislab/tui/internal/page/inspect"
)

// openNode opens the inspector if the lab has such a node.
func (m *Model) openNode(id string) tea.Cmd {
	m.menus.closeAll()
	l := m.run.lab()
	if l == nil || m.step.IsClosing() || l.Node(id) == nil {
		return nil
	}
	m.inspector = inspect.New(m.common, l.Node(id).Part(), l.Parts().Fleet.Nodes, l.Parts().Commands.SaveConfig)
	return m.refreshInspector()
}

func (m *Model) refreshInspector() tea.Cmd {
	if m.inspector == nil {
		return nil
	}
	m.inspector.HidesState = m.step.HidesState()
	return m.run.tagWithSession(m.inspector.Refresh(m.run.ctx, m.causes.notesOn(m.inspector.Node().ID())...))
}

func (m *Model) handleInspectorKey(msg tea.KeyMsg) tea.Cmd {
	switch action := m.inspector.HandleKey(msg); action {
	case page.NoAction:
	case page.GoBack:
		m.inspector = nil
	case page.OpenFaultMenu:
		m.menus.openFaultsOf(m.inspector.Node())
	case page.NextPane:
		return m.refreshInspector()
	default:
		return m.handleAction(action)
	}
	return nil
}
