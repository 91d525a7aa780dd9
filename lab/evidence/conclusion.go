package evidence

import (
	"cmp"
	"slices"
	"strings"

	"redislab/lab/internal/lists"
	"redislab/lab/verdict"
)

// report applies a table of rules, orders the findings, and gives the verdict and the summary.
func (st *state) report(table []rule) *Report {
	r := st.Report
	all := st.apply(table)
	var now judgement
	if st.present != nil {
		now = st.present.apply(table)
		all = st.addHistory(now, all)
	}
	r.Findings, r.Unknowns = all.findings, all.unknowns
	if st.isPractice {
		r.Findings, r.Unknowns = forPractice(putWorstFirst(withoutKinds(r.Findings, ofProduction))), withoutKinds(r.Unknowns, ofProduction)
	} else {
		r.Findings = putWorstFirst(r.Findings)
		st.advise(r.Findings, r.Unknowns)
	}
	if st.isFragment() {
		withoutErasing(r.Findings)
		withoutErasing(r.Unknowns)
	}
	st.noteEdits(r.Findings)
	nameSubjects(r.Findings)
	nameSubjects(r.Unknowns)
	r.Checks = st.checklist()
	open := openAmong(r.Unknowns)
	switch {
	case len(r.Findings) > 0 && r.Findings[0].Tense.IsCurrent():
		r.Verdict = verdict.Failed
	case len(open) == 0:
		r.Verdict = verdict.Passed
	}
	r.Summary = summarizer{st, r.Findings, r.Unknowns, open}.summary()
	if st.present != nil {
		r.Summary.Writes, r.Summary.Master = st.present.answers(now)
	}
	r.privateNames = func() map[string]string { return st.listPrivateNames(slices.Concat(r.Findings, r.Unknowns)) }
	return &r
}

func nameSubjects(findings []Finding) {
	for i, f := range findings {
		names := appendNew(nil, f.addr)
		for _, n := range append([]*Node{f.subject}, f.nodes...) {
			if n != nil {
				names = appendNew(names, n.String())
			}
		}
		findings[i].Nodes = names
	}
}

func openAmong(unknowns []Finding) []Finding {
	return lists.Filter(unknowns, func(f Finding) bool { return f.IsOpen })
}

// putWorstFirst puts each symptom behind its cause, and orders the causes by tense, and then by their effect on writes and data.
func putWorstFirst(findings []Finding) []Finding {
	type group struct {
		findings []Finding
		effect   effect
		rank     int // of its worst tense
	}
	groups := make([]group, len(findings))
	for i, f := range findings {
		groups[i].rank = f.Tense.rank()
	}
	for i, root := range findRoots(findings) {
		f, g := findings[i], &groups[root]
		g.effect, g.rank = g.effect|f.effect, min(g.rank, f.Tense.rank())
		if root == i {
			g.findings = slices.Insert(g.findings, 0, f)
		} else {
			f.Cause = findings[root].Kind
			g.findings = append(g.findings, f)
		}
	}
	urgency := func(g group) int {
		return slices.IndexFunc([]effect{stopsWrites, losesData, mayLoseData, failsWrites, failedWrites, risksData, 0}, func(e effect) bool { return g.effect&e == e })
	}
	slices.SortStableFunc(groups, func(x, y group) int { return cmp.Or(x.rank-y.rank, urgency(x)-urgency(y)) })
	ordered := []Finding{}
	for _, g := range groups {
		ordered = append(ordered, g.findings...)
	}
	return ordered
}

// findRoots returns for each finding the index of its first cause, which may be the finding itself. What has ended explains nothing
// that goes on, and a note explains nothing at all.
func findRoots(findings []Finding) []int {
	roots, byKind := make([]int, len(findings)), map[string][]int{}
	for i, f := range findings {
		roots[i], byKind[f.Kind] = i, append(byKind[f.Kind], i)
	}
	rootOf := func(i int) int {
		for roots[i] != i {
			i = roots[i]
		}
		return i
	}
	for _, causes := range [][]int{indexesOf(findings, false), indexesOf(findings, true)} {
		for _, c := range causes {
			cause := findings[c]
			for kind := range strings.FieldsSeq(cause.rule.explains) {
				for _, s := range byKind[kind] {
					symptom := findings[s]
					isAtSameTime := cause.Tense != Note && symptom.Tense != Note && cause.Tense.IsCurrent() == symptom.Tense.IsCurrent()
					if roots[s] == s && rootOf(c) != s && isAtSameTime && cause.isNear(symptom) {
						roots[s] = c
					}
				}
			}
		}
	}
	for i := range roots {
		roots[i] = rootOf(i)
	}
	return roots
}

// indexesOf returns the first findings of each kind that are about failovers, or the others. A failover is the last resort as a cause,
// since it is a symptom of so much.
func indexesOf(findings []Finding, areFailovers bool) (indexes []int) {
	count := map[string]int{}
	for i, f := range findings {
		if count[f.Kind]++; (f.failover > 0) == areFailovers && count[f.Kind] <= maxCandidates {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// isNear reports whether two findings may be about the same master and its replicas.
func (f Finding) isNear(o Finding) bool {
	shardOf := func(f Finding) *Node { // nil if it is unknown, or there may be several
		isOfCluster := f.isOfCluster || f.Kind == "silent-bus" || f.Kind == "new-identity"
		if len(f.nodes) == 0 || len(f.nodes) > 2 || isOfCluster || f.nodes[0].isSentinel || f.nodes[0].part != 0 && f.nodes[0].now().reply == nil {
			return nil
		}
		return cmp.Or(f.nodes[0].now().master, f.nodes[0])
	}
	x, y := shardOf(f), shardOf(o)
	sharesNode := slices.ContainsFunc(f.nodes, func(n *Node) bool { return slices.Contains(o.nodes, n) })
	return sharesNode || x == nil || y == nil || x == y || len(x.Addrs) == 0 || len(y.Addrs) == 0 || x.now().master == y
}

// withEffect returns the first finding that has one of the effects.
func withEffect(list []Finding, e effect) (Finding, bool) {
	i := slices.IndexFunc(list, func(f Finding) bool { return f.effect&e != 0 })
	if i < 0 {
		return Finding{}, false
	}
	return list[i], true
}
