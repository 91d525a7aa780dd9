package lesson

import (
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// panelView is what the panel shows. Its value is the action that opens and closes it.
type panelView page.Action

const (
	noPanel         = panelView(page.NoAction)
	eventList       = panelView(page.ToggleEvents)
	failoverLanes   = panelView(page.ToggleFailoverLanes)
	beliefGrid      = panelView(page.ToggleBeliefs)         // which node believes what in a cluster
	slotMap         = panelView(page.ToggleSlots)           // has keys of its own
	replicationView = panelView(page.ToggleReplicationView) // the flow of changes from masters to replicas
	causeList       = panelView(page.ToggleCauses)
	programFigures  = panelView(page.ToggleProgram)
)

// projectorState says whether the view for a wall is on.
type projectorState int

const (
	projectorOff projectorState = iota
	projectorOn
	projectorPaused // for reading, until the lab acts again
)

// panelState is what the learner has asked to see besides the diagram and the transcript.
type panelState struct {
	common *page.Common

	view       panelView
	offset     int  // the first line shown, or offsetAtEnd
	mapHasKeys bool // keys go to the slot map instead of the prompt
	projector  projectorState
	pager      *textPager // covers the page; nil if there is none
}

// toggle opens a view, or closes it if it is on the screen.
func (s *panelState) toggle(v panelView) {
	if s.view == v && s.projector != projectorOn {
		s.close()
		return
	}
	s.view, s.offset, s.mapHasKeys, s.projector = v, 0, v == slotMap, projectorOff
	if v == eventList || v == failoverLanes {
		s.offset = offsetAtEnd
	}
}

func (s *panelState) close() { s.view, s.mapHasKeys = noPanel, false }

func (s *panelState) toggleProjector() {
	s.close()
	if s.projector == projectorOn {
		s.projector = projectorOff
	} else {
		s.projector = projectorOn
	}
}

func (s *panelState) resumeProjector() {
	if s.projector == projectorPaused {
		s.projector = projectorOn
	}
}

// keepEventsInPlace keeps the visible events in place when older ones were dropped, if the learner has scrolled back.
func (s *panelState) keepEventsInPlace(dropped int) {
	if s.view == eventList && s.offset != offsetAtEnd {
		s.offset = max(0, s.offset-dropped)
	}
}

// offsetAtEnd is an offset that shows the last lines, even when more arrive; or the last item from its beginning.
const offsetAtEnd = -1

// panelBody is the content of the panel, which scrolls.
type panelBody struct {
	lineCount     int
	lineAt        func(i int) string // returns one line; only the visible ones are drawn
	visibleRows   int
	lastItemLines int // the length of the last item, such as a table; 0 if the last lines are all alike
}

func scrollableBody(lines []string, rows int) panelBody {
	return panelBody{lineCount: len(lines), lineAt: func(i int) string { return lines[i] }, visibleRows: max(0, rows)}
}

// firstVisible returns the index of the first visible line for a scroll offset.
func (b panelBody) firstVisible(offset int) int {
	last := max(0, b.lineCount-b.visibleRows)
	switch {
	case offset == offsetAtEnd && b.lastItemLines > 0:
		return min(last, b.lineCount-b.lastItemLines)
	case offset == offsetAtEnd:
		return last
	}
	return min(max(0, offset), last)
}

// visibleLines returns the visible lines, and a note that says in which direction there are more.
func (b panelBody) visibleLines(offset int) (lines []string, note string) {
	from := b.firstVisible(offset)
	to := min(b.lineCount, from+b.visibleRows)
	for i := from; i < to; i++ {
		lines = append(lines, b.lineAt(i))
	}
	if from > 0 && b.visibleRows > 0 {
		note = "▲"
	}
	if to < b.lineCount && b.visibleRows > 0 {
		note += "▼"
	}
	return lines, note
}

// panelContent returns the panel's title and content at its present size.
func (m *Model) panelContent() (title string, body panelBody) {
	w, h := m.layout().panel.inner()
	if m.panel.view == noPanel || m.panel.view == programFigures {
		lines := m.program.View(w)
		if m.step.Lesson().Free {
			lines = append(lines, m.program.latestEvents(w, h-len(lines))...)
		}
		return i18n.ProgramPaneTitle.In(m.common.Lang), scrollableBody(lines, h)
	}
	if m.panel.view == causeList && !m.mayTellCauses() {
		return m.events.title(), scrollableBody(widget.WrapLines(i18n.CausesWithheld.In(m.common.Lang), w), h)
	}
	return m.events.title(), m.events.View(w, h)
}

// scrollPanel scrolls the panel by n lines.
func (m *Model) scrollPanel(n int) {
	_, b := m.panelContent()
	m.panel.offset = b.firstVisible(max(0, b.firstVisible(m.panel.offset)+n))
	if m.panel.offset == b.firstVisible(offsetAtEnd) { // it follows what comes next
		m.panel.offset = offsetAtEnd
	}
}

// handlePanelKey handles a key of the open panel, at an empty prompt. It reports whether the key was one.
func (m *Model) handlePanelKey(key string) bool {
	l := m.layout()
	w, h := l.panel.inner()
	switch {
	case m.panel.view == noPanel || m.panel.view == slotMap:
		return false
	case key == "up":
		m.scrollPanel(-1)
	case key == "down":
		m.scrollPanel(1)
	case key == "pgup" && !l.isBeside:
		m.scrollPanel(1 - h)
	case key == "pgdown" && !l.isBeside:
		m.scrollPanel(h - 1)
	case m.panel.view == eventList && (key == "right" || key == "left"):
		m.events.showDetails, m.panel.offset = key == "right", offsetAtEnd
	default:
		return m.events.handleAxisKey(key, w)
	}
	return true
}
