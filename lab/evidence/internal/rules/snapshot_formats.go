package rules

import (
	"redislab/lab/evidence/internal/state"
	"redislab/node/redis/rdb"
	"redislab/node/redis/version"
)

// olderReplica finds a replica that can't read its master's snapshots. Partial resyncs hide that, as after a failover.
func olderReplica(_ *state.State, n *state.Node) (match, bool) {
	master := n.Now().Master
	own, isKnown := releaseOf(n.Reply())
	theirs, isMasterKnown := releaseOf(master.Reply())
	if !isKnown || !isMasterKnown || canLoad(own, theirs) {
		return match{}, false
	}
	const fields = "redis_version valkey_version"
	m := saying(n, n.Version, master.Version).about(n, master)
	return m.quoting(n.Reply().Quotes(fields)...).quoting(master.Reply().Quotes(fields)...), true
}

// releaseOf returns false if the server hasn't replied with its version.
func releaseOf(s state.Reply) (version.Version, bool) {
	if s.Source == nil {
		return version.All, false
	}
	return version.Of("valkey_version:" + s.Info["valkey_version"] + " redis_version:" + s.Info["redis_version"])
}

func canLoad(replica, master version.Version) bool {
	sent := snapshotFormat(master)
	if master.IsValkey() && master >= version.Valkey91 { // it writes an older format for an older replica
		sent = rdb.Version11
	}
	isForeign := replica.IsValkey() != master.IsValkey() && sent > rdb.Version11
	return sent <= snapshotFormat(replica) && !isForeign
}

// snapshotFormat returns the RDB version that a release writes. It is also the newest that the release reads.
func snapshotFormat(v version.Version) int {
	const beforeRedis7 = 9 // older releases aren't told apart
	switch {
	case v >= version.Valkey90:
		return rdb.Version80
	case v.IsValkey():
		return rdb.Version11
	case v >= version.Redis88:
		return rdb.Version14
	case v >= version.Redis86:
		return rdb.Version13
	case v >= version.Redis74:
		return rdb.Version12
	case v >= version.Redis72:
		return rdb.Version11
	case v >= version.Redis70:
		return rdb.Version10
	}
	return beforeRedis7
}
