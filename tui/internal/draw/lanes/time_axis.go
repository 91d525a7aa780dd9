package lanes

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Axis says which part of a failover to draw to scale. The zero value means the table of stages instead.
type Axis struct {
	TimePerCell time.Duration // time per cell
	Centre      time.Duration // time after the fault that is in the middle, if not everything fits
}

// zoomLevels lists the possible times per cell.
var zoomLevels = []time.Duration{
	5 * time.Millisecond, 10 * time.Millisecond, 20 * time.Millisecond, 50 * time.Millisecond, 100 * time.Millisecond, 200 * time.Millisecond,
	500 * time.Millisecond, time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second, 30 * time.Second, time.Minute, 5 * time.Minute,
}

// ZoomIn zooms in. From the table it goes to the whole failover, centred on the moment when the master was considered down.
func (a Axis) ZoomIn(f view.Failover, v view.View, width int) Axis {
	s := newFailoverModel(f, v)
	if a.TimePerCell == 0 {
		if i := slices.IndexFunc(s.Stages, func(st view.Stage) bool { return st.Name == view.StageSDown || st.Name == view.StagePFail }); i >= 0 {
			a.Centre = s.Stages[i].After
		}
		a.TimePerCell = zoomLevels[len(zoomLevels)-1]
		for _, c := range slices.Backward(zoomLevels) {
			if s.duration() <= c*time.Duration(s.axisWidth(width)-1) {
				a.TimePerCell = c
			}
		}
		return a
	}
	a.TimePerCell = zoomLevels[max(0, slices.Index(zoomLevels, a.TimePerCell)-1)]
	return a
}

// ZoomOut zooms out. If the whole failover is already visible, it returns to the table.
func (a Axis) ZoomOut(f view.Failover, v view.View, width int) Axis {
	s := newFailoverModel(f, v)
	if i := slices.Index(zoomLevels, a.TimePerCell) + 1; i < len(zoomLevels) && s.duration() > a.TimePerCell*time.Duration(s.axisWidth(width)-1) {
		a.TimePerCell = zoomLevels[i]
		return a
	}
	return Axis{}
}

// Scroll scrolls by this many cells: forward in time, or back if the number is negative.
func (a Axis) Scroll(cells int) Axis {
	a.Centre = max(0, a.Centre+a.TimePerCell*time.Duration(cells))
	return a
}

// DrawAxis draws a failover with one row per participant. Each stage is at the position of its time.
func DrawAxis(f view.Failover, a Axis, v view.View, t *widget.Theme, lang i18n.Lang, width int) []string {
	d, s := drawer{v, t, lang, width}, newFailoverModel(f, v)
	cells := s.axisWidth(width)
	from := a.Centre - a.TimePerCell*time.Duration(cells/2)
	last := s.duration() - a.TimePerCell*time.Duration(cells-tickSpacing) // the end is visible, and the labels are round numbers
	from = max(0, min(from, last)).Truncate(tickSpacing * a.TimePerCell)
	at := func(after time.Duration) int {
		if after < from { // a division would round it up into the first cell
			return -1
		}
		return int((after - from) / a.TimePerCell)
	}
	name := width - cells - 2
	lines := []string{d.title(s), strings.Repeat(" ", name+2) + t.Faint.Render(drawTicks(from, a.TimePerCell, cells))}
	for _, r := range s.lanes(lang) {
		row := s.drawSymbols(r.id, at, cells)
		head := t.Bold.Render(widget.FitWidth(truncateMiddle(r.id, name), name)) + "  "
		lines = append(lines, strings.TrimRight(head+t.Accent.Render(strings.TrimRight(string(row), " ")), " "))
	}
	return append(lines, widget.WrapLines(t.Faint.Render(s.legend(lang)), width)...)
}

// axisWidth returns how many cells remain for the axis beside the names.
func (s failoverModel) axisWidth(width int) int {
	name := 0
	for _, r := range s.lanes(say.En) {
		name = max(name, widget.Width(r.id))
	}
	return max(10, width-min(name, width/3)-2)
}

// duration returns how long the failover took, or has taken so far.
func (s failoverModel) duration() time.Duration {
	last := time.Duration(0)
	for _, st := range s.Stages {
		if st.Name != view.StageDemoted { // the old master may return much later
			last = max(last, st.After)
		}
	}
	if _, over := s.writesResumedAt(); len(s.Stages) > 0 && !s.Done && !wasAbandoned(s) && !over {
		last = max(last, s.view.At.Sub(s.Stages[0].At))
	}
	return last
}

// tickSpacing is the number of cells between two labels on the scale.
const tickSpacing = 10

// drawTicks draws the scale.
func drawTicks(from, cell time.Duration, cells int) string {
	line := ""
	for i := 0; i < cells; i += tickSpacing {
		label := "│" + formatShortSeconds(from+cell*time.Duration(i))
		if widget.Width(label) > cells-i {
			label = "│"
		}
		line += widget.FitWidth(label, min(tickSpacing, cells-i))
	}
	return strings.TrimRight(line, " ")
}

// stageSymbols has the sign for each stage. The legend explains the signs.
var stageSymbols = map[string]rune{
	view.StageSDown: 'd', view.StageODown: 'o', view.StageVote: 'v', view.StageElected: 'e', view.StageSelected: 'c', view.StagePromoted: 'p',
	view.StageSwitch: 's', view.StageWrites: '●', view.StagePFail: 'd', view.StageFail: 'f', view.StageTry: 'a',
}

const multiStageSymbol = '*' // several stages in one cell

// drawSymbols draws the row of one participant: its stages, and a line for the time during which a client could not write.
func (s failoverModel) drawSymbols(id string, at func(time.Duration) int, cells int) []rune {
	row := []rune(strings.Repeat(" ", cells))
	put := func(after time.Duration, symbol rune) {
		switch i := at(after); {
		case i < 0 || i >= cells:
		case row[i] == ' ' || row[i] == '─':
			row[i] = symbol
		case row[i] != symbol:
			row[i] = multiStageSymbol
		}
	}
	if out, _, _, ok := s.Outage(); ok && out.Node == id {
		end := s.duration()
		if back, ok := s.writesResumedAt(); ok {
			end = back.After
		}
		for i := max(0, at(out.After)); i < min(cells, at(end)); i++ {
			row[i] = '─'
		}
		put(out.After, '✗')
	}
	if fault, ok := s.First(view.StageFault); ok && (fault.Node == id || fault.Node == "" && id == s.oldMaster) {
		put(fault.After, '✗')
	}
	for _, c := range s.columns {
		for _, st := range s.Stages {
			if st.Name == c.stage && c.rowOwner(s, st) == id {
				put(st.After, stageSymbols[st.Name])
			}
		}
	}
	return row
}

func (s failoverModel) legend(lang i18n.Lang) string {
	var parts []string
	for _, c := range s.columns {
		parts = append(parts, fmt.Sprintf("%c=%s", stageSymbols[c.stage], c.heading(lang)))
	}
	return strings.Join(append(parts, fmt.Sprintf("%c=%s", multiStageSymbol, i18n.LaneSeveralEvents.In(lang))), "  ")
}
