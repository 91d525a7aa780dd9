package console

import (
	"github.com/charmbracelet/bubbles/cursor"
	"github.com/charmbracelet/bubbles/textinput"
	"github.com/charmbracelet/lipgloss"

	"redislab/tui/widget"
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

// SetLine replaces the typed text and puts the cursor at its end.
func (m *Model) SetLine(line string) {
	m.input.SetValue(line)
	m.input.CursorEnd()
}

// inputView draws the input line in width cells, or hint if it is empty. It changes a copy of the input
// for this one drawing, because the width depends on the prompt, which differs between nodes.
func (m Model) inputView(t *widget.Theme, width int, hint string) string {
	in := m.input
	in.Placeholder, in.PlaceholderStyle = hint, t.Faint
	in.Cursor.Style = cursorStyle(t)
	if !m.focused {
		in.Blur()
	}
	if m.Empty() {
		in.Width = max(1, width)
		return widget.Truncate(in.View(), width)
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
