package lanes

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/lab/view"
	"redislab/node/redis/why"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Causes draws why a master isn't replaced, in place of what each node waits for. It may return nothing, or be nil.
type Causes func(master string, width int) []string

// ExplainNoFailover explains each master that is lost or suspected. The heading states what is true, and the lines below it say what each node waits
// for. Mere suspicions come first, because a pane that is too small shows its last lines.
func ExplainNoFailover(v view.View, causes Causes, t *widget.Theme, lang i18n.Lang, width int) []string {
	d := drawer{v, t, lang, width}
	var beliefs []view.Suspect
	var facts [][]string
	for _, s := range v.Suspects() {
		var known []string
		if causes != nil {
			known = causes(s.Node, width)
		}
		switch {
		case len(known) > 0:
			head := i18n.LaneWhyNoFailover.In(lang) // the causes name the master
			facts = append(facts, append(widget.WrapStyled(t.Warn, head, width), known...))
		case s.Leader != "": // the lanes show how far it has got
		case s.Replacing():
			facts = append(facts, d.explainWaiting(d.masterStatus(s)+i18n.LaneElecting.In(lang), s, s.Candidates))
		case s.Condition == view.ConditionRunning:
			beliefs = append(beliefs, s)
		default:
			facts = append(facts, d.explainWaiting(d.masterStatus(s)+i18n.LaneWhyNoFailover.In(lang), s, nil))
		}
	}
	var lines []string
	for i, section := range append(d.explainSuspicions(beliefs), facts...) {
		if i > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, section...)
	}
	return lines
}

// masterStatus says in one sentence what is true of a master.
func (d drawer) masterStatus(s view.Suspect) string {
	switch {
	case s.Condition == view.ConditionDown:
		return fmt.Sprintf(i18n.LaneMasterDownFmt.In(d.lang), s.Node)
	case s.Condition == view.ConditionSilent:
		return fmt.Sprintf(i18n.LaneMasterSilentFmt.In(d.lang), s.Node)
	case s.Condition == view.ConditionCutOff && s.Name != "":
		return fmt.Sprintf(i18n.LaneCutFromSentinelsFmt.In(d.lang), s.Node)
	case s.Condition == view.ConditionCutOff:
		return fmt.Sprintf(i18n.LaneCutFromMastersFmt.In(d.lang), s.Node)
	case len(s.By) == 0:
		return ""
	}
	return fmt.Sprintf(i18n.LaneSuspectedFmt.In(d.lang), s.Node, strings.Join(s.By, i18n.Comma.In(d.lang)))
}

// explainSuspicions explains suspicions about running masters. A node that is cut off suspects all of them, so they share a heading.
func (d drawer) explainSuspicions(all []view.Suspect) (sections [][]string) {
	for len(all) > 0 {
		s := all[0]
		var masters []string
		all = slices.DeleteFunc(all, func(o view.Suspect) bool {
			same := slices.Equal(o.By, s.By)
			if same {
				masters = append(masters, o.Node)
			}
			return same
		})
		head := fmt.Sprintf(i18n.LaneSuspectedFmt.In(d.lang), strings.Join(masters, i18n.Comma.In(d.lang)), strings.Join(s.By, i18n.Comma.In(d.lang)))
		sections = append(sections, d.explainWaiting(head, s, s.By))
	}
	return sections
}

// explainWaiting returns a heading, and below it what the given nodes wait for; nil stands for all nodes that have a say.
func (d drawer) explainWaiting(head string, s view.Suspect, only []string) []string {
	var nodes, texts []string
	inCluster := d.view.WhyNoElection(s.Node)
	for _, n := range d.view.Nodes {
		reasons, w := inCluster[n.ID], n.Sentinel.Master(s.Name)
		if w != nil {
			reasons = w.Why
		}
		if (w != nil || len(reasons) > 0) && (only == nil || slices.Contains(only, n.ID)) {
			nodes, texts = append(nodes, n.ID), append(texts, d.describeBlocker(n, reasons))
		}
	}
	lines := widget.WrapStyled(d.theme.Warn, strings.TrimSpace(head), d.width)
	return append(lines, d.labelLines(nodes, texts)...)
}

