package golden

import (
	"fmt"

	"redislab/lab"
)

// ClusterView returns a view of three masters with one replica each. All nodes agree about the cluster.
func ClusterView() lab.View {
	specs := lab.Cluster(3, 1).Nodes
	var v lab.View
	for i, s := range specs {
		n := lab.NodeView{ID: s.ID, Addr: fmt.Sprintf("127.0.0.1:%d", 7001+i), Role: lab.Master, State: lab.StateUp, Offset: 1402, Lag: -1}
		if s.Follows != "" {
			n.Role, n.MasterID, n.LinkStatus, n.Lag = lab.Replica, s.Follows, "up", 0
		}
		n.Cluster = &lab.ClusterView{OK: true, Epoch: 3}
		for j, about := range specs {
			n.Cluster.Members = append(n.Cluster.Members, lab.Member{
				NodeID: about.ID, Me: i == j, Health: lab.HealthOK, Role: about.Role(), MasterID: about.Follows, Slots: about.Slots, Epoch: uint64(j + 1),
			})
		}
		v.Nodes = append(v.Nodes, n)
	}
	return v
}
