// Package history decides what logs and files may add to the present.
//
//	shown, _ := now.Confirm(whole)
//	all := shown.With(history.Additions(st, now, whole))
//
// It gets only copies of the present's findings, and returns only additions. So it can't change or remove one.
package history

import (
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/present"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// Additions returns what logs and files add to the present: causes, losses, earlier problems, and what the next start
// would do. whole is the judgement of all evidence. The result never says on its own that something is wrong now.
func Additions(st *state.State, now *present.Present, whole rules.Judgement) (added rules.Judgement) {
	shown, rest := now.Confirm(whole)
	// In a loop of resyncs, most replies show no more than a sync that is running.
	syncs := lists.Filter(shown.Unknowns, func(f rules.Finding) bool { return f.Kind == kinds.Syncing })
	for _, f := range rest.Findings {
		switch weigh(st, now, f, slices.Concat(shown.Findings, syncs)) {
		case holds:
			added.Findings = append(added.Findings, f)
		case mayReturn:
			f.Tense = rules.Latent
			added.Findings = append(added.Findings, f)
		case unconfirmed:
			added.Unknowns = append(added.Unknowns, asQuestion(f))
		}
	}
	for _, f := range rest.Unknowns {
		if weigh(st, now, f, shown.Findings) != refuted {
			added.Unknowns = append(added.Unknowns, f)
		}
	}
	return added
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
func weigh(st *state.State, p *present.Present, f rules.Finding, shown []rules.Finding) weight {
	switch {
	case !f.Tense.IsCurrent(), f.IsLoss(), !f.IsAboutNodes():
		return holds
	case !p.QuotesOthers(f) && (p.IsComplete() || !f.IsUnknown()):
		return refuted
	case f.Tense == rules.Latent, p.Misses(f.Subject), slices.ContainsFunc(shown, f.IsRelated):
		return holds
	case f.Entry != nil && st.IsCollectedAfter(f.Entry):
		return mayReturn
	case f.Entry == nil && state.HasAsked(f.Subject) && p.IsComplete():
		return refuted
	}
	return unconfirmed
}

var unconfirmedWords = say.Text{En: "No later reply shows whether that still holds.", Zh: "没有更晚的回复能说明现在是否仍然如此。"}

// asQuestion returns a finding as something that only rules out a good verdict.
func asQuestion(f rules.Finding) rules.Finding {
	f.Text, f.IsOpen = sentence.Join(f.Text, unconfirmedWords), true
	f.Repair.Procedures = nil
	f.Effect &^= rules.StopsWrites | rules.FailsWrites
	return f
}
