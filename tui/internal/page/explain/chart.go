package explain

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"redislab/lab/evidence"
	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/tui/internal/ui/widget"
)

// The chart's measures, in the units of its SVG. Time begins at x = 0, and the first lane is at y = 0.
const (
	axisWidth  = 840
	gapWidth   = 56
	tickWidth  = 84
	laneHeight = 28
	charWidth  = 8
	maxGaps    = 8
)

// chart is the drawn timeline. page.html turns it into SVG.
type chart struct {
	Title, ViewBox                                        string
	Lanes, Ticks, Gaps, Outages, Failovers, Marks, Legend []shape
}

// shape is a point, or reaches W to the right and H down.
type shape struct {
	X, Y, W, H        int
	Class, Text, Note string
}

// chart returns nil if no event has a time.
func (p Page) chart() *chart {
	entries := slices.DeleteFunc(slices.Clone(p.Report.Timeline), func(e *evidence.Entry) bool { return e.Untimed })
	if len(entries) == 0 {
		return nil
	}
	c := &chart{Title: p.say("Overview", "概览"), Legend: []shape{
		{Class: "start", Text: "▶", Note: p.say("started", "启动")},
		{Class: "stop", Text: "■", Note: p.say("stopped or crashed", "停止或崩溃")},
		{Class: "quoted", Text: "◆", Note: p.say("line that a finding quotes", "问题所引用的行")},
		{Class: "event", Text: "•", Note: p.say("other event", "其他事件")},
		{Class: "outage", Text: "██", Note: p.say("master unreachable", "主节点不可达")},
		{Class: "failover", Text: "★", Note: p.say("new master", "新主节点")},
		{Class: "gap", Text: "██", Note: p.say("quiet time, not to scale", "没有事件的时段，未按比例")},
	}}
	y := p.addLanes(c, entries)
	x := c.addAxis(entries)
	for _, f := range p.Report.Failovers {
		p.addFailover(c, f, x, y)
	}
	p.addMarks(c, entries, x, y)
	return c
}

// addLanes returns the y of each node that gets a lane. Those that failovers are about come first.
func (p Page) addLanes(c *chart, entries []*evidence.Entry) map[string]int {
	ranks := map[string]int{}
	for _, e := range entries {
		ranks[e.Node] = 1
	}
	for _, f := range p.Report.Failovers {
		ranks[f.Old], ranks[cmp.Or(f.New, f.Old)] = 0, 0
	}
	names := slices.SortedFunc(maps.Keys(ranks), func(a, b string) int { return cmp.Or(ranks[a]-ranks[b], cmp.Compare(a, b)) })
	if len(names) > maxDrawn {
		c.Legend = append(c.Legend, shape{Note: p.say("%d of %d nodes", "%d/%d 个节点", maxDrawn, len(names))})
		names = names[:maxDrawn]
	}
	y, left := map[string]int{}, 0
	for i, name := range names {
		lane := shape{Y: i * laneHeight, W: axisWidth, Text: p.title(name)}
		if lane.Text != name && !isUnnamed(name) {
			lane.Note = name
		}
		y[name], c.Lanes = lane.Y, append(c.Lanes, lane)
		left = max(left, charWidth*(max(widget.Width(lane.Text), widget.Width(lane.Note))+2))
	}
	c.ViewBox = fmt.Sprint(-left, -2*laneHeight, left+axisWidth+tickWidth/2, (len(names)+2)*laneHeight)
	return y
}

