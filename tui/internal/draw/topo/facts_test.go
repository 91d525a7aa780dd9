package topo_test

import (
	"strings"
	"testing"
	"time"

	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/tui/internal/draw/topo"
)

func TestThePictureStatesOnlyFacts(t *testing.T) {
	outsider := masterView()
	outsider.ID, outsider.Replicas = "node-7", 0
	for name, c := range map[string]struct {
		change    func(*view.View)
		want, not string
	}{
		"several ranges": {func(v *view.View) {
			*v = clusterView([]view.Slots{{Last: 865}, {First: 867, Last: 5460}}, []view.Slots{{First: 866, Last: 866}, {First: 5461, Last: 16383}})
		}, "node-1 0-865,867-5460", "0-865 "},
		"one slot": {func(v *view.View) { *v = clusterView([]view.Slots{{}}) }, " 1 slot ", " 1 slots"},
		"client without a node": {func(v *view.View) {
			v.Nodes, v.Clients = []view.NodeView{masterView()}, []view.ClientView{{Name: "client"}}
		}, "not connected", "cluster"},
		"replaced master": {func(v *view.View) {
			v.Faults = []view.Fault{{Kind: rule.Cut, From: "node-1", To: rule.AnyNode, Class: view.BusLink}}
			old, winner := &v.Nodes[0], &v.Nodes[3]
			old.Cluster.OK, winner.Role, winner.MasterID = false, view.Master, ""
			winner.Cluster.Me().Slots, winner.Cluster.Me().Epoch = old.Cluster.Me().Slots, 7
		}, "replaced", "⚠ MASTER"},
		"node that has not joined": {func(v *view.View) {
			v.Nodes = append(v.Nodes, outsider)
			v.Nodes[6].Cluster = &view.ClusterView{Members: []view.Member{{NodeID: "node-7", Me: true}}}
		}, "not in cluster", "nodes agree"},
		"node without cluster mode": {func(v *view.View) { v.Nodes = append(v.Nodes, outsider) }, "replicas 0", "no slots"},
		"one write": {func(v *view.View) {
			v.Islands = []view.Island{{Nodes: []string{"node-1"}, Writes: 1}, {Nodes: []string{"node-2"}}}
		}, "took 1 write", "1 writes"},
		"replica between two syncs": {func(v *view.View) {
			v.Nodes = []view.NodeView{outsider, replicaView("node-2", "node-7", 7002)}
		}, "replicas: 0 of 1 connected now", "replicas 0"},
		"outage that spreads": {func(v *view.View) {
			v.At = time.Unix(7, 0)
			v.Clients = []view.ClientView{{Since: time.Unix(6, 0), FirstFailing: view.ShardStatus{Slots: "0-5460", Without: 7 * time.Second}}}
		}, "slots 0-5460: no writes for 7.0 s", "1.0 s"},
	} {
		var s topo.Stage
		v := evenSlotsView()
		s.AddView(v)
		c.change(&v)
		if got := drawToString(s, topo.Scene{View: v}, 118, 20); !strings.Contains(got, c.want) || strings.Contains(got, c.not) {
			t.Errorf("%s: want %q and not %q in\n%s", name, c.want, c.not, got)
		}
	}
}
