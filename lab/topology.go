package lab

import (
	"slices"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/view"
)

// Set returns a Directive, for topologies in one line: lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "1500")).
// [Start] reports an unknown name or a bad value: see [backend.Capabilities.CheckSettings].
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

// WithPorts returns the topology on fixed ports: base, base+1 … in display order.
func (t Topology) WithPorts(base int) Topology { return Topology(t.plan().WithPorts(base)) }

// WithPortsFrom returns the topology on ports base, base+1 …, for the first of the bases where all of them are free when the lab starts.
// If there is none, the nodes get any free ports. Example: WithPortsFrom(7001, 6379).
func (t Topology) WithPortsFrom(bases ...int) Topology {
	t = t.WithFreePorts()
	t.PortBases = slices.Clone(bases)
	return t
}

// WithSplitPorts returns the topology on fixed ports: data nodes from one base upwards and sentinels from another, for example 8001 and
// 19001.
func (t Topology) WithSplitPorts(data, sentinels int) Topology {
	return Topology(t.plan().WithSplitPorts(data, sentinels))
}

// WithFreePorts returns the topology with any free port for every node.
func (t Topology) WithFreePorts() Topology { return Topology(t.plan().WithFreePorts()) }

// TopologyNames lists what ParseTopology accepts, for help texts. Settings may follow: "sentinel:3,2 down-after-milliseconds=1500".
const TopologyNames = topology.Names

// ErrNoSuchTopology is wrapped in the error of ParseTopology when it doesn't know a name.
var ErrNoSuchTopology = topology.ErrNoSuchTopology

// ParseTopology returns the topology that a text describes, with its settings: "one-to-many:3", "tree:2,1", "cluster
// cluster-node-timeout=5000". A value with spaces stands in quotes: save="60 1". A topology may have up to 250 nodes, sentinels included.
//
// "master-replica" and "master-slave" are other names for "one-to-many", and "replicated" is one for "one-to-one".
//
//	requirepass=SECRET         protects everything, as WithPassword does
//	tls=yes                    secures it, as WithTLS does
//	speaks=7.2                 limits all nodes to a version, as Speaks does
//	quorum=3                   sets the sentinels' quorum
//	hosts=3 zones=2            spreads the nodes over host-1, host-2 … in zone-a, zone-b …
//	node-3.replica-priority=0  is for one node
//
// More lines may follow, which change or add nodes. If they describe all nodes, the first line is "nodes" with the common settings, or is
// left out. Empty lines and comments are ignored.
//
//	nodes down-after-milliseconds=5000
//	node a master zone=east host=h1
//	node b replica-of=a zone=west host=h2 replica-priority=10
//	node s1,s2,s3 sentinel watches=orders:a quorum=2
//
// A master with slots=0-5460 or slots=none is in cluster mode, and so are its replicas.
func ParseTopology(text string) (Topology, error) {
	p, err := topology.Parse(text)
	return Topology(p), err
}

// Describe returns a text from which ParseTopology makes this topology, apart from its ports. It has a line for each node if one line is
// not enough. If there is no such text, exact is false, and the text is for the most similar topology.
func (t Topology) Describe() (text string, exact bool) { return t.plan().Describe() }

// Groups returns each master outside of a cluster, with its replicas and sentinels.
func (t Topology) Groups() (groups []view.Group) { return t.plan().Groups() }
