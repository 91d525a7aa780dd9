package assertions

import (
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

// maxProofLines is how many lines a proof may take.
const maxProofLines = 3

// Lines is like Line, but moves the reply to further lines rather than shorten it.
func (p Proof) Lines(t *widget.Theme, width int) []string {
	var lines []string
	switch {
	case p.Call == "":
		lines = widget.WrapLines(p.fromSource(t), width)
	case widget.Width(p.Node+" "+p.Call+" → "+p.result(t)) <= width:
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
