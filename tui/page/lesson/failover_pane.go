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
	if len(m.timeline.oldFailoverEvents) > 0 {
		events = slices.Concat(m.timeline.oldFailoverEvents, events)
	}
	all := lab.Elections(events)
	for _, k := range m.view.Watched() {
		all = append(all, lab.Failovers(events, k.Name)...)
	}
	slices.SortStableFunc(all, func(a, b lab.Failover) int { return failoverStart(a).Compare(failoverStart(b)) })
	return all
}

func failoverStart(f lab.Failover) time.Time {
	if len(f.Stages) == 0 {
		return time.Time{}
	}
	return f.Stages[0].At
}

// failoverCount returns how many failovers took place. One that is under way or came to nothing is listed, but does not count.
func (m *Model) failoverCount() int {
	return len(slices.DeleteFunc(m.failovers(), func(f lab.Failover) bool { return !f.Replaced() }))
}

// electionStalledAfter is how long an election may make no progress before the page says why.
const electionStalledAfter = 3 * time.Second

// switchToFailover shows the lanes when a master is down and its failover has stalled, because they say why. It does not interrupt a
// learner who types, chooses or answers, and it does not replace another view of the pane. The first view never counts. In a challenge, the learner
// finds out why nothing happens.
func (m *Model) switchToFailover(first bool) {
	d := m.replay
	stalled := m.masterFailing() && !d.showsFrame && len(d.frames) > 0 && !d.latest.HasPromoted() && m.view.At.Sub(d.frames[len(d.frames)-1].view.At) > electionStalledAfter
	begins := stalled && !m.switchedToFailover && !first
	m.switchedToFailover = stalled || m.switchedToFailover && m.masterFailing()
	if !begins || m.ex.Challenge || m.focus == consolePane && !m.watchingConsole() || len(m.menus) > 0 || m.phase == phasePredicting || m.readingStep != m.stepIndex {
		return
	}
	if m.eventsView == noEventsView || m.eventsView == failoverLanes && !m.eventsViewVisible() {
		m.toggleEventsView(failoverLanes, true, "")
	}
}

// failoverBody draws the lanes of the failovers. If a failover is missing, it says why.
func (m *Model) failoverBody(w, h int) paneBody {
	t, lang := m.common.Theme, m.common.Lang
	all := m.failovers()
	lines := lanes.Draw(all, m.view, t, lang, w)
	if m.failoverAxis.TimePerCell > 0 && len(all) > 0 {
		lines = lanes.DrawAxis(all[len(all)-1], m.failoverAxis, m.view, t, lang, w)
	}
	if why := lanes.ExplainNoFailover(m.view, t, lang, w); len(why) > 0 {
		if len(lines) > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, why...)
	}
	if len(lines) == 0 {
		lines = []string{t.Faint.Render(widget.Truncate(i18n.NoFailoverYet.In(m.common.Lang), w))}
	}
	return scrollableBody(lines, h)
}

// handleAxisKey handles the keys that show the latest failover to scale, zoom and scroll.
func (m *Model) handleAxisKey(pressed string) bool {
	all := m.failovers()
	if m.eventsView != failoverLanes || m.focus != eventsPane || len(all) == 0 {
		return false
	}
	last := all[len(all)-1]
	w, _ := m.layout().events.inner()
	switch {
	case pressed == "+" || pressed == "=":
		m.failoverAxis = m.failoverAxis.ZoomIn(last, m.view, w)
	case m.failoverAxis.TimePerCell == 0:
		return false
	case pressed == "-":
		m.failoverAxis = m.failoverAxis.ZoomOut(last, m.view, w)
	case pressed == "left":
		m.failoverAxis = m.failoverAxis.Scroll(-10)
	case pressed == "right":
		m.failoverAxis = m.failoverAxis.Scroll(10)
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
	case m.failoverAxis.TimePerCell == 0:
		return []key.Binding{widget.KeyHint("+", i18n.LaneToScale.In(lang))}
	}
	return []key.Binding{widget.KeyHint("+ -", i18n.LaneZoom.In(lang)), widget.KeyHint("←→", i18n.LaneScrollLabel.In(lang))}
}

// runIDPattern matches a run ID, which Redis gives itself. Nobody can tell two of them apart.
var runIDPattern = regexp.MustCompile(`\b([0-9a-f]{8})[0-9a-f]{32}\b`)

// replaceRunIDs replaces the run IDs of sentinels with their names, and shortens unknown ones.
func (m *Model) replaceRunIDs(payload string) string {
	return runIDPattern.ReplaceAllString(m.view.WithNames(payload), "$1…")
}
