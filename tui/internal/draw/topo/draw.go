package topo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Scene is everything that one picture shows.
type Scene struct {
	View         view.View
	Election     lanes.Election // up to the beat to show; without beats if there is none
	BeatProgress float64        // how much of that beat's time has passed, from 0 to 1; 1 if the picture has caught up with the lab
	Keys         TypedKeys
	IsCluster    bool // the nodes are in cluster mode, even if none has said so yet
	HideSolution bool // leave out the settings, old addresses and DNS faults that would solve a challenge

	NeedsFooter   bool // the height is fixed: rather draw smaller nodes than leave no line for faults and captions
	HasOwnHosts   bool // somebody has chosen the hosts; those that every cluster has are not worth showing
	HasDeployment bool // the topology has zones, changing addresses or the like, whose notes need room
	NeedsAddrs    bool // the learner has to type the addresses, so those that the nodes have no room for follow below

	// ShownRows leaves the rest of the height to others, if it isn't 0. The nodes keep their layout, and the notes
	// below them make do with fewer rows.
	ShownRows int

	Evidence    *Evidence // nil for a lab
	FromOutside bool      // the view has only what the nodes reply, so a sentinel's epoch may be unknown

	isPreview bool // of a topology that will not run here, so that it has nothing to show in tall boxes or below them
}

// Draw draws a view in at most height lines of width cells.
func Draw(v view.View, t *widget.Theme, lang i18n.Lang, width, height int) []string {
	var s Stage
	s.AddView(v)
	return s.Draw(Scene{View: v, isPreview: isPlanned(v)}, t, lang, width, height)
}

// Draw draws a scene in at most height lines of width cells.
func (s Stage) Draw(scene Scene, t *widget.Theme, lang i18n.Lang, width, height int) []string {
	if len(scene.View.Nodes) == 0 || height < 1 || width < 1 {
		return nil
	}
	d := s.drawer(scene, t, lang)
	lines, split := d.drawNodes(layoutWithin(d.layouts(width), height), width, height)
	lines = append(lines, d.footerWithFaults(width, max(0, cmp.Or(scene.ShownRows, height)-len(lines)), split)...)
	for i := range lines {
		lines[i] = widget.Truncate(lines[i], width)
	}
	return lines
}

// RowCount says how much of its height a picture uses.
type RowCount struct {
	Nodes    int
	Notes    int // the rows below the nodes that aren't blank, without a note that soon passes by itself
	Reserved int // the rows that the layout keeps free for notes
}

// CountRows counts the rows of the picture that Draw returns.
func (s Stage) CountRows(scene Scene, t *widget.Theme, lang i18n.Lang, width, height int) RowCount {
	if len(scene.View.Nodes) == 0 || height < 1 || width < 1 {
		return RowCount{}
	}
	d := s.drawer(scene, t, lang)
	f := layoutWithin(d.layouts(width), height)
	nodes, split := d.drawNodes(f, width, height)
	notes := slices.DeleteFunc(d.footerWithFaults(width, height-len(nodes), split), func(line string) bool {
		return line == "" || strings.HasPrefix(line, settlingMark)
	})
	return RowCount{Nodes: len(nodes), Notes: len(notes), Reserved: f.footerHeight}
}

// drawNodes draws the nodes in a layout, or on islands if the network is split.
func (d drawer) drawNodes(f layout, width, height int) (lines []string, split bool) {
	lines, split = d.drawIslands(width, min(height, max(f.height, height-2, 5)))
	if split && len(d.view.Clients) > 0 && len(d.Election.Beats) > 0 { // a warning, a caption and the client need room
		if lower, ok := d.drawIslands(width, height-3); ok {
			lines = lower
		}
	}
	if !split {
		lines = f.draw()
	}
	if d.NeedsAddrs {
		lines = append(lines, d.missingAddrLines(lines, width)...)
	}
	return lines[:min(len(lines), height)], split
}

// HeightFor returns a height of at most limit that suits a planned topology for as long as it runs, with a line for faults.
func HeightFor(plan Scene, t *widget.Theme, lang i18n.Lang, width, limit int) int {
	d := Stage{}.drawer(plan, t, lang)
	if d.IsCluster && len(plan.View.Nodes) > 3 { // its nodes may still join and pair up
		return min(limit, tallestClusterLayout)
	}
	forms := d.layouts(width)
	if _, sentinels := splitSentinels(plan.View); d.IsCluster || plan.HasDeployment || len(sentinels) > 0 { // captions and notes can use the lines that the nodes leave
		return min(limit, forms[0].height+forms[0].footerHeight)
	}
	f := layoutWithin(forms, limit)
	return min(limit, f.height+f.footerHeight)
}

// tallestClusterLayout is the height of pairs in the largest boxes, with the slot bar and the footer.
const tallestClusterLayout = 20

