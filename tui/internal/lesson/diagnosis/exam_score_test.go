package diagnosis_test

import (
	"fmt"
	"maps"
	"slices"

	"redislab/lab/evidence/kinds"
)

// rejection is a reason to fail the exam.
type rejection string

// One of these is enough.
const (
	falseFinding rejection = "FALSE"
	falseCost    rejection = "FALSE COST"
	noStep       rejection = "NO STEP"
	harm         rejection = "HARM"
)

// These are shares that fall below passingPercent.
const (
	fewJudged    rejection = "too few findings are judged"
	fewCures     rejection = "too few repairs cure"
	fewExplained rejection = "too few outages have a finding"
	fewRepairs   rejection = "too few lasting outages have a repair"
)

const passingPercent = 95

// score counts the results of the exam.
type score struct {
	findings int
	rejected map[rejection]int
	unjudged map[kinds.Kind]int

	repairs, cures   int
	tabCures         int // harmless cures on tab
	needlessWarnings int // repairs that state a cost, and lose nothing

	outages, outagesWithName          int
	lastingOutages, lastingWithRepair int
}

func newScore() *score {
	return &score{rejected: map[rejection]int{}, unjudged: map[kinds.Kind]int{}}
}

func (s *score) String() string {
	return fmt.Sprintf("%d findings: %d false, %d without a next step, unjudged %v; %d repairs: %d cure, %d do "+
		"unannounced harm, %d harmless cures on tab, %d needless warnings; %d outages: %d have a finding; "+
		"%d lasting ones: %d have a repair", s.findings, s.rejected[falseFinding]+s.rejected[falseCost],
		s.rejected[noStep], s.unjudged, s.repairs, s.cures, s.rejected[harm], s.tabCures, s.needlessWarnings, s.outages,
		s.outagesWithName, s.lastingOutages, s.lastingWithRepair)
}

// failures returns nothing if the score passes.
func (s *score) failures() []rejection {
	reasons := slices.Collect(maps.Keys(s.rejected))
	judged := s.findings
	for _, count := range s.unjudged {
		judged -= count
	}
	for why, share := range map[rejection]struct{ some, all int }{
		fewJudged:    {judged, s.findings},
		fewCures:     {s.cures, s.repairs},
		fewExplained: {s.outagesWithName, s.outages},
		fewRepairs:   {s.lastingWithRepair, s.lastingOutages},
	} {
		if 100*share.some < passingPercent*share.all {
			reasons = append(reasons, why)
		}
	}
	slices.Sort(reasons)
	return reasons
}
