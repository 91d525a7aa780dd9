package rules

import (
	"cmp"

	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// inObservation is a test that looks at what is known about one watched node. Its match is about that node.
type inObservation func(*state.State, *state.Node, state.Observation) (match, bool)

func (f inObservation) matches(st *state.State, _ *rule) (all []match) {
	for _, o := range st.Observations {
		n := st.ByKey[o.Addr]
		if m, ok := f(st, n, o); ok {
			m.addr = o.Addr
			all = append(all, m.about(n))
		}
	}
	return all
}

var explainedByStall = []kinds.Kind{kinds.Unknown, kinds.LinkDown, kinds.FailedNode, kinds.ClusterDown, kinds.NoReplica,
	kinds.UnprotectedMaster, kinds.DeadSentinels}

// observedRules need an Observation, so only a watcher gets their findings.
var observedRules = []rule{{
	kind: kinds.Suspended, tense: Now,
	test: inObservation(func(_ *state.State, _ *state.Node, o state.Observation) (match, bool) {
		name := cmp.Or(o.Name, o.Addr)
		m := saying(name)
		m.advice = &advice{lesson: "sentinel/s-down",
			text: say.Textf("`kill -CONT %d` lets it continue.", "`kill -CONT %d` 可以让它继续运行。", o.PID)}
		if o.Container != "" {
			m.lead, m.lacksWords = say.Textf("%s is paused. It keeps its port, and answers nobody.",
				"%s 已被暂停。它仍占着端口，但不响应任何请求。", name), true
			m.advice.text = say.Textf("`docker unpause %s` lets it continue.", "`docker unpause %s` 可以让它继续运行。", o.Container)
		}
		return m, o.IsSuspended
	}),
	words: say.Text{
		En: "%s is suspended, as by Ctrl-Z or `kill -STOP`. It keeps its port, and answers nobody.",
		Zh: "%s 已被挂起（例如按了 Ctrl-Z 或执行了 `kill -STOP`）。它仍占着端口，但不响应任何请求。",
	},
	advice: stalledAdvice, explains: explainedByStall,
}, {
	kind: kinds.Stalled, tense: Now,
	test: inObservation(func(_ *state.State, _ *state.Node, o state.Observation) (match, bool) {
		return saying(cmp.Or(o.Name, o.Addr)), (o.PID != 0 || o.Container != "") && o.IsSilent && !o.IsSuspended
	}),
	words: say.Text{
		En: "%s runs and keeps its port, but doesn't answer. A slow disk, or a command such as `DEBUG SLEEP`, " +
			"may be blocking it.",
		Zh: "%s 仍在运行并占着端口，但没有响应。可能是磁盘太慢，或 `DEBUG SLEEP` 之类的命令阻塞了它。",
	},
	advice: stalledAdvice, explains: explainedByStall,
}, {
	kind: kinds.NewIdentity, tense: Now,
	test: inObservation(func(_ *state.State, n *state.Node, o state.Observation) (match, bool) {
		if o.FormerDir == "" || n == nil || !isLoneMember(n) {
			return match{}, false
		}
		m := saying(o.Addr)
		m.advice = &advice{risk: runbook.ResetsNode, lesson: "cluster/nodes-file",
			text: say.Textf("Stop it, and start it in %s.", "请停止它，再到 %s 里启动。", o.FormerDir)}
		return m, cmp.Or(n.Reply().Value("dir"), o.FormerDir) != o.FormerDir
	}),
	words: say.Text{
		En: "%s was a member of a cluster, and has restarted in another folder, without its nodes.conf.",
		Zh: "%s 原是集群成员，这次却在另一个文件夹里启动，没有找到它的 nodes.conf。",
	},
	advice: freshFilesAdvice,
}, {
	kind: kinds.ForgotMaster, tense: Latent,
	test: inObservation(func(st *state.State, n *state.Node, o state.Observation) (match, bool) {
		return saying(o.Addr, o.FormerMaster), o.FormerMaster != "" && isLoneMaster(st, n)
	}),
	words: say.Text{
		En: "%s was a replica of %s, and has restarted as a master of its own.",
		Zh: "%s 原是 %s 的从节点，重启后成了独立的主节点。",
	},
	advice: advice{risk: runbook.ResetsNode, lesson: "replication/restarts", text: say.Text{
		En: "The command REPLICAOF lasts only until a restart. To stay a replica, it needs a `replicaof` line in its file.",
		Zh: "REPLICAOF 命令在重启后就会失效。要一直做从节点，它的配置里必须有 `replicaof` 行。",
	}},
	explains: []kinds.Kind{kinds.TwoMasters},
}, {
	kind: kinds.UnreadEdit, tense: Latent,
	test: inObservation(func(st *state.State, n *state.Node, o state.Observation) (match, bool) {
		if !st.IsPractice || !st.HasUnreadEdit(o) {
			return match{}, false
		}
		writesItsFile := n.IsSentinel || n.Reply().Calls("calls", "config|rewrite") > 0
		return saying(o.EditedFile, o.Addr), !writesItsFile
	}),
	words: say.Text{
		En: "%s has changed since %s started. A node reads its file only when it starts.",
		Zh: "%s 在 %s 启动之后改动过。节点只在启动时读取配置文件。",
	},
	advice: advice{risk: runbook.ResetsNode, lesson: "replication/start-all",
		text: say.Text{En: "Restart that node, with the same file.", Zh: "请用同一个文件重启该节点。"}},
}, {
	kind: kinds.NeedsPassword, standing: question, tense: Now,
	test:  inState(lockedNodes),
	words: say.Text{En: "A password is needed to look at %s.", Zh: "查看 %s 需要密码。"},
	advice: advice{text: say.Text{
		En: "Press p to type it, or start watch with REDISCLI_AUTH set.",
		Zh: "请按 p 输入，或在启动 watch 前设置 REDISCLI_AUTH。",
	}},
}}

var stalledAdvice = advice{lesson: "sentinel/s-down", text: say.Text{
	En: "Wait until the command ends. `SLOWLOG GET` then shows what it was.",
	Zh: "请等待命令结束，之后可以用 `SLOWLOG GET` 查看是哪条命令。",
}}

// isLoneMaster reports whether a node, which may be nil, has replied as a master that nothing ties to another node.
func isLoneMaster(st *state.State, n *state.Node) bool {
	return n != nil && repliedAsMaster(st, n) && len(n.Replicas)+len(n.Sentinels) == 0
}

// hasBeenPromoted reports whether a master has got REPLICAOF since it started.
func hasBeenPromoted(s state.Reply) bool { return s.Calls("calls", "replicaof slaveof") > 0 }

func lockedNodes(st *state.State) []match {
	var addrs []string
	for _, o := range st.Observations {
		if o.NeedsLogin {
			addrs = append(addrs, o.Addr)
		}
	}
	if len(addrs) == 0 {
		return nil
	}
	return []match{saying(sentence.List(addrs))}
}