// layoutWithin returns the largest layout that fits in a height, or else the smallest.
func layoutWithin(forms []layout, height int) layout {
	if i := slices.IndexFunc(forms, func(f layout) bool { return f.height+f.footerHeight <= height }); i >= 0 {
		return forms[i]
	}
	return forms[len(forms)-1]
}

// LayoutHeights returns the heights at which the picture has another layout, the largest first.
func (s Stage) LayoutHeights(scene Scene, t *widget.Theme, lang i18n.Lang, width int) (heights []int) {
	for _, f := range s.drawer(scene, t, lang).layouts(width) {
		heights = append(heights, f.height+f.footerHeight)
	}
	return heights
}

func (s Stage) drawer(scene Scene, t *widget.Theme, lang i18n.Lang) drawer {
	v := scene.View
	if slices.ContainsFunc(v.Nodes, func(n view.NodeView) bool {
		_, known := s.shardByNode[n.ID]
		return !known && n.Role != view.SentinelRole
	}) {
		s.updateShards(v)
	}
	if scene.Evidence == nil && !scene.FromOutside { // those pictures say how old their sources are
		v = v.WithoutOldAnswers()
	}
	if scene.HideSolution {
		s.lastMoves = nil
	}
	d := drawer{Scene: scene, Stage: s, view: v, theme: t, lang: lang, rivalMasters: s.rivalMasters(v)}
	d.ownedSlots = v.WithoutOutsiders().SlotMap()
	areStrangers := scene.FromOutside && len(v.Nodes) > 1 && !slices.ContainsFunc(v.Nodes, hasMet)
	if areStrangers || s.hasFreshClaims(v, d.ownedSlots) {
		d.ownedSlots = ownClaims(v)
	}
	d.IsCluster = d.IsCluster || v.IsCluster() || d.looksLikeCluster()
	d.electionRoles, d.places, d.showsIPs = d.findElectionRoles(), d.shownPlaces(), differByIP(v.Nodes)
	if scene.Evidence != nil { // logs don't show whether two masters both took writes
		d.electionRoles, d.ownedSlots, d.rivalMasters = d.evidenceMarks(), scene.Evidence.Slots, nil
	}
	d.oldAddrUsers, d.soughtAtOldAddr = d.findOldAddrUsers()
	return d
}

func hasMet(n view.NodeView) bool { return n.Cluster != nil && len(n.Cluster.Members) > 1 }

// looksLikeCluster reports whether a sketch looks like a cluster: several masters with replicas, and no sentinels.
func (d drawer) looksLikeCluster() bool {
	shards := d.shards(d.view)
	_, sentinels := splitSentinels(d.view)
	return d.isPreview && len(sentinels) == 0 && len(shards) > 2 && len(shards[0]) > 1
}

// layout is one way to draw the nodes. Its height never depends on their state, so that nothing jumps.
type layout struct {
	height       int
	footerHeight int // lines to keep free below it, for captions and notes
	draw         func() []string
}

// stackAbove returns the layout of one part above another.
func (f layout) stackAbove(below layout, foot int) layout {
	return layout{f.height + below.height, foot, func() []string { return append(f.draw(), below.draw()...) }}
}

// withFooter returns the layout with another footer height.
func (f layout) withFooter(foot int) layout { return layout{f.height, foot, f.draw} }

// layouts returns the ways to draw the nodes, the largest first. There is at least one.
func (d drawer) layouts(width int) []layout {
	data, sentinels := splitSentinels(d.view)
	var all []layout
	switch {
	case d.IsCluster:
		all = d.clusterLayouts(width)
	case len(sentinels) > 0:
		all = d.sentinelLayouts(data, sentinels, width)
	default:
		for _, size := range d.boxSizes([][3]int{{5, 0, 2}, {4, 0, 2}, {4, 0, 1}, {3, 0, 1}, {3, 0, 0}}) {
			if row, ok := d.rowLayout(data, width, size[0]); ok {
				all = append(all, row.withFooter(size[2]))
			}
		}
		all = append(all, d.listLayout(data, width, 1).withFooter(1), d.packedListLayout(data, width).withFooter(1), d.packedListLayout(data, width))
	}
	for i, f := range all {
		if d.HasDeployment && f.footerHeight >= 2 {
			all[i].footerHeight += 2
		} else if d.Evidence != nil {
			all[i].footerHeight = min(1, f.footerHeight, len(d.ownedSlots))
		}
	}
	if hasFooter := func(f layout) bool { return f.footerHeight > 0 }; d.NeedsFooter && slices.ContainsFunc(all, hasFooter) {
		all = slices.DeleteFunc(all, func(f layout) bool { return !hasFooter(f) })
	}
	forms := all[:1:1]
	for _, f := range all[1:] {
		if last := forms[len(forms)-1]; f.height+f.footerHeight < last.height+last.footerHeight {
			forms = append(forms, f)
		}
	}
	return forms
}

