package slots

import (
	"fmt"
	"slices"

	"github.com/charmbracelet/bubbles/textinput"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/view"
	"redislab/tui/topo"
)

// level says how much of the cluster the pane shows.
type level int

const (
	allSlots  level = iota // the map, with one cell for several slots
	someSlots              // the slots of one cell
	oneSlot                // the keys of one slot and the replies for them
)

// Model is the state of the pane.
type Model struct {
	width, height int
	view          view.View
	stage         topo.Stage
	owned         []view.Owned
	moving        []view.Moving

	level       level
	slot        int    // the slot under the cursor, on every level
	otherMaster string // the master to compare with the slot's own, while the slot is not open
	named       string // the key that the learner typed to get here
	top         int    // index of the first visible key

	typing bool
	input  textinput.Model
	answer Answer
}

// New returns a pane that shows the map.
func New() Model { return Model{input: newInput()} }

// SetSize sets the size of the pane.
func (m *Model) SetSize(width, height int) { m.width, m.height = width, height }

// SetView applies a new view of the lab. Masters get the colours that they have on the stage.
func (m *Model) SetView(v view.View, s topo.Stage) {
	m.view, m.stage, m.owned, m.moving = v, s, v.SlotMap(), v.Moving()
}

// Typing reports whether the learner is typing, so that letters are text.
func (m *Model) Typing() bool { return m.typing }

// IsOpen reports whether the pane shows a slot that is being moved to another master.
func (m *Model) IsOpen() bool { return m.level == oneSlot && m.move().open() }

// InSlot reports whether the pane shows a single slot.
func (m *Model) InSlot() bool { return m.level == oneSlot }

// The map has eight rows and as many columns as fit.
const mapRows = 8

func (m *Model) columns() int {
	if m.width >= 64 {
		return 64
	}
	return 32
}

// slotsPerCell returns how many slots a cell of the map stands for.
func (m *Model) slotsPerCell() int { return view.SlotCount / (mapRows * m.columns()) }

// cursorSpan returns the slots of the cell under the cursor.
func (m *Model) cursorSpan() view.Slots {
	first := m.slot / m.slotsPerCell() * m.slotsPerCell()
	return view.Slots{First: first, Last: first + m.slotsPerCell() - 1}
}

// slotsPerRow is how many slots the list shows in one row.
const slotsPerRow = 4

// Key handles a key. It returns a command for the lab to run, or "", and reports whether the pane used the key.
func (m *Model) Key(key tea.KeyMsg) (line string, taken bool) {
	name := key.String()
	switch {
	case m.typing:
		m.handleInput(key)
		return "", true
	case name == "/" || len(name) == 1 && '0' <= name[0] && name[0] <= '9':
		m.typing = true
		m.input.SetValue("")
		if name != "/" {
			m.handleInput(key)
		}
		return "", true
	case name == "esc" && m.level > allSlots:
		m.level--
		return "", true
	case name == "enter":
		if m.level < oneSlot {
			m.goTo(m.level+1, m.slot, "")
		}
		return "", true
	case m.level == oneSlot:
		return m.slotKey(name)
	}
	return "", m.moveCursor(name)
}

func (m *Model) goTo(l level, slot int, key string) {
	m.level, m.slot, m.named, m.top = l, slot, key, 0
}

// moveCursor moves the cursor on the map or in the list. It reports whether the key does that.
func (m *Model) moveCursor(name string) bool {
	one, row := m.slotsPerCell(), m.slotsPerCell()*m.columns()
	if m.level == someSlots {
		one, row = 1, slotsPerRow
	}
	step, ok := map[string]int{
		"left": -one, "right": one, "up": -row, "down": row, "home": -view.SlotCount, "end": view.SlotCount,
		"pgup": -m.slotsPerCell() * m.columns(), "pgdown": m.slotsPerCell() * m.columns(),
	}[name]
	if to := m.slot + step; 0 <= to && to < view.SlotCount {
		m.slot = to
	} else if name == "home" || name == "end" {
		m.slot = min(max(0, to), view.SlotCount-1)
	}
	return ok
}

// slotKey handles a key while the pane shows a single slot.
func (m *Model) slotKey(name string) (line string, taken bool) {
	mv := m.move()
	switch name {
	case "up", "down", "pgup", "pgdown":
		m.top += map[string]int{"up": -1, "down": 1, "pgup": -m.keyRows(), "pgdown": m.keyRows()}[name]
		m.top = max(0, min(m.top, len(m.answer.keys)-m.keyRows()))
	case "left", "right":
		m.selectNextMaster(name == "right")
	case "o":
		if mv.open() || mv.from == "" || mv.to == "" {
			return "", true
		}
		return fmt.Sprintf("open-slot %d %s", m.slot, mv.to), true
	case "n", "a", "u":
		if !mv.open() {
			return "", true
		}
		return map[string]string{
			"n": fmt.Sprintf("move-keys %d 1", m.slot),
			"a": fmt.Sprintf("close-slot %d %s", m.slot, mv.to),
			"u": fmt.Sprintf("close-slot %d %s", m.slot, mv.from),
		}[name], true
	default:
		return "", false
	}
	return "", true
}

// migration describes a slot that moves between two masters. If the slot is not open, to is the master that the learner
// compares with.
type migration struct {
	from, to             string
	migrating, importing bool // as from and to report it
}

func (v migration) open() bool { return v.migrating || v.importing }

func (m *Model) move() migration {
	var mv migration
	for _, n := range m.view.Nodes {
		if n.Cluster == nil || n.State != view.StateUp || n.Silent {
			continue
		}
		for _, o := range n.Cluster.Open {
			if o.Slot == m.slot {
				mv.from, mv.to = o.From, o.To
				mv.migrating = mv.migrating || n.ID == o.From
				mv.importing = mv.importing || n.ID == o.To
			}
		}
	}
	if mv.open() {
		return mv
	}
	masters := m.masters()
	mv.from = m.owner(m.slot)
	if mv.from == "" && len(masters) > 0 {
		mv.from = masters[0]
	}
	masters = slices.DeleteFunc(masters, func(id string) bool { return id == mv.from })
	if len(masters) > 0 {
		mv.to = masters[max(0, slices.Index(masters, m.otherMaster))]
	}
	return mv
}

// selectNextMaster selects another master to compare with.
func (m *Model) selectNextMaster(forward bool) {
	mv, masters := m.move(), m.masters()
	masters = slices.DeleteFunc(masters, func(id string) bool { return id == mv.from })
	if mv.open() || len(masters) == 0 {
		return
	}
	step := len(masters) - 1
	if forward {
		step = 1
	}
	m.otherMaster = masters[(slices.Index(masters, mv.to)+step)%len(masters)]
}

// masters lists the running masters.
func (m *Model) masters() []string {
	var ids []string
	for _, n := range m.view.Nodes {
		if n.Cluster != nil && n.State == view.StateUp && n.Role == view.Master {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// owner returns the master of a slot according to most nodes, or "" if it has none.
func (m *Model) owner(slot int) string {
	for _, o := range m.owned {
		if slot <= o.Last {
			return o.Node
		}
	}
	return ""
}
