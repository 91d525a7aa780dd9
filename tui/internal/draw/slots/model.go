package slots

import (
	"fmt"
	"slices"

	"github.com/charmbracelet/bubbles/textinput"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
)

// zoomLevel says how much of the cluster the pane shows.
type zoomLevel int

const (
	allSlots  zoomLevel = iota // the map, with one cell for several slots
	cellSlots                  // the slots of one cell
	oneSlot                    // the keys of one slot and the replies for them
)

// Model is the state of the pane.
type Model struct {
	width, height int
	view          view.View
	stage         topo.Stage
	ownedSlots    []view.Owned
	movingSlots   []view.Moving

	level        zoomLevel
	cursorSlot   int    // the slot under the cursor, on every level
	otherMaster  string // the master to compare with the slot's own, while the slot is not open
	searchedKey  string // the key that the learner typed to get here
	scrollOffset int    // index of the first visible key

	typing bool
	input  textinput.Model
	result QueryResult
}

// New returns a pane that shows the map.
func New() Model { return Model{input: newInput()} }

// SetSize sets the size of the pane.
func (m *Model) SetSize(width, height int) { m.width, m.height = width, height }

// SetView applies a new view of the lab. Masters get the colours that they have on the stage.
func (m *Model) SetView(v view.View, s topo.Stage) {
	m.view, m.stage, m.ownedSlots, m.movingSlots = v, s, v.WithoutOutsiders().SlotMap(), v.Moving()
}

// Typing reports whether the learner is typing, so that letters are text.
func (m *Model) Typing() bool { return m.typing }

// IsMigrating reports whether the pane shows a slot that is being moved to another master.
func (m *Model) IsMigrating() bool { return m.level == oneSlot && m.currentMigration().inProgress() }

// ShowsOneSlot reports whether the pane shows a single slot.
func (m *Model) ShowsOneSlot() bool { return m.level == oneSlot }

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

// cursorSlotRange returns the slots of the cell under the cursor.
func (m *Model) cursorSlotRange() view.Slots {
	first := m.cursorSlot / m.slotsPerCell() * m.slotsPerCell()
	return view.Slots{First: first, Last: first + m.slotsPerCell() - 1}
}

// slotsPerRow is how many slots the list shows in one row.
const slotsPerRow = 4

// HandleKey handles a key. It returns a command for the lab to run, or "", and reports whether the pane used the key.
func (m *Model) HandleKey(key tea.KeyMsg) (line string, taken bool) {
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
			m.goTo(m.level+1, m.cursorSlot, "")
		}
		return "", true
	case m.level == oneSlot:
		return m.handleSlotKey(name)
	}
	return "", m.moveCursor(name)
}

func (m *Model) goTo(l zoomLevel, slot int, key string) {
	m.level, m.cursorSlot, m.searchedKey, m.scrollOffset = l, slot, key, 0
}

// moveCursor moves the cursor on the map or in the list. It reports whether the key does that.
func (m *Model) moveCursor(name string) bool {
	one, row := m.slotsPerCell(), m.slotsPerCell()*m.columns()
	if m.level == cellSlots {
		one, row = 1, slotsPerRow
	}
	step, ok := map[string]int{
		"left": -one, "right": one, "up": -row, "down": row, "home": -view.SlotCount, "end": view.SlotCount,
		"pgup": -m.slotsPerCell() * m.columns(), "pgdown": m.slotsPerCell() * m.columns(),
	}[name]
	if to := m.cursorSlot + step; 0 <= to && to < view.SlotCount {
		m.cursorSlot = to
	} else if name == "home" || name == "end" {
		m.cursorSlot = min(max(0, to), view.SlotCount-1)
	}
	return ok
}

// handleSlotKey handles a key while the pane shows a single slot.
func (m *Model) handleSlotKey(name string) (line string, taken bool) {
	mv := m.currentMigration()
	switch name {
	case "up", "down", "pgup", "pgdown":
		m.scrollOffset += map[string]int{"up": -1, "down": 1, "pgup": -m.keyRows(), "pgdown": m.keyRows()}[name]
		m.scrollOffset = max(0, min(m.scrollOffset, len(m.result.keys)-m.keyRows()))
	case "left", "right":
		m.selectNextMaster(name == "right")
	case "o":
		if mv.inProgress() || mv.from == "" || mv.to == "" {
			return "", true
		}
		return fmt.Sprintf("open-slot %d %s", m.cursorSlot, mv.to), true
	case "n", "a", "u":
		if !mv.inProgress() {
			return "", true
		}
		if name == "a" && m.stage.HasSlotsLeftOpen(m.view) && !(mv.migrating && mv.importing) { // close-slot needs both masters
			return "fix-slots", true
		}
		return map[string]string{
			"n": fmt.Sprintf("move-keys %d 1", m.cursorSlot),
			"a": fmt.Sprintf("close-slot %d %s", m.cursorSlot, mv.to),
			"u": fmt.Sprintf("close-slot %d %s", m.cursorSlot, mv.from),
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

func (v migration) inProgress() bool { return v.migrating || v.importing }

func (m *Model) currentMigration() migration {
	var mv migration
	for _, n := range view.ClusterNodes(m.view) {
		for _, o := range n.Cluster.Open {
			if o.Slot == m.cursorSlot {
				mv.from, mv.to = o.From, o.To
				mv.migrating = mv.migrating || n.ID == o.From
				mv.importing = mv.importing || n.ID == o.To
			}
		}
	}
	if mv.inProgress() {
		return mv
	}
	masters := m.masters()
	mv.from = m.slotOwner(m.cursorSlot)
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
	mv, masters := m.currentMigration(), m.masters()
	masters = slices.DeleteFunc(masters, func(id string) bool { return id == mv.from })
	if mv.inProgress() || len(masters) == 0 {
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

// slotOwner returns the master of a slot according to most nodes, or "" if it has none.
func (m *Model) slotOwner(slot int) string {
	for _, o := range m.ownedSlots {
		if slot <= o.Last {
			return o.Node
		}
	}
	return ""
}
