package exercises_test

func resizeSetUpClaims() []claim {
	return []claim{
		{
			step: "start", teaches: "nodes.conf begins with the node ID",
			bug:  "nodes.conf has another ID",
			file: "machine/cluster/nodes_conf_state.go", right: "n := &s.Nodes[i]",
			extra: `s.Nodes[i].ID = s.Nodes[i].ID[20:] + s.Nodes[i].ID[:20]`,
			check: "its own nodes.conf",
		},
		{
			step: "create", teaches: "without --cluster-yes, create waits for a yes",
			bug:  "create never asks",
			file: "client/cli/cluster_create.go", right: "!m.cluster.yes", wrong: "false",
			check: "three masters share",
		},
		{
			step: "plan", teaches: "the ranges have 5461, 5462 and 5461 slots",
			bug:  "the last master gets the odd slot",
			file: "client/cli/cluster_create.go", right: `m.printColored(colorPlain, "Master[%d]`,
			extra: "r.First, r.Last = i*16384/3, (i+1)*16384/3-1",
			check: "as redis-cli plans them",
		},
		{
			step: "check", teaches: "check reports a slot that is half moved",
			bug:  "check overlooks open slots",
			file: "client/cli/cluster_check.go", right: "len(open) > 0", wrong: "false",
			check: "finds a broken slot",
		},
		{
			step: "check", teaches: "check reports a slot without a master",
			bug:  "check overlooks one uncovered slot",
			file: "client/cli/cluster_check.go", right: "len(uncovered) == 0", wrong: "len(uncovered) <= 1",
			check: "finds a broken slot",
		},
		{
			step: "check", teaches: "one slot without a master stops the cluster",
			bug:  "one slot may be missing",
			file: "machine/cluster/health.go", right: "served == slot.Count", wrong: "served >= slot.Count-1",
			check: "finds a broken slot",
		},
		{
			step: "info", teaches: "cluster_size counts the masters that have slots",
			bug:  "cluster_size counts all nodes",
			file: "machine/cluster/command_topology.go", right: "m.health.mastersWithSlots", wrong: "len(m.nodes)",
			check: "cluster_size:3",
		},
		wrongRedirectionClaim("moved", false),
		cliStaysClaim("follow", "the master of hello"),
		spareNodesClaim(),
	}
}

func spareNodesClaim() claim {
	return claim{
		step: "spare", teaches: "the new nodes start in cluster mode",
		bug:  "a node that knows no other reports no cluster mode",
		file: "internal/part/info/info.go", after: `{"cluster_enabled"`, right: "r.InCluster()",
		wrong: "r.InCluster() && r.Cluster.BusConnectionCount() > 0", late: true,
		check: "cluster_enabled:1",
	}
}

func lostBatchClaim(step string, late bool) claim {
	return claim{
		step: step, teaches: "the keys move with their slots",
		bug:  "MIGRATE drops all keys of a batch but the first",
		file: "internal/part/migration/migration.go", right: "m.Request = resp.AppendCommand(",
		extra: `if len(m.Keys) > 0 { words[0], count = []byte("PING"), 1 }`, late: late,
		check: "has lost no key",
	}
}

