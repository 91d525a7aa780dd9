package topology

import (
	"slices"

	"redislab/lab/backend"
	"redislab/lab/view"
)

// Groups returns each master outside of a cluster, with its replicas and sentinels. The first group is the one that the first sentinel
// watches, to which an endpoint leads.
func (t Plan) Groups() (groups []view.Group) {
	for _, n := range t.Nodes {
		if n.Sentinel || n.Cluster || slices.ContainsFunc(t.Nodes, func(o backend.NodeSpec) bool { return o.ID == n.Follows }) {
			continue
		}
		g := view.Group{Nodes: []string{n.ID}}
		for i := 0; i < len(g.Nodes); i++ {
			for _, o := range t.Nodes {
				// While a kept folder's record is read, an added node may follow its removed namesake.
				if o.Follows == g.Nodes[i] && !slices.Contains(g.Nodes, o.ID) {
					g.Nodes = append(g.Nodes, o.ID)
				}
			}
		}
		groups = append(groups, g)
	}
	for _, s := range slices.Backward(t.Nodes) {
		for _, w := range slices.Backward(s.Watches) {
			if i := slices.IndexFunc(groups, func(g view.Group) bool { return slices.Contains(g.Nodes, w.Master) }); i >= 0 {
				g := groups[i]
				g.Name, g.Sentinels = w.Name, slices.Insert(g.Sentinels, 0, s.ID)
				groups = slices.Insert(slices.Delete(groups, i, i+1), 0, g)
			}
		}
	}
	return groups
}
