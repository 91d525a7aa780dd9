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

// openSearchMenu asks how much a search may break. The search has labs of its own, with the settings that this one began with.
func (m *Model) openSearchMenu() {
	lang := m.common.Lang
	if m.session == nil || m.busy() {
		m.setNotice(i18n.NotPossibleNow.In(lang))
		return
	}
	m.openChoiceMenu(i18n.FaultSearchTitle.In(lang), []string{i18n.FaultBudgetOneNode.In(lang), i18n.FaultBudgetMinority.In(lang), i18n.FaultBudgetUnlimited.In(lang)}, func(i int) tea.Cmd {
		m.menus = nil
		return m.startFaultSearch(explore.Budgets()[i])
	})
}

// searchOfferPattern matches a line of a lesson's text that offers the search.
var searchOfferPattern = regexp.MustCompile("(?m)^.*`x`.*\n?")

// stripSearchOffer removes the offer to search from a text, if the learner may not search.
func (m *Model) stripSearchOffer(text string) string {
	if m.common.SearchFaults != nil || !m.ex.Free && !m.ex.Searchable {
		return text
	}
	return searchOfferPattern.ReplaceAllString(text, "")
}

func (m *Model) startFaultSearch(budget explore.Budget) tea.Cmd {
	search, topology, lang, progress := m.common.SearchFaults, m.topologySpec, m.common.Lang, new(atomic.Pointer[explore.Report])
	m.searchProgress = progress
	return m.startOperation(opLabCommand, func(ctx context.Context, _ Session) operationDoneMsg {
		r, err := search(ctx, topology, budget, lang, func(r explore.Report) { progress.Store(&r) })
		return operationDoneMsg{err: err, searchReport: &r}
	})
}

// searchStatus says how far the search has got.
func (m *Model) searchStatus() string {
	if r := m.searchProgress.Load(); r != nil {
		return fmt.Sprintf(i18n.FaultSearchProgress.In(m.common.Lang), m.spinner.View(), r.Tried, r.Wanted, r.Faults)
	}
	return fmt.Sprintf(i18n.FaultSearchStarted.In(m.common.Lang), m.spinner.View())
}

// showSearchResult shows the result of a search on the whole page. In a playground, enter then plays it.
func (m *Model) showSearchResult(r explore.Report) {
	lang := m.common.Lang
	if r.Failure == nil {
		m.setNotice(fmt.Sprintf(i18n.FaultSearchFoundNothing.In(lang), r.Tried))
		return
	}
	m.pager = &widget.Pager{Title: fmt.Sprintf(i18n.FaultSearchFound.In(lang), r.Tried), Text: strings.Split(strings.Trim(r.Failure.In(lang), "\n"), "\n")}
	if m.ex.Free {
		ex := play.Slowly(m.topologySpec, r.Failure.Scenario)
		m.foundScenario = &ex
	}
	m.SetSize()
}
