package lesson

import (
	"regexp"
	"slices"
	"time"

	"github.com/charmbracelet/bubbles/key"

	"redislab/lab"
	"redislab/tui/i18n"
	"redislab/tui/lanes"
	"redislab/tui/widget"
)

// hasFailoverToShow reports whether the lanes have something to show: a failover, or a failed master without one.
func (m *Model) hasFailoverToShow() bool {
	return m.hasAutoFailover() && (m.masterFailing() || m.focus == eventsPane || len(m.failovers()) > 0)
}

// masterFailing reports whether a master is lost or suspected.
func (m *Model) masterFailing() bool { return len(m.view.Suspects()) > 0 }

// failovers returns the failovers in the events, of all watched masters and of the cluster, in order of time.
func (m *Model) failovers() []lab.Failover {
	events := m.timeline.events
	if len(m.timeline.older) > 0 {
		events = slices.Concat(m.timeline.older, events)
	}
	all := lab.Elections(events)
	for _, k := range m.view.Watched() {
		all = append(all, lab.Failovers(events, k.Name)...)
	}
	slices.SortStableFunc(all, func(a, b lab.Failover) int { return began(a).Compare(began(b)) })
	return all
}

func began(f lab.Failover) time.Time {
	if len(f.Stages) == 0 {
		return time.Time{}
	}
	return f.Stages[0].At
}

// failoverCount returns how many failovers took place. One that is under way or came to nothing is listed, but does not count.
func (m *Model) failoverCount() int {
	return len(slices.DeleteFunc(m.failovers(), func(f lab.Failover) bool { return !f.Replaced() }))
}

// stalledAfter is how long an election may make no progress before the page says why.
const stalledAfter = 3 * time.Second

// switchToFailover shows the lanes when a master is down and its failover has stalled, because they say why. It does not interrupt a
// learner who types, chooses or answers, and it does not replace another form. The first view never counts. In a challenge, the learner
// finds out why nothing happens.
func (m *Model) switchToFailover(first bool) {
	d := m.director
	stalled := m.masterFailing() && !d.held && len(d.frames) > 0 && !d.now.Promoted() && m.view.At.Sub(d.frames[len(d.frames)-1].view.At) > stalledAfter
	begins := stalled && !m.switchedToFailover && !first
	m.switchedToFailover = stalled || m.switchedToFailover && m.masterFailing()
	if !begins || m.ex.Challenge || m.focus == consolePane && !m.watchingConsole() || len(m.menus) > 0 || m.phase == predicting || m.readingStep != m.at {
		return
	}
	if m.eventsView == noEventsView || m.eventsView == failoverLanes && !m.eventsViewVisible() {
		m.toggleEventsView(failoverLanes, true, "")
	}
}

// failoverBody draws the lanes of the failovers. If a failover is missing, it says why.
func (m *Model) failoverBody(w, h int) body {
	t, lang := m.common.Theme, m.common.Lang
	all := m.failovers()
	lines := lanes.Draw(all, m.view, t, lang, w)
	if m.axis.Cell > 0 && len(all) > 0 {
		lines = lanes.DrawAxis(all[len(all)-1], m.axis, m.view, t, lang, w)
	}
	if why := lanes.Why(m.view, t, lang, w); len(why) > 0 {
		if len(lines) > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, why...)
	}
	if len(lines) == 0 {
		lines = []string{t.Faint.Render(widget.Cut(i18n.NoFailovers.In(m.common.Lang), w))}
	}
	return scrolling(lines, h)
}

// axisKey handles the keys that show the latest failover to scale, zoom and scroll.
func (m *Model) axisKey(pressed string) bool {
	all := m.failovers()
	if m.eventsView != failoverLanes || m.focus != eventsPane || len(all) == 0 {
		return false
	}
	last := all[len(all)-1]
	w, _ := m.layout().events.inner()
	switch {
	case pressed == "+" || pressed == "=":
		m.axis = m.axis.Closer(last, m.view, w)
	case m.axis.Cell == 0:
		return false
	case pressed == "-":
		m.axis = m.axis.Wider(last, m.view, w)
	case pressed == "left":
		m.axis = m.axis.Move(-10)
	case pressed == "right":
		m.axis = m.axis.Move(10)
	default:
		return false
	}
	return true
}

// axisHints returns the hints for these keys.
func (m *Model) axisHints() []key.Binding {
	lang := m.common.Lang
	switch {
	case m.eventsView != failoverLanes || m.focus != eventsPane || len(m.failovers()) == 0:
		return nil
	case m.axis.Cell == 0:
		return []key.Binding{widget.Hint("+", i18n.LaneToScale.In(lang))}
	}
	return []key.Binding{widget.Hint("+ -", i18n.LaneZoom.In(lang)), widget.Hint("←→", i18n.LaneMove.In(lang))}
}

// runID matches a run ID, which Redis gives itself. Nobody can tell two of them apart.
var runID = regexp.MustCompile(`\b([0-9a-f]{8})[0-9a-f]{32}\b`)

// replaceRunIDs replaces the run IDs of sentinels with their names, and shortens unknown ones.
func (m *Model) replaceRunIDs(payload string) string {
	return runID.ReplaceAllString(m.view.WithNames(payload), "$1…")
}
