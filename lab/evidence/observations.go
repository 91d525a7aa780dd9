package evidence

import (
	"cmp"
	"slices"

	"redislab/lab/view"
)

// Observation is what somebody who watches a node over time knows, and no single reply shows. What is unknown is zero.
type Observation struct {
	Addr string

	Role         view.Role // by its last reply
	IsSilent     bool      // it owes a reply
	NeedsLogin   bool
	PID          int    // of its process on this machine, while that exists
	IsSuspended  bool   // that process
	IsReplaced   bool   // it was a master, and a replica that took over answers
	WasEmpty     bool   // when it became a replica
	FormerMaster string // of the process before the present one
	FormerDir    string // of its last process that was a member of a cluster

	File     *ConfigFile // that its process was started with
	FileName string      // what sentences call that file
	IsEdited bool        // that file, since the process has read it
}

// observed returns the zero value for a node that nobody watches.
func (st *state) observed(n *Node) Observation {
	for _, o := range st.observations {
		if st.byKey[o.Addr] == n {
			return o
		}
	}
	return Observation{}
}

// readObservedRoles gives the nodes their last known roles, once none is left to tell them.
func (r *reducer) readObservedRoles() {
	for _, o := range r.observations {
		s := r.edit(r.byKey[o.Addr])
		if !r.isCollected() && s.hasNoRole() && o.Role != view.SentinelRole {
			s.leave(o.Role)
		}
	}
}

// inObservation is a test that looks at what is known about one watched node. Its match is about that node.
type inObservation func(*state, *Node, Observation) (match, bool)

func (f inObservation) matches(st *state, _ *rule) (all []match) {
	for _, o := range st.observations {
		n := st.byKey[o.Addr]
		if m, ok := f(st, n, o); ok {
			m.addr = o.Addr
			all = append(all, m.about(n))
		}
	}
	return all
}

const explainedByStall = "unknown link-down failed-node cluster-down no-replica unprotected-master dead-sentinels"

