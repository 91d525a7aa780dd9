package topology

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"redislab/lab/backend"
	"redislab/lab/view"
)

func describeNodes(nodes []backend.NodeSpec) string {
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
		topology    Plan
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

func TestValidateErrors(t *testing.T) {
	for want, topology := range map[string]Plan{
		"-1 replicas in a topology: give at least 0": OneToMany(-1),
		"0 sentinels in a topology: give at least 1": Sentinel(0, 2),
		"0 masters in a topology: give at least 1":   Cluster(0, 1),
		"-2 replicas in a topology":                  Cluster(3, -2),
		"no nodes":                                   {},
		"used twice":                                 {Nodes: []backend.NodeSpec{{ID: "a"}, {ID: "a"}}},
		`port 7 is already`:                          {Nodes: []backend.NodeSpec{{ID: "a", Port: 7}, {ID: "b", Port: 7}}},
		"not in the topology":                        {Nodes: []backend.NodeSpec{{ID: "a", Follows: "b"}}},
		"follows itself":                             {Nodes: []backend.NodeSpec{{ID: "a", Follows: "a"}}},
		"in a circle":                                {Nodes: []backend.NodeSpec{{ID: "a", Follows: "b"}, {ID: "b", Follows: "a"}}},
		"for clients":                                {Nodes: []backend.NodeSpec{{ID: "client"}}},
		`node ID "lab"`:                              {Nodes: []backend.NodeSpec{{ID: "lab"}}},
		`node ID "a/../b"`:                           {Nodes: []backend.NodeSpec{{ID: "a/../b"}}},
		"between 0":                                  {Nodes: []backend.NodeSpec{{ID: "a", Port: 70000}}},
		"line break":                                 Single().With(set("save", "1\nport 2")),
		"no name":                                    Single().With(set("", "1")),
		`sets "PORT" itself`:                         Single().With(set("PORT", "1")),
	} {
		if err := topology.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want one with %q", err, want)
		}
	}
}

func TestStartOrderPutsMastersFirst(t *testing.T) {
	order, err := Plan{Nodes: []backend.NodeSpec{{ID: "c", Follows: "b"}, {ID: "b", Follows: "a"}, {ID: "a"}, {ID: "d"}}}.StartOrder()
	if err != nil || describeNodes(order) != "a d b<a c<b" {
		t.Errorf("got %s, %v; want %q, no error", describeNodes(order), err, "a d b<a c<b")
	}
}

func TestDescribe(t *testing.T) {
	parsed, _ := Parse("tree:2,1 save=\"60 1\"")
	for _, c := range []struct {
		topology Plan
		text     string
		exact    bool
	}{
		{Single(), "single", true},
		{OneToOne().With(set("save", "60 1")), `one-to-many:1 save="60 1"`, true},
		{Sentinel(5, 1, set("failover-timeout", "9")).With(set("appendonly", "yes")), "sentinel:5,1 failover-timeout=9 appendonly=yes", true},
		{Cluster(4, 2, set("cluster-node-timeout", "9")), "cluster:4,2 cluster-node-timeout=9", true},
		{parsed, `tree:2,1 save="60 1"`, true},
		{Tree(1, 1).With(set("hz", "5")), "nodes hz=5\nnode node-1 master\nnode node-2 replica-of=node-1\nnode node-3 replica-of=node-2", true},
		{unassembled(Cluster(3, 1)), "cluster:3,1", false},
		{withNode(OneToMany(2), "node-2", set("hz", "5")), "one-to-many:2\nnode node-2 hz=5", true},
	} {
		if text, exact := c.topology.Describe(); text != c.text || exact != c.exact {
			t.Errorf("got %q, %v; want %q, %v", text, exact, c.text, c.exact)
		}
	}
}

func TestTopologyTexts(t *testing.T) {
	watch := []backend.Watch{{Name: "orders", Master: "a", Quorum: 2, Settings: []backend.Directive{set("down-after-milliseconds", "900")}}}
	for text, want := range map[string]Plan{
		"sentinel node-3.replica-priority=0":         withNode(Sentinel(3, 2), "node-3", set("replica-priority", "0")),
		"sentinel\n\nnode node-3 replica-priority=0": withNode(Sentinel(3, 2), "node-3", set("replica-priority", "0")),
		"sentinel ips=own dataset=1gb":               Sentinel(3, 2, set("ips", "own"), set("dataset", "1gb")),
		"sentinel zones=2 hosts=3":                   Sentinel(3, 2).WithHosts("zone-a/host-1", "zone-b/host-2", "zone-a/host-3"),
		"cluster zones=3":                            Cluster(3, 1).WithHosts("zone-a/host-1", "zone-b/host-2", "zone-c/host-3"),
		"cluster:3,0":                                Cluster(3, 0),
		"node a slots=0-99,200\nnode b replica-of=a # its replica\nnode c slots=none": {Nodes: []backend.NodeSpec{
			{ID: "a", Cluster: true, Slots: []view.Slots{{First: 0, Last: 99}, {First: 200, Last: 200}}}, {ID: "b", Cluster: true, Follows: "a"}, {ID: "c", Cluster: true},
		}},
		"nodes down-after-milliseconds=900\nnode a master host=h zone=z\nnode b replica-of=a zone=y\nnode s,t watches=orders:a": {Nodes: []backend.NodeSpec{
			{ID: "a", Host: "z/h"}, {ID: "b", Follows: "a", Host: "y/"}, {ID: "s", Sentinel: true, Watches: watch}, {ID: "t", Sentinel: true, Watches: watch},
		}},
	} {
		described, exact := want.Describe()
		for _, text := range []string{text, described} {
			got, err := Parse(text)
			if diff := cmp.Diff(want.Nodes, got.Nodes, cmpopts.EquateEmpty()); err != nil || diff != "" || !exact {
				t.Errorf("%q: error %v, described exactly: %v\n%s", text, err, exact, diff)
			}
		}
	}
}

func TestParseTopologyLimitsNodes(t *testing.T) {
	for text, want := range map[string]int{ // 0: too many
		"sentinel:10,10": 21, "sentinel:125,124": 250, "sentinel:125,125": 0, "sentinel:247": 250, "sentinel:248": 0,
		"cluster:125,1": 250, "cluster:125": 250, "cluster:126": 0, "cluster:25,9": 250, "cluster:25,10": 0,
		"one-to-many:249": 250, "one-to-many:250": 0, "tree:3,82": 250, "tree:10,24": 0,
		"tree:" + strings.Repeat("64,", 40) + "64": 0, "cluster:4294967296,4294967295": 0, "sentinel:99999999999999999999": 0,
	} {
		topology, err := Parse(text)
		if tooMany := err != nil && strings.Contains(err.Error(), "more than 250 nodes"); len(topology.Nodes) != want || tooMany != (want == 0) {
			t.Errorf("%s: %d nodes, %v; want %d", text, len(topology.Nodes), err, want)
		}
	}
}

func withNode(p Plan, id string, d backend.Directive) Plan {
	i := slices.IndexFunc(p.Nodes, func(n backend.NodeSpec) bool { return n.ID == id })
	p.Nodes[i].Directives = append(p.Nodes[i].Directives, d)
	return p
}

func unassembled(p Plan) Plan {
	for i := range p.Nodes {
		p.Nodes[i].Alone = true
	}
	return p
}
