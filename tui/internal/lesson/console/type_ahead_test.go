package console

import (
	"slices"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"
)

// echoedCommands returns the lines of the output that show a command.
func echoedCommands(m Model) (lines []string) {
	for _, line := range m.outputLines() {
		if _, command, ok := strings.Cut(line, "> "); ok {
			lines = append(lines, command)
		}
	}
	return lines
}

func TestLinesEnteredWhileACommandRuns(t *testing.T) {
	m := testModel(fakeNode{"SET k v": "+OK\r\n", "GET k": "$1\r\nv\r\n"})
	defer m.Close()
	m, cmd := pressKeys(t, m, textKey("SET k v"), enterKey)
	m, more := pressKeys(t, m, textKey("GET k"), enterKey, textKey("@nobody PING"), enterKey, enterKey)
	if more != nil || !m.Empty() {
		t.Fatalf("something else runs already, or %q is left", m.Line())
	}
	for cmd != nil {
		m, cmd = m.Update(cmd())
	}
	if got, want := echoedCommands(m), []string{"SET k v", "GET k", "@nobody PING"}; !slices.Equal(got, want) {
		t.Errorf("ran %q, want %q", got, want)
	}
	if len(m.Waiting()) > 0 {
		t.Errorf("%q still wait, want none", m.Waiting())
	}
}

func TestPastedLinesRunOneByOne(t *testing.T) {
	m := testModel(fakeNode{"SADD s a b": ":2\r\n", "GET k": "$1\r\nv\r\n"})
	defer m.Close()
	m, cmd := pressKeys(t, m, tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("SADD s a b\r\n\nGET k\nSET ke"), Paste: true})
	for cmd != nil {
		m, cmd = m.Update(cmd())
	}
	if got, want := echoedCommands(m), []string{"SADD s a b", "GET k"}; !slices.Equal(got, want) || m.Line() != "SET ke" {
		t.Errorf("ran %q, want %q; %q is left", got, want, m.Line())
	}
}

func TestInterruptDropsQueuedLines(t *testing.T) {
	m := testModel(fakeNode{"BLPOP q 0": "hang", "FLUSHALL": "+OK\r\n"})
	defer m.Close()
	m, cmd := pressKeys(t, m, textKey("BLPOP q 0"), enterKey, textKey("FLUSHALL"), enterKey)
	if cmd != nil {
		t.Fatal("two commands run at a time")
	}
	if !m.Interrupt() || len(m.queuedLines) > 0 {
		t.Errorf("%q is still to run", m.queuedLines)
	}
}
