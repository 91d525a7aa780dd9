package runbook

import (
	"cmp"
	"fmt"
	"slices"

	"redislab/lab/evidence/kinds"
)

// recoverMaster gives a shard whose master is down a master with the best copy of the data.
func (p *plan) recoverMaster() {
	old, replicas := p.Node, p.others(p.Node)
	isServed := slices.ContainsFunc(replicas, func(n *Node) bool { return n.IsMaster })
	isReached := len(replicas) > 0 && !slices.ContainsFunc(replicas, func(n *Node) bool { return !n.IsLinked })
	if !old.IsDown || isServed || isReached && p.Problem == kinds.MasterDown {
		return
	}
	best := newest(replicas)
	if best != nil {
		p.ruleOutSilent()
	}
	if replicas = p.others(old); p.locate(replicas) {
		return
	}
	if best == nil {
		p.restartMaster(old, replicas)
		return
	}
	p.saveCandidates(replicas)
	p.add(old, "",
		"Make sure that %s has ended, and that nothing restarts it. If it is only cut off, repair the network instead.",
		"确认 %s 已经退出，且不会被自动重启。如果它只是网络不通，请改为修复网络。").
		erases("If it still runs, what %s has only in memory.", "如果 %s 仍在运行，它仅存于内存的数据。", old)
	for _, n := range filter(p.Servers, func(n *Node) bool { return n.IsDown }) {
		p.add(n, n.copyCommand(), "Copy the data folder of %s, if you can reach its disk.",
			"如果还能访问 %s 的磁盘，请复制它的数据目录。")
	}
	if !slices.Contains(startProblems, p.Problem) {
		p.add(old, "",
			"If %s ran with `appendonly yes` in its file and its data is intact, start it and skip the rest: a replica may be behind.",
			"如果 %s 运行时配置文件里就有 `appendonly yes`，且数据完好，请启动它并跳过其余步骤：从节点的数据可能落后。").erasesUnsaved(old)
	}
	if best.NeverLinked {
		p.add(best, "",
			"%[1]s hasn't synced since it started, so its keys may be old or not its master's. "+
				"If %[2]s has better data files, start it with them and skip the rest.",
			"%[1]s 启动后从未同步过，它的键可能已过时，或并非来自主节点。如果 %[2]s 的数据文件更完整，请带着这些文件启动它，并跳过其余步骤。",
			old).erasesUnsaved(old)
	}
	p.confirmChoice(replicas)
	if p.Name != "" && p.Witness == nil { // sentinels would undo a promotion
		p.add(old, "", "Check that the sentinels run and consider %s down.", "确认哨兵正在运行，且认为 %s 已下线。")
		p.collect(best)
		return
	}
	p.promote(best)
	if slices.Contains(startProblems, p.Problem) {
		p.add(old, "", "Remove the cause that the log of %s names, but don't start it yet.",
			"排除 %s 的日志指出的原因，但先不要启动它。")
	}
	if len(p.Cluster) > 0 {
		p.add(old, "", "Start %s with its nodes.conf. It becomes a replica.",
			"带着 nodes.conf 启动 %s，它会成为从节点。").
			overwrites(old, best)
		return
	}
	p.add(old, "", "Start %s only with `replicaof %s %s` in its file, and without any damaged data files.",
		"先在 %s 的配置里写上 `replicaof %s %s` 并移走损坏的数据文件，再启动它。", best.host(), best.port()).overwrites(old, best)
}

func (s *Step) erasesUnsaved(n *Node) {
	s.erases("Whatever the files of %s lack, on its replicas too. Without files, that is everything.",
		"%s 的文件里没有的数据，从节点上的也一样。如果没有文件，就是全部数据。", n)
}

// promote replaces the master that is down.
func (p *plan) promote(n *Node) {
	switch w := p.Witness; {
	case len(p.Cluster) > 0:
		mode := "FORCE"
		if p.Problem == kinds.NoMajority || p.Problem == kinds.Election || !p.HasMajority {
			mode = "TAKEOVER" // it needs no votes
		}
		p.add(n, until(n.cli("INFO replication"), "role:master", n.cli("CLUSTER FAILOVER", mode)),
			"Promote %s.", "提升 %s。").sends(promotes, "CLUSTER", "FAILOVER", mode).overwrites(p.Node, n)
	case w != nil:
		// SENTINEL FAILOVER needs no votes, but it picks the replica itself, and refuses one whose link has been down
		// for long. A node that is a master already has no such link, and the sentinel remembers its last priority.
		// Among equal priorities it compares offsets, even those of different histories.
		equals := p.withPriority("1", n)
		rivals := filter(equals, func(o *Node) bool { return !n.includes(o) && o.Offset >= n.Offset })
		for i, o := range rivals {
			p.add(o, o.cli("CONFIG SET replica-priority 2"), "Keep the sentinels from choosing %s.", "不要让哨兵选中 %s。")
			p.awaitPriority("2", len(p.withPriority("2", nil))+i)
		}
		p.add(n, n.cli("CONFIG SET replica-priority 1"), "Make %s the sentinels' first choice.", "让 %s 成为哨兵的首选。")
		p.awaitPriority("1", len(equals)-len(rivals))
		p.makeMaster(n).overwrites(p.Node, n)
		p.failOver().overwritesReplicas(n)
		for _, o := range append(rivals, n) {
			p.add(o, o.cli("CONFIG SET replica-priority", cmp.Or(o.Priority, "100")), "Restore the priority of %s.",
				"恢复 %s 的优先级。")
			p.rewriteConfig(o)
		}
	default:
		p.makeMaster(n).overwrites(p.Node, n)
		p.lead(n)
	}
}

