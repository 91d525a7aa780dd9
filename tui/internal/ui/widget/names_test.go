package widget_test

import (
	"testing"

	"redislab/tui/internal/ui/widget"
)

func TestKeepDistinct(t *testing.T) {
	names := []string{"shop-redis-1.prod:6379", "shop-redis-10.prod:6379"}
	for short, want := range map[string]string{"shop-redi…": "…redis-1.…", "…prod:6379": "…redis-1.…", "shop-redis-1.p…": "shop-redis-1.p…"} {
		if got := widget.KeepDistinct(names[0], short, names); got != want {
			t.Errorf("KeepDistinct(%q) = %q, want %q", short, got, want)
		}
	}
}
