package members_test

import (
	"slices"
	"strings"
	"testing"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

func planOf(t *testing.T, text string) topology.Plan {
	t.Helper()
	plan, err := topology.Parse(text)
	testkit.Must(t, err)
	return plan
}

// sceneOf returns a healthy deployment after some changes, separated by "; ": "kill A", "cut A B", "open A B" for a
// slot on its way, "keys A", and "spare A" for one more node that is outside the cluster.
func sceneOf(t *testing.T, plan topology.Plan, changes string) members.Scene {
	t.Helper()
	s := members.Scene{Plan: plan, View: plan.View()}
	for i := range s.View.Nodes {
		n := &s.View.Nodes[i]
		n.State, n.RunID, n.LinkStatus, n.ClusterMode = view.StateUp, n.ID, "up", plan.IsCluster()
		n.Replicas = len(lists.Filter(plan.Nodes, func(o backend.NodeSpec) bool { return o.Follows == n.ID }))
		if n.ClusterMode {
			n.Cluster = clusterSeenBy(n.ID, plan.Nodes)
		}
	}
	node := func(id string) *view.NodeView {
		return &s.View.Nodes[slices.IndexFunc(s.View.Nodes, func(n view.NodeView) bool { return n.ID == id })]
	}
	for change := range strings.SplitSeq(changes, "; ") {
		switch w := strings.Split(change, " "); w[0] {
		case "kill":
			node(w[1]).State = view.StateKilled
		case "keys":
			node(w[1]).Keys = 1
		case "cut":
			s.View.Faults = append(s.View.Faults, view.Fault{Kind: rule.Cut, From: w[1], To: w[2]})
		case "open":
			node(w[1]).Cluster.Open = []view.OpenSlot{{Slot: 7, From: w[1], To: w[2]}}
		case "spare":
			spec := backend.NodeSpec{ID: w[1], Cluster: true, Alone: true}
			s.Plan.Nodes = append(s.Plan.Nodes, spec)
			s.View.Nodes = append(s.View.Nodes, view.NodeView{ID: spec.ID, Role: view.Master, State: view.StateUp,
				ClusterMode: true, Cluster: clusterSeenBy(spec.ID, []backend.NodeSpec{spec})})
		}
	}
	return s
}

func clusterSeenBy(id string, specs []backend.NodeSpec) *view.ClusterView {
	c := &view.ClusterView{MyID: id, OK: true}
	for _, s := range specs {
		c.Members = append(c.Members, view.Member{NodeID: s.ID, ID: s.ID, Me: s.ID == id, Health: view.HealthOK,
			Role: s.Role(), MasterID: s.Follows, Linked: true, Slots: s.Slots})
	}
	return c
}

func english(texts []say.Text) string { return say.Join(texts, "; ", "；").En }

// shapeOf prints each node with what it follows or watches: "node-2>node-1".
func shapeOf(specs ...backend.NodeSpec) string {
	return strings.Join(lists.Map(specs, func(s backend.NodeSpec) string {
		text := s.ID
		if s.Follows != "" {
			text += ">" + s.Follows
		}
		for _, w := range s.Watches {
			text += "@" + w.Master
		}
		return strings.NewReplacer("node-", "", "sentinel-", "s").Replace(text)
	}), " ")
}

// twoWatchedMasters has three sentinels, which all watch node-1 as "a" with a quorum of 2, and node-3 as "b" with 3.
func twoWatchedMasters() topology.Plan {
	plan := topology.Plan{Nodes: []backend.NodeSpec{
		{ID: "node-1"}, {ID: "node-2", Follows: "node-1"}, {ID: "node-3"}, {ID: "node-4", Follows: "node-3"},
	}}
	return plan.WithSentinels(3,
		backend.Watch{Name: "a", Master: "node-1", Quorum: 2}, backend.Watch{Name: "b", Master: "node-3", Quorum: 3})
}
