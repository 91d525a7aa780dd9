package evidence

import (
	"cmp"
	"slices"

	"redislab/lab/internal/runbook"
	"redislab/lab/view"
)

const (
	explainedByDeadMaster = "link-down client-masterdown client-refused client-closed client-timeout client-unreachable"
	explainedByRoles      = "link-down reconfig-loop client-readonly"
)

// roleRules are about nodes that are missing, and masters that are one too many.
var roleRules = []rule{{
	kind: "exited", tense: Now, effect: stopsWrites,
	test: inEach(func(st *state, n *Node) (match, bool) {
		if !st.isMissedMaster(n) || !n.neverStarted() {
			return match{}, false
		}
		q := n.lastLog().lastWarning.Quote
		return saying(n, q.Text).about(n).quoting(q, n.now().downBy), true
	}),
	words:  Text{"%s never finished starting. Its last warning: %s", "%s 没能完成启动。它的最后一条警告：%s"},
	advice: exitedAdvice, procedures: recoverMaster, explains: "master-down",
}, {
	kind: "master-down", tense: Now,
	test: inEach(func(st *state, n *Node) (match, bool) {
		m := saying(n).about(n).quoting(n.now().downBy)
		m.effect = stopsWrites
		if m.sparesWrites = n.now().role == "" && len(n.sources)+len(n.replicas)+len(n.Slots) == 0; m.sparesWrites { // only its address is known
			m.detail = textf("Its role is unknown. If it is a sentinel or a replica, writes may still work: collect from another node.",
				"它的角色未知。如果它是哨兵或从节点，写入可能仍然正常：请从另一个节点收集。")
		}
		return m, st.isMissedMaster(n) && n.now().ended == "" && !n.neverStarted()
	}),
	words:  Text{"%s doesn't answer, and nothing shows that another node took over.", "%s 没有应答，也没有迹象表明其他节点接替了它。"},
	advice: masterDownAdvice, procedures: recoverMaster, explains: explainedByDeadMaster,
}, {
	kind: "master-down", tense: Now,
	test: inEach(func(st *state, n *Node) (match, bool) {
		s := n.now()
		if !st.isMissedMaster(n) || s.ended == "" || s.run.end.isFatal { // other rules report a fatal error
			return match{}, false
		}
		m := saying(n, endedWords[s.ended]).about(n).at(s.run.end).quoting(s.run.end.Quote, s.downBy)
		m.effect = stopsWrites
		return m, true
	}),
	words:  Text{"%s has %s, and nothing shows that it came back or that another node took over.", "%s %s，没有迹象表明它已恢复或被其他节点接替。"},
	advice: masterDownAdvice, procedures: recoverMaster, explains: explainedByDeadMaster,
}, {
	kind: "no-master", tense: Now,
	test: inState(replicationCircle),
	words: Text{"There is no master: replication runs in a circle through %s. Writes get READONLY.",
		"没有主节点：%s 的复制关系形成了环，写入都会得到 READONLY。"},
	advice: advice{lesson: "operations/tree",
		text: Text{"Find out who sent REPLICAOF, or which file has a stale replicaof line. The logs name the client.",
			"请查明是谁发送了 REPLICAOF，或哪份配置里有过时的 replicaof 行。日志里有该客户端的信息。"}},
	procedures: []runbook.Procedure{runbook.BreakCircle}, explains: explainedByRoles,
}, {
	kind: "two-masters", tense: Now, effect: mayLoseData,
	test: inEach(func(st *state, n *Node) (match, bool) {
		keep := st.rivalOf(n)
		if keep == nil {
			return match{}, false
		}
		return saying(keep, n).about(keep, n).quoting(keep.now().reply.infoQuotes["role"], n.now().reply.infoQuotes["role"]), true
	}),
	words: Text{"%s and %s are both masters of the same data (split brain). Each accepts writes that the other lacks.",
		"%s 和 %s 同时是同一份数据的主节点（脑裂），各自接受的写入对方都没有。"},
	advice: advice{lesson: "sentinel/lost-writes",
		text: Text{"Check with `CLIENT LIST` which clients write to each master. A node's file must name its master, or a restart makes it a master again.",
			"请用 `CLIENT LIST` 查看哪些客户端在向哪个主节点写入。节点的配置必须写明它的主节点，否则重启后它又会成为主节点。"}},
	procedures: []runbook.Procedure{runbook.EndSplitBrain}, explains: explainedByRoles,
}, {
	kind: "old-replies", standing: question, tense: Now,
	test: inEach(func(st *state, n *Node) (match, bool) {
		if !st.repliedAsMaster(n) || n.part != partOld || st.rivalOf(n) != nil || st.isNamedMaster(n) {
			return match{}, false
		}
		return saying(n).quoting(n.now().reply.infoQuotes["role"]), true
	}),
	words: Text{"%s replied as a master, although it was replaced. Either the reply is older than the failover, or the node is still a master.",
		"%s 已被替换，却仍以主节点身份回复。可能是这份回复早于故障转移，也可能它现在仍是主节点。"},
	advice: oldRepliesAdvice,
}, {
	kind: "stray-master", standing: question, tense: Now, effect: mayLoseData,
	test: inState(func(st *state) []match { return st.strays(view.Master) }),
	words: Text{"By its log, %s still runs as a master, but no sentinel or replica lists it. If a client writes there, that is a split brain.",
		"按它的日志，%s 仍在作为主节点运行，但没有哨兵或从节点知道它。如果有客户端向它写入，就是脑裂。"},
	advice: advice{lesson: "sentinel/lost-writes", text: Text{"Check whether that server runs, and if so, collect from it too. Nothing will demote it by itself.",
		"请确认该服务器是否还在运行；如果是，也从它收集状态。没有谁会自动把它降为从节点。"}},
}, {
	kind: "stray-master", standing: question, tense: Now, effect: mayLoseData, unless: found("two-masters"),
	test: inState(undemotedMasters),
	words: Text{
		"%s was promoted while its master %s ran, and no log shows that master step down. That may be a split brain.",
		"%s 被提升时，它的主节点 %s 仍在运行，日志里也看不到该主节点降级。这可能是脑裂。"},
	advice: advice{lesson: "sentinel/lost-writes", text: Text{
		"Run `redislab collect` on both nodes, and explain both folders.",
		"请对两个节点分别运行 `redislab collect`，再一起分析这两个文件夹。"}},
}, {
	kind: "node-down", standing: question, tense: Now,
	test: inState(func(st *state) []match { return st.strays(view.Replica) }),
	words: Text{"By its log, %s is a replica and wasn't shut down, but no master lists it.",
		"按它的日志，%s 是从节点，也没有正常关闭，但没有主节点列出它。"},
	advice: advice{lesson: "operations/health", text: Text{
		"Check whether it should still run. If it is retired, leave its log out.",
		"请确认它是否仍应运行。如果它已退役，请不要提供它的日志。"}},
}, {
	kind: "node-down", tense: Now, unless: found("failed-node"),
	test:   inState(func(st *state) []match { return st.downNodes(true) }),
	words:  Text{"Down, but still listed as a member: %s.", "已下线，但仍被列为成员：%s。"},
	advice: nodeDownAdvice, explains: "no-replica unprotected-master min-replicas too-few-replicas replica-lag",
}, {
	kind: "node-down", standing: question, tense: Now, unless: found("failed-node"),
	test: inState(func(st *state) []match { return st.downNodes(false) }),
	words: Text{"These nodes are reported down, and the evidence doesn't show them back: %s.",
		"这些节点被报告为下线，材料里看不到它们恢复：%s。"},
	advice: nodeDownAdvice,
}, {
	kind: "shared-announce", tense: Now,
	test: inState(sharedAnnouncements),
	words: Text{"Several nodes announce the address %s, so others take them for one node.",
		"多个节点通告了同一个地址 %s，其他节点会把它们当成一个。"},
	advice: advice{lesson: "sentinel/wrong-address",
		text: Text{"Compare the announce-ip and announce-port settings of those nodes: each needs an address of its own.",
			"请比较这些节点的 announce-ip 和 announce-port 设置：每个节点都需要自己的地址。"}},
	explains: explainedByCopy,
}, {
	kind: "retired", tense: Note,
	test:  inState(retiredNodes),
	words: Text{"No current reply lists these nodes, so they count as retired: %s.", "当前的回复里都没有这些节点，因此视为已退役：%s。"},
	advice: advice{text: Text{"If one of them should still be a member, check that it runs, and collect from it.",
		"如果其中有节点仍应是成员，请确认它在运行，并从它收集状态。"}},
}}

