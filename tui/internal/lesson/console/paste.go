package console

import (
	"slices"
	"strings"

	"redislab/tui/internal/ui/i18n"

	tea "github.com/charmbracelet/bubbletea"
)

// paste enters all lines of a text but the last one, which stays in the input line unless it ends there. A text that
// begins with a prompt of redis-cli is a transcript: its replies are left out.
func (m Model) paste(text string) (Model, tea.Cmd) {
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n")
	if !m.hasRoomFor(lines) { // the input would cut a command, and the rest would run
		m.Print(i18n.ConsolePasteTooLong.In(m.lang))
		return m, nil
	}
	isTranscript := !m.Continuing() && hasNodePrompt(lines[0])
	var cmds []tea.Cmd
	for i, line := range lines {
		if isTranscript && !m.Continuing() && isReply(line) {
			continue
		}
		var cmd tea.Cmd
		m, cmd = m.editInput(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(line), Paste: true})
		cmds = append(cmds, cmd)
		if i < len(lines)-1 && strings.TrimSpace(m.Line()) != "" {
			m, cmd = m.submit()
			cmds = append(cmds, cmd)
		}
	}
	return m, tea.Batch(cmds...)
}

// hasRoomFor reports whether no command gets too long if these lines are pasted.
func (m Model) hasRoomFor(lines []string) bool {
	command := m.earlierLines
	for _, line := range slices.Concat([]string{m.input.Value() + lines[0]}, lines[1:]) {
		command = command.with(line)
		if command.isTooLong() {
			return false
		}
		if _, isComplete := m.join(command); isComplete {
			command = nil
		}
	}
	return true
}
