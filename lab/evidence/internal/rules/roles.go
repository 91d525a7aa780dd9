package rules

import (
	"cmp"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

var (
	explainedByDeadMaster = []kinds.Kind{kinds.LinkDown, kinds.ClientMasterDown, kinds.ClientRefused, kinds.ClientClosed,
		kinds.ClientTimeout, kinds.ClientUnreachable}
	explainedByRoles = []kinds.Kind{kinds.LinkDown, kinds.ReconfigLoop, kinds.ClientReadOnly}
)

// roleRules are about nodes that are missing, and masters that are one too many.
var roleRules = []rule{{
	kind: kinds.Exited, tense: Now, effect: StopsWrites,
	test: inEach(func(st *state.State, n *state.Node) (match, bool) {
		if !isMissedMaster(st, n) || !neverStarted(n) {
			return match{}, false
		}
		w := n.LastLog().LastWarning
		return saying(n, w.Words).about(n).quoting(w.Quote, n.Now().DownBy), true
	}),
	words:  say.Text{En: "%s never finished starting. Its last warning: %s", Zh: "%s 没能完成启动。它的最后一条警告：%s"},
	advice: exitedAdvice, procedures: recoverMaster, explains: []kinds.Kind{kinds.MasterDown},
}, {
	kind: kinds.MasterDown, tense: Now,
	test: inEach(func(st *state.State, n *state.Node) (match, bool) {
		m := saying(n).about(n).quoting(n.Now().DownBy)
		m.effect = StopsWrites
		if m.sparesWrites = n.Now().Role == "" && len(n.Sources)+len(n.Replicas)+len(n.Slots) == 0; m.sparesWrites {
			// only its address is known
			m.detail = say.Textf("Its role is unknown. If it is a sentinel or a replica, writes may still work: "+
				"collect from another node.",
				"它的角色未知。如果它是哨兵或从节点，写入可能仍然正常：请从另一个节点收集。")
		}
		return m, isMissedMaster(st, n) && n.Now().Ended == "" && !neverStarted(n)
	}),
	words: say.Text{
		En: "%s doesn't answer, and nothing shows that another node took over.",
		Zh: "%s 没有响应，也没有迹象表明其他节点接替了它。",
	},
	advice: masterDownAdvice, procedures: recoverMaster, explains: explainedByDeadMaster,
}, {
	kind: kinds.MasterDown, tense: Now,
	test: inEach(func(st *state.State, n *state.Node) (match, bool) {
		s := n.Now()
		if !isMissedMaster(st, n) || s.Ended == "" || s.Run.End.IsFatal { // other rules report a fatal error
			return match{}, false
		}
		m := saying(n, state.EndedWords[s.Ended]).about(n).at(s.Run.End).quoting(s.Run.End.Quote, s.DownBy)
		m.effect = StopsWrites
		return m, true
	}),
	words: say.Text{
		En: "%s has %s, and nothing shows that it came back or that another node took over.",
		Zh: "%s %s，没有迹象表明它已恢复或被其他节点接替。",
	},
	advice: masterDownAdvice, procedures: recoverMaster, explains: explainedByDeadMaster,
}, {
	kind: kinds.NoMaster, tense: Now,
	test: inState(replicationCircle),
	words: say.Text{
		En: "There is no master: replication runs in a circle through %s. Writes get READONLY.",
		Zh: "没有主节点：%s 的复制关系形成了环，写入都会得到 READONLY。",
	},
	advice: advice{lesson: "operations/tree",
		text: say.Text{
			En: "Find out who sent REPLICAOF, or which file has a stale replicaof line. The logs name the client.",
			Zh: "请查明是谁发送了 REPLICAOF，或哪份配置里有过时的 replicaof 行。日志里有该客户端的信息。",
		}},
	procedures: []runbook.Procedure{runbook.BreakCircle}, explains: explainedByRoles,
}, {
	kind: kinds.TwoMasters, tense: Now, effect: MayLoseData,
	test: inEach(func(st *state.State, n *state.Node) (match, bool) {
		keep := rivalOf(st, n)
		if keep == nil {
			return match{}, false
		}
		return saying(keep, n).about(keep, n).quoting(keep.Now().Reply.InfoQuotes["role"], n.Now().Reply.InfoQuotes["role"]),
			true
	}),
	words: say.Text{
		En: "%s and %s are both masters of the same data (split brain). A write to one doesn't reach the other.",
		Zh: "%s 和 %s 同时是同一份数据的主节点（脑裂），写到其中一个的数据不会传给另一个。",
	},
	advice: advice{lesson: "sentinel/lost-writes",
		text: say.Text{
			En: "Check with `CLIENT LIST` which clients write to each master. A node's file must name its master, " +
				"or a restart makes it a master again.",
			Zh: "请用 `CLIENT LIST` 查看哪些客户端在向哪个主节点写入。节点的配置必须写明它的主节点，否则重启后它又会成为主节点。",
		}},
	procedures: []runbook.Procedure{runbook.EndSplitBrain}, explains: explainedByRoles,
}, {
	kind: kinds.OldReplies, standing: question, tense: Now,
	test: inEach(func(st *state.State, n *state.Node) (match, bool) {
		if !repliedAsMaster(st, n) || n.Part != state.OldMaster || rivalOf(st, n) != nil || st.IsNamedMaster(n) {
			return match{}, false
		}
		return saying(n).quoting(n.Now().Reply.InfoQuotes["role"]), true
	}),
	words: say.Text{
		En: "%s replied as a master, although it was replaced. Either the reply is older than the failover, " +
			"or the node is still a master.",
		Zh: "%s 已被替换，却仍以主节点身份回复。可能是这份回复早于故障转移，也可能它现在仍是主节点。",
	},
	advice: oldRepliesAdvice,
}, {
	kind: kinds.StrayMaster, standing: question, tense: Now, effect: MayLoseData,
	test: inState(func(st *state.State) []match { return strays(st, view.Master) }),
	words: say.Text{
		En: "The log of %s ends while it runs as a master, but no sentinel or replica lists it. " +
			"If it still runs and takes writes, that is a split brain.",
		Zh: "%s 的日志结束时它仍是主节点，但没有哨兵或从节点知道它。如果它还在运行并接受写入，就是脑裂。",
	},
	advice: advice{lesson: "sentinel/lost-writes", text: say.Text{
		En: "Check whether that server runs, and if so, collect from it too. Nothing will demote it by itself.",
		Zh: "请确认该服务器是否还在运行；如果是，也从它收集状态。没有谁会自动把它降为从节点。",
	}},
}, {
	kind: kinds.StrayMaster, standing: question, tense: Now, effect: MayLoseData, unless: found(kinds.TwoMasters),
	test: inState(undemotedMasters),
	words: say.Text{
		En: "%s was promoted while its master %s ran, and no log shows that master step down. That may be a split brain.",
		Zh: "%s 被提升时，它的主节点 %s 仍在运行，日志里也看不到该主节点降级。这可能是脑裂。",
	},
	advice: advice{lesson: "sentinel/lost-writes", text: say.Text{
		En: "Run `redislab collect` on both nodes, and explain both folders.",
		Zh: "请对两个节点分别运行 `redislab collect`，再一起分析这两个文件夹。",
	}},
}, {
	kind: kinds.SeveralMasters, standing: question, tense: Now, unless: found(kinds.TwoMasters),
	test: inState(unrelatedMasters),
	words: say.Text{
		En: "%d masters have replied: %s. If they should hold the same data, that is a split brain.",
		Zh: "有 %d 个主节点给出了回复：%s。如果它们本应持有同一份数据，这就是脑裂。",
	},
	advice: advice{lesson: "sentinel/lost-writes", text: say.Text{
		En: "Find out whether they belong together. If so, see with `CLIENT LIST` which one clients write to, and back " +
			"both up before you demote one. If not, explain each deployment by itself.",
		Zh: "请确认它们是否属于同一套部署。如果是，请用 `CLIENT LIST` 查看客户端在写入哪一个，并在降级任何一个之前备份两者。如果不是，请分别分析每套部署。",
	}},
}, {
	kind: kinds.OwnReplica, tense: Latent, topic: ofFiles, unless: found(kinds.NoMaster),
	test: inEach(replicatesItselfByFile),
	words: say.Text{
		En: "The file of %s has its own address in `replicaof`. " +
			"Started with that file, the server is a replica of itself: it never syncs, and refuses writes with READONLY.",
		Zh: "%s 的配置在 `replicaof` 里写的是它自己的地址。用这份配置启动后，它会成为自己的从节点：永远无法同步，并用 READONLY 拒绝写入。",
	},
	advice: advice{risk: runbook.SyncsReplica, lesson: "replication/start-all", text: say.Text{
		En: "Remove that line from a master's file. In a replica's file, write the master's address.",
		Zh: "请从主节点的配置里删除这一行。从节点的配置里应写主节点的地址。",
	}},
	explains: explainedByRoles,
}, {
	kind: kinds.NodeDown, standing: question, tense: Now,
	test: inState(func(st *state.State) []match { return strays(st, view.Replica) }),
	words: say.Text{
		En: "By its log, %s is a replica and wasn't shut down, but no master lists it.",
		Zh: "按它的日志，%s 是从节点，也没有正常关闭，但没有主节点列出它。",
	},
	advice: advice{lesson: "operations/health", text: say.Text{
		En: "Check whether it should still run. If it is retired, leave its log out.",
		Zh: "请确认它是否仍应运行。如果它已退役，请不要提供它的日志。",
	}},
}, {
	kind: kinds.NodeDown, tense: Now, unless: found(kinds.FailedNode),
	test:   inState(func(st *state.State) []match { return downNodes(st, true) }),
	words:  say.Text{En: "Down, but still listed as a member: %s.", Zh: "已下线，但仍被列为成员：%s。"},
	advice: nodeDownAdvice, explains: []kinds.Kind{kinds.NoReplica, kinds.UnprotectedMaster, kinds.MinReplicas,
		kinds.TooFewReplicas, kinds.ReplicaLag, kinds.LinkDown},
}, {
	kind: kinds.NodeDown, standing: question, tense: Now, unless: found(kinds.FailedNode),
	test: inState(func(st *state.State) []match { return downNodes(st, false) }),
	words: say.Text{
		En: "These nodes are reported down, and the evidence doesn't show them back: %s.",
		Zh: "这些节点被报告为下线，材料里看不到它们恢复：%s。",
	},
	advice: nodeDownAdvice,
}, {
	kind: kinds.SharedAnnounce, tense: Now,
	test: inState(sharedAnnouncements),
	words: say.Text{
		En: "Several nodes announce the address %s, so others take them for one node.",
		Zh: "多个节点通告了同一个地址 %s，其他节点会把它们当成一个。",
	},
	advice: advice{lesson: "sentinel/wrong-address",
		text: say.Text{
			En: "Compare the announce-ip and announce-port settings of those nodes: each needs an address of its own.",
			Zh: "请比较这些节点的 announce-ip 和 announce-port 设置：每个节点都需要自己的地址。",
		}},
	explains: explainedByCopy,
}, {
	kind: kinds.Retired, tense: Note,
	test: inState(retiredNodes),
	words: say.Text{
		En: "No current reply lists these nodes, so they count as retired: %s.",
		Zh: "当前的回复里都没有这些节点，因此视为已退役：%s。",
	},
	advice: advice{text: say.Text{
		En: "If one of them should still be a member, check that it runs, and collect from it.",
		Zh: "如果其中有节点仍应是成员，请确认它在运行，并从它收集状态。",
	}},
}}

// The advice that stands in several entries, or is too long for one.
var (
	masterDownAdvice = advice{risk: runbook.StartsMaster, lesson: "operations/empty-master",
		text: say.Text{
			En: "Find out why it ended, from the end of its log and from `dmesg`.",
			Zh: "请从日志末尾和 `dmesg` 查明它为什么退出。",
		}}
	oldRepliesAdvice = advice{lesson: "sentinel/failover",
		text: say.Text{
			En: "To see the present state, run `redislab collect` again.",
			Zh: "要查看现在的状态，请重新运行 `redislab collect`。",
		}}
	nodeDownAdvice = advice{lesson: "operations/health",
		text: say.Text{
			En: "Check whether those nodes run and answer at their addresses, and collect their logs.",
			Zh: "请确认这些节点是否在运行、能否在各自的地址响应，并收集它们的日志。",
		}}
)

// strays finds the servers with a role whose logs show no end, and that no reply lists.
func strays(st *state.State, role view.Role) (all []match) {
	for _, n := range st.Nodes {
		s := n.Now()
		if s.IsStray && s.Run != nil && (role == view.Master) == n.MayRunAsMaster() {
			all = append(all, saying(n).about(n).quoting(s.Run.Start.QuoteOrNone(), s.Run.Last.Quote))
		}
	}
	return all
}

// undemotedMasters finds a promotion by hand after which the old master's log goes on as a master's.
func undemotedMasters(st *state.State) (all []match) {
	for _, p := range st.Promotions {
		if p.Old == nil || st.IsCluster || st.IsCollected() || len(p.Old.Groups) > 0 || p.Node.Role != view.Master {
			continue
		}
		if p.Old.MayRunAsMaster() && !p.Old.LastLog().Last.Before(p.At.At) && p.Old.Now().Run != nil {
			all = append(all, saying(p.Node, p.Old).about(p.Node, p.Old).quoting(p.At.Quote, p.Old.Now().Run.Last.Quote))
		}
	}
	return all
}

// unrelatedMasters finds masters in one input that neither a cluster nor sentinels tell apart. A watcher sorts its
// nodes into groups by itself.
func unrelatedMasters(st *state.State) []match {
	var m match
	var histories []string
	hasUnnamed := false
	for _, s := range st.Replies() {
		history := s.Info["master_replid"]
		isRepeat := address.IsID(history) && slices.Contains(histories, history) // a second sample of one server
		isApart := s.Info["cluster_enabled"] == "1" || s.Node.Part == state.OldMaster
		if s.Info["role"] != "master" || !repliedAsMaster(st, s.Node) || isRepeat || isApart {
			continue
		}
		isNamed := slices.ContainsFunc(s.Node.Sentinels, func(w *state.Watch) bool { return w.Master == s.Node })
		histories, hasUnnamed = append(histories, history), hasUnnamed || !isNamed
		m = m.about(append(m.nodes, s.Node)...).quoting(s.InfoQuotes["role"])
	}
	if len(m.nodes) < 2 || !hasUnnamed || len(st.Observations) > 0 {
		return nil
	}
	m.args = []any{len(m.nodes), sentence.List(m.nodes)}
	return []match{m}
}

// replicatesItselfByFile finds a replicaof line with the server's own port and host.
func replicatesItselfByFile(_ *state.State, n *state.Node) (match, bool) {
	d, ok := n.FileSetting("replicaof")
	if !ok {
		d, ok = n.FileSetting("slaveof")
	}
	port, hasPort := n.FileSetting("port")
	if !ok || n.Now().Status == state.LinkUp || n.HasSetting("include") || d.Args[1] != cmp.Or(n.Port, "6379") {
		return match{}, false
	}
	m := saying(n).about(n).quoting(d.Quote, port.Quote)
	for _, name := range []string{"bind", "replica-announce-ip", "slave-announce-ip"} {
		own, _ := n.FileSetting(name)
		isForwarded := name != "bind" && (n.HasSetting("replica-announce-port") || n.HasSetting("slave-announce-port"))
		if slices.Contains(own.Args, d.Args[0]) && !isForwarded {
			return m.quoting(own.Quote), true
		}
	}
	// Without a port in the file, the command line may give each server its own.
	return m, n.FollowsItself || (hasPort && address.IsOnEveryHost(address.Join(d.Args[0], d.Args[1])))
}

// isMissedMaster reports whether a node is down that nothing shows to be a replica, or replaced. A failover's rules
// judge its old master.
func isMissedMaster(st *state.State, n *state.Node) bool {
	s := n.Now()
	switch {
	case n.IsSentinel, !s.IsGone(), s.Role == view.Replica, n.Part == state.OldMaster, st.HasFailover(n.Name, false):
		return false
	case st.Observed(n).Role == view.SentinelRole, st.Observed(n).Role == view.Replica && !st.IsCluster:
		return false
	case st.Observed(n).IsReplaced, st.Observed(n).PID != 0: // a process that runs needs no start
		return false
	case wasReplacedByHand(st, n):
		return false
	case st.IsCluster: // the rules for elections judge a master that others have flagged
		return (s.Ended != "" || st.IsUnanswered(s.DownBy) && len(n.Slots) > 0) &&
			(len(n.Slots) > 0 || len(st.Snapshots) == 0)
	case s.Role == view.Master || len(n.Replicas) > 0:
		return true
	}
	// Its role is unknown. Writes don't depend on it if a master answers.
	return !slices.ContainsFunc(st.Nodes, func(o *state.Node) bool { return repliedAsMaster(st, o) })
}

// neverStarted reports whether the node's log ends with a warning during its start.
func neverStarted(n *state.Node) bool {
	s := n.Now()
	return s.Run != nil && s.Run.Start != nil && s.Run.Ready == nil && s.Ended == "" && n.LastLog().LastWarning != nil
}

// downNodes finds the servers that are down, and that writes don't depend on. A log alone may just end before a node is
// back, and after a failover it needn't mention the old master again.
func downNodes(st *state.State, areCollected bool) []match {
	var m match
	for _, n := range st.Members() {
		s := n.Now()
		isCollected := s.IsDownInReplies && st.IsCollected()
		switch {
		case n.IsSentinel, s.Down == "", isCollected != areCollected, st.HasFailover(n.Name, false), isMissedMaster(st, n):
		case !isCollected && n.Part == state.OldMaster && s.Role != view.Replica, st.Observed(n).PID != 0:
		default:
			m.nodes, m.quotes = append(m.nodes, n), append(m.quotes, s.DownBy)
		}
	}
	if len(m.nodes) == 0 {
		return nil
	}
	if m.args = []any{sentence.List(m.nodes)}; areLeftovers(st, m.nodes...) {
		if m.tense = Note; st.IsCluster { // the note on failed members names them
			return nil
		}
	}
	return []match{m}
}

// areLeftovers reports whether dead servers are only remembered: no watcher has seen them run, and fresh replies show
// that the masters have enough replicas without them. That is one each in a cluster, and two elsewhere.
func areLeftovers(st *state.State, dead ...*state.Node) bool {
	needed := 2
	if st.IsCluster {
		needed = 1
	}
	isLinked := func(n *state.Node) bool { return state.HasAsked(n) && n.Reports("master_link_status", state.LinkUp) }
	lacksReplicas := func(n *state.Node) bool { return len(lists.Filter(n.Replicas, isLinked)) < needed }
	mayBeNeeded := func(n *state.Node) bool {
		isServer := st.IsCluster || (n != nil && len(n.Sentinels) > 0) // a mere address may be a sentinel's
		return !isServer || (n != nil && (st.Observed(n).Role != "" || state.HasAsked(n)))
	}
	masters := st.Masters()
	return len(masters) > 0 && !slices.ContainsFunc(masters, lacksReplicas) && !slices.ContainsFunc(dead, mayBeNeeded)
}

// replicationCircle finds replicas that replicate each other, or a replica of itself. If a master of their data
// exists, they are only replicas whose link is down.
func replicationCircle(st *state.State) []match {
	for _, n := range st.Members() {
		m := match{effect: StopsWrites}
		for o := n; len(m.nodes) < 10 && o.Now().Reply != nil && o.Now().Ended == "" && o.Role == view.Replica; {
			m.nodes, m.quotes = append(m.nodes, o), append(m.quotes, o.Reply().Quotes("role master_host master_port")...)
			if o = o.Now().Master; o != n && !n.FollowsItself {
				continue
			}
			if hasMasterElsewhere(st, n) {
				break
			}
			m.args = []any{sentence.List(m.nodes)}
			if n.FollowsItself {
				m.lead, m.lacksWords = say.Textf(ownReplicaWords.En, ownReplicaWords.Zh, n), true
			}
			return []match{m}
		}
	}
	return nil
}

var ownReplicaWords = say.Text{
	En: "There is no master: %s is a replica of itself. Writes get READONLY.",
	Zh: "没有主节点：%s 被设成了自己的从节点，写入都会得到 READONLY。",
}

// hasMasterElsewhere reports whether a master has replied that a replica outside its tree belongs to: they share a
// replication history, or the replica's sentinels name it. A learner's nodes all belong together, and
// a frozen master counts too.
func hasMasterElsewhere(st *state.State, replica *state.Node) bool {
	return slices.ContainsFunc(st.Members(), func(o *state.Node) bool {
		if !repliedAsMaster(st, o) {
			isFrozen := st.Observed(o).IsSuspended || st.Observed(o).IsSilent
			return isFrozen && st.Observed(o).Role == view.Master
		}
		isNamed := slices.ContainsFunc(replica.Sentinels, func(w *state.Watch) bool { return w.Master == o })
		return st.IsPractice || isNamed || sharesHistory(o, replica)
	})
}

// sharesHistory reports whether a master writes a replica's replication history, or has continued it.
func sharesHistory(master, replica *state.Node) bool {
	if master.Now().Reply == nil || replica.Now().Reply == nil {
		return false
	}
	id, info := replica.Reply().Info["master_replid"], master.Reply().Info
	return address.IsID(id) && (info["master_replid"] == id || info["master_replid2"] == id)
}

// wasReplacedByHand reports whether a master that no sentinel watches has a successor, although some of its replicas
// still wait for it.
func wasReplacedByHand(st *state.State, old *state.Node) bool {
	if len(old.Sentinels) > 0 {
		return false
	}
	return slices.ContainsFunc(st.Members(), func(o *state.Node) bool {
		isContinued := func(replica *state.Node) bool { return sharesHistory(o, replica) }
		return repliedAsMaster(st, o) && slices.ContainsFunc(st.ReplicasOf(old), isContinued)
	})
}

func repliedAsMaster(st *state.State, n *state.Node) bool {
	s := n.Now()
	return !n.IsSentinel && s.Reply != nil && s.Ended == "" && s.Role == view.Master && !st.IsCluster
}

// rivalOf returns the master of which a master should be a replica: that one has continued its data, it has restarted
// and forgotten its master, or sentinels list it as a replica. It returns nil if there is none.
func rivalOf(st *state.State, n *state.Node) (keep *state.Node) {
	s := n.Now()
	if !repliedAsMaster(st, n) || !s.Reply.IsCollected {
		return nil
	}
	for _, o := range st.Replies() {
		isSuccessor := o.Info["master_replid2"] == s.Reply.Info["master_replid"] && address.IsID(o.Info["master_replid2"])
		if isSuccessor && o.IsCollected && o.Node != n {
			keep = o.Node
		}
	}
	for _, p := range st.Promotions {
		if p.Old == n && n.Part == state.OldMaster {
			keep = p.Node
		}
	}
	hasForgotten := len(n.Runs) > 1 && n.Runs[len(n.Runs)-2].LastRole == view.Replica &&
		s.Run.Demoted == nil && !s.Run.HasSynced && s.Run.Ready != nil && s.Run.Ready.Role == 'M'
	if hasForgotten {
		keep = n.States.At(n.Runs[len(n.Runs)-2].Index).Master
	}
	for _, w := range n.Sentinels {
		if w.Master != n && w.IsFrom(state.ReplySource) {
			keep = w.Master
		}
	}
	if keep != nil && st.IsNamedMaster(n) && !st.IsNamedMaster(keep) { // the other one is the rival
		return nil
	}
	if keep == nil || keep == n || keep.Role != view.Master || keep.Now().Reply == nil {
		return nil
	}
	continued := s.Reply.Info["master_replid2"]
	if address.IsID(continued) && keep.Reply().Info["master_replid"] == continued && keep.Reply().IsCollected {
		return nil // n has taken over, although some sentinel hasn't heard of that
	}
	return keep
}

// sharedAnnouncements finds nodes whose files or settings announce the same address.
func sharedAnnouncements(st *state.State) (all []match) {
	first := map[string]*state.Source{}
	quote := func(s *state.Source) state.Quote {
		d, _ := s.Node.Setting("replica-announce-ip", "slave-announce-ip", "cluster-announce-ip", "sentinel announce-ip")
		return d.Quote
	}
	for _, s := range st.Sources {
		if s.Announced == "" || quote(s).Line == 0 || s.Node.Now().IsForgotten {
			continue
		}
		if o := cmp.Or(first[s.Announced], s); o.Node != s.Node {
			all = append(all, saying(s.Announced).about(o.Node, s.Node).quoting(quote(o), quote(s)))
		} else {
			first[s.Announced] = s
		}
	}
	return all
}

// retiredNodes quotes the last line that is by or about each of them.
func retiredNodes(st *state.State) []match {
	last := map[*state.Node]state.Quote{}
	for _, s := range st.Sources {
		for _, d := range s.Settings {
			last[s.Node] = d.Quote
			if len(d.Args) > 2 {
				last[st.ByKey[address.Join(d.Args[1], d.Args[2])]] = d.Quote
			}
		}
	}
	for _, e := range st.Timeline {
		last[st.Subject(e)], last[e.Source.Node] = e.Quote, e.Quote
	}
	var m match
	for _, n := range st.Nodes {
		if n.IsRetired && last[n].Line > 0 {
			m.nodes, m.quotes = append(m.nodes, n), append(m.quotes, last[n])
		}
	}
	if len(m.nodes) == 0 {
		return nil
	}
	m.args = []any{sentence.List(m.nodes)}
	return []match{m}
}
