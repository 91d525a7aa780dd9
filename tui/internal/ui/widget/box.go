package widget

import (
	"strings"

	"github.com/charmbracelet/lipgloss"
)

// frame has the characters of a border. The focused frame is heavy, so that the focus is visible
// without colour.
type frame struct{ tl, tr, bl, br, h, v string }

var (
	thinFrame  = frame{"┌", "┐", "└", "┘", "─", "│"}
	heavyFrame = frame{"┏", "┓", "┗", "┛", "━", "┃"}
)

// Box is a pane with a frame. The top edge has the title on the left and the note on the right.
type Box struct {
	Title, Note   string
	Footnote      string // in the bottom edge, if it fits
	Width, Height int    // including the frame
	Focused       bool
}

// InnerSize returns the size inside the frame.
func (b Box) InnerSize() (width, height int) { return max(0, b.Width-4), max(0, b.Height-2) }

// Render draws the box around lines and cuts off what doesn't fit.
func (b Box) Render(t *Theme, lines []string) []string {
	f, style, titleStyle := thinFrame, t.Border, t.Bold
	if b.Focused {
		f, style, titleStyle = heavyFrame, t.Focus, t.Selected
	}
	w, h := b.InnerSize()
	out := make([]string, 0, b.Height)
	out = append(out, b.topEdge(f, style, titleStyle))
	for _, line := range FitBlock(lines, w, h) {
		out = append(out, style.Render(f.v)+" "+line+" "+style.Render(f.v))
	}
	return append(out, b.bottomEdge(f, style))
}

func (b Box) bottomEdge(f frame, style lipgloss.Style) string {
	fill := b.Width - 5 - Width(b.Footnote)
	if b.Footnote == "" || fill < 0 {
		return style.Render(f.bl + strings.Repeat(f.h, max(0, b.Width-2)) + f.br)
	}
	return style.Render(f.bl+f.h) + " " + b.Footnote + " " + style.Render(strings.Repeat(f.h, fill)+f.br)
}

func (b Box) topEdge(f frame, style, titleStyle lipgloss.Style) string {
	room := b.Width - 2
	left, right := "", ""
	if b.Title != "" {
		left = " " + Truncate(b.Title, max(0, room-3)) + " "
	}
	if b.Note != "" && Width(left)+Width(b.Note)+4 <= room {
		right = " " + b.Note + " "
	}
	fill := room - 1 - Width(left) - Width(right)
	tail := ""
	if right != "" {
		fill--
		tail = f.h
	}
	return style.Render(f.tl+f.h) + titleStyle.Render(left) + style.Render(strings.Repeat(f.h, max(0, fill))) +
		right + style.Render(tail+f.tr)
}
