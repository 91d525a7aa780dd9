package report

import (
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
)

// noteWipes must precede all advice. After a suspected wipe, the files of an empty node may be the last copy.
func (v *adviser) noteWipes(all rules.Judgement) {
	if v.base.Managed != "" { // its users can't reach the files
		return
	}
	for _, f := range slices.Concat(all.Findings, all.Unknowns) {
		if !f.IsWipe() || len(f.Nodes) == 0 {
			continue
		}
		for _, n := range append([]*runbook.Node{v.nodes[f.Nodes[0]]}, v.shards[f.Nodes[0]].Servers...) {
			n.MayBeWiped = true
			v.wiped = lists.AppendNew(v.wiped, n)
		}
	}
}

// copyFirst has all current advice begin with a copy of the files, if a wipe is suspected. Nearly any change can lead
// to a save or a restart.
func (v *adviser) copyFirst(findings []rules.Finding) {
	for i := range findings {
		f := &findings[i]
		if len(v.wiped) == 0 || !f.Tense.IsCurrent() {
			continue
		}
		f.Fix = sentence.Join(runbook.CopyWarning(), f.Fix)
		if len(f.Steps) > 1 || runbook.Erases(f.Steps) {
			f.Steps = runbook.CopyFirst(v.wiped, f.Steps)
		}
	}
}
