package lesson

import "redislab/tui/page"

// rect is the size of a pane including its frame.
type rect struct{ w, h int }

func (r rect) inner() (w, h int) { return max(0, r.w-4), max(0, r.h-2) }

// layout has the size of everything on the page. The stage is on top. On a wide screen the step and the checks stand below it, and below
// them the console or the events pane; a pane that is not shown has the size that it would get. Otherwise one pane fills the rest of the screen.
//
// The layout depends on the screen and the lesson's topology, and never on what happens in a step. Only a long step of
// a walkthrough takes rows from the console. Text that doesn't fit scrolls.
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
	maxTextWidth                = 100     // of the step's pane: longer lines are hard to read
	minPaneHeight               = 10      // of the console on a wide screen
	minConsoleHeight            = 7       // the same, below a long step
	minWideTextHeight           = 14      // of the step's pane on a wide screen
)

func (m *Model) layout() layout {
	w, h := m.common.Width, m.common.Height-headerHeight-footerHeight
	if m.panes.sideBySide() {
		return m.wideLayout(w, h)
	}
	return m.narrowLayout(w, h)
}

func (m *Model) narrowLayout(w, h int) layout {
	limit := (h + 1) / 2
	if !m.seen.hasAutoFailover() && !m.step.hasLoadProgram() { // there is no election to caption, and no program to show
		limit = h / 3
	}
	top := m.stage.heightWithin(w, limit)
	below := rect{w, h - top}
	return layout{topo: rect{w, top}, step: below, checks: below, console: below, events: below}
}

func (m *Model) wideLayout(w, h int) layout {
	small := m.narrowLayout(page.MinWidth, page.MinHeight-headerHeight-footerHeight).console.h // a larger screen never shows less
	top := m.stage.heightWithin(w, min(h*9/20, h-minWideTextHeight-min(small, minPaneHeight)))
	low := rect{w, max(small, (h-top)*2/5)}
	left, text := min(maxTextWidth, w*7/12), h-top-low.h
	if m.common.Walk != nil { // it has a section's summary to show too, and long commands
		left = max(left, page.MinWidth)
	}
	if m.common.Walk != nil && !m.panes.eventsViewVisible() {
		textWidth, rows := rect{left, text}.inner()
		borrowed := max(0, min(m.step.rowsToRead(textWidth)-rows, low.h-minConsoleHeight))
		text, low.h = text+borrowed, low.h-borrowed
	}
	if m.panes.consoleBesideEvents() {
		low.w = w / 2
	}
	return layout{
		wide: true, topo: rect{w, top}, step: rect{left, text}, checks: rect{w - left, text},
		console: low, events: rect{max(low.w, w-low.w), low.h},
	}
}

// rowsToRead returns how many rows show the step's text at once with its question, or with its commands.
func (m *stepModel) rowsToRead(w int) int {
	if m.run.session == nil {
		return 0
	}
	task := len(m.appendCommands(nil, "", m.run.session.Commands(), w))
	if m.current().Question != nil {
		task = max(task, len(m.questionLines(w)))
	}
	return len(m.introLines(w)) + len(m.proseLines(w)) + 1 + task
}
