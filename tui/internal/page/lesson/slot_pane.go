package lesson

import (
	"context"
	"time"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/draw/slots"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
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

// querySlots asks the nodes for what the slot map shows. With poll it repeats this as long as the panel
// is open.
func (m *eventsModel) querySlots(fresh, poll bool) tea.Cmd {
	if !m.run.isUp() || m.panel.view != slotMap {
		m.slots.polling = m.slots.polling && !poll
		return nil
	}
	q, ask := m.slots.NextQuery(fresh)
	if !ask && !poll {
		return nil
	}
	return m.run.query(func(ctx context.Context, s Session) tea.Msg {
		msg := slotsMsg{pollAgain: poll}
		if ask {
			msg.answer = q.Run(ctx, s.Probe)
		}
		return msg
	})
}

// pollSlots refreshes the slot map if it is open, and starts its polling unless that runs already.
func (m *eventsModel) pollSlots() tea.Cmd {
	poll := !m.slots.polling
	m.slots.polling = true
	return m.querySlots(true, poll)
}

// handleSlotKey handles a key while the slot map has the keyboard. A letter that the map lacks works as in the menu.
func (m *Model) handleSlotKey(msg tea.KeyMsg) tea.Cmd {
	line, isTaken := m.events.slots.HandleKey(msg)
	switch {
	case line != "" && !m.run.isIdle():
		m.notice.say(i18n.NotPossibleNow)
	case line != "":
		return m.step.runLabCommand(line)
	case isTaken:
		return m.events.querySlots(false, false)
	case msg.String() == "esc" || msg.String() == "q":
		m.panel.close()
	case msg.String() == "tab":
		m.panel.mapHasKeys = false
	default:
		return m.handleAction(m.step.keys().Match(msg))
	}
	return nil
}

// slotHints returns the keys of the slot map.
func (m *eventsModel) slotHints() []key.Binding {
	lang := m.common.Lang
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
	return append(hints,
		widget.KeyHint("esc", i18n.SlotsZoomOut.In(lang)), widget.KeyHint("/", i18n.SlotsFindKey.In(lang)),
		widget.KeyHint("tab", i18n.ToPrompt.In(lang)), widget.KeyHint("?", i18n.HelpKeyLabel.In(lang)))
}