// The advice that stands in several entries, or is too long for one.
var (
	masterDownAdvice = advice{lesson: "operations/empty-master",
		text: Text{"Find out why it ended, from the end of its log and from `dmesg`. " +
			"A master that restarts without an append-only file can empty its replicas.",
			"请从日志末尾和 `dmesg` 查明它为什么退出。没有 AOF 的主节点重启后可能清空它的从节点。"}}
	oldRepliesAdvice = advice{lesson: "sentinel/failover",
		text: Text{"To see the present state, run `redislab collect` again.", "要查看现在的状态，请重新运行 `redislab collect`。"}}
	nodeDownAdvice = advice{lesson: "operations/health",
		text: Text{"Check whether those nodes run and answer at their addresses, and collect their logs.",
			"请确认这些节点是否在运行、能否在各自的地址应答，并收集它们的日志。"}}
)

// strays finds the servers with a role whose logs show no end, and that no reply lists.
func (st *state) strays(role view.Role) (all []match) {
	for _, n := range st.Nodes {
		s := n.now()
		if s.isStray && s.run != nil && (role == view.Master) == n.mayRunAsMaster() {
			all = append(all, saying(n).about(n).quoting(s.run.start.quote(), s.run.last.Quote))
		}
	}
	return all
}

// undemotedMasters finds a promotion by hand after which the old master's log goes on as a master's.
func undemotedMasters(st *state) (all []match) {
	for _, p := range st.promotions {
		if p.old == nil || st.isCluster || st.present != nil || len(p.old.groups) > 0 || p.node.Role != view.Master {
			continue
		}
		if p.old.mayRunAsMaster() && !p.old.lastLog().last.Before(p.at.At) && p.old.now().run != nil {
			all = append(all, saying(p.node, p.old).about(p.node, p.old).quoting(p.at.Quote, p.old.now().run.last.Quote))
		}
	}
	return all
}

