package lesson

import (
	"fmt"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// The menu's reshard is large enough to see in the slot bar, and slow enough to watch.
const (
	menuReshardSlots    = 3000
	menuReshardDuration = "15s"
)

// reshardItem returns the line of the faults menu that moves slots from one master to another.
func (m *menusModel) reshardItem() faultMenuItem {
	item := faultMenuItem{label: i18n.FaultReshard.In(m.common.Lang), askMore: func(string) tea.Cmd {
		m.askReshard()
		return nil
	}}
	item.Menu.Key, item.Menu.Note = "e", i18n.FaultReshardNote
	if len(m.runningMasters()) < 2 {
		item.disabledReason = i18n.NotPossibleNow.In(m.common.Lang)
	}
	return item
}

func (m *menusModel) runningMasters() (ids []string) {
	for _, n := range m.seen.view.Nodes {
		if n.Role == lab.Master && n.State == lab.StateUp {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// askReshard asks for the master that gives slots, and then for the one that gets them.
func (m *menusModel) askReshard() {
	slotsOf := map[string]int{}
	for _, o := range m.seen.view.SlotMap() {
		slotsOf[o.Node] += o.Last - o.First + 1
	}
	lang, masters := m.common.Lang, m.runningMasters()
	list := func(isPossible func(id string) bool) []widget.MenuItem {
		items := make([]widget.MenuItem, len(masters))
		for i, id := range masters {
			items[i] = widget.MenuItem{Label: id, Note: fmt.Sprintf(i18n.ReshardSlotCountFmt.In(lang), slotsOf[id])}
			if !isPossible(id) {
				items[i].DisabledReason = i18n.NotPossibleNow.In(lang)
			}
		}
		return items
	}
	sources := list(func(id string) bool { return slotsOf[id] > 0 })
	m.openNumberedMenu(i18n.ReshardAskSource.In(lang), sources, func(i int) tea.Cmd {
		from := masters[i]
		count := min(menuReshardSlots, slotsOf[from])
		targets := list(func(id string) bool { return id != from })
		m.openNumberedMenu(fmt.Sprintf(i18n.ReshardAskTargetFmt.In(lang), count), targets, func(j int) tea.Cmd {
			return m.injectFault(fmt.Sprintf("reshard %d %s %s over %s", count, from, masters[j], menuReshardDuration))
		})
		return nil
	})
}
