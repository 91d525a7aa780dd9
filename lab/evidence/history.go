package evidence

import (
	"slices"
	"strings"

	"redislab/lab/internal/lists"
)

// judgement is what the rules say about a state, in the order of their table.
type judgement struct{ findings, unknowns []Finding }

// addHistory returns the judgement of the present, with what logs and files add to it: causes, losses, earlier
// problems, and what the next start would do. whole is the judgement of all evidence. It removes nothing from the
// present, and it never says on its own that something is wrong now.
func (st *state) addHistory(now, whole judgement) judgement {
	var all judgement
	var otherFindings, otherUnknowns []Finding
	all.findings, otherFindings = st.present.confirm(now.findings, whole.findings)
	all.unknowns, otherUnknowns = st.present.confirm(now.unknowns, whole.unknowns)
	shown := slices.Clone(all.findings)
	for _, f := range otherFindings {
		switch st.weigh(f, shown) {
		case holds:
			all.findings = append(all.findings, f)
		case mayReturn:
			f.Tense = Latent
			all.findings = append(all.findings, f)
		case unconfirmed:
			all.unknowns = append(all.unknowns, asQuestion(f))
		}
	}
	current := lists.Filter(all.findings, func(f Finding) bool { return f.Tense.IsCurrent() })
	all.unknowns = slices.DeleteFunc(all.unknowns, func(f Finding) bool {
		return f.rule.standing == question && f.rule.unless != nil && f.rule.unless(current)
	})
	for _, f := range otherUnknowns {
		if st.weigh(f, shown) != refuted {
			all.unknowns = append(all.unknowns, f)
		}
	}
	byRule := func(x, y Finding) int { return x.order - y.order }
	slices.SortStableFunc(all.findings, byRule)
	slices.SortStableFunc(all.unknowns, byRule)
	return all
}

// confirm returns the current findings of the present, and those of all evidence that are not among them. If a log
// knows more about one, such as its reason, the log gives the words. The tense and the effect stay those of the
// present.
func (p *present) confirm(now, whole []Finding) (confirmed, others []Finding) {
	confirmed, others = []Finding{}, slices.Clone(whole)
	for _, f := range now {
		if !f.Tense.IsCurrent() {
			continue
		}
		f = p.translate(f)
		i := slices.IndexFunc(others, func(o Finding) bool { return o.Text == f.Text && o.Tense.IsCurrent() })
		if i < 0 {
			i = slices.IndexFunc(others, func(o Finding) bool { return o.isSameAs(f) && o.Tense.IsCurrent() })
		}
		if i >= 0 {
			fuller := others[i]
			others = slices.Delete(others, i, i+1)
			if p.quotesOthers(fuller) {
				fuller.Tense, fuller.effect = f.Tense, f.effect
				f = fuller
			}
		}
		confirmed = append(confirmed, f)
	}
	return confirmed, others
}

// isSameAs reports whether two findings have the same kind and node. A failover's kind is only its reason.
func (f Finding) isSameAs(o Finding) bool {
	areFailovers := f.failover > 0 && o.failover > 0
	return f.subject == o.subject && (f.Kind == o.Kind || areFailovers)
}

// weight is what becomes of a finding that the fresh replies don't show.
type weight int

const (
	refuted     weight = iota // the replies show otherwise
	holds                     // no reply could show it
	mayReturn                 // it kept coming back until shortly before its node replied
	unconfirmed               // its node wasn't asked afterwards
)

// weigh decides about a finding that is not among those that the present shows.
func (st *state) weigh(f Finding, shown []Finding) weight {
	p := st.present
	switch {
	case !f.Tense.IsCurrent(), f.isLoss(), f.rule.topic != ofNodes:
		return holds
	case !p.quotesOthers(f) && (p.isComplete() || f.rule.standing == finding):
		return refuted
	case f.Tense == Latent, p.misses(f.subject), slices.ContainsFunc(shown, f.isRelated):
		return holds
	case f.entry != nil && st.isCollectedAfter(f.entry):
		return mayReturn
	case f.entry == nil && hasAsked(f.subject) && p.isComplete():
		return refuted
	}
	return unconfirmed
}

func (f Finding) isLoss() bool { return f.effect&(losesData|mayLoseData) != 0 }

// isRelated reports whether one of two findings explains the other.
func (f Finding) isRelated(o Finding) bool {
	explains := func(cause, symptom Finding) bool {
		return slices.Contains(strings.Fields(cause.rule.explains), symptom.Kind)
	}
	return (explains(f, o) || explains(o, f)) && f.isNear(o)
}

var unconfirmedWords = Text{"No later reply shows whether that still holds.", "没有更晚的回复能说明现在是否仍然如此。"}

// asQuestion returns a finding as something that only rules out a good verdict.
func asQuestion(f Finding) Finding {
	f.Text, f.IsOpen, f.needsNoRepair = joinSentences(f.Text, unconfirmedWords), true, true
	f.effect &^= stopsWrites | failsWrites
	return f
}
