package lab

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/internal/topology"
	"redislab/lab/netfault"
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

// WithPorts returns the topology on fixed ports: base, base+1 … in display order.
func (t Topology) WithPorts(base int) Topology {
	t = t.clone()
	t.PortBases = nil
	for i := range t.Nodes {
		t.Nodes[i].Port = base + i
	}
	return t.withCommonPorts()
}

// View returns a picture of the topology before it runs.
func (t Topology) View() View {
	watchers := map[string]int{}
	for _, s := range t.Nodes {
		for _, w := range s.Watches {
			watchers[w.Name]++
		}
	}
	var v View
	for _, s := range t.Nodes {
		n := NodeView{ID: s.ID, Role: s.Role(), Host: s.Host, State: StatePlanned, MasterID: s.Follows, Lag: -1}
		if s.Sentinel {
			n.Sentinel = &SentinelView{}
		}
		for _, w := range s.Watches {
			n.Sentinel.Masters = append(n.Sentinel.Masters, WatchView{Name: w.Name, NodeID: w.Master, Quorum: w.Quorum, Voters: watchers[w.Name]})
		}
		v.Nodes = append(v.Nodes, n)
	}
	return v
}

// Speaks returns the directive that limits a node to one version: "7.0", "7.2", "7.4", "8.0", "8.8", "valkey-8.0" or "valkey-9.1". Unlike other directives, it
// also reaches the sentinels, and nodes that are added later if all others speak the same.
//
//	lab.Sentinel(3, 2, lab.Speaks("7.2"))
//	lab.OneToOne().With(lab.Speaks("7.0")).WithNode("node-2", lab.Speaks("7.4"))
//
// A real server speaks its own version only. If the topology names another one, the error of Start wraps [ErrUnsupported].
func Speaks(name string) Directive { return Set(backend.SpeaksDirective, name) }

// WithPortsFrom returns the topology on ports base, base+1 …, for the first of the bases where all of them are free when the lab starts.
// If there is none, the nodes get any free ports. Example: WithPortsFrom(7001, 6379).
func (t Topology) WithPortsFrom(bases ...int) Topology {
	t = t.WithFreePorts()
	t.PortBases = slices.Clone(bases)
	return t
}

// withAvailablePorts returns the topology with the ports that PortBases ask for. If none of the bases is free, it returns t unchanged.
func (t Topology) withAvailablePorts(free func(port int) bool) Topology {
	for _, base := range t.PortBases {
		taken := false
		for i, s := range t.Nodes {
			taken = taken || !free(base+i) || s.Cluster && !free(base+i+netfault.BusOffset)
		}
		if !taken {
			return t.WithPorts(base)
		}
	}
	return t
}

func portIsFree(port int) bool {
	l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	return err == nil && l.Close() == nil
}

// WithSplitPorts returns the topology on fixed ports: data nodes from one base upwards and sentinels from another, for example 8001 and
// 19001.
func (t Topology) WithSplitPorts(data, sentinels int) Topology {
	t = t.clone()
	for i := range t.Nodes {
		if t.Nodes[i].Sentinel {
			t.Nodes[i].Port = sentinels
			sentinels++
			continue
		}
		t.Nodes[i].Port = data
		data++
	}
	return t.withCommonPorts()
}

// WithFreePorts returns the topology with any free port for every node.
func (t Topology) WithFreePorts() Topology { return Topology(t.plan().WithFreePorts()) }

// MyMaster is the name of a watched master, unless a test chooses another one.
const MyMaster = topology.MyMaster

// Sentinel returns a topology of a master with replicas, and sentinels that watch the master as "mymaster" with their majority as quorum.
// The nodes are "node-1", which is the master at the start, "node-2" …, "sentinel-1" … The settings are those of Watch,
// "quorum" for another quorum, and, for all nodes, [Speaks] and the settings of the deployment, such as "ips".
//
//	l := inproc.Run(t, lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "1500"), lab.Set("failover-timeout", "5000")))
//	l.Master(t).Kill()
//
// Now and then the sentinels vote for different candidates. Then they try again after twice the failover-timeout, which is three minutes
// unless you set it.
//
// Set down-after-milliseconds to 1200 or more, also with Redis's own sentinels. Sentinels dial a node once a second. With less, they may
// consider the new master down before they have reached it, and replace it too.
func Sentinel(sentinels, replicas int, settings ...Directive) Topology {
	return Topology(topology.Sentinel(sentinels, replicas, settings...))
}

// WithSentinels returns the topology with n more sentinels, "sentinel-1" …, each of which watches all the given masters. A setting
// "quorum" in a Watch replaces its Quorum.
func (t Topology) WithSentinels(n int, watches ...Watch) Topology {
	return Topology(t.plan().WithSentinels(n, watches...))
}

