package lesson

import (
	"fmt"
	"strings"

	"redislab/lab/say"
	"redislab/tui/i18n"
	"redislab/tui/internal/savedtest"
)

// saveTest saves everything that was done as a Go test. It shows the test below the commands that run it, and below what it can't repeat.
func (m *stepModel) saveTest() {
	lang := m.common.Lang
	if !m.run.isIdle() {
		m.notice.say(i18n.NotPossibleNow)
		return
	}
	saved, err := m.run.session.SaveTest(m.run.ctx, lang, m.common.IsGuest)
	if err != nil {
		m.notice.set(say.In(lang, err))
		return
	}
	title, lines := fmt.Sprintf(i18n.TestSaved.In(lang), saved.File), []string{i18n.TestRunHint.In(lang)}
	if m.common.IsGuest {
		lines[0] = i18n.TestSavedOnServer.In(lang)
	}
	addCommands := func(commands []string) {
		for _, command := range commands {
			lines = append(lines, "  "+m.common.Theme.Accent.Render(command))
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
	m.panes.showText(title, append(lines, strings.Split("\n"+strings.ReplaceAll(saved.Source, "\t", "  "), "\n")...), nil)
}
