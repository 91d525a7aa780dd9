package rules

import (
	"cmp"
	"slices"
	"strings"

	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// inErrors is the test for the client error of the rule's kind. A pasted error is the reader's question, so it always
// counts as now.
type inErrors struct {
	code    string                          // in INFO errorstats; "" if healthy deployments send it too
	counted func(state.Reply, string) Tense // of that counter; nil for an application's own errors, which are notes
	command string                          // that tells the likely causes apart; "" if the rule has advice of its own
}

func (t inErrors) matches(st *state.State, r *rule) (all []match) {
	for _, s := range st.Replies() {
		if count := s.ErrorCount(t.code); t.code != "" && count > expectedErrors(s.Source, t.code) {
			all = append(all, t.counterMatch(st, s))
		}
	}
	i := slices.IndexFunc(st.Errors, func(e *state.ClientError) bool { return e.Kind == r.kind })
	if i >= 0 && !slices.ContainsFunc(all, func(m match) bool { return m.tense.IsCurrent() }) {
		all = append(all, t.pastedMatch(st, st.Errors[i]))
	}
	return all
}

func (t inErrors) counterMatch(st *state.State, s state.Reply) match {
	m := match{tense: Note}.about(s.Node).quoting(s.ErrorQuote(t.code))
	m.lead = say.Textf("Since it started, %s has answered %s (count: %d).",
		"%s 启动以来回复过 %s %d 次。", s.Node, t.code, s.ErrorCount(t.code))
	if t.counted != nil {
		m.tense = t.counted(s, t.code)
	}
	if m.tense == Past {
		m.lead, m.lacksWords = sentence.Join(m.lead, say.Textf("Nothing shows that it still does.", "没有迹象表明现在仍然如此。")), true
	}
	if grown := errorGrowth(s, t.code); grown > 0 {
		m.lead = say.Textf("%s keeps answering %s (count between the two samples: %d).",
			"%s 正在不断回复 %s（两次采样之间有 %d 次）。", s.Node, t.code, grown)
		if st.IsPractice { // its reader has taken no samples
			m.lead = say.Textf("%s keeps answering %s.", "%s 正在不断回复 %s。", s.Node, t.code)
		}
		m.effect = FailsWrites
	}
	refused, _ := s.Growth((*state.Source).RefusedWrites)
	// the errors may have gone to sentinels
	m.sparesWrites = !st.MayBeMaster(s.Node) && t.code != "READONLY" && refused == 0
	m.steps, m.needsNoRepair = t.steps(st, s.Node.String(), s.Node), true
	return m
}

func (t inErrors) pastedMatch(st *state.State, e *state.ClientError) match {
	n := st.ByKey[e.Addr]
	m := match{addr: e.Addr, steps: t.steps(st, e.Addr, n)}.about(n).quoting(e.Quote)
	if e.IsFunction {
		m.problem = kinds.BusyFunction
	}
	if e.IsOfCollect {
		m.lead = say.Textf("%s has refused collect.", "%s 拒绝了 collect。", e.Addr)
		if st.IsPractice {
			m.lead = say.Textf("%s refuses connections.", "%s 拒绝连接。", e.Addr)
		}
		m.sparesWrites = n != nil && !st.MayBeMaster(n)
	}
	switch isOfMaster := e.IsOfCollect && (n == nil || st.MayBeMaster(n)); {
	case isOfMaster && e.Kind == kinds.ClientBusy:
		m.effect = StopsWrites
	case isOfMaster && e.Kind == kinds.ClientMaxClients:
		m.effect = FailsWrites
	case e.Kind == kinds.ClientReadOnly:
		m.detail = nameReplica(st, n)
	case e.Kind == kinds.ClientUnknownCommand && e.IsSentinelCommand:
		m.lead, m.lacksWords = notSentinelWords, true
	}
	return m
}

var notSentinelWords = say.Text{
	En: "The client sent SENTINEL to a server that is not a sentinel. Common causes: it uses a data port such as 6379 " +
		"in place of the sentinels' 26379, or the process was started without --sentinel.",
	Zh: "客户端把 SENTINEL 发给了不是哨兵的服务器。常见原因：它用了 6379 这样的数据端口而不是哨兵的 26379，或该进程启动时没有加 --sentinel。",
}

// nameReplica says which replica a client probably writes to. n is the node that its error names, or nil.
func nameReplica(st *state.State, n *state.Node) (text say.Text) {
	for _, o := range st.Nodes {
		switch s := o.Now(); {
		case o != n && n != nil || s.Master == nil:
		case o.Part == state.OldMaster:
			text = say.Textf("%s is a replica of %s since a failover, so the client has probably kept the old address.",
				"故障转移之后，%s 成了 %s 的从节点，客户端很可能仍在用旧地址。", o, s.Master)
		case o == n || s.Reply != nil && len(st.Nodes) < 3:
			text = say.Textf("%s is a replica of %s.", "%s 是 %s 的从节点。", o, s.Master)
		}
	}
	return text
}

// collectedCommands are the beginnings of the commands whose output collect saves.
var collectedCommands = []string{"INFO", "ROLE", "CLUSTER NODES", "SENTINEL MASTERS", "CONFIG GET"}

// steps returns the command that tells the causes apart, unless the input has its output. The address may be unknown.
func (t inErrors) steps(st *state.State, addr string, n *state.Node) []runbook.Step {
	isCollected := st.IsCollected() && (n == nil || n.Now().Reply != nil)
	isGiven := isCollected && slices.ContainsFunc(collectedCommands, func(c string) bool {
		return strings.HasPrefix(t.command, c)
	}) ||
		len(st.Snapshots) > 0 && (t.command == "CLUSTER NODES" || t.command == "--cluster check") ||
		t.command == "ROLE" && n.Now().Reply != nil && n.Role != ""
	if t.command == "" || isGiven {
		return nil
	}
	host, port := address.Split(addr)
	if !address.IsPlain(addr) { // people paste the command into a shell
		host, port, addr = "HOST", "PORT", ""
	}
	command := "redis-cli -h " + host + " -p " + port + " " + t.command
	if strings.HasPrefix(t.command, "--") {
		command = "redis-cli " + t.command + " " + address.Join(host, port)
	}
	text := say.Textf("Run `%s` where the client runs, to find out more.", "在客户端所在的环境里运行 `%s`，以了解更多情况。", command)
	return []runbook.Step{{Text: text, Addr: addr, Command: command}}
}

// errorGrowth is 0 if there is only one sample.
func errorGrowth(s state.Reply, code string) int64 {
	grown, _ := s.Growth(func(s *state.Source) int64 { return s.ErrorCount(code) - expectedErrors(s, code) })
	return grown
}

// expectedErrors returns how many errors with a code were part of a handshake or a health check.
func expectedErrors(s *state.Source, code string) int64 {
	switch code {
	case "NOAUTH": // a replica sends PING before it logs in
		return s.Calls("rejected_calls", "ping replconf psync sync") + s.Calls("failed_calls", "hello")
	case "WRONGPASS": // a replica has sent two or three REPLCONF by the time that it reads this error
		return s.Calls("rejected_calls", "replconf") / 2
	}
	return 0
}

// tenseOfState is for an error that a server sends in some state. With one sample, collect's replies would show that
// state.
func tenseOfState(s state.Reply, code string, isInState bool) Tense {
	switch {
	case isInState || errorGrowth(s, code) > 0:
		return Now
	case s.IsFresh() || s.FirstSample != nil:
		return Past
	case isRare(s, code):
		return Note
	}
	return Now
}

// isRare reports whether an error has hit less than 0.01 % of the commands.
func isRare(s state.Reply, code string) bool {
	return s.ErrorCount(code)*10_000 < s.Get("total_commands_processed")
}

func tenseOfMisconf(s state.Reply, code string) Tense {
	return tenseOfState(s, code, s.IsStoppedBySave() || s.Info["aof_last_write_status"] == "err")
}

func tenseOfNoReplicas(s state.Reply, code string) Tense {
	return tenseOfState(s, code, s.LacksGoodReplicas())
}

func tenseOfBusy(s state.Reply, code string) Tense { return tenseOfState(s, code, false) }

// tenseOfOOM doubts a single sample of a server whose memory has peaked near its limit, and which evicts nothing.
func tenseOfOOM(s state.Reply, code string) Tense {
	mayRecur := s.FirstSample == nil && s.Get("maxmemory") > 0 && s.Get("used_memory_peak") >= s.Get("maxmemory")*9/10 &&
		!strings.HasPrefix(s.Info["maxmemory_policy"], "allkeys") && !isRare(s, code)
	return tenseOfState(s, code, s.RefusesForMemory() || mayRecur)
}

// tenseOfReadOnly blames a failover if the replica has been through one: clients go on writing there until they ask
// again.
func tenseOfReadOnly(s state.Reply, code string) Tense {
	hasFailedOver := s.Node.Part == state.OldMaster || hasBeenReplica(s)
	return tenseOfState(s, code, s.FirstSample == nil && !s.IsMaster() && !hasFailedOver && !isRare(s, code))
}

// tenseOfDenial is a note unless the server refuses writes: now, or by a single sample most of them.
func tenseOfDenial(s state.Reply, code string) Tense {
	const many = 100
	refused, hasSamples := s.Growth((*state.Source).RefusedWrites)
	if refused > 0 && errorGrowth(s, code) > 0 ||
		!hasSamples && min(s.RefusedWrites(), s.ErrorCount(code)) > max(many, s.Writes()) {
		return Now
	}
	return Note
}

// tenseOfWrongPass also counts a master that refuses logins and gets no writes, since a client that can't log in sends
// nothing else.
func tenseOfWrongPass(s state.Reply, code string) Tense {
	written, _ := s.Growth(state.Counter("rdb_changes_since_last_save"))
	stored, _ := s.Growth((*state.Source).Writes)
	return cmp.Or(nowIf(s.IsMaster() && errorGrowth(s, code) > 0 && written == 0 && stored == 0), tenseOfDenial(s, code))
}

func nowIf(holds bool) Tense {
	if holds {
		return Now
	}
	return ""
}
