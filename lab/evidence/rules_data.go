package evidence

import (
	"slices"

	"redislab/lab/internal/runbook"
	"redislab/node/event"
)

const explainedByRestart = "emptied lost-writes no-replica client-loading"

var restore = []runbook.Procedure{runbook.Restore}

// dataRules are about data that was lost: in a restart, in a full resync, or in a failover.
var dataRules = []rule{{
	kind: "empty-restart", tense: Now, later: pastAfterADay, effect: losesData,
	test: inRestart(ignoredSnapshot),
	words: Text{"The master %s restarted with appendonly newly on, so it ignored its snapshot and came up empty.",
		"主节点 %s 重启时新开启了 appendonly，因此忽略了快照，启动后是空的。"},
	advice: emptyRestartAdvice, procedures: restore, explains: explainedByRestart,
}, {
	kind: "empty-restart", tense: Now, later: pastAfterADay, effect: losesData,
	test: inRestart(missedFiles),
	words: Text{"The master %s saved its data, but restarted without it. Probably `dir`, dbfilename, the volume or appendonly has changed.",
		"主节点 %s 保存了数据，重启时却没有加载。很可能是 `dir`、dbfilename、存储卷或 appendonly 变了。"},
	advice: emptyRestartAdvice, procedures: restore, explains: explainedByRestart,
}, {
	kind: "empty-restart", tense: Now, later: pastAfterADay, effect: losesData,
	test: inRestart(loadedNothing),
	words: Text{"The master %s restarted without loading any data, so all that it held is gone from its memory.",
		"主节点 %s 重启时没有加载任何数据，原有数据已不在内存里。"},
	advice: emptyRestartAdvice, procedures: restore, explains: explainedByRestart,
}, {
	kind: "old-snapshot", tense: Now, later: pastAfterADay, effect: mayLoseData,
	test: inRestart(ignoredAOF),
	words: Text{"The master %s restarted with appendonly off, from an old snapshot. Its append-only file may still have the later writes.",
		"主节点 %s 重启时没有开启 appendonly，加载的是旧快照。之后的写入可能还在它的 AOF 文件里。"},
	advice: oldSnapshotAdvice, procedures: restore, explains: explainedByRestart,
}, {
	kind: "old-snapshot", tense: Now, later: pastAfterADay, effect: losesData,
	test: inRestart(loadedOldAOF),
	words: Text{"The master %s restarted from an append-only file that it hadn't kept up, and ignored its newer snapshot.",
		"主节点 %s 重启时加载了此前并未更新的 AOF 文件，忽略了较新的快照。"},
	advice: oldSnapshotAdvice, procedures: restore, explains: explainedByRestart,
}, {
	kind: "old-snapshot", tense: Now, later: pastAfterADay, effect: mayLoseData,
	test: inRestart(loadedOldSnapshot),
	words: Text{"The master %s restarted from a snapshot that wasn't taken when it ended. Any writes after that snapshot are lost.",
		"主节点 %s 重启时加载的快照并不是它退出时生成的，快照之后如有写入，都已丢失。"},
	advice: oldSnapshotAdvice, procedures: restore, explains: explainedByRestart,
}, {
	kind: "emptied", standing: question, tense: Now, later: pastAfterADay, effect: mayLoseData,
	test: inRestart(becameReplica),
	words: Text{"The master %s restarted as a replica without a failover, and replaced its data with another server's. Its file may have a stale replicaof line.",
		"主节点 %s 没有经过故障转移，重启后却成了从节点，数据被另一台服务器的覆盖。它的配置里可能有过时的 replicaof。"},
	advice: emptiedAdvice, procedures: restore,
}, {
	kind: "restarted-master", standing: question, tense: Now, later: pastIfLoaded,
	test:  inState(restartsWithoutLog),
	words: Text{"%s restarted and was still the master. Whether it kept its data is unknown.", "%s 重启后仍是主节点，它的数据是否还在未知。"},
	advice: advice{lesson: "operations/empty-master",
		text: Text{"Read its log from that start. Without persistence it came back empty, and its replicas copied that.",
			"请查看它这次启动后的日志。如果没有持久化，它重启后是空的，从节点也会随之清空。"}},
}, {
	kind: "aof-truncated", tense: Now, later: pastOnceReplied, effect: mayLoseData,
	test: inLog{lines: []string{"!!! Warning: short read while loading the AOF", "!!! Truncating the AOF", "AOF …loaded anyway"}},
	words: Text{"%s found its append-only file cut short. After a crash, that drops one unfinished write; after a power failure, acknowledged ones too.",
		"%s 发现 AOF 文件被截断。如果是进程崩溃，只丢掉一条没写完的命令；如果是断电，已确认的写入也会丢失。"},
	advice: advice{lesson: "single/append-only",
		text: Text{"Compare the last writes before the restart with your application's records. " +
			"Look for a power failure or a full disk, and check appendfsync.",
			"请对照应用的记录，核对重启前最后的写入。并检查是否发生过断电或磁盘写满，以及 appendfsync 的设置。"}},
}, {
	kind: "stale-promotion", tense: Now, later: pastAfterADay, effect: losesData,
	test: inPromotion(neverSynced),
	words: Text{"%s became the master, although it hadn't synced since it started. It lacks what the old master got meanwhile.",
		"%s 启动以来从未完成同步，却成了主节点。旧主节点在此期间收到的写入它都没有。"},
	advice: stalePromotionAdvice, procedures: restore, explains: "lost-writes emptied",
}, {
	kind: "stale-promotion", standing: question, tense: Now, later: pastOnceReplied, effect: mayLoseData,
	test: inPromotion(mayNeverHaveSynced),
	words: Text{
		"%s became the master, and its rotated logs show no sync since it started. Unless one is missing, it lacked data.",
		"%s 成了主节点，而它轮转的日志里看不到启动以来有过同步。除非缺了某份日志，否则它当时缺少数据。"},
	advice: stalePromotionAdvice,
}, {
	kind: "stale-promotion", tense: Now, later: pastOnceOldMasterIsBack, effect: mayLoseData,
	test: inPromotion(wasCutOff),
	words: Text{"%s lost its link while the old master still ran, and was promoted later. Any writes in between are lost.",
		"%s 在旧主节点仍在运行时就断开了复制，之后才被提升。这期间的写入都已丢失。"},
	advice: stalePromotionAdvice, procedures: restore, explains: "lost-writes emptied",
}, {
	kind: "stale-promotion", standing: question, tense: Now, later: pastOnceReplied, effect: mayLoseData,
	test: inPromotion(mayHaveBeenCutOff),
	words: Text{"The old master lost a replica. Whether that was %s, before its promotion, is unknown.",
		"旧主节点曾与一个从节点断开。那是不是提升之前的 %s，无法判断。"},
	advice: stalePromotionAdvice,
}, {
	kind: "emptied", tense: Now, later: pastAfterADay, effect: losesData,
	test:   inCopy(copiedEmptyMaster),
	words:  Text{"%s replaced its data with a copy of an empty master.", "%s 用一个空主节点的副本覆盖了自己的数据。"},
	advice: emptiedAdvice, procedures: restore,
}, {
	kind: "emptied", standing: question, tense: Now, later: pastAfterADay, effect: mayLoseData,
	test: inCopy(overwroteMaster),
	words: Text{"%s was a master until it was made a replica, and replaced all its data with another server's. Keys that only it had are lost.",
		"%s 原是主节点，被改为从节点后，数据被另一台服务器的覆盖。只有它才有的键已丢失。"},
	advice: emptiedAdvice, procedures: restore,
}, {
	kind: "keys-differ", standing: question, tense: Now, later: pastAfterADay, effect: mayLoseData,
	test: inCopy(overwroteWritableReplica),
	words: Text{"%s is a writable replica, and a full resync has erased whatever clients wrote to it.",
		"%s 是可写的从节点，全量同步已抹掉客户端直接写入它的数据。"},
	advice: keysDifferAdvice,
}, {
	kind: "lost-writes", standing: question, tense: Now, later: pastOnceReplied, effect: mayLoseData,
	test: inCopy(shrankOldMaster),
	words: Text{"The former master %s had loaded %d keys, and got only %d from its successor.",
		"原主节点 %s 加载过 %d 个键，从接替者那里只得到 %d 个。"},
	advice: lostWritesAdvice,
}, {
	kind: "lost-writes", tense: Now, effect: mayLoseData,
	test:   inState(surplusWrites),
	words:  Text{"%s has executed %d more writes than its master %s.", "%s 比它的主节点 %[3]s 多执行了 %[2]d 次写入。"},
	advice: lostWritesAdvice,
}, {
	kind: "lost-writes", tense: Now, later: pastOnceReplied, effect: losesData,
	test: inDivergence(moreThanMessages),
	words: Text{"Another node was %d bytes of replication ahead of the new master %s: a split brain, or a replica was promoted while behind. " +
		"A resync erased those writes.",
		"另一个节点比新主节点 %[2]s 多出 %[1]d 字节的复制数据：发生了脑裂，或被提升的从节点当时落后。全量同步已抹掉这些写入。"},
	advice: lostWritesAdvice,
}, {
	kind: "lost-writes", standing: question, tense: Now, later: pastOnceReplied, effect: mayLoseData,
	test: inDivergence(maybeMessages),
	words: Text{"A resync erased %d bytes that the new master %s lacks: writes during a split brain, or only the sentinels' messages to a frozen master.",
		"全量同步抹掉了新主节点 %[2]s 没有的 %[1]d 字节：可能是脑裂期间的写入，也可能只是哨兵发给卡住的主节点的消息。"},
	advice: lostWritesAdvice,
}, {
	kind: "flushed", tense: Now, effect: mayLoseData,
	test: inReply{fields: "cmdstat_flushall cmdstat_flushdb cmdstat_swapdb uptime_in_seconds", tense: tenseOfFlush, holds: func(s serverReply) bool {
		return s.isMaster() && s.calls("calls", "flushall flushdb swapdb") > s.calls("failed_calls", "flushall flushdb swapdb")
	}},
	words: Text{"Since %s started, somebody has flushed or swapped a database. INFO doesn't say when.",
		"%s 启动以来，有人清空或交换过数据库。INFO 没有记录具体时间。"},
	advice: advice{text: Text{"Find out whether the flush was intended. An ACL can deny FLUSHALL, FLUSHDB and SWAPDB to applications.",
		"请确认这次清空是否有意为之。可以用 ACL 禁止应用执行 FLUSHALL、FLUSHDB 和 SWAPDB。"}},
	procedures: restore,
}, {
	kind: "no-keys", standing: question, tense: Now, effect: mayLoseData, unless: found("flushed", "emptied"),
	test: inReply{fields: "expired_keys cmdstat_del cmdstat_unlink cmdstat_expire cmdstat_set", holds: func(s serverReply) bool {
		isServing := len(s.node.Slots) > 0 || s.info["cluster_enabled"] != "1"
		return s.isMaster() && s.node.keys() == 0 && s.writes() > 0 && s.calls("calls", "migrate") == 0 && isServing
	}},
	words: Text{"%s has stored keys, but has none now: they were deleted or have expired.",
		"%s 写入过键，但现在一个也没有：它们已被删除或已过期。"},
	advice: advice{text: Text{"Check whether this node should have keys. If so, copy its data files now, before the next snapshot replaces them.",
		"请确认这个节点是否应该有键。如果是，请立即复制它的数据文件，以免被下一次快照覆盖。"}},
}, {
	kind: "keys-differ", tense: Now,
	test:   inState(differingKeys),
	words:  Text{"%s has %d keys and its master has %d, at the same offset.", "%s 有 %d 个键，而偏移量相同的主节点有 %d 个。"},
	advice: keysDifferAdvice,
}, {
	kind: "replica-error", tense: Latent, later: pastOnceRecovered,
	test: inLog{lines: []string{"== CRITICAL == This "}, endLines: syncedLines[:2]},
	words: Text{"On %s, a replicated command failed, so the replica's data may differ from its master's.",
		"%s 上有一条复制来的命令执行失败，主从数据可能不一致。"},
	advice: advice{text: Text{"Compare the version, modules, databases and rename-command of the replica and its master. Don't promote this replica meanwhile.",
		"请比较主从节点的版本、模块、databases 和 rename-command。查清之前不要提升这个从节点。"}},
}, {
	kind: "replica-lag", tense: Now, later: pastOnceReplied, effect: mayLoseData,
	test:   inLog{lines: []string{"Lagging replica "}},
	words:  Text{"%s shut down before a replica had caught up.", "%s 在从节点追上进度之前就关闭了。"},
	advice: replicaLagAdvice,
}, {
	kind: "slot-keys-deleted", tense: Now, later: pastAfterADay, effect: losesData,
	test:  inLog{lines: []string{"Deleting keys in dirty slot", "I have keys for slot …Deleting keys"}},
	words: Text{"%s deleted its keys in slots that another node had claimed.", "另一个节点占有了一些槽，%s 删除了自己在这些槽里的键。"},
	advice: advice{lesson: "clusterwork/half-moved",
		text: Text{"Copy that node's data files now: its last snapshot may still have the keys. Then find out who reassigned the slot.",
			"请立即复制该节点的数据文件：上一份快照里可能还有这些键。然后查明是谁重新分配了这个槽。"}},
}, {
	kind: "moved-without-keys", standing: question, tense: Now, effect: mayLoseData,
	test: inState(slotsMovedWithoutKeys),
	words: Text{"Somebody has reassigned slots, but no node has migrated a key. Any keys in those slots are lost or out of reach.",
		"有人重新分配过槽，但没有节点迁移过键。这些槽里原有的键已丢失或无法访问。"},
	advice: advice{lesson: "clusterwork/half-moved",
		text: Text{"Run `CLUSTER COUNTKEYSINSLOT SLOT` on the old and the new owner, in each database, and copy the old owner's data files.",
			"请在槽的新旧主节点上对每个数据库运行 `CLUSTER COUNTKEYSINSLOT SLOT`，并复制旧主节点的数据文件。"}},
}}

