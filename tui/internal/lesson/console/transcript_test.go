package console

import (
	"slices"
	"strings"
	"testing"
)

func TestRepliesInATranscriptAreNotRun(t *testing.T) {
	for pasted, want := range map[string]string{
		"redis> set a 1|OK|redis> get a|\"1\"":     "redis> set a 1|redis> get a|",
		"redis> info|# Server|$ ls|x|redis> get a": "redis> info|$ ls|redis> get a",
		"set a 1|get a":                    "set a 1|get a",
		`redis> set a \|1|OK|redis> get a`: "redis> set a 1|redis> get a",
	} {
		m, _ := heldModel().paste(strings.ReplaceAll(pasted, "|", "\n"))
		if got := strings.Join(append(slices.Clone(m.Waiting()), m.Line()), "|"); got != want {
			t.Errorf("pasting %q enters %q, want %q", pasted, got, want)
		}
	}
}
