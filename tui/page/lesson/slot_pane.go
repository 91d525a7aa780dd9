package lesson

import (
	"context"
	"time"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/slots"
	"redislab/tui/widget"
)

type (
	slotsMsg struct {
		answer    slots.QueryResult
		pollAgain bool // schedule the next look
	}
	slotsPollMsg struct{}
)

const (
	slotsPollInterval   = time.Second // time between two looks
	pollsPerSlotRefresh = 5           // after this many looks, ask the nodes again even if nothing has moved
)

// slotPane is the slot map with the state of its polling.
type slotPane struct {
	slots.Model
	polling   bool
	pollCount int
}

// slotsFocused reports whether keys go to the slot map.
func (m *Model) slotsFocused() bool {
	return m.eventsView == slotMap && m.focus == eventsPane && len(m.menus) == 0
}

// toggleSlots shows the slot map in the events pane, or returns to the step.
func (m *Model) toggleSlots() tea.Cmd {
	switch {
	case !m.inCluster():
		m.setNotice(i18n.BeliefsNeedCluster.In(m.common.Lang))
		return nil
	case m.session == nil:
		m.setNotice(i18n.NotPossibleNow.In(m.common.Lang))
		return nil
	case m.eventsView != slotMap || m.slotsFocused():
		m.toggleEventsView(slotMap, true, "")
	}
	if m.eventsView != slotMap {
		m.setFocus(stepPane)
		return nil
	}
	m.setFocus(eventsPane)
	poll := !m.slots.polling
	m.slots.polling = true
	return m.querySlots(true, poll)
}

// handleSlotKey passes a key to the slot map. It returns false if the key is for the page.
func (m *Model) handleSlotKey(msg tea.KeyMsg) (tea.Cmd, bool) {
	line, taken := m.slots.HandleKey(msg)
	switch {
	case !taken && msg.String() == "esc":
		m.projectorMode = false
		return m.toggleSlots(), true
	case !taken:
		return nil, false
	case line != "" && m.busy():
		m.setNotice(i18n.NotPossibleNow.In(m.common.Lang))
		return nil, true
	case line != "":
		return m.runLabCommand(line), true
	}
	return m.querySlots(false, false), true
}

// querySlots asks the nodes for what the slot map shows. With poll it repeats this as long as the pane
// is open.
func (m *Model) querySlots(fresh, poll bool) tea.Cmd {
	if m.session == nil || m.eventsView != slotMap || m.phase == phaseClosing {
		m.slots.polling = m.slots.polling && !poll
		return nil
	}
	q, ask := m.slots.NextQuery(fresh)
	ask = ask && m.eventsViewVisible()
	if !ask && !poll {
		return nil
	}
	gen, s, life := m.sessionToken, m.session, m.ctx
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(life, viewTimeout)
		defer cancel()
		msg := slotsMsg{pollAgain: poll}
		if ask {
			msg.answer = q.Run(ctx, s.Probe)
		}
		return sessionMsg{gen, msg}
	}
}

func (m *Model) handleSlots(msg slotsMsg) tea.Cmd {
	m.slots.SetResult(msg.answer)
	if !msg.pollAgain {
		return nil
	}
	gen := m.sessionToken
	return m.common.WrapWaitingCmd(tea.Tick(slotsPollInterval, func(time.Time) tea.Msg { return sessionMsg{gen, slotsPollMsg{}} }))
}

func (m *Model) handleSlotsPoll() tea.Cmd {
	m.slots.pollCount++
	return m.querySlots(m.slots.pollCount%pollsPerSlotRefresh == 0, true)
}

// openSlotsHint returns the key that opens the slot map, if the lesson has a cluster.
func (m *Model) openSlotsHint() []key.Binding {
	if !m.inCluster() {
		return nil
	}
	return []key.Binding{m.keys.FooterHint(m.common.Lang, page.ToggleSlots, i18n.SlotsKeyLabel.In(m.common.Lang))}
}

// slotHints returns the keys of the slot map.
func (m *Model) slotHints() []key.Binding {
	lang, k := m.common.Lang, m.keys
	if m.slots.Typing() {
		return []key.Binding{widget.KeyHint("enter", i18n.SlotsZoomIn.In(lang)), widget.KeyHint("esc", i18n.Cancel.In(lang))}
	}
	var hints []key.Binding
	switch {
	case m.slots.IsMigrating():
		hints = []key.Binding{widget.KeyHint("n", i18n.SlotsMoveNextKey.In(lang)), widget.KeyHint("a", i18n.SlotsMoveRemainingKeys.In(lang)), widget.KeyHint("u", i18n.SlotsUndoMove.In(lang))}
	case m.slots.ShowsOneSlot():
		hints = []key.Binding{widget.KeyHint("o", i18n.SlotsStartMove.In(lang)), widget.KeyHint("←→", i18n.SlotsOtherMaster.In(lang))}
	default:
		hints = []key.Binding{widget.KeyHint("enter", i18n.SlotsZoomIn.In(lang)), widget.KeyHint("←↑↓→", i18n.MoveKeyLabel.In(lang))}
	}
	return append(hints, widget.KeyHint("esc", i18n.SlotsZoomOut.In(lang)), widget.KeyHint("/", i18n.SlotsFindKey.In(lang)), k.FooterHint(lang, page.OpenConsole, ""), k.FooterHint(lang, page.NextPane, ""),
		k.FooterHint(lang, page.ShowHelp, ""))
}
