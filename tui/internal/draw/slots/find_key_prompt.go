package slots

import (
	"strconv"

	"github.com/charmbracelet/bubbles/cursor"
	"github.com/charmbracelet/bubbles/textinput"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/view"
)

func newInput() textinput.Model {
	in := textinput.New()
	in.Prompt, in.CharLimit = "", 512
	in.Cursor.SetMode(cursor.CursorStatic)
	in.Focus()
	return in
}

// handleInput handles a key while the learner types a slot or a key.
func (m *Model) handleInput(key tea.KeyMsg) {
	switch key.String() {
	case "esc":
		m.typing = false
	case "enter":
		m.typing = false
		if text := m.input.Value(); text != "" {
			slot, name := parseTarget(text)
			m.goTo(oneSlot, slot, name)
		}
	default:
		m.input, _ = m.input.Update(key)
	}
}

// parseTarget parses the input: a slot's number or, if it is none, a key.
func parseTarget(text string) (slot int, key string) {
	if n, err := strconv.Atoi(text); err == nil && 0 <= n && n < view.SlotCount {
		return n, ""
	}
	return view.SlotOf(text), text
}
