package evidence

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"
	"time"

	"redislab/lab/internal/runbook"
	"redislab/lab/view"
	"redislab/node/event"
)

const explainedByLink = "resync-loop link-flaps link-down backlog min-replicas old-data syncing empty-replica"

// linkRules are about the links between replicas and their masters.
var linkRules = []rule{{
	kind: kindAuth, tense: Now, later: pastOnceSynced,
	test:   inLog{lines: []string{"(Non critical) …-NOAUTH", "(Non critical) …-NOPERM"}, endLines: syncedLines},
	words:  Text{"The master refused the login of %s: the password or the permissions don't fit.", "%s 没有通过主节点的认证或权限检查。"},
	advice: replicaAuthAdvice, procedures: []runbook.Procedure{runbook.SetMasterauth},
	explains: "old-data no-replica min-replicas client-noauth client-wrongpass link-down empty-replica too-few-replicas wrong-password",
}, {
	kind: kindAuth, tense: Now, unless: found(kindAuth),
	test: inReply{fields: "connected_slaves cmdstat_replconf cmdstat_psync errorstat_WRONGPASS", holds: func(s serverReply) bool {
		return s.refusesReplica() && !slices.ContainsFunc(s.node.replicas, isUnsynced) // or else the replica's own rule says it
	}},
	words: Text{"%s keeps refusing a replica's login, so that replica gets no data. Its masterauth is wrong or missing, or its user lacks permissions.",
		"%s 在不断拒绝一个从节点登录，该从节点因此得不到数据。它的 masterauth 不对或没有设置，或所用的用户缺少权限。"},
	advice: replicaAuthAdvice,
}, {
	kind: kindBufferLimit, tense: Now, later: pastOnceSynced,
	test:       inLog{lines: []string{"Client …output buffer limits"}},
	words:      Text{"%s dropped a replica because its output buffer was full.", "%s 因输出缓冲区已满而断开了从节点。"},
	advice:     bufferLimitAdvice,
	procedures: []runbook.Procedure{runbook.LiftBufferLimit}, explains: explainedByLink,
}, {
	kind: kindSyncTimeout, tense: Now, later: pastOnceSynced,
	test:  inLog{lines: []string{"Timeout receiving bulk data", "Disconnecting timedout "}},
	words: Text{"On %s, a replication link timed out.", "%s 上的复制连接超时了。"},
	advice: advice{lesson: "operations/timeouts",
		text: Text{"Check the link and whether either node stalls. On both nodes, repl-timeout must be longer than a full resync takes.",
			"请检查链路以及两端是否有停顿。两端的 repl-timeout 都必须长于一次全量同步的时间。"}},
	explains: explainedByLink,
}, {
	kind: kindBacklog, tense: Now, later: pastOnceReplied,
	test: inLog{lines: []string{"Unable to partial resync with…lack of backlog"}, endLines: []string{"Synchronization with "}},
	words: Text{"The backlog of %s lacked what a replica asked for, so the replica needed a full resync.",
		"%s 的积压缓冲区里没有从节点请求的数据，所以从节点需要全量同步。"},
	advice: advice{lesson: "replication/backlog-size",
		text: Text{"Check repl-backlog-size: it must hold what clients write while a link is down.",
			"请检查 repl-backlog-size：它必须容得下连接断开期间的写入量。"}},
}, {
	kind: "resync-loop", tense: Now, later: pastOnceSynced,
	test: inState(resyncLoops),
	words: Text{"%s began %d full resyncs in a row from the same master, and its link never lasted.",
		"%s 连续 %d 次从同一个主节点全量同步，复制连接始终没能保持。"},
	advice: advice{lesson: "replication/full-sync",
		text: Text{"The master's log says why it drops the replica. " +
			"Usually the replica's client-output-buffer-limit or repl-timeout is too low for the data set.",
			"主节点的日志会说明它为什么断开从节点。常见原因是从节点的 client-output-buffer-limit 或 repl-timeout 相对于数据量太小。"}},
	explains: "empty-replica link-down",
}, {
	kind: "link-flaps", tense: Now, later: pastOnceQuiet, unless: found("resync-loop", kindBufferLimit, kindSyncTimeout),
	test: repeated{event.Continue, 3, 5 * time.Second},
	words: Text{"%s resumed replication %d times in quick succession: its link keeps breaking.",
		"%s 在短时间内 %d 次恢复复制：复制连接反复断开。"},
	advice: linkFlapsAdvice,
}, {
	kind: "link-flaps", tense: Now, later: pastOnceQuiet, unless: found("resync-loop", kindBufferLimit, kindSyncTimeout, "link-flaps"),
	test:   repeated{event.ReplicaGone, 4, burstTime / 2},
	words:  Text{"%s lost the same replica %d times in a row.", "%s 连续 %d 次与同一个从节点断开。"},
	advice: linkFlapsAdvice,
}, {
	kind: "link-down", tense: Now,
	test:   inLink(refusedLink),
	words:  Text{"%s can't sync with its master%s.", "%s 无法与主节点%s同步。"},
	advice: linkAdvice, procedures: []runbook.Procedure{runbook.SetMasterauth}, explains: explainedByDownLink,
}, {
	kind: "link-down", tense: Now,
	test:   inLink(downLink),
	words:  Text{"%s has no link to its master%s.", "%s 与主节点%s的复制连接已断开。"},
	advice: linkAdvice, explains: explainedByDownLink,
}, {
	kind: "link-was-down", standing: question, tense: Now,
	test:  inLink(unfinishedLink),
	words: Text{"The log of %s ends before it has synced with its master%s.", "%s 的日志在与主节点%s完成同步之前就结束了。"},
	advice: advice{lesson: "operations/timeouts",
		text: Text{"Collect the master's log, and check whether its address led anywhere at that time. A dial that gets no answer lasts until repl-timeout.",
			"请收集主节点的日志，并确认当时该地址是否可达。得不到应答的连接会一直等到 repl-timeout。"}},
}, {
	kind: "syncing", standing: question, tense: Now,
	test: inEach(func(_ *state, n *Node) (match, bool) {
		return saying(n).about(n).quoting(n.now().syncing), n.now().syncing.Line > 0 && n.now().ended == ""
	}),
	words: Text{"%s was last seen in a full resync. Whether that finished is unknown.", "最后看到 %s 时它正在全量同步，是否完成未知。"},
	advice: advice{lesson: "replication/full-sync",
		text: Text{"If it lasts, collect the logs of the replica and its master.", "如果一直如此，请收集该从节点及其主节点的日志。"}},
}, {
	kind: "link-down", standing: question, tense: Now, unless: foundAny,
	test: inEach(func(_ *state, n *Node) (match, bool) {
		s := n.now()
		lost := cmp.Or(s.run, new(run)).lostReplica
		return saying(n).quoting(lost.quote()), s.role == view.Master && s.reply == nil && lost != nil && n.part == 0 && !s.isGone()
	}),
	words:  Text{"%s lost a replica, and its log doesn't show it back.", "%s 与一个从节点断开，日志里看不到它恢复。"},
	advice: advice{lesson: "operations/health", text: Text{"Check that the replica runs, and add its log.", "请确认该从节点在运行，并补充它的日志。"}},
}, {
	kind: "replica-lag", tense: Now, effect: risksData,
	test: inReply{fields: "slave0 slave1 slave2 master_repl_offset", holds: func(s serverReply) bool {
		return slices.ContainsFunc(s.infoList("slave"), func(r map[string]string) bool {
			return r["state"] == "online" && (view.Number(r, "lag", 0) >= 10 || s.get("master_repl_offset")-view.Number(r, "offset", 1<<62) > 256<<20)
		})
	}},
	words: Text{"A replica of %s is far behind or silent. A failover now would lose what it lacks.",
		"%s 有从节点落后很多或没有应答。此时故障转移会丢失它缺少的数据。"},
	advice: replicaLagAdvice,
}}

