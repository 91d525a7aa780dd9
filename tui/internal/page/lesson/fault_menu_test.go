package lesson_test

import (
	"testing"

	"redislab/exercises/kit"
	"redislab/lab/view"
)

// Each node keeps its number in the menu when another one is down, and each link after a failover.
func TestNumbersInMenusStay(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24)
	d.s.LabView.Nodes[0].State = view.StateKilled
	d.start().press("1", "/f", "k").wantText("1 node-1  — killed", "2 node-2")
	d.press("1").wantText("2 node-2")
	d.press("2")
	if calls := d.s.Calls(); calls[len(calls)-1] != "line kill node-2" {
		t.Errorf("calls %v, want calls[len(calls)-1] = %q", calls, "line kill node-2")
	}
	for _, v := range []view.View{healthyView(), afterFailoverView()} {
		d := newSentinelDriver(t, kit.En, 80, 24, v, healthyEventLog).start().press("/f", "c", "2", "1")
		if calls := d.s.Calls(); calls[len(calls)-1] != "line cut node-1 node-3" {
			t.Errorf("calls %v, want calls[len(calls)-1] = %q", calls, "line cut node-1 node-3")
		}
	}
}
