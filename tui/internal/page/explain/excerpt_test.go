package explain_test

import (
	"strings"
	"testing"

	"redislab/lab/say"
)

func TestExcerptSaysEachThingOnce(t *testing.T) {
	page := reportPageOf(t, say.En, "READONLY You can't write against a read only replica.\n")
	page.IsBrief = true
	text, html := renderReport(t, page)
	checkMatch(t, text+html, `Writes:|Master:|Data:`, false)
	for _, part := range []string{"READONLY You", "writes to a replica", "Common causes", "PORT ROLE", "Verdict:"} {
		if got := strings.Count(text, part); got != 1 {
			t.Errorf("%q appears %d times, want once in:\n%s", part, got, text)
		}
	}
}

func TestExcerptInventsNoNodeAndNoSymptom(t *testing.T) {
	text, _ := renderReport(t, reportPageOf(t, say.En,
		"1:C 03 Mar 2026 10:00:01.000 # Fatal error, can't open config file 'x'\n"+
			"\n$ redis-server a.conf x\n\n*** FATAL CONFIG FILE ERROR ***\n"))
	checkMatch(t, text, `Also: \[bad-config\] Redis`, true)
	checkMatch(t, text, `Symptom|#2 couldn't`, false)
}
