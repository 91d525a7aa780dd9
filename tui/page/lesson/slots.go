package lesson

import (
	"context"
	"time"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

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
	slotsEvery = time.Second // time between two looks
	slotsFresh = 5           // after this many looks, ask the nodes again even if nothing has moved
)

// slotPane is the slot map with the state of its polling.
type slotPane struct {
	slots.Model
	polling bool
	looks   int
}

// slotsFocused reports whether keys go to the slot map.
func (m *Model) slotsFocused() bool {
	return m.form == slotMap && m.focus == eventsPane && len(m.menus) == 0
}

// toggleSlots shows the slot map in the events pane, or returns to the step.
func (m *Model) toggleSlots() tea.Cmd {
	switch {
	case !m.inCluster():
		m.say(m.common.S.NoCluster)
		return nil
	case m.session == nil:
		m.say(m.common.S.NotNow)
		return nil
	case m.form != slotMap || m.slotsFocused():
		m.toggle(slotMap, true, "")
	}
	if m.form != slotMap {
		m.setFocus(stepPane)
		return nil
	}
	m.setFocus(eventsPane)
	poll := !m.slots.polling
	m.slots.polling = true
	return m.lookAtSlots(true, poll)
}

// slotKey passes a key to the slot map. It returns false if the key is for the page.
func (m *Model) slotKey(msg tea.KeyMsg) (tea.Cmd, bool) {
	line, taken := m.slots.Key(msg)
	switch {
	case !taken && msg.String() == "esc":
		m.large = false
		return m.toggleSlots(), true
	case !taken:
		return nil, false
	case line != "" && m.busy():
		m.say(m.common.S.NotNow)
		return nil, true
	case line != "":
		return m.line(line), true
	}
	return m.lookAtSlots(false, false), true
}

// lookAtSlots asks the nodes for what the slot map shows. With poll it repeats this as long as the pane
// is open.
func (m *Model) lookAtSlots(fresh, poll bool) tea.Cmd {
	if m.session == nil || m.form != slotMap || m.phase == closing {
		m.slots.polling = m.slots.polling && !poll
		return nil
	}
	q, ask := m.slots.Question(fresh)
	ask = ask && m.formVisible()
	if !ask && !poll {
		return nil
	}
	gen, s, life := m.gen, m.session, m.life
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(life, lookLimit)
		defer cancel()
		msg := slotsMsg{poll: poll}
		if ask {
			msg.answer = q.Ask(ctx, s.Probe)
		}
		return stamped{gen, msg}
	}
}

func (m *Model) slotsSeen(msg slotsMsg) tea.Cmd {
	m.slots.Take(msg.answer)
	if !msg.poll {
		return nil
	}
	gen := m.gen
	return m.common.Later(tea.Tick(slotsEvery, func(time.Time) tea.Msg { return stamped{gen, slotsPollMsg{}} }))
}

func (m *Model) slotsPoll() tea.Cmd {
	m.slots.looks++
	return m.lookAtSlots(m.slots.looks%slotsFresh == 0, true)
}

// slotsHint returns the key that opens the slot map, if the lesson has a cluster.
func (m *Model) slotsHint() []key.Binding {
	if !m.inCluster() {
		return nil
	}
	return []key.Binding{m.keys.Hint(m.common.S, page.ToggleSlots, m.common.S.SlotsView)}
}

// slotHints returns the keys of the slot map.
func (m *Model) slotHints() []key.Binding {
	s, k := m.common.S, m.keys
	if m.slots.Typing() {
		return []key.Binding{widget.Hint("enter", s.SlotsIn), widget.Hint("esc", s.Cancel)}
	}
	var hints []key.Binding
	switch {
	case m.slots.IsOpen():
		hints = []key.Binding{widget.Hint("n", s.SlotsNext), widget.Hint("a", s.SlotsRest), widget.Hint("u", s.SlotsBack)}
	case m.slots.InSlot():
		hints = []key.Binding{widget.Hint("o", s.SlotsOpen), widget.Hint("←→", s.SlotsOther)}
	default:
		hints = []key.Binding{widget.Hint("enter", s.SlotsIn), widget.Hint("←↑↓→", s.Move)}
	}
	return append(hints, widget.Hint("esc", s.SlotsOut), widget.Hint("/", s.SlotsGoTo), k.Hint(s, page.OpenConsole, ""), k.Hint(s, page.NextPane, ""),
		k.Hint(s, page.ShowHelp, ""))
}
