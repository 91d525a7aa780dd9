package rules

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

var explainedByCopy = []kinds.Kind{kinds.NoQuorum, kinds.NotAgreed, kinds.NoMajority, kinds.SharedAddress,
	kinds.ReconfigLoop, kinds.FewSentinels}

var (
	forgetSentinels = []runbook.Procedure{runbook.ForgetSentinels}
	cantLeadWords   = say.Text{En: "%s couldn't lead a failover of %s.", Zh: "%s 将无法主持 %s 的故障转移。"}
)

// sentinelRules are about what is wrong with the sentinels at the end of the evidence.
var sentinelRules = []rule{{
	kind: kinds.CopiedID, tense: Latent,
	test: inState(func(st *state.State) []match { return copiedIDs(st, true) }),
	words: say.Text{
		En: "Two sentinels have the ID %s. They ignore each other, and the others count them as one.",
		Zh: "两个哨兵的 ID 都是 %s。它们会忽略彼此，其他哨兵也只把它们算作一个。",
	},
	advice: copiedIDAdvice, procedures: []runbook.Procedure{runbook.RenewID}, explains: explainedByCopy,
}, {
	kind: kinds.CopiedID, standing: question, tense: Latent,
	test: inState(func(st *state.State) []match { return copiedIDs(st, false) }),
	words: say.Text{
		En: "Two files have the sentinel ID %s. That is a fault if they belong to different sentinels.",
		Zh: "两份配置的哨兵 ID 都是 %s。如果它们属于不同的哨兵，这就是一个错误。",
	},
	advice: copiedIDAdvice,
}, {
	kind: kinds.CopiedID, tense: Latent, later: pastOnceQuiet, unless: found(kinds.CopiedID),
	test: inState(jumpingID),
	words: say.Text{
		En: "The sentinel ID %s keeps jumping between two addresses: two sentinels share it, or one announces two addresses.",
		Zh: "哨兵 ID %s 在两个地址之间来回跳：要么两个哨兵共用它，要么一个哨兵通告了两个地址。",
	},
	advice: copiedIDAdvice, explains: explainedByCopy,
}, {
	kind: kinds.SentinelCutOff, tense: Now,
	test:   inState(cutOffServers),
	words:  say.Text{En: "%s runs, but a sentinel considers it down: %s.", Zh: "%s 在运行，但有哨兵认为它已下线：%s。"},
	advice: neverReachedAdvice,
	explains: []kinds.Kind{kinds.Unknown, kinds.NoReplica, kinds.NotAgreed, kinds.NoQuorum, kinds.FewSentinels,
		kinds.ClientWrongPass, kinds.ClientNoAuth, kinds.ClientNoMaster, kinds.WrongPassword},
}, {
	kind: kinds.NoQuorum, tense: Latent, test: inVoters(kinds.NoQuorum), words: cantLeadWords,
	advice: noQuorumAdvice, procedures: []runbook.Procedure{runbook.LowerQuorum}, explains: explainedByBlocker,
}, {
	kind: kinds.NotAgreed, tense: Latent, test: inVoters(kinds.NotAgreed), words: cantLeadWords,
	advice: deadSentinelsAdvice, procedures: forgetSentinels, explains: explainedByBlocker,
}, {
	kind: kinds.NoMajority, tense: Latent, test: inVoters(kinds.NoMajority), words: cantLeadWords,
	advice: noMajorityAdvice, procedures: forgetSentinels, explains: explainedByBlocker,
}, {
	kind: kinds.DeadSentinels, tense: Latent,
	test: inVoters(""),
	words: say.Text{
		En: "%s considers these sentinels down, and they still count towards the majority: %s.",
		Zh: "%s 认为这些哨兵已下线，但计算多数时仍会算上它们：%s。",
	},
	advice: deadSentinelsAdvice, procedures: forgetSentinels,
}, {
	kind: kinds.AbsentSentinel, tense: Latent,
	test: inWatch(absentPeers),
	words: say.Text{
		En: "%s doesn't monitor %s, although other sentinels count on its vote.",
		Zh: "%s 没有监控 %s，但其他哨兵仍把它算作投票者。",
	},
	advice: advice{lesson: "sentinel/discovery", text: say.Text{
		En: "Compare the `sentinel monitor` lines: all sentinels of a master need the same name and address.",
		Zh: "请比较各哨兵的 `sentinel monitor` 行：同一个主节点的所有哨兵必须使用相同的名称和地址。",
	}},
	explains: []kinds.Kind{kinds.NotAgreed, kinds.NoMajority},
}, {
	kind: kinds.SentinelsDisagree, tense: Now,
	test: inState(disagreements),
	words: say.Text{
		En: "The sentinels disagree about %s: %s names %s, and %s names %s.",
		Zh: "哨兵对 %s 的看法不一致：%s 认为是 %s，%s 认为是 %s。",
	},
	advice: advice{lesson: "sentinel/lost-writes",
		text: say.Text{
			En: "If the answers are from the same moment, check that the sentinels reach each other. " +
				"The one with the highest config-epoch wins.",
			Zh: "如果这些回答来自同一时刻，请检查哨兵之间是否连通。config-epoch 最高的那个为准。",
		}},
}, {
	kind: kinds.NoReplica, tense: Latent, unless: found(kinds.NoReplica),
	test:   inWatch(noReplica),
	words:  say.Text{En: "%s knows no replica of %s that it could promote.", Zh: "%s 已知的 %s 从节点里没有可以提升的。"},
	advice: noReplicaAdvice, explains: []kinds.Kind{kinds.Unknown, kinds.ClientNoMaster},
}, {
	kind: kinds.WrongMaster, tense: Now,
	test: inWatch(func(st *state.State, w *state.Watch) (match, bool) {
		s := w.Master.Now()
		if s.Role != view.Replica || s.Reply == nil || !w.IsFrom(state.ReplySource) {
			return match{}, false
		}
		if w.IsLeading() {
			return match{}, false // it lists the old master until the end, whatever it gives clients
		}
		m := saying(w.Master, w.Name).about(w.Master).quoting(w.AddrQuote, s.Reply.InfoQuotes["role"])
		m.effect = StopsWrites
		if st.IsPractice { // its file has this address
			m.args[0] = w.Addr
		}
		return m, true
	}),
	words: say.Text{
		En: "Sentinels give clients %s as the master of %s, but it is a replica.",
		Zh: "哨兵告诉客户端 %[2]s 的主节点是 %[1]s，但它其实是从节点。",
	},
	advice: advice{lesson: "sentinel/wrong-address",
		text: say.Text{
			En: "Run `ROLE` on every server, and find out who sent REPLICAOF without the sentinels. " +
				"Collect the sentinels' logs if they start no failover.",
			Zh: "请在每台服务器上运行 `ROLE`，并查明是谁绕过哨兵发送了 REPLICAOF。如果哨兵没有发起故障转移，请收集它们的日志。",
		},
		collected: say.Text{
			En: "Each `sentinel monitor` line must name the master: correct it, and restart the sentinels. " +
				"If it did, find out who sent REPLICAOF without them.",
			Zh: "每个 `sentinel monitor` 行都必须指向主节点：请改正后重启哨兵。如果原本就是对的，请查明是谁绕过哨兵发送了 REPLICAOF。",
		}},
	explains: with(explainedByRoles, kinds.SentinelCutOff), // a sentinel takes a master that stays a replica for down
}, {
	kind: kinds.LoopbackAddress, tense: Now,
	test: inWatch(loopbackMaster),
	words: say.Text{
		En: "%s knows %s as %s, which means another machine to anybody on another host.",
		Zh: "%s 记录的 %s 地址是 %s，对其他主机来说这是另一台机器。",
	},
	advice: advice{lesson: "sentinel/wrong-address",
		text: say.Text{
			En: "Check the address in each `sentinel monitor` line: all sentinels and clients must reach the master there.",
			Zh: "请检查每个 `sentinel monitor` 行里的地址：所有哨兵和客户端都必须能通过它访问主节点。",
		}},
}, {
	kind: kinds.NeverReached, standing: question, tense: Now,
	test: inWatch(func(st *state.State, w *state.Watch) (match, bool) {
		return saying(w.Sentinel, st.TitleOf(w.Addr)).quoting(w.ReplicaCountQuote),
			w.HasNeverReached() && !w.IsCutOffFrom(w.Master)
	}),
	words:  say.Text{En: "%s may never have reached %s.", Zh: "%s 可能从未连上过 %s。"},
	advice: neverReachedAdvice,
}, {
	kind: kinds.NeverReached, standing: question, tense: Now, later: noteOnceReplied,
	test: inState(unreachedNodes),
	words: say.Text{
		En: "%s may never have reached %s: +sdown follows soon after the first mention.",
		Zh: "%s 可能从未连上过 %s：第一次提到之后不久就是 +sdown。",
	},
	advice: neverReachedAdvice,
}, {
	kind: kinds.UnresolvedName, tense: Now, later: pastOnceQuiet,
	test:  inLog{lines: []string{"Failed to resolve hostname", "Can't resolve …instance hostname"}},
	words: say.Text{En: "%s couldn't resolve a host name.", Zh: "%s 无法解析主机名。"},
	advice: advice{lesson: "sentinel/new-address",
		text: say.Text{
			En: "Check that the name resolves even while the node is down: failed lookups can stall a sentinel. " +
				"From Redis 6.2 on, names need `sentinel resolve-hostnames yes`. An IP address needs no lookup.",
			Zh: "请确认节点下线时主机名也能解析：解析失败可能让哨兵停顿。从 Redis 6.2 起，使用主机名需要 `sentinel resolve-hostnames yes`。IP 地址则无需解析。",
		}},
	explains: []kinds.Kind{kinds.Tilt, kinds.BadConfig, kinds.Stalled, kinds.Unknown, kinds.MasterDown},
}, {
	kind: kinds.Tilt, tense: Now, unless: found(kinds.Tilt),
	test: inEach(func(_ *state.State, n *state.Node) (match, bool) {
		return saying(n).about(n).quoting(cmp.Or(n.Now().Reply, new(state.Source)).InfoQuotes["sentinel_tilt"]),
			n.Reports("sentinel_tilt", "1")
	}),
	words: say.Text{
		En: "%s is in TILT mode, in which a sentinel makes no decisions.",
		Zh: "%s 处于 TILT 模式，哨兵在这种模式下不做任何决定。",
	},
	advice: tiltAdvice,
}, {
	kind: kinds.Tilt, tense: Now, later: pastOnceReplied, unless: found(kinds.Tilt),
	test: inLog{endLines: []string{event.TiltEnd}, selects: func(e *state.Entry) bool {
		return e.Name() == event.Tilt && !e.Source.Node.Reports("sentinel_tilt", "1")
	}},
	words: say.Text{
		En: "%s entered TILT mode, in which a sentinel makes no decisions for 30 s.",
		Zh: "%s 进入了 TILT 模式，哨兵在这种模式下 30 秒内不做任何决定。",
	},
	advice: tiltAdvice,
}, {
	kind: kinds.ConfigNotSaved, tense: Latent, later: pastOnceRecovered,
	test: inLog{lines: []string{"WARNING: Sentinel was not able to save", "Sentinel config file…not writable"},
		endLines: []string{"Sentinel new configuration saved on disk"}, refine: noteExit},
	words: say.Text{
		En: "%s reported that it couldn't write sentinel.conf, where a sentinel keeps its state.",
		Zh: "%s 报告说无法写入 sentinel.conf，而哨兵的状态就保存在这个文件里。",
	},
	advice: advice{lesson: "sentinel/discovery",
		text: say.Text{
			En: "Check that the sentinel may write sentinel.conf and its folder. " +
				"A container needs the folder mounted, not the file. A restart forgets what isn't saved, even a failover.",
			Zh: "请确认哨兵能写入 sentinel.conf 及其所在文件夹。容器需要挂载文件夹，不能只挂载文件。重启会丢失尚未保存的状态，包括故障转移的结果。",
		}},
}, {
	kind: kinds.Flapping, tense: Now, later: pastOnceQuiet,
	test: repeated{event.SDownEnd, 3, state.BurstTime},
	words: say.Text{
		En: "%s saw the same node go down and come back at least %d times. Common causes: that node stalls or restarts, or" +
			" the network or the sentinel stalls.",
		Zh: "%s 看到同一个节点至少 %d 次下线又恢复。常见原因：该节点停顿或重启，或网络、哨兵出现停顿。",
	},
	advice: flappingAdvice,
}, {
	kind: kinds.ReconfigLoop, tense: Now, later: pastOnceQuiet,
	test: repeated{event.FixReplica, 3, state.BurstTime},
	words: say.Text{
		En: "%s corrected the same replica's master at least %d times in a row.",
		Zh: "%s 至少连续 %d 次纠正同一个从节点的主节点地址。",
	},
	advice: reconfigLoopAdvice,
}, {
	kind: kinds.ReconfigLoop, tense: Now, later: pastOnceQuiet, unless: found(kinds.ReconfigLoop),
	test: repeated{event.ConvertToReplica, 3, time.Minute},
	words: say.Text{
		En: "%s made the same node a replica at least %d times in a row.",
		Zh: "%s 至少连续 %d 次把同一个节点改为从节点。",
	},
	advice: reconfigLoopAdvice,
}, {
	kind: kinds.SharedAddress, tense: Now, later: pastOnceQuiet,
	test: repeated{event.DuplicateSentinel, 3, 10 * time.Second},
	words: say.Text{
		En: "%s dropped the same sentinel as a duplicate at least %d times in a row.",
		Zh: "%s 至少连续 %d 次把同一个哨兵当作重复项移除。",
	},
	advice: sharedAddressAdvice,
}, {
	kind: kinds.SharedAddress, tense: Now, later: pastOnceQuiet, unless: found(kinds.SharedAddress),
	test: repeated{event.InvalidAddress, 3, 10 * time.Second},
	words: say.Text{
		En: "%s saw another sentinel take the same address at least %d times in a row.",
		Zh: "%s 至少连续 %d 次发现同一个地址被另一个哨兵占用。",
	},
	advice: sharedAddressAdvice,
}, {
	kind: kinds.SharedAddress, tense: Now, later: pastOnceQuiet, unless: found(kinds.SharedAddress),
	test: inState(contestedAddress),
	words: say.Text{
		En: "%s has seen several sentinels take turns at the address %s, so they can't all be reached there.",
		Zh: "%s 发现多个哨兵轮流使用地址 %s，因此无法通过它联系到每一个。",
	},
	advice: sharedAddressAdvice,
}}

