package topo_test

import (
	"strings"
	"testing"

	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/testkit/golden"
)

func TestAClientStandsOnItsIsland(t *testing.T) {
	for _, c := range []struct {
		name    string
		cutFrom []string
		height  int
		island  int // 0 for none
	}{
		{"with the master", []string{"node-2", "node-3"}, 5, 1},
		{"with the replicas", []string{"node-1"}, 7, 2},
		{"no room beside the replicas", []string{"node-1"}, 4, 0},
		{"reaches both", []string{"node-2"}, 9, 0},
		{"reaches neither", []string{"*"}, 9, 0},
	} {
		v := view.View{
			Nodes:   []view.NodeView{masterView(), replicaView("node-2", "node-1", 7002), replicaView("node-3", "node-1", 7003)},
			Faults:  []view.Fault{{From: "node-1", To: "*", Kind: "cut"}},
			Islands: []view.Island{{Nodes: []string{"node-1"}}, {Nodes: []string{"node-2", "node-3"}}},
			Clients: []view.ClientView{{Name: "client-east", NodeID: "node-1"}},
		}
		for _, id := range c.cutFrom {
			v.Faults = append(v.Faults, view.Fault{From: "client-east", To: id, Kind: "cut"})
		}
		lines, island := topo.Draw(v, golden.PlainTheme(), topoEnglish, 78, c.height), 0
		for _, l := range lines {
			if left, _, ok := strings.Cut(l, "│ [client-east]"); ok {
				island = 1 + strings.Count(left, "╳")
			}
		}
		if drawn := strings.Join(lines, "\n"); island != c.island || len(lines) > c.height || !strings.Contains(drawn, " node-3 ") {
			t.Errorf("%s: the client is on island %d, want %d, with all nodes in %d lines:\n%s", c.name, island, c.island, c.height, drawn)
		}
	}
}
