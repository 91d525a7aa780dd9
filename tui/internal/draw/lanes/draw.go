package lanes

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Draw draws failovers below each other, in lines of at most width cells.
func Draw(fs []view.Failover, v view.View, t *widget.Theme, lang i18n.Lang, width int) []string {
	d := drawer{v, t, lang, width}
	var lines []string
	for i, f := range fs {
		s := newFailoverModel(f, v)
		s.isLatest = !slices.ContainsFunc(fs[i+1:], func(later view.Failover) bool { return later.Master == f.Master })
		if i > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, d.drawFailover(s)...)
	}
	return lines
}

// DrawWithoutClients is like Draw for one failover whose clients nobody watched. It leaves out the column for their writes.
func DrawWithoutClients(f view.Failover, v view.View, t *widget.Theme, lang i18n.Lang, width int) []string {
	return drawer{v, t, lang, width}.drawFailover(withoutClients(f, v))
}

func withoutClients(f view.Failover, v view.View) failoverModel {
	s := newFailoverModel(f, v)
	s.columns = slices.DeleteFunc(s.columns, func(c column) bool { return c.stage == view.StageWrites })
	return s
}

// DrawSoFar is like DrawWithoutClients in at most height lines, without the title and the rows that are still empty. If not all rows
// fit, it keeps those of the latest stages. The height must be at least 2.
func DrawSoFar(f view.Failover, v view.View, t *widget.Theme, lang i18n.Lang, width, height int) []string {
	d, s := drawer{v, t, lang, width}, withoutClients(f, v)
	latest := map[string]int{} // by a row's owner: its last stage
	for i, st := range s.Stages {
		owner := st.Node
		if c := slices.IndexFunc(s.columns, func(c column) bool { return c.stage == st.Name }); c >= 0 {
			owner = s.columns[c].rowOwner(s, st)
		}
		latest[owner] = i
	}
	rows := slices.DeleteFunc(s.lanes(lang), func(r lane) bool { return strings.Join(r.cells, "") == "" })
	for len(rows) >= height {
		oldest := slices.MinFunc(rows, func(x, y lane) int { return latest[x.id] - latest[y.id] })
		rows = slices.DeleteFunc(rows, func(r lane) bool { return r.id == oldest.id })
	}
	lines := d.table(s.columns, rows)
	if notes := widget.WrapLines(strings.Join(d.footnotes(s), " · "), width); len(lines)+len(notes) <= height {
		lines = append(lines, notes...)
	}
	return lines
}

func (d drawer) drawFailover(s failoverModel) []string {
	lines := []string{d.title(s)}
	lines = append(lines, d.table(s.columns, s.lanes(d.lang))...)
	notes := strings.Join(d.footnotes(s), " · ")
	if notes != "" {
		lines = append(lines, widget.WrapLines(notes, d.width)...)
	}
	return lines
}

func (d drawer) title(s failoverModel) string {
	mark, style := "…", d.theme.Warn
	switch {
	case s.Replaced():
		mark, style = "✓", d.theme.Good
	case wasAbandoned(s):
		mark, style = "✗", d.theme.Bad
	}
	text := s.oldMaster
	if s.Master != s.oldMaster { // sentinels know the master by another name
		text = s.Master + ": " + s.oldMaster
	}
	if s.newMaster != "" {
		text += " → " + s.newMaster
	}
	since := i18n.LaneFirstEvent.In(d.lang)
	if fault, ok := s.First(view.StageFault); ok {
		since = describeFault(fault.Text, d.lang)
	}
	return widget.Truncate(style.Render(mark)+" "+d.theme.Bold.Render(text)+"  "+d.theme.Faint.Render(fmt.Sprintf(i18n.LaneSecondsSinceFmt.In(d.lang), since)), d.width)
}

// wasAbandoned reports whether the failover was given up or was no longer needed.
func wasAbandoned(s failoverModel) bool {
	if s.inProgress() {
		return false
	}
	last, _ := s.lastStage(view.StageAbort, view.StageBack, view.StageTry, view.StageSDown)
	return last.Name == view.StageAbort || last.Name == view.StageBack
}

// table draws the rows. If there is not enough room, it first reduces the space between columns and then cuts names.
func (d drawer) table(cols []column, rows []lane) []string {
	var ids []string
	for _, r := range rows {
		ids = append(ids, r.id)
	}
	name := widget.MaxWidth(ids)
	widths, all := make([]int, len(cols)), 0
	for i, c := range cols {
		widths[i] = widget.Width(c.heading(d.lang))
		for _, r := range rows {
			widths[i] = max(widths[i], widget.Width(r.cells[i]))
		}
		all += widths[i] + 1
	}
	gap := " "
	if name+all+len(cols) <= d.width {
		gap = "  "
	}
	name = max(4, min(name, d.width-all-len(cols)*(len(gap)-1)))
	head := strings.Repeat(" ", name)
	for i, c := range cols {
		head += gap + widget.FitWidth(c.heading(d.lang), widths[i])
	}
	lines := []string{d.theme.Faint.Render(widget.Truncate(strings.TrimRight(head, " "), d.width))}
	for _, r := range rows {
		r.id = widget.KeepDistinct(r.id, widget.Truncate(truncateMiddle(r.id, name), name), ids)
		lines = append(lines, d.drawLane(r, name, widths, gap))
	}
	return lines
}

