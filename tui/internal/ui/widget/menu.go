package widget

import (
	"fmt"
	"strings"

	tea "github.com/charmbracelet/bubbletea"
)

// MenuItem is a line of a menu. Key picks it directly. If DisabledReason is set, the item can't be
// picked, and the reason replaces the note. Items of one Group follow each other, and its name stands before the first.
type MenuItem struct{ Key, Label, Note, DisabledReason, Group string }

// Update returns the index of the picked item or one of these.
const (
	NothingPicked = -1 // nothing yet
	MenuClosed    = -2 // left without a choice
)

// Menu is a small list that lies over a page.
type Menu struct {
	Title, Hint string
	Text        string // a paragraph above the items
	Items       []MenuItem
	Cursor      int

	HasTwoColumns bool // for many short items
}

// NewMenu returns a menu with the cursor on the first item that can be picked.
func NewMenu(title string, items []MenuItem) Menu {
	m := Menu{Title: title, Items: items, Cursor: -1}
	return m.move(1)
}

// Update handles a key. It returns the index of the picked item, NothingPicked or MenuClosed.
func (m Menu) Update(msg tea.KeyMsg) (Menu, int) {
	switch key := msg.String(); key {
	case "esc", "q":
		return m, MenuClosed
	case "up", "shift+tab":
		return m.move(-1), NothingPicked
	case "down", "tab":
		return m.move(1), NothingPicked
	case "left", "right":
		if m.HasTwoColumns {
			from, to := m.groupOf(m.Cursor)
			half := (to - from + 1) / 2
			m.Cursor = min(from+(m.Cursor-from+half)%(2*half), to-1)
		}
	case "enter":
		if m.selectable(m.Cursor) {
			return m, m.Cursor
		}
	default:
		for i, it := range m.Items {
			if it.Key == key && m.selectable(i) {
				m.Cursor = i
				return m, i
			}
		}
	}
	return m, NothingPicked
}

func (m Menu) selectable(i int) bool {
	return i >= 0 && i < len(m.Items) && m.Items[i].DisabledReason == ""
}

func (m Menu) move(step int) Menu {
	for n, i := 0, m.Cursor; n < len(m.Items); n++ {
		i = (i + step + len(m.Items)) % len(m.Items)
		if m.selectable(i) {
			m.Cursor = i
			return m
		}
	}
	return m
}

// View draws the menu as a box of at most width × height. A longer list scrolls.
func (m Menu) View(t *Theme, width, height int) []string {
	clear(t.targets) // the page below takes no clicks
	label := 0
	for _, it := range m.Items {
		label = max(label, Width(it.Label))
	}
	inner := max(Width(m.Title)+4, Width(m.Hint), Width(m.Text))
	rows := make([]string, len(m.Items))
	for i, it := range m.Items {
		rows[i] = m.row(t, i, it, label)
		inner = max(inner, Width(rows[i]))
	}
	inner = min(inner, width-4)
	for i := range rows {
		if m.selectable(i) && t.targets != nil {
			rows[i] = t.Target(FitWidth(rows[i], inner), append(Arrows(m.Cursor, i, m.selectable), Press("enter")...))
		}
	}
	rows, inner = m.arrange(t, rows, inner, width-4)
	var text []string
	if m.Text != "" {
		text = WrapLines(m.Text, inner)
		text = text[:min(len(text), height/2)]
	}
	note, room := "", max(1, height-3-len(text))
	if len(rows) > room {
		note = fmt.Sprintf("%d/%d", m.Cursor+1, len(rows))
		from := min(max(0, m.Cursor-room/2), len(rows)-room)
		rows = rows[from : from+room]
		inner = min(max(inner, Width(m.Title)+Width(note)+7), width-4) // so that there is room for the note
	}
	rows = append(text, rows...)
	if m.Hint != "" {
		rows = append(rows, t.Faint.Render(Truncate(m.Hint, inner)))
	}
	return Box{Title: m.Title, Note: note, Width: inner + 4, Height: len(rows) + 2, Focused: true}.Render(t, rows)
}

// groupOf returns the range of the items that are in one group with an item.
func (m Menu) groupOf(i int) (from, to int) {
	from, to = i, i+1
	for from > 0 && m.Items[from-1].Group == m.Items[i].Group {
		from--
	}
	for to < len(m.Items) && m.Items[to].Group == m.Items[i].Group {
		to++
	}
	return from, to
}

// arrange puts the items' rows beside the names of their groups, and into two columns if the menu has room for them.
func (m Menu) arrange(t *Theme, rows []string, rowWidth, room int) (lines []string, width int) {
	names := 0
	for _, it := range m.Items {
		if it.Group != "" {
			names = max(names, Width(it.Group)+1)
		}
	}
	isSplit := m.HasTwoColumns && names+2*rowWidth+2 <= room
	for from, to := 0, 0; to < len(rows); {
		from, to = m.groupOf(to)
		group := rows[from:to]
		if isSplit {
			half := (len(group) + 1) / 2
			group = JoinSideBySide(FitBlock(group[:half], rowWidth+2, half), group[half:])
		}
		if names > 0 {
			group = Indent(t.Title.Render(FitWidth(m.Items[from].Group, names)), group)
		}
		lines = append(lines, group...)
	}
	if isSplit {
		return lines, names + 2*rowWidth + 2
	}
	return lines, min(names+rowWidth, room)
}

func (m Menu) row(t *Theme, i int, it MenuItem, label int) string {
	cursor, style := "  ", t.Bold
	if i == m.Cursor {
		cursor, style = "▸ ", t.Selected
	}
	note := it.Note
	if it.DisabledReason != "" {
		style, note = t.Faint, "— "+it.DisabledReason
	}
	row := cursor + t.Key.Render(FitWidth(it.Key, 2)) + style.Render(FitWidth(it.Label, label))
	if note != "" {
		row += "  " + t.Faint.Render(note)
	}
	return strings.TrimRight(row, " ")
}

// ChoiceLines draws the answer with index i of a question, with its number. A click on it yields target.
func ChoiceLines(t *Theme, i, cursor int, text string, width int, target tea.Msg) (lines []string) {
	mark, style := "  ", t.Accent
	if i == cursor {
		mark, style = "▸ ", t.Selected
	}
	for _, line := range Indent(mark, WrapLines(fmt.Sprintf("%d. %s", i+1, text), width-2)) {
		lines = append(lines, t.Target(style.Render(line), target))
	}
	return lines
}