// The advice that stands in several entries, or is too long for one.
var (
	emptyRestartAdvice = advice{lesson: "operations/empty-master",
		text: Text{"Check that `dir` and dbfilename lead to the old files, on a volume that survives a restart. " +
			"A master without persistence must not restart before a replica has taken over.",
			"请确认 `dir` 和 dbfilename 指向原有文件，且所在的卷重启后仍在。没有持久化的主节点，在从节点接替之前不能重启。"}}
	oldSnapshotAdvice = advice{lesson: "single/append-only",
		text: Text{"Compare the age of the loaded file with the time of the restart. " +
			"An append-only file narrows that gap, but switching it on only in redis.conf makes the next start ignore the snapshot.",
			"请比较所加载文件的时间和重启的时间。AOF 能缩小这个差距，但如果只在 redis.conf 里开启它，下次启动就会忽略快照。"}}
	emptiedAdvice = advice{lesson: "operations/empty-master",
		text: Text{"Read the master's log from before that resync: " +
			"it restarted empty, or it was the wrong master. Keep backups, since replicas copy every loss.",
			"请查看这次同步之前主节点的日志：它要么重启后是空的，要么不是正确的主节点。请保留备份，因为从节点会复制任何丢失。"}}
	stalePromotionAdvice = advice{lesson: "sentinel/choice",
		text: Text{"Check whether the old master's files still have the missing writes: they are overwritten when it syncs. Alert on master_link_status.",
			"请检查旧主节点的文件里是否还有缺少的写入：它一同步，这些文件就会被覆盖。请为 master_link_status 设置告警。"}}
	keysDifferAdvice = advice{text: Text{"Compare `redis-cli --scan` on both nodes, and check replica-read-only and replica-ignore-maxmemory. " +
		"A full resync erases keys that only the replica has.",
		"请比较两个节点的 `redis-cli --scan`，并检查 replica-read-only 和 replica-ignore-maxmemory。全量同步会抹掉仅存于从节点的键。"}}
	lostWritesAdvice = advice{lesson: "sentinel/lost-writes",
		text: Text{"Compare the writes from that time with your application's records. min-replicas-to-write and WAIT limit such losses.",
			"请对照应用的记录，核对那段时间的写入。min-replicas-to-write 和 WAIT 可以减少这类丢失。"}}
	replicaLagAdvice = advice{lesson: "operations/health",
		text: Text{"Run `INFO replication` on the master twice to see whether the gap grows. Check the replica's CPU, disk and network.",
			"请在主节点上运行两次 `INFO replication`，看差距是否在扩大。并检查从节点的 CPU、磁盘和网络。"},
		collected: Text{"Check the replica's CPU, disk and network.", "请检查从节点的 CPU、磁盘和网络。"}}
)

