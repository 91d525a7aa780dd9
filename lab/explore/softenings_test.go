package explore

import (
	"testing"

	"redislab/lab"
	"redislab/lab/internal/clients/adopt"
	"redislab/lab/internal/tests/testkit"
)

func TestCoverageNamesEachSoftening(t *testing.T) {
	var r Report
	for _, verdict := range []Verdict{Passed, Passed, Failed} {
		r.addOutcome(Job{}, Outcome{Verdict: verdict, Softenings: []lab.Softening{adopt.SlowedRedials}})
	}
	testkit.Match(t, "coverage", r.Coverage().En, "…\nSchedules with a softened fault: 2. A client redialed …")
	testkit.Equal(t, "softened dials", r.SoftenedDials, 0)
}