// The advice that stands in several entries, or is too long for one.
var (
	replicaAuthAdvice = advice{lesson: "replication/passwords",
		text: Text{"Check that masterauth, and masteruser if you use ACLs, are what the master expects. " +
			"A master without a password refuses any masterauth. Check every node, since roles change.",
			"请确认 masterauth（使用 ACL 时还有 masteruser）与主节点的要求一致。没有密码的主节点会拒绝任何 masterauth。角色会变，所以每个节点都要检查。"}}
	linkFlapsAdvice = advice{lesson: "operations/limits",
		text: Text{"Collect the logs of both nodes: the one that closes the link usually says why. " +
			"Check client-output-buffer-limit, repl-timeout, and any proxy in between.",
			"请收集两个节点的日志：关闭连接的一方通常会说明原因。并检查 client-output-buffer-limit、repl-timeout 和中间的代理。"}}
	linkProtectedAdvice = advice{lesson: "cluster/protected",
		text: Text{"Check requirepass and protected-mode on the master. In protected mode, a master without a password accepts only local connections.",
			"请检查主节点的 requirepass 和 protected-mode。在保护模式下，没有密码的主节点只接受本机连接。"}}
	linkCommandAdvice = advice{lesson: "operations/handshake",
		text: Text{"Check rename-command on the master. Managed services and proxies often forbid SYNC and PSYNC.",
			"请检查主节点上的 rename-command。托管服务和代理通常禁止 SYNC 和 PSYNC。"}}
	linkClosedAdvice = advice{lesson: "operations/handshake",
		text: Text{"Read the master's log. Check its protected-mode, any proxy in between, and TLS: " +
			"tls-replication must fit the master's port, and each side must trust the other's certificate.",
			"请查看主节点的日志，并检查它的 protected-mode、中间的代理和 TLS：tls-replication 要与主节点的端口相符，双方都要信任对方的证书。"}}
	linkUnreachableAdvice = advice{lesson: "operations/handshake",
		text: Text{"Check that this is still the master's address, that its name resolves, and that no firewall is in the way. " +
			"If you expected a failover, collect the sentinels' logs or `CLUSTER NODES`.",
			"请确认这仍是主节点的地址、主机名能解析，且没有被防火墙拦截。如果本应发生故障转移，请收集哨兵的日志或 `CLUSTER NODES`。"},
		collected: Text{"Check that this is still the master's address, that its name resolves, and that no firewall is in the way.",
			"请确认这仍是主节点的地址、主机名能解析，且没有被防火墙拦截。"}}
	linkRefusedAdvice = advice{lesson: "single/bind",
		text: Text{"Check that the master runs at that address and port, and that its `bind` includes that address. " +
			"If you expected a failover, collect the sentinels' logs or `CLUSTER NODES`.",
			"请确认主节点正在该地址和端口运行，且它的 `bind` 包含该地址。如果本应发生故障转移，请收集哨兵的日志或 `CLUSTER NODES`。"},
		collected: Text{"Check that the master runs at that address and port, and that its `bind` includes that address.",
			"请确认主节点正在该地址和端口运行，且它的 `bind` 包含该地址。"}}
)

