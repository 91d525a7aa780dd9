package members

import (
	"slices"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// Scene is what the rules decide on: the present nodes' specs, and what these nodes have just said.
type Scene struct {
	Plan topology.Plan
	View view.View
}

func (s Scene) spec(id string) backend.NodeSpec { return specOf(s.Plan.Nodes, id) }

// MasterOf returns the master of a node's group, outside of a cluster.
func (s Scene) MasterOf(id string) (view.Mastership, error) {
	g := s.Plan.GroupOf(id)
	if len(g.Nodes) == 0 || len(s.Plan.Groups()) == 1 && !s.Plan.IsCluster() {
		return s.View.MasterOf("")
	}
	return s.View.MasterIn(g)
}

// GroupMaster returns the ID of the master of a node's group; "" in a cluster, or if there is no single master.
func (s Scene) GroupMaster(id string) string {
	if s.spec(id).Cluster {
		return ""
	}
	m, _ := s.MasterOf(id) // then it names no node
	return m.Node
}

// IsEndangered reports whether a failover may replace a master. The doubts of a node that is cut off don't count.
func IsEndangered(v view.View, id string) bool {
	isInDanger := func(s view.Suspect) bool {
		return s.Node == id && (s.Condition != view.ConditionRunning || s.Replacing())
	}
	others := v.MastersExcept(id) // in a cluster, they may not have noticed a cut yet
	unreachable := lists.Filter(others, func(o view.NodeView) bool { return hasCutLink(v, id, o.ID) })
	return slices.ContainsFunc(v.Suspects(), isInDanger) || 2*len(unreachable) > len(others)
}

// hasCutLink reports whether any link between two nodes is cut.
func hasCutLink(v view.View, a, b string) bool {
	return slices.ContainsFunc(v.Faults, func(f view.Fault) bool {
		return f.Kind == rule.Cut && (f.Touches(a, b, f.Class) || f.Touches(b, a, f.Class))
	})
}

func without(ids []string, id string) []string {
	return lists.Filter(ids, func(other string) bool { return other != id })
}
