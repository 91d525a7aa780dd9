package assertions

import (
	"cmp"
	"slices"
	"strings"

	"redislab/tui/internal/ui/widget"
)

// Line returns the whole proof in one line.
func (p Proof) Line(t *widget.Theme) string {
	switch {
	case p.Call != "":
		return p.question(t) + " → " + p.answer(t)
	case p.Parts[0].Text == "":
		return t.Faint.Render(p.Node)
	}
	return t.Faint.Render(p.Node+" →") + " " + p.Parts[0].Text
}

// maxAnswerLines is how many lines of its own a reply may take.
const maxAnswerLines = 2

// Lines returns the proof in lines of at most width cells. It never cuts the call, and only the end of a long reply.
func (p Proof) Lines(t *widget.Theme, width int) []string {
	line := lineWithin(t, width, p)
	switch {
	case line != "":
		return []string{line}
	case p.Call == "":
		return firstLines(widget.WrapLines(p.Line(t), width), 1+maxAnswerLines, width)
	}
	answer := firstLines(widget.WrapLines(p.answer(t), width-2), maxAnswerLines, width-2)
	return slices.Concat(widget.WrapLines(p.question(t), width), widget.Indent("→ ", answer))
}

func firstLines(lines []string, n, width int) []string {
	if len(lines) <= n {
		return lines
	}
	return append(lines[:n-1], widget.Truncate(lines[n-1]+" …", width))
}

// lineWithin returns whole proofs in one line, or "" if they are wider than width. To make them fit, it leaves out the
// host that all nodes share.
func lineWithin(t *widget.Theme, width int, proofs ...Proof) string {
	var whole, withoutHost []string
	for _, p := range proofs {
		whole = append(whole, p.Line(t))
		withoutHost = append(withoutHost, p.withoutHost().Line(t))
	}
	for _, lines := range [][]string{whole, withoutHost} {
		line := strings.Join(lines, "; ")
		if widget.Width(line) <= width {
			return line
		}
	}
	return ""
}

func (p Proof) withoutHost() Proof {
	p.Parts = slices.Clone(p.Parts)
	for i, part := range p.Parts {
		p.Parts[i].Text = strings.ReplaceAll(part.Text, "127.0.0.1:", ":")
	}
	return p
}

func (p Proof) question(t *widget.Theme) string { return p.Node + " " + t.Accent.Render(p.Call) }

// answer returns the parts of the reply. Their notes are faint, so that nobody takes them for Redis's words.
func (p Proof) answer(t *widget.Theme) string {
	var parts []string
	for _, part := range p.Parts {
		switch {
		case part.Text == "":
			parts = append(parts, t.Faint.Render(cmp.Or(part.Note, unknownPart)))
		case part.Note == "":
			parts = append(parts, t.Bold.Render(part.Text))
		default:
			parts = append(parts, t.Bold.Render(part.Text)+t.Faint.Render(" ("+part.Note+")"))
		}
	}
	return strings.Join(parts, ", ")
}