var bufferLimitAdvice = advice{lesson: "operations/limits",
	text: Text{"Check `client-output-buffer-limit replica` on the master: it must hold what clients write during a full resync.",
		"请检查主节点的 `client-output-buffer-limit replica`：它必须容得下一次全量同步期间的写入量。"}}

const explainedByDownLink = "empty-replica too-few-replicas"

// syncedLines show that a replica has reached its master.
var syncedLines = []string{"MASTER <-> REPLICA sync: Finished", "PRIMARY <-> REPLICA sync: Finished", "Successful partial"}

var linkAdvice = advice{lesson: "operations/health",
	text: Text{"Check that the master runs at that address. " +
		"Collect the logs of both nodes, and those of the sentinels or `CLUSTER NODES` if you expected a failover.",
		"请确认主节点正在该地址运行，并收集两个节点的日志。如果本应发生故障转移，还请收集哨兵的日志或 `CLUSTER NODES`。"},
	collected: Text{"Check that the replica reaches the master at that address, and may log in. The replica's log has the error.",
		"请确认从节点能通过该地址连上主节点并登录。从节点的日志里有具体错误。"}}

// inEach is a test that looks at one member at a time.
type inEach func(*state, *Node) (match, bool)

func (f inEach) matches(st *state, _ *rule) (all []match) {
	for _, n := range st.members() {
		if m, ok := f(st, n); ok {
			all = append(all, m)
		}
	}
	return all
}

// syncError is what a replica's errors say about its master.
type syncError struct {
	pattern *regexp.Regexp
	nature  syncNature
	words   Text
	advice  advice
}

// syncNature says what else may explain a syncError.
type syncNature int

const (
	otherError syncNature = iota
	refusal               // by a master that runs, so no failover explains it
	login                 // the rule for replica-auth reports it too
	silence               // it has ended if the master has answered since
)

