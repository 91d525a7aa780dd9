package lesson

import (
	"slices"
	"strings"
	"unicode"

	"redislab/exercises/kit"
	"redislab/tui/widget"
)

// lastReplies is what the nodes have answered in a step. The page repeats it in one line while another pane hides the console.
type lastReplies struct {
	last    kit.Typed
	refusal kit.Typed // the latest error before last, such as a MOVED, which is often what the step is about
}

const errorReplyPrefix = "(error) "

func (r *lastReplies) add(t kit.Typed) {
	if t.Cmd.Node == kit.LabNode && t.Cmd.Input() != t.Cmd.Line || strings.TrimSpace(t.Reply) == "" { // the picture shows the lab's own commands
		return
	}
	if strings.HasPrefix(r.last.Reply, errorReplyPrefix) {
		r.refusal = r.last
	}
	r.last = t
}

// The least room for a command, and for a reply beside another one.
const (
	minEchoWidth  = 24
	minReplyWidth = 20
)

// line returns the last command and its reply in at most width cells, after the refusal if there is room. It returns "" if there was no reply.
func (r lastReplies) line(t *widget.Theme, width int) string {
	const separator = " · "
	if r.last.Reply == "" {
		return ""
	}
	last := exchangeLine(t, r.last, width)
	if room := width - widget.Width(last+separator); r.refusal.Reply != "" && room >= minEchoWidth+minReplyWidth {
		return exchangeLine(t, r.refusal, room) + separator + last
	}
	return last
}

func exchangeLine(t *widget.Theme, x kit.Typed, width int) string {
	const arrow = " → "
	reply, isError := strings.CutPrefix(x.Reply[:min(len(x.Reply), 4*width)], errorReplyPrefix)
	lines := strings.FieldsFunc(strings.ToValidUTF8(reply, "·"), unicode.IsControl)
	if len(lines) > 1 {
		lines = slices.DeleteFunc(lines, func(l string) bool { return strings.HasPrefix(l, "# ") }) // the headings of INFO
	}
	reply, style := oneLine(strings.Join(lines, " ")), t.Bold
	if isError {
		style = t.Warn
	}
	echo := strings.Join(strings.FieldsFunc(x.Cmd.Echo(), unicode.IsControl), " ")
	echo = widget.Truncate(echo, max(minEchoWidth, width-widget.Width(arrow+reply)))
	return echo + arrow + style.Render(widget.Truncate(reply, width-widget.Width(echo+arrow)))
}