// isMissedMaster reports whether a node is down that nothing shows to be a replica, or replaced. A failover's rules judge its old master.
func (st *state) isMissedMaster(n *Node) bool {
	s := n.now()
	switch {
	case n.isSentinel, !s.isGone(), s.role == view.Replica, n.part == partOld, st.hasFailover(n.Name, false):
		return false
	case st.observed(n).IsReplaced, st.observed(n).PID != 0: // a process that runs needs no start
		return false
	case st.isCluster: // the rules for elections judge a master that others have flagged
		return (s.ended != "" || slices.Contains(st.unanswered, s.downBy) && len(n.Slots) > 0) && (len(n.Slots) > 0 || len(st.snapshots) == 0)
	case s.role == view.Master || len(n.replicas) > 0:
		return true
	}
	// Its role is unknown. Writes don't depend on it if a master answers.
	return !slices.ContainsFunc(st.Nodes, st.repliedAsMaster)
}

// neverStarted reports whether the node's log ends with a warning during its start.
func (n *Node) neverStarted() bool {
	s := n.now()
	return s.run != nil && s.run.start != nil && s.run.ready == nil && s.ended == "" && n.lastLog().lastWarning != nil
}

// downNodes finds the servers that are down, and that writes don't depend on. A log alone may just end before a node is back, and after
// a failover it needn't mention the old master again.
func (st *state) downNodes(areCollected bool) []match {
	var m match
	for _, n := range st.members() {
		s := n.now()
		isCollected := s.isDownInReplies && st.isCollected()
		switch {
		case n.isSentinel, s.down == "", isCollected != areCollected, st.hasFailover(n.Name, false), st.isMissedMaster(n):
		case !isCollected && n.part == partOld && s.role != view.Replica, st.observed(n).PID != 0:
		default:
			m.nodes, m.quotes = append(m.nodes, n), append(m.quotes, s.downBy)
		}
	}
	if len(m.nodes) == 0 {
		return nil
	}
	m.args = []any{listOf(m.nodes)}
	return []match{m}
}

