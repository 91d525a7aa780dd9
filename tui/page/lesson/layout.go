package lesson

import (
	"slices"

	"redislab/lab"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/topo"
)

// rect is the size of a pane including its frame.
type rect struct{ w, h int }

func (r rect) inner() (w, h int) { return max(0, r.w-4), max(0, r.h-2) }

// layout has the size of everything on the page. It depends only on the terminal's size, the lesson, which form the events pane has
// and which pane has the focus, so that nothing jumps while the lesson runs. Only a playground's figures and focused checks grow with their
// content.
type layout struct {
	wide                          bool
	topo                          rect // has a frame only when wide
	step, checks, console, events rect
}

// of returns the size of a pane.
func (l layout) of(p pane) rect {
	return [paneCount]rect{stepPane: l.step, checksPane: l.checks, consolePane: l.console, eventsPane: l.events}[p]
}

const (
	chromeTop    = 1 // header
	chromeBottom = 2 // status, footer
)

// Panes stand side by side only where each shows at least as much as it does alone on the smallest screen.
const (
	leastLeft     = 40            // enough for a step's text, because the column is high
	leastRight    = page.MinWidth // pictures and tables
	leastHeight   = 40
	enoughFocused = 16 // height with which a focused pane shows that much
	leastPane     = 5  // height of a pane beside a focused one
)

// sideBySide reports whether panes stand side by side. Otherwise one pane fills the screen below the topology.
func (m *Model) sideBySide() bool {
	return m.common.Width >= leastLeft+leastRight && m.common.Height >= leastHeight
}

func (m *Model) layout() layout {
	w, h := m.common.Width, m.common.Height-chromeTop-chromeBottom
	if !m.sideBySide() {
		top := m.topoHeight(8*h/21, 4, 3)
		if m.failsOver() {
			top = m.drawnHeight(w-2, 8*h/21)
		}
		if m.inCluster() { // a moving slot replaces the line with the number of served slots; the step's text needs the space
			top = min(top, len(m.plan.Nodes)+slotRows)
		}
		r := rect{w, h - top}
		return layout{topo: rect{w, top}, step: r, checks: r, console: r, events: r}
	}
	left := min(w*48/100, w-leastRight)
	right := w - left
	checks := max(8, min(2*m.mostChecks()+3, h*2/5))
	if m.ex.Free || m.focus == checksPane { // the narrow column needs more lines than a small screen does
		checks = max(checks, min(len(m.checkLines(left-4))+2, h/2))
	}
	top := m.topoHeight(h*2/5-2, 5, 4, 3) + 2
	if m.failsOver() {
		top = m.drawnHeight(right-4, h/2-2) + 2
	}
	room := h - top
	events := max(7, room*2/5)
	if m.form != eventList { // the other forms are tables of all nodes
		events = max(events, room-6)
	}
	switch m.focus {
	case consolePane:
		events = max(leastPane, min(events, room-enoughFocused))
	case eventsPane:
		events = max(events, min(room-leastPane, enoughFocused))
	}
	return layout{
		wide: true,
		topo: rect{right, top},
		step: rect{left, h - checks}, checks: rect{left, checks},
		console: rect{right, room - events}, events: rect{right, events},
	}
}

// topoHeight returns the height of the drawing, at most h. It tries boxes of each height in boxRows and takes the first that
// fits, with one line for faults. If none fits, each node gets one row.
func (m *Model) topoHeight(h int, boxRows ...int) int {
	nodes := m.plan.Nodes
	followed := map[string]bool{}
	for _, n := range nodes {
		followed[n.Follows] = true
	}
	leaves, linked := 0, false
	for _, n := range nodes {
		if !followed[n.ID] {
			leaves++
		}
		linked = linked || n.Follows != ""
	}
	if !linked { // nodes without links stand side by side
		leaves = (leaves + 1) / 2
	}
	for _, rows := range boxRows {
		if want := max(5, rows*leaves+1); want <= h {
			return want
		}
	}
	return max(5, min(h, len(nodes)+1))
}

// watched reports whether the lesson has sentinels.
func (m *Model) watched() bool {
	return slices.ContainsFunc(m.plan.Nodes, func(n lab.NodeSpec) bool { return n.Sentinel })
}

// inCluster reports whether the lesson has a cluster.
func (m *Model) inCluster() bool {
	return slices.ContainsFunc(m.plan.Nodes, func(n lab.NodeSpec) bool { return n.Cluster })
}

// failsOver reports whether sentinels or the cluster replace a failed master.
func (m *Model) failsOver() bool { return m.watched() || m.inCluster() }

// slotRows is the number of lines about slots: how many are served, the bar, and the moving ones.
const slotRows = 3

// drawnHeight returns the height of a drawing with sentinels or slots, at most h, including a line for faults. With
// sentinels the height depends on what fits side by side. So it draws nodes that are up, once for each size and language,
// and measures the result.
func (m *Model) drawnHeight(w, h int) int {
	if m.inCluster() {
		return min(h, len(m.plan.Nodes)+slotRows+1)
	}
	of := room{w, h, m.common.Lang}
	if m.heights[of] == 0 {
		m.heights[of] = m.tryHeight(w, h)
	}
	return m.heights[of]
}

// room is what the height of a drawing depends on.
type room struct {
	w, h int
	lang i18n.Lang
}

func (m *Model) tryHeight(w, h int) int {
	v := m.plan.View()
	for i := range v.Nodes {
		v.Nodes[i].State = lab.StateUp
	}
	return min(h, len(topo.Draw(v, m.common.Theme, m.common.S, w, h))+1)
}

func (m *Model) mostChecks() int {
	n := 0
	for _, s := range m.ex.Steps {
		n = max(n, len(s.Checks))
	}
	return n
}
