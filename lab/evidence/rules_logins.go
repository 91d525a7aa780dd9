package evidence

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/internal/carry"
	"redislab/lab/internal/lists"
)

// loginRules are about the logins that nodes need at each other after a restart or a failover. An open connection hides a wrong one.
var loginRules = []rule{{
	kind: "wrong-password", tense: Latent,
	test: inWatch(wrongSentinelLogin),
	words: Text{"By their files, %s can't log in at %s: its `sentinel auth-pass` or auth-user doesn't fit that server.",
		"按配置文件，%s 无法登录 %s：它的 `sentinel auth-pass` 或 auth-user 与该服务器不符。"},
	advice: samePasswordAdvice,
}, {
	kind: "wrong-password", tense: Latent,
	test: inState(wrongReplicaLogins),
	words: Text{"By their files, %s can't log in at %s, so it wouldn't sync as a replica of that node: its masterauth is wrong or missing.",
		"按配置文件，%s 无法登录 %s，因此作为该节点的从节点时无法同步：它的 masterauth 不对或没有设置。"},
	advice: samePasswordAdvice,
}, {
	kind: "wrong-password", tense: Latent,
	test: inState(refusedCollect),
	words: Text{"%s has refused the login that other servers accepted from collect. While it is the master, it may lock clients out.",
		"%s 拒绝了其他服务器都接受的 collect 登录信息。它作为主节点时，客户端可能无法登录。"},
	advice: samePasswordAdvice,
}, {
	kind: "missing-permission", tense: Latent,
	test: inWatch(func(st *state, w *watch) (match, bool) {
		user := w.sentinel.secret("sentinel auth-user", w.name)
		needs := strings.Fields("info ping publish subscribe multi slaveof config|rewrite client|kill exec")
		return forbidden(st.shardOf(w.master), user, textf("the sentinels", "哨兵"), needs...)
	}),
	words: permissionWords, advice: permissionAdvice, explains: RulePromotion,
}, {
	kind: "missing-permission", tense: Latent,
	test: inEach(func(st *state, n *Node) (match, bool) {
		others := slices.DeleteFunc(st.shardOf(n), func(o *Node) bool { return o == n })
		m, ok := forbidden(others, n.secret("masteruser"), textf("the replicas", "从节点"), "psync", "replconf")
		return m, ok && !n.isSentinel && len(n.fileDirectives()) > 0
	}),
	words: permissionWords, advice: permissionAdvice, explains: "link-down",
}, {
	kind: "wrong-password", standing: question, tense: Latent, unless: found("wrong-password"),
	test: inState(wrongLoginsAtLikelyMasters),
	words: Text{"If %s is the master %s, then %s can't log in there: by their files, the passwords don't match.",
		"如果 %s 就是主节点 %s，那么 %s 无法登录它：按配置文件，两边的密码不一致。"},
	advice: samePasswordAdvice,
}, {
	kind: "no-password", standing: question, tense: Latent, unless: found("wrong-password"),
	test: inEach(func(st *state, n *Node) (match, bool) {
		d, ok := n.fileSetting("requirepass")
		hasPeers := len(st.Nodes) > 1 && (st.present == nil || len(st.present.Nodes) > 1)
		return saying(n).quoting(d.Quote), ok && !n.isSentinel && hasPeers && !n.hasSetting("masterauth", "primaryauth")
	}),
	words: Text{"%s requires a password, but its file has no masterauth, which it needs whenever it is a replica.",
		"%s 要求密码，但它的配置里没有 masterauth，而它作为从节点时需要这一项。"},
	advice: noPasswordAdvice,
}, {
	kind: "no-password", standing: question, tense: Latent,
	test: inState(sentinelsWithoutPassword),
	words: Text{"A server requires a password, but the file of %s has no `sentinel auth-pass`.",
		"有服务器要求密码，但 %s 的配置里没有 `sentinel auth-pass`。"},
	advice: noPasswordAdvice,
}}

var (
	permissionWords  = Text{"By its file, %s doesn't let the ACL user of %s run %s, which they need.", "按配置文件，%s 不允许%s所用的 ACL 用户执行 %s，而它们需要这个命令。"}
	permissionAdvice = advice{lesson: "replication/passwords", text: Text{"Grant that command to the user on every server, in its file and while it runs.",
		"请在每台服务器上把该命令授予这个用户，配置文件里和运行时都要修改。"}}
	samePasswordAdvice = advice{lesson: "replication/passwords",
		text: Text{"Give every server and sentinel the same passwords, in its file and while it runs: roles change.",
			"角色会变，请让每台服务器和每个哨兵在配置文件里和运行时都使用相同的密码。"}}
	noPasswordAdvice = advice{lesson: "replication/passwords",
		text: Text{"Check whether the command line or another file sets that password.", "请检查命令行或其他文件里是否设置了该密码。"}}
)

// shardOf returns a server's master and that master's replicas, or nothing for nil.
func (st *state) shardOf(n *Node) []*Node {
	if n == nil {
		return nil
	}
	master := cmp.Or(n.now().master, n)
	return append(st.replicasOf(master), master)
}

// secret returns the stand-in for a password or a user in the node's files, or "". For a sentinel, args has the master's name.
func (n *Node) secret(name string, args ...string) (standIn string) {
	for _, d := range n.fileDirectives() {
		if d.Name == name && len(d.Args) > len(args) && slices.Equal(d.Args[:len(args)], args) {
			standIn = lastOf(d.Args)
		}
	}
	return standIn
}

