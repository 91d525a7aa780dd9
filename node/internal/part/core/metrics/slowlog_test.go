package metrics_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"redislab/node/internal/part/core/metrics"
)

func TestSlowLogKeepsTheLatest(t *testing.T) {
	var log metrics.SlowLog
	log.SetMaxLen(2)
	for _, command := range []string{"oldest", strings.Repeat("x", 130), strings.Repeat("y ", 33)} {
		log.Add(metrics.SlowCommand{}, bytes.Fields([]byte(command)))
	}
	long := strings.Repeat("x", 128) + "... (2 more bytes)"
	many := strings.Repeat("y ", 31) + "... (2 more arguments)"
	for count, want := range map[int][]string{-1: {many, long}, 0: nil, 1: {many}, 3: {many, long}} {
		var got []string
		for _, entry := range log.Latest(count) {
			got = append(got, strings.Join(entry.Argv, " "))
		}
		if !slices.Equal(got, want) {
			t.Errorf("Latest(%d) = %q, want %q", count, got, want)
		}
	}
}

func TestRateIsTheMeanOf16Samples(t *testing.T) {
	var r metrics.Rate
	r.Sample(1000, 500) // the first call only sets the start
	r.Sample(1100, 516)
	r.Sample(1100, 999) // no time has passed
	if r.Value() != 10 {
		t.Errorf("Value = %v, want 10", r.Value())
	}
}

func TestLatencyResetCountsEvents(t *testing.T) {
	var l metrics.Latency
	for _, event := range []string{"a", "b", "c"} {
		l.Add(1, event, 1)
	}
	named, rest := l.Reset("a", "unknown"), l.Reset()
	if named != 1 || rest != 2 {
		t.Errorf("Reset of one event, then of all = %d, %d; want 1, 2", named, rest)
	}
}
