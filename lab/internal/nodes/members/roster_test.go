package members_test

import (
	"testing"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/tests/testkit"
)

type node struct{ spec backend.NodeSpec }

func (n *node) Spec() backend.NodeSpec { return n.spec }

type roster = members.Roster[*node]

func TestRosterKnowsWhatAResetStarts(t *testing.T) {
	add := func(r *roster, s backend.NodeSpec, fate members.Fate) {
		r.Add(&node{s})
		r.SetFate(r.Node(s.ID), fate)
	}
	remove := func(r *roster, id string) {
		r.SetFate(r.Node(id), members.StaysAway)
		r.Remove(r.Node(id))
	}
	x := backend.NodeSpec{ID: "x", Follows: "node-1"}
	for _, c := range []struct {
		name   string
		change func(*roster)
		want   string // the plan, what a reset starts, what it discards, and its refusal
	}{
		{"nothing", func(*roster) {}, "1 2>1 3>1, 1 2>1 3>1, , <nil>"},
		{"new-node", func(r *roster) { add(r, x, members.IsDiscarded) }, "1 2>1 3>1 x>1, 1 2>1 3>1, x>1, <nil>"},
		{"AddNode", func(r *roster) { add(r, x, members.StartsAgain) }, "1 2>1 3>1 x>1, 1 2>1 3>1 x>1, , <nil>"},
		{"remove-node", func(r *roster) { r.Retire(r.Node("node-1"), "node-3") }, "2>3 3, 1 2>1 3>1, , <nil>"},
		{"RemoveNode", func(r *roster) { remove(r, "node-2") }, "1 3>1, 1 3>1, , <nil>"},
		{"RemoveNode of a master", func(r *roster) { remove(r, "node-1") }, "2>1 3>1, 1 2>1 3>1, , <nil>"},
		{"a failed start", func(r *roster) { r.Drop(r.Node("node-3")) }, "1 2>1, 1 2>1, , <nil>"},
		{"all removed", func(r *roster) {
			for _, n := range r.Nodes() {
				remove(r, n.spec.ID)
			}
		}, ", , , all nodes have been removed"},
	} {
		var r roster
		for _, s := range topology.OneToMany(2).Nodes {
			r.Add(&node{s})
		}
		c.change(&r)
		plan, initial, refusal := shapeOf(r.Plan().Nodes...), shapeOf(r.Initial().Nodes...), r.CheckResettable()
		surplus := shapeOf(lists.Map(r.Recall(), (*node).Spec)...)
		testkit.Equal(t, c.name, testkit.List(plan, initial, surplus, refusal), c.want)
	}
}
