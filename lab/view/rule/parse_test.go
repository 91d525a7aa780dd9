package rule

import (
	"strings"
	"testing"

	"redislab/node/testkit/mutate"
)

func TestParseRuleAndString(t *testing.T) {
	for _, text := range []string{
		"cut m r",
		"cut-one-way m r replication",
		"cut m * bus",
		"cut m client",
		"delay m r 200ms",
		"delay-one-way m client-east 1.5s client",
		"drop m r 0.25",
		"drop-one-way m r 1 sentinel",
	} {
		r, err := ParseRule(text)
		if err != nil {
			t.Errorf("%q: %v", text, err)
			continue
		}
		if got := r.String(); got != text {
			t.Errorf("%q comes back as %q, want %v", text, got, text)
		}
	}
}

func TestParseRuleErrors(t *testing.T) {
	for text, want := range map[string]string{
		"":                  "write for example",
		"break m r":         "use one of [cut delay drop",
		"cut m":             "two ends",
		"cut m m":           "named twice",
		"cut m r fast":      "unknown class",
		"cut m r bus bus":   "two ends",
		"delay m r":         "duration",
		"delay m r fast":    "duration like 200ms",
		"delay m r -1s":     "more than 0",
		"delay m r 2h":      "at most 1h",
		"drop m r 2":        "at most 1",
		"drop m r NaN":      "at most 1",
		"drop m r often":    "probability like 0.1",
		"cut-other-way m r": "unknown fault",
	} {
		if _, err := ParseRule(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want one with %q", text, err, want)
		}
	}
}

func TestTouches(t *testing.T) {
	for _, c := range []struct {
		rule, from, to string
		class          Class
		want           bool
	}{
		{"cut a b", "a", "b", Replication, true},
		{"cut a b", "b", "a", Client, true},
		{"cut a b", "a", "c", Replication, false},
		{"cut-one-way a b", "a", "b", Replication, true},
		{"cut-one-way a b", "b", "a", Replication, false},
		{"cut a b bus", "a", "b", Replication, false},
		{"cut a *", "c", "a", Replication, true},
		{"cut a *", "client", "a", Client, false},
		{"cut a client", "a", "client-east", Client, true},
		{"cut a client-east", "a", "client", Client, false},
		{"cut * *", "x", "y", Bus, true},
	} {
		r, err := ParseRule(c.rule)
		if err != nil {
			t.Fatal(err)
		}
		if got := r.Touches(c.from, c.to, c.class); got != c.want {
			t.Errorf("%q on %s→%s %s: %t, want %v", c.rule, c.from, c.to, c.class, got, c.want)
		}
	}
}

func FuzzParseRule(f *testing.F) {
	for _, s := range []string{
		"cut a b", "cut-one-way a b bus", "delay a b 200ms", "drop a b 0.1 client", "delay a b 1e3s", "drop a b 0x1p-2", "cut \xff b", "cut * *", "-one-way a b",
	} {
		f.Add(s)
	}
	mutate.Fuzz(f, func(t *testing.T, text string) {
		r, err := ParseRule(text)
		if err != nil {
			return
		}
		if again, err := ParseRule(r.String()); err != nil || again != r {
			t.Fatalf("%q: %q is read as %+v, %v; want %+v", text, r, again, err, r)
		}
	})
}
