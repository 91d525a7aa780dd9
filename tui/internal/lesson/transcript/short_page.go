package transcript

import (
	"cmp"
	"slices"
	"strings"

	"redislab/node/resp"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/ui/widget"
)

// maxBareChecks is how many checks may give up their proofs. More are worth a page turn.
const maxBareChecks = 2

// separator stands between two things that share a row.
const separator = " · "

// folding says how much a step that has passed gives up, so that its beginning stays on the screen. Each level includes
// those before it.
type folding int

const (
	foldsNothing     folding = iota
	foldsProofs              // a proof joins its check's line if it fits there whole
	foldsReplies             // a short reply joins its command's line, and IDs and a log's times are left out
	foldsRows                // short things share a row
	foldsTightly             // long commands and outputs are cut
	foldsLaterProofs         // a check that has several proofs keeps the first
)

// folded returns the frame with the lowest level at which the whole page fits and nothing is cut. If there is none, the
// page folds further only to save a page turn, and the last checks then give up their proofs if they must.
// A page without checks is never folded, so that nothing moves while the learner works.
func (l *Log) folded(f Frame) Frame {
	f.folding, f.bareFrom = foldsNothing, 0
	if !l.hasChecksOnPage() {
		return f
	}
	for f.folding < foldsReplies && !l.fitWithGap(l.wholePage(f), f.Height) {
		f.folding++
	}
	if f.folding < foldsReplies || l.wholePage(f) != nil {
		return f
	}
	tight := f
	if tight.folding = foldsRows; l.showsPageStart() && l.wholePage(tight) != nil {
		return tight
	}
	if l.lastCheck < l.reader.presented || l.lastCheck >= l.reader.presentedEnd {
		return f
	}
	tight = f
	for !l.fitsPresented(tight) {
		switch {
		case tight.folding < foldsLaterProofs:
			tight.folding++
		case tight.bareFrom == 0:
			tight.bareFrom = l.lastCheck
		case l.isCheck(tight.bareFrom-1) && l.lastCheck-tight.bareFrom+1 < maxBareChecks:
			tight.bareFrom--
		default:
			return f
		}
	}
	return tight
}

// fitsPresented reports whether what was presented last fits below the commands that are pinned above it.
func (l *Log) fitsPresented(f Frame) bool {
	from := place{entry: l.reader.presented}
	rows := l.rowsFrom(from, 2*f.Height+1, f)
	rows = slices.DeleteFunc(rows, func(x row) bool { return x.entry >= l.reader.presentedEnd })
	return fitTightly(rows, f.Height-len(l.pinsAbove(from, f).lines))
}

func (l *Log) isCheck(id ID) bool {
	_, ok := l.Entry(id).(Check)
	return ok
}

func (l *Log) hasChecksOnPage() bool { return l.lastCheck != 0 && l.lastCheck >= l.reader.page }

// showsPageStart reports whether the window shows the whole page if it fits.
func (l *Log) showsPageStart() bool {
	r := l.reader
	return l.hasChecksOnPage() && !r.hasScrolled && r.top.entry >= r.page
}

// wholePage returns all rows of the page, or nil if they don't fit even without the blank ones.
func (l *Log) wholePage(f Frame) []row {
	rows := l.rowsFrom(place{entry: l.reader.page}, 2*f.Height+1, f)
	if f.folding >= foldsRows && len(rows) <= 2*f.Height {
		rows = l.withCommandsSideBySide(l.withoutConfirmedGuess(rows), f)
	}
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
	switch e := l.Entry(id).(type) {
	case Check:
		lines = l.shortLayout(id, f).lines
		if f.bareFrom != 0 && id >= f.bareFrom && len(e.sentence(f.Style)) < len(lines) {
			return e.sentence(f.Style), true
		}
		return lines, true
	case Command, reply, Answer:
		if l.hasReplyInLine(id-1, f) {
			return nil, true
		}
		if f.folding >= foldsReplies {
			return l.shortLayout(id, f).lines, true
		}
	}
	return nil, false
}

// hasReplyInLine reports whether an entry is a command that the frame draws with its reply.
func (l *Log) hasReplyInLine(id ID, f Frame) bool {
	_, isCommand := l.Entry(id).(Command)
	return isCommand && f.folding >= foldsReplies && id >= l.reader.page && l.shortLayout(id, f).hasReply
}