// syncErrors begins with the errors that say most.
var syncErrors = []syncError{
	{regexp.MustCompile(`DENIED`), refusal, Text{"The master is in protected mode.", "主节点处于保护模式。"}, linkProtectedAdvice},
	{authErrorPattern, login, Text{"The master refuses its login.", "主节点拒绝它登录。"}, replicaAuthAdvice},
	{regexp.MustCompile(`NOMASTERLINK|Can't SYNC while not connected`), otherError,
		Text{"That node is itself a replica, and has no link to its own master.", "那个节点自己也是从节点，而且与它的主节点没有连接。"}, chainAdvice},
	{regexp.MustCompile(`unknown command`), refusal,
		Text{"The master doesn't offer a command that replication needs.", "主节点不提供复制所需的命令。"}, linkCommandAdvice},
	{regexp.MustCompile(`MISCONF|BGSAVE failed|background save`), otherError, Text{"The master can't write a snapshot.", "主节点无法写出快照。"}, saveFailedAdvice},
	{regexp.MustCompile(`LOADING|BUSY`), otherError,
		Text{"The master is loading its data, or is busy with a script.", "主节点正在加载数据，或正忙于执行脚本。"}, linkAdvice},
	{regexp.MustCompile(`max number of clients`), otherError, Text{"The master has reached maxclients.", "主节点的连接数已达到 maxclients。"}, maxClientsAdvice},
	{regexp.MustCompile(`^Failed trying to load`), otherError, Text{"It can't load the snapshot that it received.", "它无法加载收到的快照。"}, linkAdvice},
	{regexp.MustCompile(`SSL|tls`), silence, Text{"The TLS connection fails.", "TLS 连接失败。"}, linkClosedAdvice},
	{regexp.MustCompile(`Name or service|name resolution|Name does not resolve`), silence,
		Text{"The master's name doesn't resolve.", "主节点的主机名无法解析。"}, linkUnreachableAdvice},
	{regexp.MustCompile(`^Unable to connect to \w+: Invalid argument`), silence, // getaddrinfo sets no errno of its own
		Text{"The attempt ends before it reaches the network, usually because the master's name doesn't resolve.",
			"连接还没发出就失败了，通常是因为主节点的主机名无法解析。"}, linkUnreachableAdvice},
	{regexp.MustCompile(`Connection refused`), silence, Text{"That address refuses connections.", "该地址拒绝连接。"}, linkRefusedAdvice},
	{regexp.MustCompile(`No route to host|unreachable|Timeout connecting|^Error condition.*timed out|^Unable to connect`), silence,
		Text{"It gets no answer from that address.", "它得不到该地址的应答。"}, linkUnreachableAdvice},
	{regexp.MustCompile(`^(Error|Failed to read).*reset by peer|did not respond`), silence,
		Text{"The connection is closed before the sync begins.", "连接在同步开始前就被关闭。"}, linkClosedAdvice},
	{regexp.MustCompile(``), silence, Text{"Its log doesn't say why.", "它的日志没有说明原因。"}, linkAdvice},
}

var (
	chainAdvice = advice{lesson: "operations/tree",
		text: Text{"Collect `INFO replication` from every node, and follow master_host to see whether any node is a master.",
			"请收集每个节点的 `INFO replication`，顺着 master_host 查看是否还有主节点。"},
		collected: Text{"Point this replica at a node that is a master.", "请让这个从节点复制真正的主节点。"}}
	publicAdvice = advice{lesson: "single/bind",
		text: Text{"If the address isn't yours, a stranger has probably sent REPLICAOF: treat the host as compromised. " +
			"A safe server needs a firewalled port and a password. If the address is yours, check the master's log, `bind` and firewall.",
			"如果这不是你的地址，很可能是陌生人发送了 REPLICAOF：请按主机已被入侵处理。安全的服务器需要密码，且端口不对外开放。如果是你的地址，请检查主节点的日志、`bind` 和防火墙。"}}
)

// inLink is the test for what the evidence says about a replica whose link is down.
type inLink int

const (
	explainedLink  inLink = iota // by a failover, or by another rule's line
	refusedLink                  // its log says why
	downLink                     // only its reply shows it
	unfinishedLink               // its log ends too early
)

func (t inLink) matches(st *state, _ *rule) (all []match) {
	for _, n := range st.members() {
		s := n.now()
		if s.status != linkDown || s.role == view.Master || s.ended != "" && len(s.failures()) == 0 || s.syncing.Line > 0 && s.ended == "" {
			continue
		}
		var master Text
		if s.master != nil {
			master = textf(", %s", " %s ", s.master)
		} else if s.reply != nil && s.reply.info["master_host"] != "" { // the paste lacks the port
			master = textf(", %s", " %s ", s.reply.info["master_host"])
		}
		m := saying(n, master).about(n, s.master).quoting(s.dial)
		if s.reply != nil {
			m = m.quoting(n.reply().quotes("master_host master_link_status master_link_down_since_seconds")...)
		}
		if st.judgeLink(n, &m) == t {
			all = append(all, m)
		}
	}
	return all
}

