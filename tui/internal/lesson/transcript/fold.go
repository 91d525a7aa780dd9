package transcript

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// maxBytesPerCell bounds the work on a line before it is measured.
const maxBytesPerCell = 4

// readyText is how a server's log says that it has come up.
const readyText = "Ready to accept"

var (
	// termPattern matches code in Markdown, and the names of fields such as master_link_status.
	termPattern = regexp.MustCompile("`[^`\n]{3,}`|[a-z0-9]+(_[a-z0-9]+)+")
	// verdictPattern matches the lines that matter in any step.
	verdictPattern = regexp.MustCompile(
		`^(\[(OK|ERR|WARNING)\]|role:|cluster_state:)|,fail\b|` + readyText)
	planPattern = regexp.MustCompile(`^(M: |Master\[|Adding replica |\[WARNING\])`)
	// nodeDetailPattern matches the bus port and the times in a line of CLUSTER NODES, which ends in the slots.
	nodeDetailPattern = regexp.MustCompile(`@\d+\S*( \S+ \S+) \d+ \d+ `)
	// nodeLinePattern matches such a line's ID, port and flags, the start of its master's ID, and its slots.
	nodeLinePattern = regexp.MustCompile(`^(\w{40}) \S*(:\d+)@\S+( \S+)(?: -|( \w{6})\w{34}) \d+ \d+ \d+ \w+(.*)`)
	// fieldNamePattern matches a line of an array in which the value may follow on the next line.
	fieldNamePattern = regexp.MustCompile(`[13579]\) "[a-z-]+"$`)
)

// SetSubject says what the next replies are about. A folded reply keeps the lines that have this Markdown's code.
func (l *Log) SetSubject(markdown string) {
	l.subject = nil
	for _, term := range termPattern.FindAllString(markdown, -1) {
		l.subject = append(l.subject, strings.Trim(term, "`"))
	}
	slices.Sort(l.subject)
	l.subject = slices.Compact(l.subject)
}

// isGoodStart reports whether the reply is the log of a server that has come up.
func (r reply) isGoodStart() bool {
	isReady := func(line string) bool { return strings.Contains(line, readyText) }
	return r.isOutput && !r.isOpen && len(r.lines) > 2 && slices.ContainsFunc(r.lines, isReady)
}

// folded returns the most relevant lines in their order, and a note that says how to see all.
func (r reply) folded(s Style) []string {
	var essential []int
	if !r.isOpen {
		essential = r.essentialLines()
	}
	shown := r.relevantLines(s.ReplyRows, essential)
	isQuestion := r.isOpen && strings.Contains(r.lines[len(r.lines)-1], "?") // it stays above the further questions
	if isQuestion && slices.ContainsFunc(r.lines, planPattern.MatchString) {
		shown = r.planLines(max(s.ReplyRows, len(r.essentialLines())+1))
	}
	return r.rowsOf(shown, essential, s)
}

// tightLines is like Lines, with short IDs. A program's long output isn't filled up with lines that say nothing on the
// step's subject. In a shorter one, such as a list of nodes, each line may matter.
func (r reply) tightLines(s Style) []string {
	row := r.inOneRow(s)
	if row != "" {
		return []string{row}
	}
	if _, fits := r.unfolded(s); fits || r.isOpen {
		r.lines = slices.Clone(r.lines)
		for i, line := range r.lines {
			if !s.KeepsIDs && widget.Width(line) > s.Width {
				r.lines[i] = assertions.ShortenIDs(line)
			}
		}
		return r.Lines(s)
	}
	essential, scores := r.essentialLines(), r.scores(s.ReplyRows)
	shown := r.relevantLines(s.ReplyRows, essential)
	isLong := r.isOutput && len(r.lines) > 3*s.ReplyRows
	var kept []int
	for n, i := range shown {
		isResult := n == len(shown)-1
		if !isLong || isResult || scores[i] > 0 || slices.Contains(essential, i) {
			kept = append(kept, i)
		}
	}
	if len(kept) == 0 { // it has only blank lines
		return r.Lines(s)
	}
	rows := r.rowsOf(kept, essential, s)
	last := len(rows) - 2
	joined := rows[last] + " " + rows[last+1]
	if widget.Width(joined) <= s.Width {
		return append(rows[:last], joined)
	}
	return rows
}

