package report

import (
	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/health"
	"redislab/lab/evidence/internal/history"
	"redislab/lab/evidence/internal/present"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
	"redislab/lab/verdict"
)

// Report is the verdict on a state, and its reasons.
type Report struct {
	Verdict  verdict.Verdict
	Summary  Summary
	Checks   []Check
	Findings []rules.Finding // the worst first
	Unknowns []rules.Finding
	Symptoms []rules.Finding // whether or not a finding explains them

	IsExcerpt bool
}

// New applies the rules to a state, orders their findings, and gives the verdict and the summary.
func New(st *state.State) Report {
	all, now := rules.Apply(st), present.New(st)
	var symptoms []health.Symptom
	if now != nil {
		shown, _ := now.Confirm(all)
		all, symptoms = shown.With(history.Additions(st, now, all)), now.Symptoms()
	} else {
		symptoms = health.Symptoms(st)
	}
	if st.IsPractice {
		all.Findings, all.Unknowns = withoutKinds(all.Findings, ofProduction), withoutKinds(all.Unknowns, ofProduction)
	}

	r := Report{Checks: checklist(st, now), IsExcerpt: isExcerpt(st, all.Findings)}
	r.Symptoms = lists.Map(symptoms, rules.FindingOf)
	all = all.WithUnexplained(r.Symptoms)
	v := newAdviser(st)
	v.noteWipes(all)
	if st.IsPractice {
		r.Findings = rules.PutWorstFirst(all.Findings)
		v.advise(r.Findings, nil)
		v.shorten(r.Findings)
		r.Findings = orderForPractice(r.Findings)
		r.Unknowns = all.Unknowns
	} else {
		r.Findings, r.Unknowns = rules.PutWorstFirst(all.Findings), all.Unknowns
		v.advise(r.Findings, r.Unknowns)
	}
	if isFragment(st) {
		withoutErasing(r.Findings)
		withoutErasing(r.Unknowns)
	}
	noteEdits(st, r.Findings)
	v.warn(r.Findings)
	v.warn(r.Unknowns)
	v.copyFirst(r.Findings)
	v.copyFirst(r.Unknowns)

	open := rules.OpenAmong(r.Unknowns)
	switch {
	case len(r.Findings) > 0 && r.Findings[0].Tense.IsCurrent():
		r.Verdict = verdict.Failed
	case len(open) == 0:
		r.Verdict = verdict.Passed
	}
	r.Summary = summarizer{st, r.Findings, r.Unknowns, open}.summary()
	if len(v.wiped) > 0 {
		r.Summary.Next = sentence.Text(runbook.CopyWarning())
	}
	if r.Verdict == verdict.Passed {
		r.Summary.Happened = sentence.Text(sentence.Join(say.Text(r.Summary.Happened), describeReplicas(st)))
	}
	if now != nil {
		writes, master := now.Answers()
		r.Summary.Writes, r.Summary.Master = sentence.Text(writes), sentence.Text(master)
	}
	return r
}