func (d drawer) drawLane(r lane, name int, widths []int, gap string) string {
	line := d.theme.Bold.Render(widget.FitWidth(r.id, name))
	cells, free := "", 0 // width of the blank part before the first time
	for i, c := range r.cells {
		if strings.TrimSpace(cells) == "" && c != "" {
			free = widget.Width(cells) + len(gap)
		}
		cells += gap + widget.FitWidth(c, widths[i])
	}
	cells = strings.TrimRight(cells, " ")
	text := ""
	switch {
	case r.text == "":
	case cells == "":
		text = gap + r.text
	case widget.Width(r.text)+len(gap)+1 <= free:
		text = gap + r.text
		cells = cells[widget.Width(text):] // these are spaces, one byte each
	default:
		cells += gap + r.text
	}
	return widget.Truncate(line+d.theme.Warn.Render(text)+d.theme.Accent.Render(cells), d.width)
}

// truncateMiddle shortens a long name in the middle, because the number at its end tells it apart from others.
func truncateMiddle(name string, width int) string {
	tail := name[strings.LastIndexByte(name, '-')+1:]
	if widget.Width(name) <= width || len(tail) == len(name) || widget.Width(tail)+2 > width {
		return name
	}
	return widget.Truncate(name, width-widget.Width(tail)) + tail
}

// footnotes returns what has no column: durations with their configured limits, and other events.
func (d drawer) footnotes(s failoverModel) []string {
	var notes []string
	add := func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	downAfter, timeout := s.timeouts()
	_, hasFault := s.First(view.StageFault)
	down, isDown := s.First(view.StageSDown)
	switch {
	case isDown && downAfter > 0 && hasFault:
		add(i18n.LaneDownAfterFmt.In(d.lang), formatShortSeconds(down.After), downAfter)
	case isDown && downAfter > 0: // nobody knows when the trouble began, and the first event may be s_down itself
		add("down-after %s", downAfter)
	}
	done, switched := s.First(view.StageSwitch)
	try, tried := s.lastStage(view.StageTry)
	switch {
	case tried && switched && timeout > 0:
		add(i18n.LaneFailoverTookFmt.In(d.lang), formatShortSeconds(done.At.Sub(try.At)), timeout)
	case tried && s.inProgress() && timeout > 0 && !d.view.At.IsZero():
		add(i18n.LaneFailoverRunningFmt.In(d.lang), formatShortSeconds(max(0, d.view.At.Sub(try.At))), timeout)
	}
	if out, back, lasts, ok := s.Outage(); ok && !lasts {
		took := fmt.Sprintf("%.1f", back.At.Sub(out.At).Seconds()) // as precise as in the Program pane
		if d.view.IsCluster() {                                    // the other masters may have taken writes meanwhile
			add(i18n.ShardNoWritesFmt.In(d.lang), s.oldMaster, took)
		} else {
			add(i18n.LaneNoWritesFmt.In(d.lang), took)
		}
	}
	for _, st := range s.Stages {
		switch st.Name {
		case view.StageAbort:
			name, _, _ := strings.Cut(st.Text, " ")
			add(i18n.LaneAbortFmt.In(d.lang), formatElapsed(st.After), name)
		case view.StageBack:
			if first, _ := s.First(view.StageBack); !s.Done && s.newMaster == "" && st == first {
				add(i18n.LaneMasterBackFmt.In(d.lang), formatElapsed(st.After))
			}
		case view.StageReconf:
			add(i18n.LaneReconfFmt.In(d.lang), s.eventSubject(st.Text), s.newMaster, formatElapsed(st.After))
		case view.StageDemoted:
			add(i18n.LaneDemotedFmt.In(d.lang), cmp.Or(s.oldMaster, s.eventSubject(st.Text)), formatElapsed(st.After))
		}
	}
	return slices.Compact(notes)
}

// formatElapsed formats a time after the fault with at most five digits.
func formatElapsed(d time.Duration) string { return "+" + formatShortSeconds(d) }

func formatShortSeconds(d time.Duration) string {
	s := d.Seconds()
	switch {
	case s < 100:
		return strconv.FormatFloat(s, 'f', 2, 64)
	case s < 1000:
		return strconv.FormatFloat(s, 'f', 1, 64)
	}
	return strconv.FormatFloat(s, 'f', 0, 64)
}
