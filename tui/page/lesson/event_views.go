package lesson

import (
	"fmt"
	"slices"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/beliefs"
	"redislab/tui/flow"
	"redislab/tui/i18n"
	"redislab/tui/lanes"
	"redislab/tui/page"
	"redislab/tui/slots"
	"redislab/tui/widget"
)

// eventsView is what the events pane shows. Each view has a key that opens and closes it.
type eventsView int

const (
	noEventsView eventsView = iota
	eventList
	failoverLanes
	beliefGrid      // which node believes what in a cluster
	slotMap         // has keys of its own
	replicationView // the flow of changes from masters to replicas
)

// eventsModel is the events pane with all its views.
type eventsModel struct {
	common *page.Common
	run    *labRun
	seen   *labState
	panes  *paneSet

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

// View returns the content of the pane for w × h cells.
func (m *eventsModel) View(w, h int) paneBody {
	switch m.panes.eventsView {
	case failoverLanes:
		return m.failoverBody(w, h)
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
	switch m.panes.eventsView {
	case failoverLanes:
		return fmt.Sprintf("%s %d", i18n.FailoversTitle.In(lang), m.seen.failoverCount())
	case beliefGrid:
		return i18n.BeliefsTitle.In(lang)
	case slotMap:
		return i18n.SlotsTitle.In(lang)
	case replicationView:
		return i18n.ReplicationTitle.In(lang)
	}
	return fmt.Sprintf("%s %d", i18n.EventsPaneTitle.In(lang), m.seen.timeline.droppedCount+len(m.seen.timeline.events))
}

// hints returns the keys of the views that currently have something to show.
func (m *eventsModel) hints(k page.KeyMap) []key.Binding {
	hints := m.axisHints()
	switch {
	case m.panes.focus != eventsPane || m.panes.eventsView != eventList:
	case m.showDetails:
		hints = append(hints, widget.KeyHint("←", i18n.HideDetails.In(m.common.Lang)))
	default:
		hints = append(hints, widget.KeyHint("→", i18n.ShowDetails.In(m.common.Lang)))
	}
	add := func(a page.Action, f eventsView, matters bool, label string) {
		if m.panes.eventsView == f && m.panes.eventsViewVisible() { // first, since a narrow footer drops the last hints
			hints = slices.Insert(hints, 0, k.FooterHint(m.common.Lang, a, i18n.CloseView.In(m.common.Lang)))
		} else if matters {
			hints = append(hints, k.FooterHint(m.common.Lang, a, label))
		}
	}
	add(page.ToggleFailoverLanes, failoverLanes, m.hasFailoverToShow(), i18n.LanesKeyLabel.In(m.common.Lang))
	add(page.ToggleEvents, eventList, m.panes.eventsView == eventList, i18n.EventsHelp.In(m.common.Lang))
	add(page.ToggleBeliefs, beliefGrid, m.seen.inCluster() && (m.panes.focus == eventsPane || beliefs.HasDisagreement(m.seen.view)), i18n.BeliefsKeyLabel.In(m.common.Lang))
	add(page.ToggleReplicationView, replicationView, m.panes.eventsView == replicationView, i18n.ReplicationKeyLabel.In(m.common.Lang))
	return hints
}

// replicationHint returns the key that shows how far a replica has fallen behind its master.
func (m *eventsModel) replicationHint(k page.KeyMap) []key.Binding {
	if m.panes.eventsView == replicationView || !m.seen.hasDisconnectedReplica() {
		return nil
	}
	return []key.Binding{k.FooterHint(m.common.Lang, page.ToggleReplicationView, i18n.ReplicationKeyLabel.In(m.common.Lang))}
}

// takesArrows reports whether the arrows to the left and right belong to the events pane.
func (m *eventsModel) takesArrows() bool {
	return m.panes.focus == eventsPane && (m.panes.eventsView == eventList || m.panes.eventsView == slotMap || m.panes.eventsView == failoverLanes && m.failoverAxis.TimePerCell > 0)
}
