package widget_test

import (
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/ui/widget"
)

func TestTheArrowsToTheSideStayInAGroup(t *testing.T) {
	m := widget.NewMenu("", []widget.MenuItem{{Group: "a"}, {Group: "a"}, {Group: "b"}, {Group: "b"}, {Group: "b"}})
	m.HasTwoColumns = true
	for from, want := range []int{1, 0, 4, 4, 2} {
		m.Cursor = from
		moved, _ := m.Update(tea.KeyMsg{Type: tea.KeyRight})
		if moved.Cursor != want {
			t.Errorf("right from %d leads to %d, want %d", from, moved.Cursor, want)
		}
	}
}
