package evidence

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"redislab/lab/internal/runbook"
	"redislab/lab/view"
	"redislab/node/event"
)

const explainedByCopy = "no-quorum not-agreed no-majority shared-address reconfig-loop few-sentinels"

var (
	forgetSentinels = []runbook.Procedure{runbook.ForgetSentinels}
	cantLeadWords   = Text{"%s couldn't lead a failover of %s.", "%s 将无法主持 %s 的故障转移。"}
)

// sentinelRules are about what is wrong with the sentinels at the end of the evidence.
var sentinelRules = []rule{{
	kind: "copied-id", tense: Latent,
	test: inState(func(st *state) []match { return st.copiedIDs(true) }),
	words: Text{"Two sentinels have the ID %s. They ignore each other, and the others count them as one.",
		"两个哨兵的 ID 都是 %s。它们会忽略彼此，其他哨兵也只把它们算作一个。"},
	advice: copiedIDAdvice, procedures: []runbook.Procedure{runbook.RenewID}, explains: explainedByCopy,
}, {
	kind: "copied-id", standing: question, tense: Latent,
	test: inState(func(st *state) []match { return st.copiedIDs(false) }),
	words: Text{"Two files have the sentinel ID %s. That is a fault if they belong to different sentinels.",
		"两份配置的哨兵 ID 都是 %s。如果它们属于不同的哨兵，这就是一个错误。"},
	advice: copiedIDAdvice,
}, {
	kind: "copied-id", tense: Latent, later: pastOnceQuiet, unless: found("copied-id"),
	test: inState(jumpingID),
	words: Text{"The sentinel ID %s keeps jumping between two addresses: two sentinels share it, or one announces two addresses.",
		"哨兵 ID %s 在两个地址之间来回跳：要么两个哨兵共用它，要么一个哨兵通告了两个地址。"},
	advice: copiedIDAdvice, explains: explainedByCopy,
}, {
	kind: "sentinel-cut-off", tense: Now,
	test:     inState(cutOffServers),
	words:    Text{"%s runs, but a sentinel considers it down: %s.", "%s 在运行，但有哨兵认为它已下线：%s。"},
	advice:   neverReachedAdvice,
	explains: "unknown no-replica not-agreed no-quorum few-sentinels client-wrongpass client-noauth client-no-master wrong-password",
}, {
	kind: view.RuleNoQuorum, tense: Latent, test: inVoters(view.RuleNoQuorum), words: cantLeadWords,
	advice: noQuorumAdvice, procedures: []runbook.Procedure{runbook.LowerQuorum}, explains: explainedByBlocker,
}, {
	kind: view.RuleNotAgreed, tense: Latent, test: inVoters(view.RuleNotAgreed), words: cantLeadWords,
	advice: deadSentinelsAdvice, procedures: forgetSentinels, explains: explainedByBlocker,
}, {
	kind: view.RuleNoMajority, tense: Latent, test: inVoters(view.RuleNoMajority), words: cantLeadWords,
	advice: noMajorityAdvice, procedures: forgetSentinels, explains: explainedByBlocker,
}, {
	kind: "dead-sentinels", tense: Latent,
	test: inVoters(""),
	words: Text{"%s considers these sentinels down, and they still count towards the majority: %s.",
		"%s 认为这些哨兵已下线，但计算多数时仍会算上它们：%s。"},
	advice: deadSentinelsAdvice, procedures: forgetSentinels,
}, {
	kind: "absent-sentinel", tense: Latent,
	test:  inWatch(absentPeers),
	words: Text{"%s doesn't monitor %s, although other sentinels count on its vote.", "%s 没有监控 %s，但其他哨兵仍把它算作投票者。"},
	advice: advice{lesson: "sentinel/discovery", text: Text{"Compare the `sentinel monitor` lines: all sentinels of a master need the same name and address.",
		"请比较各哨兵的 `sentinel monitor` 行：同一个主节点的所有哨兵必须使用相同的名称和地址。"}},
}, {
	kind: "sentinels-disagree", tense: Now,
	test: inState(disagreements),
	words: Text{"The sentinels disagree about %s: %s names %s, and %s names %s.",
		"哨兵对 %s 的看法不一致：%s 认为是 %s，%s 认为是 %s。"},
	advice: advice{lesson: "sentinel/lost-writes",
		text: Text{"If the answers are from the same moment, check that the sentinels reach each other. The one with the highest config-epoch wins.",
			"如果这些回答来自同一时刻，请检查哨兵之间是否连通。config-epoch 最高的那个为准。"}},
}, {
	kind: view.RuleNoReplica, tense: Latent, unless: found(view.RuleNoReplica),
	test:   inWatch(noReplica),
	words:  Text{"%s knows no replica of %s that it could promote.", "%s 已知的 %s 从节点里没有可以提升的。"},
	advice: noReplicaAdvice, explains: "unknown client-no-master",
}, {
	kind: "wrong-master", tense: Now,
	test: inWatch(func(st *state, w *watch) (match, bool) {
		s := w.master.now()
		if s.role != view.Replica || s.reply == nil || !w.isFrom(replySource) {
			return match{}, false
		}
		m := saying(w.master, w.name).about(w.master).quoting(w.addrQuote, s.reply.infoQuotes["role"])
		m.effect = stopsWrites
		if st.isPractice { // its file has this address
			m.args[0] = w.addr
		}
		return m, true
	}),
	words: Text{"Sentinels give clients %s as the master of %s, but it is a replica.",
		"哨兵告诉客户端 %[2]s 的主节点是 %[1]s，但它其实是从节点。"},
	advice: advice{lesson: "sentinel/wrong-address",
		text: Text{"Run `ROLE` on every server, and find out who sent REPLICAOF without the sentinels. Collect the sentinels' logs if they start no failover.",
			"请在每台服务器上运行 `ROLE`，并查明是谁绕过哨兵发送了 REPLICAOF。如果哨兵没有发起故障转移，请收集它们的日志。"},
		collected: Text{"Each `sentinel monitor` line must name the master: correct it, and restart the sentinels. " +
			"If it did, find out who sent REPLICAOF without them.",
			"每个 `sentinel monitor` 行都必须指向主节点：请改正后重启哨兵。如果原本就是对的，请查明是谁绕过哨兵发送了 REPLICAOF。"}},
	explains: explainedByRoles + " sentinel-cut-off", // a sentinel takes a master that stays a replica for down
}, {
	kind: "loopback-address", tense: Now,
	test: inWatch(loopbackMaster),
	words: Text{"%s knows %s as %s, which means another machine to anybody on another host.",
		"%s 记录的 %s 地址是 %s，对其他主机来说这是另一台机器。"},
	advice: advice{lesson: "sentinel/wrong-address",
		text: Text{"Check the address in each `sentinel monitor` line: all sentinels and clients must reach the master there.",
			"请检查每个 `sentinel monitor` 行里的地址：所有哨兵和客户端都必须能通过它访问主节点。"}},
}, {
	kind: "never-reached", standing: question, tense: Now,
	test: inWatch(func(st *state, w *watch) (match, bool) {
		return saying(w.sentinel, st.titleOf(w.addr)).quoting(w.replicaCountQuote), w.hasNeverReached() && !w.isCutOffFrom(w.master)
	}),
	words:  Text{"%s may never have reached %s.", "%s 可能从未连上过 %s。"},
	advice: neverReachedAdvice,
}, {
	kind: "never-reached", standing: question, tense: Now, later: noteOnceReplied,
	test: inState(unreachedNodes),
	words: Text{"%s may never have reached %s: +sdown follows soon after the first mention.",
		"%s 可能从未连上过 %s：第一次提到之后不久就是 +sdown。"},
	advice: neverReachedAdvice,
}, {
	kind: kindUnresolved, tense: Now, later: pastOnceQuiet,
	test:  inLog{lines: []string{"Failed to resolve hostname", "Can't resolve …instance hostname"}},
	words: Text{"%s couldn't resolve a host name.", "%s 无法解析主机名。"},
	advice: advice{lesson: "sentinel/new-address",
		text: Text{"Check that the name resolves even while the node is down: failed lookups can stall a sentinel. " +
			"From Redis 6.2 on, names need `sentinel resolve-hostnames yes`. An IP address needs no lookup.",
			"请确认节点下线时主机名也能解析：解析失败可能让哨兵停顿。从 Redis 6.2 起，使用主机名需要 `sentinel resolve-hostnames yes`。IP 地址则无需解析。"}},
	explains: "tilt bad-config",
}, {
	kind: view.RuleTilt, tense: Now, unless: found(view.RuleTilt),
	test: inEach(func(_ *state, n *Node) (match, bool) {
		return saying(n).about(n).quoting(cmp.Or(n.now().reply, new(source)).infoQuotes["sentinel_tilt"]), n.reports("sentinel_tilt", "1")
	}),
	words:  Text{"%s is in TILT mode, in which a sentinel makes no decisions.", "%s 处于 TILT 模式，哨兵在这种模式下不做任何决定。"},
	advice: tiltAdvice,
}, {
	kind: view.RuleTilt, tense: Now, later: pastOnceReplied, unless: found(view.RuleTilt),
	test: inLog{endLines: []string{event.TiltEnd}, selects: func(e *Entry) bool {
		return e.name() == event.Tilt && !e.source.node.reports("sentinel_tilt", "1")
	}},
	words: Text{"%s entered TILT mode, in which a sentinel makes no decisions for 30 s.",
		"%s 进入了 TILT 模式，哨兵在这种模式下 30 秒内不做任何决定。"},
	advice: tiltAdvice,
}, {
	kind: kindReadOnly, tense: Latent, later: pastOnceRecovered,
	test: inLog{lines: []string{"WARNING: Sentinel was not able to save", "Sentinel config file…not writable"},
		endLines: []string{"Sentinel new configuration saved on disk"}},
	words: Text{"%s reported that it couldn't write sentinel.conf, where a sentinel keeps its state.",
		"%s 报告说无法写入 sentinel.conf，而哨兵的状态就保存在这个文件里。"},
	advice: advice{lesson: "sentinel/discovery",
		text: Text{"Check that the sentinel may write sentinel.conf and its folder. " +
			"A container needs the folder mounted, not the file. A restart forgets what isn't saved, even a failover.",
			"请确认哨兵能写入 sentinel.conf 及其所在文件夹。容器需要挂载文件夹，不能只挂载文件。重启会丢失尚未保存的状态，包括故障转移的结果。"}},
}, {
	kind: "flapping", tense: Now, later: pastOnceQuiet,
	test: repeated{event.SDownEnd, 3, burstTime},
	words: Text{"%s saw the same node go down and come back %d times: it stalls, or the network does.",
		"%s 看到同一个节点 %d 次下线又恢复：该节点或网络有停顿。"},
	advice: flappingAdvice,
}, {
	kind: "reconfig-loop", tense: Now, later: pastOnceQuiet,
	test:   repeated{event.FixReplica, 3, burstTime},
	words:  Text{"%s corrected the same replica's master %d times in a row.", "%s 连续 %d 次纠正同一个从节点的主节点地址。"},
	advice: reconfigLoopAdvice,
}, {
	kind: "reconfig-loop", tense: Now, later: pastOnceQuiet, unless: found("reconfig-loop"),
	test:   repeated{event.ConvertToReplica, 3, time.Minute},
	words:  Text{"%s made the same node a replica %d times in a row.", "%s 连续 %d 次把同一个节点改为从节点。"},
	advice: reconfigLoopAdvice,
}, {
	kind: "shared-address", tense: Now, later: pastOnceQuiet,
	test:   repeated{event.DuplicateSentinel, 3, 10 * time.Second},
	words:  Text{"%s dropped the same sentinel as a duplicate %d times in a row.", "%s 连续 %d 次把同一个哨兵当作重复项移除。"},
	advice: sharedAddressAdvice,
}, {
	kind: "shared-address", tense: Now, later: pastOnceQuiet, unless: found("shared-address"),
	test:   repeated{event.InvalidAddress, 3, 10 * time.Second},
	words:  Text{"%s saw another sentinel take the same address %d times in a row.", "%s 连续 %d 次发现同一个地址被另一个哨兵占用。"},
	advice: sharedAddressAdvice,
}, {
	kind: "shared-address", tense: Now, later: pastOnceQuiet, unless: found("shared-address"),
	test: inState(contestedAddress),
	words: Text{"%s has seen several sentinels take turns at the address %s, so they can't all be reached there.",
		"%s 发现多个哨兵轮流使用地址 %s，因此无法通过它联系到每一个。"},
	advice: sharedAddressAdvice,
}}

