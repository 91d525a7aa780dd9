package topo

import (
	"fmt"
	"slices"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// clientLines returns a line for each active client: the node it is connected to and how its requests
// go.
func (d drawer) clientLines(width, room int) []string {
	var lines []string
	for i, c := range d.view.Clients {
		twin := slices.ContainsFunc(d.view.Clients, func(o view.ClientView) bool { return o.Name == c.Name && o.NodeID == c.NodeID && o.Sent > c.Sent })
		if len(lines) >= room || twin && c.Load == "" && c.Since.IsZero() { // a second line of the same name, such as a check's, would say nothing new
			continue
		}
		lines = append(lines, widget.Truncate(d.clientLine(c, d.traffic.pulseByLink[clientLinkKey(i, c)]), width))
	}
	return lines
}

func (d drawer) clientLine(c view.ClientView, p pulse) string {
	to := c.NodeID
	switch {
	case to == "" && d.view.Endpoint != nil:
		to = i18n.DiagramEndpoint.In(d.lang)
	case to == "" && !d.IsCluster:
		to = i18n.DiagramNotConnected.In(d.lang)
	case to == "":
		to = i18n.TopoCluster.In(d.lang)
	}
	arrow, style, text := p.arrow(), d.theme.Good, fmt.Sprintf(i18n.TopoCommandsSentFmt.In(d.lang), c.Sent)
	if !c.Since.IsZero() {
		lasts := max(0, d.view.At.Sub(c.Since).Seconds())
		arrow, style, text = "╌╌╌╌╳", d.theme.Bad, fmt.Sprintf(i18n.TopoWriteOutageFmt.In(d.lang), lasts, c.Tries)
		if c.Slots != "" {
			text = fmt.Sprintf(i18n.TopoSlotOutageFmt.In(d.lang), c.Slots, lasts, c.Tries)
		} else if first := c.FirstFailing; first.Slots != "" { // keep counting when the other shards fail too
			text = fmt.Sprintf(i18n.DiagramAllSlotsFailFmt.In(d.lang), first.Slots, first.Without.Seconds())
		}
	}
	for _, s := range d.view.Loads {
		if s.Kind != c.Load {
			continue
		}
		arrow, style = p.arrow(), d.theme.Good // a program's line has the figures of the Program pane
		text = s.Summary().In(d.lang)
		if s.Without > 0 {
			arrow, style = "╌╌╌╌╳", d.theme.Bad
		}
	}
	return d.theme.Bold.Render("["+c.Name+"]") + " " + style.Render(arrow) + " " + to + "  " + text
}
