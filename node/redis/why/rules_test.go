package why_test

import (
	"math"
	"testing"
	"time"

	"redislab/node/redis/why"
)

func TestVoters(t *testing.T) {
	for v, want := range map[why.Voters]string{
		{}:                                "",
		{Known: 3, Reached: 2, Quorum: 2}: "",
		{Known: 5, Reached: 0, Quorum: 2}: "",
		{Known: 0, Reached: 2, Quorum: 2}: "",
		{Known: 0, Reached: 0, Quorum: 2}: "",
		{Known: 2, Reached: 0, Quorum: 3}: why.RuleNoQuorum,
		{Known: 3, Reached: 1, Quorum: 2}: why.RuleNotAgreed,
		{Known: 0, Reached: 1, Quorum: 2}: why.RuleNotAgreed,
		{Known: 4, Reached: 2, Quorum: 2}: why.RuleNoMajority,
		{Known: 2, Reached: 1, Quorum: 0}: why.RuleNoMajority,
	} {
		if got := v.Blocker(); got != want {
			t.Errorf("%+v: %q, want %q", v, got, want)
		}
	}
}

func TestUnknownIsNoReason(t *testing.T) {
	if p := (why.Replica{LinkDown: time.Hour, PingAge: time.Hour, InfoAge: time.Hour}).WhyNot(0, 0); p.Code != "" {
		t.Errorf("without limits: %v, want no reason", p)
	}
}

func TestDataAge(t *testing.T) {
	const s = time.Second
	for r, want := range map[why.ClusterReplica]why.Code{
		{LinkDown: 66 * s, NodeTimeout: 5 * s, PingPeriod: 10 * s, ValidityFactor: 10}:            why.DataTooOld,
		{LinkDown: -s, ValidityFactor: 10}:                                                        why.NeverSynced,
		{LinkDown: -s, ValidityFactor: 0}:                                                         "",
		{LinkDown: 65 * s, NodeTimeout: 5 * s, PingPeriod: 10 * s, ValidityFactor: 10}:            "",
		{LinkDown: 66 * s, NodeTimeout: 0, PingPeriod: 10 * s, ValidityFactor: 10}:                "",
		{LinkDown: 66 * s, NodeTimeout: 5 * s, PingPeriod: 0, ValidityFactor: 10}:                 "",
		{LinkDown: 66 * s, NodeTimeout: 5 * s, PingPeriod: 10 * s, ValidityFactor: 0}:             "",
		{LinkDown: 66 * s, NodeTimeout: 5 * s, PingPeriod: 10 * s, ValidityFactor: math.MaxInt32}: "",
	} {
		if got := r.WhyNot().Code; got != want {
			t.Errorf("%+v: %q, want %q", r, got, want)
		}
	}
}