// The advice that stands in several entries, or is too long for one.
var (
	copiedIDAdvice = advice{lesson: "sentinel/discovery",
		text: Text{"Compare `SENTINEL MYID` on all sentinels. " +
			"Keep the `sentinel myid` line out of templates and images: a sentinel without it picks its own ID.",
			"请比较所有哨兵的 `SENTINEL MYID`。模板和镜像里不要有 `sentinel myid` 行：没有这一行时，哨兵会自己生成 ID。"},
		collected: Text{"Keep the `sentinel myid` line out of templates and images: a sentinel without it picks its own ID.",
			"模板和镜像里不要有 `sentinel myid` 行：没有这一行时，哨兵会自己生成 ID。"}}
	neverReachedAdvice = advice{lesson: "sentinel/wrong-address",
		text: Text{"From the sentinel's host, send PING to that address. " +
			"If the node runs, check its bind, protected-mode and announced address, TLS, and `sentinel auth-pass`.",
			"请在哨兵所在主机上向该地址发送 PING。如果节点在运行，请检查它的 bind、protected-mode 和通告的地址，以及 TLS 和 `sentinel auth-pass`。"}}
	deadSentinelsAdvice = advice{lesson: "sentinel/known-sentinels",
		text: Text{"Check that those sentinels run and answer at their addresses: bind, protected-mode, passwords, announce-ip and the firewall.",
			"请确认这些哨兵正在运行，并能在各自的地址应答：检查 bind、protected-mode、密码、announce-ip 和防火墙。"}}
	reconfigLoopAdvice = advice{lesson: "sentinel/wrong-address",
		text: Text{"Either one node is known by two addresses, or something undoes the change: " +
			"other sentinels, an operator, or a restart with an old file. Compare `SENTINEL REPLICAS NAME` with `INFO replication` from each node.",
			"要么同一个节点有两个地址，要么有人撤销了修改：另一组哨兵、operator，或用旧配置重启。请对比 `SENTINEL REPLICAS NAME` 和每个节点的 `INFO replication`。"}}
	sharedAddressAdvice = advice{lesson: "sentinel/discovery",
		text: Text{"Compare the addresses in `SENTINEL SENTINELS NAME`: each sentinel needs its own. " +
			"Behind NAT or in containers, that takes `sentinel announce-ip` and `sentinel announce-port`.",
			"请比较 `SENTINEL SENTINELS NAME` 里的地址：每个哨兵都要有自己的地址。在 NAT 之后或容器里，这需要 `sentinel announce-ip` 和 `sentinel announce-port`。"}}
)

