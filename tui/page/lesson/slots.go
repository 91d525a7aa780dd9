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
		answer slots.Answer
		poll   bool // schedule the next look
	}
	slotsPollMsg struct{}
)

const (
	slotsPollInterval = time.Second // time between two looks
	slotsMaxAge       = 5           // after this many looks, ask the nodes again even if nothing has moved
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
		m.setNotice(i18n.NoCluster.In(m.common.Lang))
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

// slotKey passes a key to the slot map. It returns false if the key is for the page.
func (m *Model) slotKey(msg tea.KeyMsg) (tea.Cmd, bool) {
	line, taken := m.slots.Key(msg)
	switch {
	case !taken && msg.String() == "esc":
		m.projector = false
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
	if m.session == nil || m.eventsView != slotMap || m.phase == closing {
		m.slots.polling = m.slots.polling && !poll
		return nil
	}
	q, ask := m.slots.Question(fresh)
	ask = ask && m.eventsViewVisible()
	if !ask && !poll {
		return nil
	}
	gen, s, life := m.gen, m.session, m.ctx
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(life, viewTimeout)
		defer cancel()
		msg := slotsMsg{poll: poll}
		if ask {
			msg.answer = q.Ask(ctx, s.Probe)
		}
		return sessionMsg{gen, msg}
	}
}

func (m *Model) handleSlots(msg slotsMsg) tea.Cmd {
	m.slots.Take(msg.answer)
	if !msg.poll {
		return nil
	}
	gen := m.gen
	return m.common.Later(tea.Tick(slotsPollInterval, func(time.Time) tea.Msg { return sessionMsg{gen, slotsPollMsg{}} }))
}

func (m *Model) slotsPoll() tea.Cmd {
	m.slots.pollCount++
	return m.querySlots(m.slots.pollCount%slotsMaxAge == 0, true)
}

// slotsHint returns the key that opens the slot map, if the lesson has a cluster.
func (m *Model) slotsHint() []key.Binding {
	if !m.inCluster() {
		return nil
	}
	return []key.Binding{m.keys.Hint(m.common.Lang, page.ToggleSlots, i18n.SlotsView.In(m.common.Lang))}
}

// slotHints returns the keys of the slot map.
func (m *Model) slotHints() []key.Binding {
	lang, k := m.common.Lang, m.keys
	if m.slots.Typing() {
		return []key.Binding{widget.Hint("enter", i18n.SlotsZoomIn.In(lang)), widget.Hint("esc", i18n.Cancel.In(lang))}
	}
	var hints []key.Binding
	switch {
	case m.slots.IsOpen():
		hints = []key.Binding{widget.Hint("n", i18n.SlotsMoveNextKey.In(lang)), widget.Hint("a", i18n.SlotsMoveRest.In(lang)), widget.Hint("u", i18n.SlotsUndoMove.In(lang))}
	case m.slots.InSlot():
		hints = []key.Binding{widget.Hint("o", i18n.SlotsStartMove.In(lang)), widget.Hint("←→", i18n.SlotsOtherMaster.In(lang))}
	default:
		hints = []key.Binding{widget.Hint("enter", i18n.SlotsZoomIn.In(lang)), widget.Hint("←↑↓→", i18n.Move.In(lang))}
	}
	return append(hints, widget.Hint("esc", i18n.SlotsZoomOut.In(lang)), widget.Hint("/", i18n.SlotsGoTo.In(lang)), k.Hint(lang, page.OpenConsole, ""), k.Hint(lang, page.NextPane, ""),
		k.Hint(lang, page.ShowHelp, ""))
}