// The advice that stands in several entries, or is too long for one.
var (
	copiedIDAdvice = advice{lesson: "sentinel/discovery",
		text: say.Text{
			En: "Compare `SENTINEL MYID` on all sentinels. " +
				"Keep the `sentinel myid` line out of templates and images: a sentinel without it picks its own ID.",
			Zh: "请比较所有哨兵的 `SENTINEL MYID`。模板和镜像里不要有 `sentinel myid` 行：没有这一行时，哨兵会自己生成 ID。",
		},
		collected: say.Text{
			En: "Keep the `sentinel myid` line out of templates and images: a sentinel without it picks its own ID.",
			Zh: "模板和镜像里不要有 `sentinel myid` 行：没有这一行时，哨兵会自己生成 ID。",
		}}
	neverReachedAdvice = advice{lesson: "sentinel/wrong-address",
		text: say.Text{
			En: "From the sentinel's host, send PING to that address. " +
				"If the node runs, check its bind, protected-mode and announced address, TLS, and `sentinel auth-pass`.",
			Zh: "请在哨兵所在主机上向该地址发送 PING。如果节点在运行，请检查它的 bind、protected-mode 和通告的地址，以及 TLS 和 `sentinel auth-pass`。",
		}}
	deadSentinelsAdvice = advice{lesson: "sentinel/known-sentinels",
		text: say.Text{
			En: "Check that those sentinels run and answer at their addresses: bind, protected-mode, passwords, " +
				"announce-ip and the firewall.",
			Zh: "请确认这些哨兵正在运行，并能在各自的地址响应：检查 bind、protected-mode、密码、announce-ip 和防火墙。",
		}}
	reconfigLoopAdvice = advice{lesson: "sentinel/wrong-address",
		text: say.Text{
			En: "Either one node is known by two addresses, or something undoes the change: other sentinels, an operator, " +
				"or a restart with an old file. Compare `SENTINEL REPLICAS NAME` with `INFO replication` from each node.",
			Zh: "要么同一个节点有两个地址，要么有人撤销了修改：另一组哨兵、operator，或用旧配置重启。请对比 `SENTINEL REPLICAS NAME` 和每个节点的 `INFO replication`。",
		}}
	sharedAddressAdvice = advice{lesson: "sentinel/discovery",
		text: say.Text{
			En: "Compare the addresses in `SENTINEL SENTINELS NAME`: each sentinel needs its own. " +
				"Behind NAT or in containers, that takes `sentinel announce-ip` and `sentinel announce-port`.",
			Zh: "请比较 `SENTINEL SENTINELS NAME` 里的地址：每个哨兵都要有自己的地址。在 NAT 之后或容器里，这需要 `sentinel announce-ip` 和 `sentinel " +
				"announce-port`。",
		}}
)

