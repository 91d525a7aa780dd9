package lab_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"redislab/lab"
	"redislab/lab/internal/topology"
)

func describeNodes(nodes []lab.NodeSpec) string {
	var out []string
	for _, n := range nodes {
		name := n.ID
		if n.Follows != "" {
			name += "<" + n.Follows
		}
		out = append(out, name)
	}
	return strings.Join(out, " ")
}

func TestTopologies(t *testing.T) {
	for _, c := range []struct {
		topology    lab.Topology
		name, nodes string
	}{
		{lab.Single(), "single", "node-1"},
		{lab.OneToOne(), "one-to-one", "node-1 node-2<node-1"},
		{lab.OneToMany(2), "one-to-many", "node-1 node-2<node-1 node-3<node-1"},
		{lab.Tree(2, 1), "tree", "node-1 node-2<node-1 node-3<node-1 node-4<node-2 node-5<node-3"},
		{lab.Tree(1, 1, 2), "tree", "node-1 node-2<node-1 node-3<node-2 node-4<node-3 node-5<node-3"},
	} {
		if got := describeNodes(c.topology.Nodes); got != c.nodes || c.topology.Name != c.name {
			t.Errorf("%s: %s; want %s: %s", c.topology.Name, got, c.name, c.nodes)
		}
		if err := c.topology.Validate(); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

func TestWithLeavesTheOriginal(t *testing.T) {
	base := lab.OneToOne().With(lab.Set("maxmemory", "1mb"))
	a := base.WithNode("node-1", lab.Set("save", `""`)).WithPorts(7000)
	b := base.With(lab.Set("databases", "1"))
	if diff := cmp.Diff(lab.OneToOne().With(lab.Set("maxmemory", "1mb")), base); diff != "" {
		t.Errorf("the original has changed:\n%s", diff)
	}
	if got := a.Nodes[0].Directives; len(got) != 2 || got[1].Name != "save" || a.Nodes[1].Port != 7001 {
		t.Errorf("got %+v; want save as the second directive, and port 7001 for the second node", a.Nodes)
	}
	if got := b.Nodes[1].Directives; len(got) != 2 || got[1].Name != "databases" {
		t.Errorf("got %+v, want databases as the second directive", b.Nodes)
	}
}

func TestValidateErrors(t *testing.T) {
	for want, topology := range map[string]lab.Topology{
		"-1 replicas in a topology: give at least 0": lab.OneToMany(-1),
		"0 sentinels in a topology: give at least 1": lab.Sentinel(0, 2),
		"0 masters in a topology: give at least 1":   lab.Cluster(0, 1),
		"-2 replicas in a topology":                  lab.Cluster(3, -2),
		"no nodes":                                   {},
		"used twice":                                 {Nodes: []lab.NodeSpec{{ID: "a"}, {ID: "a"}}},
		`port 7 is already`:                          {Nodes: []lab.NodeSpec{{ID: "a", Port: 7}, {ID: "b", Port: 7}}},
		"not in the topology":                        {Nodes: []lab.NodeSpec{{ID: "a", Follows: "b"}}},
		"follows itself":                             {Nodes: []lab.NodeSpec{{ID: "a", Follows: "a"}}},
		"in a circle":                                {Nodes: []lab.NodeSpec{{ID: "a", Follows: "b"}, {ID: "b", Follows: "a"}}},
		"for clients":                                {Nodes: []lab.NodeSpec{{ID: "client"}}},
		`node ID "lab"`:                              {Nodes: []lab.NodeSpec{{ID: "lab"}}},
		`node ID "a/../b"`:                           {Nodes: []lab.NodeSpec{{ID: "a/../b"}}},
		"between 0":                                  {Nodes: []lab.NodeSpec{{ID: "a", Port: 70000}}},
		"line break":                                 lab.Single().With(lab.Set("save", "1\nport 2")),
		"no name":                                    lab.Single().With(lab.Set("", "1")),
		`sets "PORT" itself`:                         lab.Single().With(lab.Set("PORT", "1")),
		"that is not in the to":                      lab.Single().WithNode("nobody", lab.Set("save", "")),
	} {
		if err := topology.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want one with %q", err, want)
		}
	}
}

func TestStartOrderPutsMastersFirst(t *testing.T) {
	order, err := topology.Plan{Nodes: []lab.NodeSpec{{ID: "c", Follows: "b"}, {ID: "b", Follows: "a"}, {ID: "a"}, {ID: "d"}}}.StartOrder()
	if err != nil || describeNodes(order) != "a d b<a c<b" {
		t.Errorf("got %s, %v; want %q, no error", describeNodes(order), err, "a d b<a c<b")
	}
}

func TestPasswordOfDirective(t *testing.T) {
	values := map[string]string{`'single \' quoted'`: "single ' quoted"}
	for _, s := range []string{"plain", "with a blank", `back\slash`, `"quotes"`, "it's"} {
		values[topology.QuoteValue(s)] = s
	}
	for value, want := range values {
		s := lab.NodeSpec{Directives: []lab.Directive{{Name: "requirepass", Value: value}}}
		if got := s.Password(); got != want {
			t.Errorf("requirepass %s is read as %q, want %q", value, got, want)
		}
	}
}

func TestDescribe(t *testing.T) {
	parsed, _ := lab.ParseTopology("tree:2,1 save=\"60 1\"")
	for _, c := range []struct {
		topology lab.Topology
		text     string
		exact    bool
	}{
		{lab.Single(), "single", true},
		{lab.OneToOne().With(lab.Set("save", "60 1")), `one-to-many:1 save="60 1"`, true},
		{lab.Sentinel(5, 1, lab.Set("failover-timeout", "9")).With(lab.Set("appendonly", "yes")), "sentinel:5,1 failover-timeout=9 appendonly=yes", true},
		{lab.Cluster(4, 2, lab.Set("cluster-node-timeout", "9")), "cluster:4,2 cluster-node-timeout=9", true},
		{parsed, `tree:2,1 save="60 1"`, true},
		{lab.Tree(1, 1).With(lab.Set("hz", "5")), "nodes hz=5\nnode node-1 master\nnode node-2 replica-of=node-1\nnode node-3 replica-of=node-2", true},
		{lab.Cluster(3, 1).Unassembled(), "cluster:3,1", false},
		{lab.OneToMany(2).WithNode("node-2", lab.Set("hz", "5")), "one-to-many:2\nnode node-2 hz=5", true},
	} {
		if text, exact := c.topology.Describe(); text != c.text || exact != c.exact {
			t.Errorf("got %q, %v; want %q, %v", text, exact, c.text, c.exact)
		}
	}
}
