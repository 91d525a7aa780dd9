package evidence

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/internal/runbook"
	"redislab/lab/view"
)

const explainedByExit = "service-failed pod-failed no-replica exited master-down node-down link-down resync-loop flapping client-refused client-closed"

var recoverMaster = []runbook.Procedure{runbook.RecoverMaster}

// processRules are about a server that doesn't start, ends, or isn't safe.
var processRules = []rule{{
	kind: kindIntruder, tense: Now, effect: mayLoseData,
	test: inLog{},
	words: Text{"%s tried to save into a system folder: an intruder has probably sent CONFIG SET dir.",
		"%s 试图把快照写进系统目录：很可能有入侵者发送了 CONFIG SET dir。"},
	advice: intruderAdvice, explains: explainedByIntruder,
}, {
	kind: kindIntruder, tense: Now, effect: mayLoseData,
	test: inLog{selects: func(e *Entry) bool {
		host, port := splitAddr(e.fields["peer"])
		return isPublic(e.fields["sender"]) && isPublic(host) && !strings.HasPrefix(port, "63")
	}},
	words: Text{"A client on the internet told %s to replicate a public address. Unless that was you, an intruder is replacing the data.",
		"有公网客户端让 %s 去复制一个公网地址。如果不是你做的，就是入侵者在替换数据。"},
	advice: intruderAdvice, explains: explainedByIntruder,
}, {
	kind: "no-access", tense: Now, later: pastOnceReplied,
	test: inLog{isFatal: true, lines: []string{"Can't chdir to", "Can't open the log file", "Can't open the append-only file",
		"Can't open or create append-only dir", "Fatal error…Permission denied", "Fatal error, can't open config file",
		"Can't open …in order to acquire a lock", "Fatal: can't update cluster config"}},
	words:  Text{"%s couldn't open a file or folder that it needs.", "%s 打不开所需的文件或文件夹。"},
	advice: noAccessAdvice, procedures: recoverMaster, explains: "bad-config " + explainedByExit,
}, {
	kind: kindRDBVersion, tense: Now, later: pastOnceSynced,
	test:  inLog{isFatal: true, lines: []string{"Can't handle RDB format version"}},
	words: Text{"%s can't read a snapshot, because another version wrote it.", "%s 无法读取其他版本写出的快照。"},
	advice: advice{lesson: "versions/upgrade",
		text: Text{"Compare the versions: the reader must be at least as new as the writer, so upgrades begin with the replicas. " +
			"Valkey can't read snapshots from Redis 7.4 or later. A restart loses unsaved data, and a master that starts empty erases its replicas.",
			"请比较版本：读取方不能低于写出数据的版本，所以应先升级从节点。Valkey 无法读取 Redis 7.4 及以后版本的快照。重启会丢失尚未保存的数据，空着启动的主节点还会清空它的从节点。"}},
	procedures: recoverMaster, explains: "bad-aof " + explainedByExit,
}, {
	kind: kindBadRDB, tense: Now, later: pastOnceReloaded,
	test: inLog{isFatal: true, refine: suspectLoss, lines: []string{"Wrong signature trying to load DB", "Short read or OOM loading DB",
		"Wrong RDB checksum", "Internal error in RDB reading", "Terminating server after rdb file", "The RDB file contains …module",
		"FATAL: Data file was created with"}},
	words: Text{"%s couldn't load a snapshot. Common causes: it is damaged, another version or product wrote it, or it needs a module or more databases.",
		"%s 无法加载快照。常见原因：文件已损坏、由其他版本或产品写出，或需要某个模块或更多的数据库。"},
	advice: advice{text: Text{"Copy the snapshot, then check it with `redis-check-rdb FILE`. " +
		"Compare the version, loadmodule and databases with the server that wrote it. A master that starts without the file empties its replicas.",
		"请先复制快照，再用 `redis-check-rdb FILE` 检查。并与写出它的服务器比较版本、loadmodule 和 databases。主节点不带该文件启动会清空它的从节点。"}},
	procedures: recoverMaster, explains: "bad-aof " + explainedByExit,
}, {
	kind: kindBadAOF, tense: Now, later: pastOnceReloaded,
	test: inLog{isFatal: true, refine: describeBadAOF, lines: []string{"Bad file format reading the append only file",
		"Unexpected end of file reading the append only", "Unrecoverable error reading the append", "Unknown command …reading the append only",
		"*** FATAL AOF MANIFEST", "FATAL AOF MANIFEST", "The append log file …doesn't exist", "Error reading the RDB …AOF loading aborted",
		"Unable to obtain the AOF file"}},
	words: Text{"%s couldn't load its append-only file.", "%s 无法加载 AOF 文件。"},
	advice: advice{lesson: "single/append-only",
		text: Text{"Copy the data files, then find the damage with `redis-check-aof FILE`, which only reads. " +
			"Check the disk, and whether a replica or a backup has more.",
			"请先复制数据文件，再用只读的 `redis-check-aof FILE` 找到损坏位置。并检查磁盘，以及从节点或备份里的数据是否更全。"}},
	procedures: recoverMaster, explains: explainedByExit,
}, {
	kind: kindNodesFile, tense: Now, later: pastOnceReplied,
	test: inLog{isFatal: true, lines: []string{"Unrecoverable error: corrupted cluster config", "Sorry, the cluster configuration file"}},
	words: Text{"%s didn't start, because its nodes.conf is unreadable or in use.",
		"%s 没有启动，因为它的 nodes.conf 无法解析或已被占用。"},
	advice: advice{lesson: "cluster/nodes-file",
		text: Text{"Check whether another process uses the same cluster-config-file, or a newer version wrote it. " +
			"Keep the file: it holds the node's ID and slots.",
			"请检查是否有别的进程在用同一个 cluster-config-file，或它是否由更新的版本写出。请保留该文件：里面有节点的 ID 和槽。"}},
	procedures: recoverMaster, explains: explainedByExit,
}, {
	kind: "cant-listen", tense: Now, later: pastOnceReplied,
	test: inLog{isFatal: true, selects: isFailedListener, lines: []string{"Warning: Could not create server TCP listening",
		"Could not create server TCP listening", "Creating Server TCP listening socket", "Failed listening on port", "Opening Unix socket",
		"Failed opening Unix socket", "Configured to not listen anywhere"}},
	words: Text{"%s couldn't listen on its port, address or socket.", "%s 无法在它的端口、地址或套接字上监听。"},
	advice: advice{lesson: "single/bind",
		text: Text{"See who has the port with `ss -ltnp`, and check that each address in `bind` belongs to this host.",
			"请用 `ss -ltnp` 查看谁占用了端口，并确认 `bind` 里的每个地址都属于本机。"}},
	procedures: recoverMaster, explains: explainedByExit,
}, {
	kind: kindBadConfig, tense: Now, later: pastOnceReplied,
	test: inLog{isFatal: true, lines: []string{"*** FATAL CONFIG FILE ERROR", "FATAL CONFIG FILE ERROR", "Bad directive or wrong number of arguments",
		"Unresolved Configuration", "replicaof directive not allowed in cluster", "slaveof directive not allowed in cluster",
		"sentinel directive while not in sentinel mode", "No such master with specified name", "Duplicate master name", "Duplicated master name",
		">>> '…'", "Sentinel needs config file", "Sentinel started without a config file"}},
	words: Text{"%s didn't start, because it rejected its configuration.", "%s 没有启动，因为配置有误。"},
	advice: advice{text: Text{"Read the line that the log names, in the file as the server got it. " +
		"Look for a directive of another version, a repeated line, a sentinel line before its `sentinel monitor`, an empty variable or a missing quote.",
		"请在服务器实际加载的文件里查看日志指出的那一行。留意其他版本才有的配置项、重复的行、写在 `sentinel monitor` 之前的 sentinel 行、空变量和缺少的引号。"}},
	procedures: recoverMaster, explains: explainedByExit,
}, {
	kind: kindCrash, tense: Now, later: pastOnceRecovered,
	test: inLog{lines: []string{"Redis …crashed by signal", "Valkey …crashed by signal", "=== …ASSERTION FAILED ===", "==> …is not true",
		"Guru Meditation"}},
	words:    Text{"%s crashed.", "%s 崩溃了。"},
	advice:   advice{text: Text{"Read the bug report that follows this line in the log.", "请阅读日志中紧随这一行的错误报告。"}},
	explains: explainedByExit,
}, {
	kind: kindChildCrash, tense: Now, later: pastOnceRecovered,
	test: inLog{endLines: []string{savedLine, "Background AOF rewrite finished successfully"}},
	words: Text{
		"A child process of %s crashed while it wrote a snapshot or an append-only file. That doesn't end the server.",
		"%s 的子进程在写快照或 AOF 文件时崩溃了。这不会让服务器退出。"},
	advice: advice{text: Text{
		"Check `INFO persistence`, and read the bug report in the log. A restart loses what isn't saved.",
		"请查看 `INFO persistence`，并阅读日志里的错误报告。重启会丢失尚未保存的数据。"}},
	explains: "save-failed aof-failed client-misconf",
}, {
	kind: "exited", tense: Now, later: pastOnceReplied,
	test: inLog{isFatal: true, lines: []string{"Fatal error loading the DB", "Failed to configure TLS", "Can't load module from",
		"Redis will now exit to prevent", "Valkey will now exit to prevent", "You can't have keys in a DB different than DB 0",
		"Fatal: Can't initialize Background Jobs", "Aborting …ACL errors"}},
	words:  Text{"%s exited with a fatal error while it started.", "%s 在启动时遇到致命错误，已退出。"},
	advice: exitedAdvice, procedures: recoverMaster,
}, {
	kind: "flapping", tense: Now, later: pastOnceQuiet,
	test:   repeated{kindStart, 5, burstTime / 2},
	words:  Text{"%s started %d times in quick succession: something keeps ending it.", "%s 在短时间内启动了 %d 次：它被反复终止。"},
	advice: flappingAdvice,
}, {
	kind: "rewrite-failed", tense: Latent, later: pastOnceRecovered,
	test: inLog{lines: []string{"CONFIG REWRITE failed"}, endLines: []string{"CONFIG REWRITE executed with success"}},
	words: Text{"%s couldn't rewrite its configuration file, so a restart brings back its former role and settings.",
		"%s 无法重写配置文件，重启后会回到原来的角色和设置。"},
	advice: noAccessAdvice,
}, {
	kind: "open-files", tense: Now, later: pastOnceQuiet, effect: failedWrites,
	test: inLog{lines: []string{"Accepting client connection: …Too many open files", "Error registering fd event for the new client",
		"Error allocating resou"}},
	words: Text{"%s ran out of file descriptors, and refused clients.", "%s 的文件描述符已用尽，拒绝了客户端。"},
	advice: advice{text: Text{"Compare the limit in /proc/PID/limits with maxclients, and see who holds the connections with `CLIENT LIST`.",
		"请对比 /proc/PID/limits 里的上限和 maxclients，并用 `CLIENT LIST` 查看谁占着连接。"}},
}, {
	kind: "attack", tense: Now, later: noteOnceReplied,
	test: inLog{lines: []string{"Possible SECURITY ATTACK detected"}},
	words: Text{"%s received an HTTP request: a health check or a scanner uses its port.",
		"%s 收到了 HTTP 请求：有健康检查或扫描程序在访问它的端口。"},
	advice: advice{lesson: "single/bind",
		text: Text{"Find out who sends HTTP to this port. If it isn't your own health check, check the firewall and the password.",
			"请查明是谁在向这个端口发送 HTTP。如果不是你自己的健康检查，请检查防火墙和密码。"}},
}}

