package runbook

import (
	"slices"
	"strconv"

	"redislab/lab/evidence/kinds"
)

func (p *plan) repairDisk() {
	n := p.Node
	if !n.CantSave && !n.CantAppend {
		return
	}
	// The bad disk may be all that keeps a master that has lost keys from overwriting a replica.
	master := p.master()
	fuller := filter(p.others(master), func(o *Node) bool { return master != nil && !o.IsLinked && o.Keys > max(master.Keys, 0) })
	for _, o := range filter(fuller, func(o *Node) bool { return !o.CantSave }) {
		p.save(o)
	}
	if n.Keys != 0 && (n.IsMaster || n.IsLinked) {
		p.download(n)
	}
	p.copyFiles(n)
	repair := p.add(n, "",
		"Remove the cause that the log of %s names, even if a backup failed: a full disk, permissions, or too little memory.",
		"即使备份失败，也请排除 %s 的日志指出的原因：磁盘已满、权限不对或内存不足。")
	if len(fuller) > 0 {
		repair.overwrites(newest(fuller), master)
	}
	if n.CantSave {
		p.add(n, until(n.cli("INFO persistence"), "rdb_last_bgsave_status:ok", n.cli("BGSAVE")),
			"Have %s write a snapshot.", "让 %s 写出快照。").sends(opensWrites, "BGSAVE").
			erases("Its previous snapshot, which you have copied.", "它的上一份快照（之前已复制）。")
	}
	if n.CantAppend {
		p.add(n, "", "Have %s rewrite its append-only file.", "让 %s 重写 AOF 文件。").sends(opensWrites, "BGREWRITEAOF").
			erases("Its old append-only file, which you have copied.", "它原来的 AOF 文件（之前已复制）。")
		p.awaitAOF(n)
	}
}

// raiseMaxmemory treats the master first, which ends the outage, and then each replica whose limit would undo that in a failover.
func (p *plan) raiseMaxmemory() {
	const spareMB = 16
	mb := p.Node.Memory>>20*5/4 + spareMB
	size := strconv.FormatInt(mb, 10) + "mb"
	p.add(p.Node, "",
		"Raise maxmemory on %s to %d MB, if its host has room for that and a fork.",
		"如果主机的内存足够（还要算上 fork），请把 %s 的 maxmemory 调到 %d MB。", mb).sends(opensWrites, "CONFIG", "SET", "maxmemory", size)
	p.rewriteConfig(p.Node)
	for _, n := range filter(p.others(p.Node), func(n *Node) bool { return !n.HasReplied || n.MaxMemory > 0 && n.MaxMemory < mb<<20 }) {
		p.add(n, n.cli("CONFIG SET maxmemory", size)+" && "+n.cli("CONFIG REWRITE"),
			"Do the same on %s, unless its limit is higher. Otherwise a failover brings the error back.",
			"除非 %s 的上限更高，否则对它也做同样的修改，不然故障转移之后错误会再次出现。")
	}
}

// freeConnections asks the host, since the server refuses redis-cli like any other client.
func (p *plan) freeConnections() {
	n := p.Node
	p.add(n, "ss -Htn state established sport = "+quote(":"+n.port())+` | awk '{sub(/:[0-9]+$/, "", $4); print $4}' | sort | uniq -c | sort -rn`,
		"On the host of %s, count its connections by the host that holds them.", "在 %s 的主机上，按来源主机统计它的连接数。")
	p.add(n, "", "Stop or restart the client that holds too many connections to %s. Don't restart the server, which can lose data.",
		"停止或重启占用 %s 过多连接的客户端。不要重启服务器，那可能丢失数据。")
	for _, o := range append([]*Node{n}, p.others(n)...) {
		p.add(o, o.cli(`CONFIG SET maxclients "${MAXCLIENTS:?}"`)+" && "+o.cli("CONFIG REWRITE"),
			"If your clients do need more connections, set the shell variable MAXCLIENTS, and raise the limit on %s.",
			"如果客户端确实需要更多连接，请设置 shell 变量 MAXCLIENTS，并调高 %s 的上限。")
	}
}

