package lesson

import (
	"slices"

	"redislab/tui/lanes"
	"redislab/tui/page"
)

// rect is the size of a pane including its frame.
type rect struct{ w, h int }

func (r rect) inner() (w, h int) { return max(0, r.w-4), max(0, r.h-2) }

// layout has the size of everything on the page. The stage is on top. On a wide screen the step and the checks stand below it, and below
// them the console or the events pane; a pane that is not shown has the size that it would get. Otherwise one pane fills the rest of the screen.
//
// Room goes to what is being read: the stage folds if the step's text needs its lines, unless something is happening on it.
type layout struct {
	wide                          bool
	topo                          rect
	step, checks, console, events rect
}

// paneSize returns the size of a pane.
func (l layout) paneSize(p pane) rect {
	return [paneCount]rect{stepPane: l.step, checksPane: l.checks, consolePane: l.console, eventsPane: l.events}[p]
}

const (
	headerHeight = 1 // header
	footerHeight = 2 // status, footer
)

const (
	minWideWidth, minWideHeight = 120, 40 // from this size on, several panes are visible
	maxTextWidth                = 100     // of the step's pane at most: longer lines are hard to read
	minChecksWidth              = 40      // at least
	minFocusedHeight            = 9       // height of a pane that has the focus
	minUnfocusedHeight          = 4       // height of one that hasn't
)

func (m *Model) layout() layout {
	if m.panes.sideBySide() {
		return m.wideLayout(m.common.Width, m.common.Height-headerHeight-footerHeight)
	}
	return m.narrowLayout(m.common.Width, m.common.Height-headerHeight-footerHeight)
}

func (m *Model) narrowLayout(w, h int) layout {
	heights := m.stage.heights(w)
	top := largestFitting(heights, min(h*3/5, max(12, h-13)))
	with := func(need int) rect {
		return rect{w, h - min(top, largestFitting(heights, max(h-need, slices.Min(heights))))}
	}
	l := layout{step: with(0), checks: with(0), console: with(0), events: with(h * 2 / 3)}
	if !m.stageIsActive() {
		l.step = with(m.step.textHeight(w))
		if all := m.step.textHeight(w) + len(m.step.introLines(w-4)); h-all >= min(top, m.stage.minHeight()) && !m.step.isShownStepPassed() && !m.step.ex.Shown {
			l.step = with(all)
		}
	}
	if m.panes.focus == checksPane && (m.step.ex.Free || !m.stageIsActive()) {
		l.checks = with(len(m.checksPaneLines(w-4)) + 2)
	}
	l.topo = rect{w, h - l.paneSize(m.panes.focus).h}
	return l
}

func (m *Model) wideLayout(w, h int) layout {
	heights, left := m.stage.heights(w), min(maxTextWidth, w-minChecksWidth)
	text, below := max(minFocusedHeight, m.step.textHeight(left), min(len(m.checksPaneLines(w-left-4))+2, h*2/5)), minUnfocusedHeight
	small := m.narrowLayout(page.MinWidth, page.MinHeight-headerHeight-footerHeight) // a larger screen never shows less
	switch {
	case m.panes.focus == consolePane:
		below = small.console.h
	case m.panes.focus == eventsPane:
		below = small.events.h
	case m.panes.eventsView != noEventsView:
		below = minFocusedHeight
	}
	top := largestFitting(heights, min(h*9/20, h-below-minFocusedHeight+2))
	if !m.stageIsActive() {
		top = min(top, largestFitting(heights, max(h-below-text-len(m.step.introLines(left-4)), small.topo.h)))
	}
	extra := 0 // lines that are useful, but not worth a smaller stage
	for _, more := range []int{len(m.step.introLines(left - 4)), len(m.step.optionalCommands(left - 4))} {
		if all := m.step.textHeight(left) + extra + more; all <= h-top-below {
			text, extra = max(text, all), extra+more
		}
	}
	text = max(minUnfocusedHeight, min(text, h-top-below))
	low := rect{w, h - top - text}
	if m.panes.consoleBesideEvents() {
		low.w = w / 2
	}
	return layout{
		wide: true, topo: rect{w, top}, step: rect{left, text}, checks: rect{w - left, text},
		console: low, events: rect{max(low.w, w-low.w), low.h},
	}
}

// largestFitting returns the first of the stage's heights that is at most limit, or else limit.
func largestFitting(heights []int, limit int) int {
	if i := slices.IndexFunc(heights, func(h int) bool { return h <= limit }); i >= 0 {
		return heights[i]
	}
	return limit
}

// stageIsActive reports whether the learner watches the stage.
func (m *Model) stageIsActive() bool {
	switch {
	case m.stage.replay.showsFrame || m.step.ex.Free || m.run.op == opRunStep || m.run.op == opSolve:
		return true
	case m.step.phase == phasePredicting || m.step.isPassed():
		return false
	}
	_, counts := lanes.PendingElection(m.seen.view)
	return counts || m.seen.isResharding() && m.step.phase != phaseReady && m.panes.focus != stepPane
}

// textIsCut reports whether the step's pane has the focus and more to show.
func (m *Model) textIsCut() bool {
	return m.panes.focus == stepPane && !m.stageIsActive() && m.hasTextBelow()
}
