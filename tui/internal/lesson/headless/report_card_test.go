package headless_test

import (
	"strings"
	"testing"
	"time"

	"redislab/lab/explore"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/tui/internal/lesson/headless"
)

func TestReportCardSaysEachThingOnce(t *testing.T) {
	texts := func(text string) []say.Text { return []say.Text{{En: text}} }
	stuck := func(name, activity, fact string) explore.DrillRow {
		return explore.DrillRow{Name: name, Verdict: verdict.Failed, RedisBack: time.Second, ProgramBack: -1, Plays: 3, FailedPlays: 1,
			Codes: []string{"stopped"}, Stuck: texts(activity), Facts: texts(fact), Advice: texts("Reconnect.")}
	}
	rows := []explore.DrillRow{
		{Name: "control", Verdict: verdict.Passed, RedisBack: 130 * time.Second, ProgramBack: 130 * time.Second, Watched: texts("RPOP `jobs`")},
		stuck("restart", "RPOP `jobs`", "It ended at +1 s."), stuck("kill", "RPOP `jobs`", "It ended at +2 s."), stuck("kill-2", "RPOP `mail`", "It ended at +3 s."),
		stuck("freeze", "SET `a`", "Another one ended."),
		{Name: "outage", Verdict: verdict.Passed, RedisBack: 20 * time.Second, ProgramBack: 59 * time.Second},
	}
	var out strings.Builder
	headless.NewReportCard("single", time.Minute, rows, say.En, strings.Clone).Print(&out)
	got := strings.Join(strings.Fields(out.String()), " ")
	for _, want := range []string{
		"watched it: RPOP `jobs` failure Redis back", "control - it keeps working", "NOT within 60 s (1/3)", "+59.0 s, 39 s LATE",
		"restart (likewise kill, kill-2): - It ended at +1 s. freeze: - Another one ended.",
		"What to try: - For restart, kill, kill-2, freeze: Reconnect. Verdict", "After outage, it took 39 s longer than Redis.",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("got:\n%s\nwant %q", out.String(), want)
		}
	}
}