// replicationCircle finds replicas that replicate each other, or a replica of itself.
func replicationCircle(st *state) []match {
	for _, n := range st.members() {
		m := match{effect: stopsWrites}
		for o := n; len(m.nodes) < 10 && o.now().reply != nil && o.now().ended == "" && o.Role == view.Replica; {
			m.nodes, m.quotes = append(m.nodes, o), append(m.quotes, o.reply().quotes("role master_host master_port")...)
			if o = o.now().master; o == n || n.followsItself {
				m.args = []any{listOf(m.nodes)}
				return []match{m}
			}
		}
	}
	return nil
}

func (st *state) repliedAsMaster(n *Node) bool {
	s := n.now()
	return !n.isSentinel && s.reply != nil && s.ended == "" && s.role == view.Master && !st.isCluster
}

// isNamedMaster reports whether a sentinel has told collect that the node is the master.
func (st *state) isNamedMaster(n *Node) bool {
	return slices.ContainsFunc(n.sentinels, func(w *watch) bool { return w.master == n && w.isFrom(replySource) && w.addrSource.isCollected })
}

// rivalOf returns the master of which a master should be a replica: that one has continued its data, it has restarted
// and forgotten its master, or sentinels list it as a replica. It returns nil if there is none.
func (st *state) rivalOf(n *Node) (keep *Node) {
	s := n.now()
	if !st.repliedAsMaster(n) || !s.reply.isCollected {
		return nil
	}
	for _, o := range st.replies() {
		isSuccessor := o.info["master_replid2"] == s.reply.info["master_replid"] && isID(o.info["master_replid2"])
		if isSuccessor && o.isCollected && o.node != n {
			keep = o.node
		}
	}
	for _, p := range st.promotions {
		if p.old == n && n.part == partOld {
			keep = p.node
		}
	}
	hasForgotten := len(n.runs) > 1 && n.runs[len(n.runs)-2].lastRole == view.Replica &&
		s.run.demoted == nil && !s.run.hasSynced && s.run.ready != nil && s.run.ready.role == 'M'
	if hasForgotten {
		keep = n.states.at(n.runs[len(n.runs)-2].index).master
	}
	for _, w := range n.sentinels {
		if w.master != n && w.isFrom(replySource) {
			keep = w.master
		}
	}
	if keep != nil && st.isNamedMaster(n) && !st.isNamedMaster(keep) { // the other one is the rival
		return nil
	}
	if keep == nil || keep.Role != view.Master || keep.now().reply == nil {
		return nil
	}
	return keep
}

// sharedAnnouncements finds nodes whose files or settings announce the same address.
func sharedAnnouncements(st *state) (all []match) {
	first := map[string]*source{}
	quote := func(s *source) Quote {
		d, _ := s.node.setting("replica-announce-ip", "slave-announce-ip", "cluster-announce-ip", "sentinel announce-ip")
		return d.Quote
	}
	for _, s := range st.sources {
		if s.announced == "" || quote(s).Line == 0 || s.node.now().isForgotten {
			continue
		}
		if o := cmp.Or(first[s.announced], s); o.node != s.node {
			all = append(all, saying(s.announced).about(o.node, s.node).quoting(quote(o), quote(s)))
		} else {
			first[s.announced] = s
		}
	}
	return all
}

// retiredNodes quotes the last line that is by or about each of them.
func retiredNodes(st *state) []match {
	last := map[*Node]Quote{}
	for _, s := range st.sources {
		for _, d := range s.settings {
			last[s.node] = d.Quote
			if len(d.Args) > 2 {
				last[st.byKey[joinAddr(d.Args[1], d.Args[2])]] = d.Quote
			}
		}
	}
	for _, e := range st.Timeline {
		last[st.subject(e)], last[e.source.node] = e.Quote, e.Quote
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
	m.args = []any{listOf(m.nodes)}
	return []match{m}
}
