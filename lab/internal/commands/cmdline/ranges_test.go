package cmdline_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/lab/internal/commands/cmdline"
)

func TestRangesAndLists(t *testing.T) {
	for line, want := range map[string]string{
		"cat a{1..3}b '{1..2}'":             "[cat a1b a2b a3b '{1..2}']",
		"for i in 1 {4..5}; do ls $i; done": "[ls 1 ls 4 ls 5]",
	} {
		if calls, err := cmdline.Parse(line); err != nil || fmt.Sprint(calls) != want {
			t.Errorf("Parse(%q) = %v, %v; want %s", line, calls, err, want)
		}
	}
	if calls, err := cmdline.Parse("redis-cli cluster addslots {0..16383}"); err != nil || len(calls[0].Args) != 2+16384 {
		t.Errorf("all slots: %v, want a word for each", err)
	}
	for _, line := range []string{
		"cat {0..16384}", "cat {1..9000} {1..9000}", "for i in 1 2; do cat {1..9000}; done", "cat {2..1}",
		"cat {1..9000}" + strings.Repeat("x", 200), "for i in {1..101}; do ls; done", "for i in $(seq 3); do ls; done",
	} {
		if _, err := cmdline.Parse(line); err == nil {
			t.Errorf("Parse(%q) succeeded, want an error", line)
		}
	}
}
