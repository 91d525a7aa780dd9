package topo

import (
	"fmt"
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// DrawProjector draws the nodes for a projector: large boxes with a name, a role and a state, without small print.
func DrawProjector(v view.View, t *widget.Theme, lang i18n.Lang, width, height int) []string {
	d := Stage{}.drawer(Scene{View: v}, t, lang)
	data, sentinels := splitSentinels(v)
	sideBySide := min(len(data), max(1, width/minProjectorBoxWidth))
	if sideBySide == 0 {
		return nil
	}
	rows := (len(data) + sideBySide - 1) / sideBySide
	room := height - min(1, len(sentinels))*2
	tall := max(3, min(maxProjectorBoxHeight, room/rows))
	var lines []string
	for part := range slices.Chunk(data, sideBySide) {
		row := make([]string, tall)
		for i, n := range part {
			for y, l := range d.drawLargeBox(n, (width-sideBySide+1)/sideBySide, tall) {
				if i > 0 {
					row[y] += " "
				}
				row[y] += l
			}
		}
		lines = append(lines, row...)
	}
	if len(sentinels) > 0 {
		lines = append(lines, "", center(d.sentinelOpinions(sentinels), width))
	}
	return lines
}

const (
	minProjectorBoxWidth  = 24 // least width of a node
	maxProjectorBoxHeight = 11 // greatest height of a node
)

// drawLargeBox draws a node's box. A running master has a heavy frame.
func (d drawer) drawLargeBox(n view.NodeView, width, height int) []string {
	glyph, style, word := d.stateStyle(n)
	box := widget.Box{Title: n.ID, Width: width, Height: height, Focused: n.Role == view.Master && n.Answers()}
	w, h := box.InnerSize()
	text := []string{d.roleLabel(n)}
	if !n.Answers() || d.isIsolated(n) {
		text = []string{style.Render(glyph + " " + strings.ToUpper(word))}
	} else if linkStateOf(n) != linkUp && n.Role == view.Replica {
		text = append(text, d.theme.Warn.Render(d.linkStyleOf(n).label))
	}
	text = text[:min(len(text), h)]
	lines := make([]string, (h-len(text))/2, h)
	for _, l := range text {
		lines = append(lines, center(l, w))
	}
	return box.Render(d.theme, lines)
}

// sentinelOpinions returns a sign for each sentinel, and how many of them consider the master down.
func (d drawer) sentinelOpinions(sentinels []view.NodeView) string {
	text, down := i18n.TopoSentinels.In(d.lang), 0
	for _, n := range sentinels {
		glyph, style, _ := d.stateStyle(n)
		if n.Sentinel != nil && n.Answers() && slices.ContainsFunc(n.Sentinel.Masters, func(w view.WatchView) bool { return w.SDown }) {
			glyph, style = "✗", d.theme.Bad
			down++
		}
		text += "  " + style.Render(glyph)
	}
	return text + "   " + d.theme.Bold.Render(fmt.Sprintf(i18n.TopoSayDownFmt.In(d.lang), down, len(sentinels)))
}
