package topo

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"redislab/node/redis/slot"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// TypedKeys is the keys of the command that was typed last.
type TypedKeys struct {
	Keys      []string
	CrossSlot bool // the command was refused because they have different slots
}

// keyMarkerLines returns at most room lines: marks below the slot bar, and how each key came to its slot.
func (d drawer) keyMarkerLines(width, room int) []string {
	keys := slices.Clone(d.Keys.Keys)
	first := slot.Of([]byte(keys[0]))
	other := slices.IndexFunc(keys, func(k string) bool { return slot.Of([]byte(k)) != first })
	if other > 0 { // the key that is elsewhere must be shown
		keys[1], keys[other] = keys[other], keys[1]
	}
	lines := []string{d.oneSlotMarker(first, len(keys), width)}
	if other > 0 {
		lines[0] = d.twoSlotMarkers(first, slot.Of([]byte(keys[1])), width)
	}
	keys = keys[:max(0, min(len(keys), room-1, 2))]
	widest := 0
	for _, k := range keys {
		widest = max(widest, min(width/4, widget.Width(d.highlightHashTag(k))))
	}
	for _, k := range keys {
		lines = append(lines, d.slotCalculation(k, widest, width))
	}
	return lines
}

// oneSlotMarker points at the one slot of n keys.
func (d drawer) oneSlotMarker(at, n, width int) string {
	style := d.shardColour(d.slotOwner(at)).Bold(true)
	text := style.Render(strconv.Itoa(at))
	if n > 1 {
		text += " " + d.theme.Good.Render(fmt.Sprintf(i18n.DiagramKeysInOneSlot.In(d.lang), n))
	}
	return pointAt(barCellOf(at, width), style.Render("▲"), text, width)
}

// twoSlotMarkers points at two slots. After a CROSSSLOT error, the error stands between them, or else beside them.
func (d drawer) twoSlotMarkers(a, b, width int) string {
	a, b = min(a, b), max(a, b)
	style := func(at int, text string) string { return d.shardColour(d.slotOwner(at)).Bold(true).Render(text) }
	from, to, note := barCellOf(a, width), barCellOf(b, width), ""
	if d.Keys.CrossSlot {
		note = d.theme.Bad.Reverse(true).Render(" CROSSSLOT ")
	}
	dash := map[bool]string{true: "╌", false: " "}[d.Keys.CrossSlot]
	first, last, between := style(a, strconv.Itoa(a))+" ", " "+style(b, strconv.Itoa(b)), max(0, to-from-1)
	dashes := func(n int) string { return d.theme.Bad.Render(strings.Repeat(dash, n)) }
	if gap := between - widget.Width(first+note+last) - 2; gap >= 0 { // everything fits between the marks
		return strings.Repeat(" ", from) + style(a, "▲ ") + first + dashes(gap/2) + note + dashes(gap-gap/2) + last + style(b, " ▲")
	}
	marks := style(a, "▲")
	if to > from {
		marks += dashes(between) + style(b, "▲")
	}
	switch {
	case from < widget.Width(first):
		return pointAt(from, marks, first+"≠"+last+" "+note, width)
	case to+2+widget.Width(last+note) > width:
		return pointAt(from, marks, note+" "+first+"≠"+last, 0)
	}
	return strings.Repeat(" ", from-widget.Width(first)) + first + marks + last + " " + note
}

// highlightHashTag returns a key as it is typed, with the part that is hashed highlighted if that is a hash tag.
func (d drawer) highlightHashTag(k string) string {
	tag := string(slot.Tag([]byte(k)))
	before, after, _ := strings.Cut(k, "{"+tag+"}")
	if tag == k || printable(k) != k {
		return d.theme.Bold.Render(printable(k))
	}
	return before + "{" + d.theme.Warn.Reverse(true).Bold(true).Render(tag) + "}" + after
}

// slotCalculation returns the way from a key to its node. The key gets widest cells.
func (d drawer) slotCalculation(k string, widest, width int) string {
	tag, at := string(slot.Tag([]byte(k))), slot.Of([]byte(k))
	owner, note, style := d.slotOwner(at), i18n.DiagramOnlyTagHashed.In(d.lang), d.theme.Warn.Bold(true)
	if tag == k {
		note, style = i18n.DiagramWholeKeyHashed.In(d.lang), d.theme.Bold
	}
	head := widget.FitWidth(d.highlightHashTag(k), widest) + "  "
	tail := fmt.Sprintf(" = %d  mod %d = ", slot.Checksum([]byte(tag)), slot.Count) + d.shardColour(owner).Bold(true).Render(fmt.Sprint(at, " → ", owner))
	if owner == "" {
		tail += i18n.DiagramSlotsUnowned.In(d.lang)
	}
	line := head + "CRC16(" + style.Render(widget.Truncate(printable(tag), max(4, width-widget.Width(head+tail+"CRC16()")))) + ")" + tail
	return firstFitting(width, line+"   "+d.theme.Faint.Render(note), line)
}

// printable returns a key as it is, or quoted if it has characters that can't be seen.
func printable(key string) string {
	if key == "" || strings.ContainsFunc(key, func(r rune) bool { return !unicode.IsPrint(r) || r == unicode.ReplacementChar }) {
		return strconv.Quote(key)
	}
	return key
}