// observedRules need an Observation, so only a watcher gets their findings.
var observedRules = []rule{{
	kind: Suspended, tense: Now,
	test: inObservation(func(_ *state, _ *Node, o Observation) (match, bool) {
		m := saying(o.Addr)
		m.advice = &advice{lesson: "sentinel/s-down",
			text: textf("`kill -CONT %d` lets it continue.", "`kill -CONT %d` 可以让它继续运行。", o.PID)}
		return m, o.IsSuspended
	}),
	words: Text{"%s is suspended, as by Ctrl-Z or `kill -STOP`. It keeps its port, and answers nobody.",
		"%s 已被挂起（例如按了 Ctrl-Z 或执行了 `kill -STOP`）。它仍占着端口，但不应答任何人。"},
	advice: stalledAdvice, explains: explainedByStall,
}, {
	kind: "stalled", tense: Now,
	test: inObservation(func(_ *state, _ *Node, o Observation) (match, bool) {
		return saying(o.Addr), o.PID != 0 && o.IsSilent && !o.IsSuspended
	}),
	words: Text{"%s runs and keeps its port, but doesn't answer. A command such as `DEBUG SLEEP` may be blocking it.",
		"%s 仍在运行并占着端口，但没有应答。可能是 `DEBUG SLEEP` 之类的命令阻塞了它。"},
	advice: stalledAdvice, explains: explainedByStall,
}, {
	kind: "new-identity", tense: Now,
	test: inObservation(func(_ *state, n *Node, o Observation) (match, bool) {
		if o.FormerDir == "" || n == nil || !n.isLoneMember() {
			return match{}, false
		}
		m := saying(o.Addr)
		m.advice = &advice{lesson: "cluster/nodes-file",
			text: textf("Stop it, and start it in %s.", "请停止它，再到 %s 里启动。", stripControls(o.FormerDir))}
		return m, cmp.Or(n.reply().value("dir"), o.FormerDir) != o.FormerDir
	}),
	words: Text{"%s was a member of a cluster, and has restarted in another folder, without its nodes.conf.",
		"%s 原是集群成员，这次却在另一个文件夹里启动，没有找到它的 nodes.conf。"},
	advice: freshFilesAdvice,
}, {
	kind: "forgot-master", tense: Latent,
	test: inObservation(func(st *state, n *Node, o Observation) (match, bool) {
		return saying(o.Addr, o.FormerMaster), o.FormerMaster != "" && st.isLoneMaster(n)
	}),
	words: Text{"%s was a replica of %s, and has restarted as a master of its own.", "%s 原是 %s 的从节点，重启后成了独立的主节点。"},
	advice: advice{lesson: "replication/restarts", text: Text{
		"The command REPLICAOF lasts only until a restart. To stay a replica, it needs a `replicaof` line in its file.",
		"REPLICAOF 命令在重启后就会失效。要一直做从节点，它的配置里必须有 `replicaof` 行。"}},
}, {
	kind: "commented-master", tense: Latent, unless: found("forgot-master"),
	test: inObservation(func(st *state, n *Node, o Observation) (match, bool) {
		if o.File == nil || !st.isLoneMaster(n) || n.reply().hasBeenPromoted() {
			return match{}, false
		}
		f, ok := o.File.CheckMaster(o.FileName)
		return saying(f.Text), ok
	}),
	words: Text{"%s", "%s"}, advice: commentedMasterAdvice,
}, {
	kind: "no-password", tense: Latent,
	test: inObservation(func(st *state, n *Node, o Observation) (match, bool) {
		if o.File == nil || n == nil || n.Role != view.Master || len(n.replicas) == 0 {
			return match{}, false
		}
		f, ok := o.File.CheckReturn(o.FileName)
		return saying(f.Text), ok && (st.isCluster || len(n.sentinels) > 0)
	}),
	words: Text{"%s", "%s"}, advice: masterauthAdvice,
}, {
	kind: NeedsPassword, standing: question, tense: Now,
	test:  inState(lockedNodes),
	words: Text{"A password is needed to look at %s.", "查看 %s 需要密码。"},
	advice: advice{text: Text{"Press p to type it, or start watch with REDISCLI_AUTH set.",
		"请按 p 输入，或在启动 watch 前设置 REDISCLI_AUTH。"}},
}}

// The kinds of findings that a watcher needn't wait to confirm.
const (
	NeedsPassword = "needs-password" // nodes have refused its login
	Suspended     = "suspended"      // the system has stopped a node's process
)

var stalledAdvice = advice{lesson: "sentinel/s-down", text: Text{
	"Wait until the command ends. `SLOWLOG GET` then shows what it was.", "请等待命令结束，之后可以用 `SLOWLOG GET` 查看是哪条命令。"}}

// isLoneMaster reports whether a node, which may be nil, has replied as a master that nothing ties to another node.
func (st *state) isLoneMaster(n *Node) bool {
	return n != nil && st.repliedAsMaster(n) && len(n.replicas)+len(n.sentinels) == 0
}

// hasBeenPromoted reports whether a master has got REPLICAOF since it started.
func (s serverReply) hasBeenPromoted() bool { return s.calls("calls", "replicaof slaveof") > 0 }

func lockedNodes(st *state) []match {
	var addrs []string
	for _, o := range st.observations {
		if o.NeedsLogin {
			addrs = append(addrs, o.Addr)
		}
	}
	if len(addrs) == 0 {
		return nil
	}
	return []match{saying(listOf(addrs))}
}

// noteEdits adds to the cure of the worst finding that a node has yet to read its corrected file.
func (st *state) noteEdits(findings []Finding) {
	i := slices.IndexFunc(st.observations, func(o Observation) bool { return o.IsEdited })
	if i < 0 || len(findings) == 0 || findings[0].Tense != Now {
		return
	}
	o := st.observations[i]
	edited := textf("%s has changed since %s started, so restart that node.", "%s 在 %s 启动之后有改动，请重启该节点。",
		stripControls(o.FileName), o.Addr)
	findings[0].Fix = joinSentences(edited, findings[0].Fix)
}
