package topo

import (
	"cmp"
	"fmt"
	"image"
	"math"
	"slices"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// The levels of detail of a sentinel's row, from everything down to very little.
const (
	fullDetail = iota // full addresses, full words
	shortAddrs        // only ports, or only IPs
	shortWords        // one letter for an epoch, one space between columns
	noAddrs
	noFailoverState // without the state of a failover and the epoch of a vote
	noMasterName    // without the master's name if all sentinels agree on it
	noVoteCounts    // without the number that consider a master down, and without votes
	noEpoch
	detailLevelCount
)

// maxFaultsShown is how many faults are named beside a sentinel.
const maxFaultsShown = 2

// sentinelLayouts returns the ways to draw nodes with their sentinels: both as boxes, then the sentinels as a table, then both as lines.
func (d drawer) sentinelLayouts(data, sentinels []view.NodeView, width int) (forms []layout) {
	_, _, boxes := boxColumns(len(sentinels), width)
	boxes = boxes && len(d.view.Watched()) <= 1 // several masters need a table
	sizes := [][3]int{{5, 4, 6}, {4, 4, 5}, {4, 3, 3}, {3, 3, 2}, {3, 3, 1}, {3, 3, 0}}
	if d.Evidence != nil { // it shows more about sentinels than about servers
		sizes = [][3]int{{3, 4, 0}, {3, 3, 0}}
	}
	for _, size := range d.boxSizes(sizes) {
		if row, ok := d.rowLayout(data, width, size[0]); ok && boxes {
			forms = append(forms, row.stackAbove(d.sentinelBoxes(sentinels, width, size[1]), size[2]))
		}
	}
	table := func(sideBySide int) layout {
		return layout{height: (len(sentinels)+sideBySide-1)/sideBySide + 1, draw: func() []string {
			return append([]string{d.sentinelTableHeading(width)}, d.sentinelRows(sentinels, sideBySide, width)...)
		}}
	}
	sideBySide := min(len(sentinels), max(1, width/(14+12*len(d.view.Watched()))))
	if row, ok := d.rowLayout(data, width, 3); ok {
		forms = append(forms, row.stackAbove(table(1), 2), row.stackAbove(table(sideBySide), 2))
	}
	packed := d.packedListLayout(data, width)
	forms = append(forms, d.listLayout(data, width, 1).stackAbove(table(1), 2), packed.stackAbove(table(1), 2), packed.stackAbove(table(sideBySide), 2), packed.stackAbove(table(sideBySide), 1))
	return append(forms, packed.stackAbove(d.packedListLayout(sentinels, width), 0))
}

// sentinelBoxes returns the sentinels side by side. Below them is the lane for votes, which otherwise names the master.
func (d drawer) sentinelBoxes(nodes []view.NodeView, width, tall int) layout {
	return layout{height: tall + 1, draw: func() []string {
		starts, each, _ := boxColumns(len(nodes), width)
		c, boxes := newCanvas(width, tall+1), map[string]image.Rectangle{}
		for i, n := range nodes {
			boxes[n.ID] = image.Rect(starts[i], 0, starts[i]+each, tall)
			d.drawBox(c, boxes[n.ID], n, d.sentinelBoxLines(n, each-4))
		}
		d.drawMessages(c, boxes, tall)
		lines := c.lines()
		if !d.showsElection() && (d.Evidence == nil || len(d.view.Votes) == 0) {
			lines[tall] = center(d.watchedMastersText(width), width)
		}
		return lines
	}}
}

// sentinelBoxLines returns the lines in a sentinel's box: what it thinks of the master, and its part in a failover.
func (d drawer) sentinelBoxLines(n view.NodeView, width int) []string {
	if !n.Answers() && n.State != view.StatePlanned || n.Sentinel == nil || len(n.Sentinel.Masters) == 0 {
		if d.Evidence != nil {
			return []string{cmp.Or(d.abnormalState(n), d.sentinelProblems(n, "", d.theme.Warn, fullDetail), "?")}
		}
		return []string{d.abnormalState(n)}
	}
	w := n.Sentinel.Masters[0]
	if n.State == view.StatePlanned {
		return []string{fmt.Sprintf(i18n.DiagramWatchesFmt.In(d.lang), w.Gives())}
	}
	epoch := d.theme.Faint.Render(firstFitting(width, d.epochLabel(n.Sentinel, fullDetail), d.epochLabel(n.Sentinel, shortAddrs)))
	if d.showsElection() {
		master := map[bool]string{false: d.Election.OldMaster, true: d.Election.NewMaster}[d.Election.HasBeat(view.StageSwitch)]
		mark := d.electionRoles[n.ID]
		mark = firstFitting(width, mark, strings.Replace(mark, "sentinel-", "#", 1)) // keep who has got the vote
		return []string{cmp.Or(mark, d.theme.Faint.Render(fmt.Sprintf(i18n.DiagramWatchesFmt.In(d.lang), master)))}
	}
	_, style, word := d.stateStyle(n)
	does, matter := d.failoverRole(n, w, noFailoverState, n.Sentinel.Epoch), d.sentinelProblems(n, word, style, fullDetail)
	first := d.masterLabel(n, width)
	if d.Evidence != nil && first == "" && w.Gives() != "" {
		first = fmt.Sprintf(i18n.DiagramWatchesFmt.In(d.lang), w.Gives())
	}
	if d.Evidence != nil {
		first, does = d.fitName(first, w.Gives(), width), d.fitName(does, cmp.Or(w.Promoted, w.VotedFor), width)
	}
	if w.Leads() || w.Candidate() || d.Evidence != nil && first == "" {
		first, does = does, first
	}
	if matter != "" {
		first = firstFitting(width, first+" "+matter, d.masterLabel(n, width-widget.Width(matter)-1)+" "+matter)
	}
	return []string{first, firstFitting(width, strings.TrimSpace(does+"  "+epoch), cmp.Or(does, epoch))}
}

// masterLabel returns which node a sentinel considers the master, and whether it considers that node down.
func (d drawer) masterLabel(n view.NodeView, width int) string {
	var parts []string
	for _, w := range n.Sentinel.Masters {
		agreed := w.Gives()
		for _, k := range d.view.Watched() {
			if k.Name == w.Name {
				agreed = k.Agreed()
			}
		}
		parts = append(parts, firstFitting(width, d.masterOpinion(n, w, fullDetail, agreed), d.masterOpinion(n, w, noMasterName, agreed), d.masterOpinion(n, w, noVoteCounts, agreed)))
	}
	return strings.Join(parts, " ")
}

// sentinelTableHeading returns the line above the table.
func (d drawer) sentinelTableHeading(width int) string {
	title := i18n.TopoSentinels.In(d.lang) + "  "
	return d.theme.Bold.Render(title) + d.watchedMastersText(width-widget.Width(title))
}

// watchedMastersText says for each watched master which node the sentinels name, and the quorum.
func (d drawer) watchedMastersText(width int) string {
	list := d.view.Watched()
	text := func(quorum bool) string {
		parts := make([]string, len(list))
		for i, k := range list {
			parts[i] = d.believedMasterText(k)
			if quorum && k.Quorum > 0 && !d.HideSolution {
				parts[i] += "  " + d.quorumText(k)
			}
		}
		return strings.Join(parts, " · ")
	}
	return widget.Truncate(firstFitting(width, text(true), text(false)), width)
}

// quorumText returns the quorum, or the lowest and the highest if the sentinels have different ones.
func (d drawer) quorumText(k view.Watched) string {
	lowest := k.Quorum
	for _, n := range d.view.Nodes {
		if w := n.Sentinel.Master(k.Name); w != nil && w.Quorum > 0 {
			lowest = min(lowest, w.Quorum)
		}
	}
	if lowest < k.Quorum && k.Voters == 0 {
		return d.theme.Warn.Render(fmt.Sprintf("quorum %d–%d", lowest, k.Quorum))
	}
	if lowest < k.Quorum {
		return d.theme.Warn.Render(fmt.Sprintf(i18n.TopoQuorumsDifferFmt.In(d.lang), lowest, k.Quorum, k.Voters))
	}
	if k.Voters == 0 {
		return fmt.Sprint("quorum ", k.Quorum)
	}
	if k.Voters < k.Quorum { // it isn't marked, since a challenge asks the learner to find it
		return fmt.Sprintf(i18n.TopoQuorumTooHighFmt.In(d.lang), k.Quorum, k.Voters)
	}
	return fmt.Sprintf(i18n.TopoQuorumFmt.In(d.lang), k.Quorum, k.Voters)
}

// believedMasterText returns "mymaster = node-2", or all named nodes if the sentinels disagree.
func (d drawer) believedMasterText(k view.Watched) string {
	switch len(k.Names) {
	case 0:
		return k.Name
	case 1:
		return k.Name + " = " + k.Names[0].Node
	}
	parts := make([]string, len(k.Names))
	for i, n := range k.Names {
		parts[i] = fmt.Sprintf("%s (%d)", n.Node, n.Count)
	}
	return k.Name + " = " + d.theme.Warn.Render(strings.Join(parts, " ≠ "))
}

// sentinelRows returns the table at the most detailed level that fits, with this many sentinels in a row.
func (d drawer) sentinelRows(nodes []view.NodeView, sideBySide, width int) (rows []string) {
	cell := (width - 3*(sideBySide-1)) / sideBySide
	var table []string
	for level := range detailLevelCount {
		var w int
		if table, w = d.sentinelTable(nodes, level); w <= cell {
			break
		}
		if level == detailLevelCount-1 { // aligned columns would cut off what matters
			for i, n := range nodes {
				table[i] = d.compactNode(n, cell)
			}
		}
	}
	for row := range slices.Chunk(table, sideBySide) {
		for j := range row[:len(row)-1] {
			row[j] = widget.FitWidth(row[j], cell)
		}
		rows = append(rows, widget.Truncate(strings.Join(row, " "+d.theme.Border.Render("│")+" "), width))
	}
	return rows
}

// sentinelTable returns one line per sentinel with aligned columns, and the width of the widest line.
func (d drawer) sentinelTable(nodes []view.NodeView, level int) (lines []string, width int) {
	list := d.view.Watched()
	var rows [][]string
	widths := map[int]int{}
	for _, n := range nodes {
		row := d.sentinelCells(n, level, list)
		rows = append(rows, row)
		for i, c := range row {
			widths[i] = max(widths[i], widget.Width(c))
		}
	}
	gap := "  "
	if level >= shortWords {
		gap = " "
	}
	for _, row := range rows {
		line := row[0] + strings.Repeat(" ", widths[0]-widget.Width(row[0]))
		for i, c := range row[1:] {
			if widths[i+1] > 0 {
				line += gap + widget.FitWidth(c, widths[i+1])
			}
		}
		line = strings.TrimRight(line, " ")
		lines, width = append(lines, line), max(width, widget.Width(line))
	}
	return lines, width
}

// sentinelCells returns the cells of a sentinel's row: its name and epoch; then for each watched master which node it names, whether that is
// down, and what the sentinel does about it; and finally problems of the sentinel itself.
func (d drawer) sentinelCells(n view.NodeView, level int, list []view.Watched) []string {
	_, style, word := d.stateStyle(n)
	addr, epoch := n.Addr, ""
	if level >= shortAddrs {
		addr = d.shortAddr(n)
	}
	if level >= noAddrs || n.ID == n.Addr {
		addr = ""
	}
	knows := n.Sentinel
	if knows == nil || n.Ended() || n.IsUnread() && d.Evidence == nil && !d.FromOutside {
		knows = &view.SentinelView{}
	} else if knows.Epoch > 0 || n.State != view.StatePlanned {
		epoch = d.epochLabel(knows, level)
	}
	name := d.nameWithSymbol(n)
	if level < noFailoverState {
		name += d.placeLabel(n)
	}
	row := []string{name, d.styleAddr(n, addr), epoch}
	for _, k := range list {
		w := *cmp.Or(knows.Master(k.Name), &view.WatchView{})
		name := ""
		if len(list) > 1 && w.Name != "" {
			name = d.theme.Faint.Render(w.Name + ":")
		}
		if d.showsElection() && len(list) == 1 {
			row = append(row, d.electionRoles[n.ID])
			continue
		}
		row = append(row, name, d.masterOpinion(n, w, level, k.Agreed()), d.failoverRole(n, w, level, knows.Epoch))
	}
	return append(row, d.sentinelProblems(n, word, style, level))
}

func (d drawer) epochLabel(s *view.SentinelView, level int) string {
	switch {
	case level >= noEpoch, (d.Evidence != nil || d.FromOutside) && s.Epoch == 0:
		return ""
	case level >= shortWords:
		return fmt.Sprintf("e%d", s.Epoch)
	case level > fullDetail || len(s.Masters) != 1 || d.Evidence != nil:
		return fmt.Sprintf("%s %d", i18n.TopoEpoch.In(d.lang), s.Epoch)
	}
	return fmt.Sprintf("%s %d  %s %d", i18n.TopoEpoch.In(d.lang), s.Epoch, i18n.TopoConfig.In(d.lang), s.Masters[0].ConfigEpoch)
}

// masterOpinion returns which node a sentinel names as master, and whether it considers that node down. It marks a sentinel that disagrees with
// most others.
func (d drawer) masterOpinion(n view.NodeView, w view.WatchView, level int, agreed string) string {
	if w.Name == "" || n.State == view.StatePlanned || n.IsUnread() && w.Gives() == "" {
		return ""
	}
	who, gives := "", w.Gives()
	switch {
	case gives != agreed && gives != "":
		who = d.theme.Warn.Render("≠ "+gives) + " "
	case level < noMasterName:
		who = gives + " "
	}
	style, text := d.theme.Good, "ok"
	if d.Evidence != nil && !w.SDown { // no line says that a master is well
		if gives == agreed && gives != "" && level < noMasterName {
			return fmt.Sprintf(i18n.DiagramWatchesFmt.In(d.lang), gives)
		}
		return strings.TrimSpace(who)
	}
	if d.isOldAddr(w.NodeID, w.Addr) {
		who, text = gives+" "+d.theme.Warn.Render(i18n.DiagramOldIP.In(d.lang))+" ", ""
	}
	left, soon := w.DownIn(d.view.At)
	switch {
	case w.Leads() && gives == w.Promoted: // the old master's state says nothing about the new one
		return strings.TrimSpace(who)
	case w.ODown:
		style, text = d.theme.Bad, "o_down"
	case w.SDown:
		style, text = d.theme.Warn, "s_down"
	case soon && left == 0: // it decides nothing while it is paused or in TILT
		style, text = d.theme.Warn, i18n.DiagramOverdue.In(d.lang)
	case soon && level >= noVoteCounts:
		style, text = d.theme.Warn, fmt.Sprintf("… %.0fs", math.Ceil(left.Seconds()))
	case soon:
		style, text = d.theme.Warn, fmt.Sprintf(i18n.LaneDownInFmt.In(d.lang), left.Seconds())
	}
	if (w.SDown || w.ODown) && level < noVoteCounts && !d.HideSolution && (d.Evidence == nil || w.Agree > 0) {
		text += " " + fmt.Sprintf(i18n.DiagramCountNeededFmt.In(d.lang), w.Agree, w.Quorum)
	}
	if text == "" {
		return strings.TrimSpace(who)
	}
	return who + style.Render(text)
}

// failoverRole returns a sentinel's part in a failover.
func (d drawer) failoverRole(n view.NodeView, w view.WatchView, level int, epoch uint64) string {
	lang, style, text := d.lang, d.theme.Accent, ""
	switch {
	case w.Leads():
		text = i18n.TopoLeader.In(lang)
		if level < noFailoverState {
			text += i18n.Colon.In(lang) + w.Failover
		}
		if level < noVoteCounts && w.Promoted != "" {
			text += " → " + w.Promoted
		}
	case w.Candidate() && (d.HideSolution || d.Evidence != nil):
		text = i18n.TopoCandidate.In(lang)
	case w.Candidate():
		text = fmt.Sprintf(i18n.DiagramVotesFmt.In(lang), countVotes(n, w), max(w.Majority, w.Quorum))
	case w.VotedFor != "" && level < noFailoverState:
		text = fmt.Sprintf(i18n.DiagramVotedForFmt.In(lang)+" @%d", w.VotedFor, w.VotedEpoch)
	case w.VotedFor != "" && level < noVoteCounts:
		text = fmt.Sprintf(i18n.DiagramVotedForFmt.In(lang), w.VotedFor)
	}
	if !w.Leads() && !w.Candidate() && w.VotedEpoch < epoch { // the vote is from an earlier epoch
		style = d.theme.Faint
	}
	if text == "" {
		return ""
	}
	return style.Render(strings.TrimSpace(text))
}

// sentinelProblems returns the sentinel's own problems: its state, tilt mode, and faults on its links.
func (d drawer) sentinelProblems(n view.NodeView, word string, style lipgloss.Style, level int) string {
	var parts []string
	if !n.Answers() && n.State != view.StatePlanned || d.isIsolated(n) {
		parts = append(parts, style.Render(word))
	}
	if n.Sentinel != nil && n.Sentinel.Tilt && !n.Ended() {
		parts = append(parts, d.theme.Warn.Render(i18n.TopoTilt.In(d.lang)))
	}
	if level < noVoteCounts {
		parts = append(parts, d.linkFaults(n)...)
	}
	return strings.Join(parts, " ")
}

// linkFaults lists the faults on a sentinel's links: "╳ master". It skips faults on all links of a node, because those are shown as the
// node's state.
func (d drawer) linkFaults(n view.NodeView) []string {
	var parts []string
	for _, f := range d.view.Faults {
		other, forward := f.To, true
		switch {
		case f.Class != view.AnyClass && f.Class != view.SentinelLink:
			continue
		case f.From == n.ID:
		case f.To == n.ID:
			other, forward = f.From, false
		case f.Class == view.SentinelLink && f.From == rule.AnyNode:
		case f.Class == view.SentinelLink && f.To == rule.AnyNode:
			other, forward = f.From, false
		default:
			continue
		}
		if other == rule.AnyNode {
			continue
		}
		_, short := d.faultMark(f, forward)
		parts = append(parts, d.theme.Warn.Render(short+" "+other))
	}
	if len(parts) > maxFaultsShown { // the line of faults names them all
		return []string{d.theme.Warn.Render(fmt.Sprintf("⚠×%d", len(parts)))}
	}
	return parts
}
