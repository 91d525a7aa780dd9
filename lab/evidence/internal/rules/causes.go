package rules

import (
	"cmp"
	"slices"

	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
)

// PutWorstFirst puts each symptom behind its cause, and orders the causes by tense, and then by their effect on writes
// and data.
func PutWorstFirst(findings []Finding) []Finding {
	type group struct {
		findings []Finding
		effect   Effect
		rank     int // of its worst tense
	}
	groups := make([]group, len(findings))
	for i, f := range findings {
		groups[i].rank = f.Tense.rank()
	}
	for i, root := range findRoots(findings) {
		f, g := findings[i], &groups[root]
		g.effect, g.rank = g.effect|f.Effect, min(g.rank, f.Tense.rank())
		if root == i {
			g.findings = slices.Insert(g.findings, 0, f)
		} else {
			f.Cause = findings[root].Kind
			g.findings = append(g.findings, f)
		}
	}
	urgency := func(g group) int {
		return slices.IndexFunc([]Effect{StopsWrites, LosesData, MayLoseData, FailsWrites, FailedWrites, RisksData, 0},
			func(e Effect) bool { return g.effect&e == e })
	}
	slices.SortStableFunc(groups, func(x, y group) int { return cmp.Or(x.rank-y.rank, urgency(x)-urgency(y)) })
	ordered := []Finding{}
	for _, g := range groups {
		ordered = append(ordered, g.findings...)
	}
	return ordered
}

// findRoots returns for each finding the index of its first cause, which may be the finding itself. What has ended
// explains nothing that goes on, and a note explains nothing at all.
func findRoots(findings []Finding) []int {
	roots, byKind := make([]int, len(findings)), map[kinds.Kind][]int{}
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
			for _, kind := range cause.rule.explains {
				for _, s := range byKind[kind] {
					symptom := findings[s]
					isAtSameTime := cause.Tense != Note && symptom.Tense != Note &&
						cause.Tense.IsCurrent() == symptom.Tense.IsCurrent()
					if roots[s] == s && rootOf(c) != s && isAtSameTime && cause.mayCause(symptom) {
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

// maxCauses bounds the work on many findings of one kind.
const maxCauses = 50

// indexesOf returns the first findings of each kind that are about failovers, or the others. A failover is the last
// resort as a cause, since it is a symptom of so much.
func indexesOf(findings []Finding, areFailovers bool) (indexes []int) {
	count := map[kinds.Kind]int{}
	for i, f := range findings {
		if count[f.Kind]++; (f.Failover > 0) == areFailovers && count[f.Kind] <= maxCauses {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// mayCause reports whether a finding can explain one whose kind its rule lists. No password makes a dial fail.
func (f Finding) mayCause(o Finding) bool {
	if f.Kind == kinds.NodeDown && o.Kind == kinds.LinkDown { // only in a chain: an old master must not simply return
		return len(o.Nodes) > 1 && slices.Contains(f.Nodes, o.Nodes[1]) && o.Nodes[1].Role == view.Replica
	}
	if f.Kind == kinds.UsersDiffer && o.Kind == kinds.LinkDown && o.Repair.Problem != kinds.ReplicaAuth {
		return false // the login may have been any client's
	}
	isFailedDial := o.advice != nil && (*o.advice == linkRefusedAdvice || *o.advice == linkUnreachableAdvice)
	return f.isNear(o) && (f.Kind != kinds.ReplicaAuth || !isFailedDial)
}

// isNear reports whether two findings may be about the same master and its replicas.
func (f Finding) isNear(o Finding) bool {
	shardOf := func(f Finding) *state.Node { // nil if it is unknown, or there may be several
		isOfCluster := f.isOfCluster || f.Kind == kinds.SilentBus || f.Kind == kinds.NewIdentity
		if len(f.Nodes) == 0 || len(f.Nodes) > 2 || isOfCluster || f.Nodes[0].IsSentinel ||
			f.Nodes[0].Part != 0 && f.Nodes[0].Now().Reply == nil {
			return nil
		}
		return cmp.Or(f.Nodes[0].Now().Master, f.Nodes[0])
	}
	x, y := shardOf(f), shardOf(o)
	sharesNode := slices.ContainsFunc(f.Nodes, func(n *state.Node) bool { return slices.Contains(o.Nodes, n) })
	return sharesNode || x == nil || y == nil || x == y || len(x.Addrs) == 0 || len(y.Addrs) == 0 || x.Now().Master == y
}
