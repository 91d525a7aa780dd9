package faultlog

import (
	"slices"
	"strings"

	"redislab/lab/say"
	"redislab/lab/view/rule"
)

// isEndedBy reports whether the line of a repair would end the fault.
func (f Fault) isEndedBy(repair string) bool {
	healsLink := func(r rule.Rule) bool {
		return repair == "heal "+r.From+" "+r.To || repair == "heal "+r.To+" "+r.From
	}
	return f.Undo == repair || slices.Contains(f.OtherUndos, repair) || slices.ContainsFunc(f.Links, healsLink)
}

// isSafetyNet reports whether a repair was deferred, and is empty only because its fault has been ended already.
// The caller holds l.mu.
func (l *Log) isSafetyNet(repair *item) bool {
	if repair.Meets != Faults || repair.Refusal != nil || repair.met() > 0 || !repair.call.IsFromUser() {
		return false
	}
	wasItsFault := func(it *item) bool { return it.Refusal == nil && it.isEndedBy(repair.Line) }
	return slices.ContainsFunc(l.items, wasItsFault) && repair.call.IsDeferred()
}

// series has the faults that differ only in one node, by their line with "*" for that node.
type series map[string][]*item

func seriesOf(items []*item, nodes []string) series {
	s := series{}
	for _, it := range items {
		for _, form := range it.formsForAll(nodes) {
			isKnown := slices.ContainsFunc(s[form], func(other *item) bool { return other.Line == it.Line })
			if !isKnown {
				s[form] = append(s[form], it)
			}
		}
	}
	return s
}

// formsForAll returns the ways to write the fault with "*" for one of its nodes.
func (f Fault) formsForAll(nodes []string) (forms []string) {
	words := strings.Fields(f.Line)
	for i, word := range words {
		takesAll := f.Meets == Connections || f.Meets == DiskWrites || f.Meets == Commands && i == 0
		if takesAll && slices.Contains(nodes, word) {
			forms = append(forms, strings.Join(slices.Concat(words[:i], []string{rule.AnyNode}, words[i+1:]), " "))
		}
	}
	return forms
}

// withAdvice adds to a fault's problem how to name all nodes, if the test has gone through them one by one.
func (s series) withAdvice(problem say.Text, it *item, nodes []string) say.Text {
	for _, form := range it.formsForAll(nodes) {
		isInLoop := slices.ContainsFunc(s[form], func(other *item) bool {
			return other.Line != it.Line && other.scenarioLine == 0 && other.call.IsFromSameLine(it.call)
		})
		if isInLoop || len(s[form]) >= max(2, len(nodes)) {
			return say.Textf(`%s; for one fault on all nodes, name them "*": %s`,
				`%s；要让一个故障作用于所有节点，请用 "*" 表示它们：%s`, problem, form)
		}
	}
	return problem
}
