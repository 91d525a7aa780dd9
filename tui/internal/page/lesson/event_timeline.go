package lesson

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// These limit the memory of a long session.
const (
	maxEvents            = 1000
	maxOldFailoverEvents = 10_000 // enough for about 200 failovers
)

// timeline holds the latest events.
type timeline struct {
	events            []view.Event
	droppedCount      int          // number of older events that were dropped
	oldFailoverEvents []view.Event // those of them that failovers are read from
}

// add appends an event and reports whether it was new. Each view comes with all events so far.
func (t *timeline) add(e view.Event) bool {
	if n := len(t.events); n > 0 && e.Seq <= t.events[n-1].Seq {
		return false
	}
	t.events = append(t.events, e)
	return true
}

// trim drops the oldest events and returns how many.
func (t *timeline) trim() int {
	n := max(0, len(t.events)-maxEvents)
	for _, e := range t.events[:n] {
		if !strings.HasPrefix(e.Kind, "repl.") && e.Kind != event.ClusterSlots && e.Kind != event.ClusterOpen { // these come by the thousand
			t.oldFailoverEvents = append(t.oldFailoverEvents, e)
		}
	}
	t.oldFailoverEvents = t.oldFailoverEvents[max(0, len(t.oldFailoverEvents)-maxOldFailoverEvents):]
	t.events = t.events[n:]
	t.droppedCount += n
	return n
}

// eventBody returns the list of events, normally one line each.
func (m *eventsModel) eventBody(w, h int) panelBody {
	events := m.seen.timeline.events
	if len(events) == 0 {
		return scrollableBody([]string{m.common.Theme.Faint.Render(i18n.NoEvents.In(m.common.Lang))}, h)
	}
	node := 3
	for _, n := range m.seen.view.Nodes {
		node = max(node, widget.Width(n.ID))
	}
	if m.showDetails {
		var lines []string
		for _, e := range events {
			lines = append(lines, m.eventDetails(e, node, w)...)
		}
		return scrollableBody(lines, h)
	}
	lineAt := func(i int) string { return widget.Truncate(m.eventLine(events[i], node), w) }
	return panelBody{lineCount: len(events), visibleRows: h, lineAt: lineAt}
}

// eventDetails returns an event with all its fields, on as many lines as it needs.
func (m *eventsModel) eventDetails(e view.Event, node, w int) []string {
	line := m.eventLine(e, node)
	lines, more := widget.WrapLines(line, w), maps.Clone(e.Fields)
	maps.DeleteFunc(more, func(_, value string) bool { return value == "" || strings.Contains(line, value) })
	if len(more) == 0 {
		return lines
	}
	return append(lines, widget.Indent("    ", widget.WrapStyled(m.common.Theme.Faint, m.seen.replaceRunIDs(formatFields(more)), max(1, w-4)))...)
}

func (m *eventsModel) eventLine(e view.Event, node int) string {
	t := m.common.Theme
	at := fmt.Sprintf("%+8.3fs", e.At.Sub(m.seen.startTime).Seconds())
	kind, text := e.Kind, e.In(m.common.Lang)
	if text == "" {
		text = formatFields(e.Fields)
	}
	for _, said := range []string{e.Node, e.Kind} { // the line already begins with both
		if rest, ok := strings.CutPrefix(text+" ", said+" "); ok && said != "" && !strings.HasPrefix(rest, "的") { // a possessive needs its noun
			text = strings.TrimSpace(rest)
		}
	}
	if e.Kind == view.EventSentinel { // the event's own name says more than its kind
		kind, text = e.Fields["name"], m.seen.replaceRunIDs(e.Fields["payload"])
	}
	return t.Faint.Render(at) + " " + widget.FitWidth(e.Node, min(node, 14)) + " " + t.Accent.Render(kind) + " " + oneLine(text)
}

func formatFields(f map[string]string) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(f)) {
		parts = append(parts, name+"="+f[name])
	}
	return strings.Join(parts, " ")
}
