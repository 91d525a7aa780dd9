package lesson

import (
	"fmt"
	"slices"

	"github.com/charmbracelet/bubbles/key"

	"redislab/lab"
	"redislab/tui/beliefs"
	"redislab/tui/flow"
	"redislab/tui/i18n"
	"redislab/tui/page"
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

// toggleEventsView opens a view in the events pane, or closes it if it is visible. If the lesson has nothing to show in this view, it says why
// instead.
func (m *Model) toggleEventsView(f eventsView, possible bool, why string) {
	if !possible {
		m.setNotice(why)
		return
	}
	if m.eventsView == f && !m.projectorMode && m.eventsViewVisible() {
		if m.eventsView = noEventsView; m.focus == eventsPane {
			m.setFocus(stepPane)
		}
		return
	}
	m.eventsView = f
	m.showPane(eventsPane)
	m.scrollOffsets[eventsPane] = offsetAtEnd
	if f == beliefGrid || f == slotMap || f == replicationView {
		m.scrollOffsets[eventsPane] = 0
	}
	m.SetSize()
}

// eventsViewVisible reports whether the events pane is on the screen. On most wide screens it shares its place with the console.
func (m *Model) eventsViewVisible() bool {
	return m.eventsView != noEventsView && (m.focus == eventsPane || m.consoleBesideEvents() || m.sideBySide() && m.focus != consolePane)
}

func (m *Model) eventsViewBody(w, h int) paneBody {
	switch m.eventsView {
	case failoverLanes:
		return m.failoverBody(w, h)
	case beliefGrid:
		return scrollableBody(beliefs.Draw(m.view, m.common.Theme, m.common.Lang, w), h)
	case replicationView:
		return scrollableBody(flow.Draw(m.view, m.traffic, m.common.Theme, m.common.Lang, w), h)
	case slotMap:
		return scrollableBody(m.slots.View(m.common.Theme, m.common.Lang), h)
	}
	return m.eventBody(w, h)
}

func (m *Model) eventsViewTitle() string {
	lang := m.common.Lang
	switch m.eventsView {
	case failoverLanes:
		return fmt.Sprintf("%s %d", i18n.FailoversTitle.In(lang), m.failoverCount())
	case beliefGrid:
		return i18n.BeliefsTitle.In(lang)
	case slotMap:
		return i18n.SlotsTitle.In(lang)
	case replicationView:
		return i18n.ReplicationTitle.In(lang)
	}
	return fmt.Sprintf("%s %d", i18n.EventsPaneTitle.In(lang), m.timeline.droppedCount+len(m.timeline.events))
}

// eventsViewHints returns the keys of the views that currently have something to show.
func (m *Model) eventsViewHints() []key.Binding {
	var hints []key.Binding
	if m.focus == eventsPane && m.eventsView == eventList {
		hints = append(hints, map[bool]key.Binding{false: widget.KeyHint("→", i18n.ShowDetails.In(m.common.Lang)), true: widget.KeyHint("←", i18n.HideDetails.In(m.common.Lang))}[m.showDetails])
	}
	hints = append(hints, m.axisHints()...)
	add := func(a page.Action, f eventsView, matters bool, label string) {
		if m.eventsView == f && m.eventsViewVisible() {
			label = i18n.CloseView.In(m.common.Lang)
		}
		if matters {
			hints = append(hints, m.keys.FooterHint(m.common.Lang, a, label))
		}
	}
	add(page.ToggleEvents, eventList, m.eventsView == eventList, i18n.EventsHelp.In(m.common.Lang))
	add(page.ToggleFailoverLanes, failoverLanes, m.hasFailoverToShow(), i18n.LanesKeyLabel.In(m.common.Lang))
	add(page.ToggleBeliefs, beliefGrid, m.inCluster() && (m.focus == eventsPane || beliefs.HasDisagreement(m.view)), i18n.BeliefsKeyLabel.In(m.common.Lang))
	add(page.ToggleReplicationView, replicationView, m.eventsView == replicationView, i18n.ReplicationKeyLabel.In(m.common.Lang))
	return hints
}

// replicationHint returns the key that shows how far a replica has fallen behind its master.
func (m *Model) replicationHint() []key.Binding {
	if m.eventsView == replicationView || !m.hasDisconnectedReplica() {
		return nil
	}
	return []key.Binding{m.keys.FooterHint(m.common.Lang, page.ToggleReplicationView, i18n.ReplicationKeyLabel.In(m.common.Lang))}
}

// hasReplicas reports whether any node of the lesson is a replica.
func (m *Model) hasReplicas() bool {
	follows := func(n lab.NodeSpec) bool { return n.Follows != "" }
	return slices.ContainsFunc(m.topologySpec.Nodes, follows) || slices.ContainsFunc(m.view.Nodes, func(n lab.NodeView) bool { return n.MasterID != "" })
}

// hasDisconnectedReplica reports whether a replica has no link to its master although the master is up.
func (m *Model) hasDisconnectedReplica() bool {
	return slices.ContainsFunc(m.view.Nodes, func(n lab.NodeView) bool {
		return n.Role == lab.Replica && n.State == lab.StateUp && n.LinkStatus == "down" &&
			slices.ContainsFunc(m.view.Nodes, func(o lab.NodeView) bool { return o.ID == n.MasterID && o.State == lab.StateUp })
	})
}