// failOver has the witness replace the master without asking the other sentinels.
func (p *plan) failOver() *Step {
	return p.add(p.Witness, p.whileDown(p.Witness.cli("SENTINEL FAILOVER", p.Name)),
		"Have %s announce the new master. It may answer INPROG or NOGOODSLAVE for a while.",
		"让 %s 通告新的主节点。它可能会暂时回复 INPROG 或 NOGOODSLAVE。").sends(allowsFailover, "SENTINEL", "FAILOVER", p.Name)
}

// withPriority returns the running servers with a replica-priority, except one.
func (p *plan) withPriority(priority string, except *Node) []*Node {
	return filter(p.others(except), func(n *Node) bool { return n.Priority == priority })
}

// awaitPriority waits until the witness sees a priority at more replicas than before.
func (p *plan) awaitPriority(priority string, before int) {
	replicas := p.Witness.cli("SENTINEL REPLICAS", p.Name)
	isSeen := fmt.Sprintf("[ $(%s | grep -A1 priority | grep -cx %s) -gt %d ]", replicas, priority, before)
	p.add(p.Witness, p.whileDown(isSeen+" && break"),
		"Wait until %s has seen that. If it takes a minute, check its password and route to the replica.",
		"等待 %s 看到这个变化。如果一分钟还没结束，请检查它连接从节点的密码和网络。")
}

// whileDown returns the line that repeats a command while the witness considers the master down.
func (p *plan) whileDown(command string) string {
	return "while " + p.Witness.cli("SENTINEL MASTER", p.Name) + " | grep -qw s_down; do " + command + "; sleep 1; done"
}

// lead brings the other servers and the clients to a new master.
func (p *plan) lead(n *Node) {
	p.rewriteConfig(n)
	p.follow(n, p.others(n)...)
	p.redirectClients(n)
}

// restartMaster is for a shard in which no running node is known to have keys.
func (p *plan) restartMaster(old *Node, replicas []*Node) {
	if slices.Contains(startProblems, p.Problem) && p.Problem != kinds.BadAOF {
		return
	}
	if len(replicas) == 0 {
		p.add(old, "",
			"Before you start %s, look for a running replica with keys, and if there is one, collect from it instead.",
			"启动 %s 之前，先查找是否有仍在运行且有数据的从节点；如果有，请改为从它收集状态。")
	}
	down := filter(p.Servers, func(n *Node) bool { return n.IsDown && n != old })
	p.copyFiles(slices.Concat([]*Node{old}, down, replicas)...)
	for _, n := range replicas {
		p.add(n, n.cli("DBSIZE"), "Don't promote %s: it is empty or has never synced. If it has keys now, stop and collect from it.",
			"不要提升 %s：它是空的，或从未同步过。如果它现在有键，请停下来，从它收集状态。")
	}
	for _, n := range down {
		p.add(old, "",
			"If %[2]s has newer data files than %[1]s, put them in place of the master's. Leave nodes.conf alone.",
			"如果 %[2]s 的数据文件比 %[1]s 的新，请用它们替换主节点的文件。不要动 nodes.conf。", n).overwrites(old, n)
	}
	if p.Problem == kinds.BadAOF { // given the manifest, the tool of Valkey 9 rejects an intact base file
		p.add(old, `redis-check-aof --fix "${AOF:?}"`,
			"On the host of %s, set AOF to the path of the newest .aof file, "+
				"and cut off the damage. Use the tool of the server's own version.",
			"在 %s 的主机上，把变量 AOF 设为最新的 .aof 文件的路径，"+
				"然后截掉损坏的部分。请使用与服务器同版本的工具。").
			erases("All writes after the damage.", "损坏位置之后的所有写入。")
	}
	p.add(old, "", "Start %s with its files. If it still runs, repair the network instead.",
		"带着数据文件启动 %s。如果它仍在运行，请改为修复网络。").erasesUnsaved(old)
	p.startReplicas(old, down)
}

func (p *plan) startReplicas(master *Node, nodes []*Node) {
	for _, n := range nodes {
		p.add(n, "", "Start %s once %s has the keys that you expect.",
			"确认 %[2]s 上有预期的键之后，再启动 %[1]s。", master).
			overwrites(n, master)
	}
}

