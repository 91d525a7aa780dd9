package transcript

import (
	"fmt"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/node/resp"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// MaxLineBytes is how much is kept of one line of a reply.
const MaxLineBytes = 8 << 10

// The limits of one reply.
const (
	maxReplyLines = 10_000
	maxReplyBytes = 256 << 10
	lineOverhead  = 16 // bytes, for a string's header
)

// reply is what a node has answered, or a program has printed.
type reply struct {
	lines    []string
	bytes    int
	dropped  int      // lines beyond the limits
	subject  []string // see Log.SetSubject
	isOutput bool     // of a program or a stream, whose end matters more than its beginning
	isOpen   bool     // more may follow
}

// Reply adds a node's reply. Of a very long one, it keeps the beginning.
func (l *Log) Reply(text string) {
	r := reply{subject: l.subject}
	for line := range strings.Lines(text) {
		if r.isFull() {
			r.dropped++
		} else {
			r.add(line)
		}
	}
	l.Add(r)
}

// Output adds whole lines that a program or a stream has printed. Of a very long output, it keeps the end.
func (l *Log) Output(text string) {
	r, _ := l.Entry(l.Next() - 1).(reply)
	if !r.isOpen {
		r = reply{subject: l.subject, isOutput: true, isOpen: true}
		l.Add(r)
	}
	for line := range strings.Lines(text) {
		for r.isFull() {
			r.bytes -= len(r.lines[0])
			r.lines[0] = ""
			r.lines = r.lines[1:]
			r.dropped++
		}
		r.add(line)
	}
	l.Set(l.Next()-1, r)
}

// EndOutput records that the latest output is complete. Until then, only its last lines are shown.
func (l *Log) EndOutput() {
	if r, ok := l.Entry(l.Next() - 1).(reply); ok {
		r.isOpen = false
		l.Set(l.Next()-1, r)
	}
}

// LinesOfLastReply returns how many lines the reply to the page's last command has, or 0 until it is complete.
func (l *Log) LinesOfLastReply() int {
	for id := l.Next() - 1; id >= max(l.first, l.reader.page); id-- {
		switch e := l.Entry(id).(type) {
		case reply:
			if e.isOpen {
				return 0
			}
			return len(e.lines)
		case Command:
			return 0
		}
	}
	return 0
}

func (r *reply) add(line string) {
	line = Printable(widget.Clip(strings.TrimSuffix(line, "\n"), MaxLineBytes))
	r.lines = append(r.lines, strings.Clone(line)) // a part of the text would keep all of it in memory
	r.bytes += len(line)
}

func (r reply) isFull() bool { return len(r.lines) >= maxReplyLines || r.bytes >= maxReplyBytes }

func (r reply) size() int { return r.bytes + lineOverhead*len(r.lines) }

func (r reply) Lines(s Style) []string {
	if rows, fits := r.unfolded(s); fits {
		return rows
	}
	return r.folded(s)
}

// unfolded returns all rows, if they take no more room than the folded reply with its note.
func (r reply) unfolded(s Style) (rows []string, fits bool) {
	if s.FoldsStarts && r.isGoodStart() {
		return nil, false
	}
	room := s.ReplyRows + 1
	if len(r.lines) > room || r.bytes > maxBytesPerCell*s.Width*room {
		return nil, false
	}
	for _, line := range r.lines {
		if strings.HasPrefix(line, "(error) ") {
			rows = append(rows, widget.WrapStyled(s.Theme.Warn, line, s.Width)...)
		} else {
			rows = append(rows, widget.WrapLines(line, s.Width)...)
		}
	}
	return rows, len(rows) <= room
}

// all returns the lines that were kept, and a note in place of the others.
func (r reply) all(lang kit.Lang) []string {
	if r.dropped == 0 {
		return slices.Clone(r.lines)
	}
	note := []string{fmt.Sprintf(i18n.LinesNotKept.In(lang), r.dropped)}
	if r.isOutput {
		return slices.Concat(note, r.lines)
	}
	return slices.Concat(r.lines, note)
}

// Printable makes text safe for the screen. It changes line ends to LF and tabs to spaces, and keeps escape sequences
// in a node's data away from the terminal.
func Printable(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n':
			return r
		case r == '\r':
			return -1
		case r == '\t':
			return ' '
		case resp.IsControl(r):
			return '·'
		}
		return r
	}, strings.ToValidUTF8(s, "·"))
}
