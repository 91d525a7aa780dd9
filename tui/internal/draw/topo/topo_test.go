package topo_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/widget"
)

var topoEnglish = say.En

func masterView() view.NodeView {
	return view.NodeView{ID: "node-1", Addr: "127.0.0.1:7001", Role: "master", State: view.StateUp, Offset: 1234567, Replicas: 2, Keys: 12, PID: 4242, Lag: -1}
}

func replicaView(id, parent string, port int) view.NodeView {
	return view.NodeView{ID: id, Addr: fmt.Sprintf("127.0.0.1:%d", port), Role: "replica", State: view.StateUp, MasterID: parent, LinkStatus: "up", Offset: 1234000, Lag: 567, Keys: 11}
}

func sampleViews() map[string]view.View {
	down := replicaView("node-3", "node-1", 7003)
	down.LinkStatus, down.Lag = "down", -1
	dead := replicaView("node-2", "node-1", 7002)
	dead.State = view.StateKilled
	paused := masterView()
	paused.State = view.StatePaused
	alone := replicaView("node-2", "node-1", 7002)
	alone.LinkStatus, alone.SyncInProgress = "down", true
	second := masterView()
	second.ID, second.Addr = "node-2", "127.0.0.1:7002"
	foreign := replicaView("node-3", "", 7003)
	foreign.MasterAddr = "127.0.0.1:9999"
	return map[string]view.View{
		"single":     {Nodes: []view.NodeView{masterView()}},
		"one-to-one": {Nodes: []view.NodeView{masterView(), replicaView("node-2", "node-1", 7002)}},
		"cut and delayed": {
			Nodes: []view.NodeView{masterView(), replicaView("node-2", "node-1", 7002), down},
			Faults: []view.Fault{{From: "node-1", To: "node-3", Kind: "cut"},
				{From: "node-1", To: "node-2", Kind: "delay", Delay: 200 * time.Millisecond, Class: "replication"}},
		},
		"dead and paused": {Nodes: []view.NodeView{paused, dead, down}},
		"isolated":        {Nodes: []view.NodeView{masterView(), alone, down}, Faults: []view.Fault{{From: "node-2", To: "*", Kind: "cut"}}},
		"tree": {Nodes: []view.NodeView{masterView(), replicaView("node-2", "node-1", 7002), replicaView("node-3", "node-1", 7003),
			replicaView("node-4", "node-2", 7004), replicaView("node-5", "node-3", 7005), replicaView("node-6", "node-3", 7006)}},
		"two masters": {Nodes: []view.NodeView{masterView(), second, foreign}},
		"one way": {Nodes: []view.NodeView{masterView(), replicaView("node-2", "node-1", 7002)},
			Faults: []view.Fault{{From: "node-2", To: "node-1", Kind: "cut", OneWay: true}}},
		"circle": {Nodes: []view.NodeView{replicaView("node-2", "node-3", 7002), replicaView("node-3", "node-2", 7003)}},
	}
}

func TestTopoGolden(t *testing.T) {
	for name, v := range sampleViews() {
		compareTopoGolden(t, name, v, [][2]int{{78, 8}, {78, 12}, {70, 20}, {40, 8}})
	}
}

// compareTopoGolden draws a view at each of the sizes and compares it with the golden files. The view must fit.
func compareTopoGolden(t *testing.T, name string, v view.View, sizes [][2]int) {
	for _, size := range sizes {
		file := fmt.Sprintf("%s-%dx%d", strings.ReplaceAll(name, " ", "-"), size[0], size[1])
		t.Run(file, func(t *testing.T) {
			lines := topo.Draw(v, golden.PlainTheme(), topoEnglish, size[0], size[1])
			if len(lines) > size[1] {
				t.Errorf("%d lines, room for %d, want no more than fit", len(lines), size[1])
			}
			for _, l := range lines {
				if widget.Width(l) > size[0] {
					t.Errorf("line of %d cells, room for %d: %q, want no more than fit", widget.Width(l), size[0], l)
				}
			}
			golden.CompareText(t, file, strings.Join(lines, "\n")+"\n")
		})
	}
}

// Every node is in the drawing, whatever the links between nodes and however little room there is.
func TestNoNodeIsLost(t *testing.T) {
	for name, v := range sampleViews() {
		for height := len(v.Nodes) + 2; height < 24; height++ {
			drawn := strings.Join(topo.Draw(v, golden.PlainTheme(), topoEnglish, 60, height), "\n")
			for _, n := range v.Nodes {
				if !strings.Contains(drawn, n.ID) {
					t.Fatalf("%s at height %d: %s is missing:\n%s", name, height, n.ID, drawn)
				}
			}
		}
	}
}

// Learners compare how many keys the nodes have, also when the offset is long.
func TestKeysAreShown(t *testing.T) {
	v := view.View{Nodes: []view.NodeView{masterView(), replicaView("node-2", "node-1", 7002)}}
	if drawn := strings.Join(topo.Draw(v, golden.PlainTheme(), topoEnglish, 76, 12), "\n"); !strings.Contains(drawn, "12 keys") || !strings.Contains(drawn, "11 keys") {
		t.Errorf("a number of keys is missing:\n%s", drawn)
	}
}
