package rules

import (
	"maps"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

var (
	explainedByDisk = []kinds.Kind{kinds.ClientMisconf, kinds.MinReplicas, kinds.LinkDown, kinds.ResyncLoop,
		kinds.NoReplica, kinds.NotAgreed, kinds.Unknown, kinds.SentinelCutOff, kinds.EmptyReplica, kinds.TwoMasters}
	explainedByMemory = []kinds.Kind{kinds.Killed, kinds.ServiceFailed, kinds.PodFailed, kinds.Crash, kinds.SaveFailed,
		kinds.AOFFailed, kinds.MasterDown, kinds.NodeDown}
)

var repairDisk = []runbook.Procedure{runbook.RepairDisk}

// serverRules are about one server's disk, memory and clients.
var serverRules = []rule{{
	kind: kinds.SaveFailed, tense: Now, effect: StopsWrites,
	test: inReply{fields: "rdb_last_bgsave_status stop-writes-on-bgsave-error dir errorstat_MISCONF",
		holds: state.Reply.IsStoppedBySave},
	words: say.Text{
		En: "%s couldn't write its last snapshot. A master in this state refuses writes with MISCONF.",
		Zh: "%s 上一次保存快照失败。主节点会因此拒绝写入（MISCONF）。",
	},
	advice: saveFailedAdvice, procedures: repairDisk, explains: explainedByDisk,
}, {
	kind: kinds.SaveFailed, tense: Now,
	test: inReply{fields: "rdb_last_bgsave_status dir", holds: func(s state.Reply) bool {
		return s.Info["rdb_last_bgsave_status"] == "err" && !s.IsStoppedBySave()
	}},
	words: say.Text{
		En: "%s couldn't write its last snapshot, so a restart would lose the writes since the one before.",
		Zh: "%s 上一次写快照失败，重启会丢失更早那份快照之后的写入。",
	},
	advice: saveFailedAdvice, procedures: repairDisk, explains: explainedByDisk,
}, {
	kind: kinds.SaveFailed, tense: Now, later: pastOnceReplied,
	test: inLog{
		lines: []string{"Can't save in background",
			"Failed opening …for saving", "Write error …saving DB", "Error moving temp DB file",
			"Background saving error", "Background saving terminated by signal 9", "Background transfer terminated by signal 9",
			"Background RDB transfer terminated by signal 9", "Error trying to save the DB",
			"BGSAVE for replication failed", "SYNC failed. "},
		endLines: []string{state.SavedLine},
		selects: func(e *state.Entry) bool {
			return e.Kind == kinds.SaveFailed && !e.IsOfSync && !e.Source.Node.Reports("rdb_last_bgsave_status", "err")
		},
		refine: blameFork,
	},
	words: say.Text{
		En: "%s couldn't write a snapshot. By default, a master then refuses writes with MISCONF.",
		Zh: "%s 无法写出快照。默认情况下，主节点随后会用 MISCONF 拒绝写入。",
	},
	advice: saveFailedAdvice, procedures: repairDisk, explains: explainedByDisk,
}, {
	kind: kinds.SaveFailed, tense: Now, later: pastOnceSynced,
	test: inLog{
		lines: []string{"Opening the temp file needed for", "Failed trying to rename the temp DB",
			"Replica bio thread: Write error", "Write error or short write writing to the DB dump"},
		endLines: syncedLines,
		selects:  func(e *state.Entry) bool { return e.Kind == kinds.SaveFailed && e.IsOfSync },
	},
	words: say.Text{
		En: "%s couldn't store its master's snapshot on its own disk, so it couldn't sync.",
		Zh: "%s 无法把主节点的快照写入自己的磁盘，所以无法同步。",
	},
	advice: saveFailedAdvice, procedures: repairDisk, explains: explainedByLink,
}, {
	kind: kinds.AOFFailed, tense: Now, effect: StopsWrites,
	test: inReply{fields: "aof_last_write_status errorstat_MISCONF", holds: func(s state.Reply) bool {
		return s.Info["aof_last_write_status"] == "err"
	}},
	words: say.Text{
		En: "%s can't write its append-only file. A master in this state refuses writes with MISCONF.",
		Zh: "%s 无法写入 AOF 文件。处于这种状态的主节点会用 MISCONF 拒绝写入。",
	},
	advice: aofFailedAdvice, procedures: repairDisk, explains: explainedByDisk,
}, {
	kind: kinds.AOFFailed, tense: Now,
	test: inReply{fields: "aof_last_bgrewrite_status", holds: func(s state.Reply) bool {
		return s.Info["aof_last_bgrewrite_status"] == "err" && s.Info["aof_last_write_status"] != "err"
	}},
	words:  say.Text{En: "%s couldn't rewrite its append-only file.", Zh: "%s 重写 AOF 文件失败。"},
	advice: aofFailedAdvice, procedures: repairDisk, explains: explainedByDisk,
}, {
	kind: kinds.AOFFailed, tense: Now, later: pastOnceReplied,
	test: inLog{
		lines: []string{"Error writing to the AOF file", "Short write while writing to the AOF",
			"Can't recover from AOF write", "Can't persist AOF",
			"Can't rewrite append only file in background", "Background AOF rewrite terminated with error",
			"Background AOF rewrite terminated by signal 9",
			"Write error writing append only file", "Opening the temp file for AOF rewrite"},
		endLines: []string{"AOF write error looks solved", "Background AOF rewrite finished successfully"},
		selects: func(e *state.Entry) bool {
			n := e.Source.Node
			return e.Kind == kinds.AOFFailed && !n.Reports("aof_last_write_status", "err") &&
				!n.Reports("aof_last_bgrewrite_status", "err")
		},
		refine: blameFork,
	},
	words:  say.Text{En: "%s couldn't write or rewrite its append-only file.", Zh: "%s 无法写入或重写 AOF 文件。"},
	advice: aofFailedAdvice, procedures: repairDisk, explains: explainedByDisk,
}, {
	kind: kinds.SlowDisk, tense: Latent, later: pastOnceQuiet,
	test: inLog{lines: []string{"Asynchronous AOF fsync is taking too long"}},
	words: say.Text{
		En: "An fsync of %s took over 2 s. A slow disk can stall a server until others consider it down.",
		Zh: "%s 的一次 fsync 超过了 2 秒。磁盘太慢可能让服务器停顿，以致被其他节点认为已下线。",
	},
	advice: advice{lesson: "single/append-only",
		text: say.Text{
			En: "Check the disk's latency with `iostat -x 1`, and what else keeps it busy. " +
				"Snapshots and rewrites compete with the append-only file.",
			Zh: "请用 `iostat -x 1` 查看磁盘延迟，以及还有谁在占用它。快照和重写都会与 AOF 争用磁盘。",
		}},
	explains: []kinds.Kind{kinds.Stalled},
}, {
	kind: kinds.Loading, tense: Now, effect: StopsWrites,
	test: inReply{fields: "loading loading_loaded_perc loading_eta_seconds", holds: func(s state.Reply) bool {
		return s.Info["loading"] == "1"
	}},
	words: say.Text{En: "%s is loading its data, and answers LOADING until it is done.", Zh: "%s 正在加载数据，完成之前只回复 LOADING。"},
	advice: advice{text: say.Text{
		En: "Wait, and watch loading_eta_seconds in `INFO persistence`. A restart begins the load again, " +
			"so check that no liveness probe ends it.",
		Zh: "请等待，并关注 `INFO persistence` 里的 loading_eta_seconds。重启会从头加载，所以请确认存活探针不会终止它。",
	}},
	explains: []kinds.Kind{kinds.ClientBusy, kinds.ClientLoading, kinds.ClientTimeout, kinds.Unknown},
}, {
	kind: kinds.ClientBuffers, tense: Now,
	test: inReply{fields: "omem mem_clients_normal client_recent_max_output_buffer client_longest_output_list used_memory",
		holds: func(s state.Reply) bool {
			buffers := max(s.Get("mem_clients_normal"), s.Get("client_recent_max_output_buffer"))
			return buffers > s.Get("used_memory")/3 && (s.IsFull() || buffers > 256<<20) ||
				s.Get("client_longest_output_list") > 10_000 || s.Get("omem") > 0
		}},
	words: say.Text{
		En: "Unsent replies pile up in the memory of %s: a slow subscriber, MONITOR, or huge replies.",
		Zh: "未发出的回复堆积在 %s 的内存里：可能是很慢的订阅者、MONITOR，或过大的回复。",
	},
	advice: advice{lesson: "operations/limits",
		text: say.Text{
			En: "Look in `CLIENT LIST` for a large omem. client-output-buffer-limit and maxmemory-clients bound these buffers.",
			Zh: "请在 `CLIENT LIST` 里查找 omem 很大的连接。client-output-buffer-limit 和 maxmemory-clients 可以限制这些缓冲区。",
		}},
	explains: []kinds.Kind{kinds.OutOfMemory, kinds.ClientOOM},
}, {
	kind: kinds.OutOfMemory, tense: Now, effect: StopsWrites,
	test: inReply{fields: "used_memory maxmemory maxmemory_policy db0 errorstat_OOM", holds: state.Reply.RefusesForMemory,
		detail: whyNoEviction},
	words: say.Text{
		En: "%s has reached maxmemory, so it refuses writes with OOM.",
		Zh: "%s 已达到 maxmemory，因此用 OOM 拒绝写入。",
	},
	advice: outOfMemoryAdvice, procedures: []runbook.Procedure{runbook.RaiseMaxmemory},
	explains: []kinds.Kind{kinds.ClientOOM, kinds.ClientExecAbort, kinds.SmallReplica},
}, {
	kind: kinds.OutOfMemory, tense: Latent,
	test: inReply{fields: "used_memory maxmemory maxmemory_policy db0", holds: func(s state.Reply) bool {
		return s.IsMaster() && s.IsFull() && !s.RefusesForMemory()
	}},
	words: say.Text{
		En: "%s is within 3 %% of maxmemory and can't evict, so it is about to refuse writes with OOM.",
		Zh: "%s 距离 maxmemory 不到 3%%，又无法淘汰键，很快就会用 OOM 拒绝写入。",
	},
	advice: outOfMemoryAdvice, procedures: []runbook.Procedure{runbook.RaiseMaxmemory},
	explains: []kinds.Kind{kinds.ClientOOM, kinds.SmallReplica},
}, {
	kind: kinds.SmallReplica, tense: Latent,
	test: inReply{fields: "used_memory maxmemory", holds: isSmallReplica},
	words: say.Text{
		En: "The replica %s holds more than its maxmemory, which replicas ignore by default. " +
			"Once promoted, it refuses writes or evicts keys.",
		Zh: "从节点 %s 的数据超过了它的 maxmemory（从节点默认忽略这个上限）。一旦被提升，它会拒绝写入或淘汰键。",
	},
	advice: advice{
		text: say.Text{
			En: "Compare maxmemory on the replica and its master: a replica needs at least as much.",
			Zh: "请比较主从节点的 maxmemory：从节点的不应更小。",
		},
		collected: say.Text{
			En: "Give the replica the same maxmemory and policy as its master, while it runs and in its file.",
			Zh: "请让从节点的 maxmemory 和淘汰策略与主节点相同，运行时和配置文件里都要修改。",
		}},
}, {
	kind: kinds.Evictions, tense: Now, effect: MayLoseData,
	test: inReply{fields: "evicted_keys maxmemory maxmemory_policy db0", holds: evictsAlone},
	words: say.Text{
		En: "%s is evicting keys, even those that never expire, although its replicas aren't set up as a cache.",
		Zh: "%s 正在淘汰键，连永不过期的键也不例外，而它的从节点并没有按缓存来配置。",
	},
	advice: evictionsAdvice,
}, {
	kind: kinds.Evictions, tense: Note,
	test: inReply{fields: "evicted_keys maxmemory maxmemory_policy", holds: func(s state.Reply) bool {
		return s.Get("evicted_keys") > 0 && !evictsAlone(s)
	}},
	words: say.Text{
		En: "%s has evicted keys to stay below maxmemory. Unless it is only a cache, that is data loss.",
		Zh: "%s 为了不超过 maxmemory 而淘汰了键。除非它只是缓存，否则这就是数据丢失。",
	},
	advice: evictionsAdvice,
}, {
	kind: kinds.HostMemory, tense: Latent,
	test: inReply{fields: "used_memory used_memory_rss total_system_memory", holds: func(s state.Reply) bool {
		return s.Get("total_system_memory") > 0 &&
			max(s.Get("used_memory"), s.Get("used_memory_rss")) > s.Get("total_system_memory")/100*85
	}},
	words: say.Text{
		En: "%s uses nearly all memory of its host, so a fork can fail or the kernel can kill it.",
		Zh: "%s 几乎用完了主机的内存，fork 可能失败，进程也可能被内核杀掉。",
	},
	advice: hostMemoryAdvice, explains: explainedByMemory,
}, {
	kind: kinds.HostMemory, tense: Now, unless: found(kinds.HostMemory),
	test: inReply{fields: "used_memory used_memory_rss mem_fragmentation_ratio", holds: func(s state.Reply) bool {
		return s.Get("used_memory_rss") > 0 && s.Get("used_memory") > s.Get("used_memory_rss")*21/20+250<<20
	}},
	words: say.Text{
		En: "A part of the memory of %s isn't resident, so its host is probably swapping.",
		Zh: "%s 的一部分内存不是常驻内存，主机很可能在使用交换分区。",
	},
	advice: hostMemoryAdvice, explains: explainedByMemory,
}, {
	kind: kinds.HostMemory, tense: Now, later: pastOnceRecovered,
	test:   inLog{lines: []string{"Out Of Memory allocating"}, isFatal: true},
	words:  say.Text{En: "%s got no more memory from the system, and aborted.", Zh: "%s 无法从系统申请到内存，已中止。"},
	advice: hostMemoryAdvice, procedures: recoverMaster, explains: explainedByMemory,
}, {
	kind: kinds.Fragmentation, tense: Latent,
	test: inReply{fields: "used_memory used_memory_rss used_memory_peak mem_fragmentation_ratio",
		holds: func(s state.Reply) bool {
			return s.Get("used_memory") > 0 && s.Get("used_memory_rss") > s.Get("used_memory")*3/2+500<<20
		}},
	words: say.Text{
		En: "%s holds far more memory than it uses: its allocator keeps freed pages (fragmentation), often after a peak.",
		Zh: "%s 占用的内存远多于实际使用量：分配器保留了已释放的页（内存碎片），常见于峰值之后。",
	},
	advice: advice{text: say.Text{
		En: "Compare used_memory_peak and allocator_frag_ratio in `INFO memory`, and check activedefrag. " +
			"maxmemory doesn't bound this memory.",
		Zh: "请对比 `INFO memory` 里的 used_memory_peak 和 allocator_frag_ratio，并检查 activedefrag。maxmemory 不限制这部分内存。",
	}},
}, {
	kind: kinds.SlowFork, tense: Latent,
	test: inReply{fields: "latest_fork_usec used_memory", holds: func(s state.Reply) bool {
		return s.Get("latest_fork_usec") > 1e6
	}},
	words: say.Text{En: "The last fork of %s blocked it for over a second.", Zh: "%s 上一次 fork 让它停顿了一秒以上。"},
	advice: advice{text: say.Text{
		En: "Check that transparent huge pages are off, and how often the server saves. Smaller shards fork faster.",
		Zh: "请确认透明大页已关闭，并检查服务器多久保存一次。分片越小，fork 越快。",
	}},
}, {
	kind: kinds.MaxClients, tense: Now, effect: FailedWrites,
	test: inReply{fields: "connected_clients maxclients rejected_connections", holds: func(s state.Reply) bool {
		refused, _ := s.Growth(state.Counter("rejected_connections"))
		return refused > 0 && isNearMaxClients(s)
	}},
	words: say.Text{
		En: "%s has reached maxclients, so it refuses new connections.",
		Zh: "%s 的连接数已达到 maxclients，因此拒绝新连接。",
	},
	advice: maxClientsAdvice, explains: []kinds.Kind{kinds.ClientMaxClients, kinds.MaxClients, kinds.LinkDown},
}, {
	kind: kinds.MaxClients, tense: Latent, unless: found(kinds.MaxClients),
	test:   inReply{fields: "connected_clients maxclients rejected_connections", holds: isNearMaxClients},
	words:  say.Text{En: "%s has nearly as many clients as maxclients allows.", Zh: "%s 的连接数已接近 maxclients。"},
	advice: maxClientsAdvice, explains: []kinds.Kind{kinds.ClientMaxClients, kinds.MaxClients},
}, {
	kind: kinds.MaxClients, tense: Now, effect: FailedWrites,
	test: inReply{fields: "rejected_connections connected_clients maxclients", tense: tenseOfRefusedConnections,
		holds: func(s state.Reply) bool {
			grown, _ := s.Growth(state.Counter("rejected_connections"))
			return grown > 0 || s.Get("rejected_connections")*10_000 > s.Get("total_connections_received")
		}},
	words: say.Text{
		En: "%s has refused connections, because of maxclients or protected mode.",
		Zh: "%s 曾因 maxclients 或保护模式而拒绝连接。",
	},
	advice: maxClientsAdvice, explains: []kinds.Kind{kinds.ClientMaxClients},
}, {
	kind: kinds.MinReplicas, tense: Now, effect: StopsWrites,
	test: inReply{fields: "min-replicas-to-write min-replicas-max-lag min_slaves_good_slaves connected_slaves " +
		"errorstat_NOREPLICAS",
		holds: state.Reply.LacksGoodReplicas, deciding: "min_slaves_good_slaves"},
	words: say.Text{
		En: "%s has fewer good replicas than min-replicas-to-write, so it refuses writes with NOREPLICAS.",
		Zh: "%s 的可用从节点少于 min-replicas-to-write，因此用 NOREPLICAS 拒绝写入。",
	},
	advice: advice{lesson: "sentinel/lost-writes",
		text: say.Text{
			En: "Read the replicas' logs to see why they are missing or late. " +
				"Plan for one replica more than min-replicas-to-write.",
			Zh: "请查看从节点的日志，了解它们为什么缺席或落后。从节点应比 min-replicas-to-write 多一个。",
		}},
	procedures: []runbook.Procedure{runbook.WaiveReplicas},
	explains:   []kinds.Kind{kinds.ClientNoReplicas, kinds.TooFewReplicas},
}, {
	kind: kinds.Paused, tense: Now, effect: StopsWrites,
	test: inReply{
		fields: "paused_reason paused_actions paused_timeout_milliseconds master_failover_state cmdstat_client|pause",
		holds:  state.Reply.IsPaused, deciding: "paused_actions cmdstat_client|pause",
	},
	words: say.Text{
		En: "%s holds back writes, because of CLIENT PAUSE, a shutdown, or a FAILOVER that hasn't ended.",
		Zh: "%s 暂停了写入，原因是 CLIENT PAUSE、正在关闭，或 FAILOVER 尚未结束。",
	},
	advice: pausedAdvice, procedures: []runbook.Procedure{runbook.Unpause},
}, {
	kind: kinds.Paused, standing: question, tense: Now,
	test: inReply{fields: "cmdstat_client|pause blocked_clients", holds: func(s state.Reply) bool {
		return mayBePaused(s) && !s.IsPaused()
	}},
	words: say.Text{
		En: "Somebody sent CLIENT PAUSE to %s, and this version doesn't show whether the pause has ended.",
		Zh: "有人向 %s 发送过 CLIENT PAUSE，而这个版本不显示暂停是否已结束。",
	},
	advice: pausedAdvice, procedures: []runbook.Procedure{runbook.Unpause},
}, {
	kind: kinds.BusyScript, tense: Now, later: pastOnceReplied, effect: FailedWrites,
	test: inLog{lines: []string{"Slow script detected", "Lua slow script detected"},
		endLines: []string{"Lua script killed", "Script killed"},
		refine:   describeScript},
	words:  say.Text{En: "A script ran too long on %s, which answers BUSY meanwhile.", Zh: "%s 上有脚本运行过久，期间它只回复 BUSY。"},
	advice: busyScriptAdvice, procedures: []runbook.Procedure{runbook.KillScript},
	explains: []kinds.Kind{kinds.ClientBusy, kinds.ClientLoading, kinds.ClientTimeout, kinds.Unknown, kinds.NotAgreed},
}, {
	kind: kinds.FailedCommands, standing: question, tense: Now,
	test: inState(failedCommands),
	words: say.Text{
		En: "Commands have failed on %s, or it doesn't know them: renamed, too large, or with wrong arguments.",
		Zh: "%s 上有命令执行失败或无法识别：可能已被重命名、过大，或参数有误。",
	},
	advice: advice{
		text: say.Text{
			En: "Collect the error from the client's log. Run `INFO errorstats` twice to see whether the count still grows.",
			Zh: "请从客户端日志里收集错误信息。运行两次 `INFO errorstats`，看计数是否仍在增长。",
		},
		collected: say.Text{En: "The client's log has the text of the error.", Zh: "客户端的日志里有错误的具体内容。"}},
}}

// The advice that stands in several entries, or is too long for one.
var (
	saveFailedAdvice = advice{lesson: "replication/full-sync",
		text: say.Text{
			En: "Check that `dir` is writable and has room. If fork fails or the child is killed, " +
				"check free memory and that vm.overcommit_memory is 1. A restart loses what isn't saved.",
			Zh: "请确认 `dir` 可写且有空间。如果 fork 失败或子进程被杀，请检查剩余内存，以及 vm.overcommit_memory 是否为 1。重启会丢失尚未保存的数据。",
		}}
	aofFailedAdvice = advice{lesson: "single/append-only",
		text: say.Text{
			En: "Check that `dir` is writable and has room: the log has the system's error. A restart loses what isn't written.",
			Zh: "请确认 `dir` 可写且有空间：日志里有系统报告的错误。重启会丢失尚未写入的数据。",
		}}
	outOfMemoryAdvice = advice{text: say.Text{
		En: "See what fills the memory with `MEMORY STATS` and `redis-cli --bigkeys`. An eviction policy deletes keys, " +
			"so it suits only a cache.",
		Zh: "请用 `MEMORY STATS` 和 `redis-cli --bigkeys` 查看内存被什么占用。淘汰策略会删除键，只适合缓存。",
	}}
	hostMemoryAdvice = advice{text: say.Text{
		En: "Compare `INFO memory` with the host's or container's limit, and look for the OOM killer in `dmesg`. " +
			"maxmemory must leave room for forks and buffers.",
		Zh: "请对比 `INFO memory` 与主机或容器的内存上限，并在 `dmesg` 里查找 OOM killer。maxmemory 必须给 fork 和缓冲区留出余量。",
	}}
	maxClientsAdvice = advice{text: say.Text{
		En: "See who holds the connections with `CLIENT LIST`. Look for a leak, " +
			"and compare the sum of all pool sizes with maxclients.",
		Zh: "请用 `CLIENT LIST` 查看谁占着连接。检查是否有连接泄漏，并对比所有连接池的总大小和 maxclients。",
	}}
	pausedAdvice = advice{text: say.Text{
		En: "Find out who paused the writes: a failover, an upgrade or a backup tool may still need the pause.",
		Zh: "请查明是谁暂停了写入：故障转移、升级或备份工具可能仍需要这次暂停。",
	}}
	busyScriptAdvice = advice{text: say.Text{
		En: "Find the script by the SHA in the log, or in `SLOWLOG GET` once it has ended. Split its work into short calls.",
		Zh: "请按日志里的 SHA 找到该脚本，或等它结束后查看 `SLOWLOG GET`。把它的工作拆成多次短调用。",
	}}
)

var evictionsAdvice = advice{text: say.Text{
	En: "Check whether your application can rebuild the evicted keys. " +
		"Data that must stay needs enough memory and the policy noeviction.",
	Zh: "请确认应用能否重建被淘汰的键。不能丢的数据需要足够的内存和 noeviction 策略。",
}}

var forkAdvice = advice{text: say.Text{
	En: "Check `free -m`, and that `sysctl vm.overcommit_memory` is 1. A restart loses what isn't saved.",
	Zh: "请查看 `free -m`，并确认 `sysctl vm.overcommit_memory` 为 1。重启会丢失尚未保存的数据。",
}}

func blameFork(_ *state.State, m *match, entries []*state.Entry) {
	if lists.Last(entries).IsOfFork {
		m.advice = &forkAdvice
	}
}

// describeScript says whether a script still runs, and whether it is a function, which takes another command to stop.
func describeScript(st *state.State, m *match, _ []*state.Entry) {
	if m.entry.IsFunction {
		m.problem = kinds.BusyFunction
	}
	n := m.entry.Source.Node
	m.needsNoRepair = n.Now().Pending == nil
	if n.Now().Pending != nil && st.MayBeMaster(n) && len(st.Unanswered) > 0 {
		m.effect |= StopsWrites
	}
}

// whyNoEviction says why a full server makes no room.
func whyNoEviction(s state.Reply) say.Text {
	switch policy := s.Info["maxmemory_policy"]; {
	case policy == "noeviction":
		return say.Textf("It evicts no keys, because maxmemory-policy is noeviction.",
			"maxmemory-policy 是 noeviction，所以它不淘汰任何键。")
	case strings.HasPrefix(policy, "volatile") && s.Keyspace().Expiring == 0:
		return say.Textf("Its policy %s evicts only keys with a TTL, and no key has one.",
			"它的策略 %s 只淘汰带 TTL 的键，而现在没有这样的键。", policy)
	}
	return say.Textf("It can't evict enough keys.", "它淘汰不了足够的键。")
}

// isSmallReplica is false for the replica of a full cache with the same limit, since a replica doesn't evict by itself.
func isSmallReplica(s state.Reply) bool {
	limit := s.Get("maxmemory")
	if s.IsMaster() || limit == 0 {
		return false
	}
	m := s.Node.Now().Master.Reply()
	if m.Source == nil {
		return s.Get("used_memory") > limit/100*110
	}
	isSmaller := m.Get("maxmemory") == 0 || limit < m.Get("maxmemory")
	return isSmaller && s.CountedMemory() > limit || s.IsFull() && s.Info["maxmemory_policy"] != m.Info["maxmemory_policy"]
}

// evictsAnyKey reports whether a server is set up as a cache.
func evictsAnyKey(s state.Reply) bool {
	return strings.HasPrefix(s.Info["maxmemory_policy"], "allkeys") && s.Get("maxmemory") > 0
}

// evictsAlone reports whether a master evicts any key between its two samples, while a replica of it would evict none
// of those.
func evictsAlone(s state.Reply) bool {
	evicted, _ := s.Growth(state.Counter("evicted_keys"))
	return evicted > 0 && evictsAnyKey(s) && s.Subfield("db0", "expires") < s.Node.Keys() &&
		slices.ContainsFunc(s.Node.Replicas, func(n *state.Node) bool {
			return n.Now().Reply != nil && !evictsAnyKey(n.Reply())
		})
}

func isNearMaxClients(s state.Reply) bool {
	return s.Get("maxclients") > 0 && s.Get("connected_clients")+s.Get("cluster_connections") > s.Get("maxclients")*9/10
}

// tenseOfRefusedConnections trusts a server that has let collect in and has room.
func tenseOfRefusedConnections(s state.Reply) Tense {
	grown, isKnown := s.Growth(state.Counter("rejected_connections"))
	return pastIf(isKnown && grown == 0 ||
		!isKnown && s.IsFresh() && !isNearMaxClients(s) && s.Value("protected-mode") != "yes")
}

// mayBePaused is false once the replication stream moves.
func mayBePaused(s state.Reply) bool {
	sent, _ := s.Growth(state.Counter("master_repl_offset"))
	return sent == 0 && s.SendsOnlyPings()
}

// failedCommands finds writes that fail with ERR. They are the application's own errors, unless no write has ever
// worked.
func failedCommands(st *state.State) (all []match) {
	for _, s := range st.Replies() {
		unexplained, explained := s.ErrorCount("ERR"),
			s.ErrorCount("WRONGTYPE")+s.ErrorCount("NOSCRIPT")+s.Calls("calls", "script|kill function|kill")
		m := saying(s.Node).about(s.Node)
		for _, name := range slices.Sorted(maps.Keys(s.Info)) {
			command, isCommand := strings.CutPrefix(name, "cmdstat_")
			failed := s.Subfield(name, "failed_calls")
			if !isCommand || failed == 0 {
				continue
			}
			unexplained -= failed
			if (failed-explained)*10_000 >= max(1, s.Subfield(name, "calls")) &&
				slices.Contains(strings.Fields(state.AddingCommands+" eval fcall select"), command) {
				m = m.quoting(s.InfoQuotes[name])
			}
		}
		// Many clients try a command or two that the server lacks whenever they connect.
		isLimited := s.Value("proto-max-bulk-len") != "" && len(s.Value("proto-max-bulk-len")) < len("536870912")
		hasNeverWritten := !s.HasAcceptedWrite() && s.Get("rdb_changes_since_last_save") == 0 && s.Node.Part == 0 &&
			!hasBeenReplica(s)
		if unexplained > 0 && s.IsMaster() && s.IsCollected && (hasNeverWritten || isLimited) {
			m = m.quoting(s.Quotes("errorstat_ERR proto-max-bulk-len")...)
		} else if s.IsCollected {
			m.tense = Note
		}
		if grown, isKnown := s.Growth(func(s *state.Source) int64 { return s.ErrorCount("ERR") }); isKnown && grown == 0 &&
			s.Node.Keys() > 0 {
			m.tense = Note
		}
		if len(m.quotes) > 0 {
			all = append(all, m)
		}
	}
	return all
}

// hasBeenReplica reports whether the node's history has a change of master, or a restart from a snapshot.
func hasBeenReplica(s state.Reply) bool { return s.Get("second_repl_offset") > 0 }
