package coding

import (
	"context"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/practice"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/workspace"
	"redislab/tui/internal/ui/i18n"
)

// upgrade is the offer of the latest tests to an older folder, and its result.
type upgrade struct {
	isAvailable bool
	from        practice.Edition // of the folder
	result      workspace.Upgraded
}

// loadCourse reads which exercises the folder has, and which have passed.
func (m *Model) loadCourse() {
	edition := m.workspace.Edition()
	m.exercises, m.passed = edition.Exercises(), m.workspace.Passed()
	m.upgrade.from, m.upgrade.isAvailable = edition, edition != practice.Latest
}

func (m *Model) asksToUpgrade() bool { return m.shown == page.UpgradeTests && m.upgrade.isAvailable }

func (m *Model) isUpgrading() bool { return m.job != nil && m.job.isUpgrading }

func (m *Model) startUpgrade() tea.Cmd {
	w := m.workspace
	m.attempt = nil
	m.show(page.NoAction)
	cmd := m.start(func(ctx context.Context) func() tea.Cmd {
		result, err := w.Upgrade(ctx)
		return func() tea.Cmd {
			if err != nil {
				m.err, m.stamp = err, w.Stamp() // a new run would hide the error
				return nil
			}
			m.upgrade.result = result
			m.loadCourse()
			run := m.goTo(workspace.Next(m.exercises, m.passed))
			m.show(page.UpgradeTests)
			return run
		}
	})
	m.job.isUpgrading = true
	return cmd
}

func (m *Model) upgradeLines(width int) (lines []string) {
	c := m.common
	if m.upgrade.isAvailable {
		return c.Markdown.Lines(i18n.PracticeUpgradeAbout.In(c.Lang), width)
	}
	for _, text := range m.upgrade.result.Paragraphs() {
		lines = paragraphs(lines, c.Markdown.Lines(text.In(c.Lang), width))
	}
	return lines
}