// inWatch is a test that looks at one sentinel's belief at a time. The first sentinel of a master speaks for the
// others.
type inWatch func(*state.State, *state.Watch) (match, bool)

func (f inWatch) matches(st *state.State, _ *rule) (all []match) {
	for _, group := range st.Watches() {
		for _, w := range currentWatches(group) {
			if m, ok := f(st, w); ok {
				all = append(all, m)
				break
			}
		}
	}
	return all
}

// currentWatches leaves out logs and files if any sentinel has answered collect: those of a dead sentinel are out of
// date.
func currentWatches(group []*state.Watch) []*state.Watch {
	if !slices.ContainsFunc(group, (*state.Watch).IsCollected) {
		return group
	}
	return slices.DeleteFunc(slices.Clone(group), func(w *state.Watch) bool {
		return !w.IsCollected() && w.Sentinel.Now().IsGone()
	})
}

// inVoters is the test for sentinels that one of package view's rules would stop. With no rule, it finds those that
// only miss some peers. It judges a master by the sentinel that is worst off, unless a failover of it is blocked
// already.
type inVoters kinds.Kind

func (t inVoters) matches(st *state.State, _ *rule) (all []match) {
	for _, group := range st.Watches() {
		name := group[0].Name
		if slices.ContainsFunc(st.Failovers, func(f state.Failover) bool {
			return f.Name == name && f.Outcome == state.Blocked && !f.IsOver
		}) {
			continue
		}
		var worst *state.Watch
		var v state.Blocker
		for _, w := range currentWatches(group) {
			own := w.JudgeVoters()
			mayBeStarting := own.Rule == kinds.NoQuorum && w.Voters == 0 &&
				w.AddrSource.Last.Sub(w.AddrSource.First) < time.Minute
			if !mayBeStarting && v.Rule == "" && (own.Rule != "" || worst == nil && len(w.DownPeers()) > 0) {
				worst, v = w, own
			}
		}
		switch {
		case worst == nil || v.Rule != kinds.Kind(t):
		case t == "":
			all = append(all, saying(worst.Sentinel, sentence.List(downPeerNames(st, worst))).about(worst.Master).
				quoting(worst.DownPeers()...))
		default:
			m := saying(worst.Sentinel, name).about(worst.Master).quoting(v.Evidence...)
			m.detail = v.Text
			all = append(all, m)
		}
	}
	return all
}

