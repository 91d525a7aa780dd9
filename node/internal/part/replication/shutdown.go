package replication

import (
	"slices"

	"redislab/node/redis/version"
	"redislab/node/resp"
)

// HasLaggingReplicas reports whether a replica lacks bytes of the stream, or its snapshot.
func (rep *Shell) HasLaggingReplicas() bool {
	return slices.ContainsFunc(rep.master.replicaLinks, func(l *replicaLink) bool { return l.ackOffset != rep.history.Offset })
}

// LogReplicaLag logs which replicas are behind, and how many are in sync.
func (rep *Shell) LogReplicaLag() {
	all, behind := len(rep.master.replicaLinks), 0
	for _, l := range rep.master.replicaLinks {
		if l.ackOffset == rep.history.Offset {
			continue
		}
		behind++
		lag := rep.replicaLagSeconds(l)
		rep.LogRoutine("Lagging replica %s reported offset %d behind master, lag=%d, state=%s.", l.name(), rep.history.Offset-l.ackOffset, lag, l.state)
	}
	if all > 0 {
		rep.Noticef("%d of %d replicas are in sync when shutting down.", all-behind, all)
	}
}

// ShutdownFailoverSince is the release that has SHUTDOWN SAFE and SHUTDOWN FAILOVER. A default node lacks them, because its replicas don't
// tell it their IDs.
const ShutdownFailoverSince = version.Valkey90

// HandOverAtShutdown tells a replica that has the whole stream to start an election at once. All replicas get the command, so all must understand it.
func (rep *Shell) HandOverAtShutdown() {
	if !rep.ClusterOpen || rep.Cluster.Machine().IsReplica() {
		return
	}
	successor := ""
	for _, l := range rep.master.replicaLinks {
		if !l.readsValkey9 {
			rep.Noticef("Unable to perform auto failover on shutdown since there are legacy replicas.")
			return
		}
		if l.state == replicaOnline && l.ackOffset == rep.history.Offset && l.clusterID != "" {
			successor = l.clusterID
		}
	}
	if successor == "" {
		rep.Noticef("Unable to find a replica to perform the auto failover on shutdown.")
		return
	}
	rep.feedStream(resp.AppendCommand(nil, "CLUSTER", "FAILOVER", "FORCE", "REPLICAID", successor))
	rep.Noticef("Perform auto failover to replica %s on shutdown.", successor)
}
