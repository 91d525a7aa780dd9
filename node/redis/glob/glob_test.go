package glob

import (
	"strings"
	"testing"

	"redislab/node/testkit/mutate"
)

func TestMatch(t *testing.T) {
	rows := []struct {
		pattern, text string
		fold, want    bool
	}{
		{"", "", false, true}, {"", "a", false, false}, {"a", "", false, false},
		{"*", "abc", false, true}, {"*", "", false, false}, {"a*", "a", false, true}, {"*a", "bca", false, true},
		{"a*c", "abbc", false, true}, {"a*c", "abbd", false, false}, {"**a**", "xxaxx", false, true}, {"a**", "a", false, true},
		{"?", "a", false, true}, {"?", "", false, false}, {"a?c", "abc", false, true}, {"a?", "a", false, false},
		{"[abc]", "b", false, true}, {"[abc]", "d", false, false}, {"[^abc]", "d", false, true}, {"[^abc]", "a", false, false},
		{"[a-c]x", "bx", false, true}, {"[c-a]x", "bx", false, true}, {"[a-c]", "d", false, false}, {"[a-]", "-", false, false},
		{"[abc", "b", false, true}, {"[", "a", false, false}, {"[^", "a", false, true}, {"[]a]", "]a]", false, false}, {"[\\]]", "]", false, true},
		{"\\*", "*", false, true}, {"\\*", "a", false, false}, {"a\\", "a\\", false, true}, {"\\a", "a", false, true},
		{"ABC", "abc", false, false}, {"ABC", "abc", true, true}, {"[A-C]", "b", true, true}, {"[\\A]", "a", true, false}, {"a[Bx]c", "AbC", true, true},
		{"h?llo[0-9]*", "hello5 world", false, true}, {"a*b*c*d", "axxbxxcxxe", false, false}, {"*.*.*", "a.b.c", false, true},
		{"a", "ab", false, false}, {"ab", "a", false, false}, {"a[", "ab", false, false},
	}
	for _, r := range rows {
		if got := Match(r.pattern, r.text, r.fold); got != r.want {
			t.Errorf("Match(%q, %q, %v) = %v; want %v", r.pattern, r.text, r.fold, got, r.want)
		}
	}
}

// TestMatchManyStars checks that patterns with very many stars take neither exponential time nor a deep stack.
func TestMatchManyStars(t *testing.T) {
	for _, c := range []struct{ pattern, text string }{
		{strings.Repeat("a*", 50) + "b", strings.Repeat("a", 3000)},
		{strings.Repeat("*?", 5_000_000), strings.Repeat("a", 4_999_999)},
		{strings.Repeat("*a", 5_000_000) + "b", strings.Repeat("a", 5_000_001)},
	} {
		if Match(c.pattern, c.text, false) {
			t.Errorf("%.20q… matches %.20q…, want no match", c.pattern, c.text)
		}
	}
	if !Match(strings.Repeat("*?", 5_000_000), strings.Repeat("a", 5_000_000), false) {
		t.Error("as many bytes as question marks do not match")
	}
}

func FuzzMatch(f *testing.F) {
	f.Add("[a-c]*?\\x", "abc")
	f.Add("[^", "x")
	mutate.Fuzz(f, func(t *testing.T, pattern, text string) {
		if len(pattern) > 100 || len(text) > 1000 {
			return
		}
		Match(pattern, text, true)
		if !strings.ContainsAny(pattern, "*?[\\") && Match(pattern, text, false) != (pattern == text) {
			t.Fatalf("Match(%q, %q); want a match only if both are equal", pattern, text)
		}
	})
}

func BenchmarkMatch(b *testing.B) {
	long := strings.Repeat("a", 100_000)
	for _, c := range []struct{ name, pattern, text string }{
		{"prefix", "user:*", "user:1234567"}, {"other prefix", "user:*", "session:1234567"}, {"inside", "*234*", "session:1234567"},
		{"classes", "h?llo[0-9]*x", "hello5 world"}, {"many stars", strings.Repeat("*?", 100_000), long},
		{"nearly everywhere", "*" + long[:500] + "b", long}, {"nearly everywhere, with a class", "*[a]" + long[:500] + "b", long},
	} {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				Match(c.pattern, c.text, false)
			}
		})
	}
}
