package flow

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Draw draws every node that has replicas, with its backlog and these replicas, in lines of at most width cells.
func Draw(v view.View, tr TrafficHistory, t *widget.Theme, lang i18n.Lang, width int) []string {
	v = v.WithoutOldAnswers()
	d := drawer{v, tr, t, lang, width}
	var lines []string
	for _, master := range v.Nodes {
		var replicas []view.NodeView
		for _, n := range v.Nodes {
			if n.MasterID == master.ID && n.Role == view.Replica {
				replicas = append(replicas, n)
			}
		}
		switch {
		case master.IsUnread() && master.Role != view.SentinelRole:
			why := t.Warn.Render("? " + i18n.WhyUnread(master).In(lang))
			lines = append(lines, widget.Truncate(t.Bold.Render(master.ID)+"  "+why, width))
		case len(replicas) > 0 && master.State != view.StatePlanned:
			lines = append(lines, d.drawStream(master, replicas)...)
		}
	}
	if len(lines) == 0 {
		return []string{t.Faint.Render(widget.Truncate(i18n.ReplicationNoReplicas.In(lang), width))}
	}
	return append(lines, "", t.Faint.Render(widget.Truncate(i18n.ReplicationLegend.In(lang), width)))
}

// drawStream draws a master's stream: how much of it the backlog keeps and, below, where each replica is.
func (d drawer) drawStream(master view.NodeView, replicas []view.NodeView) []string {
	kept, head := master.Backlog, ""
	switch {
	case master.Ended():
		head = d.theme.Bad.Render(i18n.NodeStateNames[master.State].In(d.lang))
	case kept.Length == 0:
		head = i18n.ReplicationNoBacklog.In(d.lang)
	default:
		head = fmt.Sprintf(i18n.ReplicationBacklogFmt.In(d.lang), FormatBytes(kept.Length), FormatBytes(kept.Size), master.Offset)
	}
	lines := []string{d.appendSparkline(d.theme.Bold.Render(master.ID)+"  "+head, d.drawThroughput(master, sparklineSeconds))}
	name, said := 0, 0
	for _, r := range replicas {
		text, _ := d.describePosition(r, master)
		name, said = max(name, widget.Width(r.ID)), max(said, widget.Width(text))
	}
	track := d.width - name - said - 5
	shown := sparklineWidths{}
	for _, s := range linkLayouts() {
		if w := d.linkWidth(s); track-w >= minTrackWidth {
			track, shown = track-w, s
			break
		}
	}
	track = max(minTrackWidth/2, min(maxTrackWidth, track))
	for _, r := range replicas {
		text, style := d.describePosition(r, master)
		line := "  " + widget.FitWidth(r.ID, name) + " " + d.drawTrack(r, master, outsideBacklog(replicas, master), track) + " " + style.Render(text)
		lines = append(lines, d.appendSparkline(line, d.drawLink(r, shown)))
	}
	return lines
}

// appendSparkline adds the last few seconds at the end of a line if there is room for them.
func (d drawer) appendSparkline(line, past string) string {
	if gap := d.width - widget.Width(line) - widget.Width(past); past != "" && gap >= 2 {
		return line + strings.Repeat(" ", gap) + past
	}
	return widget.Truncate(line, d.width)
}

const (
	sparklineSeconds             = 12 // seconds to show
	minTrackWidth, maxTrackWidth = 16, 60
)

// historyOf returns a node's last seconds. It returns nil if nothing is known or the node has ended.
func (d drawer) historyOf(n view.NodeView) *nodeHistory {
	p := d.traffic.nodes[n.ID]
	if p == nil || len(p.bytes) == 0 || n.Ended() {
		return nil
	}
	return p
}

// drawThroughput draws the bytes that a node received or wrote in each of the last few seconds, with the latest number.
func (d drawer) drawThroughput(n view.NodeView, width int) string {
	p := d.historyOf(n)
	if p == nil {
		return ""
	}
	return d.theme.Accent.Render(widget.Sparkline(p.bytes, width)) + " " + d.formatRate(p.bytes[len(p.bytes)-1])
}

func (d drawer) formatRate(bytes int64) string {
	return fmt.Sprintf(i18n.ReplicationRateFmt.In(d.lang), FormatBytes(bytes))
}

// sparklineWidths says how many of the last few seconds to show for a link: of its bytes and of its lag.
type sparklineWidths struct{ bytes, lag int }

