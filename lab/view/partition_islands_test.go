package view

import (
	"fmt"
	"testing"

	"redislab/lab/view/rule"
)

func TestIslands(t *testing.T) {
	cut := func(a, b string) Fault { return Fault{Kind: rule.Cut, From: a, To: b} }
	for name, c := range map[string]struct {
		faults []Fault
		dead   int
		want   string
	}{
		"whole":                        {nil, -1, "[]"},
		"one cut":                      {[]Fault{cut("node-1", "node-2")}, -1, "[]"},
		"one node alone":               {[]Fault{cut("node-1", "*")}, -1, "[{[node-1] 0} {[node-2 node-3] 0}]"},
		"alone, but one way":           {[]Fault{{Kind: rule.Cut, From: "node-1", To: "*", OneWay: true}}, -1, "[]"},
		"alone for sentinels":          {[]Fault{{Kind: rule.Cut, From: "node-1", To: "*", Class: SentinelLink}}, -1, "[]"},
		"two sides":                    {[]Fault{cut("node-1", "node-2"), cut("node-1", "node-3")}, -1, "[{[node-1] 0} {[node-2 node-3] 0}]"},
		"the dead do not join islands": {[]Fault{cut("node-1", "node-3")}, 1, "[{[node-1 node-2] 0} {[node-3] 0}]"},
	} {
		v := masterWithReplicas(2)
		for i := range v.Nodes {
			v.Nodes[i].State = StateUp
			if i == c.dead {
				v.Nodes[i].State = StateKilled
			}
		}
		v.Faults = c.faults
		if got := fmt.Sprint(findIslands(v)); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// Each island counts from the moment of the split. When a master has saved its data, its own count of changes begins again.
func TestWritesOfIslands(t *testing.T) {
	v := masterWithReplicas(1)
	v.Nodes[0].State, v.Nodes[1].State, v.Nodes[0].Changes = StateUp, StateUp, 100
	var s IslandCounter
	s.Update(v)
	v.Faults = []Fault{{Kind: rule.Cut, From: "node-1", To: "node-2"}}
	v.Nodes[1].Role = Master
	for _, step := range []struct {
		changes [2]int64
		want    string
	}{{[2]int64{107, 0}, "[{[node-1] 7} {[node-2] 0}]"}, {[2]int64{2, 5}, "[{[node-1] 7} {[node-2] 5}]"}, {[2]int64{4, 6}, "[{[node-1] 9} {[node-2] 6}]"}} {
		v.Nodes[0].Changes, v.Nodes[1].Changes = step.changes[0], step.changes[1]
		if got := fmt.Sprint(s.Update(v)); got != step.want {
			t.Errorf("%v changes: %s, want %s", step.changes, got, step.want)
		}
	}
}

// The expected results are what Redis 7.0.15 decides at these offsets. A replica can resume if the byte that it asks for is in the
// backlog, or is the next one.
func TestResumes(t *testing.T) {
	master := NodeView{ReplID: "new", OldReplID: "old", OldReplIDTo: 150, Backlog: Backlog{First: 101, Length: 100, Size: 100}}
	for _, c := range []struct {
		id     string
		offset int64
		want   bool
	}{{"new", 99, false}, {"new", 100, true}, {"new", 200, true}, {"new", 201, false}, {"old", 149, true}, {"old", 150, false}, {"other", 120, false}} {
		if got := (NodeView{ReplID: c.id, Offset: c.offset}).Resumes(master); got != c.want {
			t.Errorf("at %d of %s: %v, want %v", c.offset, c.id, got, c.want)
		}
	}
}

// masterWithReplicas returns a view of node-1, a master, and its replicas node-2 and so on.
func masterWithReplicas(replicas int) View {
	v := View{Nodes: []NodeView{{ID: "node-1", Role: Master}}}
	for i := range replicas {
		v.Nodes = append(v.Nodes, NodeView{ID: fmt.Sprint("node-", i+2), Role: Replica, MasterID: "node-1"})
	}
	return v
}
