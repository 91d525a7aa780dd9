package topo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Sketch is like Draw for a deployment of which only the nodes and their roles are known. Its boxes have no room for offsets and epochs.
func Sketch(v view.View, t *widget.Theme, lang i18n.Lang, width, height int) []string {
	var s Stage
	s.AddView(v)
	lines := s.Draw(Scene{View: v, isPreview: true}, t, lang, width, height)
	return slices.DeleteFunc(lines, func(line string) bool { return strings.Contains(line, "▄▄") }) // that bar assumes evenly spread slots
}

// Evidence is what logs and files show beyond a view. In a scene that has it, a zero value in the view means "unknown" and is not drawn,
// and Silent means that other nodes report a node down.
type Evidence struct {
	Marks  map[string]string // by node: its trouble if it has any, or else its part in a failover
	Former map[string]bool   // the masters that were replaced, and whose present role is unknown
	Slots  []view.Owned      // none, or all; a range without a node has an unknown owner
	Actors []string          // the nodes that an event is about, its writer first
}

// actor returns the node whose event the picture shows, or "".
func (e *Evidence) actor() string {
	if e == nil || len(e.Actors) == 0 {
		return ""
	}
	return e.Actors[0]
}

func (e *Evidence) isAbout(id string) bool { return e != nil && slices.Contains(e.Actors, id) }

// evidenceMarks returns the parts of the nodes that have no trouble.
func (d drawer) evidenceMarks() map[string]string {
	marks := map[string]string{}
	for _, n := range d.view.Nodes {
		if mark := d.Evidence.Marks[n.ID]; mark != "" && d.abnormalState(n) == "" {
			marks[n.ID] = d.theme.Selected.Render(mark)
		}
	}
	return marks
}

// fitName shortens a name in a line that is wider than width. A DNS name keeps its start. Others keep their end, where IP addresses
// and numbered names differ. If that part fits another node too, it keeps the part that differs.
func (d drawer) fitName(line, name string, width int) string {
	const shortest = 6
	if cut := min(widget.Width(line)-width, widget.Width(name)-shortest); cut > 0 {
		short := ansi.TruncateLeft(name, cut+1, "…")
		if label, _, hasDots := strings.Cut(name, "."); hasDots && strings.Trim(label, "0123456789") != "" {
			short = widget.Truncate(name, widget.Width(name)-cut)
		}
		return strings.Replace(line, name, widget.KeepDistinct(name, short, idsOf(d.view.Nodes)), 1)
	}
	return line
}

// evidenceTitle returns the name in a node's box, in at most width cells.
func (d drawer) evidenceTitle(n view.NodeView, width int) string {
	name := d.fitName(n.ID, n.ID, width-2)
	if n.ID == d.Evidence.actor() {
		return d.theme.Selected.Reverse(true).Render("▸" + name + " ")
	}
	return " " + d.theme.Bold.Render(name) + " "
}

// evidenceRelation returns the second line of a server's box: its master or its slots, if they are known.
func (d drawer) evidenceRelation(n view.NodeView) string {
	if n.Role == view.Replica {
		return fmt.Sprintf(i18n.DiagramReplicaOf.In(d.lang), cmp.Or(n.MasterID, "?"))
	}
	var owned []view.Slots
	for _, o := range d.ownedSlots {
		if o.Node == n.ID {
			owned = append(owned, o.Slots)
		}
	}
	if len(owned) == 0 {
		return ""
	}
	return d.slotCountLabel(owned)
}
