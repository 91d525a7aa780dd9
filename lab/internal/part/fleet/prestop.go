package fleet

import (
	"context"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/orchestrate"
)

// PendingFailover returns a replica in a cluster, or else a sentinel that still has the node as its master. It prefers the sidecar.
func (n *Node) PendingFailover(ctx context.Context, pod []orchestrate.Node) (at orchestrate.Node, request []string) {
	if n.spec.Cluster {
		return n.pendingClusterFailover()
	}
	for _, s := range slices.Concat(pod, lists.Map(n.fleet.Sentinels(), AsOrchestrated)) {
		for _, w := range s.(*Node).Planned().Watches {
			if !n.canAsk(s.(*Node)) {
				break
			}
			// Unlike GET-MASTER-ADDR-BY-NAME, this names the old master until the sentinel has reconfigured the replicas.
			replies, err := s.SendProbe(ctx, []string{"SENTINEL", "MASTER", w.Name})
			if err != nil {
				break
			}
			if f := replies[0].Strings(); len(f) > 5 && n.Conf().HasAddr(f[3]+" "+f[5]) { // name, ip and port come first
				return s, []string{"SENTINEL", "FAILOVER", w.Name}
			}
		}
	}
	return nil, nil
}

// pendingClusterFailover returns a replica of the node, and the command that promotes it; nil if there is none.
func (n *Node) pendingClusterFailover() (at orchestrate.Node, request []string) {
	for _, r := range n.fleet.FreshView().Nodes {
		if replica := n.fleet.Node(r.ID); replica != nil && r.MasterID == n.ID() && r.LinkStatus == "up" && r.Answers() {
			return replica, []string{"CLUSTER", "FAILOVER"}
		}
	}
	return nil, nil
}
