package topo

import (
	"fmt"
	"iter"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab"
	"redislab/lab/netfault"
	"redislab/tui/widget"
)

// The levels of detail of a sentinel's row, from everything down to very little.
const (
	allWords   = iota // full addresses, full words
	shortAddrs        // only ports
	fewWords          // one letter for an epoch, one space between columns
	noAddrs
	noTarget // without the replica that a leader promotes
	noNames  // without the master's name if all sentinels agree on it
	noCounts // without the number that consider a master down, and without what a leader does
	noEpoch
	levels
)

// maxTouched is how many faults are named beside a sentinel.
const maxTouched = 2

// maxAbreast is the most sentinels in one row.
const maxAbreast = 4

// sentinelForms yields the ways to draw the sentinels, the most detailed first: a table with a frame, one below a heading, then with
// more and more sentinels in a row, and finally without the heading. It draws a form only when the caller asks for it, because usually
// the first one fits.
func (d drawer) sentinelForms(nodes []lab.NodeView, width int) iter.Seq[[]string] {
	return func(yield func([]string) bool) {
		if rows, ok := d.sentinelRows(nodes, 1, width-4); ok {
			box := widget.Box{Title: d.words.TopoSentinels, Note: d.watchedText(width - widget.Width(d.words.TopoSentinels) - 10), Width: width, Height: len(rows) + 2}
			if !yield(box.Render(d.theme, rows)) {
				return
			}
		}
		heading := d.heading(width)
		var bare [][]string
		for abreast := 1; abreast <= min(maxAbreast, len(nodes)); abreast++ {
			rows, ok := d.sentinelRows(nodes, abreast, width)
			if !ok && abreast > 1 {
				break
			}
			if !yield(append([]string{heading}, rows...)) {
				return
			}
			bare = append(bare, rows)
		}
		for _, rows := range bare {
			if !yield(rows) {
				return
			}
		}
	}
}

// heading returns the line above the table.
func (d drawer) heading(width int) string {
	title := d.words.TopoSentinels + "  "
	return d.theme.Bold.Render(title) + d.watchedText(width-widget.Width(title))
}

// watchedText says for each watched master which node the sentinels name, and the quorum.
func (d drawer) watchedText(width int) string {
	list := d.view.Watched()
	text := func(quorum bool) string {
		parts := make([]string, len(list))
		for i, k := range list {
			parts[i] = d.namedText(k)
			if quorum && k.Quorum > 0 {
				parts[i] += "  " + d.quorumText(k)
			}
		}
		return strings.Join(parts, " · ")
	}
	return widget.Cut(longest(width, text(true), text(false)), width)
}

// quorumText returns the quorum, or the lowest and the highest if the sentinels have different ones.
func (d drawer) quorumText(k lab.Watched) string {
	lowest := k.Quorum
	for _, n := range d.view.Nodes {
		if n.Sentinel == nil {
			continue
		}
		for _, w := range n.Sentinel.Masters {
			if w.Name == k.Name && w.Quorum > 0 {
				lowest = min(lowest, w.Quorum)
			}
		}
	}
	if lowest < k.Quorum {
		return d.theme.Warn.Render(fmt.Sprintf(d.words.TopoQuorumsOf, lowest, k.Quorum, k.Voters))
	}
	return fmt.Sprintf(d.words.TopoQuorumOf, k.Quorum, k.Voters)
}

// namedText returns "mymaster = node-2", or all named nodes if the sentinels disagree.
func (d drawer) namedText(k lab.Watched) string {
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
func (d drawer) sentinelRows(nodes []lab.NodeView, abreast, width int) (rows []string, ok bool) {
	cell := (width - 3*(abreast-1)) / abreast
	var table []string
	for level := range levels {
		var w int
		if table, w = d.table(nodes, level); w <= cell {
			ok = true
			break
		}
	}
	for i := 0; i < len(table); i += abreast {
		row := table[i:min(i+abreast, len(table))]
		for j := range row[:len(row)-1] {
			row[j] = widget.Fit(row[j], cell)
		}
		rows = append(rows, widget.Cut(strings.Join(row, " "+d.theme.Border.Render("│")+" "), width))
	}
	return rows, ok
}

// table returns one line per sentinel with aligned columns, and the width of the widest line.
func (d drawer) table(nodes []lab.NodeView, level int) (lines []string, width int) {
	agreed := map[string]string{}
	list := d.view.Watched()
	for _, k := range list {
		agreed[k.Name] = k.Agreed()
	}
	var rows [][]string
	var widths []int
	for _, n := range nodes {
		row := d.columns(n, level, list, agreed)
		rows = append(rows, row)
		for i, c := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], widget.Width(c))
		}
	}
	gap := "  "
	if level >= fewWords {
		gap = " "
	}
	for _, row := range rows {
		line := row[0] + strings.Repeat(" ", widths[0]-widget.Width(row[0]))
		for i, c := range row[1:] {
			if widths[i+1] > 0 {
				line += gap + widget.Fit(c, widths[i+1])
			}
		}
		line = strings.TrimRight(line, " ")
		lines, width = append(lines, line), max(width, widget.Width(line))
	}
	return lines, width
}