// shortLayout returns a check, an answer, a command or a reply at the frame's level of folding.
func (l *Log) shortLayout(id ID, f Frame) layout {
	it, s := l.item(id), f.Style
	short := &it.short[f.folding]
	if short.style == s {
		return *short
	}
	*short = layout{style: s}
	sharesRows, isTight := f.folding >= foldsRows, f.folding >= foldsTightly
	switch e := it.entry.(type) {
	case Check:
		short.lines = e.withProofInLine(s, f.folding >= foldsLaterProofs)
	case Command:
		e.Line = assertions.ShortenIDs(widget.Clip(e.Line, maxCommandBytes))
		r, _ := l.Entry(id + 1).(reply)
		gist := r.gist(s)
		if sharesRows {
			gist = cmp.Or(gist, r.inOneRow(s))
		}
		if isTight {
			e = e.withinWidth(s.Width)
		}
		short.lines, short.hasReply = e.withReplyInLine(gist, s)
	case Answer:
		short.lines = e.Lines(s)
		if sharesRows {
			short.lines = e.tightLines(s)
		}
	case reply:
		e = e.withoutLogTimes()
		short.lines = e.Lines(s)
		if isTight {
			short.lines = e.tightLines(s)
		}
	}
	return *short
}

// withProofInLine returns the check's sentence, with its proof on the last line if that has room for all of it.
// Of a proof that needs several lines, the first may stand there.
func (c Check) withProofInLine(s Style, onlyFirstProof bool) []string {
	lines := c.sentence(s)
	last := &lines[len(lines)-1]
	room := s.Width - widget.Width(*last+separator)
	proof := []string{c.Result.ShortProof(s.Theme, s.Lang, room)}
	if proof[0] == "" {
		proof = c.Result.ProofLines(s.Theme, s.Lang, s.Width-2)
	}
	if onlyFirstProof {
		proof = firstProof(proof)
	}
	if len(proof) > 0 && widget.Width(proof[0]) <= room {
		*last += s.Theme.Faint.Render(separator) + proof[0]
		proof = proof[1:]
	}
	return append(lines, widget.Indent("  ", proof)...)
}

// firstProof returns the lines before the second arrow's proof. Each proof has one arrow between its call and its
// reply, and a call that stands alone has its arrow at the start of the next line.
func firstProof(lines []string) []string {
	var arrows []int
	for i, line := range lines {
		if strings.Contains(line, "→") {
			arrows = append(arrows, i)
		}
	}
	switch {
	case len(arrows) < 2:
		return lines
	case strings.HasPrefix(lines[arrows[1]], "→"):
		return lines[:max(arrows[0]+1, arrows[1]-1)]
	}
	return lines[:arrows[1]]
}

// tightLines lets a reason of one paragraph begin on the verdict's line, if that saves a row.
func (a Answer) tightLines(s Style) []string {
	const unwrapped = 1000 // cells
	apart, verdict := a.Lines(s), a.Verdict.Lines(s)
	reason := s.Markdown.Lines(resp.EscapeControls(a.Reason.Text.In(s.Lang)), unwrapped)
	if len(verdict) != 1 || len(reason) != 1 {
		return apart
	}
	joined := widget.WrapLines(verdict[0]+s.Theme.Faint.Render(separator)+reason[0], s.textWidth())
	if len(joined) < len(apart) {
		return joined
	}
	return apart
}

// withinWidth returns the command cut to so many cells, with its prompt.
func (c Command) withinWidth(width int) Command {
	c.Line = widget.Truncate(strings.ReplaceAll(Printable(c.Line), "\n", " "), max(1, width-widget.Width(c.Prompt)))
	return c
}

// withReplyInLine returns the command with the gist of its reply after it. If there is none, or it needs its own row,
// ok is false, and the command stands alone.
func (c Command) withReplyInLine(gist string, s Style) (lines []string, ok bool) {
	lines = c.Lines(s)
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

// inOneRow returns all lines of a short reply side by side, or "" if they need more than a row.
func (r reply) inOneRow(s Style) string {
	rows, fits := r.unfolded(s)
	row := strings.Join(rows, s.Theme.Faint.Render(separator))
	if !fits || r.isOpen || widget.Width(row) > s.Width {
		return ""
	}
	return row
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
