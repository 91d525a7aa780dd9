package rules

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// refusalRules say which node refuses which command of another node, and why.
var refusalRules = []rule{{
	kind: kinds.Promotion, tense: Now,
	test: inEach(refusedPromotion),
	words: say.Text{
		En: "%s refused a sentinel's transaction that would have made it the master: %s.",
		Zh: "%s 拒绝了哨兵用来把它提升为主节点的事务：%s。",
	},
	advice: promotionAdvice,
	explains: with(explainedByBlocker, kinds.Promotion, kinds.MissingPermission, kinds.ClientExecAbort,
		kinds.ClientNoPerm),
}, {
	kind: kinds.MissingPermission, tense: Now,
	test:   inState(deniedCommands),
	words:  say.Text{En: "An ACL on %s refused %s.", Zh: "%s 上的 ACL 拒绝了%s。"},
	advice: permissionAdvice,
	explains: with(explainedBySetup, kinds.ClientNoPerm, kinds.SentinelAuth, kinds.Flapping, kinds.OpenSlot,
		kinds.TwoMasters),
}, {
	kind: kinds.MissingPermission, tense: Now,
	test: inState(refusedInfo),
	words: say.Text{
		En: "An ACL on %s refuses INFO, so neither tools nor sentinels with that user learn its role.",
		Zh: "%s 上的 ACL 拒绝了 INFO，使用该用户的工具和哨兵都无法得知它的角色。",
	},
	advice: permissionAdvice,
}, {
	kind: kinds.UsersDiffer, tense: Now,
	test: inEach(lacksUser),
	words: say.Text{
		En: "%s has refused a login as a user that it doesn't have.",
		Zh: "有连接用 %s 上不存在的用户登录，被拒绝了。",
	},
	advice: advice{lesson: "replication/passwords", text: say.Text{
		En: "Create the user on every node, and keep it with `ACL SAVE` or `CONFIG REWRITE`.",
		Zh: "请在每个节点上创建该用户，并用 `ACL SAVE` 或 `CONFIG REWRITE` 保存。",
	}},
	explains: []kinds.Kind{kinds.ReplicaAuth, kinds.SentinelAuth, kinds.ClientWrongPass, kinds.LinkDown},
}, {
	kind: kinds.SentinelAuth, tense: Now, unless: found(kinds.MissingPermission),
	test: inWatch(lockedPeers),
	words: say.Text{
		En: "%s can't log in at %s, and gets no vote there: its password for other sentinels is wrong or missing.",
		Zh: "%s 无法登录 %s，因此得不到那里的选票：它用于其他哨兵的密码不对或没有设置。",
	},
	advice: advice{lesson: "replication/passwords", text: say.Text{
		En: "Give all sentinels the same `requirepass`, or the same user and `sentinel sentinel-pass`.",
		Zh: "请让所有哨兵使用相同的 `requirepass`，或相同的用户和 `sentinel sentinel-pass`。",
	}},
	explains: []kinds.Kind{kinds.NotAgreed, kinds.NoMajority, kinds.DeadSentinels, kinds.Unknown, kinds.SentinelAuth},
}}

// commandName turns "config|rewrite" into "CONFIG REWRITE".
func commandName(command string) string {
	return strings.ToUpper(strings.Replace(command, "|", " ", 1))
}

// refusedPromotion finds a replica that has discarded a transaction, while sentinels want its master replaced. A
// refused MULTI is harmless, since the other commands then run one by one.
func refusedPromotion(st *state.State, n *state.Node) (match, bool) {
	s, master := n.Reply(), n.Now().Master
	if s.Source == nil || !s.IsCollected || master == nil || s.ErrorCount("EXECABORT") == 0 {
		return match{}, false
	}
	if len(master.Sentinels) == 0 || !master.Now().IsGone() && !isChosen(st, n) {
		return match{}, false
	}
	m := match{}.about(master, n).quoting(s.ErrorQuote("EXECABORT"))
	because := func(reason say.Text, q state.Quote) (match, bool) {
		m.args = []any{n, reason}
		return m.quoting(q), true
	}
	for command := range strings.FieldsSeq("slaveof replicaof config|rewrite client|kill exec") {
		isDenied := func(d state.Denial) bool { return d.Command == command }
		isOfACL := s.ErrorCount("NOPERM") > 0 || slices.ContainsFunc(s.Denials, isDenied)
		if s.Calls("rejected_calls", command) > 0 && isOfACL {
			return because(say.Textf("its ACL forbids %s", "它的 ACL 禁止 %s", commandName(command)),
				s.InfoQuotes["cmdstat_"+command])
		}
	}
	renamed := lists.First(n.Settings, func(d state.Setting) bool { return d.Renamed != "" && d.Renamed != "MULTI" })
	switch {
	case renamed.Renamed != "", s.NoConfig.Line > 0:
		return because(say.Textf("%s is renamed or disabled there", "该节点上的 %s 已被重命名或禁用", cmp.Or(renamed.Renamed, "CONFIG")),
			cmp.Or(renamed.Quote, s.NoConfig))
	case s.ErrorCount("ERR") > 0 && s.ErrorCount("READONLY") == 0:
		return because(say.Textf("SLAVEOF or CLIENT is probably renamed there", "该节点上的 SLAVEOF 或 CLIENT 很可能已被重命名"),
			s.ErrorQuote("ERR"))
	}
	return match{}, false
}

