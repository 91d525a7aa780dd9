package rules

import (
	"cmp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

var explainedByExit = []kinds.Kind{kinds.ServiceFailed, kinds.PodFailed, kinds.NoReplica, kinds.Exited,
	kinds.MasterDown, kinds.NodeDown, kinds.LinkDown, kinds.ResyncLoop, kinds.Flapping, kinds.ClientRefused,
	kinds.ClientClosed}

var recoverMaster = []runbook.Procedure{runbook.RecoverMaster}

// processRules are about a server that doesn't start, ends, or isn't safe.
var processRules = []rule{{
	kind: kinds.Intruder, tense: Now, effect: MayLoseData,
	test: inLog{},
	words: say.Text{
		En: "%s tried to save its snapshot as a system file or a program: " +
			"an intruder has probably changed `dir` or dbfilename with CONFIG SET.",
		Zh: "%s 试图把快照写成系统文件或程序：很可能有入侵者用 CONFIG SET 修改了 `dir` 或 dbfilename。",
	},
	advice: intruderAdvice, explains: explainedByIntruder,
}, {
	kind: kinds.Intruder, tense: Now, effect: MayLoseData,
	test: inLog{selects: func(e *state.Entry) bool {
		host, port := address.Split(e.Fields["peer"])
		return isPublic(e.Fields["sender"]) && isPublic(host) && !strings.HasPrefix(port, "63")
	}},
	words: say.Text{
		En: "A client on the internet told %s to replicate a public address. Unless that was you, " +
			"an intruder is replacing the data.",
		Zh: "有公网客户端让 %s 去复制一个公网地址。如果不是你做的，就是入侵者在替换数据。",
	},
	advice: intruderAdvice, explains: explainedByIntruder,
}, {
	kind: kinds.NoAccess, tense: Now, later: pastOnceReplied,
	test: inLog{isFatal: true, lines: []string{"Can't chdir to", "Can't open the log file",
		"Can't open the append-only file",
		"Can't open or create append-only dir", "Fatal error…Permission denied", "Fatal error, can't open config file",
		"Can't open …in order to acquire a lock", "Fatal: can't update cluster config"}},
	words: say.Text{
		En: "%s couldn't open or write a file or folder.",
		Zh: "%s 无法打开或写入某个文件或文件夹。",
	},
	advice: noAccessAdvice, procedures: recoverMaster, explains: with(explainedByExit, kinds.BadConfig),
}, {
	kind: kinds.RDBVersion, tense: Now, later: pastOnceSynced,
	test:  inLog{isFatal: true, lines: []string{"Can't handle RDB format version"}},
	words: say.Text{En: "%s can't read a snapshot, because another version wrote it.", Zh: "%s 无法读取其他版本写出的快照。"},
	advice: advice{lesson: "versions/upgrade",
		text: say.Text{
			En: "Compare the versions: the reader must be at least as new as the writer, so upgrades begin with the replicas. " +
				"Valkey can't read snapshots from Redis 7.4 or later, and no Redis can read those of Valkey 9. " +
				"A restart loses unsaved data, and a master that starts empty erases its replicas.",
			Zh: "请比较版本：读取方不能低于写出数据的版本，所以应先升级从节点。Valkey 无法读取 Redis 7.4 及以后版本的快照，" +
				"Redis 也无法读取 Valkey 9 的快照。重启会丢失尚未保存的数据，空着启动的主节点还会清空它的从节点。",
		}},
	procedures: recoverMaster, explains: with(explainedByExit, kinds.BadAOF),
}, {
	kind: kinds.BadRDB, tense: Now, later: pastOnceReloaded,
	test: inLog{isFatal: true, refine: describeBadRDB,
		lines: []string{"Wrong signature trying to load DB", "Short read or OOM loading DB",
			"Wrong RDB checksum", "RDB ERROR DETECTED", "Internal error in RDB reading",
			"Terminating server after rdb file",
			"The RDB file contains …module",
			"FATAL: Data file was created with"}},
	words: say.Text{
		En: "%s couldn't load a snapshot. Common causes: it is damaged, another version or product wrote it, " +
			"or it needs a module or more databases.",
		Zh: "%s 无法加载快照。常见原因：文件已损坏、由其他版本或产品写出，或需要某个模块或更多的数据库。",
	},
	advice: advice{text: say.Text{
		En: "Copy the snapshot, then check it with `redis-check-rdb FILE`. Compare the version, loadmodule and databases " +
			"with the server that wrote it. A master that starts without the file empties its replicas.",
		Zh: "请先复制快照，再用 `redis-check-rdb FILE` 检查。并与写出它的服务器比较版本、loadmodule 和 databases。主节点不带该文件启动会清空它的从节点。",
	}},
	procedures: recoverMaster, explains: with(explainedByExit, kinds.BadAOF),
}, {
	kind: kinds.BadAOF, tense: Now, later: pastOnceReloaded,
	test: inLog{isFatal: true, refine: describeBadAOF, lines: []string{"Bad file format reading the append only file",
		"Unexpected end of file reading the append only", "Unrecoverable error reading the append",
		"Unknown command …reading the append only",
		"*** FATAL AOF MANIFEST", "FATAL AOF MANIFEST", "The append log file …doesn't exist",
		"Error reading the RDB …AOF loading aborted",
		"Unable to obtain the AOF file"}},
	words: say.Text{En: "%s couldn't load its append-only file.", Zh: "%s 无法加载 AOF 文件。"},
	advice: advice{lesson: "single/append-only",
		text: say.Text{
			En: "Copy the data files, then find the damage with `redis-check-aof FILE`, which only reads. " +
				"Check the disk, and whether a replica or a backup has more.",
			Zh: "请先复制数据文件，再用只读的 `redis-check-aof FILE` 找到损坏位置。并检查磁盘，以及从节点或备份里的数据是否更全。",
		}},
	procedures: recoverMaster, explains: explainedByExit,
}, {
	kind: kinds.BadNodesFile, tense: Now, later: pastOnceReplied,
	test: inLog{isFatal: true, lines: []string{"Unrecoverable error: corrupted cluster config",
		"Sorry, the cluster configuration file"}},
	words: say.Text{
		En: "%s didn't start, because its nodes.conf is unreadable or in use.",
		Zh: "%s 没有启动，因为它的 nodes.conf 无法解析或已被占用。",
	},
	advice: advice{lesson: "cluster/nodes-file",
		text: say.Text{
			En: "Check whether another process uses the same cluster-config-file, or a newer version wrote it. " +
				"Keep the file: it holds the node's ID and slots.",
			Zh: "请检查是否有别的进程在用同一个 cluster-config-file，或它是否由更新的版本写出。请保留该文件：里面有节点的 ID 和槽。",
		}},
	procedures: recoverMaster, explains: explainedByExit,
}, {
	kind: kinds.CantListen, tense: Now, later: pastOnceReplied,
	test: inLog{isFatal: true, selects: isFailedListener, lines: []string{"Warning: Could not create server TCP listening",
		"Could not create server TCP listening", "Creating Server TCP listening socket", "Failed listening on port",
		"Opening Unix socket",
		"Failed opening Unix socket", "Configured to not listen anywhere"}},
	words: say.Text{En: "%s couldn't listen on its port, address or socket.", Zh: "%s 无法在它的端口、地址或套接字上监听。"},
	advice: advice{lesson: "single/bind",
		text: say.Text{
			En: "See who has the port with `ss -ltnp`, and check that each address in `bind` belongs to this host.",
			Zh: "请用 `ss -ltnp` 查看谁占用了端口，并确认 `bind` 里的每个地址都属于本机。",
		}},
	procedures: recoverMaster, explains: explainedByExit,
}, {
	kind: kinds.BadConfig, tense: Now, later: pastOnceReplied,
	unless: found(kinds.BadAOF), // the error about a manifest quotes its line in the same way
	test: inLog{isFatal: true, refine: nameDirective,
		lines: []string{"*** FATAL CONFIG FILE ERROR", "FATAL CONFIG FILE ERROR",
			"Bad directive or wrong number of arguments",
			"Unresolved Configuration", "replicaof directive not allowed in cluster", "slaveof directive not allowed in cluster",
			"sentinel directive while not in sentinel mode", "No such master with specified name", "Duplicate master name",
			"Duplicated master name",
			">>> '…'", "Sentinel needs config file", "Sentinel started without a config file"}},
	words: say.Text{En: "%s didn't start, because it rejected its configuration.", Zh: "%s 没有启动，因为配置有误。"},
	advice: advice{text: say.Text{
		En: "Read the line that the log names, in the file as the server got it. Look for a directive of another version, " +
			"a repeated line, a sentinel line before its `sentinel monitor`, an empty variable or a missing quote.",
		Zh: "请在服务器实际加载的文件里查看日志指出的那一行。留意其他版本才有的配置项、重复的行、写在 `sentinel monitor` 之前的 sentinel 行、空变量和缺少的引号。",
	}},
	procedures: recoverMaster, explains: explainedByExit,
}, {
	kind: kinds.Crash, tense: Now, later: pastOnceRecovered,
	test: inLog{lines: []string{"Redis …crashed by signal",
		"Valkey …crashed by signal", "=== …ASSERTION FAILED ===", "==> …is not true",
		"Guru Meditation"}},
	words: say.Text{En: "%s crashed.", Zh: "%s 崩溃了。"},
	advice: advice{text: say.Text{
		En: "Read the bug report that follows this line in the log.",
		Zh: "请阅读日志中紧随这一行的错误报告。",
	}},
	explains: explainedByExit,
}, {
	kind: kinds.ChildCrash, tense: Now, later: pastOnceRecovered,
	test: inLog{endLines: []string{state.SavedLine, "Background AOF rewrite finished successfully"}},
	words: say.Text{
		En: "A child process of %s crashed while it wrote a snapshot or an append-only file. That doesn't end the server.",
		Zh: "%s 的子进程在写快照或 AOF 文件时崩溃了。这不会让服务器退出。",
	},
	advice: advice{text: say.Text{
		En: "Check `INFO persistence`, and read the bug report in the log. A restart loses what isn't saved.",
		Zh: "请查看 `INFO persistence`，并阅读日志里的错误报告。重启会丢失尚未保存的数据。",
	}},
	explains: []kinds.Kind{kinds.SaveFailed, kinds.AOFFailed, kinds.ClientMisconf},
}, {
	kind: kinds.Exited, tense: Now, later: pastOnceReplied,
	test: inLog{isFatal: true, lines: []string{"Fatal error loading the DB", "Failed to configure LOCALE",
		"Module …failed to load", "Unused Module Configuration",
		"<jemalloc>: Unsupported system page size", "Failed to configure TLS",
		"Can't load module from",
		"Redis will now exit to prevent", "Valkey will now exit to prevent",
		"You can't have keys in a DB different than DB 0",
		"Fatal: Can't initialize Background Jobs", "Aborting …ACL errors"}},
	words:  say.Text{En: "%s exited with a fatal error while it started.", Zh: "%s 在启动时遇到致命错误，已退出。"},
	advice: exitedAdvice, procedures: recoverMaster,
}, {
	kind: kinds.Flapping, tense: Now, later: pastOnceQuiet,
	test: repeated{kinds.Start, 5, state.BurstTime / 2},
	words: say.Text{
		En: "%s started %d times in quick succession: something keeps ending it.",
		Zh: "%s 在短时间内启动了 %d 次：它被反复终止。",
	},
	advice: flappingAdvice,
}, {
	kind: kinds.RewriteFailed, tense: Latent, later: pastOnceRecovered,
	test: inLog{lines: []string{"CONFIG REWRITE failed"}, endLines: []string{"CONFIG REWRITE executed with success"}},
	words: say.Text{
		En: "%s couldn't rewrite the configuration file, so a restart brings back the former role and settings.",
		Zh: "%s 无法重写配置文件，重启后会回到原来的角色和设置。",
	},
	advice: noAccessAdvice,
}, {
	kind: kinds.OpenFiles, tense: Now, later: pastOnceQuiet, effect: FailedWrites,
	test: inLog{lines: []string{"Accepting client connection: …Too many open files",
		"Error registering fd event for the new client",
		"Error allocating resou"}},
	words: say.Text{
		En: "%s refused clients, usually for lack of file descriptors.",
		Zh: "%s 拒绝了客户端，通常是因为文件描述符不够。",
	},
	advice: advice{text: say.Text{
		En: "Compare the limit in /proc/PID/limits with maxclients, and see who holds the connections with `CLIENT LIST`.",
		Zh: "请对比 /proc/PID/limits 里的上限和 maxclients，并用 `CLIENT LIST` 查看谁占着连接。",
	}},
}, {
	kind: kinds.Attack, tense: Now, later: noteOnceReplied,
	test: inLog{lines: []string{"Possible SECURITY ATTACK detected"}},
	words: say.Text{
		En: "%s received what looks like an HTTP request, often from a health check or a scanner.",
		Zh: "%s 收到了疑似 HTTP 的请求，通常来自健康检查或扫描器。",
	},
	advice: advice{lesson: "single/bind",
		text: say.Text{
			En: "Find out who sends HTTP to this port. If it isn't your own health check, check the firewall and the password.",
			Zh: "请查明是谁在向这个端口发送 HTTP。如果不是你自己的健康检查，请检查防火墙和密码。",
		}},
}}

// The advice that stands in several entries, or is too long for one.
var (
	intruderAdvice = advice{lesson: "single/bind",
		text: say.Text{
			En: "Check who can reach this port, and don't give the server more rights. " +
				"Inspect the host's crontabs and SSH keys, and `MODULE LIST`. A server needs a firewall and a strong password.",
			Zh: "请检查谁能访问这个端口，切勿给服务器更多权限。请排查主机的 crontab、SSH 密钥和 `MODULE LIST`。服务器需要防火墙和强密码。",
		}}
	noAccessAdvice = advice{text: say.Text{
		En: "Check that the path is right and exists, and that the server's user may read and write it. In a container, " +
			"check the volume's owner.",
		Zh: "请确认路径正确且存在，且运行服务器的用户可以读写。在容器里还要检查存储卷的属主。",
	}}
	flappingAdvice = advice{lesson: "operations/timeouts",
		text: say.Text{
			En: "Check that node's `SLOWLOG GET`, its CPU and memory limits, its liveness probe and the network.",
			Zh: "请检查该节点的 `SLOWLOG GET`、CPU 和内存限额、存活探针以及网络。",
		}}
)

var explainedByIntruder = []kinds.Kind{kinds.SaveFailed, kinds.Emptied, kinds.Flushed, kinds.BadRDB, kinds.LinkDown,
	kinds.ReplicaAuth, kinds.SyncTimeout, kinds.ClientMisconf, kinds.ClientReadOnly}

var exitedAdvice = advice{text: say.Text{
	En: "Read the lines just before the exit: they give the reason. Copy the data files before you change any.",
	Zh: "请阅读退出前的几行日志，原因就在那里。修改数据文件之前请先复制。",
}}

// pastOnceReloaded is for a damaged data file. A master that runs again may have lost data in the repair.
func pastOnceReloaded(st *state.State, m match) Tense {
	if n := m.entry.Source.Node; n.Role == view.Replica || n.Part != 0 {
		return pastOnceSynced(st, m)
	}
	return pastAfterADay(st, m)
}

// suspectLoss is for a master that runs again, since somebody has cut or replaced its file.
func suspectLoss(_ *state.State, m *match, _ []*state.Entry) {
	if slices.ContainsFunc(m.nodes, func(n *state.Node) bool {
		return n.Role != view.Replica && n.Part != state.OldMaster && n.Now().Ended == ""
	}) {
		m.effect |= MayLoseData
	}
}

func describeBadRDB(st *state.State, m *match, entries []*state.Entry) {
	suspectLoss(st, m, entries)
	if slices.ContainsFunc(entries, func(e *state.Entry) bool { return e.IsDamaged }) {
		m.lacksWords = true
		m.lead = say.Textf("%s couldn't load a snapshot, because it is damaged or cut short.",
			"%s 无法加载快照：文件已损坏或不完整。", m.args...)
	}
}

// nameDirective says which line a server has refused.
func nameDirective(_ *state.State, m *match, entries []*state.Entry) {
	e := lists.First(entries, func(e *state.Entry) bool { return e.Directive != "" })
	switch {
	case e == nil:
	case carry.IsKnown(e.Directive), strings.HasPrefix(e.Directive, "sentinel"):
		m.detail = sentence.Join(say.Textf("It refused the line with `%s`.", "它拒绝了 `%s` 那一行。", e.Directive), m.detail)
	default:
		m.detail = say.Textf("It refused `%s`, which is probably misspelled or obsolete.",
			"它拒绝了 `%s`，这多半是拼错了或已废弃的配置项。", e.Directive)
	}
}

func describeBadAOF(st *state.State, m *match, entries []*state.Entry) {
	suspectLoss(st, m, entries)
	if !slices.ContainsFunc(entries, func(e *state.Entry) bool { return e.IsBadCommand }) {
		m.advice, m.problem = &exitedAdvice, kinds.Exited // cutting the file wouldn't help, and would lose data
	}
}

// isFailedListener is false if the server has started although it couldn't listen at this address.
func isFailedListener(e *state.Entry) bool {
	if e.Kind != kinds.CantListen {
		return false
	}
	if r := e.Source.Node.Now().Run; !e.IsFatal && r.Last.Kind != kinds.CantListen { // it was only a warning
		return false
	}
	return !slices.ContainsFunc(e.Source.Node.Runs, func(r *state.Run) bool {
		return r.Ready != nil && r.Ready.Source == e.Source && !r.Ready.At.Before(e.At) && !cmp.Or(r.Start, e).At.After(e.At)
	})
}
