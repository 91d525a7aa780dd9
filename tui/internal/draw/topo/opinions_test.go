package topo_test

import (
	"strings"
	"testing"

	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/testkit/golden"
)

func flagNode(v view.View, id string, health view.Health, observers ...string) {
	for _, o := range observers {
		v.Node(o).Cluster.Member(id).Health = health
	}
}

func drawOpinions(v view.View) string {
	return strings.Join(topo.Draw(v, golden.PlainTheme(), topoEnglish, 78, 11), "\n")
}

func TestOneMastersSuspicionIsDrawn(t *testing.T) {
	v := golden.ClusterView()
	v.Faults = []view.Fault{{From: "node-5", To: "node-3", Kind: "cut"}}
	flagNode(v, "node-3", view.HealthPFail, "node-5")
	if drawn := drawOpinions(v); strings.Contains(drawn, "fail?") {
		t.Errorf("want no flag for one replica's suspicion:\n%s", drawn)
	}
	flagNode(v, "node-3", view.HealthPFail, "node-1")
	golden.Find(t, drawOpinions(v), "fail? by node-1")
}

func TestEachIslandShowsItsOwnView(t *testing.T) {
	v := golden.ClusterView()
	large, small := []string{"node-1", "node-2", "node-4", "node-5"}, []string{"node-3", "node-6"}
	v.Islands = []view.Island{{Nodes: large}, {Nodes: small}}
	for _, id := range small {
		flagNode(v, id, view.HealthFail, large...)
	}
	for _, id := range large {
		flagNode(v, id, view.HealthPFail, small...)
	}
	drawn := drawOpinions(v)
	golden.Find(t, drawn, "sees node-3,6 fail ")
	golden.Find(t, drawn, "sees node-1,2,4,5 fail?")
	if strings.Count(drawn, "fail") != 2 {
		t.Errorf("want no flags on nodes that their own island trusts:\n%s", drawn)
	}
}