// barReplica keeps an empty replica from being promoted.
func (p *plan) barReplica() {
	n, command := p.Node, "CONFIG SET replica-priority 0"
	if len(p.Cluster) > 0 {
		command = "CONFIG SET cluster-replica-no-failover yes"
	}
	p.add(n, n.cli(command), "Keep the empty replica %s from being promoted. Set the old value again once it has synced.",
		"不要让空的从节点 %s 被提升。它完成同步后，请改回原值。")
}

func (p *plan) waiveReplicas() {
	n := p.Node
	p.add(n, n.cli("INFO replication"), "Check which replicas %s misses, and whether one of them has become the master.",
		"查看 %s 缺少哪些从节点，以及其中是否有节点已成为主节点。")
	p.add(n, "",
		"If none has and writes can't wait, let %s write alone. Set the old value again when the replicas are back.",
		"如果没有，而写入又不能等，就让 %s 单独接受写入。从节点恢复后请改回原值。").
		sends(opensWrites, "CONFIG", "SET", "min-replicas-to-write", "0").
		erases("Nothing now, but a failover loses the writes that no replica has.",
			"现在不会，但故障转移会丢失从节点没有收到的写入。")
}

func (p *plan) unpause() {
	n, command := p.Node, []string{"CLIENT", "UNPAUSE"}
	if n.IsHandingOver {
		command = []string{"FAILOVER", "ABORT"}
	}
	p.add(n, "", "End the pause on %s, unless another node is taking over from it.",
		"除非有其他节点正在接替 %s，否则请结束它的暂停。").sends(opensWrites, command...)
}

func (p *plan) killScript() {
	n := p.Node
	if p.Problem == kinds.BusyFunction {
		p.add(n, "", "Stop the function on %s.", "终止 %s 上的函数。").sends(opensWrites, "FUNCTION", "KILL")
	} else {
		p.add(n, "", "Stop the script on %s.", "终止 %s 上的脚本。").sends(opensWrites, "SCRIPT", "KILL")
	}
	p.add(n, "",
		"If %s answers UNKILLABLE, the script has written. Wait if you can: ending the server loses what it hasn't saved.",
		"如果 %s 回复 UNKILLABLE，说明脚本已经写入过数据。请尽量等待：终止服务器会丢失尚未保存的数据。")
}

// setMasterauth needs the master's key count, since the link may be all that keeps an empty master from a replica.
func (p *plan) setMasterauth() {
	master := p.master()
	if master == nil || master.Keys < 0 || p.Problem != kinds.ReplicaAuth || p.LacksPermission {
		return
	}
	for _, n := range filter(p.others(master), func(n *Node) bool { return n.Keys >= 0 && !n.IsLinked }) {
		if n.Keys > 0 {
			p.save(n)
		}
		if n.Keys > 2*master.Keys {
			p.add(n, "", "Leave the link of %s down: its master %s has far fewer keys.",
				"不要恢复 %s 的连接：它的主节点 %s 的键少得多。", master)
			continue
		}
		p.changeMasterauth(n, master).overwrites(n, master)
		p.rewriteConfig(n)
	}
	if len(p.steps) > 0 && (p.Name != "" || len(p.Cluster) > 0) {
		p.add(master, "",
			"Make sure that %s and its other replicas have the same masterauth, since a failover changes their roles.",
			"确认 %s 和它的其他从节点的 masterauth 也与此一致，因为故障转移会改变它们的角色。")
	}
}

func (p *plan) changeMasterauth(replica, master *Node) *Step {
	if p.NeedsNoPassword {
		return p.add(replica, replica.cli("CONFIG SET masterauth ''"),
			"Clear the masterauth of %s, since its master %s has no password.",
			"清空 %s 的 masterauth，因为它的主节点 %s 没有密码。", master)
	}
	return p.add(replica, `printf %s "${MASTER_AUTH?}" | `+replica.cli("-x CONFIG SET masterauth"),
		"Give %s the password of %s, from the shell variable MASTER_AUTH. If the master has none, set MASTER_AUTH=''.",
		"通过 shell 变量 MASTER_AUTH 把 %[2]s 的密码交给 %[1]s。如果主节点没有密码，请设 MASTER_AUTH=''。", master)
}

