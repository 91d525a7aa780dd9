package topo_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// The sentinels' view, at the sizes that lesson pages use for it.
func TestSentinelGolden(t *testing.T) {
	for name, v := range sentinelViews() {
		for _, size := range [][2]int{{78, 7}, {78, 11}, {118, 16}} {
			file := fmt.Sprintf("sentinels-%s-%dx%d", name, size[0], size[1])
			t.Run(file, func(t *testing.T) {
				golden.CompareText(t, file, strings.Join(topo.Draw(v, golden.PlainTheme(), topoEnglish, size[0], size[1]), "\n")+"\n")
			})
		}
	}
}

// No drawing exceeds its size, in either language. If there is room for one row per node, every node is shown.
func TestSentinelsFit(t *testing.T) {
	for name, v := range sentinelViews() {
		for _, lang := range []i18n.Lang{topoEnglish, say.Zh} {
			for width := 30; width < 150; width += 23 {
				for height := 1; height < 26; height += 3 {
					lines := topo.Draw(v, golden.PlainTheme(), lang, width, height)
					if len(lines) > height {
						t.Fatalf("%s at %d×%d: %d lines, want at most %v", name, width, height, len(lines), height)
					}
					for _, l := range lines {
						if widget.Width(l) > width {
							t.Fatalf("%s at %d×%d: %d cells: %q, want at most %v", name, width, height, widget.Width(l), l, width)
						}
					}
					for _, n := range v.Nodes {
						if height > len(v.Nodes)+2 && !strings.Contains(strings.Join(lines, "\n"), n.ID) {
							t.Fatalf("%s at %d×%d: %s is missing:\n%s", name, width, height, n.ID, strings.Join(lines, "\n"))
						}
					}
				}
			}
		}
	}
}

// A sentinel that disagrees about the master is marked in every layout.
func TestDissentIsMarked(t *testing.T) {
	for _, n := range []int{3, 5, 7} {
		v := view.View{Nodes: sentinelGroup(n)}
		v.Nodes[4].Sentinel.Masters[0].NodeID = "node-2"
		for _, size := range [][2]int{{60, 7}, {78, 8}, {69, 16}, {110, 20}} {
			drawn := strings.Join(topo.Draw(v, golden.PlainTheme(), topoEnglish, size[0], size[1]), "\n")
			if !strings.Contains(drawn, "≠ node-2 ok") || strings.Count(drawn, "≠ node-1") > 0 {
				t.Errorf("%d sentinels at %v:\n%s\nwant drawn to contain %q, strings.Count(drawn, \"≠ node-1\") at most 0", n, size, drawn, "≠ node-2 ok")
			}
		}
	}
}

func sentinelNode(i int, w ...view.WatchView) view.NodeView {
	return view.NodeView{ID: fmt.Sprintf("sentinel-%d", i), Addr: fmt.Sprintf("127.0.0.1:%d", 19000+i), Role: "sentinel", State: view.StateUp, PID: 4300 + i, Lag: -1,
		Sentinel: &view.SentinelView{Epoch: 3, Masters: w}}
}

func healthyWatch(name, names string) view.WatchView {
	return view.WatchView{Name: name, NodeID: names, Quorum: 2, Majority: 2, Voters: 3, ConfigEpoch: 3}
}

func modified(w view.WatchView, f func(*view.WatchView)) view.WatchView { f(&w); return w }

func sentinelGroup(n int) []view.NodeView {
	nodes := []view.NodeView{masterView(), replicaView("node-2", "node-1", 9002), replicaView("node-3", "node-1", 9003)}
	for i := range n {
		nodes = append(nodes, sentinelNode(i+1, healthyWatch("mymaster", "node-1")))
	}
	return nodes
}

