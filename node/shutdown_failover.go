package node

import (
	"slices"

	"redislab/node/cluster"
	"redislab/node/resp"
	"redislab/node/slot"
	"redislab/node/version"
)

// shutdownFailoverSince is the release that has SHUTDOWN SAFE and SHUTDOWN FAILOVER. A default node lacks them, because its replicas don't
// tell it their IDs.
const shutdownFailoverSince = version.Valkey90

const errShutdownFailover = "ERR SHUTDOWN FAILOVER is only supported in cluster mode."

// clusterNode returns what the node knows of a member of its cluster.
func (n *Node) clusterNode(id string) (member cluster.NodeView, known bool) {
	nodes := n.cluster.machine.View().Nodes
	if at := slices.IndexFunc(nodes, func(v cluster.NodeView) bool { return v.ID == id }); at >= 0 {
		return nodes[at], true
	}
	return member, false
}

// ownsSlots reports whether the node is a master with slots.
func (n *Node) ownsSlots() bool {
	if n.cluster == nil || n.cluster.machine.IsReplica() {
		return false
	}
	me, _ := n.clusterNode(n.cluster.machine.MyID())
	return me.Slots != slot.Set{}
}

// mayLeaveCluster reports whether SAFE lets the shutdown go on.
func (n *Node) mayLeaveCluster(o shutdownOptions) bool {
	if !o.safe || !n.ownsSlots() {
		return true
	}
	verdict := "Can't exit."
	if o.force {
		verdict = "Exit anyway."
	}
	n.warnf("This is a voting primary. Shutting down may cause the cluster to go down. %s", verdict)
	return o.force
}

// handOverAtShutdown tells a replica that has the whole stream to start an election at once. All replicas get the command, so all must understand it.
func (n *Node) handOverAtShutdown() {
	if n.cluster == nil || n.cluster.machine.IsReplica() {
		return
	}
	successor := ""
	for _, l := range n.master.replicaLinks {
		if !l.readsValkey9 {
			n.noticef("Unable to perform auto failover on shutdown since there are legacy replicas.")
			return
		}
		if l.state == replicaOnline && l.ackOffset == n.replHistory.Offset && l.clusterID != "" {
			successor = l.clusterID
		}
	}
	if successor == "" {
		n.noticef("Unable to find a replica to perform the auto failover on shutdown.")
		return
	}
	n.feedStream(resp.AppendCommand(nil, "CLUSTER", "FAILOVER", "FORCE", "REPLICAID", successor))
	n.noticef("Perform auto failover to replica %s on shutdown.", successor)
}
