package graph

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

const (
	tickDistance = 20 // columns between two times on the axis
	minNameWidth = 8  // a name that is cut shorter says nothing
)

// mark is the faults or repairs in one column.
type mark struct {
	column int
	name   string // of the first
	more   int
	style  lipgloss.Style
}

// describe returns the name and style of a fault or repair. The name of any other event is "".
func (d drawer) describe(e view.Event) (string, lipgloss.Style) {
	switch e.Kind {
	case view.EventFault:
		if isPartition(e) {
			return i18n.GraphPartition.In(d.lang), d.theme.Bad
		}
		if kind := rule.Kind(e.Fields["kind"]).Label().In(d.lang); kind != "" {
			return strings.TrimSuffix(kind+" "+e.Fields["from"]+" "+e.Fields["to"], " "+rule.AnyNode), d.theme.Bad
		}
		return e.In(d.lang), d.theme.Bad
	case view.EventKilled, view.EventStopped, view.EventExited, view.EventPaused, view.EventDamaged:
		return e.In(d.lang), d.theme.Bad
	case view.EventResumed, view.EventRepaired, view.EventJoin, view.EventLeave:
		return e.In(d.lang), d.theme.Accent
	case view.EventStarted:
		return e.Node + " " + i18n.GraphStarted.In(d.lang), d.theme.Accent
	case view.EventHealed:
		return i18n.GraphHealed.In(d.lang), d.theme.Accent
	case view.EventMoveStopped:
		return i18n.GraphMoveStopped.In(d.lang), d.theme.Bad
	case view.EventMoved:
		return i18n.GraphSlotsMoved.In(d.lang), d.theme.Accent
	}
	return "", d.theme.Faint
}

func isPartition(e view.Event) bool { return e.Kind == view.EventFault && e.Fields["from"] == "" }

func (d drawer) marks() (marks []mark) {
	for _, e := range d.Events {
		name, style := d.describe(e)
		x, last := min(d.columnOf(e.At), d.columns-1), len(marks)-1
		switch {
		case name == "" || e.At.Before(d.from) || e.Kind == view.EventStarted && len(marks) == 0 && e.At.Before(d.Seconds[0].Start):
		case last >= 0 && marks[last].column == x && isPartition(e): // it sums up the cuts before it
			marks[last] = mark{column: x, name: name, style: style}
		case last >= 0 && marks[last].column == x:
			marks[last].more++
		default:
			marks = append(marks, mark{column: x, name: name, style: style})
		}
	}
	return marks
}

// timeAxis returns the axis, and below it some lines with the marks' names. Where names would overlap, the latest wins.
func (d drawer) timeAxis(nameRows int) []string {
	axis, names := make(textRow, d.columns), make([]textRow, nameRows)
	for i := range names {
		names[i] = make(textRow, d.columns)
	}
	marks := d.marks()
	for i, m := range slices.Backward(marks) {
		axis.put(m.column, m.style.Render("▲"))
		if m.more > 0 {
			m.name += fmt.Sprintf(" +%d", m.more)
		}
		if i == 0 || nameRows > 1 || !m.putName(names, marks[i-1].column+1) { // leave the mark before it a place for its name
			m.putName(names, 0)
		}
	}
	now := " " + i18n.GraphNow.In(d.lang)
	axis.put(d.columns-widget.Width(now), d.theme.Faint.Render(now))
	for back := tickDistance; back <= d.columns; back += tickDistance {
		ago := fmt.Sprintf(i18n.GraphAgoFmt.In(d.lang), time.Duration(back)*d.perColumn/time.Second)
		axis.put(d.columns-back, d.theme.Faint.Render("┤"+ago+" "))
	}
	lines := []string{d.theme.Faint.Render("   0└") + axis.join(d.theme.Faint.Render("─"))}
	for _, row := range names {
		lines = append(lines, strings.Repeat(" ", scaleWidth)+row.join(" "))
	}
	return lines
}

// putName writes as much of the mark's name as fits, on either side of its column but not before the column from.
// It reports whether there was room.
func (m mark) putName(rows []textRow, from int) bool {
	for width := widget.Width(m.name); width >= min(widget.Width(m.name), minNameWidth); width-- {
		name := widget.Truncate(m.name, width)
		left := m.column - widget.Width(name) - 1
		for _, row := range rows {
			if row.put(m.column, m.style.Render("└"+name+" ")) || left >= from && row.put(left, m.style.Render(" "+name+"┘")) {
				return true
			}
		}
	}
	return false
}

// textRow is a line of cells. A text stands in its first cell, and takes as many as it is wide.
type textRow []struct {
	text    string
	isTaken bool
}

// put writes a text if its cells are free, and reports whether they were.
func (r textRow) put(x int, text string) bool {
	end := x + widget.Width(text)
	for i := x; i < end; i++ {
		if i < 0 || i >= len(r) || r[i].isTaken {
			return false
		}
	}
	for i := x; i < end; i++ {
		r[i].isTaken = true
	}
	r[x].text = text
	return true
}

func (r textRow) join(fill string) (line string) {
	for _, cell := range r {
		if line += cell.text; !cell.isTaken {
			line += fill
		}
	}
	return line
}
