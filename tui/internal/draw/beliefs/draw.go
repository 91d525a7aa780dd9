package beliefs

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// drawer carries what every part of the drawing needs.
type drawer struct {
	view     view.View
	disputes []dispute
	theme    *widget.Theme
	lang     i18n.Lang
	width    int
}

// Draw draws what the nodes of a cluster believe about each other, in lines of at most width cells.
func Draw(v view.View, t *widget.Theme, lang i18n.Lang, width int) []string {
	if len(v.Nodes) == 0 {
		return []string{t.Faint.Render(widget.Truncate(i18n.BeliefsNoNodeStarted.In(lang), width))}
	}
	d := drawer{v, findDisputes(v), t, lang, width}
	lines := d.grid()
	for _, x := range d.disputes {
		lines = append(lines, d.disputeLines(x)...)
	}
	lines = append(lines, widget.WrapStyled(t.Faint, i18n.BeliefLegend.In(lang), width)...)
	return lines
}

// HasDisagreement reports whether there is something to see: a node that another one gets no reply from, or one about which the nodes
// disagree.
func HasDisagreement(v view.View) bool {
	return len(findDisputes(v)) > 0 || slices.ContainsFunc(view.ClusterNodes(v), func(n view.NodeView) bool {
		return slices.ContainsFunc(n.Cluster.Members, func(m view.Member) bool { return m.Health != view.HealthOK })
	})
}

// The levels of detail of the grid, from everything down to very little.
const (
	fullDetail    = iota
	narrowColumns // one space between columns
	shortNames
	onlyCells     // without the observer's epoch and state
	singleLetters // one letter for each belief
	detailLevelCount
)

// grid returns the table at the most detailed level that fits.
func (d drawer) grid() []string {
	var lines []string
	for level := range detailLevelCount {
		lines = alignColumns(d.rows(level), level)
		if widget.MaxWidth(lines) <= d.width {
			break
		}
	}
	for i := range lines {
		lines[i] = widget.Truncate(lines[i], d.width)
	}
	return lines
}

// alignColumns aligns the columns of the rows.
func alignColumns(rows [][]string, level int) []string {
	gap := "  "
	if level >= narrowColumns {
		gap = " "
	}
	widths := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, c := range row[:len(row)-1] { // the last column needs no fixed width
			widths[i] = max(widths[i], widget.Width(c))
		}
	}
	lines := make([]string, len(rows))
	for y, row := range rows {
		for i, c := range row[:len(row)-1] {
			lines[y] += widget.FitWidth(c, widths[i]) + gap
		}
		lines[y] = strings.TrimRight(lines[y]+row[len(row)-1], " ")
	}
	return lines
}

// rows returns the heading and one row per node.
func (d drawer) rows(level int) [][]string {
	head := []string{i18n.BeliefSeesHeading.In(d.lang)}
	for _, n := range d.view.Nodes {
		head = append(head, shortName(n.ID, level))
	}
	if level < onlyCells {
		head = append(head, i18n.TopoEpoch.In(d.lang), i18n.BeliefClusterHeading.In(d.lang))
	}
	for i := range head {
		head[i] = d.theme.Faint.Render(head[i])
	}
	rows := [][]string{head}
	for _, n := range d.view.Nodes {
		rows = append(rows, d.row(n, level))
	}
	return rows
}

// row shows what one node believes, or that the node has ended or does not answer.
func (d drawer) row(n view.NodeView, level int) []string {
	name := d.theme.Bold.Render(n.ID)
	switch {
	case n.IsUnread(), n.State == view.StateUp && n.Cluster == nil:
		return []string{name, d.theme.Warn.Render("? " + i18n.TopoNoAnswer.In(d.lang))}
	case n.State == view.StatePaused:
		return []string{name, d.theme.Warn.Render("‖ " + i18n.NodeStateNames[n.State].In(d.lang))}
	case n.State != view.StateUp:
		return []string{name, d.theme.Bad.Render("✗ " + i18n.NodeStateNames[n.State].In(d.lang))}
	}
	row := []string{name}
	for _, about := range d.view.Nodes {
		row = append(row, d.livenessCell(n, about.ID, level))
	}
	if level >= onlyCells {
		return row
	}
	state := d.theme.Faint.Render("ok")
	if !n.Cluster.OK {
		state = d.theme.Bad.Render(i18n.BeliefDown.In(d.lang))
	}
	return append(row, strconv.FormatUint(n.Cluster.Epoch, 10), state)
}

