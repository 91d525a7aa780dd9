package lesson_test

import (
	"testing"

	"redislab/exercises/kit"
	"redislab/tui/internal/testkit/golden"
)

// The slot map has keys of its own and leaves the others to the page.
func TestSlotsKeys(t *testing.T) {
	d := newClusterDriver(t, kit.En, 80, 24, golden.ClusterView()).start()
	d.press("/").wantText("z slot map")
	d.press("z").wantText("━ Slots", "[enter] zoom in")
	d.press("enter", "enter").wantText("slot 0  node-1", "[o] start moving it")
	d.press("right", "o").wantText("open-slot 0 node-3")
	d.press("n").wantText("[o] start moving it") // this key only works on open slots
	d.press("/", "q", "u", "i", "t", "enter").wantText("new: quit")
	d.press("v").wantText("─ Failovers 0", "esc close")
	d.press("/z", "esc", "esc").wantText("━ Slots")
	d.press("esc").wantText("1. Kill a master", "node-1> ▏")
	if calls := d.s.Calls(); calls[len(calls)-1] != "line open-slot 0 node-3" {
		t.Errorf("keys for the slots did something else: %q", calls)
	}
}
