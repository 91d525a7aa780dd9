package flow_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/draw/flow"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/widget"
)

var flowStart = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// replicatingView returns a view of a master with three replicas, some seconds after the start. One replica has everything. One is cut off.
// One has been cut off for so long that the master no longer keeps what it needs.
func replicatingView(seconds int) view.View {
	offset := int64(20000 + 3000*seconds)
	v := view.View{At: flowStart.Add(time.Duration(seconds) * time.Second), Nodes: []view.NodeView{
		{ID: "node-1", Role: view.Master, State: view.StateUp, Offset: offset, Lag: -1, ReplID: "a", Backlog: view.Backlog{First: offset - 16383, Length: 16384, Size: 16384}},
	}}
	for i, at := range []int64{offset, 41000, 21000} {
		n := view.NodeView{ID: fmt.Sprintf("node-%d", i+2), Role: view.Replica, MasterID: "node-1", State: view.StateUp, Offset: at, Lag: -1, ReplID: "a", LinkStatus: "down"}
		if i == 0 {
			n.LinkStatus, n.Lag = "up", 0
		}
		v.Nodes = append(v.Nodes, n)
	}
	return v
}

func TestDrawReplicationStreams(t *testing.T) {
	var tr flow.TrafficHistory
	for s := range 10 {
		v := replicatingView(s)
		v.Nodes[0].Offset += int64(s%3) * 1000
		tr.Add(v)
	}
	var drawn []string
	for _, lang := range []say.Lang{say.En, say.Zh} {
		for _, width := range []int{40, 76, 110} {
			lines := flow.Draw(replicatingView(9), tr, golden.PlainTheme(), lang, width)
			for _, l := range lines {
				if widget.Width(l) > width {
					t.Errorf("%d cells, more than %d: %q, want at most %v", widget.Width(l), width, l, width)
				}
			}
			drawn = append(drawn, fmt.Sprintf("%s, %d cells", lang, width), strings.Join(lines, "\n"), "")
		}
	}
	golden.CompareText(t, "streams", strings.Join(drawn, "\n"))
}

// If no time passes, for example because the clock is paused, Add records nothing. Ended nodes stay at their last place.
func TestTraceKeepsToTheClock(t *testing.T) {
	var tr flow.TrafficHistory
	for range 5 {
		tr.Add(replicatingView(1))
	}
	v := replicatingView(1)
	v.Nodes[1].State = view.StateKilled
	got := strings.Join(flow.Draw(v, tr, golden.PlainTheme(), say.En, 100), "\n")
	if strings.Contains(got, "/s") || !strings.Contains(got, "✗ killed") {
		t.Errorf("got\n%s\nwant it not to contain %q and %q", got, "/s", "✗ killed")
	}
}

// The bytes belong to the replica's own link: a replica that is cut off gets none, and a full copy doesn't count.
func TestBytesReceivedPerLink(t *testing.T) {
	var tr flow.TrafficHistory
	back := replicatingView(9)
	back.Nodes[3].Offset, back.Nodes[3].LinkStatus, back.Nodes[3].Lag = back.Nodes[0].Offset, "up", 0
	for _, v := range []view.View{replicatingView(7), replicatingView(8), back} {
		tr.Add(v)
	}
	lines := flow.Draw(back, tr, golden.PlainTheme(), say.En, 110)
	for i, want := range []string{"3.0 kB/s", "3.0 kB/s", " 0 B/s", " 0 B/s"} {
		if !strings.Contains(lines[i], want) {
			t.Errorf("%s is missing in %q", want, lines[i])
		}
	}
}

func TestUnreadNodesHaveNoPosition(t *testing.T) {
	v := replicatingView(9)
	v.Nodes = v.Nodes[:2]
	v.Nodes[1].Silent, v.Nodes[1].Refusal = true, view.RefusedLogin
	lines := flow.Draw(v, flow.TrafficHistory{}, golden.PlainTheme(), say.En, 76)
	if want := "node-2  ? NOAUTH"; lines[0] != want || strings.Contains(strings.Join(lines, "\n"), "in sync") {
		t.Errorf("lines = %q, want only %q", lines, want)
	}
}