func sentinelViews() map[string]view.View {
	down := healthyWatch("mymaster", "node-1")
	down.SDown, down.ODown, down.Agree = true, true, 3
	dead := masterView()
	dead.State = view.StateKilled
	mid := sentinelGroup(3)
	mid[0] = dead
	mid[1].Role, mid[1].MasterID, mid[1].LinkStatus = "master", "", ""
	mid[3].Sentinel.Masters[0] = modified(down, func(w *view.WatchView) { w.Failover, w.Promoted = "send_slaveof_noone", "node-2" })
	for _, i := range []int{4, 5} {
		mid[i].Sentinel.Masters[0] = modified(down, func(w *view.WatchView) { w.VotedFor, w.VotedEpoch = "sentinel-1", 3 })
	}
	split := sentinelGroup(3)
	split[0] = dead
	split[3].Sentinel.Masters[0] = modified(down, func(w *view.WatchView) { w.Failover, w.VotedFor, w.VotedEpoch = "wait_start", "sentinel-1", 3 })
	split[4].Sentinel.Masters[0] = modified(down, func(w *view.WatchView) { w.Failover, w.VotedFor, w.VotedEpoch = "wait_start", "sentinel-2", 3 })
	split[5].Sentinel.Masters[0] = modified(down, func(w *view.WatchView) { w.ODown, w.Agree = false, 1 })
	apart := sentinelGroup(3)
	apart[4].Sentinel.Masters[0].NodeID = "node-2"
	apart[4].Sentinel.Tilt = true
	apart[5].State = view.StateKilled
	two := []view.NodeView{masterView(), replicaView("a-2", "a-1", 9002), masterView(), replicaView("b-2", "b-1", 9004)}
	two[0].ID, two[2].ID = "a-1", "b-1"
	for i := range 3 {
		b := modified(healthyWatch("orders", "b-1"), func(w *view.WatchView) {
			w.SDown, w.ODown, w.Agree, w.VotedFor, w.VotedEpoch = true, true, 3, "sentinel-1", 3
		})
		if i == 0 {
			b.Failover, b.Promoted = "reconf_slaves", "b-2"
		}
		two = append(two, sentinelNode(i+1, healthyWatch("users", "a-1"), b))
	}
	parted := view.View{Nodes: sentinelGroup(3)}
	for _, a := range []string{"node-1", "sentinel-1"} {
		for _, b := range []string{"node-2", "node-3", "sentinel-2", "sentinel-3"} {
			parted.Faults = append(parted.Faults, view.Fault{From: a, To: b, Kind: "cut"})
		}
	}
	planned := sentinelGroup(3)
	for i := range planned {
		planned[i].State = view.StatePlanned
	}
	return map[string]view.View{
		"parted": parted, "healthy": {Nodes: sentinelGroup(3)}, "mid": {Nodes: mid}, "split": {Nodes: split}, "two": {Nodes: two},
		"apart": {Nodes: apart, Faults: []view.Fault{{From: "sentinel-1", To: "*", Kind: "cut"}, {From: "sentinel-2", To: "node-1", Kind: "cut", Class: "sentinel"}}},
		"one":   {Nodes: sentinelGroup(1)}, "pair": {Nodes: sentinelGroup(2)}, "five": {Nodes: sentinelGroup(5)}, "seven": {Nodes: sentinelGroup(7)}, "planned": {Nodes: planned},
	}
}

// The drawing gives up the line reserved for faults before it drops a node.
func TestNodesComeBeforeTheKeptLine(t *testing.T) {
	nodes := []view.NodeView{masterView()}
	for i := range 7 {
		var list []view.WatchView
		for k := i; k < 7; k++ {
			list = append(list, healthyWatch(fmt.Sprintf("of-%d", k+1), "node-1"))
		}
		nodes = append(nodes, sentinelNode(i+1, list...))
	}
	lines := strings.Join(topo.Draw(view.View{Nodes: nodes}, golden.PlainTheme(), topoEnglish, 78, 8), "\n")
	for _, n := range nodes {
		if !strings.Contains(lines, n.ID) {
			t.Errorf("%s is missing:\n%s", n.ID, lines)
		}
	}
}

// One sentinel with a low quorum is enough for a failover, so the highest quorum alone would mislead.
func TestQuorumsThatDiffer(t *testing.T) {
	v := view.View{Nodes: sentinelGroup(3)}
	v.Nodes[4].Sentinel.Masters[0].Quorum = 4
	if got := strings.Join(topo.Draw(v, golden.PlainTheme(), topoEnglish, 110, 20), "\n"); !strings.Contains(got, "quorums differ: 2 to 4 of 3") {
		t.Errorf("got %v, want it to contain %q", got, "quorums differ: 2 to 4 of 3")
	}
}
