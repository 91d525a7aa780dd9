package exercises_test

import (
	"slices"

	"redislab/exercises/documents"
)

func clusterBuildingClaims() []lessonClaims {
	return []lessonClaims{
		{documents.ClusterID, slices.Concat(newClusterClaims(), clusterInsideClaims(), clusterFailureClaims())},
		{documents.SlotsAndSettingsID, slotsAndSettingsClaims()},
		{documents.ResizeID, slices.Concat(resizeSetUpClaims(), resizeMoveClaims(), resizeFailoverClaims())},
		{documents.RetireID, []claim{spareNodesClaim()}},
	}
}

func newClusterClaims() []claim {
	return []claim{
		{
			step: "start", teaches: "each node writes its own nodes.conf",
			bug:  "nodes.conf is never written",
			file: "internal/part/clusterio/nodesconf/nodesconf.go", right: "if !out.Sync {", extra: "return nil",
			check: "its own nodes.conf",
		},
		{
			step: "start", teaches: "the bus port is the port plus 10000",
			bug: "the bus port is 1000 above the port",

			file: "internal/part/clusterio/bus.go", after: "return sh.PlaintextPort() + busPortOffset",
			right: "busPortOffset", wrong: "1000",
			check: "bus port",
		},
		{
			step: "create", teaches: "create warns that replicas share a host with their masters",
			bug:  "create doesn't look at the hosts",
			file: "client/cli/cluster_create.go", right: "antiAffinityCost(p.Replicas) > 0", wrong: "false",
			check: "three masters share",
		},
		{
			step: "create", teaches: "with --cluster-replicas 1, three of six nodes become masters",
			bug:  "create ignores --cluster-replicas",
			file: "client/cli/cluster_create.go", after: "p := clusteradmin.NewPlan(", right: "m.cluster.replicas", wrong: "0",
			check: "three masters share",
		},
		{
			step: "again", teaches: "create refuses nodes that know each other",
			bug:  "only keys make a node not empty",
			file: "client/cli/cluster_create.go", right: "others > 0 || keys > 0", wrong: "keys > 0",
			check: "second create is refused",
		},
		{
			step: "tags", teaches: "only the hash tag decides the slot",
			bug:  "KEYSLOT hashes the braces too",
			file: "machine/cluster/command.go", after: "func (rep *reporter) cmdKeySlot", right: "[]byte(args[0])",
			wrong: `[]byte(strings.ReplaceAll(args[0], "{", "("))`,
			check: "only the hash tag",
		},
		cliStaysClaim("tags", "one master has both"),
		{
			step: "kill", teaches: "the node timeout is 15 seconds",
			bug:  "the default node timeout is 5 seconds",
			file: "engine/config/table_subsystems.go", after: `{"cluster-node-timeout"`, right: `"15000"`, wrong: `"5000"`,
			check: "takes a timeout and votes",
		},
		{
			step: "kill", teaches: "the other masters elect the replica",
			bug:  "a replica takes over without asking",
			file: "machine/cluster/election.go", after: "case !e.votesRequested:", right: "m.askForVotes()",
			extra: "m.bumpEpoch(); m.replaceMaster(); return",
			check: "takes a timeout and votes",
		},
		{
			step: "rejoin", teaches: "a replaced master returns as a replica",
			bug:  "a replaced master stays an empty master",
			file: "machine/cluster/ownership.go", right: "emptied && (m.options.AllowReplicaMigration || failover)",
			wrong: "false",
			check: "as a replica of its successor",
		},
	}
}

func cliStaysClaim(step, check string) claim {
	return claim{
		step: step, teaches: "redis-cli -c follows a redirection",
		bug:  "redis-cli -c stays at its node",
		file: "client/cli/send_command.go", after: "next, valid := parseAddress(to.To)", right: "!p.clusterMode",
		wrong: "true",
		check: check,
	}
}