// isChosen reports whether a sentinel's reply says that it is promoting a replica.
func isChosen(st *state.State, n *state.Node) bool {
	return slices.ContainsFunc(st.Sources, func(s *state.Source) bool {
		return slices.ContainsFunc(s.Instances, func(in state.Instance) bool {
			return in.HasFlag("promoted") && st.ByKey[in.Addr()] == n
		})
	})
}

// deniedCommands returns a match for each thing that ACLs have just refused other nodes. A replica's own log tells of
// its handshake.
func deniedCommands(st *state.State) (all []match) {
	for _, n := range st.Members() {
		for _, d := range denialsOf(n) {
			what, period := describeDenial(d)
			if what.En == "" || d.Age > period+3*time.Second {
				continue
			}
			i := slices.IndexFunc(all, func(m match) bool { return m.args[1] == what })
			if i < 0 {
				i, all = len(all), append(all, match{isOfCluster: true})
			}
			if m := all[i]; !slices.Contains(m.nodes, n) {
				m = m.about(append(m.nodes, n)...).quoting(d.Quote)
				m.args = []any{sentence.List(m.nodes), what}
				all[i] = m
			}
		}
	}
	return all
}

func lacksUser(st *state.State, n *state.Node) (match, bool) {
	const recently = 30 * time.Second
	d := lists.First(denialsOf(n), func(d state.Denial) bool { return d.IsUserUnknown && d.Age < recently })
	m := saying(n).about(n).quoting(d.Quote)
	if len(st.Members()) > 1 {
		m.detail = say.Textf("ACL users aren't replicated, so each node needs its own.", "ACL 用户不会被复制，每个节点都要单独创建。")
	}
	return m, d.IsUserUnknown
}

// refusedInfo is only for practice. In production, collect's user is seldom the one that the nodes use.
func refusedInfo(st *state.State) (all []match) {
	for _, u := range st.Unanswered {
		if st.IsPractice && strings.HasPrefix(u.Reason, "NOPERM") && strings.Contains(u.Reason, "'info'") {
			all = append(all, saying(u.Addr).about(st.ByKey[u.Addr]).quoting(u.Quote))
		}
	}
	return all
}

func denialsOf(n *state.Node) (all []state.Denial) {
	for _, s := range n.Sources {
		if s.IsCollected {
			all = append(all, s.Denials...)
		}
	}
	return all
}

// describeDenial says what another node was refused, and how soon it would try again. It returns no text for an
// application's command, or a harmless one.
func describeDenial(d state.Denial) (what say.Text, period time.Duration) {
	const often, seldom = 2 * time.Second, 15 * time.Second
	switch {
	case d.Reason == state.DeniedChannel:
		return say.Textf("a sentinel the channel %s, where sentinels find each other",
			"哨兵访问频道 %s，而哨兵要靠它发现彼此", state.HelloChannel), often
	case d.Command == "restore-asking":
		return say.Textf("RESTORE-ASKING, which MIGRATE needs to move keys there", " RESTORE-ASKING，而 MIGRATE 要靠它迁入键"), seldom
	case !d.IsSentinel:
		return say.Text{}, 0
	}
	switch d.Command {
	case "sentinel|is-master-down-by-addr":
		return say.Textf("SENTINEL is-master-down-by-addr, so sentinels can't agree on a failover",
			" SENTINEL is-master-down-by-addr，哨兵因此无法就故障转移达成一致"), often
	case "ping":
		return say.Textf("a sentinel's PING, and a node that refuses PING counts as down",
			"哨兵的 PING，而拒绝 PING 的节点会被视为下线"), often
	case "info":
		return say.Textf("a sentinel's INFO, which tells it of roles and replicas", "哨兵的 INFO，而哨兵要靠它了解角色和从节点"), seldom
	case "publish", "subscribe":
		return say.Textf("a sentinel's %s, which sentinels need to find each other", "哨兵的 %s，而哨兵要靠它发现彼此",
			commandName(d.Command)), seldom
	case "slaveof", "replicaof", "config|rewrite", "client|kill", "exec":
		return say.Textf("a sentinel's %s, which it needs to change a node's role", "哨兵的 %s，而哨兵要靠它改变节点的角色",
			commandName(d.Command)), seldom
	}
	return say.Text{}, 0
}