func (p *plan) liftBufferLimit() {
	n := p.Node
	isWaiting := func(o *Node) bool { return !o.IsLinked }
	if n.IsMaster && n.Keys > 0 && slices.ContainsFunc(p.others(n), isWaiting) {
		p.removeBufferLimit()
	}
}

func (p *plan) removeBufferLimit() {
	n := p.Node
	p.add(n, "",
		"Lift the limit on %s until its replicas have synced, if its memory can hold the writes of that time.",
		"如果 %s 的内存容得下同步期间的写入，请暂时取消这个上限，直到从节点完成同步。").
		sends(reconnects, "CONFIG", "SET", "client-output-buffer-limit", "replica 0 0 0").overwritesReplicas(n)
}

// forgetSentinels needs a running master: a sentinel that is reset learns of the replicas only from the master.
func (p *plan) forgetSentinels() {
	master := p.master()
	if master == nil || p.Witness != nil || len(p.Sentinels) == 0 {
		return
	}
	p.add(master, "", "Find out whether the missing sentinels of %s are gone for good.",
		"查明 %s 缺少的哨兵是否不会再回来。")
	for _, s := range p.Sentinels {
		p.add(s, s.cli("SENTINEL RESET", p.Name),
			"If so, and the master is up, have %s forget them. Then give it 30 s to find the others again.",
			"如果是，且主节点正常，就让 %s 忘记它们，然后留 30 秒让它重新发现其他节点。")
	}
}

// renewID waits for the master, since one more vote could promote a replica that is behind.
func (p *plan) renewID() {
	n := p.Node
	p.add(n, n.cli("SHUTDOWN"), "While the master is up, turn off automatic restarts of the sentinel %s, and stop it.",
		"在主节点正常时，关闭哨兵 %s 的自动重启，然后停止它。")
	p.add(n, "", "Delete the `sentinel myid` line from the file of %s.", "从 %s 的配置文件里删除 `sentinel myid` 行。")
	p.add(n, "", "Start %s. It picks a new ID. Then check that each sentinel lists the others only once.",
		"启动 %s，它会生成新的 ID。然后确认每个哨兵的列表里没有重复的哨兵。")
}

func (p *plan) lowerQuorum() {
	count := len(p.Sentinels)
	if count < 3 || p.Quorum <= count || p.Witness != nil { // sentinels are missing, or would promote even an empty replica
		return
	}
	for _, s := range p.Sentinels {
		p.setQuorum(s, count)
	}
}

func (p *plan) setQuorum(sentinel *Node, sentinels int) {
	p.add(sentinel, "", "If %[2]d sentinels are all that you run, make their majority the quorum on %[1]s.",
		"如果总共只有 %[2]d 个哨兵，请在 %[1]s 上把 quorum 设为它们的多数。", sentinels).
		sends(allowsFailover, "SENTINEL", "SET", p.Name, "quorum", strconv.Itoa(sentinels/2+1))
}