// The advice that stands in several entries, or is too long for one.
var (
	intruderAdvice = advice{lesson: "single/bind",
		text: Text{"Check who can reach this port, and don't make that folder writable. " +
			"Inspect the host's crontabs and SSH keys, and `MODULE LIST`. A server needs a firewall and a strong password.",
			"请检查谁能访问这个端口，切勿把那个目录改为可写。请排查主机的 crontab、SSH 密钥和 `MODULE LIST`。服务器需要防火墙和强密码。"}}
	noAccessAdvice = advice{text: Text{"Check that the file and its folder exist, and that the server's user may read and write them. In a container, check the volume's owner.",
		"请确认该文件及其文件夹存在，且运行服务器的用户可以读写。在容器里还要检查存储卷的属主。"}}
	flappingAdvice = advice{lesson: "operations/timeouts",
		text: Text{"Check that node's `SLOWLOG GET`, its CPU and memory limits, its liveness probe and the network.",
			"请检查该节点的 `SLOWLOG GET`、CPU 和内存限额、存活探针以及网络。"}}
)

const explainedByIntruder = "save-failed emptied flushed bad-rdb link-down replica-auth sync-timeout client-misconf client-readonly"

var exitedAdvice = advice{text: Text{"Read the lines just before the exit: they give the reason. Copy the data files before you change any.",
	"请阅读退出前的几行日志，原因就在那里。修改数据文件之前请先复制。"}}