func downPeerNames(st *state.State, w *state.Watch) (names []string) {
	for _, id := range slices.Sorted(maps.Keys(w.Peers)) {
		if w.Peers[id].SDown {
			names = append(names, cmp.Or(w.Peers[id].Addr, st.TitleOf(id)))
		}
	}
	return names
}

// absentPeers finds a sentinel that answers its peers, but has no vote about their master.
func absentPeers(st *state.State, w *state.Watch) (match, bool) {
	for _, id := range slices.Sorted(maps.Keys(w.Peers)) {
		n := st.ByKey[id]
		if s := n.Now().Reply; w.IsCollected() && s != nil && s.IsCollected && s.Info["sentinel_masters"] != "" &&
			n.Watches[w.Name] == nil {
			return saying(n, w.Name).about(n).
				quoting(w.Peers[id].Quote, s.InfoQuotes["sentinel_masters"], s.InfoQuotes["master0"]), true
		}
	}
	return match{}, false
}

// disagreements compares replies only: the log or the file of a dead sentinel is out of date, not in disagreement.
func disagreements(st *state.State) (all []match) {
	for _, group := range st.Watches() {
		// A leader lists the old master until all replicas have synced, but gives clients the new one.
		group = slices.DeleteFunc(group, func(w *state.Watch) bool { return !w.IsFrom(state.ReplySource) || w.IsLeading() })
		if i := slices.IndexFunc(group, func(w *state.Watch) bool {
			return st.NameOf(w.Addr) != st.NameOf(group[0].Addr)
		}); i >= 0 {
			first, w := group[0], group[i]
			all = append(all, saying(w.Name, first.Sentinel, st.TitleOf(first.Addr), w.Sentinel, st.TitleOf(w.Addr)).
				quoting(first.AddrQuote, w.AddrQuote))
		}
	}
	return all
}

