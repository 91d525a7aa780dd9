package lesson

import (
	"fmt"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/draw/beliefs"
	"redislab/tui/internal/draw/flow"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/draw/slots"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// eventsModel is the panel with all its views.
type eventsModel struct {
	common *page.Common
	run    *labRun
	seen   *labState
	panel  *panelState
	causes *causesModel
	step   *stepModel

	showDetails  bool       // show events with all their fields, not one line each
	failoverAxis lanes.Axis // of the latest failover
	slots        slotPane
}

func (m *eventsModel) reset() { m.failoverAxis, m.slots = lanes.Axis{}, slotPane{Model: slots.New()} }

// Update handles the polling of the slot map.
func (m *eventsModel) Update(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case slotsMsg:
		m.slots.SetResult(msg.answer)
		if msg.pollAgain {
			return m.run.sendAfter(slotsPollInterval, slotsPollMsg{})
		}
	case slotsPollMsg:
		m.slots.pollCount++
		return m.querySlots(m.slots.pollCount%pollsPerSlotRefresh == 0, true)
	}
	return nil
}

// View returns the content of the panel for w × h cells.
func (m *eventsModel) View(w, h int) panelBody {
	switch m.panel.view {
	case failoverLanes:
		return m.failoverBody(w, h)
	case causeList:
		return scrollableBody(m.causes.listLines(w), h)
	case beliefGrid:
		return scrollableBody(beliefs.Draw(m.seen.view, m.common.Theme, m.common.Lang, w), h)
	case replicationView:
		return scrollableBody(flow.Draw(m.seen.view, m.seen.traffic, m.common.Theme, m.common.Lang, w), h)
	case slotMap:
		return scrollableBody(m.slots.View(m.common.Theme, m.common.Lang), h)
	}
	return m.eventBody(w, h)
}

func (m *eventsModel) title() string {
	lang := m.common.Lang
	switch m.panel.view {
	case failoverLanes:
		return fmt.Sprintf("%s %d", i18n.FailoversTitle.In(lang), m.seen.failoverCount())
	case causeList:
		return i18n.CausesTitle.In(lang)
	case beliefGrid:
		return i18n.BeliefsTitle.In(lang)
	case slotMap:
		return i18n.SlotsTitle.In(lang)
	case replicationView:
		return i18n.ReplicationTitle.In(lang)
	}
	return fmt.Sprintf("%s %d", i18n.EventsPaneTitle.In(lang), m.seen.timeline.droppedCount+len(m.seen.timeline.events))
}

// hints returns the keys of the open view.
func (m *eventsModel) hints() []key.Binding {
	switch {
	case m.panel.view != eventList:
		return m.axisHints()
	case m.showDetails:
		return []key.Binding{widget.KeyHint("←", i18n.HideDetails.In(m.common.Lang))}
	}
	return []key.Binding{widget.KeyHint("→", i18n.ShowDetails.In(m.common.Lang))}
}

// takesArrows reports whether the arrows to the left and right belong to the panel.
func (m *eventsModel) takesArrows() bool {
	return m.panel.view == eventList || m.panel.view == failoverLanes && m.failoverAxis.TimePerCell > 0
}
