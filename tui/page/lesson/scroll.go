package lesson

import "redislab/tui/page"

const (
	offsetAtEnd   = -1 // as an offset: show the last lines, even when more arrive; or show the last item from its beginning (see paneBody.lastItemStart)
	offsetAtStart = -2 // as an offset: show everything or, if it doesn't fit, start with the part that matters (see paneBody.skippableLines)
)

// paneBody is the content of a pane: lines that scroll, and below them lines that are always visible.
type paneBody struct {
	lineCount   int                // number of lines that scroll
	lineAt      func(i int) string // returns one of them; only the visible ones are drawn
	visibleRows int                // height of the part that scrolls
	pinnedLines []string

	extraTailLines int // lines at the end that are not part of the text
	skippableLines int // lines at the top that may be hidden at first
	lastItemStart  int // where the last item begins, such as an answer; 0 if the last lines are all alike
}

func scrollableBody(lines []string, rows int) paneBody {
	return paneBody{lineCount: len(lines), lineAt: func(i int) string { return lines[i] }, visibleRows: max(0, rows)}
}

// firstVisible returns the index of the first visible line for a scroll offset.
func (b paneBody) firstVisible(offset int) int {
	last := max(0, b.lineCount-b.visibleRows)
	if offset == offsetAtEnd && b.pinnedLines != nil { // the end is always visible
		offset = offsetAtStart
	}
	switch {
	case offset == offsetAtEnd && b.lastItemStart > 0:
		return min(last, b.lastItemStart)
	case offset == offsetAtEnd:
		return last
	case offset == offsetAtStart && last > 0:
		return b.skippableLines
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
	lines = append(lines, b.pinnedLines...)
	if to < b.lineCount && b.visibleRows > 0 {
		note += "▼"
		if b.pinnedLines != nil && to < b.lineCount-b.extraTailLines { // the blank line above the fixed part shows that the text goes on, possibly in the middle of a sentence
			lines[to-from] = "…"
		}
	}
	return lines, note
}

// questionSeen reports whether the end of the question is visible.
func (m *Model) questionSeen() bool {
	if m.step.showsEarlier() || m.panes.focus != stepPane && !m.panes.sideBySide() {
		return false
	}
	b := m.visibleBody(stepPane)
	return b.pinnedLines != nil || b.firstVisible(m.panes.scrollOffsets[stepPane]) >= b.firstVisible(offsetAtEnd)
}

// scrollBy scrolls a pane by n lines.
func (m *Model) scrollBy(p pane, n int) {
	b := m.visibleBody(p)
	offset := min(max(0, b.firstVisible(m.panes.scrollOffsets[p])+n), max(0, b.lineCount-b.visibleRows))
	if p == eventsPane && offset+b.visibleRows >= b.lineCount {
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

// hasTextBelow reports whether the step's text goes on below the visible lines.
func (m *Model) hasTextBelow() bool {
	b := m.visibleBody(stepPane)
	return b.firstVisible(m.panes.scrollOffsets[stepPane])+b.visibleRows < b.lineCount
}
