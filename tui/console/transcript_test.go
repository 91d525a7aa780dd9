package console

import (
	"strings"
	"testing"
)

func TestRepliesInATranscriptAreNotRun(t *testing.T) {
	for pasted, want := range map[string]string{
		"redis> set a 1|OK|redis> get a|\"1\"":     "redis> set a 1|redis> get a|",
		"redis> info|# Server|$ ls|x|redis> get a": "redis> info|$ ls|redis> get a",
		"set a 1|get a": "set a 1|get a",
	} {
		if got := strings.Join(withoutReplies(strings.Split(pasted, "|")), "|"); got != want {
			t.Errorf("withoutReplies(%q) = %q, want %q", pasted, got, want)
		}
	}
}
