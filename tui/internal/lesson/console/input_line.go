package console

import (
	"strings"

	"github.com/charmbracelet/bubbles/cursor"
	"github.com/charmbracelet/bubbles/textinput"
	"github.com/charmbracelet/lipgloss"

	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// maxInputLen limits the length of the line, so that a whole file pasted by mistake does not freeze the
// screen.
const maxInputLen = 64 << 10

// newInput returns the input line. It always has the focus: the console only passes it the keys that are
// for it.
func newInput() textinput.Model {
	in := textinput.New()
	in.Prompt, in.CharLimit = "", maxInputLen
	in.Cursor.SetMode(cursor.CursorStatic)
	in.KeyMap.Paste.SetEnabled(false) // ctrl+v would read the clipboard of this machine, which in a class is the teacher's. Terminals can paste without it
	in.Focus()
	return in
}

// SetLine replaces the typed text, with any lines that it continues, and puts the cursor at its end.
func (m *Model) SetLine(line string) {
	lines := strings.Split(line, "\n")
	last := len(lines) - 1
	m.earlierLines = lines[:last]
	m.input.SetValue(lines[last])
	m.input.CursorEnd()
}

// inputView draws the input line in width cells, and hint after the cursor if it is empty. It changes a copy of
// the input, because the width depends on the prompt, which differs between nodes.
func (m Model) inputView(t *widget.Theme, width int, hint string) string {
	in := m.input
	in.Cursor.Style = cursorStyle(t)
	if in.Value() == "" {
		return widget.Truncate(in.View()+hint, width)
	}
	in.Width = max(1, width-3) // leave room for the cursor and for half of a Chinese character at either end
	at := in.Position()
	in.CursorEnd() // the input only applies a new width when the cursor moves
	in.CursorStart()
	in.SetCursor(at)
	return widget.Truncate(in.View(), width)
}

// cursorStyle marks the cell at the cursor. It reverses the cell or, without colour, puts a bar before
// it.
func cursorStyle(t *widget.Theme) lipgloss.Style {
	if !t.Plain {
		return t.Primary
	}
	return t.Primary.Transform(func(cell string) string {
		if cell == " " {
			return "▏"
		}
		return "▏" + cell
	})
}

// Prompt returns the text before the input, which shows where the next line goes.
func (m Model) Prompt() string {
	if m.Asking() {
		return "> "
	}
	return m.promptOf(m.Target())
}

// promptOf returns a target's ID with the database and the open transaction, as redis-cli shows them.
func (m Model) promptOf(t Target) string {
	if c := m.clients[t.ID]; c != nil && m.busyTargetID != t.ID {
		return c.promptState.Prompt(t.ID)
	}
	return t.ID + "> "
}

// GhostWidth returns the room for each line of the ghost text, in a view of this width.
func (m Model) GhostWidth(width int) int { return max(1, width-widget.Width(m.Prompt())-1) }

// View draws the prompt. While it is empty and free, the lines of ghost stand after the cursor.
func (m Model) View(t *widget.Theme, width int, ghost []string) []string {
	switch {
	case m.Continuing():
		return m.continuedView(t, width)
	case !m.Empty():
		ghost = nil
	case m.Asking():
		ghost = []string{t.Faint.Render(i18n.JobAnswer.In(m.lang))}
	case m.Busy():
		return []string{t.Faint.Render(widget.Truncate(m.busyText(), width))}
	}
	if len(ghost) == 0 {
		ghost = []string{""}
	}
	lines := []string{m.inputView(t, width-widget.Width(m.Prompt()), ghost[0])}
	return widget.Indent(t.Key.Render(m.Prompt()), append(lines, widget.Indent(" ", ghost[1:])...))
}

// Height returns the number of lines that View draws without ghost text.
func (m Model) Height() int { return 1 + min(2, len(m.earlierLines)) }

// continuedView draws the first and the latest line of an incomplete command, and below them the input line.
func (m Model) continuedView(t *widget.Theme, width int) []string {
	const prompt = "> "
	draw := func(prompt, line string) string { return widget.Truncate(t.Key.Render(prompt)+line, width) }
	lines := []string{draw(m.Prompt(), m.earlierLines[0])}
	switch last := len(m.earlierLines) - 1; {
	case last == 1:
		lines = append(lines, draw(prompt, m.earlierLines[last]))
	case last > 1:
		lines = append(lines, draw("… ", m.earlierLines[last]))
	}
	hint := t.Faint.Render(i18n.ConsoleContinues.In(m.lang))
	return append(lines, t.Key.Render(prompt)+m.inputView(t, width-len(prompt), hint))
}

func (m Model) busyText() string {
	switch {
	case m.streaming:
		return i18n.ConsoleStreaming.In(m.lang)
	case m.foreground != nil:
		return i18n.JobRunning.In(m.lang) + " " + transcript.Printable(m.foreground.openLine)
	}
	return i18n.ConsoleWaiting.In(m.lang)
}