// inWatch is a test that looks at one sentinel's belief at a time. The first sentinel of a master speaks for the others.
type inWatch func(*state, *watch) (match, bool)

func (f inWatch) matches(st *state, _ *rule) (all []match) {
	for _, group := range st.watches() {
		for _, w := range currentWatches(group) {
			if m, ok := f(st, w); ok {
				all = append(all, m)
				break
			}
		}
	}
	return all
}

// currentWatches leaves out logs and files if any sentinel has answered collect: those of a dead sentinel are out of date.
func currentWatches(group []*watch) []*watch {
	if !slices.ContainsFunc(group, (*watch).isCollected) {
		return group
	}
	return slices.DeleteFunc(slices.Clone(group), func(w *watch) bool { return !w.isCollected() && w.sentinel.now().isGone() })
}

func (w *watch) isCollected() bool { return w.isFrom(replySource) && w.addrSource.isCollected }

// inVoters is the test for sentinels that one of package view's rules would stop. With no rule, it finds those that only miss some peers.
// It judges a master by the sentinel that is worst off, unless a failover of it is blocked already.
type inVoters string

func (t inVoters) matches(st *state, _ *rule) (all []match) {
	for _, group := range st.watches() {
		name := group[0].name
		if slices.ContainsFunc(st.Failovers, func(f Failover) bool { return f.Name == name && f.Outcome == Blocked && !f.isOver }) {
			continue
		}
		var worst *watch
		var v blocker
		for _, w := range currentWatches(group) {
			own := w.judgeVoters()
			mayBeStarting := own.rule == view.RuleNoQuorum && w.voters == 0 && w.addrSource.last.Sub(w.addrSource.first) < time.Minute
			if !mayBeStarting && v.rule == "" && (own.rule != "" || worst == nil && len(w.downPeers()) > 0) {
				worst, v = w, own
			}
		}
		switch {
		case worst == nil || v.rule != string(t):
		case t == "":
			all = append(all, saying(worst.sentinel, listOf(st.downPeerNames(worst))).about(worst.master).quoting(worst.downPeers()...))
		default:
			m := saying(worst.sentinel, name).about(worst.master).quoting(v.evidence...)
			m.detail = v.text
			all = append(all, m)
		}
	}
	return all
}

