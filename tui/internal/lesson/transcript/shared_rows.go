package transcript

import (
	"slices"

	"redislab/tui/internal/ui/widget"
)

// These functions save rows of a page that is on the screen as a whole. They take rows from some entries, which would
// mislead a reader's place on any other page.

// withoutConfirmedGuess leaves out a guess that its verdict repeats.
func (l *Log) withoutConfirmedGuess(rows []row) []row {
	var guess, confirmed ID
	for _, r := range rows {
		switch e := l.Entry(r.entry).(type) {
		case Guess:
			guess = r.entry
		case Answer:
			if e.Verdict.Tone == Good {
				confirmed = guess
			}
		}
	}
	return slices.DeleteFunc(rows, func(r row) bool { return r.entry == confirmed })
}

// withCommandsSideBySide lets neighbouring commands share a row, each with its reply.
func (l *Log) withCommandsSideBySide(rows []row, f Frame) (shared []row) {
	isOneRow := func(r row) bool { return l.hasReplyInLine(r.entry, f) && len(l.linesOf(r.entry, f)) == 1 }
	for i, r := range rows {
		if i > 0 && isOneRow(rows[i-1]) && isOneRow(r) {
			left := &shared[len(shared)-1].text
			if widget.Width(*left+separator+r.text) <= f.Width {
				*left += f.Theme.Faint.Render(separator) + r.text
				continue
			}
		}
		shared = append(shared, r)
	}
	return shared
}
