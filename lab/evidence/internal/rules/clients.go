package rules

import (
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

var explainedByConnection = []kinds.Kind{kinds.ClientClosed, kinds.ClientRedirects, kinds.ClientPool,
	kinds.ClientNoConnection}

// clientAdvice follows the command that tells an error's causes apart.
var clientAdvice = advice{
	text: say.Text{
		En: "Then give this error to explain again, with the server's log and the folder from `redislab collect`.",
		Zh: "然后把这条错误连同服务器日志和 `redislab collect` 生成的文件夹一起，再交给 explain。",
	},
	collected: say.Text{
		En: "If no other finding explains it, compare the client's address, " +
			"login and commands with the nodes in this report.",
		Zh: "如果其他发现都解释不了它，请对照这份报告里的节点，检查客户端的地址、登录信息和命令。",
	},
}

// connectionRules are about clients that a server has turned away or dropped.
var connectionRules = []rule{{
	kind: kinds.TLS, tense: Now, later: noteOnceReplied, effect: FailedWrites,
	test: inLog{lines: []string{"Error accepting …SSL routines"}},
	words: say.Text{
		En: "A TLS handshake failed on %s. Common causes: a client, replica or sentinel connects without TLS, " +
			"or a certificate isn't accepted.",
		Zh: "%s 上的 TLS 握手失败。常见原因：有客户端、从节点或哨兵没有使用 TLS，或证书不被接受。",
	},
	advice: advice{text: say.Text{
		En: "Check who connects without TLS: probes, clients, and replicas or sentinels without tls-replication. " +
			"Then check the certificates' dates and tls-auth-clients.",
		Zh: "请检查谁没有使用 TLS：探针、客户端，以及没有设置 tls-replication 的从节点或哨兵。再检查证书的有效期和 tls-auth-clients。",
	}},
	explains: explainedByDrop,
}, {
	kind: kinds.ClientDropped, tense: Now, later: noteOnceReplied, effect: FailedWrites,
	test: inLog{lines: []string{"Closing client that reached max query buffer"}},
	words: say.Text{
		En: "%s closed a client's connection, because its query buffer was full.",
		Zh: "%s 因查询缓冲区已满而关闭了客户端连接。",
	},
	advice: clientDroppedAdvice, explains: explainedByDrop,
}, {
	kind: kinds.ClientDropped, tense: Now, effect: FailedWrites, unless: found(kinds.ClientDropped),
	test: inReply{fields: "evicted_clients maxmemory-clients client_query_buffer_limit_disconnections",
		holds: func(s state.Reply) bool { return droppedClients(s.Source) > 0 },
		tense: func(s state.Reply) Tense {
			if grown, _ := s.Growth(droppedClients); grown > 0 || !s.IsFresh() {
				return Now
			}
			return Note
		}},
	words: say.Text{
		En: "%s closed clients' connections, because their buffers passed a limit.",
		Zh: "%s 因客户端的缓冲区超限而关闭了连接。",
	},
	advice: clientDroppedAdvice, explains: explainedByDrop,
}, {
	kind: kinds.SlowClient, tense: Now, later: noteOnceReplied,
	test: inLog{},
	words: say.Text{
		En: "%s dropped a client or subscriber that read too slowly for its client-output-buffer-limit.",
		Zh: "%s 断开了一个读取太慢、超过 client-output-buffer-limit 的客户端或订阅者。",
	},
	advice: clientDroppedAdvice, explains: explainedByDrop,
}}

// The advice that stands in several entries, or is too long for one.
var (
	clientDroppedAdvice = advice{lesson: "operations/limits",
		text: say.Text{
			En: "Look in `CLIENT LIST` for a large omem or qbuf: a slow subscriber, a huge reply or a long pipeline. " +
				"Compare it with the client buffer limits and maxmemory-clients.",
			Zh: "请在 `CLIENT LIST` 里查找很大的 omem 或 qbuf：可能是订阅者太慢、回复太大或管道太长。再与客户端缓冲区上限和 maxmemory-clients 比较。",
		}}
)

var explainedByDrop = []kinds.Kind{kinds.ClientClosed, kinds.ClientProtocol}

func droppedClients(s *state.Source) int64 {
	return state.Counter("evicted_clients")(s) + state.Counter("client_query_buffer_limit_disconnections")(s)
}

// redirectedWrites finds nodes that keep redirecting writes. That is a note while the other masters store enough for
// all to have arrived.
func redirectedWrites(st *state.State) (all []match) {
	const few = 10
	for _, s := range st.Replies() {
		refused, _ := s.Growth((*state.Source).RefusedWrites)
		if refused = min(refused, errorGrowth(s, "MOVED")); refused < few {
			continue
		}
		m := saying(s.Node, refused).about(s.Node).quoting(s.ErrorQuote("MOVED"))
		if stored, ok := storedElsewhere(st, s.Node); ok && refused > stored+few {
			m.effect, m.detail = FailsWrites,
				say.Textf("The other masters stored only %d meanwhile.", "其他主节点同期只存下了 %d 次写入。", stored)
		} else {
			m.tense = Note
		}
		all = append(all, m)
	}
	return all
}

// storedElsewhere returns the writes of all other masters between their samples, or false if one has no two.
func storedElsewhere(st *state.State, n *state.Node) (sum int64, ok bool) {
	for _, master := range st.Masters() {
		s := master.Reply()
		if s.Source == nil || s.FirstSample == nil {
			return 0, false
		}
		if stored, _ := s.Growth((*state.Source).Writes); master != n {
			sum += stored
		}
	}
	return sum, true
}

// clientRules say what each kind of package clienterror means, and its likely causes. Causes come before their effects.
var clientRules = []rule{{
	kind: kinds.ClientMisconf, tense: Now, effect: FailedWrites,
	test: inErrors{code: "MISCONF", counted: tenseOfMisconf, command: "INFO persistence"},
	words: say.Text{
		En: "The server refuses writes because it can't save its snapshot or append-only file. " +
			"Common causes: the disk is full, `dir` isn't writable, or fork lacks memory.",
		Zh: "服务器因无法保存快照或 AOF 而拒绝写入。常见原因：磁盘已满、`dir` 不可写，或 fork 时内存不足。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientOOM, tense: Now, effect: FailedWrites,
	test: inErrors{code: "OOM", counted: tenseOfOOM, command: "INFO memory"},
	words: say.Text{
		En: "The server has reached maxmemory and can't evict. Common causes: the policy is noeviction, " +
			"or volatile-* without keys that expire.",
		Zh: "服务器已达到 maxmemory 且无法淘汰。常见原因：策略是 noeviction，或者策略是 volatile-*，而没有键设置了过期时间。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientReadOnly, tense: Now, effect: FailedWrites,
	test: inErrors{code: "READONLY", counted: tenseOfReadOnly, command: "ROLE"},
	words: say.Text{
		En: "The client writes to a replica. Common causes: " +
			"it kept its connection through a failover, its address leads to a replica, or somebody sent REPLICAOF.",
		Zh: "客户端在向从节点写入。常见原因：故障转移后它仍在用旧连接、它的地址指向从节点，或有人发送了 REPLICAOF。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientNoReplicas, tense: Now, effect: FailedWrites,
	test: inErrors{code: "NOREPLICAS", counted: tenseOfNoReplicas, command: "INFO replication"},
	words: say.Text{
		En: "The master has fewer good replicas than min-replicas-to-write. Common causes: they are down, cut off or behind.",
		Zh: "主节点的可用从节点少于 min-replicas-to-write。常见原因：它们已下线、被隔离或落后太多。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientUnserved, tense: Now, effect: FailedWrites,
	test: inErrors{command: "--cluster check"},
	words: say.Text{
		En: "A node or the client knows no master for a slot. Common causes: the cluster was never created, a " +
			"reshard broke off, a master was removed, or the client's slot map is incomplete.",
		Zh: "节点或客户端不知道某个槽的主节点。常见原因：集群从未创建、重新分片中断、主节点被移除，或客户端的槽表不完整。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientClusterDown, tense: Now, effect: FailedWrites,
	test: inErrors{command: "CLUSTER NODES"},
	words: say.Text{
		En: "A node considers the cluster down. Common causes: a master has failed and no replica has taken over," +
			" slots are unassigned, or that node has just joined or reaches no majority of the masters.",
		Zh: "有节点认为集群不可用。常见原因：某个主节点故障且没有从节点接替、有槽未分配，或该节点刚加入、联系不到多数主节点。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientLoading, tense: Now, effect: FailedWrites,
	test: inErrors{command: "INFO persistence"},
	words: say.Text{
		En: "The server is loading its data, after a restart or in a full resync. If that recurs, " +
			"it keeps restarting or resyncing.",
		Zh: "服务器正在加载数据，原因是重启或全量复制。如果反复出现，说明它在不断重启或重新同步。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientMasterDown, tense: Now, effect: FailedWrites,
	test: inErrors{command: "INFO replication"},
	words: say.Text{
		En: "This replica has lost its master, and replica-serve-stale-data is no.",
		Zh: "这个从节点与主节点断开，且 replica-serve-stale-data 为 no。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientBusy, tense: Now, effect: FailedWrites,
	test: inErrors{code: "BUSY", counted: tenseOfBusy},
	words: say.Text{
		En: "A script has run longer than busy-reply-threshold, and blocks the server. Common causes: it loops, " +
			"or has too much work.",
		Zh: "脚本的运行时间超过了 busy-reply-threshold，阻塞了服务器。常见原因：它陷入了循环，或工作量太大。",
	},
	advice: busyScriptAdvice, procedures: []runbook.Procedure{runbook.KillScript},
	explains: []kinds.Kind{kinds.NotAgreed, kinds.Unknown, kinds.ClientTimeout},
}, {
	kind: kinds.ClientMaxClients, tense: Now, effect: FailedWrites,
	test: inErrors{},
	words: say.Text{
		En: "The server has reached maxclients. Common causes: " +
			"clients leak connections, pools are too large, or a low `ulimit -n` has reduced the limit.",
		Zh: "服务器的连接数已达到 maxclients。常见原因：客户端泄漏连接、连接池过大，或 `ulimit -n` 太低使上限被调小。",
	},
	advice: advice{text: say.Text{
		En: "Look for a connection leak, and compare the sum of all pool sizes with maxclients. " +
			"`timeout` closes idle connections.",
		Zh: "请检查是否有连接泄漏，并对比所有连接池的总大小和 maxclients。`timeout` 可以关闭空闲连接。",
	}},
	procedures: []runbook.Procedure{runbook.FreeConnections},
	explains:   with(explainedByConnection, kinds.NotAgreed, kinds.Unknown),
}, {
	kind: kinds.ClientProtected, tense: Now, effect: FailedWrites,
	test: inErrors{command: "CONFIG GET protected-mode"},
	words: say.Text{
		En: "The server is in protected mode: it has no password, so it accepts only connections from its own host.",
		Zh: "服务器处于保护模式：它没有密码，因此只接受本机的连接。",
	},
	advice: clientAdvice, explains: explainedByConnection,
}, {
	kind: kinds.ClientNeedlessAuth, tense: Now, effect: FailedWrites,
	test: inErrors{command: "PING"},
	words: say.Text{
		En: "The client sends a password, but the server has none. Common causes: " +
			"it started without its configuration file, or this is a sentinel.",
		Zh: "客户端发送了密码，但服务器没有设置密码。常见原因：它启动时没有加载配置文件，或这是一个哨兵。",
	},
	advice: clientAdvice, explains: explainedByConnection,
}, {
	kind: kinds.ClientWrongPass, tense: Now, effect: FailedWrites,
	test:   inErrors{code: "WRONGPASS", counted: tenseOfWrongPass, command: "ACL LOG"},
	words:  say.Text{En: "A client's user or password is wrong, or the user is disabled.", Zh: "客户端的用户名或密码不对，或该用户已被禁用。"},
	advice: clientAdvice, explains: explainedByConnection,
}, {
	kind: kinds.ClientNoAuth, tense: Now, effect: FailedWrites,
	test: inErrors{code: "NOAUTH", counted: tenseOfDenial, command: "PING"},
	words: say.Text{
		En: "The server requires a password, and a connection hasn't logged in. Sentinels have a password of " +
			"their own.",
		Zh: "服务器要求密码，而连接没有登录。哨兵有自己的密码。",
	},
	advice: clientAdvice, explains: explainedByConnection,
}, {
	kind: kinds.ClientNoPerm, tense: Now, effect: FailedWrites,
	test:   inErrors{code: "NOPERM", counted: tenseOfDenial, command: "ACL LOG"},
	words:  say.Text{En: "An ACL forbids the user this command, key or channel.", Zh: "ACL 不允许该用户使用这个命令、键或频道。"},
	advice: clientAdvice,
}, {
	kind: kinds.ClientCrossSlot, tense: Now, effect: FailedWrites,
	test: inErrors{code: "CROSSSLOT", command: "CLUSTER KEYSLOT KEY"},
	words: say.Text{
		En: "One command names keys in different slots. A hash tag such as {user1} keeps them together.",
		Zh: "一条命令里的键分属不同的槽。用 {user1} 这样的哈希标签可以让它们落在同一个槽。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientWrongType, tense: Now, effect: FailedWrites,
	test:   inErrors{code: "WRONGTYPE", command: "TYPE KEY"},
	words:  say.Text{En: "The key holds another type than the command needs.", Zh: "键的类型与命令不符。"},
	advice: clientAdvice,
}, {
	kind: kinds.ClientExecAbort, tense: Now, effect: FailedWrites,
	test: inErrors{code: "EXECABORT", command: "INFO errorstats"},
	words: say.Text{
		En: "A transaction was discarded, because the server refused one of its commands.",
		Zh: "事务中有命令被拒绝，整个事务已放弃。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientNoScript, tense: Now, effect: FailedWrites,
	test: inErrors{command: "INFO server"},
	words: say.Text{
		En: "The server lacks the script, as after a restart or a failover. The client must load it again.",
		Zh: "服务器上没有这个脚本，重启或故障转移之后就会这样。客户端需要重新加载它。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientTryAgain, tense: Now, effect: FailedWrites,
	test: inErrors{command: "--cluster check"},
	words: say.Text{
		En: "The keys' slot is half moved. Common causes: a reshard is running, or broke off.",
		Zh: "这些键所在的槽迁移到一半。常见原因：迁移正在进行，或已中断。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientNoCluster, tense: Now, effect: FailedWrites,
	test: inErrors{command: "INFO cluster"},
	words: say.Text{
		En: "A cluster client or command is used on a server without cluster-enabled.",
		Zh: "对没有开启 cluster-enabled 的服务器使用了集群客户端或集群命令。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientSelect, tense: Now, effect: FailedWrites,
	test: inErrors{command: "INFO cluster"},
	words: say.Text{
		En: "The client selects a database that the server lacks. A Redis cluster has only database 0.",
		Zh: "客户端选择了服务器上不存在的数据库。Redis 集群只有 0 号数据库。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientNotEmpty, tense: Now, effect: FailedWrites,
	test: inErrors{command: "CLUSTER NODES"},
	words: say.Text{
		En: "The node can't join a new cluster, because it has keys, slots or a nodes.conf from an earlier one.",
		Zh: "该节点无法加入新集群：它还有键、槽，或上一个集群留下的 nodes.conf。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientHasSlots, tense: Now, effect: FailedWrites,
	test:   inErrors{command: "CLUSTER NODES"},
	words:  say.Text{En: "The node can't be removed while it owns slots.", Zh: "节点还有槽，不能移除。"},
	advice: clientAdvice,
}, {
	kind: kinds.ClientNodeAddress, tense: Now, effect: FailedWrites,
	test: inErrors{command: "CLUSTER NODES"},
	words: say.Text{
		En: "A cluster command names a node that this one doesn't know, or a host name where it takes only an IP address.",
		Zh: "集群命令指定了这个节点不认识的节点，或在只接受 IP 地址的地方用了主机名。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientMigrate, tense: Now, effect: FailedWrites,
	test: inErrors{command: "--cluster check"},
	words: say.Text{
		En: "Moving keys failed, and may have left a slot open. Common causes: " +
			"a large key timed out, or the target needs a password or has the key already.",
		Zh: "迁移键失败，槽可能停在迁移中。常见原因：大键超时、目标节点需要密码，或已有同名的键。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientArguments, tense: Now, effect: FailedWrites,
	test: inErrors{command: "INFO server"},
	words: say.Text{
		En: "The server rejects a command's arguments or a script. Common causes: " +
			"the client sends an empty list or a wrong value, or uses options of a newer version.",
		Zh: "服务器拒绝了命令的参数或脚本。常见原因：客户端传了空列表或错误的值，或用了较新版本才有的选项。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientProtocol, tense: Now, effect: FailedWrites,
	test: inErrors{command: "PING"},
	words: say.Text{
		En: "Client and server don't understand each other. Common causes: " +
			"TLS or the port is wrong, a value is too large, or threads share a connection.",
		Zh: "客户端与服务器无法互相理解。常见原因：TLS 或端口不对、值过大，或多个线程共用一个连接。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.Killed, tense: Now, unless: found(kinds.Killed),
	test: inErrors{},
	words: say.Text{
		En: "A process was killed. Common causes: by the OOM killer, by a stop that timed out, or by hand.",
		Zh: "有进程被强制终止。常见原因：可能是 OOM killer、停止超时，或有人手动执行。",
	},
	advice: masterDownAdvice, explains: []kinds.Kind{kinds.ServiceFailed, kinds.MasterDown},
}, {
	kind: kinds.ServiceFailed, tense: Now, unless: found(kinds.ServiceFailed),
	test:  inErrors{},
	words: say.Text{En: "systemd reports that the service failed.", Zh: "systemd 报告服务启动或运行失败。"},
	advice: advice{text: say.Text{
		En: "Collect `journalctl -u UNIT`, `systemctl cat UNIT` and the file that `logfile` names. " +
			"After a timeout, check that the unit's Type and PIDFile fit daemonize, supervised and pidfile.",
		Zh: "请收集 `journalctl -u UNIT`、`systemctl cat UNIT` 和 `logfile` 指定的文件。如果是超时，请确认单元的 Type 和 PIDFile 与 " +
			"daemonize、supervised、pidfile 相符。",
	}},
}, {
	kind: kinds.PodFailed, tense: Now, unless: found(kinds.PodFailed),
	test: inErrors{},
	words: say.Text{
		En: "Kubernetes reports a container that keeps ending or fails its probe.",
		Zh: "Kubernetes 报告有容器反复退出，或没有通过探针检查。",
	},
	advice: advice{text: say.Text{
		En: "Collect `kubectl logs POD --previous` and `kubectl describe pod POD`. " +
			"A probe needs the password, and must allow for loading and a full resync.",
		Zh: "请收集 `kubectl logs POD --previous` 和 `kubectl describe pod POD`。探针需要带上密码，并给加载数据和全量复制留出时间。",
	}},
}, {
	kind: kinds.ClientJoin, tense: Now, effect: FailedWrites,
	test: inErrors{command: "CLUSTER NODES"},
	words: say.Text{
		En: "redis-cli waits until the nodes have met. " +
			"If that never ends, the bus port (the port plus 10000) is closed, or the addresses are unreachable.",
		Zh: "redis-cli 在等待各节点握手。如果一直不结束，说明总线端口（端口加 10000）不通，或地址无法访问。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientTooFew, tense: Now, effect: FailedWrites,
	test: inErrors{command: "--cluster help"},
	words: say.Text{
		En: "Creating a cluster takes three masters, and as many nodes again for each replica.",
		Zh: "创建集群至少需要三个主节点，每多一份副本还要再加同样多的节点。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.UnassignedSlots, tense: Now, unless: found(kinds.UnassignedSlots),
	test: inErrors{},
	words: say.Text{
		En: "Some slots have no master, or one that redis-cli didn't reach.",
		Zh: "有些槽没有主节点，或 redis-cli 连不上它们的主节点。",
	},
	advice: unassignedSlotsAdvice, explains: explainedBySlots,
}, {
	kind: kinds.SlotsDisagree, tense: Now, unless: found(kinds.SlotsDisagree),
	test:   inErrors{},
	words:  say.Text{En: "The nodes disagree about who owns which slots.", Zh: "各节点对槽的归属看法不一致。"},
	advice: slotsDisagreeAdvice,
}, {
	kind: kinds.OpenSlot, tense: Now, unless: found(kinds.OpenSlot),
	test:   inErrors{},
	words:  say.Text{En: "Some slots are half moved.", Zh: "有些槽的迁移没有完成。"},
	advice: openSlotAdvice, procedures: fixSlots, explains: []kinds.Kind{kinds.ClientTryAgain, kinds.SlotsDisagree},
}, {
	kind: kinds.NoReplica, tense: Now, unless: found(kinds.NoReplica),
	test:   inErrors{},
	words:  say.Text{En: "A sentinel found no replica that it could promote.", Zh: "哨兵找不到可以提升的从节点。"},
	advice: noReplicaAdvice, explains: explainedByBlocker,
}, {
	kind: kinds.NoQuorum, tense: Now, unless: found(kinds.NoQuorum),
	test:   inErrors{},
	words:  say.Text{En: "A sentinel reaches too few sentinels for a failover.", Zh: "哨兵能联系到的哨兵太少，无法进行故障转移。"},
	advice: noQuorumAdvice, explains: explainedByBlocker,
}, {
	kind: kinds.ClientFailoverRuns, tense: Now,
	test: inErrors{command: "SENTINEL MASTERS"},
	words: say.Text{
		En: "A sentinel refused SENTINEL FAILOVER, because it was already leading a failover of that master. " +
			"If that lasts, the chosen replica isn't promoted, or the others can't sync with it.",
		Zh: "哨兵拒绝了 SENTINEL FAILOVER，因为它已经在为该主节点执行故障转移。如果一直如此，说明选中的从节点没能提升，或其他从节点无法与它同步。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.HostMemory, tense: Now, unless: found(kinds.HostMemory),
	test: inErrors{},
	words: say.Text{
		En: "The kernel killed a process, because its host or container ran out of memory.",
		Zh: "主机或容器内存耗尽，内核杀掉了一个进程。",
	},
	advice: hostMemoryAdvice, explains: explainedByMemory,
}, {
	kind: kinds.ClientMoved, tense: Now, effect: FailedWrites,
	test: inErrors{command: "CLUSTER NODES"},
	words: say.Text{
		En: "The node redirects to the slot's master, and the client doesn't follow: use a cluster client, " +
			"or `redis-cli -c`.",
		Zh: "节点把请求重定向到槽的主节点，而客户端没有跟随：请使用集群客户端或 `redis-cli -c`。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientMoved, tense: Now, unless: found(kinds.ClientMoved),
	test: inState(redirectedWrites),
	words: say.Text{
		En: "%s keeps redirecting writes with MOVED (count between the two samples: %d). " +
			"A client that doesn't follow never stores them.",
		Zh: "%s 正在不断用 MOVED 重定向写入（两次采样之间有 %d 次）。不跟随重定向的客户端永远存不下它们。",
	},
	advice: advice{lesson: "cluster/redirects", text: say.Text{
		En: "Check that every application uses a cluster client, which keeps a map of the slots.",
		Zh: "请确认每个应用都使用会缓存槽表的集群客户端。",
	}},
}, {
	kind: kinds.ClientUnknownCommand, tense: Now, effect: FailedWrites,
	test: inErrors{command: "INFO server"},
	words: say.Text{
		En: "The server lacks the command. Common causes: it is too old, it is a sentinel or a proxy, " +
			"the command was renamed or needs a module, or a managed service forbids it.",
		Zh: "服务器没有这个命令。常见原因：版本太旧、它是哨兵或代理，命令被重命名或需要模块，或托管服务禁用了它。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientNoMaster, tense: Now, effect: FailedWrites,
	test: inErrors{command: "SENTINEL MASTERS"},
	words: say.Text{
		En: "No sentinel gave the client a master. Common causes: " +
			"they are unreachable or need a password, the master's name differs, or the master is down.",
		Zh: "没有哨兵给出主节点。常见原因：哨兵连不上或需要密码、主节点名称不一致，或主节点已下线。",
	},
	advice: clientAdvice, explains: explainedByConnection,
}, {
	kind: kinds.ClientUnresolved, tense: Now, effect: FailedWrites,
	test:   inErrors{command: "PING"},
	words:  say.Text{En: "The server's host name doesn't resolve where the client runs.", Zh: "在客户端所在的环境里，服务器的主机名无法解析。"},
	advice: clientAdvice, explains: explainedByConnection,
}, {
	kind: kinds.ClientRefused, tense: Now, effect: FailedWrites,
	test: inErrors{command: "PING"},
	words: say.Text{
		En: "Nothing listens at that address. Common causes: " +
			"the server is down, `bind` or the port differs, or the address is a container's own localhost.",
		Zh: "该地址没有进程在监听。常见原因：服务器已停止、`bind` 或端口不一致，或这个地址是容器自己的 localhost。",
	},
	advice: clientAdvice, explains: explainedByConnection,
}, {
	kind: kinds.ClientUnreachable, tense: Now, effect: FailedWrites,
	test: inErrors{command: "PING"},
	words: say.Text{
		En: "The address doesn't answer. Common causes: a firewall is in the way, the host is gone, " +
			"clients open too many connections, or a node announces an address that clients can't reach.",
		Zh: "该地址没有响应。常见原因：被防火墙拦截、主机已不存在、客户端建连过多，或节点通告了客户端无法访问的地址。",
	},
	advice: clientAdvice, explains: explainedByConnection,
}, {
	kind: kinds.ClientTimeout, tense: Now, effect: FailedWrites,
	test: inErrors{command: "SLOWLOG GET"},
	words: say.Text{
		En: "No reply came in time. Common causes: a slow command, a fork or the disk stalled the server, " +
			"the connection is dead, a blocking command outlasts the timeout, or the client lacks CPU or threads.",
		Zh: "没有及时收到回复。常见原因：慢命令、fork 或磁盘让服务器停顿，连接已失效，阻塞命令的等待比超时还长，或客户端的 CPU、线程不足。",
	},
	advice: clientAdvice, explains: explainedByConnection,
}, {
	kind: kinds.ClientClosed, tense: Now, effect: FailedWrites,
	test: inErrors{command: "INFO"},
	words: say.Text{
		En: "The connection was closed. Common causes: the server restarted, `timeout` or a proxy ended an idle " +
			"connection, a buffer limit was passed, the application closed it, or only one side uses TLS.",
		Zh: "连接被关闭。常见原因：服务器重启、`timeout` 或代理断开了空闲连接、缓冲区超限、应用自己关闭了连接，或只有一端使用 TLS。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientRedirects, tense: Now, effect: FailedWrites,
	test: inErrors{command: "CLUSTER NODES"},
	words: say.Text{
		En: "The cluster client gave up looking for a slot's master. Common causes: " +
			"nodes announce addresses that it can't reach, its slot map is old, the slot is moving, or the master is down.",
		Zh: "集群客户端放弃了寻找槽的主节点。常见原因：节点通告的地址它访问不到、它的槽表已过时、槽正在迁移，或主节点已下线。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientPool, tense: Now, effect: FailedWrites,
	test: inErrors{command: "CLIENT LIST"},
	words: say.Text{
		En: "The client's pool gave no connection. Common causes: all are in use or leaked, " +
			"or the server is slow or unreachable.",
		Zh: "客户端的连接池给不出连接。常见原因：连接都被占用或泄漏，或服务器太慢、连不上。",
	},
	advice: clientAdvice,
}, {
	kind: kinds.ClientNoConnection, tense: Now, effect: FailedWrites,
	test: inErrors{command: "PING"},
	words: say.Text{
		En: "The client has no connection. Common causes: the server is down, or the address, " +
			"password or TLS setting is wrong.",
		Zh: "客户端没有连接。常见原因：服务器已停止，或地址、密码、TLS 设置不对。",
	},
	advice: clientAdvice,
}}
