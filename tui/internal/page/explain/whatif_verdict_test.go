package explain_test

import (
	"strings"
	"testing"
	"time"

	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/twin"
	"redislab/lab/verdict"
	"redislab/lab/view"
	"redislab/tui/internal/page/explain"
	"redislab/tui/internal/testkit/golden"
)

func TestWhatIfVerdictSaysWhatItRestsOn(t *testing.T) {
	back := twin.Outcome{IsBack: true}
	worst := twin.WorstCase{Setting: "save 900 1", Window: 902 * time.Second, Writes: 18040, OfSnapshots: true}
	restarted := twin.Outcome{IsBack: true, Lost: 100, WorstCase: &worst}
	for want, r := range map[string]twin.Report{
		"`save 900 1`, that loses the writes of up to 15 min|only one sentinel": {Verdict: verdict.Passed, Failures: []twin.Failure{{Outcome: restarted, Verdict: verdict.Passed}}},
		"CAN'T START: s1.|- a bad line": {Verdict: verdict.Failed, Failures: []twin.Failure{{Outcome: back, Verdict: verdict.Passed}},
			Flaws: []twin.Flaw{{Text: evidence.Text{En: "a bad line"}, CannotStart: []string{"s1"}}}},
		"only if your DNS is fast|fast DNS: no outage, none lost; slow DNS: writes don't": {Verdict: verdict.Failed,
			Failures: []twin.Failure{{Verdict: verdict.Failed, FastDNS: &back, SlowDNS: &twin.Outcome{}}}},
		"if the containers can start|doesn't cover these|- `a`, `b`. why": {Verdict: verdict.Passed,
			Unmodelled: []twin.Unmodelled{{Key: "a", Why: evidence.Text{En: "why"}}, {Key: "b", Why: evidence.Text{En: "why"}}},
			Failures:   []twin.Failure{{Outcome: back, Verdict: verdict.Passed}}},
		"Can't tell for 1 of 2|`stop_signal`": {Unmodelled: []twin.Unmodelled{{Key: "stop_signal"}},
			Failures: []twin.Failure{{Outcome: back, Unmodelled: []string{"stop_signal"}}, {Outcome: back, Verdict: verdict.Passed}}},
	} {
		r.Twin = &twin.Twin{Nodes: []*twin.Node{{Role: view.SentinelRole}}}
		var text strings.Builder
		if err := (explain.WhatIf{Report: &r, Lang: say.En, Width: 1000}).WriteText(&text, golden.PlainTheme()); err != nil {
			t.Fatal(err)
		}
		got, _, _ := strings.Cut(text.String(), "\n── ") // the first section
		for part := range strings.SplitSeq(want, "|") {
			if !strings.Contains(got, part) || strings.Contains(got, "come back after each") != (r.Verdict == verdict.Passed) {
				t.Errorf("got\n%swant %q, and an all-clear only for a pass", got, part)
			}
		}
	}
}
