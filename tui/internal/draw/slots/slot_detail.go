package slots

import (
	"fmt"
	"strings"
	"unicode"

	"redislab/node/resp"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// The number of lines besides the keys: the slot's owner, the heading, two keys at once, a new key, and
// the last line.
const nonKeyLines = 5

// keyRows returns how many keys are visible.
func (m *Model) keyRows() int { return max(1, m.height-nonKeyLines) }

// slotLines draws one slot: which master has its keys, and the replies for them.
func (d drawer) slotLines() []string {
	mv := d.currentMigration()
	if !d.resultIsCurrent() {
		return []string{d.ownerLine(mv)}
	}
	lines := []string{d.ownerLine(mv) + "  " + i18n.TopoKeys.In(d.lang) + " " + d.keyCountsLine(mv)}
	first := 0
	for _, r := range d.result.rows {
		first = max(first, widget.Width(d.rowLabel(r)))
	}
	first = min(first, d.width/3)
	client := (d.width-first-3)/3 - 2 // this column has no dot
	end := (d.width - first - 3 - client) / 2
	line := func(label, from, to, saw string) string {
		return widget.FitWidth(label, first) + " " + widget.FitWidth(from, end) + " " + widget.FitWidth(to, end) + " " + widget.FitWidth(saw, client)
	}
	lines = append(lines, line("GET", d.masterHeading(mv.from, mv.migrating, i18n.SlotsMigrating.In(d.lang)), d.masterHeading(mv.to, mv.importing, i18n.SlotsImporting.In(d.lang)),
		d.theme.Bold.Render(i18n.SlotsClient.In(d.lang))))
	for _, r := range d.result.rows {
		lines = append(lines, line(d.rowLabel(r), d.drawReply(r, 0), d.drawReply(r, 1), d.clientResult(r)))
	}
	return append(widget.FitBlock(lines, d.width, d.height-1), d.keysLegend())
}

// ownerLine says which master has the slot under the cursor, and whether the slot is moving.
func (d drawer) ownerLine(mv migration) string {
	text := d.theme.Bold.Render(fmt.Sprintf("%s %d", i18n.SlotWord.In(d.lang), d.cursorSlot)) + "  "
	switch owner := d.slotOwner(d.cursorSlot); {
	case mv.inProgress():
		text += d.theme.Warn.Render(mv.from + " → " + mv.to)
	case owner == "":
		text += d.theme.Bad.Render(i18n.SlotsNoOwner.In(d.lang))
	default:
		text += owner
	}
	return text
}

// keyCountsLine says how many keys each of the two masters has.
func (d drawer) keyCountsLine(mv migration) string {
	text := fmt.Sprintf("%s %d", mv.from, d.result.keyCountByMaster[0])
	if mv.to != "" {
		text += fmt.Sprintf(" · %s %d", mv.to, d.result.keyCountByMaster[1])
	}
	return text
}

func (d drawer) masterHeading(node string, open bool, state string) string {
	text := d.theme.Bold.Render(node)
	if open {
		text += " " + d.theme.Warn.Render(state)
	}
	return text
}

// rowLabel says what a row asks for.
func (d drawer) rowLabel(r replyRow) string {
	switch {
	case r.command[0] == "MGET":
		return i18n.SlotsTwoKeyMGet.In(d.lang)
	case r.isOnMaster == [2]bool{}:
		return fmt.Sprintf(i18n.SlotsNewKeyFmt.In(d.lang), displayKey(r.name))
	}
	return displayKey(r.name)
}

// displayKey returns a key in readable form. It quotes a key with unprintable bytes.
func displayKey(name string) string {
	name = widget.Clip(name, maxShownBytes)
	if strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) || r == unicode.ReplacementChar }) {
		return resp.Quote(name)
	}
	return name
}

// drawReply draws the reply of one master. A dot means that this master has the key.
func (d drawer) drawReply(r replyRow, end int) string {
	text, style := d.replyText(r.replies[end])
	mark := "  "
	if r.isOnMaster[end] {
		mark = d.theme.Accent.Render("● ")
	}
	return mark + style.Render(text)
}

// clientResult draws what a cluster client finally gets, and the redirection that led there.
func (d drawer) clientResult(r replyRow) string {
	text, style := d.replyText(r.clientReply)
	if r.lastRedirect != "" {
		return d.theme.Warn.Render(r.lastRedirect+" → ") + style.Render(text)
	}
	return style.Render(text)
}

// keysLegend explains the dot and, if not all keys fit, says which are visible.
func (d drawer) keysLegend() string {
	text := d.theme.Accent.Render("●") + " " + d.theme.Faint.Render(i18n.SlotsHasKey.In(d.lang))
	if all := int(d.result.keyCountByMaster[0] + d.result.keyCountByMaster[1]); all > d.keyRows() {
		text += "   " + fmt.Sprintf(i18n.SlotsKeyRangeFmt.In(d.lang), d.scrollOffset+1, min(d.scrollOffset+d.keyRows(), all), all)
	}
	return text
}