func resizeMoveClaims() []claim {
	return []claim{
		{
			step: "join", teaches: "the node to add must be empty",
			bug:  "add-node takes any node",
			file: "client/cli/cluster_create.go", right: "others > 0 || keys > 0",
			wrong: `m.cluster.command == "create" && others+keys > 0`,
			check: "every member knows",
		},
		{
			step: "join", teaches: "a new master has no slots",
			bug:  "add-node hands over a slot",
			file: "client/cli/cluster_add_remove.go", right: `m.printColored(colorOK, "[OK] New node added`,
			extra: "_, _ = m.moveSlot(0, m.nodes[0], n)",
			check: "the answer is: none",
		},
		lostBatchClaim("reshard", false),
		{
			step: "reshard", teaches: "redis-cli takes a master's lowest slots",
			bug:  "reshard takes the highest slots",
			file: "client/cli/cluster_reshard.go", right: "share := int(", extra: "slices.Reverse(own)",
			check: "has slots",
		},
		{
			step: "replica", teaches: "--cluster-master-id names the replica's master",
			bug:  "add-node chooses the master itself",
			file: "client/cli/cluster_add_remove.go", right: `m.cluster.asReplica && id == ""`, wrong: "m.cluster.asReplica",
			check: "is an attached replica",
		},
		{
			step: "drain", teaches: "a master must give all its slots away before it leaves",
			bug:  "del-node overlooks the slots",
			file: "client/cli/cluster_add_remove.go", right: "n.Slots.Len() > 0", wrong: "false",
			check: "has given slots away",
		},
		lostBatchClaim("drain", true),
		lostBatchClaim("drain-more", true),
		lostBatchClaim("drain-rest", true),
		{
			step: "drain-rest", teaches: "a master that gives away its last slot becomes a replica",
			bug:  "an emptied master stays a master",
			file: "engine/config/table_subsystems.go", after: `{"cluster-allow-replica-migration"`, right: `"yes"`,
			wrong: `"no"`,
			check: "the answer is: a replica",
		},
		{
			step: "leave", teaches: "del-node resets the node, which keeps running",
			bug:  "CLUSTER RESET does nothing",
			file: "machine/cluster/command_nodes.go", right: "m.reset(hard)",
			check: "it is reset",
		},
		{
			step: "orphan", teaches: "CLUSTER REPLICATE gives a replica another master",
			bug:  "a replica ignores CLUSTER REPLICATE",
			file: "machine/cluster/command_nodes.go", after: "func (m *Machine) cmdReplicate(", right: "n := m.lookupNode(",
			extra: "if m.me.isReplica() { a.OK(); return }",
			check: "has a second replica",
		},
	}
}

func resizeFailoverClaims() []claim {
	return []claim{
		earlySuspicionClaim("detect", false),
		loneVerdictClaim("detect"),
		{
			step: "detect", teaches: "the cluster is down until a replica takes over",
			bug:  "a failed master's slots count as served",
			file: "machine/cluster/health.go", right: "!n.hasFlag(bus.Failed)", wrong: "true",
			check: "takes the node timeout and most masters",
		},
		{
			step: "recover", teaches: "a replaced master replicates its successor",
			bug:  "a replaced master follows another master",
			file: "machine/cluster/ownership.go", right: "m.replicate(by)",
			extra: "for _, n := range m.nodes { if n != by && n.slotCount > 0 { m.replicate(n); return } }", late: true,
			check: "as a replica of its successor",
		},
		{
			step: "recover", teaches: "with the barrier at 2, neither of two replicas moves to a master that has none",
			bug:  "a master may fall below the barrier",
			file: "machine/cluster/replicate.go", right: "working > m.options.MigrationBarrier",
			wrong: "working >= m.options.MigrationBarrier",
			check: "has a new master",
		},
		{
			step: "manual", teaches: "MFSTART makes the master pause writes",
			bug:  "the master doesn't pause",
			file: "machine/cluster/manual_failover.go", right: "m.emit(Pause{Ms: 2 * m.manualFailover.timeout()})",
			check: "no write is lost",
		},
		{
			step: "manual", teaches: "the replica catches up first",
			bug:  "the replica doesn't wait for its master's offset",
			file: "machine/cluster/manual_failover.go", right: "uint64(e.manualFailover.masterOffset) == e.data.Offset()",
			wrong: "true",
			check: "no write is lost",
		},
		{
			step: "read", teaches: "redis-cli -c finds the keys through any member",
			bug:  "redis-cli -c stays at its node",
			file: "client/cli/send_command.go", after: "next, valid := parseAddress(to.To)", right: "!p.clusterMode",
			wrong: "true",
			late:  true,
			check: "has run your GET",
		},
	}
}
