// Package event names the events that a node reports to its observer (node.Config.Observe). The comment on each kind says when the event occurs and
// which fields it has; all values are strings. The lab's own events are in package lab.
//
//	Observe: func(e node.Event) {
//		if e.Kind == event.ReplicaOnline {
//			fmt.Println(e.Fields["replica"], "has all data")
//		}
//	}
//
// This package is only wiring; the tests of package inproc cover it.
//
// The manual doesn't show this package's names, so it promises nothing.
package event

// The kinds of events.
const (
	Ready    = "node.ready"    // the node accepts connections; fields addr, runid
	Stopping = "node.stopping" // the node ends after SHUTDOWN or a signal
	Crashed  = "node.crashed"  // the node ends because of a fault in its own code; fields reason, command: what it was doing, report, wanted: "true" after DEBUG PANIC and the like

	SaveBegin = "save.begin" // BGSAVE begins, after a command or automatically
	SaveEnd   = "save.end"   // BGSAVE has ended; fields ok ("true", "false")

	// Of replication, on either side.
	Role     = "repl.role"     // the node becomes a replica or a master; fields role, and master of a replica, replid, replid2, second of a master
	FullSync = "repl.fullsync" // a full sync begins; fields offset, and on the master replica, diskless, on the replica id
	Continue = "repl.continue" // a partial sync begins: only the missing part of the stream is sent; fields offset, and on the master replica, bytes, on the replica id
	Failover = "repl.failover" // the command FAILOVER makes progress; fields state, as INFO has it in master_failover_state

	// On the master.
	PSync         = "repl.psync"          // a replica asks for data; fields replica, request
	ReplicaOnline = "repl.replica-online" // a replica has all data and follows the stream; fields replica
	ReplicaGone   = "repl.replica-gone"   // the connection to a replica is lost; fields replica

	// On the replica.
	PSyncSent  = "repl.psync-sent"  // the replica asks its master for data; fields request
	Flush      = "repl.flush"       // the replica deletes its old data, because the master's have arrived
	Load       = "repl.load"        // the replica loads the master's data
	LinkUp     = "repl.link-up"     // the replica follows the stream; fields master, offset
	LinkDown   = "repl.link-down"   // the replica has lost the connection to its master; fields master, reason
	LinkFailed = "repl.link-failed" // the replica could not connect or sync; fields master, reason

	// Sentinel is an event of a sentinel as Redis publishes it. Its fields are name ("+sdown"), payload and level, and what it is about:
	// master, role, instance, addr.
	Sentinel = "sentinel.event"

	// Of a node in a cluster. Other nodes are named by their IDs, 40 hexadecimal digits.
	ClusterState    = "cluster.state"    // the node begins or stops serving its slots; fields state ("ok", "fail")
	ClusterPFail    = "cluster.pfail"    // a node does not answer; fields node, and by: another one that says so
	ClusterFail     = "cluster.fail"     // a node is down according to most masters; fields node, and by: the one that told
	ClusterBack     = "cluster.back"     // a node that was down answers again; fields node, reason
	ClusterDelay    = "cluster.delay"    // this replica will ask for votes after a delay; fields delay (in ms), rank, offset
	ClusterElection = "cluster.election" // this replica asks the masters for their votes; fields epoch
	ClusterVote     = "cluster.vote"     // this master votes for a replica; fields node, epoch
	ClusterRefused  = "cluster.refused"  // this master refuses to vote for a replica; fields node, reason
	ClusterStuck    = "cluster.stuck"    // this replica's master is down, but it cannot replace it; fields reason
	ClusterWon      = "cluster.won"      // this replica has been elected and is now a master
	ClusterManual   = "cluster.manual"   // CLUSTER FAILOVER makes progress; fields state ("accepted", "forced", "takeover", "caught-up", "requested", "timeout"), node
	ClusterFollow   = "cluster.follow"   // the node begins to follow another master automatically; fields node
	ClusterEpoch    = "cluster.epoch"    // the node has a new config epoch; fields epoch, reason
	ClusterNode     = "cluster.node"     // a new node is known; fields node, addr, by: who told of it
	ClusterForget   = "cluster.forget"   // a node was removed; fields node
	ClusterRole     = "cluster.role"     // a node becomes a master or a replica; fields node, role, and master of a replica
	ClusterSlots    = "cluster.slots"    // slots have another owner; fields node, slots ("0-5460 7000"), epoch: its config epoch
	ClusterOpen     = "cluster.open"     // a slot begins or stops moving; fields slot, state ("importing", "migrating", "stable"), node: the other one

	// ClusterMigration is a step of an atomic slot migration. Its fields are name, operation ("export", "import"), slots, state and message as
	// in CLUSTER GETSLOTMIGRATIONS, and node: the other master, "" on a replica.
	ClusterMigration = "cluster.migration"
)
