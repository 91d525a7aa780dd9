package assertions

import (
	"strings"

	"github.com/charmbracelet/x/ansi"

	"redislab/tui/widget"
)

// Line returns the proof in one line of at most width cells. If it is longer, the call and the reply share the room.
func (p Proof) Line(t *widget.Theme, width int) string {
	if p.Call == "" {
		return widget.Truncate(p.fromSource(t), width)
	}
	const arrow = " → "
	room, result := width-widget.Width(p.Node+" "+arrow), p.result(t)
	call := shortenCall(p.Call, max(1, room*2/3, room-widget.Width(result)))
	return widget.Truncate(p.Node+" "+t.Accent.Render(call)+arrow+result, width)
}

// abridged returns a proof that is wider than width without what proves nothing: the host that all nodes share, and the
// arguments of a call whose reply names its fields.
func (p Proof) abridged(t *widget.Theme, width int) Proof {
	if p.fits(t, width) {
		return p
	}
	p.Reply = strings.ReplaceAll(p.Reply, "127.0.0.1", "…")
	method, _, _ := strings.Cut(p.Call, "(")
	if method == "Info" || method == "ConfigGet" {
		p.Call = method + "(…)"
	}
	return p
}

func (p Proof) fits(t *widget.Theme, width int) bool {
	return widget.Width(p.Node+" "+p.Call+" → "+p.result(t)) <= width
}

// maxProofLines is how many lines a proof may take.
const maxProofLines = 3

// Lines is like Line, but moves the reply to further lines rather than shorten it.
func (p Proof) Lines(t *widget.Theme, width int) []string {
	var lines []string
	switch {
	case p.Call == "":
		lines = widget.WrapLines(p.fromSource(t), width)
	case p.fits(t, width):
		return []string{p.Line(t, width)}
	default:
		call := p.Node + " " + t.Accent.Render(shortenCall(p.Call, width-widget.Width(p.Node)-1))
		lines = append([]string{call}, widget.Indent("→ ", widget.WrapLines(p.result(t), width-2))...)
	}
	if last := maxProofLines - 1; len(lines) > maxProofLines {
		return append(lines[:last], widget.Truncate(lines[last]+" …", width))
	}
	return lines
}

// fromSource returns a proof that has no call.
func (p Proof) fromSource(t *widget.Theme) string {
	if p.Reply == "" {
		return t.Faint.Render(p.Node)
	}
	return t.Faint.Render(p.Node+" →") + " " + p.Reply
}

// result returns the reply, and the note as a comment, so that nobody takes it for Redis's words.
func (p Proof) result(t *widget.Theme) string {
	if p.Note == "" {
		return t.Bold.Render(p.Reply)
	}
	return t.Bold.Render(p.Reply) + t.Faint.Render(" // "+p.Note)
}

// shortenCall cuts the middle out of a call that is wider than width, since its last arguments often matter.
func shortenCall(call string, width int) string {
	if widget.Width(call) <= width {
		return call
	}
	end := ansi.TruncateLeft(call, widget.Width(call)-width/3, "")
	return widget.Truncate(call, width-widget.Width(end)) + end
}
