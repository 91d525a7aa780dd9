package transcript

import (
	"cmp"

	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/ui/widget"
)

// rowsPerPin limits the pinned commands to a third of the window.
const rowsPerPin = 3

// pins are the commands that stand at the top of a window. Short ones share a row.
type pins struct {
	commands []ID
	lines    []string
}

// PinCommands keeps the next commands on the screen. When later lines push one out, it stays at the top of the window.
// That ends when the reader reads on, and pauses while they scroll.
func (l *Log) PinCommands() { l.reader.pinned, l.reader.hasReadOn = l.Next(), false }

// pinsAbove returns the pinned commands that begin above a place. If they are too many, it returns the last.
func (l *Log) pinsAbove(top place, f Frame) (p pins) {
	if l.reader.pinned == 0 {
		return p
	}
	for id := min(top.entry, l.Next()-1); id >= max(l.reader.pinned, l.first); id-- {
		if _, isCommand := l.Entry(id).(Command); !isCommand || top == (place{entry: id}) {
			continue
		}
		line := l.pinnedLine(id, f.Style)
		switch {
		case len(p.lines) > 0 && widget.Width(line+separator+p.lines[0]) <= f.Width:
			p.lines[0] = line + f.Theme.Faint.Render(separator) + p.lines[0]
		case len(p.lines) < f.Height/rowsPerPin:
			p.lines = append([]string{line}, p.lines...)
		default:
			return p
		}
		p.commands = append(p.commands, id)
	}
	return p
}

// pinnedLine returns a command in one row, with its reply if that fits. Otherwise an ellipsis stands for the reply.
func (l *Log) pinnedLine(id ID, s Style) string {
	const omitted = " → …"
	c, _ := l.Entry(id).(Command)
	c.Line = assertions.ShortenIDs(widget.Clip(c.Line, maxCommandBytes))
	r, _ := l.Entry(id + 1).(reply)
	s.FoldsStarts = true
	lines, hasReply := c.withReplyInLine(cmp.Or(r.gist(s), r.inOneRow(s)), s)
	if hasReply && len(lines) == 1 {
		return lines[0]
	}
	return c.withinWidth(s.Width - widget.Width(omitted)).Lines(s)[0] + s.Theme.Faint.Render(omitted)
}