// Cluster returns a topology of masters that share the slots equally, each with the given number of replicas. The nodes are "node-1" …,
// the masters first, and know each other from the start. They stand on hosts "host-1" …, no replica on the same host as its master. The
// directives are for every node.
//
//	l := inproc.Run(t, lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "1000")))
//	l.MasterOf(t, "user:7").Kill()
//
// With [Topology.Unassembled] it is up to the test, or the learner, to make a cluster of the nodes.
func Cluster(masters, replicas int, directives ...Directive) Topology {
	return Topology(topology.Cluster(masters, replicas, directives...))
}

// Unassembled returns the topology with nodes that start without knowing each other. Those of a cluster have no slots either: make a
// cluster of them with [Lab.CreateCluster], with CLUSTER MEET, ADDSLOTS and REPLICATE, or with redis-cli --cluster create. Sentinels
// discover the replicas and each other within seconds, through the master that they watch.
func (t Topology) Unassembled() Topology {
	t = t.clone()
	for i := range t.Nodes {
		t.Nodes[i].Alone = t.Nodes[i].Cluster || t.Nodes[i].Sentinel
	}
	return t
}

// Beside returns the IDs of the replicas on the same host as their master: one power cut takes both.
func (t Topology) Beside() []string {
	host := map[string]string{}
	for _, s := range t.Nodes {
		host[s.ID] = s.Host
	}
	var found []string
	for _, s := range t.Nodes {
		if s.Follows != "" && s.Host != "" && s.Host == host[s.Follows] {
			found = append(found, s.ID)
		}
	}
	return found
}

// OnHost returns the IDs of the nodes on a host, or in a rack or zone. Commands take these names in place of a node's: "kill zone-a".
func (t Topology) OnHost(label string) []string {
	var ids []string
	for _, s := range t.Nodes {
		if s.Host == label || strings.HasPrefix(s.Host, label+"/") || strings.HasSuffix(s.Host, "/"+label) {
			ids = append(ids, s.ID)
		}
	}
	return ids
}

// Places returns the names of the topology's zones, and then those of its hosts.
func (t Topology) Places() []string { return t.plan().Places() }

// WithHosts returns the topology with its nodes spread over the given hosts, in turn. A label may name a rack or zone before the host:
// "rack-1/host-1". The replicas of a cluster swap masters until each is as far from its own master as possible.
func (t Topology) WithHosts(hosts ...string) Topology { return Topology(t.plan().WithHosts(hosts...)) }

// Planned returns the topology with the masters, slots and replicas that redis-cli --cluster create would choose for its nodes. replicas
// is the number for each master. Masters are spread over as many hosts as possible, and replicas are on other hosts than their masters;
// [Topology.Beside] lists the replicas for which there is no such host. Like redis-cli, Planned refuses fewer than 3 masters, though
// servers accept them.
//
//	plan, err := lab.Cluster(6, 0).WithHosts("a", "a", "b", "b", "c", "c").Planned(1)
func (t Topology) Planned(replicas int) (Topology, error) {
	t = t.clone()
	if err := topology.PlanSlotsAndReplicas(t.Nodes, replicas); err != nil {
		return Topology{}, err
	}
	return t, nil
}

// planText describes the plan for people: one line for each node, masters first.
func (t Topology) planText() string {
	var masters, replicas strings.Builder
	for _, s := range t.Nodes {
		host := cmp.Or(s.Host, "-")
		switch {
		case s.Follows != "":
			fmt.Fprintf(&replicas, "%s on %s: replica of %s\n", s.ID, host, s.Follows)
		case len(s.Slots) > 0:
			first, last := s.Slots[0].First, s.Slots[0].Last
			fmt.Fprintf(&masters, "%s on %s: master of slots %d-%d (%d)\n", s.ID, host, first, last, last-first+1)
		}
	}
	text := masters.String() + replicas.String()
	if beside := t.Beside(); len(beside) > 0 {
		text += "Warning: on the same host as its master: " + strings.Join(beside, ", ") + "\n"
	}
	return strings.TrimSuffix(text, "\n")
}

// withCommonPorts gives each node with an IP of its own the port of the first such node of its kind. It changes t's nodes.
func (t Topology) withCommonPorts() Topology {
	for i, s := range t.Nodes {
		if s.HasOwnIP() {
			first := slices.IndexFunc(t.Nodes, func(o NodeSpec) bool { return o.HasOwnIP() && o.PortGroup() == s.PortGroup() })
			t.Nodes[i].Port = t.Nodes[first].Port
		}
	}
	return t
}

// TopologyNames lists what ParseTopology accepts, for help texts. Settings may follow: "sentinel:3,2 down-after-milliseconds=1500".
const TopologyNames = topology.Names

// ErrNoSuchTopology is wrapped in the error of ParseTopology when it doesn't know a name.
var ErrNoSuchTopology = topology.ErrNoSuchTopology

// ParseTopology returns the topology that a text describes, with its settings: "one-to-many:3", "tree:2,1", "cluster
// cluster-node-timeout=5000". A value with spaces stands in quotes: save="60 1". A topology may have up to 250 nodes, sentinels included.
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

// Validate returns everything that is wrong with the topology.
func (t Topology) Validate() error { return t.plan().Validate() }
