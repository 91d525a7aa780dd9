package lesson

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/say"
	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/ui/i18n"
)

// FaultSearcher searches a topology for faults that lose a write of the lab's own program. It calls progress after each
// schedule.
type FaultSearcher func(
	ctx context.Context, t lab.Topology, b explore.Budget, lang say.Lang, progress func(explore.Report),
) (explore.Report, error)

// openSearchMenu asks how much a search may break. The search has labs of its own, with the settings that this one
// began with.
func (m *Model) openSearchMenu() {
	var choices []choice
	for i, label := range []kit.Text{i18n.FaultBudgetOneNode, i18n.FaultBudgetMinority, i18n.FaultBudgetUnlimited} {
		search := func() tea.Cmd { return m.startFaultSearch(explore.Budgets()[i]) }
		choices = append(choices, choice{label: label.In(m.common.Lang), pick: search})
	}
	m.menus.offer(i18n.FaultSearchTitle.In(m.common.Lang), choices...)
}

func (m *Model) startFaultSearch(budget explore.Budget) tea.Cmd {
	search, topology, lang := m.SearchFaults, m.seen.topologySpec, m.common.Lang
	progress := new(atomic.Pointer[explore.Report])
	m.searchProgress = progress
	return m.step.startCommand(func(ctx context.Context, _ Session) operationDoneMsg {
		r, err := search(ctx, topology, budget, lang, func(r explore.Report) { progress.Store(&r) })
		return operationDoneMsg{Done: step.Done{Verdict: step.Verdict{Err: err}, IsSearch: true}, searchReport: &r}
	})
}

// searchStatus says how far the search has got.
func (m *Model) searchStatus() string {
	if r := m.searchProgress.Load(); r != nil {
		return fmt.Sprintf(i18n.FaultSearchProgress.In(m.common.Lang), m.run.spinner.View(), r.Tried, r.Wanted, r.Faults)
	}
	return fmt.Sprintf(i18n.FaultSearchStarted.In(m.common.Lang), m.run.spinner.View())
}

// showSearchResult shows the result of a search on the whole page. In a playground, enter then plays it.
func (m *Model) showSearchResult(r explore.Report) {
	lang := m.common.Lang
	if r.Failure == nil {
		m.notice.set(fmt.Sprintf(i18n.FaultSearchFoundNothing.In(lang), r.Tried))
		return
	}
	var scenario *kit.Exercise
	if m.step.Lesson().Free {
		ex := play.Slowly(m.seen.topologySpec, r.Failure.Scenario)
		scenario = &ex
	}
	story := strings.Split(strings.Trim(r.Failure.In(lang), "\n"), "\n")
	m.panel.showText(fmt.Sprintf(i18n.FaultSearchFound.In(lang), r.Tried), story, scenario)
}