// rowsOf returns the lines with some indices, and the note.
func (r reply) rowsOf(shown, essential []int, s Style) (rows []string) {
	spare := max(0, s.ReplyRows-len(shown))
	for n, i := range shown {
		if r.isOpen && n == len(shown)-1 { // it may be a question
			spare = max(spare, 2)
		}
		maxRows := 1 + spare
		if slices.Contains(essential, i) {
			maxRows = max(maxRows, maxEssentialRows)
		}
		wrapped := r.shortened(i, s, maxRows)
		spare = max(0, spare-len(wrapped)+1)
		rows = append(rows, wrapped...)
	}
	note := i18n.ReplyShortened.In(s.Lang)
	if len(shown) < len(r.lines) {
		note = fmt.Sprintf(i18n.ReplyFolded.In(s.Lang), len(shown), len(r.lines)+r.dropped)
	}
	if r.isOpen {
		return slices.Insert(rows, 0, s.Theme.Faint.Render(note))
	}
	return append(rows, s.Theme.Faint.Render(note))
}

// shortened returns the line with an index in at most maxRows rows.
func (r reply) shortened(i int, s Style, maxRows int) []string {
	line := widget.Clip(r.lines[i], maxBytesPerCell*s.Width*maxRows)
	if !r.isOpen && !s.KeepsIDs { // otherwise an ID may be the answer to a question
		line = assertions.ShortenIDs(line)
	}
	if s.KeepsIDs && widget.Width(line) > s.Width {
		line = nodeLinePattern.ReplaceAllString(line, "$1 $2$3$4$5")
	}
	if widget.Width(line) > s.Width {
		line = nodeDetailPattern.ReplaceAllString(line, "…$1 … ")
	}
	rows, last := widget.WrapLines(line, s.Width), maxRows-1
	if len(rows) > maxRows {
		rows = append(rows[:last], widget.Truncate(strings.Join(rows[last:], " "), s.Width))
	}
	return rows
}

// relevantLines returns the ascending indices of the essential lines, and of others up to n in all. Among equals, it
// prefers the beginning of a reply and the end of an output. An output keeps its last line, which is its result.
func (r reply) relevantLines(n int, essential []int) []int {
	var others []int
	for i, line := range r.lines {
		if strings.TrimSpace(line) != "" {
			others = append(others, i)
		}
	}
	kept := slices.Clone(essential)
	if r.isOutput && len(others) > 0 {
		slices.Reverse(others)
		if !slices.Contains(kept, others[0]) {
			kept = append(kept, others[0])
		}
	}
	others = slices.DeleteFunc(others, func(i int) bool { return slices.Contains(kept, i) })
	room := n - len(kept)
	if !r.isOpen {
		scores := r.scores(n)
		slices.SortStableFunc(others, func(a, b int) int { return cmp.Compare(scores[b], scores[a]) })
		hasVerdict := len(essential) > 0 || slices.ContainsFunc(r.lines, verdictPattern.MatchString)
		if r.isOutput && hasVerdict { // the rest needs its order
			others = slices.DeleteFunc(others, func(i int) bool { return scores[i] == 0 })
		}
		if len(others) > 0 && scores[others[0]] > 0 { // the step may be about that line
			room = max(room, 1)
		}
	}
	kept = append(kept, others[:max(0, min(room, len(others)))]...)
	slices.Sort(kept)
	return kept
}

// planLines returns the indices of at most n lines: the plan that redis-cli asks about, and its question.
func (r reply) planLines(n int) (indices []int) {
	last := len(r.lines) - 1
	for i, line := range r.lines[:last] {
		if planPattern.MatchString(line) && len(indices) < n-1 {
			indices = append(indices, i)
		}
	}
	return append(indices, last)
}

// scores rates each line. A term counts the more, the fewer lines have it, and not at all if more than n do.
func (r reply) scores(n int) []int {
	scores := make([]int, len(r.lines))
	rate := func(matches func(line string) bool) {
		var found []int
		for i, line := range r.lines {
			if matches(line) {
				found = append(found, i)
			}
		}
		for _, i := range found {
			scores[i] = max(scores[i], n+1-len(found))
			if i+1 < len(scores) && fieldNamePattern.MatchString(r.lines[i]) {
				scores[i+1] = scores[i]
			}
		}
	}
	rate(verdictPattern.MatchString)
	for _, term := range r.subject {
		rate(func(line string) bool { return strings.Contains(line, term) })
	}
	return scores
}

// Unfold returns the last folded reply that is in the window or above it on the same page, and its command. It returns
// no lines if there is none.
func (w Window) Unfold() (command string, lines []string) {
	l := w.log
	for id := w.last.entry; id >= max(l.first, min(w.from.entry, l.reader.page)); id-- {
		switch e := l.Entry(id).(type) {
		case reply:
			_, fits := e.unfolded(w.frame.Style)
			if !fits && lines == nil {
				lines = e.all(w.frame.Lang)
			}
		case Command:
			if lines != nil {
				return Printable(e.Prompt + widget.Clip(e.Line, maxCommandBytes)), lines
			}
		}
	}
	return "", lines
}
