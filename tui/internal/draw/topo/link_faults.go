package topo

import (
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// linkStyle is how the replication link to a replica looks.
type linkStyle struct {
	style             lipgloss.Style
	broken            bool
	label, shortLabel string // what is wrong with it, for much and for little room
}

func (d drawer) linkStyleOf(to view.NodeView) linkStyle {
	k := linkStyle{style: d.shardColour(to.ID)}
	switch {
	case to.State == view.StatePlanned:
	case to.Ended():
		k = linkStyle{style: d.theme.Faint, broken: true}
	case d.Evidence != nil && to.LinkStatus == "", wantsPassword(to):
		k = linkStyle{style: d.theme.Faint, label: i18n.StepLinkUnknown.In(d.lang), shortLabel: "?"}
	case linkStateOf(to) == linkSync:
		k = linkStyle{style: d.theme.Warn, label: i18n.TopoSyncing.In(d.lang), shortLabel: "…"}
		if progress := d.syncProgress(to); progress != "" {
			k.label, k.shortLabel = k.label+" "+progress, progress
		}
	case linkStateOf(to) == linkDown && d.isOldAddr(to.MasterID, to.MasterAddr):
		k = linkStyle{d.theme.Bad, true, "╳ " + i18n.DiagramOldIP.In(d.lang), "╳"}
	case linkStateOf(to) == linkDown:
		k = linkStyle{d.theme.Bad, true, "╳ " + i18n.TopoLinkDown.In(d.lang), "╳"}
	}
	if long, short, ok := d.linkFaultMark(to.MasterID, to.ID); ok && (linkStateOf(to) != linkSync || d.syncProgress(to) == "") { // the line of faults names it too
		k.style, k.label, k.shortLabel = d.theme.Warn, long, short
	}
	return k
}

// linkFaultMark returns the fault on a link: a label for a long line and a sign for a short one.
func (d drawer) linkFaultMark(master, replica string) (long, short string, ok bool) {
	for _, f := range d.view.Faults {
		if f.Class != view.AnyClass && f.Class != view.ReplicationLink {
			continue
		}
		is := func(end, node string) bool {
			// A fault on all traffic of a node isn't marked here: the node itself is shown as isolated.
			return end == node || end == rule.AnyNode && f.Class == view.ReplicationLink
		}
		forward := is(f.From, master) && is(f.To, replica)
		if forward || is(f.From, replica) && is(f.To, master) {
			long, short = d.faultMark(f, forward)
			return long, short, true
		}
	}
	return "", "", false
}

// faultMark returns the label and the sign of a fault. forward means that the link is drawn in the fault's direction.
func (d drawer) faultMark(f view.Fault, forward bool) (long, short string) {
	name, size := f.Kind.Label().In(d.lang), f.Size()
	switch {
	case size != "":
		return name + " " + size, size
	case f.OneWay && forward:
		return name + " ╳→", "╳→"
	case f.OneWay:
		return "←╳ " + name, "←╳"
	}
	return "╳ " + name, "╳"
}

// faultLines lists every fault in words below the picture, because some are not on a link that is drawn.
func (d drawer) faultLines(width int) []string {
	var parts []string
	for _, b := range groupFaults(d.view.Faults) {
		parts = append(parts, d.describeFaultGroup(b))
	}
	if parts = append(parts, d.dnsFaultTexts()...); len(parts) == 0 {
		return nil
	}
	return widget.WrapStyled(d.theme.Warn, d.faultsHeading()+i18n.Colon.In(d.lang)+strings.Join(parts, " · "), width)
}

func (d drawer) faultsHeading() string { return "⚠ " + i18n.TopoFaults.In(d.lang) }

func (d drawer) isFaultLine(line string) bool { return strings.Contains(line, d.faultsHeading()) }

// faultGroup is a group of faults of one kind, between each end in from and each end in to. A partition consists of many
// faults.
type faultGroup struct {
	view.Fault
	from, to []string
}

// groupFaults groups faults that are shown as one. It first joins faults from the same end, then those whose other ends
// are the same.
func groupFaults(faults []view.Fault) []faultGroup {
	var byFrom, out []faultGroup
	for _, f := range faults {
		if f.From == rule.AnyNode && !f.OneWay { // the direction doesn't matter, so use one order
			f.From, f.To = f.To, f.From
		}
		kind := f
		kind.From, kind.To = "", ""
		i := slices.IndexFunc(byFrom, func(b faultGroup) bool { return b.Fault == kind && b.from[0] == f.From })
		if i < 0 {
			i = len(byFrom)
			byFrom = append(byFrom, faultGroup{Fault: kind, from: []string{f.From}})
		}
		if !slices.Contains(byFrom[i].to, f.To) {
			byFrom[i].to = append(byFrom[i].to, f.To)
		}
	}
	for _, b := range byFrom {
		i := slices.IndexFunc(out, func(o faultGroup) bool { return o.Fault == b.Fault && slices.Equal(o.to, b.to) })
		if i < 0 {
			out = append(out, b)
			continue
		}
		out[i].from = append(out[i].from, b.from...)
	}
	return out
}

func (d drawer) describeFaultGroup(f faultGroup) string {
	arrow := "⇄"
	if f.OneWay {
		arrow = "→"
	}
	names := func(ends []string) string {
		if slices.Contains(ends, rule.AnyNode) {
			return i18n.TopoAllNodes.In(d.lang)
		}
		return d.nameEnds(ends)
	}
	what := strings.TrimSpace(f.Kind.Label().In(d.lang) + " " + f.Size())
	s := fmt.Sprintf("%s %s %s %s", what, names(f.from), arrow, names(f.to))
	if name := i18n.TrafficClassNames[f.Class].In(d.lang); name != "" {
		s += " (" + name + ")"
	}
	return s
}
