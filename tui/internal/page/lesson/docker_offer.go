package lesson

import (
	"context"
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// dockerOffer has the Docker commands that the learner may use instead of a line. It is also the message with them.
type dockerOffer struct {
	line     kit.Cmd
	commands []string
}

// nextContainerLine returns the first line on the screen that controls containers. What works for a later line depends
// on how the learner carries out this one.
func (m *stepModel) nextContainerLine() (line kit.Cmd, ok bool) {
	shown, l := m.Offered(), m.run.lab()
	if len(shown) == 0 {
		shown = m.listedLines()
	}
	for _, c := range shown {
		if l != nil && c.ControlsContainers(l) {
			return c, true
		}
	}
	return line, false
}

// requestDockerOffer asks the engine in the background, since a container can change at any time.
func (m *stepModel) requestDockerOffer() tea.Cmd {
	line, ok := m.nextContainerLine()
	if !ok {
		return nil
	}
	l := m.run.lab()
	return m.run.query(func(ctx context.Context, _ Session) tea.Msg {
		return dockerOffer{line, line.DockerCommands(ctx, l)}
	})
}

// dockerLines draws the offer while its line is on the screen. Each command stays on one line, to be copied.
func (m *stepModel) dockerLines(s transcript.Style) []string {
	offer := m.docker
	if len(offer.commands) == 0 || m.console.Busy() {
		return nil
	}
	if line, ok := m.nextContainerLine(); !ok || line != offer.line {
		return nil
	}
	label := i18n.DockerInstead
	if len(m.VisibleLines()) > 1 {
		label = i18n.Format(i18n.DockerInsteadOfFmt, offer.line.Input())
	}
	var commands []string
	for _, command := range offer.commands {
		commands = append(commands, widget.WrapStyled(s.Theme.Accent, command, s.Width)...)
	}
	lead := label.In(s.Lang)
	if widget.Width(lead)+widget.MaxWidth(commands) <= s.Width {
		return widget.Indent(s.Theme.Faint.Render(lead), commands)
	}
	return slices.Concat(widget.WrapStyled(s.Theme.Faint, lead, s.Width), commands)
}
