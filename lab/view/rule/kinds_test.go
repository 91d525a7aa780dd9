package rule

import (
	"testing"
	"time"

	"redislab/lab/internal/tests/testkit"
)

func mustParse(t *testing.T, text string) Rule {
	t.Helper()
	r, err := ParseRule(text)
	testkit.Must(t, err)
	return r
}

func TestSizesAndTheirCombinedEffect(t *testing.T) {
	var rules []Rule
	for _, c := range []struct{ text, size string }{
		{"delay a b 1m", "1m"}, {"delay a * 1s", "1s"}, {"drop a b 0.5", "50%"}, {"drop b a 0.5", "50%"},
		{"bandwidth a b 1k", "1k/s"}, {"bandwidth a b 1mb", "1mb/s"}, {"cut-one-way b a", ""},
	} {
		r := mustParse(t, c.text)
		testkit.Equal(t, c.text+": Size", r.Size(), c.size)
		rules = append(rules, r)
	}
	testkit.Equal(t, "a to b", EffectOf(rules, "a", "b", Bus), Effect{Delay: time.Minute, Drop: 0.75, Bandwidth: 1000})
	testkit.Equal(t, "b to a is cut", EffectOf(rules, "b", "a", Bus).Cut, true)
	testkit.Equal(t, "b to c is healthy", EffectOf(rules, "b", "c", Bus).IsZero(), true)
	testkit.Match(t, "Usage", Usage(), "[cut NODE NODE [CLASS] …delay-one-way FROM TO DURATION [CLASS]…")
}

func TestReplaces(t *testing.T) {
	for text, want := range map[string]bool{
		"delay a b 2s": true, "delay b a 2s": true,
		"delay a c 2s": false, "delay a b 2s bus": false, "delay-one-way a b 2s": false, "cut a b": false,
	} {
		testkit.Equal(t, text, mustParse(t, text).Replaces(mustParse(t, "delay a b 1s")), want)
	}
}
