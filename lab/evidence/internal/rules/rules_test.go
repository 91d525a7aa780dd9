package rules

import (
	"regexp"
	"slices"
	"testing"

	"redislab/lab/evidence/internal/clienterror"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/kinds"
)

func TestEveryRuleIsWhole(t *testing.T) {
	isFound := map[kinds.Kind]bool{}
	for _, r := range rules {
		isFound[r.kind] = true
	}
	for _, r := range rules {
		if r.test == nil || r.words.En == "" || r.words.Zh == "" || r.advice.text.En == "" || r.advice.text.Zh == "" ||
			r.tense == "" && r.standing != gap {
			t.Errorf("a rule for %s lacks its test, its tense, or words or advice in some language", r.kind)
		}
		for _, kind := range r.explains {
			if !isFound[kind] {
				t.Errorf("%s explains %s, which no rule finds", r.kind, kind)
			}
		}
	}
	for _, kind := range clienterror.Kinds() {
		isOfKind := func(r rule) bool {
			_, isOfErrors := r.test.(inErrors)
			return isOfErrors && r.kind == kind
		}
		if !slices.ContainsFunc(rules, isOfKind) {
			t.Errorf("no rule reports the client error %s", kind)
		}
	}
}

func TestAdviceThatChangesAServerStatesItsRisk(t *testing.T) {
	changesServer := regexp.MustCompile("(?i)(^|[.,] |and |then )(re)?start( it| th(e|at) (node|master)| what|\\.)|" +
		"send [^.]*`REPLICAOF|CLUSTER RESET|files away")
	for _, r := range rules {
		if changesServer.MatchString(r.advice.text.En) && r.advice.risk == runbook.NoRisk {
			t.Errorf("the advice for %s has no risk: %s", r.kind, r.advice.text.En)
		}
	}
	for kind, cure := range practiceCures {
		if changesServer.MatchString(cure.En) && practiceRisks[kind] == runbook.NoRisk {
			t.Errorf("the short cure for %s has no risk: %s", kind, cure.En)
		}
	}
}
