package rules

import (
	"cmp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// loginRules are about the logins that nodes need at each other after a restart or a failover. An open connection hides
// a wrong one.
var loginRules = []rule{{
	kind: kinds.WrongPassword, tense: Latent,
	test: inWatch(wrongSentinelLogin),
	words: say.Text{
		En: "By their files, %s can't log in at %s: its `sentinel auth-pass` or auth-user doesn't fit that server.",
		Zh: "按配置文件，%s 无法登录 %s：它的 `sentinel auth-pass` 或 auth-user 与该服务器不符。",
	},
	advice: samePasswordAdvice,
}, {
	kind: kinds.WrongPassword, tense: Latent,
	test: inState(wrongReplicaLogins),
	words: say.Text{
		En: "By their files, %s can't log in at %s, so it wouldn't sync as a replica of that node: " +
			"its masterauth is wrong or missing.",
		Zh: "按配置文件，%s 无法登录 %s，因此作为该节点的从节点时无法同步：它的 masterauth 不对或没有设置。",
	},
	advice: samePasswordAdvice,
}, {
	kind: kinds.WrongPassword, tense: Latent,
	test: inState(refusedCollect),
	words: say.Text{
		En: "%s has refused the login that other servers accepted from collect. While it is the master, " +
			"it may lock clients out.",
		Zh: "%s 拒绝了其他服务器都接受的 collect 登录信息。它作为主节点时，客户端可能无法登录。",
	},
	advice: samePasswordAdvice,
}, {
	kind: kinds.MissingPermission, tense: Latent,
	test: inWatch(func(st *state.State, w *state.Watch) (match, bool) {
		user := secretOf(w.Sentinel, "sentinel auth-user", w.Name)
		needs := strings.Fields("info ping publish subscribe multi slaveof config|rewrite client|kill exec")
		return forbidden(shardOf(st, w.Master), user, say.Textf("the sentinels", "哨兵"), needs...)
	}),
	words: permissionWords, advice: permissionAdvice, explains: []kinds.Kind{kinds.Promotion},
}, {
	kind: kinds.MissingPermission, tense: Latent,
	test: inEach(func(st *state.State, n *state.Node) (match, bool) {
		others := slices.DeleteFunc(shardOf(st, n), func(o *state.Node) bool { return o == n })
		m, ok := forbidden(others, secretOf(n, "masteruser"), say.Textf("the replicas", "从节点"), "psync", "replconf")
		return m, ok && !n.IsSentinel && len(n.FileDirectives()) > 0
	}),
	words: permissionWords, advice: permissionAdvice, explains: []kinds.Kind{kinds.LinkDown},
}, {
	kind: kinds.WrongPassword, standing: question, tense: Latent, unless: found(kinds.WrongPassword),
	test: inState(wrongLoginsAtLikelyMasters),
	words: say.Text{
		En: "If %s is the master %s, then %s can't log in there: by their files, the passwords don't match.",
		Zh: "如果 %s 就是主节点 %s，那么 %s 无法登录它：按配置文件，两边的密码不一致。",
	},
	advice: samePasswordAdvice,
}, {
	kind: kinds.NoPassword, standing: question, tense: Latent, unless: found(kinds.WrongPassword),
	test: inEach(func(st *state.State, n *state.Node) (match, bool) {
		d, ok := n.FileSetting("requirepass")
		hasPeers := len(st.Nodes) > 1 && (!st.IsCollected() || len(st.ListedNodes()) > 1)
		return saying(n).quoting(d.Quote), ok && !n.IsSentinel && hasPeers && !n.HasSetting("masterauth", "primaryauth")
	}),
	words: say.Text{
		En: "%s requires a password, but its file has no masterauth, which it needs whenever it is a replica.",
		Zh: "%s 要求密码，但它的配置里没有 masterauth，而它作为从节点时需要这一项。",
	},
	advice: noPasswordAdvice,
}, {
	kind: kinds.NoPassword, standing: question, tense: Latent,
	test: inState(sentinelsWithoutPassword),
	words: say.Text{
		En: "A server requires a password, but the file of %s has no `sentinel auth-pass`.",
		Zh: "有服务器要求密码，但 %s 的配置里没有 `sentinel auth-pass`。",
	},
	advice: noPasswordAdvice,
}}

var (
	permissionWords = say.Text{
		En: "By its file, %s doesn't let the ACL user of %s run %s, which they need.",
		Zh: "按配置文件，%s 不允许%s所用的 ACL 用户执行 %s，而它们需要这个命令。",
	}
	permissionAdvice = advice{lesson: "replication/passwords", text: say.Text{
		En: "Grant that command to the user on every server, in its file and while it runs.",
		Zh: "请在每台服务器上把该命令授予这个用户，配置文件里和运行时都要修改。",
	}}
	samePasswordAdvice = advice{lesson: "replication/passwords",
		text: say.Text{
			En: "Give every server and sentinel the same passwords, in its file and while it runs: roles change.",
			Zh: "角色会变，请让每台服务器和每个哨兵在配置文件里和运行时都使用相同的密码。",
		}}
	noPasswordAdvice = advice{lesson: "replication/passwords",
		text: say.Text{En: "Check whether the command line or another file sets that password.", Zh: "请检查命令行或其他文件里是否设置了该密码。"}}
)

// shardOf returns a server's master and that master's replicas, or nothing for nil.
func shardOf(st *state.State, n *state.Node) []*state.Node {
	if n == nil {
		return nil
	}
	master := cmp.Or(n.Now().Master, n)
	return append(st.ReplicasOf(master), master)
}

// secretOf returns the stand-in for a password or a user in the node's files, or "". For a sentinel, args has the
// master's name.
func secretOf(n *state.Node, name string, args ...string) (standIn string) {
	for _, d := range n.FileDirectives() {
		if d.Name == name && len(d.Args) > len(args) && slices.Equal(d.Args[:len(args)], args) {
			standIn = lists.Last(d.Args)
		}
	}
	return standIn
}

// accessQuote returns a line of the node's file that restricts logins.
func accessQuote(n *state.Node) state.Quote {
	password, _ := n.FileSetting("requirepass")
	user, _ := n.FileSetting("user")
	return cmp.Or(password.Quote, user.Quote)
}

func refusesLogin(n *state.Node, l carry.Login) bool {
	file := n.FileDirectives()
	return !hasDirective(file, "aclfile") && !n.HasSetting("include") && carry.Refuses(file, l)
}

func wrongSentinelLogin(st *state.State, w *state.Watch) (match, bool) {
	l := carry.Login{User: secretOf(w.Sentinel, "sentinel auth-user", w.Name),
		Password: secretOf(w.Sentinel, "sentinel auth-pass", w.Name)}
	for _, n := range shardOf(st, w.Master) {
		if l.Password != "" && refusesLogin(n, l) {
			auth, _ := w.Sentinel.FileSetting("sentinel auth-pass")
			return saying(w.Sentinel, n).about(n).quoting(auth.Quote, accessQuote(n)), true
		}
	}
	return match{}, false
}

// wrongReplicaLogins finds the first server of each shard whose file lacks the login for its master, or for one that
// may become its master. A missing line counts only if another server has one in its file, since otherwise all may have
// it on their command lines.
func wrongReplicaLogins(st *state.State) (all []match) {
	for _, master := range st.Masters() {
		shard := shardOf(st, master)
		if !slices.ContainsFunc(shard, func(n *state.Node) bool { return secretOf(n, "masterauth") != "" }) {
			continue
		}
		hasFailover := st.IsCluster || len(master.Sentinels) > 0
		for _, n := range shard {
			l := carry.Login{User: secretOf(n, "masteruser"), Password: secretOf(n, "masterauth")}
			isElsewhere := l.Password == "" && (accessQuote(n).Line == 0 || n.Now().Status == state.LinkUp)
			i := slices.IndexFunc(shard, func(o *state.Node) bool {
				return o != n && (hasFailover || o == master) && refusesLogin(o, l)
			})
			if i >= 0 && !isElsewhere {
				auth, _ := n.FileSetting("masterauth")
				all = append(all, saying(n, shard[i]).about(n).quoting(accessQuote(shard[i]), cmp.Or(auth.Quote, accessQuote(n))))
				break
			}
		}
	}
	return all
}

// wrongLoginsAtLikelyMasters finds replicas and sentinels whose login fits no file that may be their master's. Most
// files don't state their host, so only the port connects such a file with the master's address.
func wrongLoginsAtLikelyMasters(st *state.State) (all []match) {
	try := func(n, master *state.Node, l carry.Login, directive string) {
		files := likelyFilesOf(st, master)
		if l.Password != "" && len(files) > 0 &&
			!slices.ContainsFunc(files, func(o *state.Node) bool { return !refusesLogin(o, l) }) {
			auth, _ := n.FileSetting(directive)
			all = append(all, saying(files[0], master, n).about(n).quoting(accessQuote(files[0]), auth.Quote))
		}
	}
	for _, n := range st.Members() {
		if s := n.Now(); s.Master != nil && s.Status != state.LinkUp {
			try(n, s.Master, carry.Login{User: secretOf(n, "masteruser"), Password: secretOf(n, "masterauth")}, "masterauth")
		}
		for _, w := range n.SortedWatches() {
			l := carry.Login{User: secretOf(n, "sentinel auth-user", w.Name),
				Password: secretOf(n, "sentinel auth-pass", w.Name)}
			try(n, w.Master, l, "sentinel auth-pass")
		}
	}
	return all
}

// likelyFilesOf returns the servers that are known only from a file, and that may be a master whose own file is
// missing.
func likelyFilesOf(st *state.State, master *state.Node) []*state.Node {
	if master == nil || len(master.Addrs) == 0 || len(master.FileDirectives()) > 0 {
		return nil
	}
	_, port := address.Split(master.Addrs[0])
	return lists.Filter(st.Nodes, func(n *state.Node) bool {
		return !n.IsSentinel && len(n.Addrs) == 0 && len(n.FileDirectives()) > 0 && n.Now().Master == nil &&
			cmp.Or(n.Port, "6379") == port
	})
}

// forbidden finds the first server whose file denies a user one of some commands. who says whose user that is.
func forbidden(servers []*state.Node, user string, who say.Text, commands ...string) (match, bool) {
	for _, n := range servers {
		if command := carry.Forbidden(n.FileDirectives(), user, commands...); command != "" {
			d, _ := n.FileSetting("user")
			return saying(n, who, strings.ToUpper(strings.ReplaceAll(command, "|", " "))).about(n).
				quoting(cmp.Or(d.Quote, accessQuote(n))), true
		}
	}
	return match{}, false
}

// refusedCollect finds servers that took collect's password for wrong, although another server of their shard took it.
func refusedCollect(st *state.State) (all []match) {
	for _, u := range st.Unanswered {
		n := st.ByKey[u.Addr]
		hasReplied := func(o *state.Node) bool { return o.Now().Reply != nil }
		if u.Cause == state.NoLogin && n != nil && !n.IsSentinel && !hasReplied(n) &&
			slices.ContainsFunc(shardOf(st, n), hasReplied) {
			all = append(all, saying(n).about(n).quoting(u.Quote))
		}
	}
	return all
}

func sentinelsWithoutPassword(st *state.State) (all []match) {
	var password state.Quote
	for _, s := range st.Configs() {
		if d, ok := s.Setting("requirepass"); ok && !s.IsSentinel {
			password = d.Quote
		}
	}
	for _, n := range st.Members() {
		if password.Line > 0 && n.HasSetting("sentinel monitor") && !n.HasSetting("sentinel auth-pass") {
			all = append(all, saying(n).quoting(password))
		}
	}
	return all
}
