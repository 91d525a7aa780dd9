package headless_test

import (
	"context"
	"maps"
	"strconv"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/headless"
)

func TestScenarioHasKeysThatTheTextLeavesOut(t *testing.T) {
	sum, out := runScenario(t, "topology single\n0s load reads 10\n1s kill node-1\n2s restart node-1\n")
	l := sum.Lessons[0]
	for key, want := range map[string]string{
		"writes.done":              strconv.Itoa(l.Writes.Acknowledged),
		"writes.wrong":             strconv.Itoa(l.Writes.Lost),
		"writes.longest_outage_ms": strconv.FormatInt(l.Load.LongestOutageMillis, 10),
		"writes.errors.refused":    strconv.Itoa(l.Load.Errors["refused"]),
		"reads.done":               l.Measures["Reads answered"],
	} {
		if got := l.Measures[key]; got != want || got == "" || strings.Contains(out, key) {
			t.Errorf("%s = %q, want %q, and not in the text:\n%s", key, got, want, out)
		}
	}
	if n := strings.Count(out, "Longest write outage"); n != 1 {
		t.Errorf("the text has the longest outage %d times, want once:\n%s", n, out)
	}
}

func TestRewordedMeasureKeepsItsKeys(t *testing.T) {
	ex := headlessLesson("a/measures", false)
	ex.Steps[0].Do = func(_ context.Context, r *kit.Run) error {
		r.Measure("watched for", "从恢复到被降级", "1s")
		return nil
	}
	o := simulatedOptions(t, ex)
	o.Lang = kit.Zh
	l := headless.Run(t.Context(), o).Lessons[0]
	want := map[string]string{"从恢复到被降级": "1s", "watched_for": "1s", "looked_on_for": "1s"}
	if !maps.Equal(l.Measures, want) {
		t.Errorf("measures = %v, want %v", l.Measures, want)
	}
}