// pastOnceOldMasterIsBack waits, since the old master's files have the lost writes until it syncs.
func pastOnceOldMasterIsBack(st *state, m match) Tense {
	if len(m.nodes) > 1 && m.nodes[1].now().isGone() && !m.nodes[1].IsRetired {
		return pastAfterADay(st, m)
	}
	return pastOnceReplied(st, m)
}

// pastIfLoaded is for a master's restart that only sentinels have logged.
func pastIfLoaded(st *state, m match) Tense {
	s := m.nodes[0].reply()
	if s.source != nil && (s.get("rdb_last_load_keys_loaded") > 0 || s.get("aof_enabled") == 1 && s.node.keys() > 0) {
		return pastOnceReplied(st, m)
	}
	return pastAfterADay(st, m)
}

// tenseOfFlush takes a flush for old if the server has about as much data again as it ever had. Where clients select
// databases and only one was flushed, it is enough that the keys fit the writes.
func tenseOfFlush(s serverReply) Tense {
	base := s.get("used_memory_startup")
	isRefilled := 2*(s.get("used_memory")-base) > s.get("used_memory_peak")-base
	mayBeOfAnother := s.calls("calls", "flushall") == 0 && s.calls("calls", "select") > 0 && s.info["db0"] != ""
	return pastIf(s.isCollected && s.node.keys() > 0 && (isRefilled || mayBeOfAnother) && 2*s.node.keys() > min(s.writes(), 1000))
}

