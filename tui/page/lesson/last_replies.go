package lesson

import (
	"regexp"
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

const (
	errorReplyPrefix = "(error) "
	arrow            = " → "
	maxKeptBytes     = 1 << 10 // of a command, and of its reply
)

// logPrefixPattern matches the process, the time and the level in a line of a server's log.
var logPrefixPattern = regexp.MustCompile(`^\d+:[A-Z] .{24} [.*#-] `)

func (r *lastReplies) add(t kit.Typed) {
	if t.Cmd.Node == kit.LabNode && t.Cmd.Input() != t.Cmd.Line || strings.TrimSpace(t.Reply) == "" { // the picture shows the lab's own commands
		return
	}
	if t.Cmd.Node == kit.LabNode { // a program prints its result last
		output := strings.TrimSpace(t.Reply)
		t.Reply = logPrefixPattern.ReplaceAllString(output[strings.LastIndexByte(output, '\n')+1:], "")
	}
	if strings.HasPrefix(r.last.Reply, errorReplyPrefix) {
		r.refusal = r.last
	}
	t.Cmd.Line, t.Reply = widget.Clip(t.Cmd.Line, maxKeptBytes), widget.Clip(t.Reply, maxKeptBytes)
	r.last = t
}

// repliesLine returns the step's last replies in at most width cells.
func (m *stepModel) repliesLine(width int) string {
	r := m.state().replies
	if m.ex.Challenge { // an earlier error is the symptom, which may be cured by now
		r.refusal = kit.Typed{}
	}
	return r.line(m.common.Theme, width)
}

// minEchoWidth is the least room for a command.
const minEchoWidth = 20

// line returns the last command and its reply in at most width cells, after the refusal if both fit. It returns "" if there was no reply.
func (r lastReplies) line(t *widget.Theme, width int) string {
	const separator, maxShortReply = " · ", 8
	switch {
	case r.last.Reply == "":
		return ""
	case r.refusal.Reply == "" || widget.Width(r.last.Reply) > maxShortReply:
		return exchangeLine(t, r.last, width)
	}
	last := exchangeLine(t, r.last, minEchoWidth+widget.Width(arrow)+maxShortReply)
	return exchangeLine(t, r.refusal, width-widget.Width(last+separator)) + separator + last
}

func exchangeLine(t *widget.Theme, x kit.Typed, width int) string {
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
	echo = widget.Truncate(echo, max(minEchoWidth, width*2/5, width-widget.Width(arrow+reply)))
	return echo + arrow + style.Render(widget.Truncate(reply, width-widget.Width(echo+arrow)))
}
