package topo

import (
	"fmt"
	"image"
	"maps"
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// showsElection reports whether the picture shows a beat of an election instead of the present. Views are too far apart to show each vote, so
// the beats then say what the nodes believe.
func (d drawer) showsElection() bool { return len(d.Election.Beats) > 0 && d.BeatProgress < 1 }

func (d drawer) currentBeat() lanes.ElectionBeat { return d.Election.Beats[len(d.Election.Beats)-1] }

// findElectionRoles returns each node's part in the election so far.
func (d drawer) findElectionRoles() map[string]string {
	marks, e, t, lang := map[string]string{}, d.Election, d.theme, d.lang
	if !d.showsElection() {
		return marks
	}
	votes := func(b lanes.ElectionBeat) string {
		if b.Votes > b.VotesNeeded {
			return t.Selected.Render(fmt.Sprintf(i18n.DiagramSpareVotesFmt.In(lang), b.Votes))
		}
		return t.Selected.Render(fmt.Sprintf(i18n.DiagramVotesFmt.In(lang), b.Votes, b.VotesNeeded))
	}
	agreed := map[string]string{} // the marks that outlast an attempt: nobody takes back that the master is down
	for _, b := range e.Beats {
		switch b.Name {
		case view.StagePFail:
			marks[e.OldMaster], marks[b.Node] = t.Warn.Bold(true).Render("fail?"), t.Warn.Render(i18n.DiagramTimedOut.In(lang))
		case view.StageSDown:
			marks[e.OldMaster], marks[b.Node] = t.Warn.Bold(true).Render("s_down"), t.Warn.Render(i18n.DiagramTimedOut.In(lang))
		case view.StageFail, view.StageODown:
			marks = map[string]string{e.OldMaster: t.Bad.Render(b.Name)}
			for _, id := range b.SuspectedBy {
				if !e.InCluster || len(claimedSlots(d.view.Node(id))) > 0 { // in a cluster, only masters count
					marks[id] = t.Warn.Render(i18n.DiagramAgreesDown.In(lang))
				}
			}
			agreed = maps.Clone(marks)
		case view.StageTry:
			if marks[b.Node] = votes(b); e.IsForced() {
				marks[b.Node] = t.Selected.Render(i18n.TopoLeader.In(lang))
			}
		case view.StageVote:
			marks[b.Node], marks[b.To] = t.Accent.Render(i18n.TopoVoted.In(lang)), votes(b)
			if !e.InCluster {
				marks[b.Node] = t.Accent.Render(fmt.Sprintf(i18n.DiagramVotedForFmt.In(lang), b.To))
			}
		case view.StageElected:
			marks[b.Node] = t.Selected.Render(i18n.TopoLeader.In(lang))
			if e.InCluster { // the win ends the election
				marks = map[string]string{e.OldMaster: marks[e.OldMaster]}
			}
		case view.StageSwitch: // from now on, the sentinels watch the new master
			maps.DeleteFunc(marks, func(id, mark string) bool {
				isLeader := mark == t.Selected.Render(i18n.TopoLeader.In(lang))
				return id != e.OldMaster && id != e.NewMaster && !isLeader
			})
		case view.StageSelected:
			marks[e.NewMaster] = t.Selected.Render(i18n.DiagramReplicaChosen.In(lang))
		case view.StageAbort:
			marks = map[string]string{e.OldMaster: marks[e.OldMaster]}
			maps.Copy(marks, agreed)
		case view.StageBack:
			clear(marks)
			clear(agreed)
		}
		if e.PromotesInLastBeat(b) {
			marks[e.NewMaster] = t.Good.Bold(true).Render(i18n.DiagramPromoted.In(lang))
		}
	}
	return marks
}

// captionFlag returns the flag that the caption gives a master while its election is open, even if only a minority holds that opinion.
func (d drawer) captionFlag(n view.NodeView) string {
	if e := d.Election; n.ID != e.OldMaster || e.IsOver || e.HasPromoted() || n.Ended() && !e.InCluster {
		return ""
	}
	d.BeatProgress = 0
	return d.findElectionRoles()[n.ID]
}

// flyingMessage is something that travels from one node to another.
type flyingMessage struct {
	from, to string
	progress float64 // of its way
}

// messagesInFlight returns the messages of the current beat, or the keys of a reshard.
func (d drawer) messagesInFlight() (list []flyingMessage) {
	if d.Evidence != nil {
		for _, v := range d.view.Votes {
			list = append(list, flyingMessage{v.From, v.To, 0.5})
		}
		return list
	}
	if !d.showsElection() {
		if m := d.reshard; d.slotsFlow(d.view) {
			list = append(list, flyingMessage{m.from, m.to, float64(m.moveCount%6) / 6})
		}
		return list
	}
	b, share := d.currentBeat(), d.BeatProgress/0.7 // a message arrives before its beat ends
	for _, n := range d.view.Nodes {
		votes := n.Role == view.SentinelRole || n.Role == view.Master && len(claimedSlots(n)) > 0
		switch {
		case d.Election.IsForced():
		case b.Name == view.StageVote && n.ID == b.To:
			list = append(list, flyingMessage{b.Node, n.ID, share})
		case (b.Name == view.StageTry || b.Name == lanes.BeatSlotsMoved) && votes && n.Answers() && n.ID != b.Node && n.ID != d.Election.OldMaster:
			list = append(list, flyingMessage{b.Node, n.ID, share})
		}
	}
	return list
}

// drawMessages draws what is under way between boxes, along line y.
func (d drawer) drawMessages(c canvas, boxes map[string]image.Rectangle, y int) {
	port := func(id string) image.Point {
		box := boxes[id]
		if box.Min.Y > y {
			return image.Pt(box.Max.X-wireInset, box.Min.Y)
		}
		return image.Pt(box.Max.X-wireInset, box.Max.Y-1)
	}
	var symbols []func()
	for _, m := range d.messagesInFlight() {
		if boxes[m.from].Empty() || boxes[m.to].Empty() {
			continue
		}
		from, to, style := port(m.from), port(m.to), d.theme.Selected
		wire := c.drawWire(&d.theme.Accent, false, from, image.Pt(from.X, y), image.Pt(to.X, y), to)
		d.drawWireEnd(c, from, from.Y > y, nil)
		d.drawWireEnd(c, to, to.Y > y, &style)
		symbols = append(symbols, func() {
			c.drawPulse(wire, m.progress, &style)
			for more := 1.0; more < 3 && !d.showsElection() && d.Evidence == nil; more++ { // a reshard is a stream of keys
				c.drawPulse(wire, m.progress+more/3-float64(int(m.progress+more/3)), &style)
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
	if b := d.currentBeat(); b.After > 0 {
		caption = firstFitting(width, d.theme.Faint.Render(fmt.Sprintf(i18n.CaptionElapsedFmt.In(d.lang), b.After.Seconds()))+" "+caption, caption)
	}
	lines := []string{center(d.phasesLine(width), width), center(caption, width)}
	if soon := lanes.DrawCountdown(d.view, d.theme, d.lang, min(width, 72)); soon != "" && d.currentBeat().Name == lanes.BeatSilence {
		lines = append(lines, center(soon, width))
		if room < 3 {
			lines = slices.Delete(lines, 1, 2)
		}
	}
	if room >= 4 && d.IsCluster { // apart from the slot bar
		return append([]string{""}, lines...)
	}
	return lines[max(0, len(lines)-max(1, room)):]
}

func (d drawer) phasesLine(width int) string {
	var parts []string
	for _, p := range d.Election.Phases(d.lang) {
		switch {
		case slices.Contains(p.BeatNames, d.currentBeat().Name) && (d.showsElection() || !d.Election.IsOver):
			parts = append(parts, d.theme.Selected.Reverse(true).Render("▶"+p.Label+" "))
		case d.Election.HasCompleted(p):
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