// restartsWithoutLog finds restarts of a master that only sentinels have logged.
func restartsWithoutLog(st *state) (all []match) {
	for _, e := range st.Timeline {
		n := st.byKey[e.fields["master_addr"]]
		if e.name() == event.Reboot && e.fields["role"] == "master" && n != nil && len(n.runs) == 0 && n.part != partOld {
			all = append(all, saying(n).about(n).at(e).quoting(e.Quote))
		}
	}
	return all
}

// linkedReplies returns the replies of replicas whose counters can be compared with their masters'.
func (st *state) linkedReplies() []serverReply {
	return slices.DeleteFunc(st.replies(), func(s serverReply) bool {
		m := s.node.now().master.reply()
		return m.source == nil || s.node.now().status != linkUp ||
			s.info["master_repl_offset"] != m.info["master_repl_offset"] && m.get("instantaneous_ops_per_sec") > 50
	})
}

// surplusWrites finds replicas that have executed writes which their master hasn't.
func surplusWrites(st *state) (all []match) {
	for _, s := range st.linkedReplies() {
		n, master := s.node, s.node.now().master
		surplus := s.writes() - master.reply().writes()
		if surplus <= 0 || !master.hasCountedAll() || !n.mayHaveDiverged() || s.get("master_repl_offset") > master.reply().get("master_repl_offset") {
			continue
		}
		if st.isCluster && n.part != partOld && s.node.mayHaveChangedShard() {
			continue
		}
		m := saying(n, surplus, master).about(master, n).quoting(s.quotes("cmdstat_set slave_read_only")...).quoting(master.reply().quotes("cmdstat_set role")...)
		m.tense = Past // its link is up, so it has the master's data again
		switch {
		case n.part == partOld:
			m.detail = textf("It went on taking writes while it was being replaced (split brain).", "它在被替换期间仍在接受写入（脑裂）。")
		case s.info["slave_read_only"] == "0":
			m.detail, m.tense = textf("It is a writable replica, and a resync erases such writes.", "它是可写的从节点，全量同步会抹掉这类写入。"), Now
		case master.part == partNew:
			m.detail = textf("The replica that was promoted was behind.", "被提升的从节点当时落后于它。")
		default:
			m.detail = textf("The present master never got them, or has lost them.", "现在的主节点没有收到过它们，或已把它们丢失。")
		}
		if 2*surplus > s.writes() { // that is the data set, and not the writes of a few seconds
			m.tense = Now
		}
		if master.keys() == 0 {
			m.detail, m.effect, m.advice = textf("Both are empty now.", "两者现在都是空的。"), losesData, &emptiedAdvice
		}
		all = append(all, m)
	}
	return all
}