// pastOnceReloaded is for a damaged data file. A master that runs again may have lost data in the repair.
func pastOnceReloaded(st *state, m match) Tense {
	if n := m.entry.source.node; n.Role == view.Replica || n.part != 0 {
		return pastOnceSynced(st, m)
	}
	return pastAfterADay(st, m)
}

// suspectLoss is for a master that runs again, since somebody has cut or replaced its file.
func suspectLoss(_ *state, m *match, _ []*Entry) {
	if slices.ContainsFunc(m.nodes, func(n *Node) bool { return n.Role != view.Replica && n.part != partOld && n.now().ended == "" }) {
		m.effect |= mayLoseData
	}
}

var badCommandPattern = regexp.MustCompile(`^(Bad file format|Unexpected end of file)`)

func describeBadAOF(st *state, m *match, entries []*Entry) {
	suspectLoss(st, m, entries)
	if !slices.ContainsFunc(entries, func(e *Entry) bool { return badCommandPattern.MatchString(e.Quote.Text) }) {
		m.advice, m.problem = &exitedAdvice, "exited" // cutting the file wouldn't help, and would lose data
	}
}

// isFailedListener is false if the server has started although it couldn't listen at this address.
func isFailedListener(e *Entry) bool {
	return e.Kind == "cant-listen" && !slices.ContainsFunc(e.source.node.runs, func(r *run) bool {
		return r.ready != nil && r.ready.source == e.source && !r.ready.At.Before(e.At) && !cmp.Or(r.start, e).At.After(e.At)
	})
}