func noReplica(st *state.State, w *state.Watch) (match, bool) {
	// the old master is its only replica, and may still be down
	isJustReplaced := w.Master != nil && w.Master.Part == state.NewMaster && !w.IsCollected()
	reasons, quotes, unfit := st.WhyUnfit(w.Name, w.Replicas, w.DownFor)
	listsOnlyUnfit := w.IsFrom(state.ConfigSource) && unfit > 0 && unfit == len(w.Replicas)
	lacksReplica := st.LacksReplica(w) || listsOnlyUnfit && len(zeroPriorities(st, w)) > 0
	if !lacksReplica || isJustReplaced {
		return match{}, false
	}
	m := saying(w.Sentinel, w.Name).about(w.Master).quoting(quotes...).quoting(w.ReplicaCountQuote)
	m.detail = reasons
	return m, true
}

func loopbackMaster(_ *state.State, w *state.Watch) (match, bool) {
	for _, key := range slices.Concat(slices.Sorted(maps.Keys(w.Peers)), slices.Sorted(maps.Keys(w.Replicas))) {
		if p := cmp.Or(w.Peers[key], w.Replicas[key]); address.IsLoopback(w.Addr) && !address.IsLoopback(p.Addr) &&
			p.Addr != "" {
			return saying(w.Sentinel, w.Name, w.Addr).quoting(w.AddrQuote, p.Quote), true
		}
	}
	return match{}, false
}