func clusterInsideClaims() []claim {
	return []claim{
		{
			step: "modulo", teaches: "hash % N moves three quarters of the keys",
			noBug: "the server only does the arithmetic",
		},
		{
			step: "ring", teaches: "the hashes of a removed server go to the next one",
			bug:  "ZREM removes nothing",
			file: "engine/data/zset.go", after: "func zrem(", right: "o != nil", wrong: "false",
			check: "hash 100 belongs to B",
		},
		{
			step: "slots", teaches: "a key's slot is always CRC16(key) % 16384",
			bug:  "only the first 32 bytes of a key count",
			file: "machine/cluster/command.go", after: "func (rep *reporter) cmdKeySlot", right: "args[0]",
			wrong: "args[0][:min(32, len(args[0]))]",
			check: "hashes to slot",
		},
		{
			step: "masters", teaches: "each key goes on to its master's replica",
			bug:  "a replica drops its master's writes",
			file: "internal/part/clusterio/route.go", right: "if sh.slotStatsEnabled {",
			extra: `if c.HasFlag(clients.FlagMaster) && spec.Name == "set" { return "ERR dropped" }`, late: true,
			check: "and its replicas have that key",
		},
		{
			step: "replica-read", teaches: "a replica serves reads only after READONLY",
			bug:  "a replica serves any read",
			file: "internal/part/clusterio/route.go", right: "c.HasFlag(clients.FlagReadOnly)", wrong: "true",
			check: "with MOVED",
		},
		{
			step: "replica-read", teaches: "READWRITE undoes READONLY",
			bug:  "READWRITE does nothing",
			file: "internal/part/clusterio/route.go", right: "c.Flags &^= flag",
			check: "with MOVED",
		},
		{
			step: "gossip", teaches: "each PING and PONG gossips about a few other nodes",
			bug:  "a PONG has no gossip",
			file: "machine/cluster/gossip.go", right: "m.addExtensions(p, l)", extra: "if kind == bus.Pong { p.Gossip = nil }",
			check: "packets carry gossip",
		},
		{
			step: "ping-rate", teaches: "a node pings one node a second",
			bug:  "a node pings twice a second",
			file: "machine/cluster/tick.go", right: "m.ticks%ticksPerPing", wrong: "m.ticks%(ticksPerPing/2)",
			check: "one ping a second",
		},
		{
			step: "ping-rate", teaches: "a node pings one node a second",
			bug:  "a node pings only silent nodes",
			file: "machine/cluster/tick.go", after: "if m.ticks%ticksPerPing", right: "m.pingStalestNode()", late: true,
			check: "one ping a second",
		},
		wrongRedirectionClaim("redirect", true),
	}
}

func wrongRedirectionClaim(step string, late bool) claim {
	return claim{
		step: step, teaches: "MOVED names the slot and its master",
		bug:  "MOVED names the next slot",
		file: "machine/cluster/route.go", after: `fmt.Sprintf("%s %d %s:%d"`, right: "q.Slot", wrong: "q.Slot+1", late: late,
		check: "names the slot's master",
	}
}

func clusterFailureClaims() []claim {
	return []claim{
		earlySuspicionClaim("suspect", true),
		loneVerdictClaim("suspect"),
		{
			step: "suspect", teaches: "a node that learns that most masters agree broadcasts FAIL",
			bug:  "nobody broadcasts FAIL",
			file: "machine/cluster/failure.go", right: "d.tellAll(n)",
			check: "takes the node timeout and most masters",
		},
		{
			step: "elect", teaches: "only masters answer a request for votes",
			bug:  "replicas vote too",
			file: "machine/cluster/election.go", right: "m.me.isReplica() || m.me.slotCount == 0", wrong: "false",
			check: "only masters vote",
		},
		{
			step: "elect", teaches: "the replica asks for votes about 20 seconds after the kill",
			bug:  "the replica waits 20 seconds more",
			file: "machine/cluster/election.go", right: "m.election.schedule()", extra: "defer func() { e.startAt += 20000 }()",
			check: "only masters vote",
		},
	}
}

