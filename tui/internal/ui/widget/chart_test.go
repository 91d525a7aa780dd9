package widget_test

import (
	"testing"

	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/widget"
)

func TestCharts(t *testing.T) {
	theme := golden.PlainTheme()
	for share, want := range map[float64]string{-1: "░░░░", 0: "░░░░", 0.5: "██░░", 1: "████", 3: "████"} {
		if got := widget.ProgressBar(theme, share, 4); got != want {
			t.Errorf("Meter of %v: %s, want %s", share, got, want)
		}
	}
	for _, c := range []struct {
		values []int64
		want   string
	}{{nil, "    "}, {[]int64{0, 0}, "  ▁▁"}, {[]int64{9, 1, 0, 50, 100}, "▂▁▄█"}} {
		if got := widget.Sparkline(c.values, 4); got != c.want {
			t.Errorf("Sparkline of %v: %q, want %q", c.values, got, c.want)
		}
	}
	if got := widget.BigDigits("1.0"); len(got) != 5 || got[4] != "███ █ ███" {
		t.Errorf("Big: %q; want len(got) = 5, got[4] = %q", got, "███ █ ███")
	}
}