// breakCircle makes a master of one of the replicas that replicate each other.
func (p *plan) breakCircle() {
	nodes := p.others(nil)
	if len(p.Cluster) > 0 || p.locate(nodes) {
		return
	}
	best := newest(nodes)
	if best == nil {
		return
	}
	p.saveCandidates(nodes)
	p.confirmChoice(nodes)
	p.makeMaster(best).overwritesReplicas(best)
	p.lead(best)
}

// endSplitBrain keeps Node as the master, unless it is empty.
func (p *plan) endSplitBrain() {
	keep, drop := p.Node, p.Other
	if drop == nil || p.locate([]*Node{keep, drop}) {
		return
	}
	if keep.Keys == 0 && drop.Keys > 0 && p.Name == "" {
		keep, drop = drop, keep
	}
	p.download(keep)
	p.redirectClients(keep)
	p.download(drop) // only now does the backup have its last write
	p.add(drop, "", "Have your application repeat on %[2]s the writes that only %[1]s got: Redis can't merge them.",
		"让应用把只写到 %s 的数据重新写入 %s：Redis 无法合并两份数据。", keep)
	p.follow(keep, drop)
	p.rewriteConfig(keep) // its file may still name the other as its master
}

// restore secures what is left after a loss, and then loads a snapshot.
func (p *plan) restore() {
	if p.Problem == kinds.StalePromotion && p.Node.Keys == 0 {
		p.ruleOutSilent()
	}
	master, down := p.master(), filter(p.Servers, func(n *Node) bool { return n.IsDown })
	if master == nil && len(down) > 0 {
		return // recoverMaster comes first
	}
	master = cmp.Or(master, p.Node)
	replicas := p.others(master)
	survivors := p.saveCandidates(filter(replicas, func(n *Node) bool { return !n.IsLinked && n.Keys > master.Keys }))
	p.copyFiles(down...) // the loss may not have reached them
	p.copyFiles(filter(p.others(nil), func(n *Node) bool { return !slices.Contains(survivors, n) })...)
	wasEmptied := p.Problem == kinds.EmptyRestart || p.Problem == kinds.Emptied
	hasMovedOn := master.Keys > 0 && len(survivors) == 0 && !wasEmptied
	if hasMovedOn || p.locate(p.others(nil)) || master != p.master() {
		return
	}
	for _, n := range down {
		p.add(n, `(cd "${COPY:?}" || exit; redis-server --port 0 --unixsocket s --appendonly yes --dbfilename from-aof.rdb & `+
			until("redis-cli -s s PING", "PONG", "kill -0 $! || exit")+"; redis-cli -s s SHUTDOWN SAVE)",
			"If %s kept an append-only file, set COPY to the copy of its folder, and make the snapshot from-aof.rdb there.",
			"如果 %s 使用 AOF，请把变量 COPY 设为其数据目录的副本，并在那里生成快照 from-aof.rdb。")
	}
	p.add(master, "",
		"Pick the newest snapshot with the lost keys from these copies or your backups: `redis-check-rdb FILE` counts keys. "+
			"Go on only if it is worth more than the %[2]d keys on %[1]s.",
		"从这些副本或你的备份里选出含有丢失数据的最新快照：`redis-check-rdb FILE` 会统计键数。只有它比 %s 上现有的 %d 个键更重要时才继续。", master.Keys)
	p.download(master)
	for _, n := range append(replicas, master) { // in this order, no replica can take over
		p.add(n, n.cli("SHUTDOWN NOSAVE"), "Turn off automatic restarts of %s, and stop it.",
			"关闭 %s 的自动重启，然后停止它。").
			erases("What %s has only in memory.", "%s 仅存于内存的数据。", n)
	}
	p.add(master, "", "Put that snapshot in the data folder of %s, under its dbfilename.",
		"把该快照放进 %s 的数据目录，文件名用它的 dbfilename。").
		erases("All writes since that snapshot.", "该快照之后的所有写入。")
	p.add(master, "", "Start %s with `appendonly no` and without replicaof in its file, or it discards the snapshot.",
		"在 %s 的配置里写上 `appendonly no` 并删除 replicaof 再启动，否则它会丢弃快照。")
	if master.HasAOF {
		p.add(master, until(master.cli("PING"), "PONG", "echo loading")+"; "+master.cli("CONFIG SET appendonly yes"),
			"Turn the append-only file of %s on again.", "重新开启 %s 的 AOF。").
			erases("Its old append-only file, which you have copied.", "它原来的 AOF 文件（之前已复制）。")
		p.awaitAOF(master)
		p.rewriteConfig(master)
	}
	p.startReplicas(master, replicas)
}

func (p *plan) awaitAOF(n *Node) {
	p.add(n, "while "+n.cli("INFO persistence")+
		" | grep -E 'aof_rewrite_(in_progress|scheduled):1|bgrewrite_status:err'; do sleep 1; done",
		"Wait until %s has written the file.", "等待 %s 写完该文件。")
}