func (st *state) downPeerNames(w *watch) (names []string) {
	for _, id := range slices.Sorted(maps.Keys(w.peers)) {
		if w.peers[id].SDown {
			names = append(names, cmp.Or(w.peers[id].addr, st.titleOf(id)))
		}
	}
	return names
}

// absentPeers finds a sentinel that answers its peers, but has no vote about their master.
func absentPeers(st *state, w *watch) (match, bool) {
	for _, id := range slices.Sorted(maps.Keys(w.peers)) {
		n := st.byKey[id]
		if s := n.now().reply; w.isCollected() && s != nil && s.isCollected && s.info["sentinel_masters"] != "" && n.watches[w.name] == nil {
			return saying(n, w.name).about(n).quoting(w.peers[id].quote, s.infoQuotes["sentinel_masters"], s.infoQuotes["master0"]), true
		}
	}
	return match{}, false
}

// disagreements compares replies only: the log or the file of a dead sentinel is out of date, not in disagreement.
func disagreements(st *state) (all []match) {
	for _, group := range st.watches() {
		group = slices.DeleteFunc(group, func(w *watch) bool { return !w.isFrom(replySource) })
		if i := slices.IndexFunc(group, func(w *watch) bool { return st.nameOf(w.addr) != st.nameOf(group[0].addr) }); i >= 0 {
			first, w := group[0], group[i]
			all = append(all, saying(w.name, first.sentinel, st.titleOf(first.addr), w.sentinel, st.titleOf(w.addr)).quoting(first.addrQuote, w.addrQuote))
		}
	}
	return all
}