// linkLayouts returns the ways to show a link's last seconds, the most detailed first. How far a replica is behind now is shown in any
// case.
func linkLayouts() []sparklineWidths {
	return []sparklineWidths{{sparklineSeconds, sparklineSeconds}, {8, 8}, {6, 6}, {8, 0}, {5, 0}}
}

// linkWidth returns the width of link's result, including the spaces before it.
func (d drawer) linkWidth(s sparklineWidths) int {
	w := 2 + s.bytes + 1 + d.rateWidth()
	if s.lag > 0 {
		w += 2 + s.lag + 1 + widget.Width(i18n.TopoLag.In(d.lang))
	}
	return w
}

// rateWidth returns the width of the longest number, so that the columns stay in place.
func (d drawer) rateWidth() int { return widget.Width(d.formatRate(999_900)) }

// drawLink draws how much a replica got from its master in the last few seconds, and how far it was behind.
func (d drawer) drawLink(r view.NodeView, s sparklineWidths) string {
	if d.historyOf(r) == nil || s.bytes == 0 {
		return ""
	}
	text := widget.FitWidth(d.drawThroughput(r, s.bytes), s.bytes+1+d.rateWidth())
	if s.lag > 0 {
		text += "  " + d.theme.Accent.Render(widget.Sparkline(d.historyOf(r).lag, s.lag)) + " " + i18n.TopoLag.In(d.lang)
	}
	return text
}

// outsideBacklog reports whether a replica needs data that the master no longer keeps. The drawing then needs room beside the backlog.
func outsideBacklog(replicas []view.NodeView, master view.NodeView) bool {
	return slices.ContainsFunc(replicas, func(r view.NodeView) bool { return r.Offset+1 < master.Backlog.First })
}

// drawTrack draws the stream from left to right with the replica in it. The bar is what the backlog keeps. Dots stand for what it has
// dropped; they are not to scale.
func (d drawer) drawTrack(r, master view.NodeView, before bool, width int) string {
	dropped, kept := 0, master.Backlog
	if before {
		dropped = width / 4
	}
	at := width - 1
	switch behind := master.Offset - r.Offset; {
	case r.Offset+1 < kept.First:
		at = dropped / 2
	case behind > 0 && kept.Length > 0:
		at = width - 1 - max(1, int(behind*int64(width-dropped-1)/kept.Length))
	}
	at = max(0, min(width-1, at))
	cells := strings.Repeat("·", dropped) + strings.Repeat("═", width-dropped)
	if kept.Length == 0 || master.Ended() {
		cells = strings.Repeat("·", width)
	}
	symbols := []rune(cells)
	symbol := "●"
	if r.Ended() {
		symbol = "✗"
	}
	return d.theme.Faint.Render(string(symbols[:at])) + d.theme.Bold.Render(symbol) + d.theme.Faint.Render(string(symbols[at+1:]))
}

// describePosition describes where a replica is and what that means.
func (d drawer) describePosition(r, master view.NodeView) (string, lipgloss.Style) {
	t, lang := d.theme, d.lang
	behind := FormatBytes(max(0, master.Offset-r.Offset))
	switch {
	case r.Ended():
		return i18n.NodeStateNames[r.State].In(lang), t.Bad
	case r.SyncInProgress:
		return i18n.ReplicaInFullResync.In(lang), t.Warn
	case r.LinkStatus == "up" && r.Lag <= 0:
		return i18n.ReplicaInSync.In(lang), t.Good
	case r.LinkStatus == "up":
		return fmt.Sprintf(i18n.ReplicaBehindFmt.In(lang), behind), t.Warn
	case master.Ended():
		return i18n.ReplicaWaitsForMaster.In(lang), t.Warn
	case r.Resumes(master):
		return fmt.Sprintf(i18n.ReplicaCanResumeFmt.In(lang), behind), t.Warn
	}
	return i18n.ReplicaNeedsFullResync.In(lang), t.Bad
}

// FormatBytes formats a number of bytes briefly: "1.4 kB".
func FormatBytes(n int64) string {
	switch {
	case n < 1000:
		return strconv.FormatInt(n, 10) + " B"
	case n < 1000*1000:
		return strconv.FormatFloat(float64(n)/1000, 'f', 1, 64) + " kB"
	}
	return strconv.FormatFloat(float64(n)/1000/1000, 'f', 1, 64) + " MB"
}