// mayHaveChangedShard reports whether a cluster's replica may have counted the writes of another shard. It follows the new owner of its
// master's last slot, and operators move it with CLUSTER REPLICATE.
func (n *Node) mayHaveChangedShard() bool {
	return n.reply().calls("calls", "cluster|replicate") > 1 || n.now().master.reply().calls("calls", "cluster|setslot") > 0
}

func differingKeys(st *state) (all []match) {
	for _, s := range st.linkedReplies() {
		n, master := s.node, s.node.now().master
		if n.keys() >= 0 && master.keys() >= 0 && n.keys() != master.keys() && master.reports("master_repl_offset", s.info["master_repl_offset"]) {
			all = append(all, saying(n, n.keys(), master.keys()).about(n, master).
				quoting(s.quotes("db0 slave_read_only master_repl_offset")...).quoting(master.reply().quotes("db0")...))
		}
	}
	return all
}

// mayHaveDiverged is false for a former master that rejoined with a partial resync. It has also counted commands that changed nothing,
// and that weren't replicated.
func (n *Node) mayHaveDiverged() bool {
	r := n.now().run
	if r == nil {
		return n.now().master.reply().get("sync_full") > 0
	}
	return r.demoted == nil || n.reports("slave_read_only", "0") ||
		slices.ContainsFunc(r.copies, func(c fullSync) bool { return !c.begin.At.Before(r.demoted.At) })
}

