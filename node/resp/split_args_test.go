package resp

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestSplitArgs(t *testing.T) {
	for _, c := range []struct {
		line string
		want []string
		ok   bool
	}{
		{"", nil, true},
		{"  \t ", nil, true},
		{"port 7000", []string{"port", "7000"}, true},
		{` a "b c"  'd e' ""`, []string{"a", "b c", "d e", ""}, true},
		{`"\x41\n\r\t\b\a\"\\\q\xZZ"`, []string{"A\n\r\t\b\a\"\\qxZZ"}, true},
		{`'it\'s \n'`, []string{`it's \n`}, true},
		{`ab"c d"`, []string{"abc d"}, true},
		{`"a"b`, nil, false},
		{`"a`, nil, false},
		{`'a`, nil, false},
		{`"a\`, nil, false},
		{`"a\"`, nil, false},
		{"a\vb c", []string{"a\vb", "c"}, true},
		{"a b\x00c", []string{"a", "b"}, true},
	} {
		got, ok := SplitArgs(c.line)
		if ok != c.ok || !cmp.Equal(got, c.want) {
			t.Errorf("SplitArgs(%q) = %q, %v; want %q, %v", c.line, got, ok, c.want, c.ok)
		}
	}
}

func TestQuoteIsReadBack(t *testing.T) {
	var all strings.Builder
	for i := range 256 {
		all.WriteByte(byte(i))
	}
	if got := Quote("a\"b\\c\n\x01é"); got != `"a\"b\\c\n\x01\xc3\xa9"` {
		t.Errorf("got %q, want %q", got, `"a\"b\\c\n\x01\xc3\xa9"`)
	}
	if got := Word("plain#\\é"); got != "plain#\\é" {
		t.Errorf("got %q, want %q", got, "plain#\\é")
	}
	for _, s := range []string{"", "plain", `"`, `\`, "it's", "a\vb", "a\x00b", all.String()} {
		got, ok := SplitArgs(Quote(s))
		if !ok || len(got) != 1 || got[0] != s {
			t.Errorf("Quote(%q) = %s is read as %q, %v; want the original word", s, Quote(s), got, ok)
		}
		if got, ok := SplitArgs(Word(s)); !ok || len(got) != 1 || got[0] != s {
			t.Errorf("Word(%q) = %s is read as %q, %v; want the original word", s, Word(s), got, ok)
		}
	}
}