// addAxis returns the x of each entry. Time is to scale, except for the longest gaps between entries.
func (c *chart) addAxis(entries []*evidence.Entry) map[evidence.Quote]int {
	before := func(i int) time.Duration { return entries[i].At.Sub(entries[max(0, i-1)].At) }
	order, seconds := make([]int, len(entries)), 0.0
	for i := range entries {
		order[i] = i
		seconds += before(i).Seconds()
	}
	slices.SortFunc(order, func(i, j int) int { return cmp.Compare(before(j), before(i)) })
	isGap := map[int]bool{}
	for _, i := range order[:min(len(order), maxGaps)] {
		if before(i) > time.Minute && before(i).Seconds() > seconds/10 {
			isGap[i] = true
			seconds -= before(i).Seconds()
		}
	}
	scale := float64(axisWidth-len(isGap)*gapWidth) / max(seconds, 1)
	x, at, height := map[evidence.Quote]int{}, 0.0, len(c.Lanes)*laneHeight
	nextTick, lastDate := 0, ""
	for i, e := range entries {
		if isGap[i] {
			c.Gaps = append(c.Gaps, shape{X: int(at), W: gapWidth, H: height, Text: before(i).Round(time.Second).String()})
			at += gapWidth
		} else {
			at += before(i).Seconds() * scale
		}
		x[e.Quote] = int(at)
		if int(at) >= nextTick {
			tick := shape{X: int(at), H: height, Text: e.At.Format("15:04:05.0")}
			date, _ := dateAndClock(e)
			if date != lastDate {
				tick.Note = date
			}
			c.Ticks, nextTick, lastDate = append(c.Ticks, tick), tick.X+tickWidth, date
		}
	}
	return x
}

// addFailover draws the outage in the old master's lane, and a line from there to the new master.
func (p Page) addFailover(c *chart, f evidence.Failover, x map[evidence.Quote]int, y map[string]int) {
	oldY, hasOld := y[f.Old]
	if !hasOld || !p.isTimed(f) {
		return
	}
	from, to, lasted := x[f.Stages[0].Quote], 0, ""
	for _, s := range f.Stages {
		if f.Outcome != evidence.Replaced || s.Name != view.StageDemoted && s.Name != view.StageBack { // these may come days later
			to = x[s.Quote]
		}
		if s.Name == view.StagePromoted || s.Name == view.StageSwitch {
			break
		}
	}
	if f.NoMaster > 0 {
		from, to = x[f.NoMasterEvidence[0]], x[f.NoMasterEvidence[1]]
		lasted = p.say("≥ %.1f s", "≥ %.1f 秒", f.NoMaster.Seconds())
	}
	if f.Outcome == evidence.Blocked {
		lasted += p.say(" not replaced", " 未被接替")
	}
	if !f.Manual || f.NoMaster > 0 {
		c.Outages = append(c.Outages, shape{X: from, Y: oldY, W: max(3, to-from), Text: lasted, Note: p.outcome(f)})
	}
	newY, hasNew := y[f.New]
	if hasNew && f.New != "" && f.Outcome == evidence.Replaced {
		c.Failovers = append(c.Failovers, shape{X: max(from, to), Y: newY, H: oldY - newY, Note: p.outcome(f)})
	}
}

// addMarks draws the entries. Of those that would cover each other, it draws the first.
func (p Page) addMarks(c *chart, entries []*evidence.Entry, x map[evidence.Quote]int, y map[string]int) {
	isQuoted, isTaken := map[evidence.Quote]bool{}, map[shape]bool{}
	for _, f := range p.Report.Findings {
		for _, q := range f.Evidence {
			isQuoted[q] = true
		}
	}
	for _, e := range entries {
		laneY, hasLane := y[e.Node]
		mark := shape{X: x[e.Quote] / 2 * 2, Y: laneY, Class: "event", Text: "•"}
		switch {
		case e.Kind == "start":
			mark.Class, mark.Text = "start", "▶"
		case e.Kind == "crash" || e.Kind == event.Stopping:
			mark.Class, mark.Text = "stop", "■"
		case isQuoted[e.Quote]:
			mark.Class, mark.Text = "quoted", "◆"
		case isDetail(e):
			continue
		}
		if hasLane && !isTaken[mark] {
			isTaken[mark] = true
			mark.Note = formatTime(e.At) + " " + e.Quote.LineText
			c.Marks = append(c.Marks, mark)
		}
	}
}
