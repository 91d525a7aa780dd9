package main

import (
	"strings"
	"testing"
)

func TestFormatTable(t *testing.T) {
	rows := []resultRow{
		{label: "fast", ours: 150, real: 50, limit: limit{ratioAtLeast, 1}},
		{label: "slow", ours: 0.5, unit: "s", limit: limit{oursAtMost, 0.1}},
		{label: "lost", zeroIsValid: true},
	}
	_, got, _ := strings.Cut(strings.Join(strings.Fields(formatTable(rows)), " "), "limit ")
	const want = "fast 150 50.00 3.00 - ratio >= 1 pass slow 0.500 - s - - <= 0.1 s MISS lost 0 0 - - -"
	if got != want || missedLimits(rows) != 1 {
		t.Errorf("table, misses = %q, %d; want %q, 1", got, missedLimits(rows), want)
	}
}
