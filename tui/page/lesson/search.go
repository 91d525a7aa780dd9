package lesson

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"sync/atomic"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/play"
	"redislab/lab/explore"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// openSearch asks how much a search may break. The search has labs of its own, with the settings that this one began with.
func (m *Model) openSearch() {
	lang := m.common.Lang
	if m.session == nil || m.busy() {
		m.setNotice(i18n.NotPossibleNow.In(lang))
		return
	}
	m.openChoiceMenu(i18n.SearchTitle.In(lang), []string{i18n.SearchOneNode.In(lang), i18n.SearchMinority.In(lang), i18n.SearchAnything.In(lang)}, func(i int) tea.Cmd {
		m.menus = nil
		return m.search(explore.Budgets()[i])
	})
}

// searchLine matches a line of a lesson's text that offers the search.
var searchLine = regexp.MustCompile("(?m)^.*`x`.*\n?")

// withoutSearch removes the offer to search from a text, if the learner may not search.
func (m *Model) withoutSearch(text string) string {
	if m.common.Search != nil || !m.ex.Free && !m.ex.Searchable {
		return text
	}
	return searchLine.ReplaceAllString(text, "")
}

func (m *Model) search(budget explore.Budget) tea.Cmd {
	search, topology, lang, progress := m.common.Search, m.plan, m.common.Lang, new(atomic.Pointer[explore.Report])
	m.searching = progress
	return m.run(opLab, func(ctx context.Context, _ Session) doneMsg {
		r, err := search(ctx, topology, budget, lang, func(r explore.Report) { progress.Store(&r) })
		return doneMsg{err: err, found: &r}
	})
}

// searchStatus says how far the search has got.
func (m *Model) searchStatus() string {
	if r := m.searching.Load(); r != nil {
		return fmt.Sprintf(i18n.SearchProgress.In(m.common.Lang), m.spin.View(), r.Tried, r.Wanted, r.Faults)
	}
	return fmt.Sprintf(i18n.SearchBegins.In(m.common.Lang), m.spin.View())
}

// showFound shows the result of a search on the whole page. In a playground, enter then plays it.
func (m *Model) showFound(r explore.Report) {
	lang := m.common.Lang
	if r.Failure == nil {
		m.setNotice(fmt.Sprintf(i18n.SearchNothing.In(lang), r.Tried))
		return
	}
	m.pager = &widget.Pager{Title: fmt.Sprintf(i18n.SearchFound.In(lang), r.Tried), Text: strings.Split(strings.Trim(r.Failure.In(lang), "\n"), "\n")}
	if m.ex.Free {
		ex := play.Slowly(m.plan, r.Failure.Scenario)
		m.foundScenario = &ex
	}
	m.SetSize()
}