// lockedPeers finds sentinels that a connected sentinel considers down, because they answer it with errors. It sends
// little more than PING, so the error is NOAUTH unless ACL LOG has another reason.
func lockedPeers(st *state.State, w *state.Watch) (match, bool) {
	var m match
	for _, id := range slices.Sorted(maps.Keys(w.Peers)) {
		p := w.Peers[id]
		n := cmp.Or(st.ByKey[id], st.ByKey[p.Addr])
		if n == nil || !p.SDown || p.Disconnected || !w.IsCollected() {
			continue
		}
		s := cmp.Or(n.Now().Reply, new(state.Source))
		if refused, _ := s.Growth(state.Counter("total_error_replies")); refused > 0 || st.Observed(n).NeedsLogin {
			m = m.about(append(m.nodes, n)...).quoting(p.Quote, s.InfoQuotes["total_error_replies"])
		}
	}
	m.args = []any{w.Sentinel, sentence.List(m.nodes)}
	return m.about(append([]*state.Node{w.Sentinel}, m.nodes...)...), len(m.nodes) > 0
}

// nameLoginFault says what the master has replied, if the last reply to each replica has the same reason.
func nameLoginFault(_ *state.State, m *match, entries []*state.Entry) {
	last := map[*state.Node]*state.Entry{}
	for _, e := range entries {
		if before := last[e.Source.Node]; before == nil || !e.Last.Before(before.Last) {
			last[e.Source.Node] = e
		}
	}
	for _, e := range last {
		if e.LoginFault != m.entry.LoginFault {
			return
		}
	}
	m.loginFault = m.entry.LoginFault
	names := sentence.List(m.nodes)
	text := describeLoginFault(append([]*state.Entry{m.entry}, entries...),
		say.Textf("The master refused the login of %s", "%s 向主节点认证失败", names))
	if m.entry.LoginFault == state.MissingPermission {
		text = say.Textf("%s can't sync. %s", "%s 无法同步。%s", names, text)
	}
	m.lead, m.lacksWords = text, text.En != ""
}

// describeLoginFault words the first refusal among a replica's errors. refusal begins the sentence about a
// password. It returns no text if the reply has no reason.
func describeLoginFault(errors []*state.Entry, refusal say.Text) say.Text {
	first := lists.First(errors, func(e *state.Entry) bool { return e.SyncFault == state.LoginRefused })
	if first == nil {
		return say.Text{}
	}
	var reason say.Text
	switch first.LoginFault {
	case state.WrongPassword:
		reason = say.Textf("masterauth or masteruser is wrong", "masterauth 或 masteruser 不对")
	case state.MissingPassword:
		reason = say.Textf("it requires a password, and masterauth isn't set", "主节点要求密码，而 masterauth 没有设置")
	case state.NeedlessPassword:
		reason = say.Textf("it has no password, but masterauth is set", "主节点没有密码，masterauth 却设置了")
	case state.MissingPermission:
		command := say.Textf("a command that replication needs", "复制所需的命令")
		for _, name := range []string{"SYNC", "REPLCONF", "PING", "PSYNC"} { // the last one says most
			if slices.ContainsFunc(errors, func(e *state.Entry) bool { return e.Command == name }) {
				command = say.Textf("%s", " %s", name)
			}
		}
		return say.Textf("The master answers NOPERM: its ACL doesn't let the replica's user run %s.",
			"主节点回复 NOPERM：它的 ACL 不允许从节点所用的用户执行%s。", command)
	default:
		return say.Text{}
	}
	return say.Textf("%s: %s.", "%s：%s。", refusal, reason)
}
