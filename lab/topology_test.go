package lab

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"redislab/lab/internal/topology"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func describeNodes(nodes []NodeSpec) string {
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
		topology    Topology
		name, nodes string
	}{
		{Single(), "single", "node-1"},
		{OneToOne(), "one-to-one", "node-1 node-2<node-1"},
		{OneToMany(2), "one-to-many", "node-1 node-2<node-1 node-3<node-1"},
		{Tree(2, 1), "tree", "node-1 node-2<node-1 node-3<node-1 node-4<node-2 node-5<node-3"},
		{Tree(1, 1, 2), "tree", "node-1 node-2<node-1 node-3<node-2 node-4<node-3 node-5<node-3"},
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
	base := OneToOne().With(Set("maxmemory", "1mb"))
	a := base.WithNode("node-1", Set("save", `""`)).WithPorts(7000)
	b := base.With(Set("databases", "1"))
	if diff := cmp.Diff(OneToOne().With(Set("maxmemory", "1mb")), base); diff != "" {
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
	for want, topology := range map[string]Topology{
		"-1 replicas in a topology: give at least 0": OneToMany(-1),
		"0 sentinels in a topology: give at least 1": Sentinel(0, 2),
		"0 masters in a topology: give at least 1":   Cluster(0, 1),
		"-2 replicas in a topology":                  Cluster(3, -2),
		"no nodes":                                   {},
		"used twice":                                 {Nodes: []NodeSpec{{ID: "a"}, {ID: "a"}}},
		`port 7 is already`:                          {Nodes: []NodeSpec{{ID: "a", Port: 7}, {ID: "b", Port: 7}}},
		"not in the topology":                        {Nodes: []NodeSpec{{ID: "a", Follows: "b"}}},
		"follows itself":                             {Nodes: []NodeSpec{{ID: "a", Follows: "a"}}},
		"in a circle":                                {Nodes: []NodeSpec{{ID: "a", Follows: "b"}, {ID: "b", Follows: "a"}}},
		"for clients":                                {Nodes: []NodeSpec{{ID: "client"}}},
		`node ID "lab"`:                              {Nodes: []NodeSpec{{ID: "lab"}}},
		`node ID "a/../b"`:                           {Nodes: []NodeSpec{{ID: "a/../b"}}},
		"between 0":                                  {Nodes: []NodeSpec{{ID: "a", Port: 70000}}},
		"line break":                                 Single().With(Set("save", "1\nport 2")),
		"no name":                                    Single().With(Set("", "1")),
		`sets "PORT" itself`:                         Single().With(Set("PORT", "1")),
		"that is not in the to":                      Single().WithNode("nobody", Set("save", "")),
	} {
		if err := topology.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want one with %q", err, want)
		}
	}
}

func TestStartOrderPutsMastersFirst(t *testing.T) {
	order, err := Topology{Nodes: []NodeSpec{{ID: "c", Follows: "b"}, {ID: "b", Follows: "a"}, {ID: "a"}, {ID: "d"}}}.plan().StartOrder()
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
		s := NodeSpec{Directives: []Directive{{Name: "requirepass", Value: value}}}
		if got := s.Password(); got != want {
			t.Errorf("requirepass %s is read as %q, want %q", value, got, want)
		}
	}
}

func TestDescribe(t *testing.T) {
	parsed, _ := ParseTopology("tree:2,1 save=\"60 1\"")
	for _, c := range []struct {
		topology Topology
		text     string
		exact    bool
	}{
		{Single(), "single", true},
		{OneToOne().With(Set("save", "60 1")), `one-to-many:1 save="60 1"`, true},
		{Sentinel(5, 1, Set("failover-timeout", "9")).With(Set("appendonly", "yes")), "sentinel:5,1 failover-timeout=9 appendonly=yes", true},
		{Cluster(4, 2, Set("cluster-node-timeout", "9")), "cluster:4,2 cluster-node-timeout=9", true},
		{parsed, `tree:2,1 save="60 1"`, true},
		{Tree(1, 1).With(Set("hz", "5")), "nodes hz=5\nnode node-1 master\nnode node-2 replica-of=node-1\nnode node-3 replica-of=node-2", true},
		{Cluster(3, 1).Unassembled(), "cluster:3,1", false},
		{OneToMany(2).WithNode("node-2", Set("hz", "5")), "one-to-many:2\nnode node-2 hz=5", true},
	} {
		if text, exact := c.topology.Describe(); text != c.text || exact != c.exact {
			t.Errorf("got %q, %v; want %q, %v", text, exact, c.text, c.exact)
		}
	}
}
