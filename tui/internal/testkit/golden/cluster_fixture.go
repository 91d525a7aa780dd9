package golden

import (
	"fmt"

	"redislab/lab/backend"
	"redislab/lab/view"
)

// ClusterView returns a view of three masters with one replica each. All nodes agree about the cluster.
func ClusterView() view.View {
	specs := []backend.NodeSpec{ // as in lab.Cluster, which would link the whole lab into each picture's test
		{ID: "node-1", Slots: []view.Slots{{First: 0, Last: 5460}}},
		{ID: "node-2", Slots: []view.Slots{{First: 5461, Last: 10922}}},
		{ID: "node-3", Slots: []view.Slots{{First: 10923, Last: 16383}}},
		{ID: "node-4", Follows: "node-3"},
		{ID: "node-5", Follows: "node-1"},
		{ID: "node-6", Follows: "node-2"},
	}
	var v view.View
	for i, s := range specs {
		n := view.NodeView{ID: s.ID, Addr: fmt.Sprintf("127.0.0.1:%d", 7001+i), Role: view.Master, State: view.StateUp, Offset: 1402, Lag: -1}
		if s.Follows != "" {
			n.Role, n.MasterID, n.LinkStatus, n.Lag = view.Replica, s.Follows, "up", 0
		}
		n.Cluster = &view.ClusterView{OK: true, Epoch: 3}
		for j, about := range specs {
			n.Cluster.Members = append(n.Cluster.Members, view.Member{
				NodeID: about.ID, Me: i == j, Health: view.HealthOK, Role: about.Role(), MasterID: about.Follows, Slots: about.Slots, Epoch: uint64(j + 1),
			})
		}
		v.Nodes = append(v.Nodes, n)
	}
	return v
}