// judgeLink adds the reason to m. If a failover explains that the link is down, only a refusal by the master is news.
func (st *state) judgeLink(n *Node, m *match) inLink {
	s := n.now()
	isExplained := s.reply == nil && (st.hasFailover(nameOrNone(s.master), true) || s.master == nil && len(st.Failovers) > 0)
	hasOwnRule := len(n.entriesOf(kindRDBVersion))+len(n.entriesOf(kindSaveError))+len(n.entriesOf(kindAuth)) > 0
	for _, reason := range syncErrors {
		at := slices.IndexFunc(s.failures(), func(e *Entry) bool { return reason.pattern.MatchString(e.Quote.Text) })
		switch {
		case at < 0:
			continue
		case s.reply == nil && (s.failures()[at].Kind == kindAuth || reason.advice == linkAdvice && hasOwnRule), isExplained && reason.nature != refusal:
			return explainedLink
		case s.failures()[at].fields["answered"] != "" && reason.nature == silence && (s.reply == nil || reason.pattern.String() != ""):
			continue
		}
		*m = m.quoting(s.failures()[at].Quote)
		m.detail, m.advice = reason.words, &reason.advice
		if reason.nature == login {
			m.problem = kindAuth
		}
		if n.followsItself {
			m.detail, m.advice = textf("That is its own address.", "那是它自己的地址。"), &chainAdvice
		} else if s.master != nil && isPublic(s.master.Host) && len(s.master.sources) == 0 {
			m.detail, m.advice = joinSentences(m.detail, textf("The address is a public one.", "这是一个公网地址。")), &publicAdvice
		}
		return refusedLink
	}
	switch {
	case s.reply != nil:
		if m.detail, m.advice = whyByCounters(s.master); m.advice == &replicaAuthAdvice {
			m.problem = kindAuth
		}
		return downLink
	case isExplained:
		return explainedLink
	}
	*m = m.about().quoting(s.lost.quote(), s.errors[0].quote())
	return unfinishedLink
}

// refusesReplica reports whether a server has turned a replica's handshake away between its two samples.
func (s serverReply) refusesReplica() bool {
	refused, _ := s.growth(func(s *source) int64 { return s.calls("rejected_calls", "replconf psync") })
	return refused > 0 && s.errorGrowth("MISCONF")+s.errorGrowth("LOADING") == 0
}

// whyByCounters returns a sentence if a master's two samples show why a replica has no link, and advice if the usual one doesn't fit.
func whyByCounters(master *Node) (Text, *advice) {
	s := master.reply()
	if s.source == nil {
		return Text{}, nil
	}
	if s.refusesReplica() {
		return textf("The master keeps refusing a replica's login: masterauth is wrong or missing, or its user lacks permissions.",
			"主节点在不断拒绝从节点登录：masterauth 不对或没有设置，或所用的用户缺少权限。"), &replicaAuthAdvice
	}
	if failed, _ := s.growth(func(s *source) int64 { return s.calls("failed_calls", "auth") }); failed > 0 && s.errorGrowth("ERR") >= failed {
		return textf("The master has no password and keeps refusing AUTH, so the replica probably has a masterauth.",
			"主节点没有密码，却在不断拒绝 AUTH：从节点很可能设置了 masterauth。"), &replicaAuthAdvice
	}
	if begun, _ := s.growth(counter("sync_full")); begun > 0 {
		return textf("The master has begun another full resync, so earlier ones may fail: on the replica's disk, or at a buffer limit or timeout.",
			"主节点又开始了一次全量同步，可见之前的可能失败了：原因可能是从节点的磁盘、缓冲区上限或超时。"), nil
	}
	return Text{}, nil
}

func isPublic(host string) bool {
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.Is4() && ip.IsGlobalUnicast() && !ip.IsPrivate() && !sharedAddrs.Contains(ip)
}

// sharedAddrs aren't private by name, but Kubernetes and VPNs use them so.
var sharedAddrs = netip.MustParsePrefix("100.64.0.0/10")

func resyncLoops(st *state) (all []match) {
	for _, s := range st.sources {
		if run := s.resyncLoop(); run != nil {
			m := runMatch(s.node, run)
			m.hasRecovered = s.node.now().status == linkUp
			all = append(all, m)
		}
	}
	return all
}

// resyncLoop returns the latest run of three or more full resyncs with no restart, other master or minute of working link between them.
func (s *source) resyncLoop() (last []*Entry) {
	var run []*Entry
	var master string
	var up time.Time
	for _, e := range s.entries {
		switch e.Kind {
		case kindConnecting:
			if master != "" && master != e.fields["addr"] {
				run = nil
			}
			master = e.fields["addr"]
		case kindStart, event.Role, event.Continue:
			run = nil
		case event.LinkUp:
			up = e.At
		case event.LinkDown, event.FullSync:
			if !up.IsZero() && e.At.Sub(up) > time.Minute {
				run = nil
			}
			if up = (time.Time{}); e.Kind == event.FullSync {
				run = append(run, e)
			}
			if len(run) >= 3 {
				last = run
			}
		}
	}
	return last
}