// labelLines writes each text beside the name of its node.
func (d drawer) labelLines(nodes, texts []string) []string {
	width := widget.MaxWidth(nodes)
	var lines []string
	for i, text := range texts {
		head := d.theme.Bold.Render(widget.FitWidth(nodes[i], width)) + "  "
		for _, l := range widget.Indent(head, widget.WrapLines(text, max(8, d.width-width-2))) {
			lines = append(lines, widget.Truncate(l, d.width))
		}
	}
	return lines
}

// describeBlocker says what keeps a node from a failover now. For a node that does not answer, it returns the node's state.
func (d drawer) describeBlocker(n view.NodeView, reasons []view.Reason) string {
	switch {
	case n.State != view.StateUp:
		return d.theme.Accent.Render(i18n.NodeStateNames[n.State].In(d.lang))
	case n.Silent:
		return d.theme.Accent.Render(i18n.WhyUnread(n).In(d.lang))
	case len(reasons) == 0:
		return i18n.LaneReadyToFailOver.In(d.lang)
	}
	r := reasons[0]
	if r.Rule == view.RuleCooldown { // waiting may not help
		r = why.Decisive(reasons)
	}
	if i := slices.IndexFunc(reasons, func(r view.Reason) bool { return r.Rule == view.RuleNoMajority }); i > 0 && r.Rule == view.RuleElection {
		r.Parts = slices.Concat(r.Parts, reasons[i].Parts) // it waits in vain
	}
	if len(r.Parts) > 0 && r.Parts[0].Of == n.ID { // the line begins with this name
		r.Parts = slices.Clone(r.Parts)
		r.Parts[0].Of = ""
	}
	return d.describeRule(r)
}

// describeRule describes one reason: its rule, how long it still applies, and the details. If a node is about to be considered down, it only
// says when.
func (d drawer) describeRule(r view.Reason) string {
	left := r.Until.Sub(d.view.At)
	if down := d.countdownFormat(r); down != "" && left > 0 {
		return d.progressBar(r) + " " + d.theme.Warn.Render(fmt.Sprintf(down, left.Seconds()))
	}
	timed := []why.Code{why.TooSoon, why.Tilt, why.ElectionSoon, why.ElectionLost, why.VotedForMaster} // their texts contain the time
	parts := []string{d.theme.Accent.Render(i18n.FailoverRuleNames[r.Rule].In(d.lang))}
	switch {
	case left > 0 && len(r.Parts) > 0 && slices.Contains(timed, r.Parts[0].Code):
		if bar := d.progressBar(r); bar != "" {
			parts = append(parts, bar)
		}
	case left > 0:
		parts = append(parts, strings.TrimSpace(d.progressBar(r)+" "+d.theme.Warn.Render(fmt.Sprintf(i18n.LaneTimeLeftFmt.In(d.lang), left.Round(time.Second)))))
	}
	if text := r.Text().In(d.lang); text != "" {
		parts = append(parts, text)
	}
	return strings.Join(parts, " · ")
}

// countdownFormat returns the format that says when a node will be considered down, or "" if r is another reason.
func (d drawer) countdownFormat(r view.Reason) string {
	if r.Rule != view.RuleNotDown || r.Until.IsZero() {
		return ""
	}
	if r.Parts[0].Code == why.OwesAnswer {
		return i18n.LanePFailInFmt.In(d.lang)
	}
	return i18n.LaneSDownInFmt.In(d.lang)
}

// progressBarWidth is the width of the bar that fills up until a reason ends.
const progressBarWidth = 12

// progressBar shows how much of a reason's time has passed. It returns "" if that is unknown.
func (d drawer) progressBar(r view.Reason) string {
	if r.Since.IsZero() || !r.Since.Before(r.Until) {
		return ""
	}
	return widget.ProgressBar(d.theme, float64(d.view.At.Sub(r.Since))/float64(r.Until.Sub(r.Since)), progressBarWidth)
}
