package netfault

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestApplyReplacesAndHealLinkPicks(t *testing.T) {
	f := New(nil, 1)
	applyRules(t, f, "delay a b 1s", "delay b a 2s", "cut a c", "cut-one-way a b", "delay a b 3s bus")
	var got []string
	for _, r := range f.Rules() {
		got = append(got, r.String())
	}
	want := []string{"delay b a 2s", "cut a c", "cut-one-way a b", "delay a b 3s bus"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	f.HealLink("b", "a")
	if rules := f.Rules(); len(rules) != 1 || rules[0].String() != "cut a c" {
		t.Errorf("after healing a b: %v; want len(rules) = 1, rules[0].String = %q", rules, "cut a c")
	}
}
