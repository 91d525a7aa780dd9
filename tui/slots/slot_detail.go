package slots

import (
	"fmt"
	"unicode"

	"redislab/node/resp"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// The number of lines besides the keys: the slot's owner, the heading, two keys at once, a new key, and
// the last line.
const headerLines = 5

// keyRows returns how many keys are visible.
func (m *Model) keyRows() int { return max(1, m.height-headerLines) }

// slotLines draws one slot: which master has its keys, and the replies for them.
func (d drawer) slotLines() []string {
	mv := d.move()
	if !d.answerIsCurrent() {
		return []string{d.ownerLine(mv)}
	}
	lines := []string{d.ownerLine(mv) + "  " + i18n.TopoKeys.In(d.lang) + " " + d.keyCountsLine(mv)}
	first := 0
	for _, r := range d.answer.rows {
		first = max(first, widget.Width(d.label(r)))
	}
	first = min(first, d.width/3)
	client := (d.width-first-3)/3 - 2 // this column has no dot
	end := (d.width - first - 3 - client) / 2
	line := func(label, from, to, saw string) string {
		return widget.Fit(label, first) + " " + widget.Fit(from, end) + " " + widget.Fit(to, end) + " " + widget.Fit(saw, client)
	}
	lines = append(lines, line("GET", d.head(mv.from, mv.migrating, i18n.SlotsMigrating.In(d.lang)), d.head(mv.to, mv.importing, i18n.SlotsImporting.In(d.lang)),
		d.theme.Bold.Render(i18n.SlotsClient.In(d.lang))))
	for _, r := range d.answer.rows {
		lines = append(lines, line(d.label(r), d.reply(r, 0), d.reply(r, 1), d.clientResult(r)))
	}
	return append(widget.FitBlock(lines, d.width, d.height-1), d.keysLine())
}

// ownerLine says which master has the slot under the cursor, and whether the slot is moving.
func (d drawer) ownerLine(mv migration) string {
	text := d.theme.Bold.Render(fmt.Sprintf("%s %d", i18n.SlotsOne.In(d.lang), d.slot)) + "  "
	switch owner := d.owner(d.slot); {
	case mv.open():
		text += d.theme.Warn.Render(mv.from + " → " + mv.to)
	case owner == "":
		text += d.theme.Bad.Render(i18n.SlotsNobody.In(d.lang))
	default:
		text += owner
	}
	return text
}

// keyCountsLine says how many keys each of the two masters has.
func (d drawer) keyCountsLine(mv migration) string {
	text := fmt.Sprintf("%s %d", mv.from, d.answer.totals[0])
	if mv.to != "" {
		text += fmt.Sprintf(" · %s %d", mv.to, d.answer.totals[1])
	}
	return text
}

func (d drawer) head(node string, open bool, state string) string {
	text := d.theme.Bold.Render(node)
	if open {
		text += " " + d.theme.Warn.Render(state)
	}
	return text
}

// label says what a row asks for.
func (d drawer) label(r row) string {
	switch {
	case r.command[0] == "MGET":
		return i18n.SlotsTwoKeys.In(d.lang)
	case r.at == [2]bool{}:
		return fmt.Sprintf(i18n.SlotsNewKeyFmt.In(d.lang), displayKey(r.name))
	}
	return displayKey(r.name)
}

// displayKey returns a key in readable form. It quotes a key with unprintable bytes.
func displayKey(name string) string {
	for _, r := range name {
		if !unicode.IsPrint(r) || r == unicode.ReplacementChar {
			return resp.Quote(name)
		}
	}
	return name
}

// reply draws the reply of one master. A dot means that this master has the key.
func (d drawer) reply(r row, end int) string {
	text, style := d.replyText(r.replies[end])
	mark := "  "
	if r.at[end] {
		mark = d.theme.Accent.Render("● ")
	}
	return mark + style.Render(text)
}

// clientResult draws what a cluster client finally gets, and the redirection that led there.
func (d drawer) clientResult(r row) string {
	text, style := d.replyText(r.client)
	if r.by != "" {
		return d.theme.Warn.Render(r.by+" → ") + style.Render(text)
	}
	return style.Render(text)
}

// keysLine explains the dot and, if not all keys fit, says which are visible.
func (d drawer) keysLine() string {
	text := d.theme.Accent.Render("●") + " " + d.theme.Faint.Render(i18n.SlotsHasKey.In(d.lang))
	if all := int(d.answer.totals[0] + d.answer.totals[1]); all > d.keyRows() {
		text += "   " + fmt.Sprintf(i18n.SlotsKeyRangeFmt.In(d.lang), d.top+1, min(d.top+d.keyRows(), all), all)
	}
	return text
}