// columns returns the cells of a sentinel's row: its name and epoch; then for each watched master which node it names, whether that is
// down, and what the sentinel does about it; and finally problems of the sentinel itself.
func (d drawer) columns(n lab.NodeView, level int, list []lab.Watched, agreed map[string]string) []string {
	glyph, style, word := d.state(n)
	addr, epoch := n.Addr, ""
	if level >= shortAddrs {
		addr = shortAddr(addr)
	}
	if level >= noAddrs {
		addr = ""
	}
	knows := n.Sentinel
	if knows == nil || n.Ended() {
		knows = &lab.SentinelView{}
	} else if knows.Epoch > 0 || n.State != lab.StatePlanned {
		epoch = d.epoch(knows, level)
	}
	row := []string{style.Render(glyph) + " " + d.theme.Bold.Render(n.ID), d.theme.Faint.Render(addr), epoch}
	for _, k := range list {
		var w lab.WatchView
		for _, x := range knows.Masters {
			if x.Name == k.Name {
				w = x
			}
		}
		name := ""
		if len(list) > 1 && w.Name != "" {
			name = d.theme.Faint.Render(w.Name + ":")
		}
		row = append(row, name, d.judges(n, w, level, agreed[k.Name]), d.does(n, w, level, knows.Epoch))
	}
	return append(row, d.matter(n, word, style, level))
}

func (d drawer) epoch(s *lab.SentinelView, level int) string {
	switch {
	case level >= noEpoch:
		return ""
	case level >= fewWords:
		return fmt.Sprintf("e%d", s.Epoch)
	case level > allWords || len(s.Masters) != 1:
		return fmt.Sprintf("%s %d", d.words.TopoEpoch, s.Epoch)
	}
	return fmt.Sprintf("%s %d  %s %d", d.words.TopoEpoch, s.Epoch, d.words.TopoConfig, s.Masters[0].ConfigEpoch)
}

// judges returns which node a sentinel names as master, and whether it considers that node down. It marks a sentinel that disagrees with
// most others.
func (d drawer) judges(n lab.NodeView, w lab.WatchView, level int, agreed string) string {
	if w.Name == "" || n.State == lab.StatePlanned {
		return ""
	}
	who, gives := "", w.Gives()
	switch {
	case gives != agreed && gives != "":
		who = d.theme.Warn.Render("≠ "+gives) + " "
	case level < noNames:
		who = gives + " "
	}
	style, text := d.theme.Good, "ok"
	left, soon := w.DownIn(d.view.At)
	switch {
	case w.Leads() && gives == w.Promoted: // the old master's state says nothing about the new one
		return strings.TrimSpace(who)
	case w.ODown:
		style, text = d.theme.Bad, "o_down"
	case w.SDown:
		style, text = d.theme.Warn, "s_down"
	case soon && level >= noCounts:
		style, text = d.theme.Warn, fmt.Sprintf("… %.0fs", left.Seconds())
	case soon:
		style, text = d.theme.Warn, fmt.Sprintf(d.words.LaneDownInOf, left.Seconds())
	}
	if (w.SDown || w.ODown) && level < noCounts {
		text += fmt.Sprintf(" %d/%d", w.Agree, w.Quorum)
	}
	return who + style.Render(text)
}

// does returns a sentinel's part in a failover.
func (d drawer) does(n lab.NodeView, w lab.WatchView, level int, epoch uint64) string {
	words, style, text := d.words, d.theme.Accent, ""
	switch {
	case w.Leads():
		text = "★ "
		if level < fewWords {
			text += words.TopoLeader + words.Reasons.Colon
		}
		if level < noCounts {
			text += w.Failover
		}
		if level < noTarget && w.Promoted != "" {
			text += " → " + w.Promoted
		}
	case w.Candidate():
		text = "☆ "
		if level < fewWords {
			text += words.TopoCandidate + words.Reasons.Colon
		}
		if level < noTarget {
			text += words.TopoVotes + " "
		}
		text += fmt.Sprintf("%d/%d", votes(n, w), max(w.Majority, w.Quorum))
	case w.VotedFor != "" && level < noTarget:
		text = d.voted(n.ID, w.VotedFor, fmt.Sprintf("%s %s @%d", words.TopoVoted, w.VotedFor, w.VotedEpoch))
	case w.VotedFor != "" && level < noCounts:
		text = d.voted(n.ID, w.VotedFor, words.TopoVoted+" "+w.VotedFor)
	}
	if !w.Leads() && !w.Candidate() && w.VotedEpoch < epoch { // the vote is from an earlier epoch
		style = d.theme.Faint
	}
	if text == "" {
		return ""
	}
	return style.Render(strings.TrimSpace(text))
}

// matter returns the sentinel's own problems: its state, tilt mode, and faults on its links.
func (d drawer) matter(n lab.NodeView, word string, style lipgloss.Style, level int) string {
	var parts []string
	if !runs(n) && n.State != lab.StatePlanned || d.isolated(n) {
		parts = append(parts, style.Render(word))
	}
	if n.Sentinel != nil && n.Sentinel.Tilt && !n.Ended() {
		parts = append(parts, d.theme.Warn.Render(d.words.TopoTilt))
	}
	if level < noCounts {
		parts = append(parts, d.touched(n)...)
	}
	return strings.Join(parts, " ")
}

// touched lists the faults on a sentinel's links: "╳ master". It skips faults on all links of a node, because those are shown as the
// node's state.
func (d drawer) touched(n lab.NodeView) []string {
	var parts []string
	for _, f := range d.view.Faults {
		other, forward := f.To, true
		switch {
		case f.Class != lab.AnyClass && f.Class != lab.SentinelLink:
			continue
		case f.From == n.ID:
		case f.To == n.ID:
			other, forward = f.From, false
		case f.Class == lab.SentinelLink && f.From == netfault.AnyNode:
		case f.Class == lab.SentinelLink && f.To == netfault.AnyNode:
			other, forward = f.From, false
		default:
			continue
		}
		if other == netfault.AnyNode {
			continue
		}
		_, short := d.markOf(f, forward)
		parts = append(parts, d.theme.Warn.Render(short+" "+other))
	}
	if len(parts) > maxTouched { // the line of faults names them all
		return []string{d.theme.Warn.Render(fmt.Sprintf("⚠×%d", len(parts)))}
	}
	return parts
}
