package lesson

import "redislab/tui/page"

// pane is a part of the page that can have the focus.
type pane int

const (
	stepPane pane = iota
	checksPane
	consolePane
	eventsPane
	paneCount
)

// paneSet knows which panes are on the screen, which one has the focus, and how far each is scrolled.
type paneSet struct {
	common  *page.Common
	run     *labRun
	console focusable

	focus            pane
	scrollOffsets    [paneCount]int // the first line shown, or offsetAtEnd; the console scrolls itself
	eventsView       eventsView     // what the events pane shows
	consoleAutoShown bool           // the console is shown because the lab types there
	projectorMode    bool           // the view for a wall is on
	pager            *textPager     // covers all panes; nil if there is none
	switches         int            // counts how often a pane or the pager was brought to the front
}

// focusable is a line of input that accepts keys only while it has the focus.
type focusable interface {
	Focus()
	Blur()
	Empty() bool
}

func (s *paneSet) reset() {
	s.focus, s.pager = stepPane, nil
	s.scrollOffsets = [paneCount]int{eventsPane: offsetAtEnd}
}

func (s *paneSet) setProjector(on bool) { s.projectorMode = on }

func (s *paneSet) scrollTo(p pane, offset int) { s.scrollOffsets[p] = offset }

// keepEventsInPlace keeps the visible events in place when older ones were dropped, if the learner has scrolled back.
func (s *paneSet) keepEventsInPlace(dropped int) {
	if at := s.scrollOffsets[eventsPane]; at != offsetAtEnd {
		s.scrollTo(eventsPane, max(0, at-dropped))
	}
}

// watchConsole shows the console because the lab types there.
func (s *paneSet) watchConsole() {
	s.setFocus(consolePane)
	s.consoleAutoShown = true
}

// watchingConsole reports whether the console is only shown because the lab types there, and not because the learner opened
// it.
func (s *paneSet) watchingConsole() bool {
	return s.run.op == opRunStep && s.focus == consolePane && s.console.Empty() && !s.sideBySide() && s.consoleAutoShown
}

// switchToChecks switches from the typed lines to the checks, if the learner only watches.
func (s *paneSet) switchToChecks() {
	if s.watchingConsole() {
		s.setFocus(checksPane)
	}
}

// sideBySide reports whether several panes are visible.
func (s *paneSet) sideBySide() bool {
	return s.common.Width >= minWideWidth && s.common.Height >= minWideHeight
}

// consoleBesideEvents reports whether the console and the events pane stand side by side.
func (s *paneSet) consoleBesideEvents() bool {
	return s.sideBySide() && s.eventsView != noEventsView && s.common.Width >= 2*page.MinWidth
}

// visiblePaneCount returns how many panes there are. The last one exists only while it has a view.
func (s *paneSet) visiblePaneCount() pane {
	if s.eventsView == noEventsView {
		return eventsPane
	}
	return paneCount
}

func (s *paneSet) nextPane(by pane) {
	s.setFocus((s.focus + s.visiblePaneCount() + by) % s.visiblePaneCount())
}

func (s *paneSet) setFocus(p pane) {
	s.focus, s.consoleAutoShown = p, false
	s.switches++
	if p == consolePane {
		s.projectorMode = false // the learner wants to see what they type
		s.console.Focus()
	} else {
		s.console.Blur()
	}
}

// showPane brings a pane to the front on a narrow screen. On a wide screen all panes are visible, so it only moves the
// focus, and never away from the console.
func (s *paneSet) showPane(p pane) {
	if !s.sideBySide() || s.focus != consolePane {
		s.setFocus(p)
	}
}

// toggleEventsView opens a view in the events pane, or closes it if it is visible.
func (s *paneSet) toggleEventsView(f eventsView) {
	if s.eventsView == f && !s.projectorMode && s.eventsViewVisible() {
		if s.eventsView = noEventsView; s.focus == eventsPane {
			s.setFocus(stepPane)
		}
		return
	}
	s.eventsView = f
	s.switches++
	s.showPane(eventsPane)
	s.scrollTo(eventsPane, offsetAtEnd)
	if f == beliefGrid || f == slotMap || f == replicationView {
		s.scrollTo(eventsPane, 0)
	}
}

func (s *paneSet) restoreEventsView(v eventsView) { s.eventsView = v }

// eventsViewVisible reports whether the events pane is on the screen. On most wide screens it shares its place with the console.
func (s *paneSet) eventsViewVisible() bool {
	return s.eventsView != noEventsView && (s.focus == eventsPane || s.consoleBesideEvents() || s.sideBySide() && s.focus != consolePane)
}
