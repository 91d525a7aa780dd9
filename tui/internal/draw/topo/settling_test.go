package topo_test

import (
	"strings"
	"testing"
	"time"

	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
)

func drawNext(s *topo.Stage, v view.View) string {
	s.AddView(v)
	return drawToString(*s, topo.Scene{View: v}, 100, 30)
}

func TestClusterDownIsAnAlarmUnlessTheClusterSettles(t *testing.T) {
	const alarm = "answer CLUSTERDOWN"
	var s topo.Stage
	v := runningClusterView(3, 0)
	v.At, v.Nodes[0].Cluster.OK = time.Unix(1000, 0), false
	wantText(t, drawNext(&s, v), "1 of 3 nodes")
	if picture := drawNext(&s, v); strings.Contains(picture, "⚠") {
		t.Errorf("want no alarm at first in\n%s", picture)
	}
	wantText(t, drawNext(&topo.Stage{MayMissCuts: true}, v), alarm)
	v.At = v.At.Add(time.Minute)
	wantText(t, drawNext(&s, v), alarm)
	v.Nodes[2].State = view.StateKilled
	wantText(t, drawNext(new(topo.Stage), v), alarm)
}

func TestTheBarShowsSlotsAsSoonAsAMasterTakesThem(t *testing.T) {
	v := runningClusterView(3, 0)
	v.Nodes[0].Cluster.Members[2].Slots, v.Nodes[1].Cluster.Members[2].Slots = nil, nil
	wantText(t, drawNext(new(topo.Stage), v), "node-3 10923-16383")
}

func TestAHandoverIsASplitBrainOnlyWithAFault(t *testing.T) {
	all := []view.Slots{{Last: view.SlotCount - 1}}
	var s topo.Stage
	s.AddView(clusterView(all))
	v := clusterView(all)
	v.Nodes[3].Role, v.Nodes[3].MasterID, v.Nodes[3].Cluster.Members[3].Slots = view.Master, "", all
	v.Nodes[0].Cluster.Members[3] = view.Member{NodeID: "node-4", MasterID: "node-1", Linked: true, Health: view.HealthOK}
	if picture := drawNext(&s, v); strings.Contains(picture, "SPLIT BRAIN") {
		t.Errorf("want no alarm in\n%s", picture)
	}
	v.Faults = []view.Fault{{From: "node-1", To: "node-4", Kind: "cut"}}
	wantText(t, drawNext(&s, v), "SPLIT BRAIN")
}
