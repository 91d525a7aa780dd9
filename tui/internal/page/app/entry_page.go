package app

import (
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/page/welcome"
	"redislab/tui/internal/ui/i18n"
)

// entryPage recognizes the page that the command line has opened. The learner has come from no other page, so leaving
// this one ends the program. It is nil once they have gone on to a page below it.
type entryPage func(page.Page) bool

// openEntryLesson opens the lesson that the command line names.
type openEntryLesson page.OpenLesson

// isLab reports whether a page is a lesson, or the question before one. So the next lesson of a course counts too.
func isLab(p page.Page) bool { return is[*lesson.Model](p) || is[*welcome.Model](p) }

// updateEntry forgets an entry page that has closed, and tells the pages whether leaving ends the program.
func (m *Model) updateEntry() {
	if m.entry != nil && !slices.ContainsFunc(m.pages, m.entry) {
		m.entry = nil
	}
	m.common.LeavingQuits = m.entry != nil && m.entry(m.pages.top())
}

// goBack leaves the top page for the one that the learner came from.
func (m *Model) goBack() tea.Cmd {
	switch {
	case m.common.LeavingQuits && m.lesson() != nil: // a lesson closes its lab before it leaves
		return page.Send(quitMsg{})
	case m.common.LeavingQuits:
		return m.quit()
	case m.pages.top() == m.lessonList: // it is the lowest page, but the way to it leads through the start screen
		return m.open(page.OpenStartScreen)
	}
	m.leave()
	return nil
}

// withoutQuitting returns what a page does for esc, but with a hint in place of leaving, if that would end the program.
func (m *Model) withoutQuitting(onEscape tea.Cmd) tea.Cmd {
	if onEscape == nil || !m.common.LeavingQuits || m.lesson() != nil { // esc leaves no lab anyway
		return onEscape
	}
	hint := page.Notice{Text: i18n.HowToQuit.In(m.common.Lang)}
	return func() tea.Msg {
		msg := onEscape()
		if _, leaves := msg.(page.LeavePage); leaves {
			return hint
		}
		return msg
	}
}