// lacksReplica reports whether a sentinel's reply counts no replica beside those that it wouldn't promote.
func (st *state) lacksReplica(w *watch) bool {
	_, _, unfit := st.whyUnfit(w.name, w.replicas, w.downFor)
	return w.replicaCountQuote.Line > 0 && w.replicaCount == unfit
}

func noReplica(st *state, w *watch) (match, bool) {
	isJustReplaced := w.master != nil && w.master.part == partNew && !w.isCollected() // the old master is its only replica, and may still be down
	if !st.lacksReplica(w) || isJustReplaced {
		return match{}, false
	}
	reasons, quotes, _ := st.whyUnfit(w.name, w.replicas, w.downFor)
	m := saying(w.sentinel, w.name).about(w.master).quoting(quotes...).quoting(w.replicaCountQuote)
	m.detail = reasons
	return m, true
}

func loopbackMaster(_ *state, w *watch) (match, bool) {
	for _, key := range slices.Concat(slices.Sorted(maps.Keys(w.peers)), slices.Sorted(maps.Keys(w.replicas))) {
		if p := cmp.Or(w.peers[key], w.replicas[key]); isLoopback(w.addr) && !isLoopback(p.addr) && p.addr != "" {
			return saying(w.sentinel, w.name, w.addr).quoting(w.addrQuote, p.quote), true
		}
	}
	return match{}, false
}

// hasNeverReached reports whether a sentinel considers its master down, and knows no replica. It learns of them only from the master.
func (w *watch) hasNeverReached() bool {
	return w.downQuote.Line > 0 && w.replicaCountQuote.Line > 0 && w.replicaCount == 0
}

// isCutOffFrom reports whether a server has answered at about the time of the sentinel's reply: to collect, or in the same paste.
func (w *watch) isCutOffFrom(n *Node) bool {
	s := n.now().reply
	return s != nil && !n.IsDown && w.isFrom(replySource) && (s.isCollected || s.file == w.addrSource.file)
}

// cutOffServers finds servers that answer, although a sentinel's reply says that they are down.
func cutOffServers(st *state) (all []match) {
	add := func(w *watch, n *Node, down Quote) {
		if down.Line == 0 || !w.isCutOffFrom(n) {
			return
		}
		s := n.now().reply
		reason := textf("the sentinel can't reach that address, or gets an error for PING, as with a wrong `sentinel auth-pass`",
			"哨兵连不上这个地址，或 PING 得到了错误，例如 `sentinel auth-pass` 不对")
		if s.errorQuote("NOAUTH").Line > 0 && s.calls("rejected_calls", "subscribe") > 0 {
			reason = textf("it refuses logins, so `sentinel auth-pass` is probably wrong or missing", "它拒绝了登录，`sentinel auth-pass` 很可能不对或没有设置")
		}
		all = append(all, saying(n, reason).about(n).quoting(down, s.infoQuotes["role"], s.errorQuote("WRONGPASS", "NOAUTH")))
	}
	for _, w := range slices.Concat(st.watches()...) {
		add(w, w.master, w.downQuote)
		for _, addr := range slices.Sorted(maps.Keys(w.replicas)) {
			if p := w.replicas[addr]; p.SDown {
				add(w, st.byKey[addr], p.quote)
			}
		}
	}
	return all
}

