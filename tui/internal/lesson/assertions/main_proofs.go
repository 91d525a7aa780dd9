package assertions

import (
	"slices"
	"strings"

	"redislab/exercises/kit"
)

// mainProofsOf returns the proofs that stand with a check's sentence: one for each clause that has calls.
func mainProofsOf(r kit.Result, lang kit.Lang) (proofs []Proof) {
	for i, clause := range clausesOf(r) {
		p := mainProofOf(clause, lang)
		repeatsSeen := p.Parts[0].Text == "" && len(clause.Trace.Citations) == 0 // that is about the whole sentence
		if i == 0 || !repeatsSeen {
			proofs = addPart(proofs, p)
		}
	}
	return mergeNodes(proofs)
}

// clausesOf splits a result by the clauses of its sentence. It returns at least one.
func clausesOf(r kit.Result) (clauses []kit.Result) {
	var numbers []int
	for _, c := range r.Trace.Calls {
		numbers = append(numbers, c.Clause)
	}
	for _, c := range r.Trace.Citations {
		numbers = append(numbers, c.Clause)
	}
	slices.Sort(numbers)
	numbers = slices.Compact(numbers)
	if len(numbers) < 2 {
		return []kit.Result{r}
	}
	for _, n := range numbers {
		clause, trace := r, r.Trace
		trace.Calls = slices.DeleteFunc(slices.Clone(trace.Calls), func(c kit.Call) bool { return c.Clause != n })
		trace.Citations = slices.DeleteFunc(slices.Clone(trace.Citations), func(c kit.Citation) bool { return c.Clause != n })
		clause.Trace = trace
		clauses = append(clauses, clause)
	}
	return clauses
}

// mainProofOf returns the first call that a check cites, or else its last call. Earlier calls may be part of a search,
// and contradict the sentence on their own.
func mainProofOf(r kit.Result, lang kit.Lang) Proof {
	proofs := ProofsOf(r, lang)
	for _, c := range r.Trace.Citations {
		i := slices.IndexFunc(proofs, proofOf(c, r, lang).isPartOf)
		if i >= 0 && !c.Before {
			return proofs[i]
		}
	}
	for _, p := range slices.Backward(proofs) {
		if p.Call != "" {
			return p
		}
	}
	return proofs[0]
}

// isPartOf reports whether another proof has the call and the only part of p.
func (p Proof) isPartOf(o Proof) bool {
	isCited := func(part Part) bool {
		return part.Text == p.Parts[0].Text && strings.Contains(part.Note, p.Parts[0].Note)
	}
	return o.Call == p.Call && slices.ContainsFunc(o.Parts, isCited)
}
