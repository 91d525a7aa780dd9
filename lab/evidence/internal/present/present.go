// Package present judges the fresh replies of collect or watch by themselves. Logs and files can't change the result.
//
//	if now := present.New(st); now != nil {
//		writes, master := now.Answers()
//	}
package present

import (
	"cmp"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/health"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
)

// Present is what the fresh replies of collect or watch show by themselves. It is judged once, from copies of those
// replies, and has no method that changes it. Its nodes are those of the state of all evidence.
type Present struct {
	current        rules.Judgement // without what is past, and without notes
	symptoms       []health.Symptom
	writes, master say.Text
	unasked        []string
	isListed       map[*state.Node]bool
	files          map[string]bool // that have the replies, or say why one is missing
}

// New returns nil if a state has no fresh replies.
func New(whole *state.State) *Present {
	p := &Present{isListed: map[*state.Node]bool{}, files: map[string]bool{}}
	fresh := state.Evidence{Unanswered: whole.Unanswered, Errors: whole.Errors, Circumstances: whole.Circumstances}
	originals := map[*state.Source]*state.Source{}
	for _, s := range whole.Sources {
		if s.IsCollected {
			own := *s
			fresh.Sources = append(fresh.Sources, &own)
			originals[&own], p.files[s.File] = s, true
		}
	}
	if len(fresh.Sources) == 0 {
		return nil
	}
	for _, u := range fresh.Unanswered {
		p.files[u.Quote.File] = true
	}

	st := state.New(fresh)
	inWhole := map[*state.Node]*state.Node{}
	for _, n := range st.Nodes {
		if len(n.Sources) > 0 {
			inWhole[n] = originals[n.Sources[0]].Node
		} else {
			inWhole[n] = cmp.Or(whole.ByKey[lists.Last(n.IDs)], whole.ByKey[lists.Last(n.Addrs)])
			p.unasked = append(p.unasked, n.String())
		}
		p.isListed[inWhole[n]] = inWhole[n] != nil
	}
	j := rules.Apply(st)
	p.current = rules.Judgement{
		Findings: translateCurrent(j.Findings, inWhole), Unknowns: translateCurrent(j.Unknowns, inWhole),
	}
	j.Findings = rules.PutWorstFirst(j.Findings)
	p.symptoms = health.Symptoms(st)
	p.writes, p.master = j.Writes(st, p.symptoms), j.Master(st)
	for i := range p.symptoms {
		p.symptoms[i].Nodes = translate(p.symptoms[i].Nodes, inWhole)
	}
	return p
}

// translateCurrent returns the findings that are current, with their nodes replaced.
func translateCurrent(findings []rules.Finding, inWhole map[*state.Node]*state.Node) (current []rules.Finding) {
	for _, f := range findings {
		if !f.Tense.IsCurrent() {
			continue
		}
		f.Nodes, f.Subject = translate(f.Nodes, inWhole), inWhole[f.Subject]
		current = append(current, f)
	}
	return current
}

func translate(nodes []*state.Node, inWhole map[*state.Node]*state.Node) []*state.Node {
	nodes = lists.Map(nodes, func(n *state.Node) *state.Node { return inWhole[n] })
	return lists.Filter(nodes, func(n *state.Node) bool { return n != nil })
}

// Symptoms returns what keeps the replies from showing that all is well.
func (p *Present) Symptoms() []health.Symptom { return slices.Clone(p.symptoms) }

// Answers says whether writes work, and who the master is.
func (p *Present) Answers() (writes, master say.Text) { return p.writes, p.master }

// Unasked returns the names of the nodes that the replies list, and that haven't replied.
func (p *Present) Unasked() []string { return slices.Clone(p.unasked) }

// IsComplete reports whether every node that the replies list has replied.
func (p *Present) IsComplete() bool { return len(p.unasked) == 0 }

// Lists reports whether a node has replied, is named in a reply, or was tried.
func (p *Present) Lists(n *state.Node) bool { return p.isListed[n] }

// Misses reports whether the replies list a node, and it hasn't answered.
func (p *Present) Misses(n *state.Node) bool { return p.Lists(n) && !state.HasAsked(n) }

// QuotesOthers reports whether a finding rests on anything but the fresh replies.
func (p *Present) QuotesOthers(f rules.Finding) bool {
	return f.Entry != nil || slices.ContainsFunc(f.Evidence, func(q state.Quote) bool { return !p.files[q.File] })
}

// Confirm returns all that is wrong at present, and the rest of a judgement of all evidence. If a log knows more about
// a finding, such as its reason, the log gives the words. The tense and the effect stay those of the present.
func (p *Present) Confirm(whole rules.Judgement) (shown, rest rules.Judgement) {
	shown.Findings, rest.Findings = p.confirmEach(p.current.Findings, whole.Findings)
	shown.Unknowns, rest.Unknowns = p.confirmEach(p.current.Unknowns, whole.Unknowns)
	return shown, rest
}

func (p *Present) confirmEach(current, whole []rules.Finding) (shown, rest []rules.Finding) {
	rest = slices.Clone(whole)
	for _, f := range current {
		i := slices.IndexFunc(rest, func(o rules.Finding) bool { return o.Text == f.Text && o.Tense.IsCurrent() })
		if i < 0 {
			i = slices.IndexFunc(rest, func(o rules.Finding) bool { return o.IsSameAs(f) && o.Tense.IsCurrent() })
		}
		if i >= 0 {
			fuller := rest[i]
			rest = slices.Delete(rest, i, i+1)
			if p.QuotesOthers(fuller) {
				fuller.Tense, fuller.Effect = f.Tense, f.Effect
				f = fuller
			}
		}
		f.Nodes, f.Evidence = slices.Clone(f.Nodes), slices.Clone(f.Evidence)
		shown = append(shown, f)
	}
	return shown, rest
}
