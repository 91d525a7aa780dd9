package explore_test

import (
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/node/testkit/testset"
)

// REDISLAB_SEED and REDISLAB_SCHEDULES make a longer trial of these tests: see make explore.

type service struct {
	name         string
	run          func(t *testing.T, l *lab.Lab, corrected bool)
	wantInReport string // what the report must say about the flaw
}

func services() []service {
	all := []service{
		{"counter", counterService, "idempotency key"},
		{"invoices", invoiceService, "fencing token"},
		{"queue", jobQueue, "Keep a job in Redis until it is done"},
		{"profile", profileService, "WAIT"}, // it fails by a late replica or by a failover: TestCausesAndAdviceFitTheFailure has both
		{"prices", priceCacheService, "Send WAIT"},
		{"sessions", sessionService, "Send WAIT"},
	}
	if !testset.Full() {
		return all[1:2] // it has several goroutines
	}
	return all
}

func TestFlawsAreFound(t *testing.T) {
	for _, s := range testset.Variants(1, services()) {
		t.Run(s.name, func(t *testing.T) {
			r := inproc.Search(t, sentinelTopology(), func(t *testing.T, l *lab.Lab) { s.run(t, l, false) }, explore.Seed(1), explore.Schedules(2000))
			f := r.Failure
			if f == nil {
				t.Fatalf("nothing found in %s, want a failure", r.Summary())
			}
			text := f.In(say.En)
			t.Logf("%s\n%s", r.Summary(), text)
			if steps := len(f.Scenario.Lines); steps == 0 || steps > 5 || f.Repeated != 20 || !f.Exact || !strings.Contains(text, s.wantInReport) {
				t.Errorf("want one to five steps, 20 replays that fail, and %q", s.wantInReport)
			}
		})
	}
}

func TestCorrectedServicesSurvive(t *testing.T) {
	for _, s := range testset.Variants(1, services()) {
		t.Run(s.name, func(t *testing.T) {
			inproc.Explore(t, sentinelTopology(), func(t *testing.T, l *lab.Lab) { s.run(t, l, true) }, explore.Seed(1), explore.Schedules(testset.Count(5, 20)))
		})
	}
}
