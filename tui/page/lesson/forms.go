package lesson

import (
	"fmt"
	"slices"

	"github.com/charmbracelet/bubbles/key"

	"redislab/lab"
	"redislab/tui/beliefs"
	"redislab/tui/flow"
	"redislab/tui/page"
	"redislab/tui/widget"
)

// form is what the events pane shows. Each form has a key that opens and closes it.
type form int

const (
	noForm form = iota
	eventList
	failoverLanes
	beliefGrid // which node believes what in a cluster
	slotMap    // has keys of its own
	streams    // the flow of changes from masters to replicas
)

// toggle opens a form in the events pane, or closes it if it is visible. If the lesson has nothing to show in this form, it says why
// instead.
func (m *Model) toggle(f form, possible bool, why string) {
	if !possible {
		m.say(why)
		return
	}
	if m.form == f && !m.large && m.formVisible() {
		if m.form = noForm; m.focus == eventsPane {
			m.setFocus(stepPane)
		}
		return
	}
	m.form = f
	m.show(eventsPane)
	m.offsets[eventsPane] = atEnd
	if f == beliefGrid || f == slotMap || f == streams {
		m.offsets[eventsPane] = 0
	}
	m.SetSize()
}

// formVisible reports whether the events pane is on the screen. On most wide screens it shares its place with the console.
func (m *Model) formVisible() bool {
	return m.form != noForm && (m.focus == eventsPane || m.bothBelow() || m.sideBySide() && m.focus != consolePane)
}

func (m *Model) formBody(w, h int) body {
	switch m.form {
	case failoverLanes:
		return m.failoverBody(w, h)
	case beliefGrid:
		return scrolling(beliefs.Draw(m.view, m.common.Theme, m.common.S, w), h)
	case streams:
		return scrolling(flow.Draw(m.view, m.trace, m.common.Theme, m.common.S, w), h)
	case slotMap:
		return scrolling(m.slots.View(m.common.Theme, m.common.S), h)
	}
	return m.eventBody(w, h)
}

func (m *Model) formTitle() string {
	s := m.common.S
	switch m.form {
	case failoverLanes:
		return fmt.Sprintf("%s %d", s.Failovers, m.failoverCount())
	case beliefGrid:
		return s.Beliefs
	case slotMap:
		return s.Slots
	case streams:
		return s.Flow
	}
	return fmt.Sprintf("%s %d", s.Events, m.timeline.gone+len(m.timeline.events))
}

// formHints returns the keys of the forms that currently have something to show.
func (m *Model) formHints() []key.Binding {
	var hints []key.Binding
	if m.focus == eventsPane && m.form == eventList {
		hints = append(hints, map[bool]key.Binding{false: widget.Hint("→", m.common.S.InFull), true: widget.Hint("←", m.common.S.InShort)}[m.inFull])
	}
	hints = append(hints, m.axisHints()...)
	add := func(a page.Action, f form, matters bool, label string) {
		if m.form == f && m.formVisible() {
			label = m.common.S.ListView
		}
		if matters {
			hints = append(hints, m.keys.Hint(m.common.S, a, label))
		}
	}
	add(page.ToggleEvents, eventList, m.form == eventList, m.common.S.EventsHelp)
	add(page.ToggleLanes, failoverLanes, m.lanesMatter(), m.common.S.LanesView)
	add(page.ToggleBeliefs, beliefGrid, m.inCluster() && (m.focus == eventsPane || beliefs.Matter(m.view)), m.common.S.BeliefsView)
	add(page.ToggleFlow, streams, m.form == streams, m.common.S.FlowView)
	return hints
}

// flowHint returns the key that shows how far a replica has fallen behind its master.
func (m *Model) flowHint() []key.Binding {
	if m.form == streams || !m.leftBehind() {
		return nil
	}
	return []key.Binding{m.keys.Hint(m.common.S, page.ToggleFlow, m.common.S.FlowView)}
}

// replicates reports whether any node of the lesson is a replica.
func (m *Model) replicates() bool {
	follows := func(n lab.NodeSpec) bool { return n.Follows != "" }
	return slices.ContainsFunc(m.plan.Nodes, follows) || slices.ContainsFunc(m.view.Nodes, func(n lab.NodeView) bool { return n.MasterID != "" })
}

// leftBehind reports whether a replica has no link to its master although the master is up.
func (m *Model) leftBehind() bool {
	return slices.ContainsFunc(m.view.Nodes, func(n lab.NodeView) bool {
		return n.Role == lab.Replica && n.State == lab.StateUp && n.LinkStatus == "down" &&
			slices.ContainsFunc(m.view.Nodes, func(o lab.NodeView) bool { return o.ID == n.MasterID && o.State == lab.StateUp })
	})
}
