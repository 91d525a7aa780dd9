package slots

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab/view"
	"redislab/node/redis/slot"
	"redislab/node/resp"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// drawer carries what every part of the drawing needs.
type drawer struct {
	*Model
	theme *widget.Theme
	lang  i18n.Lang
}

// View draws the pane at its size. The last line describes the cursor's position, or shows what is being typed.
func (m *Model) View(t *widget.Theme, lang i18n.Lang) []string {
	d := drawer{m, t, lang}
	if len(m.ownedSlots) == 0 || m.height < 2 {
		return []string{widget.Truncate(i18n.SlotsOwnersUnknown.In(lang), m.width)}
	}
	draw := map[zoomLevel]func() []string{allSlots: d.mapLines, cellSlots: d.listLines, oneSlot: d.slotLines}[m.level]
	lines := widget.FitBlock(draw(), m.width, m.height)
	if m.typing {
		lines[m.height-1] = d.prompt()
	}
	return lines
}

// Status describes in one sentence what the pane shows.
func (m *Model) Status(lang i18n.Lang) string {
	switch {
	case m.level == allSlots:
		return fmt.Sprintf(i18n.SlotsPerCellFmt.In(lang), m.slotsPerCell())
	case m.level == cellSlots:
		return i18n.SlotsListLegend.In(lang)
	case m.IsMigrating():
		return i18n.SlotsBeingMoved.In(lang)
	}
	return i18n.SlotsStableStatus.In(lang)
}

// masterLetters stand for masters where there is room for only one cell. The first node is "1".
const masterLetters = "123456789abcdefghijklmnopqrstuvwxyz"

// masterLetter returns the sign for a master: "·" for none, "?" for a node outside the lab.
func (d drawer) masterLetter(owner string) string {
	if owner == "" {
		return "·"
	}
	for i, n := range d.view.Nodes {
		if n.ID == owner && i < len(masterLetters) {
			return masterLetters[i : i+1]
		}
	}
	return "?"
}

func (d drawer) ownerStyle(owner string) lipgloss.Style { return d.stage.ShardColour(d.theme, owner) }

// legend lists the masters with their letters and the numbers of their slots.
func (d drawer) legend() string {
	count := map[string]int{}
	for _, o := range d.ownedSlots {
		count[o.Node] += o.Last - o.First + 1
	}
	var parts []string
	for _, owner := range slices.SortedFunc(maps.Keys(count), func(a, b string) int { return strings.Compare(d.masterLetter(a), d.masterLetter(b)) }) {
		name := cmp.Or(owner, i18n.SlotsNoOwner.In(d.lang))
		parts = append(parts, d.ownerStyle(owner).Reverse(true).Render(d.masterLetter(owner))+" "+name+fmt.Sprintf(" %d", count[owner]))
	}
	parts = append(parts, d.theme.Faint.Render(i18n.SlotsLegend.In(d.lang)))
	return widget.Truncate(strings.Join(parts, "  "), d.width)
}

// mapLines draws all slots. Each cell stands for the same number of slots.
func (d drawer) mapLines() []string {
	lines, perRow := []string{d.legend()}, d.slotsPerCell()*d.columns()
	for r := range mapRows {
		label := ""
		if d.width >= d.columns()+6 {
			label = d.theme.Faint.Render(fmt.Sprintf("%5d ", r*perRow))
		}
		lines = append(lines, label+d.mapCells(r*perRow, (r+1)*perRow))
	}
	return append(widget.FitBlock(lines, d.width, d.height-1), d.describeSlots(d.cursorSlotRange()))
}

// mapCells draws the cells for the slots in [from, to). It renders neighbouring cells of the same kind together.
func (d drawer) mapCells(from, to int) string {
	var row, run strings.Builder
	var like lipgloss.Style
	last := ""
	for first := from; first < to; first += d.slotsPerCell() {
		text, kind, style := d.mapCell(view.Slots{First: first, Last: first + d.slotsPerCell() - 1})
		if kind != last {
			row.WriteString(like.Render(run.String()))
			run.Reset()
		}
		last, like = kind, style
		run.WriteString(text)
	}
	return row.String() + like.Render(run.String())
}

// mapCell returns a cell of the map: the letter of the master, "+" for several masters, "*" if a slot in it is open. Cells of
// the same kind have the same style.
func (d drawer) mapCell(of view.Slots) (text, kind string, style lipgloss.Style) {
	if of == d.cursorSlotRange() {
		return "█", "cursor", d.theme.Bold
	}
	if len(d.migratingSlots(of)) > 0 {
		return "*", "open", d.theme.Primary
	}
	owner := d.slotOwner(of.First)
	text = d.masterLetter(owner)
	for _, o := range d.ownedSlots {
		if o.First <= of.Last && o.Last >= of.First && o.Node != owner {
			text = "+"
		}
	}
	return text, "of " + owner, d.ownerStyle(owner).Reverse(true)
}

