package console

import (
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/ui/widget"
)

// The library does the editing. This tests what the console promises about it.
func TestTyping(t *testing.T) {
	key := func(k tea.KeyType) tea.KeyMsg { return tea.KeyMsg{Type: k} }
	space := tea.KeyMsg{Type: tea.KeySpace, Runes: []rune{' '}}
	wordBack := tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune{'b'}, Alt: true}
	for _, c := range []struct {
		name string
		keys []tea.KeyMsg
		want string // | marks the cursor
	}{
		{"typing", []tea.KeyMsg{textKey("SET"), space, textKey("k")}, "SET k|"},
		{"insert in the middle", []tea.KeyMsg{textKey("ac"), key(tea.KeyLeft), textKey("b")}, "ab|c"},
		{"chinese", []tea.KeyMsg{textKey("复制"), key(tea.KeyBackspace)}, "复|"},
		{"ends", []tea.KeyMsg{textKey("abc"), key(tea.KeyHome), textKey("x"), key(tea.KeyEnd), textKey("y")}, "xabcy|"},
		{"kill a word", []tea.KeyMsg{textKey("GET some key"), key(tea.KeyCtrlW)}, "GET some |"},
		{"by words", []tea.KeyMsg{textKey("GET some key"), wordBack, wordBack}, "GET |some key"},
		{"a paste keeps to the line", []tea.KeyMsg{{Type: tea.KeyRunes, Runes: []rune("b\tc\x1b"), Paste: true}}, "b c|"},
		{"a huge paste is refused", []tea.KeyMsg{{Type: tea.KeyRunes, Runes: []rune(strings.Repeat("x", maxInputLen+10)), Paste: true}},
			"|"},
		{"the end of the line after leafing", []tea.KeyMsg{textKey("abc"), key(tea.KeyHome), key(tea.KeyUp), key(tea.KeyDown)}, "abc|"},
	} {
		m := testModel(fakeNode{})
		m, _ = pressKeys(t, m, c.keys...)
		line, at := []rune(m.input.Value()), m.input.Position()
		if got := string(line[:at]) + "|" + string(line[at:]); got != c.want {
			t.Errorf("%s: %.80q, want %.80q", c.name, got, c.want)
		}
		m.Close()
	}
}

// The program may run on another machine than the learner's, and must not read that machine's clipboard.
func TestClipboardIsNotRead(t *testing.T) {
	m := testModel(fakeNode{})
	defer m.Close()
	if _, cmd := m.Update(tea.KeyMsg{Type: tea.KeyCtrlV}); cmd != nil {
		t.Errorf("ctrl+v asks for a %T, want cmd = nil", cmd())
	}
}

// In a line longer than the screen, the cursor is always visible and nothing exceeds the width.
func TestCursorIsSeen(t *testing.T) {
	m := testModel(fakeNode{})
	defer m.Close()
	m.SetLine(strings.Repeat("长x", 40))
	for at := range 81 {
		m.input.SetCursor(at)
		for _, width := range []int{5, 20, 21} {
			got := m.inputView(plainTheme(), width, "")
			if widget.Width(got) > width || !strings.Contains(got, "▏") {
				t.Errorf("at %d of %d cells: %q; want widget.Width(got) at most %v, got to contain %q", at, width, got, width, "▏")
			}
		}
	}
}
