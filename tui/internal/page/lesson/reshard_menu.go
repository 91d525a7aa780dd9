package lesson

import (
	"fmt"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
)

// The menu's reshard is large enough to see in the slot bar, and slow enough to watch.
const (
	menuReshardSlots    = 3000
	menuReshardDuration = "15s"
)

// reshardItem returns the line of the faults menu that moves slots from one master to another.
func (m *menusModel) reshardItem() faultMenuItem {
	item := faultMenuItem{label: i18n.FaultReshard.In(m.common.Lang)}
	item.askMore = func(string) tea.Cmd { return m.askReshard() }
	item.Menu.Key, item.Menu.Note = "e", i18n.FaultReshardNote
	if len(m.runningMasters()) < 2 {
		item.disabledReason = i18n.NotPossibleNow.In(m.common.Lang)
	}
	return item
}

func (m *menusModel) runningMasters() (ids []string) {
	for _, n := range m.seen.view.WithoutOutsiders().Nodes {
		if n.Role == view.Master && n.State == view.StateUp {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// askReshard asks for the master that gives slots, and then for the one that gets them.
func (m *menusModel) askReshard() tea.Cmd {
	lang, masters, slotsOf := m.common.Lang, m.runningMasters(), m.slotCounts()
	askMaster := func(title string, isPossible func(id string) bool, next func(id string) tea.Cmd) tea.Cmd {
		var choices []choice
		for _, id := range masters {
			c := choice{label: id, note: fmt.Sprintf(i18n.ReshardSlotCountFmt.In(lang), slotsOf[id])}
			c.next = func() tea.Cmd { return next(id) }
			if !isPossible(id) {
				c.whyNot = i18n.NotPossibleNow.In(lang)
			}
			choices = append(choices, c)
		}
		return m.ask(title, choices)
	}
	hasSlots := func(id string) bool { return slotsOf[id] > 0 }
	return askMaster(i18n.ReshardAskSource.In(lang), hasSlots, func(from string) tea.Cmd {
		count, isOther := min(menuReshardSlots, slotsOf[from]), func(id string) bool { return id != from }
		return askMaster(fmt.Sprintf(i18n.ReshardAskTargetFmt.In(lang), count), isOther, func(to string) tea.Cmd {
			return m.injectFault(reshardLine(count, from, to))
		})
	})
}

func reshardLine(count int, from, to string) string {
	return fmt.Sprintf("reshard %d %s %s over %s", count, from, to, menuReshardDuration)
}

// slotCounts returns how many slots each master has.
func (m *menusModel) slotCounts() map[string]int {
	counts := map[string]int{}
	for _, o := range m.seen.view.SlotMap() {
		counts[o.Node] += o.Last - o.First + 1
	}
	return counts
}
