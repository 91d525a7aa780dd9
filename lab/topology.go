package lab

import (
	"redislab/lab/backend"
	"redislab/lab/internal/nodes/topology"
)

// Set returns a Directive, for topologies in one line: lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "1500")).
// [Start] reports an unknown name or a bad value: see [Capabilities.CheckSettings].
func Set(name, value string) Directive { return Directive{Name: name, Value: value} }

// Topology is a set of nodes in display order, and which of them follow which.
type Topology struct {
	Name      string
	Nodes     []NodeSpec
	PortBases []int  // see WithPortsFrom
	Text      string // the text from which ParseTopology made it; "" for none
	TLS       bool   // see WithTLS
}

func (t Topology) plan() topology.Plan { return topology.Plan(t) }

func (t Topology) clone() Topology { return Topology(t.plan().Clone()) }

func (t Topology) isCluster() bool { return t.plan().IsCluster() }

// Single returns a topology of one node.
func Single() Topology { return Topology(topology.Single()) }

// OneToOne returns a topology of a master with one replica.
func OneToOne() Topology { return Topology(topology.OneToOne()) }

// OneToMany returns a topology of a master with the given number of replicas.
func OneToMany(replicas int) Topology { return Topology(topology.OneToMany(replicas)) }

// Tree returns a topology of a master whose replicas have replicas: Tree(2, 1) has two replicas below the master, and one below each of
// them. As in every topology of this package, the nodes are "node-1", which is the master at the start, "node-2" and so on.
func Tree(fanout ...int) Topology { return Topology(topology.Tree(fanout...)) }

// With returns the topology with more directives for every node that keeps data. Sentinels are left out, since they understand few of
// these directives. Only [Speaks] and the settings of the deployment, such as "ips", are for them too.
//
// "hosts" and "zones" spread the nodes that the topology has so far, as in [ParseTopology]. They also update its Text.
func (t Topology) With(directives ...Directive) Topology {
	return Topology(t.plan().With(directives...))
}

// WithNode returns the topology with more directives for one node. An unknown ID is an error, which Validate reports.
func (t Topology) WithNode(id string, directives ...Directive) Topology {
	t = t.clone()
	for i := range t.Nodes {
		if t.Nodes[i].ID == id {
			t.Nodes[i].Directives = append(t.Nodes[i].Directives, directives...)
			return t
		}
	}
	// A node that follows itself is never valid, and the error names it.
	t.Nodes = append(t.Nodes, NodeSpec{ID: id, Follows: id, Directives: directives})
	return t
}

// View returns a picture of the topology before it runs.
func (t Topology) View() View { return t.plan().View() }

// Speaks returns the directive that limits a node to one version: "7.0", "7.2", "7.4", "8.0", "8.8", "valkey-8.0" or "valkey-9.1". Unlike other directives, it
// also reaches the sentinels, and nodes that are added later if all others speak the same.
//
//	lab.Sentinel(3, 2, lab.Speaks("7.2"))
//	lab.OneToOne().With(lab.Speaks("7.0")).WithNode("node-2", lab.Speaks("7.4"))
//
// A real server speaks its own version only. If the topology names another one, the error of Start wraps [ErrUnsupported].
func Speaks(name string) Directive { return Set(backend.SpeaksDirective, name) }

// Validate returns everything that is wrong with the topology.
func (t Topology) Validate() error { return t.plan().Validate() }
