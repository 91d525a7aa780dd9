package lesson

import (
	"fmt"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/say"
	"redislab/tui/internal/lesson/savedtest"
	"redislab/tui/internal/ui/i18n"
)

// testSavedMsg is the result of saveTest.
type testSavedMsg struct {
	saved savedtest.Saved
	err   error
}

// saveTest saves everything that was done as a Go test. It works in the background, since copying the lab takes a second or more.
func (m *stepModel) saveTest() tea.Cmd {
	m.notice.say(i18n.TestSaving)
	ctx, session, lang, isGuest := m.run.ctx, m.run.session, m.common.Lang, m.common.IsGuest
	return m.run.tagWithSession(func() tea.Msg {
		saved, err := session.SaveTest(ctx, lang, isGuest)
		return testSavedMsg{saved, err}
	})
}

// showSavedTest shows a test below the commands that run it, and below what it can't repeat.
func (m *Model) showSavedTest(msg testSavedMsg) {
	lang, saved := m.common.Lang, msg.saved
	if msg.err != nil {
		m.notice.set(say.In(lang, msg.err))
		return
	}
	m.notice.clear()
	title, lines := fmt.Sprintf(i18n.TestSaved.In(lang), saved.File), []string{i18n.TestRunHint.In(lang)}
	if m.common.IsGuest {
		lines[0] = i18n.TestSavedOnServer.In(lang)
	}
	addCommands := func(commands []string) {
		for _, command := range commands {
			for line := range strings.Lines(strings.Replace(command, " DIR=", " \\\n  DIR=", 1)) { // a wrapped line would look like two commands
				lines = append(lines, "  "+m.common.Theme.Accent.Render(strings.TrimSuffix(line, "\n")))
			}
		}
	}
	addCommands(saved.Commands)
	if saved.NeedsClone {
		lines = append(lines, fmt.Sprintf(i18n.TestNeedsClone.In(lang), savedtest.ClonePlaceholder))
	}
	if len(saved.Gaps) > 0 {
		lines = append(lines, "", i18n.TestGaps.In(lang))
	}
	for _, gap := range saved.Gaps {
		lines = append(lines, "- "+gap)
	}
	lines = append(lines, "", i18n.TestAdoptHint.In(lang))
	addCommands(saved.Adopt)
	m.console.Print(title + "\n" + strings.Join(saved.Commands, "\n"))
	m.panel.showText(title, append(lines, strings.Split("\n"+strings.ReplaceAll(saved.Source, "\t", "  "), "\n")...), nil)
}
