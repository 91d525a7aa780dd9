package lab

import (
	"redislab/lab/backend"
	"redislab/lab/internal/nodes/topology"
)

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
func (t Topology) Beside() []string { return t.plan().Beside() }

// OnHost returns the IDs of the nodes on a host, or in a rack or zone. Commands take these names in place of a node's: "kill zone-a".
func (t Topology) OnHost(label string) []string { return t.plan().OnHost(label) }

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
	p, err := t.plan().Planned(replicas)
	return Topology(p), err
}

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
func (t Topology) WithSentinels(n int, watches ...backend.Watch) Topology {
	return Topology(t.plan().WithSentinels(n, watches...))
}