func earlySuspicionClaim(step string, late bool) claim {
	return claim{
		step: step, teaches: "a node suspects another after the node timeout",
		bug:  "half the node timeout is enough",
		file: "machine/cluster/tick.go", right: "min(waited, silent) > timeout", wrong: "min(waited, silent) > timeout/2",
		late:  late,
		check: "takes the node timeout and most masters",
	}
}

func loneVerdictClaim(step string) claim {
	return claim{
		step: step, teaches: "a failure needs the agreement of most masters",
		bug:  "one suspicion is a failure",
		file: "machine/cluster/failure.go", right: "if atOnce {", extra: "d.declareFailed(n); return",
		check: "takes the node timeout and most masters",
	}
}

func slotsAndSettingsClaims() []claim {
	return []claim{
		{
			step: "batch", teaches: "the keys of one command must share a slot",
			bug:  "one master is enough",
			file: "internal/part/clusterio/route.go", right: "at != k.slot", wrong: "!k.sh.machine.Owns(at)",
			check: "CROSSSLOT",
		},
		{
			step: "batch", teaches: "a transaction also needs one slot",
			bug:  "EXEC may use two slots",
			file: "internal/part/clusterio/route.go", right: "keys.crossSlot",
			wrong: `keys.crossSlot && spec.Name != "exec"`,
			check: "a transaction too",
		},
		{
			step: "batch", teaches: "a cluster has only database 0",
			bug:  "SELECT 1 is accepted",
			file: "internal/part/clients/cmd_connection.go", right: "ctx.Error(command.ErrClusterSelect)",
			extra: "ctx.OK(); return",
			check: "SELECT 1",
		},
		{
			step: "settings", teaches: "CONFIG GET shows cluster-slave-validity-factor",
			bug:  "the old name is unknown",
			file: "engine/config/table_subsystems.go", right: `"cluster-slave-validity-factor"`, wrong: `""`,
			check: "has the setting",
		},
		{
			step: "shard", teaches: "a lost slot stops reads too",
			bug:  "reads go on while the cluster is down",
			file: "machine/cluster/route.go", right: "!h.options.AllowReadsWhenDown", wrong: "false",
			check: "with CLUSTERDOWN",
		},
		{
			step: "shard", teaches: "a lost slot stops writes",
			bug:  "writes go on while the cluster is down",
			file: "machine/cluster/route.go", after: "return errCrossSlot", right: "m.health.down",
			wrong: "m.health.down && !q.Write",
			check: "the answer is: nothing",
		},
		{
			step: "routine", teaches: "CLUSTER INFO counts the slots that work",
			bug:  "a failed master's slots count as working",
			file: "machine/cluster/command_topology.go", right: `line("cluster_state", &m.health)`, extra: "ok += fail",
			check: "slot counts and log agree",
		},
		{
			step: "routine", teaches: "the log says when a failure began",
			bug:  "failures aren't logged",
			file: "internal/part/clusterio/clusterio.go", right: "sh.Logf(clusterLogLevels[out.Level]",
			extra: `if len(out.Text) > 7 && (out.Text[:4] == "FAIL" || out.Text[:7] == "Marking") { return }`,
			check: "slot counts and log agree",
		},
		{
			step: "files", teaches: "a node's cluster-config-file has its ID, peers and slots",
			bug:  "nodes.conf lacks the peers",
			file: "machine/cluster/nodes_conf_state.go", right: "!n.hasFlag(bus.InHandshake)", wrong: "n == m.me",
			check: "its ID, peers and slots",
		},
		{
			step: "files", teaches: "cluster-config-file changes only with a restart",
			bug:  "CONFIG SET accepts cluster-config-file",
			file: "engine/config/table_subsystems.go", after: `{"cluster-config-file"`, right: "immutable", wrong: "0",
			check: "the files of",
		},
		{
			step: "coverage", teaches: "without full coverage, a master serves its own slots",
			bug:  "full coverage is always required",
			file: "machine/cluster/health.go", right: "h.options.RequireFullCoverage", wrong: "true",
			check: "GET hello",
		},
	}
}