// hasCountedAll reports whether a node's command statistics cover all its data: it began empty, and never loaded a snapshot with keys.
func (n *Node) hasCountedAll() bool {
	s := n.now()
	if !s.reply.isCollected || s.reply.calls("calls", "config|resetstat") > 0 {
		return false
	}
	if n.reply().get("rdb_last_load_keys_loaded") > 0 { // its log may be cut before that load
		return false
	}
	if s.run == nil || s.run.start == nil {
		return s.reply.info["rdb_last_load_keys_loaded"] == "0" && s.reply.info["aof_enabled"] == "0"
	}
	return s.run.loaded == nil &&
		!slices.ContainsFunc(s.run.copies, func(c fullSync) bool { return c.keys.number("loaded: ") != 0 })
}

// slotsMovedWithoutKeys finds slots that changed hands although no node has moved a key. A reshard of empty slots is none of
// them: it lists each slot's keys before it hands the slot over.
func slotsMovedWithoutKeys(st *state) []match {
	var m match
	var keys int64
	var reassigned []Quote
	isReshard := false
	if slices.ContainsFunc(st.members(), func(n *Node) bool { return n.now().reply == nil && n.now().isGone() }) {
		return nil // its counters might show the move
	}
	for _, s := range st.replies() {
		if s.calls("calls", "migrate restore-asking restore") > 0 {
			return nil
		}
		m = m.quoting(s.quotes("cmdstat_cluster|delslots cmdstat_cluster|delslotsrange cmdstat_cluster|flushslots")...)
		reassigned = append(reassigned, s.quotes("cmdstat_cluster|setslot")...)
		isReshard = isReshard || s.calls("calls", "cluster|getkeysinslot") > 0 && s.calls("calls", "cluster|setslot") > 0
		keys += s.writes()
	}
	if !isReshard {
		m = m.quoting(reassigned...)
	}
	if keys == 0 || len(selectQuotes(m.quotes)) == 0 {
		return nil
	}
	return []match{m}
}
