package topo

import (
	"fmt"
	"image"
	"maps"
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/tui/i18n"
	"redislab/tui/lanes"
	"redislab/tui/widget"
)

// showsElection reports whether the picture shows a beat of an election instead of the present. Views are too far apart to show each vote, so
// the beats then say what the nodes believe.
func (d drawer) showsElection() bool { return len(d.Election.Beats) > 0 && d.Progress < 1 }

// node returns the node with an ID, or the zero value.
func (d drawer) node(id string) (n view.NodeView) {
	if i := slices.IndexFunc(d.view.Nodes, func(n view.NodeView) bool { return n.ID == id }); i >= 0 {
		n = d.view.Nodes[i]
	}
	return n
}

func (d drawer) beat() lanes.Beat { return d.Election.Beats[len(d.Election.Beats)-1] }

// electionMarks returns each node's part in the election so far.
func (d drawer) electionMarks() map[string]string {
	marks, e, t, lang := map[string]string{}, d.Election, d.theme, d.lang
	if !d.showsElection() {
		return marks
	}
	votes := func(b lanes.Beat) string {
		return t.Selected.Render(fmt.Sprintf(i18n.StageVotesFmt.In(lang), b.Votes, b.Needed))
	}
	for _, b := range e.Beats {
		switch b.Name {
		case view.StagePFail:
			marks[e.From], marks[b.Node] = t.Warn.Bold(true).Render("fail?"), t.Warn.Render(i18n.StageTimedOut.In(lang))
		case view.StageSDown:
			marks[e.From], marks[b.Node] = t.Warn.Bold(true).Render("s_down"), t.Warn.Render(i18n.StageTimedOut.In(lang))
		case view.StageFail, view.StageODown:
			marks = map[string]string{e.From: t.Bad.Render(b.Name)}
			for _, id := range b.Agree {
				if !e.Cluster || len(claimedSlots(d.node(id))) > 0 { // in a cluster, only masters count
					marks[id] = t.Warn.Render(i18n.StageAgrees.In(lang))
				}
			}
		case view.StageTry:
			maps.DeleteFunc(marks, func(_, mark string) bool { return mark == t.Warn.Render(i18n.StageAgrees.In(lang)) })
			if marks[b.Node] = votes(b); e.Forced() {
				marks[b.Node] = t.Selected.Render(i18n.TopoLeader.In(lang))
			}
		case view.StageVote:
			marks[b.Node], marks[b.To] = t.Accent.Render(i18n.TopoVoted.In(lang)), votes(b)
			if !e.Cluster {
				marks[b.Node] = t.Accent.Render(fmt.Sprintf(i18n.StageVotedFmt.In(lang), b.To))
			}
		case view.StageElected:
			marks = map[string]string{e.From: marks[e.From], b.Node: t.Selected.Render(i18n.TopoLeader.In(lang))}
		case view.StageSelected:
			marks[e.To] = t.Selected.Render(i18n.StageChosen.In(lang))
		case view.StageAbort:
			marks = map[string]string{e.From: marks[e.From]}
		case view.StageBack:
			clear(marks)
		}
		if e.Promotes(b) {
			marks[e.To] = t.Good.Bold(true).Render(i18n.StagePromoted.In(lang))
		}
	}
	return marks
}

// message is something that travels from one node to another.
type message struct {
	from, to string
	share    float64 // of its way
}

// messagesInFlight returns the messages of the current beat, or the keys of a reshard.
func (d drawer) messagesInFlight() (list []message) {
	if !d.showsElection() {
		if m := d.move; d.Moving(d.view) && m.moved > 0 {
			list = append(list, message{m.from, m.to, float64(m.step%6) / 6})
		}
		return list
	}
	b, share := d.beat(), d.Progress/0.7 // a message arrives before its beat ends
	for _, n := range d.view.Nodes {
		votes := n.Role == view.SentinelRole || n.Role == view.Master && len(claimedSlots(n)) > 0
		switch {
		case d.Election.Forced():
		case b.Name == view.StageVote && n.ID == b.To:
			list = append(list, message{b.Node, n.ID, share})
		case (b.Name == view.StageTry || b.Name == lanes.Slots) && votes && isRunning(n) && n.ID != b.Node && n.ID != d.Election.From:
			list = append(list, message{b.Node, n.ID, share})
		}
	}
	return list
}

// messages draws what is under way between boxes, along line y.
func (d drawer) messages(c canvas, boxes map[string]image.Rectangle, y int) {
	port := func(id string) image.Point {
		box := boxes[id]
		if box.Min.Y > y {
			return image.Pt(box.Max.X-portInset, box.Min.Y)
		}
		return image.Pt(box.Max.X-portInset, box.Max.Y-1)
	}
	var symbols []func()
	for _, m := range d.messagesInFlight() {
		if boxes[m.from].Empty() || boxes[m.to].Empty() {
			continue
		}
		from, to, style := port(m.from), port(m.to), d.theme.Selected
		wire := c.drawWire(&d.theme.Accent, false, from, image.Pt(from.X, y), image.Pt(to.X, y), to)
		d.port(c, from, from.Y > y, nil)
		d.port(c, to, to.Y > y, &style)
		symbols = append(symbols, func() {
			c.drawPulse(wire, m.share, &style)
			for more := 1.0; more < 3 && !d.showsElection(); more++ { // a reshard is a stream of keys
				c.drawPulse(wire, m.share+more/3-float64(int(m.share+more/3)), &style)
			}
		})
	}
	for _, draw := range symbols {
		draw()
	}
}

// electionLines returns the phases of the election with the current one marked, and its caption. With room for one line, that is the caption.
func (d drawer) electionLines(width, room int) []string {
	caption := d.theme.Bold.Render(d.Election.Caption(d.lang))
	if b := d.beat(); b.After > 0 {
		caption = firstFitting(width, d.theme.Faint.Render(fmt.Sprintf(i18n.BeatAtFmt.In(d.lang), b.After.Seconds()))+" "+caption, caption)
	}
	lines := []string{center(d.phases(width), width), center(caption, width)}
	if soon := lanes.Countdown(d.view, d.theme, d.lang, min(width, 72)); soon != "" && d.beat().Name == lanes.Silence {
		lines = append(lines, center(soon, width))
		if room < 3 {
			lines = slices.Delete(lines, 1, 2)
		}
	}
	if room >= 4 && d.Cluster { // apart from the slot bar
		return append([]string{""}, lines...)
	}
	return lines[max(0, len(lines)-max(1, room)):]
}

func (d drawer) phases(width int) string {
	var parts []string
	for _, p := range d.Election.Phases(d.lang) {
		switch {
		case slices.Contains(p.Names, d.beat().Name) && (d.showsElection() || !d.Election.Over):
			parts = append(parts, d.theme.Selected.Reverse(true).Render("▶"+p.Label+" "))
		case slices.ContainsFunc(p.Names, d.Election.Has):
			parts = append(parts, d.theme.Good.Render("✓"+p.Label))
		default:
			parts = append(parts, d.theme.Faint.Render("○"+p.Label))
		}
	}
	gap := (width - widget.Width(strings.Join(parts, ""))) / (len(parts) - 1)
	if gap < 3 {
		return strings.Join(parts, strings.Repeat(" ", max(1, gap)))
	}
	return strings.Join(parts, " "+d.theme.Border.Render(strings.Repeat("─", min(gap-2, 4)))+" ")
}
