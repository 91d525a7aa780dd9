package rules

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Why a replica's link is down: by the errors in its log, or else by its master's counters.

// syncError is what a replica's errors say about its master.
type syncError struct {
	fault  state.SyncFault
	nature syncNature
	words  say.Text
	advice advice
}

// syncNature says what else may explain a syncError.
type syncNature int

const (
	otherError syncNature = iota
	refusal               // by a master that runs, so no failover explains it
	login                 // the rule for replica-auth reports it too
	silence               // it has ended if the master has answered since
)

// anyFault fits every error.
const anyFault state.SyncFault = 0

// syncErrors begins with the errors that say most.
var syncErrors = []syncError{
	{state.MasterProtected, refusal, say.Text{
		En: "The master is in protected mode.",
		Zh: "主节点处于保护模式。",
	}, linkProtectedAdvice},
	{state.LoginRefused, login, say.Text{En: "The master refuses its login.", Zh: "主节点拒绝它登录。"}, replicaAuthAdvice},
	{state.MasterUnlinked, otherError,
		say.Text{
			En: "That node is itself a replica, and has no link to its own master.",
			Zh: "那个节点自己也是从节点，而且与它的主节点没有连接。",
		}, chainAdvice},
	{state.CommandMissing, refusal,
		say.Text{En: "The master doesn't offer a command that replication needs.", Zh: "主节点不提供复制所需的命令。"}, linkCommandAdvice},
	{state.MasterCantSave, otherError, say.Text{
		En: "The master can't write a snapshot.",
		Zh: "主节点无法写出快照。",
	}, saveFailedAdvice},
	{state.MasterBusy, otherError,
		say.Text{En: "The master is loading its data, or is busy with a script.", Zh: "主节点正在加载数据，或正忙于执行脚本。"}, linkAdvice},
	{state.MasterFull, otherError, say.Text{
		En: "The master has reached maxclients.",
		Zh: "主节点的连接数已达到 maxclients。",
	}, maxClientsAdvice},
	{state.SnapshotUnreadable, otherError, say.Text{
		En: "It can't load the snapshot that it received.",
		Zh: "它无法加载收到的快照。",
	}, linkAdvice},
	{state.TLSFails, silence, say.Text{En: "The TLS connection fails.", Zh: "TLS 连接失败。"}, linkClosedAdvice},
	{state.NameUnresolved, silence,
		say.Text{En: "The master's name doesn't resolve.", Zh: "主节点的主机名无法解析。"}, linkUnreachableAdvice},
	{state.DialNeverSent, silence,
		say.Text{
			En: "The attempt ends before it reaches the network, usually because the master's name doesn't resolve.",
			Zh: "连接还没发出就失败了，通常是因为主节点的主机名无法解析。",
		}, linkUnreachableAdvice},
	{state.DialRefused, silence, say.Text{En: "That address refuses connections.", Zh: "该地址拒绝连接。"}, linkRefusedAdvice},
	{state.DialUnanswered, silence,
		say.Text{En: "It gets no answer from that address.", Zh: "它得不到该地址的响应。"}, linkUnreachableAdvice},
	{state.ClosedEarly, silence,
		say.Text{En: "The connection is closed before the sync begins.", Zh: "连接在同步开始前就被关闭。"}, linkClosedAdvice},
	{state.TransferCut, otherError, say.Text{
		En: "The connection broke during a full resync. Common causes: the replica's output buffer on the master was " +
			"full, repl-timeout passed, the master's save failed, or the master or the network went down.",
		Zh: "连接在全量复制期间中断。常见原因：主节点上该从节点的输出缓冲区已满、超过了 repl-timeout、主节点保存失败，或主节点、网络出了故障。",
	}, transferAdvice},
	{anyFault, silence, say.Text{En: "Its log doesn't say why.", Zh: "它的日志没有说明原因。"}, linkAdvice},
}

var (
	chainAdvice = advice{lesson: "operations/tree",
		text: say.Text{
			En: "Collect `INFO replication` from every node, and follow master_host to see whether any node is a master.",
			Zh: "请收集每个节点的 `INFO replication`，顺着 master_host 查看是否还有主节点。",
		},
		collected: say.Text{En: "Point this replica at a node that is a master.", Zh: "请让这个从节点复制真正的主节点。"}}
	transferAdvice = advice{lesson: "replication/full-sync",
		text: say.Text{
			En: "Read the master's log from that time: it says whether the master dropped the replica. " +
				"Then check its `client-output-buffer-limit replica`, repl-timeout and free memory.",
			Zh: "请查看主节点当时的日志：它会说明是不是主节点断开了从节点。然后检查它的 `client-output-buffer-limit replica`、repl-timeout 和剩余内存。",
		}}
	publicAdvice = advice{lesson: "single/bind",
		text: say.Text{
			En: "If the address isn't yours, a stranger has probably sent REPLICAOF: treat the host as compromised. A safe " +
				"server needs a firewalled port and a password. If the address is yours, check the master's log, " +
				"`bind` and firewall.",
			Zh: "如果这不是你的地址，很可能是陌生人发送了 REPLICAOF：请按主机已被入侵处理。安全的服务器需要密码，且端口不对外开放。如果是你的地址，请检查主节点的日志、`bind` 和防火墙。",
		}}
)

