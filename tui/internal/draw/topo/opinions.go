package topo

import (
	"fmt"
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// opinion is what some nodes of a cluster think of another.
type opinion struct {
	asked, failed, suspicious int      // suspicious includes failed
	masters                   []string // those of the suspicious nodes whose word counts
}

// opinionOf returns what the observers that answer think of a node.
func opinionOf(id string, observers []view.NodeView) (o opinion) {
	for _, n := range observers {
		m := n.Cluster.Member(id)
		if m == nil || n.ID == id || !n.Answers() {
			continue
		}
		o.asked++
		if m.Health == view.HealthFail {
			o.failed++
		}
		if m.Health == view.HealthFail || m.Health == view.HealthPFail {
			o.suspicious++
			if n.Role == view.Master {
				o.masters = append(o.masters, n.ID)
			}
		}
	}
	return o
}

// flag returns fail once most observers say so, and before that fail? if any does.
func (o opinion) flag(t *widget.Theme) string {
	switch {
	case 2*o.failed > o.asked:
		return t.Bad.Render("fail")
	case o.suspicious > 0:
		return t.Warn.Render("fail?")
	}
	return ""
}

// failureFlag returns how a cluster has flagged a node. On an island, that is the view of the nodes there. The master
// of an open election has the caption's flag, unless its island has only got as far as suspecting it.
func (d drawer) failureFlag(n view.NodeView) string {
	if d.isReplaced(n) {
		return d.theme.Bad.Render(i18n.DiagramReplaced.In(d.lang))
	}
	o := opinionOf(n.ID, d.island)
	onlySuspects := o.suspicious > 0 && o.failed == 0
	if flag := d.captionFlag(n); flag != "" && !onlySuspects {
		return flag
	}
	hasOwnView := o.asked > 0 || d.island != nil && n.Answers()
	if !hasOwnView {
		o = opinionOf(n.ID, d.view.Nodes)
	}
	switch {
	case d.showsElection():
		return ""
	case d.isDownForOpenSlots(n):
		return d.theme.Bad.Render("CLUSTERDOWN")
	case d.abnormalState(n) == "" && len(d.view.Islands)+len(d.view.Faults) == 0:
		return "" // beliefs about a healthy node have a pane of their own
	case n.Answers() && len(o.masters) == 0 && 2*o.suspicious <= o.asked:
		return ""
	}
	return o.flag(d.theme)
}

// withLoneSuspector adds to a node's fail? who says so, if that is a single master and the result fits into a width.
func (d drawer) withLoneSuspector(n view.NodeView, flag string, width int) string {
	o := opinionOf(n.ID, d.view.Nodes)
	if flag != d.theme.Warn.Render("fail?") || len(o.masters) != 1 || d.island != nil {
		return flag
	}
	named := fmt.Sprintf(i18n.DiagramFlaggedByFmt.In(d.lang), "fail?", o.masters[0])
	return firstFitting(width, d.theme.Warn.Render(named), flag)
}

// islandOpinion says how the nodes of an island have flagged those elsewhere, in at most width cells if it can.
func (d drawer) islandOpinion(is view.Island, width int) string {
	if d.showsElection() { // the view may be ahead of the beat
		return ""
	}
	observers, elsewhere := d.islandView(is).Nodes, 0
	var flags []string
	nodesByFlag := map[string][]string{}
	for _, n := range d.view.Nodes {
		o := opinionOf(n.ID, observers)
		if slices.Contains(is.Nodes, n.ID) || o.asked == 0 {
			continue
		}
		elsewhere++
		flag := o.flag(d.theme)
		if flag != "" && nodesByFlag[flag] == nil {
			flags = append(flags, flag)
		}
		nodesByFlag[flag] = append(nodesByFlag[flag], n.ID)
	}
	if len(flags) == 0 {
		return ""
	}
	var parts []string
	for _, flag := range flags {
		parts = append(parts, widget.JoinNames(nodesByFlag[flag])+" "+flag)
	}
	list := strings.Join(parts, "; ")
	forms := []string{fmt.Sprintf(i18n.DiagramSeesFmt.In(d.lang), list)}
	if len(nodesByFlag[flags[0]]) == elsewhere {
		forms = append(forms, fmt.Sprintf(i18n.DiagramSeesRestFmt.In(d.lang), flags[0]))
	}
	return firstFitting(width, append(forms, list)...)
}