// livenessCell shows whether a node considers another one alive. It adds "≠" if the node disagrees with most others, and a mark if the
// link between the two has a fault.
func (d drawer) livenessCell(n view.NodeView, about string, level int) string {
	m := n.Cluster.Member(about)
	word, mark, style := i18n.BeliefUnknown.In(d.lang), " ", d.theme.Warn
	switch {
	case m == nil:
	case m.Me:
		word, mark, style = "–", "–", d.theme.Faint
	case m.Health == view.HealthOK:
		word, mark, style = "ok", "·", d.theme.Faint // faint, so that deviations stand out
	case m.Health == view.HealthFail:
		word, mark, style = string(m.Health), "✗", d.theme.Bad
	case m.Health == view.HealthPFail:
		word, mark = "fail?", "?" // as in CLUSTER NODES
	default:
		word, mark = string(m.Health), string(m.Health)[:1]
	}
	if level >= singleLetters {
		word = mark
	}
	text := style.Render(word)
	if disagreesWithMajority(d.disputes, n.ID, about) {
		text += d.theme.Warn.Render("≠")
	}
	return d.faultMark(n.ID, about) + text
}

// faultMark returns the mark for a fault on the cluster bus between two nodes.
func (d drawer) faultMark(a, b string) string {
	mark := ""
	for _, f := range d.view.Faults {
		switch {
		case a == b || !f.Touches(a, b, view.BusLink) && !f.Touches(b, a, view.BusLink):
		case f.Kind == rule.Cut:
			return d.theme.Warn.Render("╳")
		default:
			mark = d.theme.Warn.Render("~")
		}
	}
	return mark
}

// shortName reduces a name to the part after its last hyphen if there is little room.
func shortName(id string, level int) string {
	if level < shortNames {
		return id
	}
	return id[strings.LastIndexByte(id, '-')+1:]
}

// disputeLines lists the different claims about one node.
func (d drawer) disputeLines(x dispute) []string {
	texts := make([]string, len(x.claims))
	for i, h := range x.claims {
		by := strings.Join(h.claimants, " ")
		if i == 0 && len(h.claimants) > len(x.claims[1].claimants) {
			by = i18n.BeliefMajority.In(d.lang)
		}
		texts[i] = d.describeClaim(h.claim, x.claims) + " (" + by + ")"
	}
	return widget.WrapStyled(d.theme.Warn, x.subjectNode+": "+strings.Join(texts, " ≠ "), d.width)
}

// describeClaim describes what a node is said to be. For masters it names only what differs between the claims.
func (d drawer) describeClaim(c claim, all []sharedClaim) string {
	if c.role == view.Replica {
		return fmt.Sprintf(i18n.BeliefReplicaOf.In(d.lang), c.master)
	}
	differ := func(get func(claim) any) bool {
		return slices.ContainsFunc(all, func(h sharedClaim) bool { return get(h.claim) != get(c) })
	}
	var parts []string
	if differ(func(c claim) any { return c.role }) {
		parts = append(parts, i18n.TopoMaster.In(d.lang))
	}
	if differ(func(c claim) any { return c.slots }) {
		parts = append(parts, fmt.Sprintf(i18n.BeliefSlotsFmt.In(d.lang), c.slots))
	}
	if differ(func(c claim) any { return c.epoch }) {
		parts = append(parts, fmt.Sprintf("%s %d", i18n.TopoEpoch.In(d.lang), c.epoch))
	}
	return strings.Join(parts, ", ")
}
