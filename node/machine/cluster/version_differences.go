package cluster

import (
	"strconv"
	"strings"

	"redislab/node/redis/version"
)

// The releases that changed the cluster.
const (
	shardIDsSince         = version.Redis72                    // shards have IDs, and CLUSTER SHARDS groups nodes by them
	auxFieldsSince        = version.Redis72                    // nodes.conf has name=value after each address
	extensionsSince       = version.Redis72                    // packets tell the shard, the node's name and forgotten nodes
	bothPortsSince        = version.Redis72                    // nodes know each other's ports with and without TLS
	gossipForgetSince     = version.Redis72                    // CLUSTER FORGET reaches all nodes, and can be repeated
	nodeNamesInLogSince   = version.Redis72                    // the log has a node's name after its ID, and fewer warnings
	soleMasterFailSince   = version.Redis72                    // the only master with slots needs no reports to mark a node as failed
	resetChannelsSince    = version.Redis72                    // a replica that is reset ends the subscriptions to its master's shard channels
	valkeyBusSince        = version.Valkey80                   // extensions are negotiated; addresses for clients; light headers
	replicatedMovesSince  = version.Valkey80                   // replicas know which slots their master moves, so a move outlasts a failover
	valkeyLogsSince       = version.Valkey80                   // the log says primary, and tells more about shards
	votersOnlySince       = version.Valkey80                   // only masters with slots report failures
	uniqueRanksSince      = version.Valkey80                   // replicas with the same offset have different ranks
	sortedReplicasSince   = version.Valkey80                   // all nodes list a master's replicas in the same order
	dropHistorySince      = version.Valkey80                   // a node that joins another shard has offset 0 until it has synced
	emptyShardsSince      = version.Valkey80                   // a master without slots is replaced too
	leaveChannelsSince    = version.Redis74 | version.Valkey80 // a replica with a new master ends the subscriptions to the old one's shard channels
	askForExtensionsSince = version.Redis88 | version.Valkey80 // extensions go only to nodes that have set ExtData
	crossSlotFirstSince   = version.Redis88 | version.Valkey91 // CROSSSLOT comes before a slot without an owner
	internalSecretSince   = version.Redis88                    // the nodes agree on a secret

	// The changes from Valkey 8.1 to 9.1, of which only 9.1 was compared.
	fastElectionSince   = version.Valkey91 // shorter delays, none for the best replica, and no pause between two votes for one shard
	valkey9BusSince     = version.Valkey91 // ports for clients and zones; MEET is repeated; more changes are told to all nodes at once
	valkey9RepliesSince = version.Valkey91 // more fields, options and errors
	showsNewPortSince   = version.Valkey91 // a node's own line in CLUSTER NODES follows CONFIG SET port
	valkey9LogsSince    = version.Valkey91

	slotStatsSince = version.Valkey80 | version.Redis82
)

// logRoutine logs an ordinary step, which is a warning in Redis 7.0.
func (c *core) logRoutine(format string, args ...any) {
	c.log(byVersion(c.version, nodeNamesInLogSince, Notice, Warning), format, args...)
}

// logValkeyOnly logs what only Valkey logs.
func (c *core) logValkeyOnly(format string, args ...any) {
	if c.version.Behaves(valkeyLogsSince) {
		c.log(Notice, format, args...)
	}
}

// logValkey9 logs what only Valkey 9 logs.
func (c *core) logValkey9(level Level, format string, args ...any) {
	if c.version.Behaves(valkey9LogsSince) {
		c.log(level, format, args...)
	}
}

// byVersion returns later if a version has a change, and otherwise before.
func byVersion[T any](v, change version.Version, later, before T) T {
	if v.Behaves(change) {
		return later
	}
	return before
}

// nodeLogName returns what the log calls a node.
func (c *core) nodeLogName(n *node) string {
	if n.name == "" && c.version.Behaves(valkey9LogsSince) {
		host := n.ip
		if strings.Contains(host, ":") {
			host = "[" + host + "]"
		}
		return n.id + " (" + host + ":" + strconv.Itoa(n.port) + ")"
	}
	if c.version.Behaves(nodeNamesInLogSince) {
		return n.id + " (" + n.name + ")"
	}
	return n.id
}

// labelWithShard is nodeLogName, followed by the node's shard in Valkey's log.
func (c *core) labelWithShard(n *node) string {
	return c.nodeLogName(n) + byVersion(c.version, valkeyLogsSince, " in shard "+n.shardID, "")
}

// masterWord returns what the log calls a master.
func (c *core) masterWord() string { return byVersion(c.version, valkeyLogsSince, "primary", "master") }

// reasonForLog returns a reason for the log. Events have the same words in all versions.
func (c *core) reasonForLog(reason string) string {
	return strings.ReplaceAll(reason, "master", c.masterWord())
}
