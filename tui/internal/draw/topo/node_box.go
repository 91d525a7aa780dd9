package topo

import (
	"cmp"
	"fmt"
	"image"
	"slices"
	"strconv"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

const (
	minBoxWidth, maxBoxWidth = 18, 42
	boxGap                   = 2
)

// boxColumns returns where n boxes begin that stand side by side in the middle of width cells, and how wide each is. ok is false if they don't fit.
func boxColumns(n, width int) (starts []int, each int, ok bool) {
	each = min(maxBoxWidth, (width+boxGap)/max(1, n)-boxGap)
	gap := min(boxGap+each/4, (width-n*each)/max(1, n-1))
	for i := range n {
		starts = append(starts, (width-n*each-(n-1)*gap)/2+i*(each+gap))
	}
	return starts, each, n > 0 && each >= minBoxWidth
}

// shardColour returns the colour of a node's shard.
func (d drawer) shardColour(id string) lipgloss.Style {
	if number, ok := d.shardByNode[id]; ok {
		return d.theme.ShardStyles[d.hueByShard[number]%len(d.theme.ShardStyles)]
	}
	return d.theme.Border
}

// ShardColour returns the colour of a node's shard, or that for trouble if the node is "".
func (s Stage) ShardColour(t *widget.Theme, id string) lipgloss.Style {
	if id == "" {
		return t.Bad
	}
	return drawer{Stage: s, theme: t}.shardColour(id)
}

// boxBorder returns the corners and edges of a node's box, and their style. A master has a double frame, and a dead node a broken one.
func (d drawer) boxBorder(n view.NodeView) ([]rune, lipgloss.Style) {
	switch {
	case n.Unstarted:
		return []rune("┌┐└┘╌╎"), d.theme.Faint
	case n.Ended():
		return []rune("┌┐└┘╌╎"), d.theme.Bad.Bold(false)
	case n.Silent && d.Evidence != nil:
		return []rune("┌┐└┘╌╎"), d.theme.Warn
	case d.isOutsider(n):
		return []rune("╭╮╰╯─│"), d.theme.Faint
	case slices.Contains(d.rivalMasters, n.ID):
		return []rune("╔╗╚╝═║"), d.theme.Bad
	case n.Role == view.Master:
		return []rune("╔╗╚╝═║"), d.shardColour(n.ID).Bold(true)
	case n.Role == view.SentinelRole && d.electionRoles[n.ID] != "":
		return []rune("╭╮╰╯─│"), d.theme.Accent
	}
	return []rune("╭╮╰╯─│"), d.shardColour(n.ID)
}

// NodeTarget is the ID of the node whose box is under the pointer.
type NodeTarget string

// drawBox draws a node with its name and address in the top edge.
func (d drawer) drawBox(c canvas, at image.Rectangle, n view.NodeView, lines []string) {
	f, style := d.boxBorder(n)
	w, last := at.Dx(), at.Max.Y-1
	edge := strings.Repeat(string(f[4]), w-2)
	c.putSymbols(at.Min.X, at.Min.Y, string(f[0])+edge+string(f[1]), &style)
	c.putSymbols(at.Min.X, last, string(f[2])+edge+string(f[3]), &style)
	for i, line := range widget.FitBlock(lines, w-4, at.Dy()-2) {
		y := at.Min.Y + 1 + i
		c.putSymbols(at.Min.X, y, string(f[5]), &style)
		c.putSymbols(at.Max.X-1, y, string(f[5]), &style)
		c.writeStyled(at.Min.X+2, y, d.theme.Target(line, NodeTarget(n.ID)))
	}
	d.drawBoxTitle(c, at, n)
	d.drawPlaces(c, at, n)
}

// drawBoxTitle writes a node's name and address into the top edge of its box. If there is little room, a cluster's
// wires take the spaces around them.
func (d drawer) drawBoxTitle(c canvas, at image.Rectangle, n view.NodeView) {
	inset, addr := wireInset, " "+d.shortAddr(n)+" "
	name := " " + d.theme.Bold.Render(widget.Truncate(n.ID, at.Dx()-2*inset-2)) + " "
	if d.Evidence != nil || n.ID == n.Addr {
		name = d.evidenceTitle(n, at.Dx()-2*inset)
	}
	if n.ID == n.Addr {
		c.writeStyled(at.Min.X+inset, at.Min.Y, name)
		return
	}
	if !d.IsCluster && widget.Width(name+addr)+2*inset > at.Dx() {
		inset, addr = 1, addr[1:]
	}
	room, port := at.Dx()-2*inset, d.shortAddr(n)
	isTight := widget.Width(name+addr) > room && d.IsCluster && d.Evidence == nil && strings.HasPrefix(port, ":")
	if isTight && at.Dx() < minBoxWidth { // it has made room for a rail, so no wire ends in its edge
		inset, room = 2, at.Dx()-4
	}
	if isTight && widget.Width(n.ID+port) <= room {
		gap := strings.Repeat(" ", room-widget.Width(n.ID+port))
		c.writeStyled(at.Min.X+inset, at.Min.Y, d.theme.Bold.Render(n.ID)+gap+d.styleAddr(n, port))
		return
	}
	c.writeStyled(at.Min.X+inset, at.Min.Y, name)
	forms := []string{" " + n.Addr + " ", addr}
	if ip, _ := splitAddr(n.Addr); d.shortAddr(n) == ip {
		forms = append(forms[:1], " "+ip+" ", ip+" ", ip, "…"+ip[max(0, strings.LastIndexByte(ip, '.')):]+" ")
	}
	if addr = firstFitting(at.Dx()-2*inset-widget.Width(name), append(forms, "")...); n.Addr != "" {
		c.writeStyled(at.Max.X-inset-widget.Width(addr), at.Min.Y, d.styleAddr(n, addr))
	}
}

// wireInset is how many cells at each end of a box's top edge stay free for wires.
const wireInset = 3

// drawWireEnd draws where a wire leaves a box, or the arrow where it arrives.
func (d drawer) drawWireEnd(c canvas, at image.Point, top bool, arrow *lipgloss.Style) {
	edge := &c[at.Y][at.X]
	symbols := map[bool]string{true: "▼╧┴", false: "▲╤┬"}[top]
	switch {
	case arrow != nil:
		edge.text, edge.style = string([]rune(symbols)[0]), arrow
	case edge.text == "═":
		edge.text = string([]rune(symbols)[1])
	case edge.text == "─" || edge.text == "╌":
		edge.text = string([]rune(symbols)[2])
	}
}

// stateStyle returns how to show a node's state. It never depends on colour alone.
func (d drawer) stateStyle(n view.NodeView) (glyph string, style lipgloss.Style, word string) {
	t := d.theme
	word = i18n.NodeStateNames[n.State].In(d.lang)
	if d.Evidence != nil {
		word = d.Evidence.Marks[n.ID]
	}
	switch {
	case n.IsUnread() && d.Evidence != nil:
		return "⚠", t.Warn, word
	case n.IsUnread() && d.FromOutside && n.Error != "":
		return "?", t.Warn, n.Error
	case n.IsUnread():
		return "?", t.Warn, i18n.WhyUnread(n).In(d.lang)
	case n.State == view.StateUp && d.isIsolated(n):
		return "⊘", t.Warn, i18n.TopoIsolated.In(d.lang)
	case n.State == view.StateUp:
		return "●", t.Good, word
	case n.Unstarted:
		return "■", t.Faint, i18n.DiagramUnstarted.In(d.lang)
	case n.PoweredOff:
		return "✗", t.Bad, i18n.DiagramNoPower.In(d.lang)
	case n.State == view.StateKilled:
		return "✗", t.Bad, word
	case n.State == view.StateStopped:
		return "■", t.Bad, word
	case n.State == view.StatePaused:
		return "‖", t.Warn, word
	}
	return "○", t.Faint, "" // planned
}

// wantsPassword reports whether a node runs, but tells nothing without a password.
func wantsPassword(n view.NodeView) bool {
	return n.IsUnread() && strings.Contains(n.Error, "NOAUTH")
}

// abnormalState returns a node's state if it is not simply running, or else "".
func (d drawer) abnormalState(n view.NodeView) string {
	if n.State == view.StatePlanned || n.Answers() && !d.isIsolated(n) {
		return ""
	}
	glyph, style, word := d.stateStyle(n)
	return style.Render(glyph + " " + word)
}

// isOutsider reports whether a node has yet to join its cluster, or has left it. Redis calls it a master, but it is the master of nothing.
func (d drawer) isOutsider(n view.NodeView) bool {
	if d.Evidence != nil || n.Role != view.Master || n.Cluster == nil && !n.ClusterMode || len(claimedSlots(n)) > 0 {
		return false
	}
	if n.Cluster != nil && len(n.Cluster.Members) == 1 {
		return true
	}
	hasCluster := false
	for _, o := range d.view.Nodes {
		if o.ID == n.ID || o.Cluster == nil {
			continue
		}
		if o.Cluster.Member(n.ID) != nil && !o.Ended() {
			return false
		}
		hasCluster = hasCluster || o.Answers() && len(o.Cluster.Members) > 1 && o.Cluster.Owner(0) != nil
	}
	return hasCluster
}

// roleLabel returns a node's role. A master's is a badge.
func (d drawer) roleLabel(n view.NodeView) string {
	switch {
	case n.Unstarted:
		return ""
	case d.isOutsider(n):
		return d.theme.Faint.Render(i18n.DiagramNotInCluster.In(d.lang))
	case slices.Contains(d.rivalMasters, n.ID):
		return d.theme.Bad.Reverse(true).Render(" ⚠ " + i18n.DiagramMaster.In(d.lang) + " ")
	case n.Role == view.Master && n.Ended(), d.Evidence != nil && d.Evidence.Former[n.ID]:
		return d.theme.Faint.Render(i18n.DiagramWasMaster.In(d.lang))
	case n.Role == view.Master:
		return d.shardColour(n.ID).Reverse(true).Bold(true).Render(" " + i18n.DiagramMaster.In(d.lang) + " ")
	case n.Role == view.Replica:
		return i18n.TopoReplica.In(d.lang)
	case n.IsUnread() && d.Evidence == nil:
		return d.theme.Faint.Render(i18n.DiagramRoleUnknown.In(d.lang))
	}
	return "?" // the node has not reported its role yet
}

// headline returns what matters most about a node that keeps data: its role, and its part in an election, its trouble or its keys.
func (d drawer) headline(n view.NodeView, width int) string {
	role, trouble, mark := d.roleLabel(n), d.abnormalState(n), cmp.Or(d.electionRoles[n.ID], d.failureFlag(n))
	if n.Ended() || trouble != "" && mark != "" {
		if mark != "" {
			trouble = firstFitting(width-widget.Width(mark)-1, trouble, d.statusSymbol(n))
		}
		return justify(trouble, cmp.Or(mark, role), width)
	}
	if mark+trouble == "" && n.Keys == 0 && d.isOutsider(n) {
		return role
	}
	if d.electionRoles[n.ID] == "" {
		mark = d.withLoneSuspector(n, mark, width-2)
	}
	last := cmp.Or(mark, trouble, d.keyCountLabel(n))
	if widget.Width(role+last) >= width { // the frame shows the role too
		role = firstFitting(width-widget.Width(last)-1, d.statusSymbol(n), "")
	}
	return justify(role, last, width)
}

// detailLines returns the lines inside the box of a node that keeps data.
func (d drawer) detailLines(n view.NodeView, width int) []string {
	lines := []string{d.headline(n, width)}
	if d.Evidence != nil {
		return append(lines, d.theme.Faint.Render(d.fitName(d.evidenceRelation(n), n.MasterID, width)))
	}
	if n.Ended() || n.State == view.StatePlanned || d.isOutsider(n) || d.FromOutside && !n.Answers() {
		return lines
	}
	if n.IsUnread() {
		return lines
	}
	offset := i18n.TopoOffset.In(d.lang) + " " + strconv.FormatInt(n.Offset, 10)
	if n.Role == view.Replica && n.Lag >= 0 {
		lag := i18n.TopoLag.In(d.lang) + " " + strconv.FormatInt(n.Lag, 10)
		if n.Lag > 0 { // INFO has a lag too, in seconds
			lag = firstFitting(width-widget.Width(offset)-1, lag+" B", lag+"B", lag)
		}
		offset = justify(offset, lag, width)
	}
	relation := d.replicaCountLabel(n, width)
	switch {
	case n.Role == view.Replica:
		relation = fmt.Sprintf(i18n.DiagramReplicaOf.In(d.lang), cmp.Or(n.MasterID, n.MasterAddr))
		if d.FromOutside && n.MasterAddr != "" { // the address that it dials may be why its link is down
			relation = d.fitName(fmt.Sprintf(i18n.DiagramReplicaOf.In(d.lang), n.MasterAddr), n.MasterAddr, width)
		}
	case n.Cluster != nil:
		relation = d.slotCountLabel(claimedSlots(n))
	}
	if d.IsCluster || n.Role == view.Replica && n.MasterID == "" { // no arrow shows a master outside the lab
		offset, relation = relation, offset
	}
	return append(lines, d.theme.Faint.Render(offset), d.theme.Faint.Render(relation))
}

// replicaCountLabel returns how many replicas are connected to a master. If more follow it, the number may change at any moment.
func (d drawer) replicaCountLabel(n view.NodeView, width int) string {
	name, followers := i18n.TopoReplicas.In(d.lang), 0
	for _, o := range d.view.Nodes {
		if o.MasterID == n.ID && !o.Ended() {
			followers++
		}
	}
	if followers <= n.Replicas {
		return fmt.Sprintf("%s %d", name, n.Replicas)
	}
	connected := fmt.Sprintf(i18n.DiagramConnectedFmt.In(d.lang), n.Replicas, followers)
	return firstFitting(width, name+i18n.Colon.In(d.lang)+connected, fmt.Sprintf("%s %d/%d", name, n.Replicas, followers))
}

// keyCountLabel returns how many keys a node has, and whether a reshard makes them more or fewer. For a large data set, it returns the size.
func (d drawer) keyCountLabel(n view.NodeView) string {
	text := fmt.Sprintf(i18n.DiagramKeyCountFmt.In(d.lang), n.Keys)
	switch {
	case n.Ended() || n.IsUnread() || n.State == view.StatePlanned || d.Evidence != nil:
		return ""
	case n.LoadedPercent > 0:
		return d.theme.Warn.Render(fmt.Sprintf(i18n.DiagramLoadingFmt.In(d.lang), n.LoadedPercent))
	case n.DataSet > 0:
		text = formatDataSet(n.DataSet)
	case n.Keys == 1:
		text = i18n.DiagramOneKey.In(d.lang)
	}
	if m := d.reshard; (n.ID == m.from || n.ID == m.to) && d.slotsFlow(d.view) {
		return d.theme.Bold.Render(map[bool]string{true: "▼", false: "▲"}[n.ID == m.from] + text)
	}
	return text
}

// isReplaced reports whether a cluster's master still claims slots that another node of its shard has won since.
func (d drawer) isReplaced(n view.NodeView) bool {
	return isActiveMaster(n) && d.Evidence == nil && slices.ContainsFunc(d.view.Nodes, func(o view.NodeView) bool {
		return d.shardByNode[o.ID] == d.shardByNode[n.ID] && slotsOverlap(claimedSlots(o), claimedSlots(n)) &&
			o.Cluster.Me().Epoch > n.Cluster.Me().Epoch
	})
}

// compactNode returns a node as one line of width cells, with as many facts as fit.
func (d drawer) compactNode(n view.NodeView, width int) string {
	name := d.nameWithSymbol(n)
	if d.Evidence != nil || d.FromOutside {
		name = d.fitName(name, n.ID, width-2)
	}
	rest := width - widget.Width(name) - 1
	last := cmp.Or(d.electionRoles[n.ID], strings.TrimSpace(d.stateWord(n)+" "+d.failureFlag(n)))
	if widget.Width(last) > rest { // the sign before the name shows the state too
		last = cmp.Or(d.failureFlag(n), last)
	}
	switch k := d.linkStyleOf(n); {
	case n.Sentinel != nil:
		last = cmp.Or(last, d.masterLabel(n, rest))
	case last == "" && d.isOutsider(n):
		return d.compactOutsider(n, name, width)
	case last == "" && n.LoadedPercent > 0:
		last = d.keyCountLabel(n)
	case last == "" && n.Role == view.Replica && k.label != "" && (d.Evidence == nil || n.LinkStatus != ""):
		last = k.style.Render(firstFitting(rest, k.label, k.shortLabel))
	case last == "" && (n.Role == view.Master || rest > 24):
		last = d.keyCountLabel(n)
	}
	place := d.placeLabel(n)
	if n.Role == view.SentinelRole {
		return widget.FitWidth(firstFitting(width, name+place+" "+last, name+" "+last), width)
	}
	addr, role := " "+d.styleAddr(n, d.shortAddr(n)), d.roleLabel(n)
	if n.ID == n.Addr {
		addr = ""
	}
	hidesPort := last == d.keyCountLabel(n) && width < minBoxWidth-1 && widget.Width(addr) <= rest
	isIdleMaster := d.IsCluster && isActiveMaster(n) && !d.IsResharding(d.view)
	if hidesPort && isIdleMaster && place == "" && addr != "" { // redis-cli needs the port
		last = ""
	}
	follows := role
	if master := cmp.Or(n.MasterID, n.MasterAddr); n.Role == view.Replica && master != "" {
		follows = fmt.Sprintf(i18n.DiagramReplicaOf.In(d.lang), master)
	}
	middle := firstFitting(rest-widget.Width(last), place+addr+" "+follows, place+addr+" "+role, place+addr, cmp.Or(place, addr), "")
	return justify(strings.TrimSpace(name+middle), last, width)
}

// compactOutsider is compactNode for a node outside its cluster.
func (d drawer) compactOutsider(n view.NodeView, name string, width int) string {
	outside := d.theme.Faint.Render(i18n.DiagramOutside.In(d.lang))
	withAddr := name + " " + d.styleAddr(n, d.shortAddr(n))
	if d.NeedsAddrs && widget.Width(withAddr+" "+outside) <= width {
		name = withAddr
	}
	return justify(name, firstFitting(width-widget.Width(name)-1, d.roleLabel(n), outside), width)
}

// statusSymbol returns a sign for a node's trouble or its role.
func (d drawer) statusSymbol(n view.NodeView) string {
	glyph, style, _ := d.stateStyle(n)
	switch {
	case slices.Contains(d.rivalMasters, n.ID):
		return d.theme.Bad.Render("⚠")
	case d.abnormalState(n) != "":
		return style.Render(glyph)
	case d.isOutsider(n):
		return d.theme.Faint.Render("□")
	case n.Role == view.Master:
		return d.shardColour(n.ID).Bold(true).Render("★")
	case n.Role == "" && d.Evidence != nil:
		return d.theme.Faint.Render("?")
	}
	return d.shardColour(n.ID).Render("○")
}

// nameWithSymbol returns a node's name behind its sign. A master's name is bold and has its shard's colour.
func (d drawer) nameWithSymbol(n view.NodeView) string {
	if n.ID == d.Evidence.actor() {
		return d.statusSymbol(n) + d.theme.Selected.Reverse(true).Render("▸"+n.ID)
	}
	if _, style := d.boxBorder(n); n.Role == view.Master {
		return d.statusSymbol(n) + " " + style.Render(n.ID)
	}
	return d.statusSymbol(n) + " " + n.ID
}

// stateWord is like abnormalState, without the sign.
func (d drawer) stateWord(n view.NodeView) string {
	if _, style, word := d.stateStyle(n); d.abnormalState(n) != "" {
		return style.Render(word)
	}
	return ""
}
