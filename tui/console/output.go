package console

import (
	"strings"

	"redislab/tui/widget"
)

// maxLines and maxLine limit the memory of a long session. They also keep the screen fast, because each new text wraps all kept
// lines again.
const (
	maxLines = 1000
	maxLine  = 8 << 10 // bytes
)

// Print appends text to the output.
func (m *Model) Print(text string) {
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	m.lines = append(m.lines, sanitized(lines[max(0, len(lines)-maxLines):])...)
	if len(m.lines) > maxLines {
		m.lines = append([]string(nil), m.lines[len(m.lines)-maxLines:]...)
	}
	m.rewrap()
}

// sanitized returns a copy of lines that is safe for the screen.
func sanitized(lines []string) []string {
	out := make([]string, len(lines))
	for i, line := range lines {
		if len(line) > maxLine {
			line = line[:maxLine] + " …"
		}
		out[i] = strings.Clone(printable(line)) // without Clone, a part of the text would keep all of it in memory
	}
	return out
}

// maxPagerLines limits the lines that Overflow returns.
const maxPagerLines = 10 * maxLines

// Overflow returns the lines of a reply if the console is too low to show it together with its command. Otherwise it returns nil.
func (m Model) Overflow(msg DoneMsg) []string {
	lines := strings.Split(strings.TrimSuffix(msg.Output, "\n"), "\n")
	room := m.height - 2 // for the command and the prompt
	if msg.streaming || msg.Redirect != nil && msg.followRedirects {
		return nil
	}
	rows := 0
	for _, line := range lines {
		if rows += len(widget.WrapLines(line[:min(len(line), maxLine)], max(1, m.width))); rows > room {
			return sanitized(lines[:min(len(lines), maxPagerLines)])
		}
	}
	return nil
}

// clear removes all output.
func (m *Model) clear() {
	m.lines = nil
	m.rewrap()
}

// rewrap wraps the output to the console's width and scrolls to its end. The output is no taller than its lines, so that the prompt
// follows right below.
func (m *Model) rewrap() {
	wrapped := make([]string, 0, len(m.lines))
	for _, l := range m.lines {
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
	case m.streaming && m.running != "":
		return t.Faint.Render(widget.Cut(m.words.Streaming, m.width))
	case m.running != "":
		return t.Faint.Render(widget.Cut(m.words.Waiting, m.width))
	}
	p := m.Prompt()
	room := m.width - widget.Width(p)
	if room < 12 && widget.Width(p) > 12 { // keep room to type in a narrow pane
		p = widget.Cut(m.Target().ID, max(4, m.width/3)) + "> "
		room = m.width - widget.Width(p)
	}
	hint := m.words.Placeholder
	if s, ok := m.Suggested(); ok {
		hint = m.words.Suggest + " " + m.lineFor(s)
	}
	return t.Accent.Render(p) + m.inputView(t, room, hint)
}
