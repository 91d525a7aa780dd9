package lab

import "redislab/lab/internal/nodes/topology"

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
