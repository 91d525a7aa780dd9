package orchestrate_test

import (
	"slices"
	"testing"
	"time"

	"redislab/lab/internal/faults/orchestrate"
)

func TestBackOffHasALimitAndEnds(t *testing.T) {
	s, now := orchestrate.Supervisor{RestartDelay: 100 * time.Second}, time.Unix(1, 0)
	var got []time.Duration
	for life, lasts := range []time.Duration{time.Hour, 0, time.Minute, 9 * time.Minute, 10 * time.Minute} {
		s.Step(now, life, orchestrate.Running)
		now = now.Add(lasts)
		_, delay := s.Step(now, life, orchestrate.Dead)
		early, _ := s.Step(now.Add(delay-1), life, orchestrate.Dead)
		now = now.Add(delay)
		if due, _ := s.Step(now, life, orchestrate.Dead); early != orchestrate.None || due != orchestrate.Restart {
			t.Errorf("life %d: actions = %v and %v, want None and Restart", life, early, due)
		}
		got = append(got, delay/time.Second)
	}
	if want := []time.Duration{100, 200, 300, 300, 100}; !slices.Equal(got, want) {
		t.Errorf("delays in seconds = %d, want %d", got, want)
	}
}
