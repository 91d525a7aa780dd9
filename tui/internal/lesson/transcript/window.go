package transcript

import (
	"math"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// Frame is the room in which a transcript is drawn.
type Frame struct {
	Style
	Height int
	// Ending follows the last entry, and is shown whole or not at all if it fits. It is for what is still open, such as
	// a question.
	Ending []string

	// Log.Window chooses these.
	folding  folding
	bareFrom ID // from here on, checks give up a proof that needs rows of its own; 0 if none does
}

// place is a line of an entry.
type place struct {
	entry ID
	line  int
}

var theEnd = place{entry: math.MaxInt}

func (p place) isBefore(q place) bool {
	return p.entry < q.entry || p.entry == q.entry && p.line < q.line
}

type row struct {
	place
	text string
}

func (r row) isBlank() bool { return strings.TrimSpace(ansi.Strip(r.text)) == "" }

// Window is the part of a transcript that is on the screen. It is valid until the transcript changes.
type Window struct {
	Lines []string

	log        *Log
	frame      Frame
	from, last place
	pinned     []ID  // the commands that stand above from
	next       place // the first line below, or theEnd
}

// Window returns what a frame shows: the end of the transcript, unless the reader is further up.
func (l *Log) Window(f Frame) Window {
	f.Height = max(1, f.Height)
	f = l.folded(f)
	w := l.windowWithoutPins(f)
	if l.reader.hasScrolled || l.reader.hasReadOn {
		return w
	}
	pins := l.pinsAbove(w.from, f)
	for rows := 0; len(pins.lines) > rows; pins = l.pinsAbove(w.from, f) { // a pin may push the next command out
		rows = len(pins.lines)
		below := f
		below.Height -= rows
		w = l.windowWithoutPins(below)
	}
	w.pinned, w.Lines = pins.commands, append(pins.lines, w.Lines...)
	return w
}

func (l *Log) windowWithoutPins(f Frame) Window {
	rows, next := l.visibleRows(f)
	end := place{entry: l.Next()}
	w := Window{log: l, frame: f, from: end, last: end, next: next}
	if len(rows) > 0 {
		w.from, w.last = rows[0].place, rows[len(rows)-1].place
	}
	surplus := len(rows) - f.Height
	keepsGap := countNonBlank(rows) < f.Height
	for _, r := range rows {
		mustStay := keepsGap && l.isGapAboveChecks(r.entry)
		if surplus > 0 && r.isBlank() && !mustStay {
			surplus--
			continue
		}
		w.Lines = append(w.Lines, r.text)
	}
	return w
}

// visibleRows returns the rows to show, and the place below them. If they are too many, they fit without blank ones.
func (l *Log) visibleRows(f Frame) (rows []row, next place) {
	r := l.reader
	if l.showsPageStart() {
		if rows = l.wholePage(f); rows != nil {
			return rows, theEnd
		}
	}
	last := slices.DeleteFunc(l.rowsBefore(theEnd, f.Height, f), func(x row) bool { return x.entry < r.page })
	showsTop := r.top.entry >= r.page && (len(last) == 0 || !r.top.isBefore(last[0].place))
	if showsTop && r.context != 0 && r.context <= r.top.entry && !r.hasScrolled {
		rows = l.rowsFrom(place{entry: r.context}, 2*f.Height+1, f)
		if len(rows) > f.Height && fitTightly(rows, f.Height) {
			return rows, theEnd
		}
	}
	if showsTop {
		return l.withoutCutCheck(last), theEnd
	}
	rows = l.rowsFrom(r.top, 2*f.Height+1, f)
	switch {
	case len(rows) <= f.Height, !r.hasScrolled && fitTightly(rows, f.Height):
		return rows, theEnd
	case r.hasSeenEnd:
		return l.withoutCutCheck(last), theEnd
	}
	n := f.Height
	if l.staysWhole(rows[n].entry) && rows[n].entry != rows[0].entry {
		n -= rows[n].line
	}
	return rows[:n], rows[n].place
}

// fitTightly reports whether rows fit into a height without the blank ones. At most half of them may be blank.
func fitTightly(rows []row, height int) bool {
	return len(rows) <= 2*height && countNonBlank(rows) <= height
}

// fitWithGap is like fitTightly, but keeps the gap above the checks. It reports false for no rows.
func (l *Log) fitWithGap(rows []row, height int) bool {
	if slices.ContainsFunc(rows, func(r row) bool { return l.isGapAboveChecks(r.entry) }) {
		height--
	}
	return len(rows) > 0 && fitTightly(rows, height)
}

func countNonBlank(rows []row) int { return len(slices.DeleteFunc(slices.Clone(rows), row.isBlank)) }

// isGapAboveChecks reports whether an entry is the gap that is the last to give way.
func (l *Log) isGapAboveChecks(id ID) bool { return l.Entry(id) == Gap{} && l.isCheck(id+1) }

// staysWhole reports whether the window's edge should not run through an entry.
func (l *Log) staysWhole(id ID) bool {
	switch l.Entry(id).(type) {
	case Check, NodeMessage:
		return true
	}
	return id == l.Next()
}

// withoutCutCheck removes the rest of a check or a message that begins above the rows.
func (l *Log) withoutCutCheck(rows []row) []row {
	if len(rows) == 0 || rows[0].entry == rows[len(rows)-1].entry {
		return rows
	}
	for rows[0].line > 0 && l.staysWhole(rows[0].entry) {
		rows = rows[1:]
	}
	return rows
}

// rowsFrom returns up to n rows from a place on.
func (l *Log) rowsFrom(p place, n int, f Frame) (rows []row) {
	for id := max(p.entry, l.first); id <= l.Next() && len(rows) < n; id++ {
		for i, text := range l.linesOf(id, f) {
			at := place{id, i}
			if !at.isBefore(p) && len(rows) < n {
				rows = append(rows, row{at, text})
			}
		}
	}
	return rows
}

// rowsBefore returns up to n rows that end just above a place.
func (l *Log) rowsBefore(p place, n int, f Frame) (rows []row) {
	for id := min(p.entry, l.Next()); id >= l.first && len(rows) < n; id-- {
		for i, text := range slices.Backward(l.linesOf(id, f)) {
			at := place{id, i}
			if at.isBefore(p) && len(rows) < n {
				rows = append(rows, row{at, text})
			}
		}
	}
	slices.Reverse(rows)
	return rows
}

// RowsOfLastCommand returns how many of the last limit rows it takes to show the last command with its reply. It
// returns 0 if other entries have pushed both out of these rows.
func (l *Log) RowsOfLastCommand(s Style, limit int) (n int) {
	rows := l.rowsBefore(theEnd, limit, Frame{Style: s})
	for i, r := range slices.Backward(rows) {
		switch l.Entry(r.entry).(type) {
		case reply:
			n = len(rows) - i
		case Command:
			return len(rows) - max(0, i-r.line)
		}
	}
	return n
}

// Top returns the first entry in the window.
func (w Window) Top() ID { return w.from.entry }

// IsBelow reports whether the first line of an entry has scrolled out at the top.
func (w Window) IsBelow(id ID) bool { return place{entry: id}.isBefore(w.from) }

// HasLeft reports whether a command has scrolled out at the top, and isn't pinned there.
func (w Window) HasLeft(command ID) bool {
	return w.IsBelow(command) && !slices.Contains(w.pinned, command)
}

// ShowsEnd reports whether nothing follows below the window.
func (w Window) ShowsEnd() bool { return w.next == theEnd }

// Height returns how many lines the window has room for.
func (w Window) Height() int { return w.frame.Height }
