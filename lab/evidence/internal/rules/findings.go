package rules

import (
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// Finding is a conclusion with the lines that support it.
type Finding struct {
	Kind     kinds.Kind
	Tense    Tense
	At       time.Time // when a log last showed it, on the timeline's clock
	Text     say.Text
	Evidence []state.Quote
	Fix      say.Text
	Risk     runbook.Risk // of following Fix; the report adds the warning
	Lesson   string       // the ID of the lesson that teaches it
	Effect   Effect

	Subject  *state.Node   // nil if it is about no single node
	Nodes    []*state.Node // that it is about; of a failover, the old master
	Addr     string        // in place of a node that the state lacks
	Entry    *state.Entry  // the latest line that shows it; nil if it rests on files and replies
	Failover int           // its index in the state's failovers plus one

	Repair Repair
	Steps  []runbook.Step // what to do now, in order; the report adds them
	Cause  kinds.Kind     // of a symptom: the Kind of the last finding before it that has no Cause
	IsOver bool           // it is past, and it lost no data
	IsOpen bool           // of an unknown: it rules out a good verdict

	rule        *rule
	order       int     // of the rule in its table
	advice      *advice // nil unless it replaces the rule's
	isOfCluster bool    // as in match
}

// Repair says where the steps of a finding come from.
type Repair struct {
	Steps      []runbook.Step      // in place of a procedure
	Procedures []runbook.Procedure // the first one that fits counts
	Problem    kinds.Kind          // that the procedures are to solve
	LoginFault state.LoginFault    // why the master refuses a replica, if that is the problem
	IsOfError  bool                // a client's error shows it, so its node may be unknown
}

// IsAboutNodes reports whether a finding is about the running nodes, and not about their files or the input.
func (f Finding) IsAboutNodes() bool { return f.rule.topic == ofNodes }

// IsUnknown reports whether a rule has left it open.
func (f Finding) IsUnknown() bool { return f.rule.standing != finding }

// Judgement is what the rules say about a state, in the order of their table.
type Judgement struct{ Findings, Unknowns []Finding }

// With returns j with the findings and unknowns of more. It leaves out only those of j's questions that a current
// finding answers.
func (j Judgement) With(more Judgement) Judgement {
	findings := slices.Concat(j.Findings, more.Findings)
	current := lists.Filter(findings, func(f Finding) bool { return f.Tense.IsCurrent() })
	unanswered := lists.Filter(j.Unknowns, func(f Finding) bool {
		return f.rule.standing != question || f.rule.unless == nil || !f.rule.unless(current)
	})
	unknowns := slices.Concat(unanswered, more.Unknowns)
	byRule := func(x, y Finding) int { return x.order - y.order }
	slices.SortStableFunc(findings, byRule)
	slices.SortStableFunc(unknowns, byRule)
	return Judgement{findings, unknowns}
}

// Has reports whether a list has a finding of some kind.
func Has(findings []Finding, kind kinds.Kind) bool { return found(kind)(findings) }

// IsSameAs reports whether two findings have the same kind and node. A failover's kind is only its reason.
func (f Finding) IsSameAs(o Finding) bool {
	areFailovers := f.Failover > 0 && o.Failover > 0
	return f.Subject == o.Subject && (f.Kind == o.Kind || areFailovers)
}

// IsLoss reports whether a finding is about data that was or may have been lost.
func (f Finding) IsLoss() bool { return f.Effect&(LosesData|MayLoseData) != 0 }

// IsWipe reports whether a finding is current, and shows or suggests that a master restarted without its data.
func (f Finding) IsWipe() bool { return f.rule != nil && f.rule.isWipe && f.Tense.IsCurrent() }

// IsRelated reports whether one of two findings explains the other.
func (f Finding) IsRelated(o Finding) bool {
	explains := func(cause, symptom Finding) bool {
		return slices.Contains(cause.rule.explains, symptom.Kind)
	}
	return (explains(f, o) || explains(o, f)) && f.isNear(o)
}

// WithEffect returns the first finding that has one of the effects.
func WithEffect(list []Finding, e Effect) (Finding, bool) {
	i := slices.IndexFunc(list, func(f Finding) bool { return f.Effect&e != 0 })
	if i < 0 {
		return Finding{}, false
	}
	return list[i], true
}

// WithTense returns the findings that have one of the tenses.
func WithTense(list []Finding, tenses ...Tense) []Finding {
	return lists.Filter(list, func(f Finding) bool { return slices.Contains(tenses, f.Tense) })
}

// OpenAmong returns the unknowns that rule out a good verdict.
func OpenAmong(unknowns []Finding) []Finding {
	return lists.Filter(unknowns, func(f Finding) bool { return f.IsOpen })
}

// Where names a finding briefly.
func (f Finding) Where() say.Text {
	if len(f.Nodes) == 0 {
		return say.Textf("%s", "%s", f.Kind)
	}
	if f.Kind == kinds.Unknown { // of a failover
		return say.Textf("%s is down", "%s 已下线", f.Nodes[0])
	}
	return say.Textf("%s on %s", "%[2]s：%[1]s", f.Kind, f.Nodes[0])
}
