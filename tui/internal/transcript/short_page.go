package transcript

import (
	"slices"

	"redislab/tui/internal/assertions"
	"redislab/tui/widget"
)

// folding says how much a step that has passed gives up, so that its beginning stays on the screen. Each level includes
// those before it.
type folding int

const (
	foldsNothing folding = iota
	foldsProofs          // a proof joins its check's line if it fits there whole
	foldsReplies         // a short reply joins its command's line, and IDs and a log's times are left out
)

// foldingFor returns the lowest level at which the page fits into a frame, or else the highest. A page without checks
// is never folded, so that nothing moves while the learner works.
func (l *Log) foldingFor(f Frame) folding {
	if !l.hasChecksOnPage() {
		return foldsNothing
	}
	f.folding = foldsNothing
	for f.folding < foldsReplies && l.wholePage(f) == nil {
		f.folding++
	}
	return f.folding
}

// lastProofFor returns the last entry that keeps the rows of its proof, if leaving out the later proofs keeps the
// page's start in view, or saves the reader a page turn. Otherwise it returns 0. A step's first check gives up its
// proof only for the page's start.
func (l *Log) lastProofFor(f Frame) ID {
	r := l.reader
	if f.folding < foldsReplies || l.lastCheck < r.presented || l.lastCheck >= r.presentedEnd {
		return 0
	}
	from := r.presented
	if _, isCommand := l.Entry(from).(Command); isCommand && !l.hasReplyInLine(from, f) {
		from++ // the reader has just sent that line
	}
	firstCheck := l.lastCheck
	for firstCheck > from && l.isCheck(firstCheck-1) {
		firstCheck--
	}
	for f.proofsUpTo = l.lastCheck; f.proofsUpTo > 0 && f.proofsUpTo >= firstCheck-1; f.proofsUpTo-- {
		if l.wholePage(f) != nil {
			return f.proofsUpTo
		}
	}
	for f.proofsUpTo = l.lastCheck; f.proofsUpTo >= firstCheck; f.proofsUpTo-- {
		rows := l.rowsFrom(place{entry: from}, 2*f.Height+1, f)
		rows = slices.DeleteFunc(rows, func(x row) bool { return x.entry >= r.presentedEnd })
		if fitTightly(rows, f.Height) {
			return f.proofsUpTo
		}
	}
	return 0
}

func (l *Log) isCheck(id ID) bool {
	_, ok := l.Entry(id).(Check)
	return ok
}

func (l *Log) hasChecksOnPage() bool { return l.lastCheck != 0 && l.lastCheck >= l.reader.page }

// wholePage returns all rows of the page, or nil if they don't fit even without the blank ones.
func (l *Log) wholePage(f Frame) []row {
	rows := l.rowsFrom(place{entry: l.reader.page}, 2*f.Height+1, f)
	if !fitTightly(rows, f.Height) {
		return nil
	}
	return rows
}

// foldedLines returns the lines of an entry that the frame folds. ok is false for any other entry.
func (l *Log) foldedLines(id ID, f Frame) (lines []string, ok bool) {
	if f.folding == foldsNothing || id < l.reader.page {
		return nil, false
	}
	switch l.Entry(id).(type) {
	case Check:
		short := l.shortLayout(id, f.Style)
		if f.proofsUpTo != 0 && id > f.proofsUpTo {
			return short.lines[:len(short.lines)-short.proofRows], true
		}
		return short.lines, true
	case Command, reply:
		if l.hasReplyInLine(id-1, f) {
			return nil, true
		}
		if f.folding >= foldsReplies {
			return l.shortLayout(id, f.Style).lines, true
		}
	}
	return nil, false
}

// hasReplyInLine reports whether an entry is a command that the frame draws with its reply.
func (l *Log) hasReplyInLine(id ID, f Frame) bool {
	_, isCommand := l.Entry(id).(Command)
	return isCommand && f.folding >= foldsReplies && id >= l.reader.page && l.shortLayout(id, f.Style).hasReply
}

// shortLayout returns a check, a command or a reply in as few rows as it can take.
func (l *Log) shortLayout(id ID, s Style) layout {
	it := l.item(id)
	if it.short.style == s {
		return it.short
	}
	it.short = layout{style: s}
	switch e := it.entry.(type) {
	case Check:
		it.short.lines = e.withProofInLine(s)
		it.short.proofRows = len(it.short.lines) - len(e.sentence(s))
	case Command:
		e.Line = assertions.ShortenIDs(widget.Clip(e.Line, maxCommandBytes))
		r, _ := l.Entry(id + 1).(reply)
		it.short.lines, it.short.hasReply = e.withReplyInLine(r, s)
	case reply:
		it.short.lines = e.withoutLogTimes().Lines(s)
	}
	return it.short
}

// withProofInLine returns the check's sentence, with its proof on the last line if that has room for all of it.
func (c Check) withProofInLine(s Style) []string {
	const separator = " · "
	lines := c.sentence(s)
	last := &lines[len(lines)-1]
	proof := c.Result.ShortProof(s.Theme, s.Lang, s.Width-widget.Width(*last+separator))
	if proof == "" {
		return c.Lines(s)
	}
	*last += s.Theme.Faint.Render(separator) + proof
	return lines
}

// withReplyInLine returns the command with its reply after it. If the reply needs its own rows, ok is false, and the
// command stands alone.
func (c Command) withReplyInLine(r reply, s Style) (lines []string, ok bool) {
	lines, gist := c.Lines(s), r.gist(s)
	last := len(lines) - 1
	joined := lines[last] + s.Theme.Faint.Render(" → ") + gist
	if gist == "" || widget.Width(joined) > s.Width {
		return lines, false
	}
	lines[last] = joined
	return lines, true
}

// gist returns a reply that has a single line, or the one line that is shown of a server's start. It returns "" for any
// other reply, and for an error, which keeps its own row.
func (r reply) gist(s Style) string {
	isShort := len(r.lines) == 1 || s.FoldsStarts && r.isGoodStart()
	if !isShort || r.isOpen || len(r.essentialLines()) > 0 {
		return ""
	}
	shown := r.relevantLines(s.ReplyRows, nil)
	if len(shown) != 1 {
		return ""
	}
	return r.withoutLogTimes().lines[shown[0]]
}

// withoutLogTimes returns a server's log without the process, the time and whole IDs. A reply with an error stays as it
// is, since the levels of its lines tell which of them are the reason.
func (r reply) withoutLogTimes() reply {
	if len(r.essentialLines()) > 0 {
		return r
	}
	r.lines = slices.Clone(r.lines)
	for i, line := range r.lines {
		if prefix := logLinePattern.FindString(line); prefix != "" {
			r.lines[i] = "… " + assertions.ShortenIDs(line[len(prefix):])
		}
	}
	return r
}
