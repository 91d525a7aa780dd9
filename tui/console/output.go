package console

import (
	"slices"
	"strings"

	"redislab/tui/widget"
)

// These limit the memory of a long session. They also keep the screen fast, because each new text wraps all kept lines
// again.
const (
	maxOutputLines = 1000
	maxOutputBytes = 256 << 10
	maxLineBytes   = 8 << 10 // bytes
)

// Print appends text to the output.
func (m *Model) Print(text string) {
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	m.outputLines = slices.Clone(lastLines(append(m.outputLines, sanitized(lastLines(lines))...)))
	m.rewrap()
}

// lastLines returns as many of the last lines as the console keeps.
func lastLines(lines []string) []string {
	lines = lines[max(0, len(lines)-maxOutputLines):]
	size := 0
	for i, line := range slices.Backward(lines) {
		size += min(len(line), maxLineBytes)
		if size > maxOutputBytes {
			return lines[i+1:]
		}
	}
	return lines
}

// sanitized returns a copy of lines that is safe for the screen.
func sanitized(lines []string) []string {
	out := make([]string, len(lines))
	for i, line := range lines {
		if len(line) > maxLineBytes {
			line = line[:maxLineBytes] + " …"
		}
		out[i] = strings.Clone(printable(line)) // without Clone, a part of the text would keep all of it in memory
	}
	return out
}

// maxPagerLines limits the lines that Overflow returns.
const maxPagerLines = 10 * maxOutputLines

// Overflow returns the lines of a reply if the console is too low to show it. Otherwise it returns nil.
func (m Model) Overflow(msg DoneMsg) []string {
	lines := strings.Split(strings.TrimSuffix(msg.shownOutput(), "\n"), "\n")
	room := m.height - 1                              // one line is for the prompt
	isPlan := strings.HasPrefix(msg.typed, "echo no") // it leaves nothing to watch
	if msg.streaming || msg.Redirect != nil && msg.followRedirects || msg.ChangesTopology() && !isPlan {
		return nil
	}
	rows := 0
	for _, line := range lines {
		if rows += len(widget.WrapLines(line[:min(len(line), maxLineBytes)], max(1, m.width))); rows > room {
			return sanitized(lines[:min(len(lines), maxPagerLines)])
		}
	}
	return nil
}

// clear removes all output.
func (m *Model) clear() {
	m.outputLines = nil
	m.rewrap()
}

// rewrap wraps the output to the console's width and scrolls to its end. The output is no taller than its lines, so that the prompt
// follows right below.
func (m *Model) rewrap() {
	wrapped := make([]string, 0, len(m.outputLines))
	for _, l := range m.outputLines {
		wrapped = append(wrapped, widget.WrapLines(l, max(1, m.width))...)
	}
	m.output.Width, m.output.Height = m.width, max(0, min(m.height-1, len(wrapped)))
	m.output.SetContent(strings.Join(wrapped, "\n"))
	m.output.GotoBottom()
}

// View draws the console: the output, and the prompt as the last line.
func (m Model) View(t *widget.Theme) []string {
	if m.height < 1 {
		return nil
	}
	var lines []string
	if m.output.Height > 0 {
		lines = strings.Split(m.output.View(), "\n")
	}
	return append(lines, m.promptLine(t))
}

func (m Model) promptLine(t *widget.Theme) string {
	switch {
	case m.streaming && m.busyTargetID != "":
		return t.Faint.Render(widget.Truncate(m.texts.Streaming, m.width))
	case m.Asking():
		return t.Accent.Render(m.Prompt()) + m.inputView(t, m.width-widget.Width(m.Prompt()), m.texts.Answer)
	case m.foreground != nil:
		return t.Faint.Render(widget.Truncate(m.texts.Running+" "+printable(m.foreground.openLine), m.width))
	case m.busyTargetID != "":
		return t.Faint.Render(widget.Truncate(m.texts.Waiting, m.width))
	}
	p := m.Prompt()
	room := m.width - widget.Width(p)
	if room < 12 && widget.Width(p) > 12 { // keep room to type in a narrow pane
		p = widget.Truncate(m.Target().ID, max(4, m.width/3)) + "> "
		room = m.width - widget.Width(p)
	}
	hint := m.texts.Placeholder
	if s, ok := m.Suggested(); ok {
		hint = m.texts.Suggest + " " + m.suggestionInput(s)
	}
	return t.Accent.Render(p) + m.inputView(t, room, hint)
}
