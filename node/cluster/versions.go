package cluster

import (
	"strings"

	"redislab/node/version"
)

// The releases that changed the cluster.
const (
	shardIDs        = version.Redis72  // shards have IDs, and CLUSTER SHARDS groups nodes by them
	auxFields       = version.Redis72  // nodes.conf has name=value after each address
	extensions      = version.Redis72  // packets tell the shard, the node's name and forgotten nodes
	bothPorts       = version.Redis72  // nodes know each other's ports with and without TLS
	spreadForget    = version.Redis72  // CLUSTER FORGET reaches all nodes, and can be repeated
	namedLogs       = version.Redis72  // the log has a node's name after its ID, and fewer warnings
	loneJudge       = version.Redis72  // the only master with slots needs no reports to mark a node as failed
	valkeyBus       = version.Valkey80 // extensions are negotiated; addresses for clients; light headers
	replicatedMoves = version.Valkey80 // replicas know which slots their master moves, so a move outlasts a failover
	valkeyLogs      = version.Valkey80 // the log says primary, and tells more about shards
	slotStats       = version.Valkey80 | version.Redis82
)

// remark logs an ordinary step, which is a warning in Redis 7.0.
func (m *Machine) remark(format string, args ...any) {
	m.log(since(m, namedLogs, Notice, Warning), format, args...)
}

// detail logs what only Valkey logs.
func (m *Machine) detail(format string, args ...any) {
	if m.speaks.Behaves(valkeyLogs) {
		m.log(Notice, format, args...)
	}
}

// since returns later if the machine has a change, and otherwise before.
func since[T any](m *Machine, change version.Version, later, before T) T {
	if m.speaks.Behaves(change) {
		return later
	}
	return before
}

// label returns what the log calls a node.
func (m *Machine) label(n *node) string {
	if m.speaks.Behaves(namedLogs) {
		return n.id + " (" + n.name + ")"
	}
	return n.id
}

// inShard is label, followed by the node's shard in Valkey's log.
func (m *Machine) inShard(n *node) string {
	return m.label(n) + since(m, valkeyLogs, " in shard "+n.shard, "")
}

// masterWord returns what the log calls a master.
func (m *Machine) masterWord() string { return since(m, valkeyLogs, "primary", "master") }

// reworded returns a reason for the log. Events have the same words in all versions.
func (m *Machine) reworded(reason string) string {
	return strings.ReplaceAll(reason, "master", m.masterWord())
}
