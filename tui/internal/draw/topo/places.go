package topo

import (
	"cmp"
	"fmt"
	"image"
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Place is a zone or a host, with the nodes that fail together there.
type Place struct {
	Name   string
	IsZone bool
	Nodes  []view.NodeView
}

// IDs returns the IDs of the place's nodes.
func (p Place) IDs() []string { return idsOf(p.Nodes) }

func (p Place) has(id string) bool {
	return slices.ContainsFunc(p.Nodes, func(n view.NodeView) bool { return n.ID == id })
}

func (p Place) all(is func(view.NodeView) bool) bool {
	return !slices.ContainsFunc(p.Nodes, func(n view.NodeView) bool { return !is(n) })
}

// Places returns the zones of a view, and then its hosts. It leaves out a host that is the only one in its zone.
func Places(v view.View) []Place {
	var zones, hosts []Place
	add := func(list []Place, name string, isZone bool, n view.NodeView) []Place {
		if i := slices.IndexFunc(list, func(p Place) bool { return p.Name == name }); i >= 0 {
			list[i].Nodes = append(list[i].Nodes, n)
		} else if name != "" {
			list = append(list, Place{name, isZone, []view.NodeView{n}})
		}
		return list
	}
	for _, n := range v.Nodes {
		zone, host, inZone := strings.Cut(n.Host, "/")
		if !inZone {
			zone, host = "", n.Host
		}
		zones, hosts = add(zones, zone, true, n), add(hosts, host, false, n)
	}
	return append(zones, slices.DeleteFunc(hosts, func(host Place) bool {
		return slices.ContainsFunc(zones, func(zone Place) bool { return len(zone.Nodes) == len(host.Nodes) && zone.has(host.Nodes[0].ID) })
	})...)
}

// shownPlaces returns the places that the picture names.
func (d drawer) shownPlaces() []Place {
	if d.IsCluster && !d.HasOwnHosts && !slices.ContainsFunc(d.view.Nodes, func(n view.NodeView) bool { return strings.Contains(n.Host, "/") }) {
		return nil
	}
	return Places(d.view)
}

// placesOf returns the zone and the host of a node, as far as the picture names them.
func (d drawer) placesOf(n view.NodeView) []Place {
	return slices.DeleteFunc(slices.Clone(d.places), func(p Place) bool { return !p.has(n.ID) })
}

// isDown reports whether all nodes of a place have ended. The death of its only node says nothing about a host.
func (p Place) isDown() bool { return (p.IsZone || len(p.Nodes) > 1) && p.all(view.NodeView.Ended) }

// drawPlaces writes a node's zone and host into the bottom edge of its box, on both sides of the wires in the middle. Wires may cross them.
func (d drawer) drawPlaces(c canvas, at image.Rectangle, n view.NodeView) {
	left, right, middle := at.Min.X+1, at.Max.X-1, at.Min.X+at.Dx()/2
	from, to := middle-2, middle+3 // what the wires need
	if d.IsCluster || n.Role == view.SentinelRole {
		right, from, to = at.Max.X-wireInset, middle, middle
	}
	if d.IsCluster {
		left = at.Min.X + wireInset
	}
	places := d.placesOf(n)
	if len(places) == 1 && from == to {
		from = right
	}
	for i, p := range places {
		style, room := d.theme.Faint, []int{from - left, right - to}[i]
		if p.isDown() {
			style = d.theme.Bad.Reverse(true)
		}
		label := firstFitting(room, " "+p.Name+" ", widget.Truncate(p.Name, room))
		if width := widget.Width(label); width == len([]rune(label)) { // a wire needs cells of one character each
			c.putSymbols([]int{left, right - width}[i], at.Max.Y-1, label, &style)
		}
	}
}

// placeLabel returns the largest place of a node behind a space, or "" if it has none.
func (d drawer) placeLabel(n view.NodeView) string {
	places := d.placesOf(n)
	switch {
	case len(places) == 0:
		return ""
	case places[0].isDown():
		return " " + d.theme.Bad.Render(places[0].Name)
	}
	return " " + d.theme.Faint.Render(places[0].Name)
}

// placeNotes names the zones and hosts that are down.
func (d drawer) placeNotes() []note {
	var names, ids []string
	noPower := true
	for _, p := range d.places {
		if p.isDown() && !slices.Contains(ids, p.Nodes[0].ID) { // not a host in a zone that is down
			names, ids = append(names, p.Name), append(ids, p.IDs()...)
			noPower = noPower && p.all(func(n view.NodeView) bool { return n.PoweredOff })
		}
	}
	format := i18n.DiagramPlaceDownFmt
	switch {
	case len(names) == 0:
		return nil
	case noPower:
		format = i18n.DiagramPlaceNoPowerFmt
	case len(names) > 1:
		format = i18n.DiagramPlacesDownFmt
	}
	text := "✗ " + fmt.Sprintf(format.In(d.lang), strings.Join(names, ", "))
	colon := i18n.Colon.In(d.lang)
	return []note{{d.theme.Bad, []string{text + colon + strings.Join(ids, ", "), text + colon + d.countNodes(ids), text}}}
}

// nameGroup returns the name of the place that has exactly these nodes, or else "".
func (d drawer) nameGroup(ids []string) string {
	for _, p := range d.places {
		if len(ids) > 1 && len(p.Nodes) == len(ids) && p.all(func(n view.NodeView) bool { return slices.Contains(ids, n.ID) }) {
			return p.Name
		}
	}
	return ""
}

// nameEnds returns the ends of links as a list, in which a zone or host stands for its nodes if all of them are there.
func (d drawer) nameEnds(ends []string) string {
	var names []string
	ends = slices.Clone(ends)
	for _, p := range d.places {
		if len(p.Nodes) > 1 && p.all(func(n view.NodeView) bool { return slices.Contains(ends, n.ID) }) {
			names, ends = append(names, p.Name), slices.DeleteFunc(ends, p.has)
		}
	}
	for _, end := range ends {
		names = append(names, cmp.Or(map[string]string{view.EndpointEnd: i18n.DiagramEndpoint.In(d.lang)}[end], end))
	}
	return strings.Join(names, ", ")
}

// countNodes returns the ID of a single node, or how many there are.
func (d drawer) countNodes(ids []string) string {
	if len(ids) == 1 {
		return ids[0]
	}
	return fmt.Sprintf(i18n.DiagramNodeCountFmt.In(d.lang), len(ids))
}

func idsOf(nodes []view.NodeView) (ids []string) {
	for _, n := range nodes {
		ids = append(ids, n.ID)
	}
	return ids
}
