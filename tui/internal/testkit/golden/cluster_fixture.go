package golden

import (
	"fmt"

	"redislab/lab"
	"redislab/lab/view"
)

// ClusterView returns a view of three masters with one replica each. All nodes agree about the cluster.
func ClusterView() view.View {
	specs := lab.Cluster(3, 1).Nodes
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
