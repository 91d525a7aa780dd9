package lesson

const (
	atEnd   = -1 // as an offset: show the last lines, even when more arrive; or show the last item from its beginning (see body.ending)
	atStart = -2 // as an offset: show everything or, if it doesn't fit, start with the part that matters (see body.before)
)

// body is the content of a pane: lines that scroll, and below them lines that are always visible.
type body struct {
	total  int                // number of lines that scroll
	line   func(i int) string // returns one of them; only the visible ones are drawn
	rows   int                // height of the part that scrolls
	pinned []string

	optional int // lines at the end that are not part of the text
	before   int // lines at the top that may be hidden at first
	ending   int // where the last item begins, such as an answer; 0 if the last lines are all alike
}

func scrolling(lines []string, rows int) body {
	return body{total: len(lines), line: func(i int) string { return lines[i] }, rows: max(0, rows)}
}

// first returns the index of the first visible line for a scroll offset.
func (b body) first(offset int) int {
	last := max(0, b.total-b.rows)
	if offset == atEnd && b.pinned != nil { // the end is always visible
		offset = atStart
	}
	switch {
	case offset == atEnd && b.ending > 0:
		return min(last, b.ending)
	case offset == atEnd:
		return last
	case offset == atStart && last > 0:
		return b.before
	}
	return min(max(0, offset), last)
}

// visibleLines returns the visible lines, and a note that says in which direction there are more.
func (b body) visibleLines(offset int) (lines []string, note string) {
	from := b.first(offset)
	to := min(b.total, from+b.rows)
	for i := from; i < to; i++ {
		lines = append(lines, b.line(i))
	}
	if from > 0 && b.rows > 0 {
		note = "▲"
	}
	lines = append(lines, b.pinned...)
	if to < b.total && b.rows > 0 {
		note += "▼"
		if b.pinned != nil && to < b.total-b.optional { // the blank line above the fixed part shows that the text goes on, possibly in the middle of a sentence
			lines[to-from] = "…"
		}
	}
	return lines, note
}

// questionSeen reports whether the end of the question is visible.
func (m *Model) questionSeen() bool {
	if m.readingStep != m.at || m.focus != stepPane && !m.sideBySide() {
		return false
	}
	w, h := m.layout().step.inner()
	b := m.body(stepPane, w, h)
	return b.pinned != nil || b.first(m.offsets[stepPane]) >= b.first(atEnd)
}

// scrollBy scrolls the focused pane by n lines.
func (m *Model) scrollBy(n int) {
	w, h := m.layout().of(m.focus).inner()
	b := m.body(m.focus, w, h)
	offset := min(max(0, b.first(m.offsets[m.focus])+n), max(0, b.total-b.rows))
	if m.focus == eventsPane && offset+b.rows >= b.total {
		offset = atEnd
	}
	m.offsets[m.focus] = offset
}

// pageLines is the most that a page key scrolls.
const pageLines = 8

// scrollPage scrolls the focused pane by almost the visible lines, so that no line is skipped.
func (m *Model) scrollPage(direction int) {
	w, h := m.layout().of(m.focus).inner()
	m.scrollBy(direction * min(pageLines, max(1, m.body(m.focus, w, h).rows-1)))
}

// scrollText scrolls the step's text by n lines. It returns false if there is nothing more in that direction.
func (m *Model) scrollText(n int) bool {
	w, h := m.layout().step.inner()
	b := m.body(stepPane, w, h)
	from, last := b.first(m.offsets[stepPane]), max(0, b.total-b.rows)
	if n < 0 && from == 0 || n > 0 && from >= last {
		return false
	}
	m.offsets[stepPane] = min(max(0, from+n), last)
	return true
}

// hasTextBelow reports whether the step's text goes on below the visible lines.
func (m *Model) hasTextBelow() bool {
	w, h := m.layout().step.inner()
	b := m.body(stepPane, w, h)
	return b.first(m.offsets[stepPane])+b.rows < b.total
}
