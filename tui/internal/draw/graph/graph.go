// Package graph draws a program's writes over the lab's time, with the faults on the time axis.
//
//	lines := graph.Writes{Seconds: load.Recent, Events: events, Now: v.At}.Draw(theme, lang, 76, 7)
package graph

import (
	"fmt"
	"slices"
	"time"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Writes is what a graph shows.
type Writes struct {
	Seconds []view.WritesInSecond
	Events  []view.Event
	Now     time.Time
}

const (
	scaleWidth          = 5 // four digits and the vertical axis
	minWidth, minHeight = 30, 3

	// These stay distinct without colour and in ASCII.
	keptSign, failedSign, lostSign = "█", "×", "!"
)

// drawer draws the columns from one time on.
type drawer struct {
	Writes
	theme     *widget.Theme
	lang      i18n.Lang
	from      time.Time
	perColumn time.Duration
	columns   int
}

// Draw returns height lines of at most width cells, or nil without writes or room.
func (w Writes) Draw(t *widget.Theme, lang i18n.Lang, width, height int) []string {
	if len(w.Seconds) == 0 || width < minWidth || height < minHeight {
		return nil
	}
	d := drawer{Writes: w, theme: t, lang: lang, perColumn: time.Second, columns: width - scaleWidth}
	age := w.Now.Sub(w.Seconds[0].Start).Truncate(time.Second) // an unfinished second would look like a drop
	if 2*age <= time.Duration(d.columns)*time.Second {
		d.perColumn /= 2
	}
	d.from = w.Seconds[0].Start.Add(age - time.Duration(d.columns)*d.perColumn)
	axis := d.timeAxis(nameRows(height))
	return slices.Concat([]string{widget.Truncate(d.legend(), width)}, d.plot(height-1-len(axis)), axis)
}

// nameRows returns how many lines of a graph name its faults and repairs.
func nameRows(height int) int {
	const tall = 10
	if height >= tall {
		return 2
	}
	return min(1, height-minHeight)
}

func (d drawer) columnOf(at time.Time) int { return int(at.Sub(d.from) / d.perColumn) }

func (d drawer) lostCell() string { return d.theme.Warn.Reverse(true).Render(lostSign) }

func (d drawer) legend() string {
	return fmt.Sprintf("%s  %s %s  %s %s  %s %s", d.theme.Bold.Render(i18n.GraphTitle.In(d.lang)),
		d.green(1, 2).Render(keptSign), i18n.GraphAcknowledged.In(d.lang),
		d.theme.Bad.Render(failedSign), i18n.GraphFailed.In(d.lang), d.lostCell(), i18n.GraphLost.In(d.lang))
}

// green returns the colour of acknowledged writes in a row. It gets lighter towards the top.
func (d drawer) green(row, rows int) lipgloss.Style {
	shades := []lipgloss.Color{"22", "28", "34", "40", "76"}
	return d.theme.Good.Foreground(shades[(2*row+1)*len(shades)/(2*rows)])
}

// plot returns the bars and their scale.
func (d drawer) plot(rows int) (lines []string) {
	shown, peak := make([]view.WritesInSecond, d.columns), 1
	for _, s := range d.Seconds {
		for x := max(0, d.columnOf(s.Start)); x < min(d.columns, d.columnOf(s.Start.Add(time.Second))); x++ {
			shown[x], peak = s, max(peak, s.Acknowledged+s.Failed)
		}
	}
	perRow := (peak + rows - 1) / rows
	for row := rows - 1; row >= 0; row-- {
		line := d.theme.Faint.Render("    │")
		if (rows-row)%2 == 1 {
			line = d.theme.Faint.Render(fmt.Sprintf("%4d┤", (row+1)*perRow))
		}
		for _, s := range shown {
			line += d.cell(s, row, rows, perRow)
		}
		lines = append(lines, line)
	}
	return lines
}

// cell returns one cell of a bar: kept writes at the bottom, then lost ones, then failed ones. Even a single write shows.
func (d drawer) cell(s view.WritesInSecond, row, rows, perRow int) string {
	cells := func(n int) int { return max(min(n, 1), (n+perRow/2)/perRow) }
	kept := s.Acknowledged - s.Lost
	failedTop := min(rows, cells(kept)+cells(s.Lost)+cells(s.Failed))
	lostTop := min(cells(kept)+cells(s.Lost), failedTop-min(s.Failed, 1))
	eighths := 8 * min(cells(kept), lostTop-min(s.Lost, 1))
	if s.Lost+s.Failed == 0 {
		eighths = cells(8 * kept)
	}
	switch {
	case eighths > 8*row:
		return d.green(row, rows).Render(string([]rune("▁▂▃▄▅▆▇" + keptSign)[min(8, eighths-8*row)-1]))
	case row < lostTop:
		return d.lostCell()
	case row < failedTop:
		return d.theme.Bad.Render(failedSign)
	}
	return " "
}
