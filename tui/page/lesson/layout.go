package lesson

import (
	"slices"

	"redislab/lab"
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

// sideBySide reports whether several panes are visible.
func (m *Model) sideBySide() bool {
	return m.common.Width >= minWideWidth && m.common.Height >= minWideHeight
}

// consoleBesideEvents reports whether the console and the events pane stand side by side.
func (m *Model) consoleBesideEvents() bool {
	return m.sideBySide() && m.eventsView != noEventsView && m.common.Width >= 2*page.MinWidth
}

func (m *Model) layout() layout {
	if m.sideBySide() {
		return m.wideLayout(m.common.Width, m.common.Height-headerHeight-footerHeight)
	}
	return m.narrowLayout(m.common.Width, m.common.Height-headerHeight-footerHeight)
}

func (m *Model) stageHeights(w int) []int {
	return m.stage.LayoutHeights(m.currentScene(), m.common.Theme, m.common.Lang, stageWidth(w))
}

// minStageHeight returns how many lines the stage keeps beside a lesson's introduction. A cluster says little without its boxes.
func (m *Model) minStageHeight() int { return map[bool]int{false: 2, true: 8}[m.inCluster()] }

func (m *Model) narrowLayout(w, h int) layout {
	heights := m.stageHeights(w)
	top := largestFitting(heights, min(h*3/5, max(12, h-13)))
	with := func(need int) rect {
		return rect{w, h - min(top, largestFitting(heights, max(h-need, slices.Min(heights))))}
	}
	l := layout{step: with(0), checks: with(0), console: with(0), events: with(h * 2 / 3)}
	if !m.stageIsActive() {
		l.step = with(m.textHeight(w))
		if all := m.textHeight(w) + len(m.introLines(w-4)); h-all >= min(top, m.minStageHeight()) && !m.isShownStepPassed() && !m.ex.Shown {
			l.step = with(all)
		}
	}
	if m.focus == checksPane && (m.ex.Free || !m.stageIsActive()) {
		l.checks = with(len(m.checkLines(w-4)) + 2)
	}
	l.topo = rect{w, h - l.paneSize(m.focus).h}
	return l
}

func (m *Model) wideLayout(w, h int) layout {
	heights, left := m.stageHeights(w), min(maxTextWidth, w-minChecksWidth)
	text, below := max(minFocusedHeight, m.textHeight(left), min(len(m.checkLines(w-left-4))+2, h*2/5)), minUnfocusedHeight
	small := m.narrowLayout(page.MinWidth, page.MinHeight-headerHeight-footerHeight) // a larger screen never shows less
	switch {
	case m.focus == consolePane:
		below = small.console.h
	case m.focus == eventsPane:
		below = small.events.h
	case m.eventsView != noEventsView:
		below = minFocusedHeight
	}
	top := largestFitting(heights, min(h*9/20, h-below-minFocusedHeight+2))
	if !m.stageIsActive() {
		top = min(top, largestFitting(heights, max(h-below-text-len(m.introLines(left-4)), small.topo.h)))
	}
	extra := 0 // lines that are useful, but not worth a smaller stage
	for _, more := range []int{len(m.introLines(left - 4)), len(m.optionalCommands(left - 4))} {
		if all := m.textHeight(left) + extra + more; all <= h-top-below {
			text, extra = max(text, all), extra+more
		}
	}
	text = max(minUnfocusedHeight, min(text, h-top-below))
	low := rect{w, h - top - text}
	if m.consoleBesideEvents() {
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
	case m.replay.showsFrame || m.ex.Free || m.op == opRunStep || m.op == opSolve:
		return true
	case m.phase == phasePredicting || m.phase == phasePassed || m.phase == phaseFinished:
		return false
	}
	_, counts := lanes.PendingElection(m.view)
	return counts || m.stage.IsResharding(m.view) && m.phase != phaseReady && m.focus != stepPane
}

// textHeight returns the height with which the step's pane of a width shows what must be read now.
func (m *Model) textHeight(width int) int {
	w, _ := rect{width, 0}.inner()
	if m.session == nil || m.awaitsFault() || m.phase == phaseStartFailed {
		return 0
	}
	prose, task := m.proseLines(w), m.taskLines(w)
	switch {
	case len(task) == 0:
		return len(prose) + 2
	case m.isShownStepPassed() && !m.sideBySide(): // the text has been read
		return len(task) + 2
	}
	return len(prose) + 1 + len(task) + 2
}

// isShownStepPassed reports whether the step that is shown is passed.
func (m *Model) isShownStepPassed() bool {
	return m.readingStep == m.stepIndex && (m.phase == phasePassed || m.phase == phaseFinished)
}

// textIsCut reports whether the step's pane has the focus and more to show.
func (m *Model) textIsCut() bool {
	return m.focus == stepPane && !m.stageIsActive() && m.hasTextBelow()
}

// hasSentinels reports whether the lesson has sentinels.
func (m *Model) hasSentinels() bool {
	return slices.ContainsFunc(m.topologySpec.Nodes, func(n lab.NodeSpec) bool { return n.Sentinel })
}

// inCluster reports whether the lesson has a cluster.
func (m *Model) inCluster() bool {
	return slices.ContainsFunc(m.topologySpec.Nodes, func(n lab.NodeSpec) bool { return n.Cluster })
}

// hasAutoFailover reports whether sentinels or the cluster replace a failed master.
func (m *Model) hasAutoFailover() bool { return m.hasSentinels() || m.inCluster() }