// migratingSlots lists the open slots among the given ones.
func (d drawer) migratingSlots(of view.Slots) []view.Moving {
	var found []view.Moving
	for _, o := range d.movingSlots {
		if o.First, o.Last = max(o.First, of.First), min(o.Last, of.Last); o.First <= o.Last {
			found = append(found, o)
		}
	}
	return found
}

// describeSlots describes some slots in one line: their masters and which slots are open.
func (d drawer) describeSlots(of view.Slots) string {
	text := d.theme.Bold.Render(i18n.TopoSlots.In(d.lang) + " " + of.String())
	for _, o := range d.ownedSlots {
		if first, last := max(o.First, of.First), min(o.Last, of.Last); first <= last {
			text += "  " + d.describeShare(view.Slots{First: first, Last: last}, of, o)
		}
	}
	for _, o := range d.migratingSlots(of) {
		text += "  " + d.theme.Warn.Render(fmt.Sprintf("%s: %s → %s", o.Slots, o.From, o.To))
	}
	return widget.Truncate(text, d.width)
}

// describeShare describes a master's part of some slots. It says so if not all nodes agree.
func (d drawer) describeShare(part, of view.Slots, o view.Owned) string {
	text := cmp.Or(o.Node, i18n.SlotsNoOwner.In(d.lang))
	if part != of {
		text += " " + part.String()
	}
	if o.Agree < o.Of {
		text += " " + d.theme.Warn.Render(fmt.Sprintf(i18n.TopoNodesAgreeFmt.In(d.lang), o.Agree, o.Of))
	}
	return text
}

// listLines lists the slots of a cell with the numbers of their keys.
func (d drawer) listLines() []string {
	lines, of := []string{d.legend()}, d.cursorSlotRange()
	rows, width := d.slotsPerCell()/slotsPerRow, d.width/slotsPerRow
	top := max(0, min((d.cursorSlot-of.First)/slotsPerRow-(d.height-3), rows-(d.height-2)))
	for r := top; r < min(rows, top+d.height-2); r++ {
		line := ""
		for c := range slotsPerRow {
			line += widget.FitWidth(d.listEntry(of.First+r*slotsPerRow+c), width)
		}
		lines = append(lines, line)
	}
	return append(widget.FitBlock(lines, d.width, d.height-1), d.ownerLine(d.currentMigration()))
}

func (d drawer) listEntry(slot int) string {
	mark, style := "  ", lipgloss.NewStyle()
	if slot == d.cursorSlot {
		mark, style = "▸ ", d.theme.Selected
	}
	owner := d.slotOwner(slot)
	text := mark + d.ownerStyle(owner).Reverse(true).Render(d.masterLetter(owner)) + style.Render(fmt.Sprintf(" %5d", slot))
	if keys, ok := d.result.keyCountBySlot[slot]; ok && d.resultIsCurrent() {
		amount := d.theme.Accent
		if keys == 0 {
			amount = d.theme.Faint
		}
		text += amount.Render(fmt.Sprintf(" %d", keys))
	}
	for _, o := range d.migratingSlots(view.Slots{First: slot, Last: slot}) {
		text += d.theme.Warn.Render(" →" + d.masterLetter(o.To))
	}
	return text
}

// prompt draws the input line and says which slot the input leads to.
func (d drawer) prompt() string {
	text, leads := d.input.Value(), d.theme.Faint.Render(i18n.SlotsPrompt.In(d.lang))
	if text != "" {
		number, key := parseTarget(text)
		leads = fmt.Sprintf("→ %s %d", i18n.SlotWord.In(d.lang), number)
		if tag := string(slot.Tag([]byte(key))); tag != key {
			leads += "  " + fmt.Sprintf(i18n.SlotsTagFmt.In(d.lang), tag)
		}
		leads += "  " + d.slotOwner(number)
	}
	in := d.input
	in.Width = max(8, min(widget.Width(text)+1, d.width-widget.Width(leads)-6))
	in.SetCursor(in.Position())
	return widget.FitWidth(d.theme.Key.Render("/ ")+in.View()+"  "+leads, d.width)
}

// replyText shortens a reply for a column of the table.
func (d drawer) replyText(v resp.Value) (text string, style lipgloss.Style) {
	code, _, _ := strings.Cut(v.Text, " ")
	to, redirected := view.ParseRedirect(v.Text)
	switch {
	case v.Err() == nil && v.Null:
		return v.String(), d.theme.Faint
	case v.Err() == nil && len(v.Items) > 0:
		parts := make([]string, len(v.Items))
		for i, item := range v.Items {
			parts[i] = item.String()
		}
		return strings.Join(parts, " "), d.theme.Good
	case v.Err() == nil:
		return v.String(), d.theme.Good
	case code == "":
		return i18n.TopoNoAnswer.In(d.lang), d.theme.Bad
	case code == "WRONGTYPE": // GET fails, but the node serves the key
		return i18n.SlotsNotAString.In(d.lang), d.theme.Good
	case redirected:
		return code + " " + d.view.NodeAt(to.To), d.theme.Warn
	}
	return code, d.theme.Bad
}
