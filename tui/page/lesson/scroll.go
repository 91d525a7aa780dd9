package lesson

import "redislab/tui/page"

// offsetAtEnd is an offset that shows the last lines, even when more arrive; or the last item from its beginning
// (see paneBody.lastItemLines).
const offsetAtEnd = -1

// paneBody is the content of a pane, which scrolls.
type paneBody struct {
	lineCount   int
	lineAt      func(i int) string // returns one line; only the visible ones are drawn
	visibleRows int

	extraTailLines int // lines at the end that the learner need not read to go on
	lastItemLines  int // the length of the last item, such as an answer or a table; 0 if the last lines are all alike
}

func scrollableBody(lines []string, rows int) paneBody {
	return paneBody{lineCount: len(lines), lineAt: func(i int) string { return lines[i] }, visibleRows: max(0, rows)}
}

// lastPage returns the offset at which the last line to read is visible.
func (b paneBody) lastPage() int { return max(0, b.lineCount-b.extraTailLines-b.visibleRows) }

// firstVisible returns the index of the first visible line for a scroll offset.
func (b paneBody) firstVisible(offset int) int {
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
func (b paneBody) visibleLines(offset int) (lines []string, note string) {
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

// showsStepPane reports whether the step's pane is on the screen.
func (m *Model) showsStepPane() bool {
	return (m.panes.focus == stepPane || m.panes.sideBySide()) && (!m.panes.projectorMode || m.step.phase == phasePredicting)
}

// hasUnreadText reports whether the step's pane is on the screen and goes on with something that the learner should read before going on.
func (m *Model) hasUnreadText() bool {
	if !m.showsStepPane() || m.step.ex.Free || m.run.session == nil || m.step.showsEarlier() || m.step.mustReset() {
		return false
	}
	if m.step.showsFailingCheck() { // the text has been read, and enter checks again
		return false
	}
	b := m.visibleBody(stepPane)
	return b.firstVisible(m.panes.scrollOffsets[stepPane]) < b.lastPage()
}

// readOn shows the next page of the step's text. Its first line is the last one of the page before.
func (m *Model) readOn() {
	b := m.visibleBody(stepPane)
	m.panes.scrollTo(stepPane, min(b.firstVisible(m.panes.scrollOffsets[stepPane])+max(1, b.visibleRows-1), b.lastPage()))
}

// pageCount returns how many pages readOn needs for some lines.
func pageCount(lines, rows int) int {
	step := max(1, rows-1)
	return 1 + (max(0, lines-rows)+step-1)/step
}

// questionSeen reports whether the end of the question is visible.
func (m *Model) questionSeen() bool {
	return m.showsStepPane() && !m.step.showsEarlier() && !m.hasUnreadText()
}

// scrollBy scrolls a pane by n lines.
func (m *Model) scrollBy(p pane, n int) {
	b := m.visibleBody(p)
	offset := min(max(0, b.firstVisible(m.panes.scrollOffsets[p])+n), max(0, b.lineCount-b.visibleRows))
	if p == eventsPane && offset == b.firstVisible(offsetAtEnd) { // it follows what comes next
		offset = offsetAtEnd
	}
	m.panes.scrollTo(p, offset)
}

// maxPageScroll is the most that a page key scrolls.
const maxPageScroll = 8

// scroll scrolls the focused pane by a line or a page. A page is almost the visible lines, so that no line is skipped.
func (m *Model) scroll(a page.Action) {
	n := 1
	if a == page.PageUp || a == page.PageDown {
		n = min(maxPageScroll, max(1, m.visibleBody(m.panes.focus).visibleRows-1))
	}
	if a == page.Up || a == page.PageUp {
		n = -n
	}
	m.scrollBy(m.panes.focus, n)
}

// scrollText scrolls the step's text by n lines. It returns false if there is nothing more in that direction.
func (m *Model) scrollText(n int) bool {
	b := m.visibleBody(stepPane)
	from, last := b.firstVisible(m.panes.scrollOffsets[stepPane]), max(0, b.lineCount-b.visibleRows)
	if n < 0 && from == 0 || n > 0 && from >= last {
		return false
	}
	m.panes.scrollTo(stepPane, min(max(0, from+n), last))
	return true
}