// boxSizes returns those sizes of boxes that the scene may use. A size is the height of a box, that of what follows it, and the foot.
func (d drawer) boxSizes(all [][3]int) [][3]int {
	if d.isPreview {
		return all[len(all)-1:]
	}
	if d.Evidence != nil { // it has no third line for a box
		return slices.DeleteFunc(all, func(size [3]int) bool { return size[0] > 4 })
	}
	return all
}

// footerWithFaults is like footer, but gives the faults the last line if nothing else would show them. split means that the nodes are drawn
// on islands.
func (d drawer) footerWithFaults(width, room int, split bool) []string {
	lines := d.footer(width, room)
	if split {
		d.view.Faults = slices.DeleteFunc(slices.Clone(d.view.Faults), d.isBetweenIslands)
	}
	faults := d.faultLines(width)
	if room < 1 || len(faults) == 0 || slices.ContainsFunc(lines, d.isFaultLine) {
		return lines
	}
	return append(d.footer(width, room-1), strings.Join(faults, " "))
}

// footer returns the lines below the nodes, at most room. The most urgent come first.
func (d drawer) footer(width, room int) []string {
	lines := d.proxyLines(width)
	if d.Evidence.actor() != "" && len(d.ownedSlots) > 0 {
		lines = append(lines, center(d.theme.Faint.Render(i18n.StepSlotsAsLastSeen.In(d.lang)), width))
	}
	if len(d.rivalMasters) > 0 {
		warning := fmt.Sprintf(i18n.DiagramSplitBrainFmt.In(d.lang), strings.Join(d.rivalMasters, " + "))
		lines = append(lines, center(d.theme.Bad.Reverse(true).Render(" ⚠ "+warning+" "), width))
	}
	faults, endpoint, warnings := d.faultLines(width), d.endpointLines(width), append(d.clusterWarningLines(), d.redirectLines()...)
	below := len(endpoint) + min(1, len(d.view.Clients)) + min(1, len(faults))
	caption := 0
	if len(d.Election.Beats) > 0 && (d.showsElection() || !d.Election.IsOver) {
		caption = 1
	}
	notes := d.noteLines(width, room-len(lines)-caption-below)
	lines = append(lines, notes...)
	left := room - len(lines)
	isSplit := len(d.view.Islands) > 1 || len(d.rivalMasters) > 0
	keepsClient := isSplit && len(d.view.Clients) > 0 && left > 0 // its writes are what a split brain loses
	isCrowded := len(notes)+len(endpoint) > 0
	if keepsClient && !isCrowded {
		left--
	}
	if isCrowded { // then the election and the warnings make do with the lines that are left
		warnings = warnings[:max(0, min(len(warnings), left-below-caption))]
		left -= below + len(warnings)
	}
	switch {
	case len(d.Keys.Keys) > 0 && len(d.ownedSlots) > 0:
		lines = append(lines, d.keyMarkerLines(width, room-len(lines))...)
	case len(d.Election.Beats) > 0 && (!isCrowded || left > 0 || caption > 0):
		lines = append(lines, d.electionLines(width, left)...)
	default:
		lines = append(lines, d.reshardLines(width)...)
	}
	lines = append(lines, warnings...)
	if left := max(1, room-len(lines)-len(d.view.Clients)-len(endpoint)); len(faults) > left {
		faults = append(faults[:left-1], strings.Join(faults[left-1:], " "))
	}
	lines = append(lines, faults...)
	if keepsClient && !isCrowded {
		lines = lines[:min(len(lines), room-1)]
	}
	clients := append(d.clientLines(width, room-len(lines)-len(endpoint)), endpoint...)
	if len(clients) > 0 { // they keep their place at the bottom
		lines = append(lines, make([]string, max(0, min(room, 6)-len(lines)-len(clients)))...)
	}
	lines = append(lines, clients...)
	return lines[:max(0, min(room, len(lines)))]
}

func center(line string, width int) string {
	return strings.Repeat(" ", max(0, (width-widget.Width(line))/2)) + line
}

// firstFitting returns the first text that fits, or the last one if none does. Callers list the longest text first.
func firstFitting(width int, texts ...string) string {
	for _, s := range texts {
		if widget.Width(s) <= width {
			return s
		}
	}
	return texts[len(texts)-1]
}

// justify returns a line of width cells with a text at each end. If both don't fit, it has the first.
func justify(first, last string, width int) string {
	if gap := width - widget.Width(first) - widget.Width(last); gap > 0 {
		return first + strings.Repeat(" ", gap) + last
	}
	return widget.FitWidth(first, width)
}
