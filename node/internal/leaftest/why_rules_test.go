package leaftest

import (
	"math"
	"testing"
	"time"

	"redislab/node/why"
)

func TestVoters(t *testing.T) {
	for v, want := range map[why.Voters]string{
		{}: "", {3, 2, 2}: "", {5, 0, 2}: "", {0, 2, 2}: "", {0, 0, 2}: "",
		{2, 0, 3}: why.RuleNoQuorum, {3, 1, 2}: why.RuleNotAgreed, {0, 1, 2}: why.RuleNotAgreed, {4, 2, 2}: why.RuleNoMajority, {2, 1, 0}: why.RuleNoMajority,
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
		{66 * s, 5 * s, 10 * s, 10}: why.DataTooOld, {65 * s, 5 * s, 10 * s, 10}: "",
		{66 * s, 0, 10 * s, 10}: "", {66 * s, 5 * s, 0, 10}: "", {66 * s, 5 * s, 10 * s, 0}: "", {66 * s, 5 * s, 10 * s, math.MaxInt32}: "",
	} {
		if got := r.WhyNot().Code; got != want {
			t.Errorf("%+v: %q, want %q", r, got, want)
		}
	}
}
