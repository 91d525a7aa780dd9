package confline_test

import (
	"slices"
	"strings"
	"testing"

	"redislab/node/redis/confline"
)

func TestParse(t *testing.T) {
	for _, c := range []struct {
		text, want string
		quotes     confline.Quotes
	}{
		{text: " # it's a comment"},
		{text: "\tPORT\t1\r", want: "port|1"},
		{text: `"p\x6Frt" '1'`, want: "port|1"},
		{text: `'SENTINEL' "Monitor" Shop`, want: "sentinel|monitor|Shop"},
		{text: `slaveof "a 1"`, want: "slaveof|a|1"},
		{text: `save ""`, want: "save|"},
		{text: `requirepass 'a \' #b'`, want: "requirepass|a ' #b"},
		{text: `"#" 1`, want: "#|1"},
		{text: "\ufeffport\u00a01", want: "\ufeffport\u00a01"},
		{`dir "a b"c`, "dir|a bc", confline.Joined},
		{`"requirepass" "a`, "requirepass|a", confline.Unbalanced},
	} {
		for _, text := range []string{c.text, confline.Parse(c.text).String()} {
			line := confline.Parse(text)
			got := strings.TrimSuffix(strings.Join(line.Fields(), "|"), "|") // a lone quote is an empty word
			if got != strings.TrimSuffix(c.want, "|") || line.Quotes != c.quotes {
				t.Errorf("%q: got %q with quotes %d, want %q with %d", text, got, line.Quotes, c.want, c.quotes)
			}
		}
	}
}

func TestAllAndHasPrefix(t *testing.T) {
	var got []int
	for line := range confline.All("# sentinel monitor m\r\n\nSentinel MONITOR 'm' a\nsentinel monitor m2\nsentinel") {
		if line.HasPrefix("sentinel monitor m") || line.HasPrefix("") {
			got = append(got, line.Num)
		}
	}
	if !slices.Equal(got, []int{3}) {
		t.Errorf("got lines %v, want [3]", got)
	}
}
