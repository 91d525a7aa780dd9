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

// eventsView is what the events pane shows. Each form has a key that opens and closes it.
type eventsView int

const (
	noEventsView eventsView = iota
	eventList
	failoverLanes
	beliefGrid      // which node believes what in a cluster
	slotMap         // has keys of its own
	replicationView // the flow of changes from masters to replicas
)

// toggleEventsView opens a form in the events pane, or closes it if it is visible. If the lesson has nothing to show in this form, it says why
// instead.
func (m *Model) toggleEventsView(f eventsView, possible bool, why string) {
	if !possible {
		m.setNotice(why)
		return
	}
	if m.eventsView == f && !m.projector && m.eventsViewVisible() {
		if m.eventsView = noEventsView; m.focus == eventsPane {
			m.setFocus(stepPane)
		}
		return
	}
	m.eventsView = f
	m.showPane(eventsPane)
	m.offsets[eventsPane] = atEnd
	if f == beliefGrid || f == slotMap || f == replicationView {
		m.offsets[eventsPane] = 0
	}
	m.SetSize()
}

// eventsViewVisible reports whether the events pane is on the screen. On most wide screens it shares its place with the console.
func (m *Model) eventsViewVisible() bool {
	return m.eventsView != noEventsView && (m.focus == eventsPane || m.consoleBesideEvents() || m.sideBySide() && m.focus != consolePane)
}

func (m *Model) eventsViewBody(w, h int) body {
	switch m.eventsView {
	case failoverLanes:
		return m.failoverBody(w, h)
	case beliefGrid:
		return scrolling(beliefs.Draw(m.view, m.common.Theme, m.common.Lang, w), h)
	case replicationView:
		return scrolling(flow.Draw(m.view, m.trace, m.common.Theme, m.common.Lang, w), h)
	case slotMap:
		return scrolling(m.slots.View(m.common.Theme, m.common.Lang), h)
	}
	return m.eventBody(w, h)
}

func (m *Model) eventsViewTitle() string {
	lang := m.common.Lang
	switch m.eventsView {
	case failoverLanes:
		return fmt.Sprintf("%s %d", i18n.Failovers.In(lang), m.failoverCount())
	case beliefGrid:
		return i18n.Beliefs.In(lang)
	case slotMap:
		return i18n.Slots.In(lang)
	case replicationView:
		return i18n.Flow.In(lang)
	}
	return fmt.Sprintf("%s %d", i18n.Events.In(lang), m.timeline.dropped+len(m.timeline.events))
}

// eventsViewHints returns the keys of the forms that currently have something to show.
func (m *Model) eventsViewHints() []key.Binding {
	var hints []key.Binding
	if m.focus == eventsPane && m.eventsView == eventList {
		hints = append(hints, map[bool]key.Binding{false: widget.Hint("→", i18n.ShowDetails.In(m.common.Lang)), true: widget.Hint("←", i18n.HideDetails.In(m.common.Lang))}[m.showDetails])
	}
	hints = append(hints, m.axisHints()...)
	add := func(a page.Action, f eventsView, matters bool, label string) {
		if m.eventsView == f && m.eventsViewVisible() {
			label = i18n.CloseView.In(m.common.Lang)
		}
		if matters {
			hints = append(hints, m.keys.Hint(m.common.Lang, a, label))
		}
	}
	add(page.ToggleEvents, eventList, m.eventsView == eventList, i18n.EventsHelp.In(m.common.Lang))
	add(page.ToggleLanes, failoverLanes, m.hasFailoverToShow(), i18n.LanesView.In(m.common.Lang))
	add(page.ToggleBeliefs, beliefGrid, m.inCluster() && (m.focus == eventsPane || beliefs.WorthShowing(m.view)), i18n.BeliefsView.In(m.common.Lang))
	add(page.ToggleFlow, replicationView, m.eventsView == replicationView, i18n.FlowView.In(m.common.Lang))
	return hints
}

// flowHint returns the key that shows how far a replica has fallen behind its master.
func (m *Model) flowHint() []key.Binding {
	if m.eventsView == replicationView || !m.hasDisconnectedReplica() {
		return nil
	}
	return []key.Binding{m.keys.Hint(m.common.Lang, page.ToggleFlow, i18n.FlowView.In(m.common.Lang))}
}

// hasReplicas reports whether any node of the lesson is a replica.
func (m *Model) hasReplicas() bool {
	follows := func(n lab.NodeSpec) bool { return n.Follows != "" }
	return slices.ContainsFunc(m.plan.Nodes, follows) || slices.ContainsFunc(m.view.Nodes, func(n lab.NodeView) bool { return n.MasterID != "" })
}

// hasDisconnectedReplica reports whether a replica has no link to its master although the master is up.
func (m *Model) hasDisconnectedReplica() bool {
	return slices.ContainsFunc(m.view.Nodes, func(n lab.NodeView) bool {
		return n.Role == lab.Replica && n.State == lab.StateUp && n.LinkStatus == "down" &&
			slices.ContainsFunc(m.view.Nodes, func(o lab.NodeView) bool { return o.ID == n.MasterID && o.State == lab.StateUp })
	})
}