// accessQuote returns a line of the node's file that restricts logins.
func (n *Node) accessQuote() Quote {
	password, _ := n.fileSetting("requirepass")
	user, _ := n.fileSetting("user")
	return cmp.Or(password.Quote, user.Quote)
}

func (n *Node) refuses(l carry.Login) bool {
	file := n.fileDirectives()
	return !hasDirective(file, "aclfile") && !n.hasSetting("include") && carry.Refuses(file, l)
}

func wrongSentinelLogin(st *state, w *watch) (match, bool) {
	l := carry.Login{User: w.sentinel.secret("sentinel auth-user", w.name), Password: w.sentinel.secret("sentinel auth-pass", w.name)}
	for _, n := range st.shardOf(w.master) {
		if l.Password != "" && n.refuses(l) {
			auth, _ := w.sentinel.fileSetting("sentinel auth-pass")
			return saying(w.sentinel, n).about(n).quoting(auth.Quote, n.accessQuote()), true
		}
	}
	return match{}, false
}

// wrongReplicaLogins finds the first server of each shard whose file lacks the login for its master, or for one that may become its master.
// A missing line counts only if another server has one in its file, since otherwise all may have it on their command lines.
func wrongReplicaLogins(st *state) (all []match) {
	for _, master := range st.masters() {
		shard := st.shardOf(master)
		if !slices.ContainsFunc(shard, func(n *Node) bool { return n.secret("masterauth") != "" }) {
			continue
		}
		hasFailover := st.isCluster || len(master.sentinels) > 0
		for _, n := range shard {
			l := carry.Login{User: n.secret("masteruser"), Password: n.secret("masterauth")}
			isElsewhere := l.Password == "" && (n.accessQuote().Line == 0 || n.now().status == linkUp)
			i := slices.IndexFunc(shard, func(o *Node) bool { return o != n && (hasFailover || o == master) && o.refuses(l) })
			if i >= 0 && !isElsewhere {
				auth, _ := n.fileSetting("masterauth")
				all = append(all, saying(n, shard[i]).about(n).quoting(shard[i].accessQuote(), cmp.Or(auth.Quote, n.accessQuote())))
				break
			}
		}
	}
	return all
}

// wrongLoginsAtLikelyMasters finds replicas and sentinels whose login fits no file that may be their master's. Most files don't state
// their host, so only the port connects such a file with the master's address.
func wrongLoginsAtLikelyMasters(st *state) (all []match) {
	try := func(n, master *Node, l carry.Login, directive string) {
		files := st.likelyFilesOf(master)
		if l.Password != "" && len(files) > 0 && !slices.ContainsFunc(files, func(o *Node) bool { return !o.refuses(l) }) {
			auth, _ := n.fileSetting(directive)
			all = append(all, saying(files[0], master, n).about(n).quoting(files[0].accessQuote(), auth.Quote))
		}
	}
	for _, n := range st.members() {
		if s := n.now(); s.master != nil && s.status != linkUp {
			try(n, s.master, carry.Login{User: n.secret("masteruser"), Password: n.secret("masterauth")}, "masterauth")
		}
		for _, w := range n.sortedWatches() {
			l := carry.Login{User: n.secret("sentinel auth-user", w.name), Password: n.secret("sentinel auth-pass", w.name)}
			try(n, w.master, l, "sentinel auth-pass")
		}
	}
	return all
}

// likelyFilesOf returns the servers that are known only from a file, and that may be a master whose own file is missing.
func (st *state) likelyFilesOf(master *Node) []*Node {
	if master == nil || len(master.Addrs) == 0 || len(master.fileDirectives()) > 0 {
		return nil
	}
	_, port := splitAddr(master.Addrs[0])
	return lists.Filter(st.Nodes, func(n *Node) bool {
		return !n.isSentinel && len(n.Addrs) == 0 && len(n.fileDirectives()) > 0 && n.now().master == nil && cmp.Or(n.port, "6379") == port
	})
}

// forbidden finds the first server whose file denies a user one of some commands. who says whose user that is.
func forbidden(servers []*Node, user string, who Text, commands ...string) (match, bool) {
	for _, n := range servers {
		if command := carry.Forbidden(n.fileDirectives(), user, commands...); command != "" {
			d, _ := n.fileSetting("user")
			return saying(n, who, strings.ToUpper(strings.ReplaceAll(command, "|", " "))).about(n).quoting(cmp.Or(d.Quote, n.accessQuote())), true
		}
	}
	return match{}, false
}

// loginPattern matches collect's reasons for a node that didn't let it log in.
var loginPattern = regexp.MustCompile(`^it (rejected the user|needs a password)`)

// refusedCollect finds servers that took collect's password for wrong, although another server of their shard took it.
func refusedCollect(st *state) (all []match) {
	for _, q := range st.unanswered {
		addr, reason, _ := strings.Cut(q.Text, ": ")
		n := st.byKey[addr]
		hasReplied := func(o *Node) bool { return o.now().reply != nil }
		if loginPattern.MatchString(reason) && n != nil && !n.isSentinel && !hasReplied(n) && slices.ContainsFunc(st.shardOf(n), hasReplied) {
			all = append(all, saying(n).about(n).quoting(q))
		}
	}
	return all
}

func sentinelsWithoutPassword(st *state) (all []match) {
	var password Quote
	for _, s := range st.configs() {
		if d, ok := s.setting("requirepass"); ok && !s.isSentinel {
			password = d.Quote
		}
	}
	for _, n := range st.members() {
		if password.Line > 0 && n.hasSetting("sentinel monitor") && !n.hasSetting("sentinel auth-pass") {
			all = append(all, saying(n).quoting(password))
		}
	}
	return all
}
