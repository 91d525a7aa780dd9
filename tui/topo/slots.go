package topo

import (
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab"
	"redislab/tui/widget"
)

// slotForms returns the ways to draw the owners of all slots, the most detailed first. The last is only the bar.
func (d drawer) slotForms(width int) [][]string {
	owned := d.view.SlotMap()
	if len(owned) == 0 || width < 20 {
		return nil
	}
	bar := d.slotBar(owned, width)
	full := []string{d.slotHeading(owned, width), bar}
	forms := [][]string{full, {bar}}
	if open := d.openSlots(width); open != "" {
		forms = [][]string{append(full, open), {bar, open}, {bar}}
	}
	return forms
}

// slotHeading says how many slots have a running master, and how many nodes agree with the drawing.
func (d drawer) slotHeading(owned []lab.Owned, width int) string {
	served, agree, of := 0, owned[0].Agree, owned[0].Of
	for _, o := range owned {
		if d.serves(o.Node) {
			served += o.Last - o.First + 1
		}
		agree = min(agree, o.Agree)
	}
	mark := func(ok bool, text string) string {
		if ok {
			return text
		}
		return d.theme.Warn.Render(text)
	}
	state := mark(agree == of, fmt.Sprintf(d.words.TopoAgreeOf, agree, of))
	if down, running := d.refusing(); down > 0 { // a running master doesn't help then
		state = d.theme.Bad.Render(fmt.Sprintf(d.words.TopoRefuseOf, down, running))
	}
	return widget.Cut(d.theme.Bold.Render(d.words.TopoSlots)+"  "+
		mark(served == lab.SlotCount, fmt.Sprintf(d.words.TopoServedOf, served, lab.SlotCount))+" · "+state, width)
}

// refusing returns how many of the cluster's running nodes consider it down. Nodes that have not joined don't count.
func (d drawer) refusing() (down, running int) {
	for _, n := range d.view.Nodes {
		if n.Cluster != nil && runs(n) && len(n.Cluster.Members) > 1 {
			if running++; !n.Cluster.OK {
				down++
			}
		}
	}
	return down, running
}

// serves reports whether a node runs and can therefore serve its slots.
func (d drawer) serves(owner string) bool {
	return slices.ContainsFunc(d.view.Nodes, func(n lab.NodeView) bool { return n.ID == owner && runs(n) })
}

// slotBar draws all slots side by side. Each cell stands for an equal share of them. The owner's name is written into its
// part, so that the bar is readable without colour. Dots are slots that nobody serves.
func (d drawer) slotBar(owned []lab.Owned, width int) string {
	cells := make([]string, width)
	at := 0
	for i := range cells {
		middle := (2*i + 1) * lab.SlotCount / (2 * width)
		for owned[at].Last < middle {
			at++
		}
		cells[i] = owned[at].Node
	}
	var bar strings.Builder
	for from := 0; from < width; {
		to := from + 1
		for to < width && cells[to] == cells[from] {
			to++
		}
		style, text := OwnerStyle(d.view, d.theme, cells[from]), stretch(cells[from], to-from)
		if !d.serves(cells[from]) {
			style, text = d.theme.Bad, strings.NewReplacer("░", "·", "█", "·").Replace(text)
		}
		bar.WriteString(style.Render(text))
		from = to
	}
	return bar.String()
}

// stretch fills a part of the bar with its owner's name, or with the end of the name if there is less room.
func stretch(owner string, width int) string {
	if owner == "" {
		return strings.Repeat("·", width)
	}
	if short := owner[strings.LastIndexByte(owner, '-')+1:]; widget.Width(owner)+2 > width {
		owner = short
	}
	if widget.Width(owner)+2 > width {
		return "▐" + strings.Repeat("█", width-1)
	}
	left := (width - 2 - widget.Width(owner)) / 2
	right := width - 2 - widget.Width(owner) - left
	return "▐" + strings.Repeat("░", left) + owner + strings.Repeat("░", right) + "▌"
}

// OwnerStyle returns the colour of a master's slots. Neighbours in the list of nodes have different colours.
func OwnerStyle(v lab.View, t *widget.Theme, owner string) lipgloss.Style {
	if owner == "" {
		return t.Bad
	}
	styles := []lipgloss.Style{t.Good, t.Accent, t.Warn}
	at := slices.IndexFunc(v.Nodes, func(n lab.NodeView) bool { return n.ID == owner })
	return styles[max(at, 0)%len(styles)]
}

// openSlots names the slots that are being moved.
func (d drawer) openSlots(width int) string {
	var texts []string
	for _, o := range d.view.Moving() {
		texts = append(texts, fmt.Sprintf("%s: %s → %s", o.Slots, o.From, o.To))
	}
	if len(texts) == 0 {
		return ""
	}
	return widget.Cut(d.theme.Warn.Render(d.words.TopoMoving+"  "+strings.Join(texts, " · ")), width)
}

// redirects returns a line that says which nodes have just redirected a client.
func (d drawer) redirects(width int) []string {
	var texts []string
	for _, r := range d.view.Redirects {
		times := ""
		if r.Count > 1 {
			times = fmt.Sprintf(" ×%d", r.Count)
		}
		texts = append(texts, fmt.Sprintf("%s %d %s → %s%s", r.Kind(), r.Slot, r.From, r.To, times))
	}
	if len(texts) == 0 {
		return nil
	}
	return []string{d.theme.Accent.Render(widget.Cut("↪ "+d.words.TopoRedirected+d.words.Reasons.Colon+strings.Join(texts, " · "), width))}
}

// ranges lists the slots that a cluster node claims to own. It returns "" if the node has none or is in no cluster.
func ranges(n lab.NodeView) string {
	me := n.Cluster.Me()
	if me == nil {
		return ""
	}
	words := make([]string, len(me.Slots))
	for i, r := range me.Slots {
		words[i] = r.String()
	}
	return strings.Join(words, " ")
}
