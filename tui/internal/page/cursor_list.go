package page

import (
	"cmp"
	"fmt"

	"redislab/tui/internal/ui/widget"
)

// List is a list with headings among its rows. The cursor only stands on rows that can be chosen, never on a heading. We don't use
// the list of bubbles: it turns pages instead of scrolling, and its cursor would stop at headings.
type List[R interface{ Heading() bool }] struct {
	Rows   []R
	Cursor int // index into Rows, -1 before the first
}

// HandleAction applies an action to a list that shows height rows. It returns false if the list has no use for the action.
func (l *List[R]) HandleAction(a Action, height int) bool {
	switch a {
	case Up:
		l.move(-1)
	case Down:
		l.move(1)
	case PageUp:
		l.jump(-height)
	case PageDown:
		l.jump(height)
	case Home:
		l.SelectFirst()
	case End:
		l.Cursor = len(l.Rows)
		l.move(-1)
	case EarlierStep:
		l.jumpToSection(-1)
	case LaterStep:
		l.jumpToSection(1)
	default:
		return false
	}
	return true
}

// SelectFirst moves the cursor to the first row that can be chosen.
func (l *List[R]) SelectFirst() {
	l.Cursor = -1
	l.move(1)
}

// Selected returns the row at the cursor, or the zero row if there is none.
func (l List[R]) Selected() (r R) {
	if l.Cursor >= 0 && l.Cursor < len(l.Rows) {
		r = l.Rows[l.Cursor]
	}
	return r
}

// rangeLabel describes which of the rows that can be chosen are shown: "3–14/156".
func (l List[R]) rangeLabel(from, to int) string {
	count := func(rows []R) (n int) {
		for _, r := range rows {
			if !r.Heading() {
				n++
			}
		}
		return n
	}
	return fmt.Sprintf("%d–%d/%d", count(l.Rows[:from])+1, count(l.Rows[:to]), count(l.Rows))
}

// move moves the cursor to the next row in this direction that can be chosen. It stays if there is none.
func (l *List[R]) move(step int) {
	for i := l.Cursor + step; i >= 0 && i < len(l.Rows); i += step {
		if !l.Rows[i].Heading() {
			l.Cursor = i
			return
		}
	}
	l.Cursor = max(0, min(l.Cursor, len(l.Rows)-1))
}

func (l *List[R]) jump(n int) {
	for range max(n, -n) {
		l.move(cmp.Compare(n, 0))
	}
}

// jumpToSection moves the cursor to the first row below the next heading in this direction. Going back, it first stops at the top of the
// current section. It stays if there is no such row.
func (l *List[R]) jumpToSection(step int) {
	for i := l.Cursor + step; i > 0 && i < len(l.Rows); i += step {
		if !l.Rows[i].Heading() && l.Rows[i-1].Heading() {
			l.Cursor = i
			return
		}
	}
}

// clickKeys returns the keys for a click on a row. The first click selects the row, and the second opens it.
func (l List[R]) clickKeys(row int) widget.Keys {
	switch {
	case l.Rows[row].Heading():
		return nil
	case row == l.Cursor:
		return widget.Press("enter")
	}
	return widget.Arrows(l.Cursor, row, func(i int) bool { return !l.Rows[i].Heading() })
}

// Draw draws the rows around the cursor in a box, or ifEmpty if there are none.
func (l List[R]) Draw(t *widget.Theme, box widget.Box, ifEmpty string, drawRow func(i, width int) string) []string {
	w, h := box.InnerSize()
	from := max(0, min(l.Cursor-h/2, len(l.Rows)-h))
	to := min(from+h, len(l.Rows))
	var lines []string
	if to == 0 {
		lines = []string{ifEmpty}
	}
	for i := from; i < to; i++ {
		lines = append(lines, t.Target(drawRow(i, w), l.clickKeys(i)))
	}
	if len(l.Rows) > h {
		box.Note = l.rangeLabel(from, to)
	}
	return box.Render(t, lines)
}

// ListHeight returns the height of a list whose details are beside it on a wide screen, and otherwise below it.
func (c *Common) ListHeight(detailHeight int) int {
	if c.IsWide() {
		return c.Height - 3
	}
	return c.Height - 3 - detailHeight
}

// ListWithDetails lays out a list and the details of its selected row.
func (c *Common) ListWithDetails(list, details func(width, height int) []string, detailHeight int) []string {
	height, left := c.ListHeight(detailHeight), c.Width*55/100
	if c.IsWide() {
		return widget.JoinSideBySide(list(left, height), details(c.Width-left, height))
	}
	return append(list(c.Width, height), details(c.Width, detailHeight)...)
}

// ListStatus draws the line below a list: the notice, or else the search, or else the hint.
func (c *Common) ListStatus(notice string, search SearchQuery, hint string) string {
	text, style := hint, c.Theme.Faint
	if notice != "" {
		text, style = notice, c.Theme.Warn
	} else if search.Active() {
		text, style = search.View(), c.Theme.Bold
	}
	return " " + style.Render(widget.Truncate(text, c.Width-2))
}