// fixSlots leaves a cluster alone that was never created, or in which a node that is down may have the keys.
func (p *plan) fixSlots() {
	n := p.Node
	isMissed := func(o *Node) bool { return o.IsDown && (o.HasSlots || p.Problem == kinds.UnassignedSlots) }
	isReported := len(p.Cluster) == 0 && p.Problem == kinds.OpenSlot // by redis-cli, with no list of the nodes
	if !isReported && !slices.ContainsFunc(p.Cluster, func(o *Node) bool { return o.HasSlots }) || slices.ContainsFunc(p.Cluster, isMissed) {
		return
	}
	if isReported {
		p.add(n, "redis-cli --cluster backup "+quote(n.host()+":"+n.port())+` "$(mktemp -d ~/redis-backup.XXXXXX)"`,
			"Download a backup of every master, through %s.", "通过 %s 下载每个主节点的备份。").
			erases("Their previous snapshots, unless repl-diskless-sync is on.", "它们的上一份快照，除非开启了 repl-diskless-sync。")
	}
	for _, o := range filter(p.Cluster, func(o *Node) bool { return o.IsMaster && !o.IsDown }) {
		p.download(o)
	}
	if p.Problem == kinds.UnassignedSlots {
		// Redis 8 hides the keys of a slot that it doesn't own, so redis-cli would pick any master
		p.add(n, `redis-cli -u "redis://${OWNER:?}" CLUSTER ADDSLOTSRANGE "${FIRST:?}" "${LAST:?}"`,
			"If a running master had the slots that %s misses, set OWNER to its HOST:PORT, give it the slots FIRST to LAST, and stop here.",
			"如果 %s 缺少的槽原本属于某个运行中的主节点，请把 OWNER 设为它的 HOST:PORT，把 FIRST 到 LAST 的槽还给它，然后到此为止。")
	}
	// redis-cli moves only database 0. valkey-cli moves all, but picks a half-moved slot's owner first, by database 0 alone.
	program, en, zh := "redis-cli", "", ""
	switch {
	case slices.ContainsFunc(p.Cluster, func(o *Node) bool { return o.Databases > 1 }):
		program = "redislab-node"
		en = " This cluster has several databases: don't use redis-cli or valkey-cli, whose fix can erase keys outside database 0."
		zh = "这个集群有多个数据库：不要使用 redis-cli 或 valkey-cli，它们的 fix 可能清除 0 号数据库以外的键。"
	case !hasOneDatabase(p.Cluster):
		en, zh = " "+warnings[MovesSlots].En, warnings[MovesSlots].Zh
	}
	p.add(n, program+" --cluster fix "+quote(n.host()+":"+n.port()),
		"Unless a reshard is running or a master is missing, repair the slots through %s."+en,
		"如果没有正在进行的迁移，也不缺主节点，请通过 %s 修复这些槽。"+zh).does(RepairSlots).
		erases("The keys of a slot without an owner, unless its new owner has them.", "无主槽里的键，除非新的属主正好有它们。")
}

// forgetNodes waits while a master is down, because a failed replica may have its only copy.
func (p *plan) forgetNodes() {
	down := filter(p.Cluster, func(n *Node) bool { return n.IsDown && n.ID != "" })
	if len(down) == 0 || p.Node.IsDown || slices.ContainsFunc(down, func(n *Node) bool { return n.HasSlots }) {
		return
	}
	for _, n := range down {
		p.add(n, "", "Find out whether %s is gone for good. If not, start it with its nodes.conf, and stop here.",
			"查明 %s 是否不会再回来。如果不是，请带着 nodes.conf 启动它，然后到此为止。")
		p.add(p.Node, "redis-cli --cluster call "+quote(p.Node.host()+":"+p.Node.port())+" CLUSTER FORGET "+quote(n.ID),
			"If so, have %s and all other nodes forget %s.", "如果是，就让 %s 和其他所有节点忘记 %s。", n)
	}
}

func (p *plan) meet() {
	n := p.Node
	p.add(n, n.cli("CLUSTER NODES"), "Check whether %s lists the other nodes at addresses that they no longer have.",
		"检查 %s 记录的其他节点地址是否已经过时。")
	p.add(n, `echo "${NODES:?}" | xargs -n 2 `+n.cli("CLUSTER MEET"),
		"If so, set the shell variable NODES to `IP PORT IP PORT …` with their new addresses, and have %s meet them.",
		"如果是，请把 shell 变量 NODES 设为它们的新地址（`IP PORT IP PORT …`），让 %s 与它们握手。").
		erases("Whatever replicas have that their masters lack: compare `INFO keyspace` first.",
			"从节点上有而主节点上没有的数据：请先比较 `INFO keyspace`。")
}

// meetAgain gives a node the address of a member that it lists as noaddr. Only that member's own reply shows it.
func (p *plan) meetAgain() {
	if p.Other != nil && p.Other.HasReplied && p.Other.Host != "" {
		p.introduce(p.Node, p.Other)
	}
}

func (p *plan) introduce(n, other *Node) {
	p.add(n, "", "Tell %s where %s is now.", "把 %[2]s 现在的地址告诉 %[1]s。", other).
		sends(meets, "CLUSTER", "MEET", other.Host, other.Port).
		erases("Whatever replicas have that their masters lack: compare `INFO keyspace` first.",
			"从节点上有而主节点上没有的数据：请先比较 `INFO keyspace`。")
}