// unreachedNodes finds nodes that a sentinel has considered down ever since it learned of them. They may run, but not answer it there.
func unreachedNodes(st *state) (all []match) {
	for _, s := range st.sources {
		if slices.ContainsFunc(s.entries, func(e *Entry) bool { return e.name() == event.SwitchMaster }) {
			continue // it lists the replicas anew, the dead master among them
		}
		learned, down := map[string]*Entry{}, map[string]*Entry{} // by address
		for _, e := range s.entries {
			switch addr := cmp.Or(e.fields["addr"], e.fields["master_addr"]); e.name() {
			case event.Monitor:
				learned[addr] = e
			case event.NewReplica, event.NewSentinel: // only a node that it reaches can tell it of others
				learned[addr] = e
				delete(learned, e.fields["master_addr"])
			case event.SDown:
				if first := learned[addr]; first != nil && e.At.Sub(first.At) < st.downAfter(e.fields["master"])+time.Second {
					down[addr] = e
				}
			case event.SDownEnd:
				delete(learned, addr)
				delete(down, addr)
			}
		}
		var m match
		var names []string
		for _, addr := range slices.Sorted(maps.Keys(down)) {
			if first := learned[addr]; first != nil {
				names, m = append(names, st.titleOf(addr)), m.at(down[addr]).quoting(first.Quote, down[addr].Quote)
			}
		}
		if len(names) > 0 {
			m.args = []any{s.node, listOf(names)}
			all = append(all, m)
		}
	}
	return all
}

// copiedIDs finds sentinels with the same ID, for certain or not. Two copies of one sentinel's file or log are not such a pair.
func (st *state) copiedIDs(isCertain bool) (all []match) {
	type key struct {
		id   string
		kind sourceKind
	}
	first := map[key]*source{}
	differ := func(x, y string) bool { return x != "" && y != "" && x != y }
	for _, s := range st.sources {
		if !s.isSentinel || s.id == "" || s.node.IsRetired {
			continue
		}
		o := cmp.Or(first[key{s.id, s.kind}], s)
		first[key{s.id, s.kind}] = o
		ranTogether := s.overlaps(o) && s.hasStart && o.hasStart && s.first.Sub(o.first)%zoneStep != 0
		mayBeOne := s.kind == replySource && (!s.isCollected || !o.isCollected || filepath.Dir(s.file) != filepath.Dir(o.file)) // with two addresses
		areTwo := differ(s.port, o.port) && s.kind != logSource || differ(s.addr, o.addr) || ranTogether
		if !mayBeOne && areTwo == isCertain && (areTwo || s.kind == configSource && s != o) {
			all = append(all, saying(s.id[:8]).about(s.node, o.node).quoting(o.idQuote, s.idQuote))
		}
	}
	return all
}

// jumpingID finds the last time that an ID jumped between two addresses, which is how other sentinels see a copied ID.
func jumpingID(st *state) (last []match) {
	seen := map[string][]*Entry{} // by sentinel and ID
	for _, e := range st.Timeline {
		if e.name() != event.AddressSwitch {
			continue
		}
		id := e.fields["instance"]
		list := append(seen[e.Node+id], e)
		list = list[max(0, len(list)-3):]
		seen[e.Node+id] = list
		if len(list) == 3 && isID(id) && e.At.Sub(list[0].At) < 10*time.Second && list[0].Quote.Text == e.Quote.Text && list[1].Quote.Text != e.Quote.Text {
			last = []match{runMatch(e.source.node, list).about()}
			last[0].args = []any{id[:8]}
		}
	}
	return last
}

// contestedAddress finds an address that a sentinel has taken back from another one. A sentinel that has only replaced
// another never does.
func contestedAddress(st *state) (last []match) {
	lost := map[string]*Entry{} // by the writer, the ID and the address
	for _, e := range st.Timeline {
		key := e.Node + " " + e.fields["instance"] + " " + e.fields["addr"]
		switch name := e.name(); {
		case name == event.InvalidAddress:
			lost[key] = e
		case name == event.AddressSwitch && lost[key] != nil:
			m := runMatch(e.source.node, []*Entry{lost[key], e})
			m.args[1] = e.fields["addr"]
			last = []match{m}
		}
	}
	return last
}