// inLink is the test for what the evidence says about a replica whose link is down.
type inLink int

const (
	explainedLink  inLink = iota // by a failover, or by another rule's line
	refusedLink                  // its log says why
	downLink                     // only its reply shows it
	unfinishedLink               // its log ends too early
)

func (t inLink) matches(st *state.State, _ *rule) (all []match) {
	for _, n := range st.Members() {
		s := n.Now()
		if s.Status != state.LinkDown || s.Role == view.Master || s.Ended != "" && len(s.Failures()) == 0 ||
			s.Syncing.Line > 0 && s.Ended == "" {
			continue
		}
		var master say.Text
		if s.Master != nil {
			master = say.Textf(", %s", " %s ", s.Master)
		} else if s.Reply != nil && s.Reply.Info["master_host"] != "" { // the paste lacks the port
			master = say.Textf(", %s", " %s ", s.Reply.Info["master_host"])
		}
		m := saying(n, master).about(n, s.Master).quoting(s.Dial)
		if s.Reply != nil {
			m = m.quoting(n.Reply().Quotes("master_host master_link_status master_link_down_since_seconds")...)
			m.deciding = s.Reply.InfoQuotes["master_link_status"]
		}
		if judgeLink(st, n, &m) == t {
			all = append(all, m)
		}
	}
	return all
}

// judgeLink adds the reason to m. If a failover explains that the link is down, only a refusal by the master is news.
func judgeLink(st *state.State, n *state.Node, m *match) inLink {
	s := n.Now()
	isExplained := s.Reply == nil &&
		(st.HasFailover(state.NameOrNone(s.Master), true) || s.Master == nil && len(st.Failovers) > 0)
	hasOwnRule := len(n.EntriesOf(kinds.RDBVersion))+len(n.EntriesOf(kinds.SaveFailed))+
		len(n.EntriesOf(kinds.ReplicaAuth)) > 0
	for _, reason := range syncErrors {
		at := slices.IndexFunc(s.Failures(), func(e *state.Entry) bool {
			return e.SyncFault == reason.fault || reason.fault == anyFault
		})
		switch {
		case at < 0, isOutdated(s.Failures()[at], reason, s.Failures()), hangsAfter(st, n, s.Failures()[at]):
			continue
		case s.Reply == nil && (s.Failures()[at].Kind == kinds.ReplicaAuth || reason.advice == linkAdvice && hasOwnRule),
			isExplained && reason.nature != refusal:
			return explainedLink
		case s.Failures()[at].Fields["answered"] != "" && reason.nature == silence &&
			(s.Reply == nil || reason.fault != anyFault):
			continue
		}
		*m = m.decidedBy(s.Failures()[at].Quote)
		m.detail, m.advice = reason.words, &reason.advice
		if reason.nature == silence && hasMovedFrom(s.Master, s.Dialed) {
			m.detail = sentence.Join(say.Textf("It dials %s.", "它连接的是 %s。", s.Dialed), m.detail)
		}
		if reason.nature == login {
			m.problem, m.loginFault = kinds.ReplicaAuth, s.LoginFault()
			refusal := say.Textf("The master refuses its login", "主节点拒绝它登录")
			m.detail = cmp.Or(describeLoginFault(s.Failures(), refusal), m.detail)
		}
		if n.FollowsItself {
			m.detail, m.advice = say.Textf("That is its own address.", "那是它自己的地址。"), &chainAdvice
		} else if s.Master != nil && isStranger(s.Master) && reason.fault != state.TransferCut {
			m.detail, m.advice = sentence.Join(m.detail, say.Textf("The address is a public one.", "这是一个公网地址。")), &publicAdvice
		}
		return refusedLink
	}
	switch {
	case s.Reply != nil:
		if m.detail, m.advice = whyByCounters(s.Master); m.advice == &replicaAuthAdvice {
			m.problem = kinds.ReplicaAuth
			if refusesNeedlessAuth(s.Master.Reply()) {
				m.loginFault = state.NeedlessPassword
			}
		}
		return downLink
	case isExplained:
		return explainedLink
	}
	*m = m.about().quoting(s.Lost.QuoteOrNone(), s.Errors[0].QuoteOrNone())
	return unfinishedLink
}

// hasMovedFrom reports whether a node has answered collect at another address than the given one.
func hasMovedFrom(n *state.Node, addr string) bool {
	s := n.Reply()
	return addr != "" && s.Source != nil && s.IsCollected && s.Addr != addr
}

// isOutdated reports whether a later dial has failed in another way than an error says.
func isOutdated(e *state.Entry, reason syncError, failures []*state.Entry) bool {
	return (reason.nature != silence || reason.fault == state.DialRefused) && hasDialFailedAfter(e, failures)
}

