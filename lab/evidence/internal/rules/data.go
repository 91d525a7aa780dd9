package rules

import (
	"slices"

	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

var restore = []runbook.Procedure{runbook.Restore}

// dataRules are about data that was lost other than by a wipe, as in a full resync or a failover.
var dataRules = []rule{{
	kind: kinds.Emptied, standing: question, tense: Now, later: pastAfterADay, effect: MayLoseData,
	test: inState(restartsAsReplica),
	words: say.Text{
		En: "The master %s restarted as a replica without a failover, and replaced its data with another server's. " +
			"Its file may have a stale replicaof line.",
		Zh: "主节点 %s 没有经过故障转移，重启后却成了从节点，数据被另一台服务器的覆盖。它的配置里可能有过时的 replicaof。",
	},
	advice: emptiedAdvice, procedures: restore,
}, {
	kind: kinds.AOFTruncated, tense: Now, later: pastOnceReplied, effect: MayLoseData,
	test: inLog{lines: []string{"!!! Warning: short read while loading the AOF", "!!! Truncating the AOF",
		"AOF …loaded anyway"}},
	words: say.Text{
		En: "%s found its append-only file cut short. After a crash, " +
			"that drops one unfinished write; after a power failure, acknowledged ones too.",
		Zh: "%s 发现 AOF 文件被截断。如果是进程崩溃，只丢掉一条没写完的命令；如果是断电，已确认的写入也会丢失。",
	},
	advice: advice{lesson: "single/append-only",
		text: say.Text{
			En: "Compare the last writes before the restart with your application's records. " +
				"Look for a power failure or a full disk, and check appendfsync.",
			Zh: "请对照应用的记录，核对重启前最后的写入。并检查是否发生过断电或磁盘写满，以及 appendfsync 的设置。",
		}},
}, {
	kind: kinds.StalePromotion, tense: Now, later: pastAfterADay, effect: LosesData,
	test: inPromotion(neverSynced),
	words: say.Text{
		En: "%s became the master, although it hadn't synced since it started. It lacks what the old master got meanwhile.",
		Zh: "%s 启动以来从未完成同步，却成了主节点。旧主节点在此期间收到的写入它都没有。",
	},
	advice: stalePromotionAdvice, procedures: restore, explains: []kinds.Kind{kinds.LostWrites, kinds.Emptied},
}, {
	kind: kinds.StalePromotion, tense: Now, later: pastAfterADay, effect: MayLoseData,
	test: inState(returnedMasters),
	words: say.Text{
		En: "Sentinels made %s the master again, although it hadn't synced since its restart. It lacks what %s got.",
		Zh: "%s 重启后从未同步过，哨兵却又让它成了主节点。%s 收到的写入它都没有。",
	},
	advice: stalePromotionAdvice, explains: []kinds.Kind{kinds.LostWrites, kinds.Emptied},
}, {
	kind: kinds.StalePromotion, standing: question, tense: Now, later: pastOnceReplied, effect: MayLoseData,
	test: inPromotion(mayNeverHaveSynced),
	words: say.Text{
		En: "%s became the master, and its rotated logs show no sync since it started. Unless one is missing, " +
			"it lacked data.",
		Zh: "%s 成了主节点，而它轮转的日志里看不到启动以来有过同步。除非缺了某份日志，否则它当时缺少数据。",
	},
	advice: stalePromotionAdvice,
}, {
	kind: kinds.StalePromotion, tense: Now, later: pastOnceOldMasterIsBack, effect: MayLoseData,
	test: inPromotion(wasCutOff),
	words: say.Text{
		En: "%s lost its link while the old master still ran, and was promoted later. Any writes in between are lost.",
		Zh: "%s 在旧主节点仍在运行时就断开了复制，之后才被提升。这期间的写入都已丢失。",
	},
	advice: stalePromotionAdvice, procedures: restore, explains: []kinds.Kind{kinds.LostWrites, kinds.Emptied},
}, {
	kind: kinds.StalePromotion, standing: question, tense: Now, later: pastOnceReplied, effect: MayLoseData,
	test: inPromotion(mayHaveBeenCutOff),
	words: say.Text{
		En: "The old master lost a replica. Whether that was %s, before its promotion, is unknown.",
		Zh: "旧主节点曾与一个从节点断开。那是不是提升之前的 %s，无法判断。",
	},
	advice: stalePromotionAdvice,
}, {
	kind: kinds.Emptied, tense: Now, later: pastIfCache, effect: LosesData, isWipe: true,
	test:   inCopy(copiedEmptyMaster),
	words:  say.Text{En: "%s replaced its data with a copy of an empty master.", Zh: "%s 从一个空的主节点全量复制，覆盖了自己的数据。"},
	advice: emptiedAdvice, procedures: restore,
}, {
	kind: kinds.Emptied, tense: Now, later: pastIfCache, effect: MayLoseData, isWipe: true,
	test: inCopy(copiedWipedMaster),
	words: say.Text{
		En: "%s replaced its data with a copy of the master that had restarted empty.",
		Zh: "%s 从重启后变空的主节点全量复制，覆盖了自己的数据。",
	},
	advice: emptiedAdvice, procedures: restore,
}, {
	kind: kinds.Emptied, standing: question, tense: Now, later: pastAfterADay, effect: MayLoseData,
	test: inCopy(overwroteMaster),
	words: say.Text{
		En: "%s was a master until it was made a replica, and replaced all its data with another server's. " +
			"Keys that only it had are lost.",
		Zh: "%s 原是主节点，被改为从节点后，数据被另一台服务器的覆盖。只有它才有的键已丢失。",
	},
	advice: emptiedAdvice, procedures: restore,
}, {
	kind: kinds.KeysDiffer, standing: question, tense: Now, later: pastAfterADay, effect: MayLoseData,
	test: inCopy(overwroteWritableReplica),
	words: say.Text{
		En: "%s is a writable replica, and a full resync has erased whatever clients wrote to it.",
		Zh: "%s 是可写的从节点，客户端直接写入它的数据已在全量复制时被丢弃。",
	},
	advice: keysDifferAdvice,
}, {
	kind: kinds.LostWrites, standing: question, tense: Now, later: pastOnceReplied, effect: MayLoseData,
	test: inCopy(shrankOldMaster),
	words: say.Text{
		En: "The former master %s had loaded %d keys, and got only %d from its successor.",
		Zh: "原主节点 %s 加载过 %d 个键，从接替者那里只得到 %d 个。",
	},
	advice: lostWritesAdvice,
}, {
	kind: kinds.LostWrites, tense: Now, later: pastOnceReplied, effect: LosesData,
	test: inDivergence(splitBrainWrites),
	words: say.Text{
		En: "Split brain: %s kept acknowledging writes while it was cut off. They were lost when it became a replica of %s.",
		Zh: "脑裂：%s 被隔离期间仍在确认写入。它成为 %s 的从节点时，这些写入都丢失了。",
	},
	advice: splitBrainAdvice,
}, {
	kind: kinds.LostWrites, tense: Now, later: pastOnceReplied, effect: LosesData,
	test: inDivergence(moreThanMessages),
	words: say.Text{
		En: "Another node was %d bytes of replication ahead of the new master %s: a split brain, " +
			"or a replica was promoted while behind. A resync erased those writes.",
		Zh: "另一个节点比新主节点 %[2]s 多出 %[1]d 字节的复制数据：发生了脑裂，或被提升的从节点当时落后。这些写入已在全量复制时被丢弃。",
	},
	advice: lostWritesAdvice,
}, {
	kind: kinds.LostWrites, standing: question, tense: Now, later: pastOnceReplied, effect: MayLoseData,
	test: inDivergence(maybeMessages),
	words: say.Text{
		En: "A resync erased %d bytes that the new master %s lacks: writes during a split brain, " +
			"or only the sentinels' messages to a frozen master.",
		Zh: "旧主节点比新主节点 %[2]s 多出的 %[1]d 字节在全量复制时被丢弃：可能是脑裂期间的写入，也可能只是哨兵发给卡住的主节点的消息。",
	},
	advice: lostWritesAdvice,
}, {
	kind: kinds.Flushed, tense: Now, effect: MayLoseData,
	test: inReply{fields: "cmdstat_flushall cmdstat_flushdb cmdstat_swapdb uptime_in_seconds", tense: tenseOfFlush,
		holds: func(s state.Reply) bool {
			return s.IsMaster() && s.Calls("calls", "flushall flushdb swapdb") > s.Calls("failed_calls",
				"flushall flushdb swapdb")
		}},
	words: say.Text{
		En: "Since %s started, somebody has flushed or swapped a database. INFO doesn't say when.",
		Zh: "%s 启动以来，有人清空或交换过数据库。INFO 没有记录具体时间。",
	},
	advice: advice{text: say.Text{
		En: "Find out whether the flush was intended. An ACL can deny FLUSHALL, FLUSHDB and SWAPDB to applications.",
		Zh: "请确认这次清空是否有意为之。可以用 ACL 禁止应用执行 FLUSHALL、FLUSHDB 和 SWAPDB。",
	}},
	procedures: restore,
}, {
	kind: kinds.NoKeys, standing: question, tense: Now, effect: MayLoseData, unless: found(kinds.Flushed, kinds.Emptied),
	test: inReply{fields: "expired_keys cmdstat_del cmdstat_unlink cmdstat_expire cmdstat_set",
		holds: hasRunEmpty},
	words: say.Text{
		En: "%s has accepted writes, but has no keys now. If it had any, they are gone or have expired.",
		Zh: "%s 接受过写入，但现在没有任何键。如果曾经有键，它们已被删除或已过期。",
	},
	advice: advice{text: say.Text{
		En: "Check whether this node should have keys. If so, copy its data files now, " +
			"before the next snapshot replaces them.",
		Zh: "请确认这个节点是否应该有键。如果是，请立即复制它的数据文件，以免被下一次快照覆盖。",
	}},
}, {
	kind: kinds.KeysDiffer, tense: Now,
	test:   inState(differingKeys),
	words:  say.Text{En: "%s has %d keys and its master has %d, at the same offset.", Zh: "%s 有 %d 个键，而偏移量相同的主节点有 %d 个。"},
	advice: keysDifferAdvice,
}, {
	kind: kinds.ReplicaError, tense: Latent, later: pastOnceRecovered,
	test: inLog{lines: []string{"== CRITICAL == This replica ", "== CRITICAL == This slave "},
		endLines: syncedLines[:2]},
	words: say.Text{
		En: "On %s, a replicated command failed, so the replica's data may differ from its master's.",
		Zh: "%s 上有一条复制来的命令执行失败，主从数据可能不一致。",
	},
	advice: advice{text: say.Text{
		En: "Compare the version, modules, databases and rename-command of the replica and its master. " +
			"Don't promote this replica meanwhile.",
		Zh: "请比较主从节点的版本、模块、databases 和 rename-command。查清之前不要提升这个从节点。",
	}},
	explains: []kinds.Kind{kinds.KeysDiffer},
}, {
	kind: kinds.ReplicaLag, tense: Now, later: pastOnceReplied, effect: MayLoseData,
	test:   inLog{lines: []string{"Lagging replica "}},
	words:  say.Text{En: "%s shut down before a replica had caught up.", Zh: "%s 在从节点追上进度之前就关闭了。"},
	advice: replicaLagAdvice,
}, {
	kind: kinds.SlotKeysDeleted, tense: Now, later: pastAfterADay, effect: LosesData,
	test:  inLog{lines: []string{"Deleting keys in dirty slot", "I have keys for slot …Deleting keys"}},
	words: say.Text{En: "%s deleted its keys in slots that another node had claimed.", Zh: "另一个节点占有了一些槽，%s 删除了自己在这些槽里的键。"},
	advice: advice{lesson: "clusterwork/half-moved",
		text: say.Text{
			En: "Copy that node's data files now: its last snapshot may still have the keys. " +
				"Then find out who reassigned the slot.",
			Zh: "请立即复制该节点的数据文件：上一份快照里可能还有这些键。然后查明是谁重新分配了这个槽。",
		}},
}, {
	kind: kinds.MovedWithoutKeys, standing: question, tense: Now, effect: MayLoseData,
	test: inState(slotsMovedWithoutKeys),
	words: say.Text{
		En: "Somebody has reassigned slots, but no node has migrated a key. " +
			"Any keys in those slots are lost or out of reach.",
		Zh: "有人重新分配过槽，但没有节点迁移过键。这些槽里原有的键已丢失或无法访问。",
	},
	advice: advice{lesson: "clusterwork/half-moved",
		text: say.Text{
			En: "Run `CLUSTER COUNTKEYSINSLOT SLOT` on the old and the new owner, in each database, " +
				"and copy the old owner's data files.",
			Zh: "请在槽的新旧主节点上对每个数据库运行 `CLUSTER COUNTKEYSINSLOT SLOT`，并复制旧主节点的数据文件。",
		}},
}}

// The advice that stands in several entries, or is too long for one.
var (
	emptiedAdvice = advice{lesson: "operations/empty-master",
		text: say.Text{
			En: "Read the master's log from before that resync: " +
				"it restarted empty, or it was the wrong master. Keep backups, since replicas copy every loss.",
			Zh: "请查看这次同步之前主节点的日志：它要么重启后是空的，要么不是正确的主节点。请保留备份，因为从节点会复制任何丢失。",
		}}
	stalePromotionAdvice = advice{lesson: "sentinel/choice",
		text: say.Text{
			En: "Check whether the old master's files still have the missing writes: they are overwritten when it syncs. " +
				"Alert on master_link_status.",
			Zh: "请检查旧主节点的文件里是否还有缺少的写入：它一同步，这些文件就会被覆盖。请为 master_link_status 设置告警。",
		}}
	keysDifferAdvice = advice{text: say.Text{
		En: "Compare `redis-cli --scan` on both nodes, and check replica-read-only and replica-ignore-maxmemory. " +
			"A full resync erases keys that only the replica has.",
		Zh: "请比较两个节点的 `redis-cli --scan`，并检查 replica-read-only 和 replica-ignore-maxmemory。全量复制会清除仅存于从节点的键。",
	}}
	lostWritesAdvice = advice{lesson: "sentinel/lost-writes",
		text: say.Text{
			En: "Compare the writes from that time with your application's records. " +
				"min-replicas-to-write and WAIT limit such losses.",
			Zh: "请对照应用的记录，核对那段时间的写入。min-replicas-to-write 和 WAIT 可以减少这类丢失。",
		}}
	splitBrainAdvice = advice{lesson: "sentinel/lost-writes",
		text: say.Text{
			En: "To lose less, set min-replicas-to-write and a short min-replicas-max-lag, or send `WAIT` after writes.",
			Zh: "要少丢数据，请设置 min-replicas-to-write 并调短 min-replicas-max-lag，或在写入后发送 `WAIT`。",
		}}
	replicaLagAdvice = advice{lesson: "operations/health",
		text: say.Text{
			En: "Run `INFO replication` on the master twice to see whether the gap grows. Check the replica's CPU, " +
				"disk and network.",
			Zh: "请在主节点上运行两次 `INFO replication`，看差距是否在扩大。并检查从节点的 CPU、磁盘和网络。",
		},
		collected: say.Text{En: "Check the replica's CPU, disk and network.", Zh: "请检查从节点的 CPU、磁盘和网络。"}}
)

// pastOnceOldMasterIsBack waits, since the old master's files have the lost writes until it syncs.
func pastOnceOldMasterIsBack(st *state.State, m match) Tense {
	if len(m.nodes) > 1 && m.nodes[1].Now().IsGone() && !m.nodes[1].IsRetired {
		return pastAfterADay(st, m)
	}
	return pastOnceReplied(st, m)
}

// pastIfCache is like pastAfterADay, but a cache is meant to start again from nothing.
func pastIfCache(st *state.State, m match) Tense {
	replies := st.Replies()
	if s := m.entry.Source.Node.Reply(); s.Source != nil {
		replies = []state.Reply{s}
	}
	hasStore := slices.ContainsFunc(replies, func(s state.Reply) bool { return !evictsAnyKey(s) })
	if st.IsCollected() && len(replies) > 0 && !hasStore {
		return Past
	}
	return pastAfterADay(st, m)
}

// tenseOfFlush takes a flush for old if the server has about as much data again as it ever had. Where clients select
// databases and only one was flushed, it is enough that the keys fit the writes.
func tenseOfFlush(s state.Reply) Tense {
	base := s.Get("used_memory_startup")
	isRefilled := 2*(s.Get("used_memory")-base) > s.Get("used_memory_peak")-base
	mayBeOfAnother := s.Calls("calls", "flushall") == 0 && s.Calls("calls", "select") > 0 && s.Info["db0"] != ""
	return pastIf(s.IsFresh() && s.Node.Keys() > 0 && (isRefilled || mayBeOfAnother) &&
		2*s.Node.Keys() > min(s.Writes(), 1000))
}

// hasRunEmpty reports whether a master has stored keys, and has none now.
func hasRunEmpty(s state.Reply) bool {
	isServing := s.IsMaster() && (len(s.Node.Slots) > 0 || s.Info["cluster_enabled"] != "1")
	if !isServing || s.Node.Keys() != 0 || s.Writes() <= 0 {
		return false
	}
	stored, _ := s.Growth((*state.Source).Writes)
	isBusy := stored > 0 // locks, short-lived keys and a queue whose workers keep up leave nothing behind
	mayHaveLostKeys := s.Get("expired_keys")+s.Calls("calls", "del unlink") > 0 || hasBeenReplica(s)
	return !isBusy && mayHaveLostKeys && s.Calls("calls", "migrate") == 0
}

// differingKeys compares key counts. Command counters would prove nothing: a replica gets INCRBYFLOAT as SET, and
// counts what its earlier masters sent.
func differingKeys(st *state.State) (all []match) {
	for _, s := range st.Replies() {
		n, master := s.Node, s.Node.Now().Master
		if master.Reply().Source == nil || n.Now().Status != state.LinkUp {
			continue
		}
		areComparable := min(n.Keys(), master.Keys()) >= 0 &&
			master.Reports("master_repl_offset", s.Info["master_repl_offset"])
		if !areComparable || n.Keys() == master.Keys() {
			continue
		}
		m := saying(n, n.Keys(), master.Keys()).about(n, master).
			quoting(s.Quotes("db0 slave_read_only master_repl_offset")...).quoting(master.Reply().Quotes("db0")...)
		if n.Keys() > master.Keys() && s.Info["slave_read_only"] == "0" {
			m.detail = say.Textf("It is a writable replica, and a resync erases what clients wrote to it.",
				"它是可写的从节点，全量复制会清除客户端直接写入它的数据。")
			m.effect = MayLoseData
		}
		if n.Keys() < master.Keys() && s.Get("evicted_keys") > 0 && s.Value("replica-ignore-maxmemory") == "no" {
			m.detail = say.Textf("It evicts keys for its own maxmemory, because replica-ignore-maxmemory is no.",
				"replica-ignore-maxmemory 是 no，所以它按自己的 maxmemory 淘汰键。")
			m = m.quoting(s.Quotes("evicted_keys replica-ignore-maxmemory")...)
		}
		all = append(all, m)
	}
	return all
}

// slotsMovedWithoutKeys finds slots that changed hands although no node has moved a key. A reshard of empty slots is
// none of them: it lists each slot's keys before it hands the slot over.
func slotsMovedWithoutKeys(st *state.State) []match {
	var m match
	var keys int64
	var reassigned []state.Quote
	isReshard := false
	if slices.ContainsFunc(st.Members(), func(n *state.Node) bool { return n.Now().Reply == nil && n.Now().IsGone() }) {
		return nil // its counters might show the move
	}
	for _, s := range st.Replies() {
		if s.Calls("calls", "migrate restore-asking restore") > 0 {
			return nil
		}
		m = m.quoting(s.Quotes("cmdstat_cluster|delslots cmdstat_cluster|delslotsrange cmdstat_cluster|flushslots")...)
		reassigned = append(reassigned, s.Quotes("cmdstat_cluster|setslot")...)
		isReshard = isReshard || s.Calls("calls", "cluster|getkeysinslot") > 0 && s.Calls("calls", "cluster|setslot") > 0
		keys += s.Writes()
	}
	if !isReshard {
		m = m.quoting(reassigned...)
	}
	if keys == 0 || len(selectQuotes(m.quotes)) == 0 {
		return nil
	}
	return []match{m}
}

// returnedMasters finds a replaced master that restarted as a master, and was chosen before anybody made it a replica.
// Its own log shows no promotion.
func returnedMasters(st *state.State) (all []match) {
	for i, f := range st.Failovers {
		n := st.ByName[f.New]
		run := n.Now().Run
		wasReplaced := slices.ContainsFunc(st.Failovers[:i], func(o state.Failover) bool {
			return o.Old == f.New && o.Outcome == state.Replaced
		})
		if f.IsCluster || f.Outcome != state.Replaced || !wasReplaced || run == nil || run.Start == nil {
			continue
		}
		last, old := st.LastEntry(f), st.ByName[f.Old]
		hasStayedMaster := run.Ready != nil && run.Ready.Role == 'M' && run.Demoted == nil && !run.HasSynced
		if hasStayedMaster && old != nil && run.Start.At.Before(last.At) {
			all = append(all, saying(n, old).about(n).at(last).quoting(run.Start.Quote, last.Quote))
		}
	}
	return all
}
