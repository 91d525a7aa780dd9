package lab

import (
	"context"
	"os"

	"redislab/lab/internal/lastcopy"
	"redislab/lab/internal/lists"
	"redislab/lab/say"
	"redislab/lab/view"
)

// checkHoldsNoLastCopy returns an error unless all that a data node has is known to be on a healthy master too.
func (l *Lab) checkHoldsNoLastCopy(ctx context.Context, v View, n *Node) error {
	seen, masters := v.Node(n.ID()), l.healthyMasters(v, n)
	switch {
	case n.spec.Cluster && len(view.ClusterNodes(v)) == 0:
		return say.Errorf("no node answers, so it may still have slots", "没有节点响应，它可能仍然有槽")
	case seen.Ended():
		return lastcopy.OnDisk(os.DirFS(n.Dir()), masters)
	case !seen.Answers():
		return say.Errorf("it does not answer, so it may have the last copy of some keys",
			"它没有响应，可能持有某些键的最后一份副本")
	}
	if seen.Role == Replica && seen.Keys > 0 && !n.spec.Cluster {
		replies, err := n.probeWithRetry(ctx, []string{"INFO", "replication"})
		if err != nil {
			return err
		}
		if view.ParseInfo(replies[0].Text)["slave_read_only"] == "0" {
			return say.Errorf("it accepts writes of its own, and would have their last copy",
				"它自己也接受写入，这些写入没有其他副本")
		}
	}
	return lastcopy.InMemory(seen, masters)
}

// healthyMasters returns the masters of n's cluster or group that serve, and that no failover is about to replace.
func (l *Lab) healthyMasters(v View, n *Node) []NodeView {
	ids := lists.Map(v.SlotOwners(), func(o view.SlotOwner) string { return o.Node })
	if !n.spec.Cluster {
		m, _ := l.masterOf(v, "", n.ID()) // it names no node if there is no single master
		ids = []string{m.Node}
	}
	return lists.Filter(lists.Map(ids, v.Node), func(m NodeView) bool {
		return m.ID != n.ID() && m.Answers() && m.Role == Master && !isEndangered(v, m.ID)
	})
}
