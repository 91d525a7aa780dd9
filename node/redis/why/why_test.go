package why_test

import (
	"strings"
	"testing"
	"time"

	"redislab/node/base/bilingual"
	"redislab/node/redis/why"
)

func TestReplicaWhyNot(t *testing.T) {
	const s = time.Second
	for r, want := range map[why.Replica]string{
		{SDown: true, SDownFor: s}:         "it has been s_down for 1.0s",
		{SDown: true, ODown: true}:         "it is s_down",
		{ODown: true, Disconnected: true}:  "it is o_down",
		{Disconnected: true, NoInfo: true}: "it is disconnected",
		{PingAge: 2 * s, PingLimit: s}:     "its last PING reply is 2.0s old (limit 1.0s)",
		{PingAge: s, PingLimit: s}:         "",
		{PriorityZero: true, NoInfo: true}: "its priority is 0",
		{NoInfo: true}:                     "it has not answered INFO yet",
		{InfoAge: 2 * s, InfoLimit: s}:     "its last INFO is 2.0s old (limit 1.0s)",
		{InfoAge: s, InfoLimit: s}:         "",
		{LinkDown: 13 * s}:                 "its link to the master has been down for 13.0s (limit 12.0s)",
		{LinkDown: 12 * s}:                 "",
	} {
		got := r.WhyNot(s, 2*s).String()
		if got != want {
			t.Errorf("WhyNot of %+v = %q, want %q", r, got, want)
		}
	}
}

func TestRenamedReason(t *testing.T) {
	parts := []why.Phrase{why.Say(why.NoReplica), {Of: "x", Code: why.PriorityZero}, why.Say(why.PeerSilent, "y")}
	for count, want := range map[int]bilingual.Text{
		0: {},
		1: {En: "no replica can be promoted", Zh: "没有可以提升的从节点"},
		3: {
			En: "no replica can be promoted: X: its priority is 0; Y has not answered",
			Zh: "没有可以提升的从节点：X：优先级为 0；Y 没有回复",
		},
	} {
		got := why.Reason{Parts: parts[:count]}.Rename(strings.ToUpper).Text()
		if got != want {
			t.Errorf("Text of %d parts = %#v, want %#v", count, got, want)
		}
	}
}

func TestDecisive(t *testing.T) {
	for want, rules := range map[string][]string{
		"":                 nil,
		why.RuleNoMajority: {why.RuleCooldown, why.RuleNoMajority, why.RuleNoReplica},
		why.RuleNotDown:    {why.RuleNotDown, why.RuleNoQuorum},
		why.RuleElection:   {why.RuleElection, why.RuleCooldown},
	} {
		var reasons []why.Reason
		for _, rule := range rules {
			reasons = append(reasons, why.Reason{Rule: rule})
		}
		if got := why.Decisive(reasons).Rule; got != want {
			t.Errorf("Decisive(%v) = %q, want %q", rules, got, want)
		}
	}
}