// cutOffServers finds servers that answer, although a sentinel's reply says that they are down.
func cutOffServers(st *state.State) (all []match) {
	add := func(w *state.Watch, n *state.Node, down state.Quote) {
		if down.Line == 0 || !w.IsCutOffFrom(n) || w.Sentinel.Reports("sentinel_tilt", "1") {
			return // in TILT mode, a sentinel keeps the opinions that it had before
		}
		s := n.Now().Reply
		reason := say.Textf("its PINGs get an error or no reply. Common causes: the route, CLIENT PAUSE, "+
			"or a wrong `sentinel auth-pass`",
			"哨兵的 PING 得到错误或没有回复。常见原因：网络不通、CLIENT PAUSE，或 `sentinel auth-pass` 不对")
		if s.ErrorQuote("NOAUTH").Line > 0 && s.Calls("rejected_calls", "subscribe") > 0 {
			reason = say.Textf("it refuses logins, so `sentinel auth-pass` is probably wrong or missing",
				"它拒绝了登录，`sentinel auth-pass` 很可能不对或没有设置")
		}
		all = append(all, saying(n, reason).about(n).quoting(down, s.InfoQuotes["role"], s.ErrorQuote("WRONGPASS", "NOAUTH")))
	}
	for _, w := range slices.Concat(st.Watches()...) {
		if w.Master.Now().Role != view.Replica && !w.SeesReplica { // or else that role is the reason
			add(w, w.Master, w.DownQuote)
		}
		for _, addr := range slices.Sorted(maps.Keys(w.Replicas)) {
			if p := w.Replicas[addr]; p.SDown {
				add(w, st.ByKey[addr], p.Quote)
			}
		}
	}
	return all
}

