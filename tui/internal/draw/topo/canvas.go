package topo

import (
	"cmp"
	"image"
	"slices"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"redislab/tui/internal/ui/widget"
)

// canvas is a grid of cells, in which lines can cross and join.
type canvas [][]cell

type cell struct {
	text           string
	style          *lipgloss.Style // nil if text brings its own
	wireDirections int             // in which directions a wire leaves the cell
}

const (
	wireUp = 1 << iota
	wireDown
	wireLeft
	wireRight
)

func newCanvas(width, height int) canvas {
	c := make(canvas, height)
	for y := range c {
		c[y] = slices.Repeat([]cell{{text: " "}}, width)
	}
	return c
}

// putSymbols writes signs that are one cell wide.
func (c canvas) putSymbols(x, y int, symbols string, style *lipgloss.Style) {
	for i, r := range []rune(symbols) {
		c[y][x+i] = cell{text: string(r), style: style}
	}
}

// writeStyled writes any text with its styles. Nothing may be drawn over it afterwards.
func (c canvas) writeStyled(x, y int, text string) {
	text = widget.Truncate(text, len(c[y])-x)
	if width := widget.Width(text); width > 0 {
		clear(c[y][x : x+width])
		c[y][x].text = text
	}
}

// drawWire draws a line through corners, and joins it with the lines that it meets. It leaves out the first and the last cell, which belong
// to boxes, and returns the others.
func (c canvas) drawWire(style *lipgloss.Style, broken bool, corners ...image.Point) []image.Point {
	path := corners[:1:1]
	for _, to := range corners[1:] {
		for at := path[len(path)-1]; at != to; path = append(path, at) {
			at = at.Add(image.Pt(cmp.Compare(to.X, at.X), cmp.Compare(to.Y, at.Y)))
		}
	}
	symbols := []rune(" │││─╯╮┤─╰╭├─┴┬┼")
	if broken {
		symbols[wireUp|wireDown], symbols[wireLeft|wireRight] = '╎', '╌'
	}
	for i := 1; i < len(path)-1; i++ {
		at, ways := &c[path[i].Y][path[i].X], direction(path[i], path[i-1])|direction(path[i], path[i+1])
		if at.wireDirections == wireUp|wireDown && ways == wireLeft|wireRight { // it passes behind the other line
			continue
		}
		ways |= at.wireDirections
		*at = cell{string(symbols[ways]), style, ways}
	}
	return path[1 : len(path)-1]
}

// drawPulse puts the moving sign on a wire, at a share of its way from 0 to 1. Any other share draws nothing.
func (c canvas) drawPulse(wire []image.Point, share float64, style *lipgloss.Style) {
	if share >= 0 && share < 1 && len(wire) > 0 {
		at := wire[int(share*float64(len(wire)))]
		c[at.Y][at.X].text, c[at.Y][at.X].style = string(pulseSymbol), style
	}
}

func direction(from, to image.Point) int {
	return map[image.Point]int{{0, -1}: wireUp, {0, 1}: wireDown, {-1, 0}: wireLeft, {1, 0}: wireRight}[to.Sub(from)]
}

func (c canvas) lines() []string {
	out, codes := make([]string, len(c)), styleCodes{}
	for y, row := range c {
		var line strings.Builder
		for x := 0; x < len(row); {
			style := row[x].style
			code := codes.of(style)
			line.WriteString(code.begin)
			for ; x < len(row) && row[x].style == style; x++ {
				line.WriteString(row[x].text)
			}
			line.WriteString(code.end)
		}
		out[y] = strings.TrimRight(line.String(), " ")
	}
	return out
}

// styleCodes has the escape codes that styles put around a text. A wire has many runs of cells in one style, and
// rendering each of them would take half of a picture's time.
type styleCodes map[*lipgloss.Style]escapeCodes

type escapeCodes struct{ begin, end string }

func (s styleCodes) of(style *lipgloss.Style) escapeCodes {
	code, isKnown := s[style]
	if style != nil && !isKnown {
		const sample = "·"
		code.begin, code.end, _ = strings.Cut(style.Render(sample), sample)
		s[style] = code
	}
	return code
}
