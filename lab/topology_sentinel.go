package lab

import (
	"redislab/lab/backend"
	"redislab/lab/internal/nodes/topology"
)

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
