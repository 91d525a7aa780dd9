package lesson

import (
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/tui/i18n"
	"redislab/tui/internal/inspect"
	"redislab/tui/page"
)

func (m *Model) askNodeToOpen() tea.Cmd {
	if len(m.view.Nodes) > 0 {
		m.askNode(faultMenuItem{label: i18n.OpenNodeTitle.In(m.common.Lang), takesOneNode: true}, m.openNode)
	}
	return nil
}

// openNode opens the inspector if the lab has such a node.
func (m *Model) openNode(id string) tea.Cmd {
	m.menus = nil
	s, ok := m.session.(interface{ Lab() *lab.Lab })
	if !ok || m.phase == phaseClosing || s.Lab().Node(id) == nil {
		return nil
	}
	m.inspector = inspect.New(m.common, s.Lab(), s.Lab().Node(id))
	return m.tagWithSession(m.inspector.Refresh(m.ctx))
}

func (m *Model) handleInspectorKey(msg tea.KeyMsg) tea.Cmd {
	if len(m.menus) > 0 {
		return m.handleMenuKey(msg)
	}
	switch action := m.inspector.HandleKey(msg); action {
	case page.NoAction:
	case page.GoBack:
		m.inspector = nil
	case page.OpenFaultMenu:
		m.openFaultsOf(m.inspector.Node())
	case page.NextPane:
		return m.tagWithSession(m.inspector.Refresh(m.ctx))
	default:
		return m.handleAction(action)
	}
	return nil
}

// openFaultsOf opens a menu of the faults that need no other target than this node.
func (m *Model) openFaultsOf(n *lab.Node) {
	lang := m.common.Lang
	if m.busy() {
		m.setNotice(i18n.NotPossibleNow.In(lang))
		return
	}
	faults := slices.DeleteFunc(faultMenuItems(lang), func(f faultMenuItem) bool { return f.target > onIsolatedNode })
	for i := range faults {
		f := &faults[i]
		if f.target != onNothing {
			f.verb, f.label, f.target = f.verb+" "+n.ID(), f.label+" "+n.ID(), onNothing
		}
		if !f.canApply(lab.NodeView{State: n.State()}) {
			f.disabledReason = i18n.NodeStateNames[n.State()].In(lang)
		}
	}
	m.openFaults(faults)
}