// unreachedNodes finds nodes that a sentinel has considered down ever since it learned of them. They may run, but not
// answer it there.
func unreachedNodes(st *state.State) (all []match) {
	for _, s := range st.Sources {
		if slices.ContainsFunc(s.Entries, func(e *state.Entry) bool { return e.Name() == event.SwitchMaster }) {
			continue // it lists the replicas anew, the dead master among them
		}
		learned, down := map[string]*state.Entry{}, map[string]*state.Entry{} // by address
		for _, e := range s.Entries {
			switch addr := cmp.Or(e.Fields["addr"], e.Fields["master_addr"]); e.Name() {
			case event.Monitor:
				learned[addr] = e
			case event.NewReplica, event.NewSentinel: // only a node that it reaches can tell it of others
				learned[addr] = e
				delete(learned, e.Fields["master_addr"])
			case event.SDown:
				if first := learned[addr]; first != nil && e.At.Sub(first.At) < st.DownAfter(e.Fields["master"])+time.Second {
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
				names, m = append(names, st.TitleOf(addr)), m.at(down[addr]).quoting(first.Quote, down[addr].Quote)
			}
		}
		if len(names) > 0 {
			m.args = []any{s.Node, sentence.List(names)}
			all = append(all, m)
		}
	}
	return all
}

// copiedIDs finds sentinels with the same ID, for certain or not. Two copies of one sentinel's file or log are not such
// a pair.
func copiedIDs(st *state.State, isCertain bool) (all []match) {
	type key struct {
		id   string
		kind state.SourceKind
	}
	first := map[key]*state.Source{}
	differ := func(x, y string) bool { return x != "" && y != "" && x != y }
	for _, s := range st.Sources {
		if !s.IsSentinel || s.ID == "" || s.Node.IsRetired {
			continue
		}
		if s.Kind == state.LogSource && hasNewID(st, s) {
			continue
		}
		o := cmp.Or(first[key{s.ID, s.Kind}], s)
		first[key{s.ID, s.Kind}] = o
		ranTogether := s.Overlaps(o) && s.HasStart && o.HasStart && s.First.Sub(o.First)%state.ZoneStep != 0
		// one sentinel may have two addresses
		mayBeOne := s.Kind == state.ReplySource &&
			(!s.IsCollected || !o.IsCollected || filepath.Dir(s.File) != filepath.Dir(o.File))
		areTwo := differ(s.Port, o.Port) && s.Kind != state.LogSource || differ(s.Addr, o.Addr) || ranTogether
		if !mayBeOne && areTwo == isCertain && (areTwo || s.Kind == state.ConfigSource && s != o) {
			all = append(all, saying(s.ID[:8]).about(s.Node, o.Node).quoting(o.IDQuote, s.IDQuote))
		}
	}
	return all
}

// hasNewID reports whether a fresh reply or a later log shows that a sentinel no longer has the ID in one of its logs.
// The shared ID may have joined that log to another node, so a later process in the same file counts too.
func hasNewID(st *state.State, log *state.Source) bool {
	return slices.ContainsFunc(st.Sources, func(s *state.Source) bool {
		isOwn := s.Node == log.Node || s.File == log.File && s.Label == log.Label && s.Port == log.Port
		isLater := s.IsCollected || s.Kind == state.LogSource && s.First.After(log.First)
		return isOwn && isLater && s.ID != "" && s.ID != log.ID
	})
}

// jumpingID finds the last time that an ID jumped between two addresses, which is how other sentinels see a copied ID.
func jumpingID(st *state.State) (last []match) {
	seen := map[string][]*state.Entry{} // by sentinel and ID
	for _, e := range st.Timeline {
		if e.Name() != event.AddressSwitch {
			continue
		}
		id := e.Fields["instance"]
		list := append(seen[e.Node+id], e)
		list = list[max(0, len(list)-3):]
		seen[e.Node+id] = list
		if len(list) == 3 && address.IsID(id) && e.At.Sub(list[0].At) < 10*time.Second &&
			list[0].Quote.Wording() == e.Quote.Wording() && list[1].Quote.Wording() != e.Quote.Wording() {
			last = []match{runMatch(e.Source.Node, list).about()}
			last[0].args = []any{id[:8]}
		}
	}
	return last
}

// contestedAddress finds an address that a sentinel has taken back from another one. A sentinel that has only replaced
// another never does.
func contestedAddress(st *state.State) (last []match) {
	lost := map[string]*state.Entry{} // by the writer, the ID and the address
	for _, e := range st.Timeline {
		key := e.Node + " " + e.Fields["instance"] + " " + e.Fields["addr"]
		switch name := e.Name(); {
		case name == event.InvalidAddress:
			lost[key] = e
		case name == event.AddressSwitch && lost[key] != nil:
			m := runMatch(e.Source.Node, []*state.Entry{lost[key], e})
			m.args[1] = e.Fields["addr"]
			last = []match{m}
		}
	}
	return last
}