// hangsAfter reports whether a replica has dialed again after an error, and has been waiting since. It tries once a
// second, so an error that still held would be in its log again.
func hangsAfter(st *state.State, n *state.Node, e *state.Entry) bool {
	const severalTries = 3 * time.Second
	dial := n.Now().DialLog
	if dial == nil || !dial.Last.After(n.Now().Errors[0].Last) {
		return false
	}
	return st.IsCollectedAfter(e) && st.QuietAfter(dial) > severalTries
}

// hasDialFailedAfter reports whether a replica no longer reaches the master that gave it an error.
func hasDialFailedAfter(answer *state.Entry, failures []*state.Entry) bool {
	return slices.ContainsFunc(failures, func(e *state.Entry) bool {
		isDial := e.SyncFault == state.DialRefused || e.SyncFault == state.DialUnanswered
		return isDial && e.Fields["answered"] == "" && e.Last.After(answer.Last)
	})
}

// delaysSnapshot reports whether a master lets a replica wait in case others want the same snapshot.
func delaysSnapshot(s state.Reply) bool {
	isWaiting := func(r map[string]string) bool { return r["state"] == "wait_bgsave" }
	hasChild := s.Get("rdb_bgsave_in_progress")+s.Get("aof_rewrite_in_progress") > 0
	hasDelay := s.Value("repl-diskless-sync") == "yes" && state.Number([]byte(s.Value("repl-diskless-sync-delay"))) > 0
	return hasDelay && !hasChild && slices.ContainsFunc(s.InfoList("slave"), isWaiting)
}

// refusesReplica reports whether a server has turned a replica's handshake away between its two samples.
func refusesReplica(s state.Reply) bool {
	refused, _ := s.Growth(func(s *state.Source) int64 { return s.Calls("rejected_calls", "replconf psync") })
	return refused > 0 && errorGrowth(s, "MISCONF")+errorGrowth(s, "LOADING") == 0
}

// refusesNeedlessAuth reports whether a server without a password has refused AUTH between its two samples.
func refusesNeedlessAuth(s state.Reply) bool {
	failed, _ := s.Growth(func(s *state.Source) int64 { return s.Calls("failed_calls", "auth") })
	return failed > 0 && errorGrowth(s, "ERR") >= failed && !refusesReplica(s)
}

// whyByCounters returns a sentence if a master's two samples show why a replica has no link, and advice if the usual
// one doesn't fit.
func whyByCounters(master *state.Node) (say.Text, *advice) {
	s := master.Reply()
	if s.Source == nil {
		return say.Text{}, nil
	}
	if refusesReplica(s) && errorGrowth(s, "NOPERM") > 0 {
		return say.Textf("The master's ACL keeps refusing a replica's commands with NOPERM.",
			"主节点的 ACL 在不断用 NOPERM 拒绝从节点的命令。"), &replicaAuthAdvice
	}
	if refusesReplica(s) {
		return say.Textf("The master keeps refusing a replica's login: masterauth is wrong or missing, "+
			"or its user lacks permissions.",
			"主节点在不断拒绝从节点登录：masterauth 不对或没有设置，或所用的用户缺少权限。"), &replicaAuthAdvice
	}
	if refusesNeedlessAuth(s) {
		return say.Textf("The master has no password and keeps refusing AUTH, so the replica probably has a masterauth.",
			"主节点没有密码，却在不断拒绝 AUTH：从节点很可能设置了 masterauth。"), &replicaAuthAdvice
	}
	if delay := s.Value("repl-diskless-sync-delay"); delaysSnapshot(s) {
		return say.Textf("The master waits %s s before it sends a snapshot (repl-diskless-sync-delay).",
			"主节点要等 %s 秒才发送快照（repl-diskless-sync-delay）。", delay), nil
	}
	if begun, _ := s.Growth(state.Counter("sync_full")); begun > 0 {
		return say.Textf("The master has begun another full resync, so earlier ones may fail: on the replica's disk, "+
			"or at a buffer limit or timeout.",
			"主节点又开始了一次全量复制，可见之前的可能失败了：原因可能是从节点的磁盘、缓冲区上限或超时。"), nil
	}
	return say.Text{}, nil
}

func isStranger(master *state.Node) bool { return isPublic(master.Host) && len(master.Sources) == 0 }

func isPublic(host string) bool {
	ip, err := netip.ParseAddr(host)
	isReserved := slices.ContainsFunc(reservedAddrs, func(p netip.Prefix) bool { return p.Contains(ip) })
	return err == nil && ip.Is4() && ip.IsGlobalUnicast() && !ip.IsPrivate() && !isReserved
}

// reservedAddrs aren't private by name, but no host on the internet has them.
var reservedAddrs = []netip.Prefix{
	netip.MustParsePrefix("100.64.0.0/10"), // Kubernetes and VPNs
	netip.MustParsePrefix("198.18.0.0/15"), // benchmarks, and --anonymize
}
