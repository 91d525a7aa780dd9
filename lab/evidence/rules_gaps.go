package evidence

import (
	"slices"
	"strings"
	"time"

	"redislab/lab/view"
)

// gapRules say what the report doesn't cover. They come last, since most of them matter only if nothing else is wrong.
var gapRules = []rule{{
	kind: "cluster-down", tense: Now,
	unless: func(earlier []Finding) bool {
		_, isExplained := withEffect(earlier, stopsWrites)
		return isExplained || found("unknown")(earlier)
	},
	test:   inState(clusterOutage),
	words:  Text{"%s last reported that the cluster is down.", "%s 最后的状态是集群不可用。"},
	advice: clusterDownAdvice,
}, {
	kind: "partial-list", standing: question, tense: Now,
	test: inState(func(st *state) []match {
		for _, s := range st.replies() {
			if s.info["cluster_enabled"] == "1" && len(st.snapshots) == 0 && s.info["cluster_state"] == "" {
				return []match{saying().quoting(s.infoQuotes["cluster_enabled"])}
			}
		}
		return nil
	}),
	words:  Text{"INFO doesn't show whether the cluster is up.", "INFO 看不出集群是否可用。"},
	advice: clusterDownAdvice,
}, {
	kind: "unfinished", standing: question, tense: Now, unless: found("client-busy"),
	test: inEach(func(_ *state, n *Node) (match, bool) {
		return saying(n).quoting(n.now().pending.quote()), n.now().pending != nil
	}),
	words: Text{"Whether the script on %s has ended is unknown.", "%s 上的脚本是否已结束，无法判断。"},
	advice: advice{text: Text{"Send `PING` to that node: it answers BUSY while the script runs.",
		"请向该节点发送 `PING`：脚本还在运行时，它会回复 BUSY。"}},
}, {
	kind: "managed", standing: gap,
	test: inState(func(st *state) []match {
		if st.service == "" {
			return nil
		}
		return []match{saying(st.service).quoting(st.managed)}
	}),
	words: Text{"This looks like %s, which replaces masters by itself. The rules about votes, replicas and hosts weren't applied.",
		"这看起来是 %s，它会自行替换主节点，因此没有应用关于投票、从节点和主机的规则。"},
	advice: advice{text: Text{"Read the service's event log for that time. Failovers, settings and restores go through its console.",
		"请查看该服务那段时间的事件日志。故障转移、修改设置和恢复数据都要通过它的控制台进行。"}},
}, {
	kind: "time-zone", standing: gap,
	test: inState(unplacedLogs),
	words: Text{"The time zone of %s is unknown: no other log has the same events. The timeline shows the times as written.",
		"%s 的时区未知：其他日志里没有相同的事件。时间线按原样显示这些时间。"},
	advice: advice{text: Text{"Collect logs that cover the same period, or compare `date` on the hosts.",
		"请收集同一时间段的日志，或比较各主机上 `date` 的输出。"}},
}, {
	kind: "old-replies", standing: gap,
	test: inState(func(st *state) []match {
		if len(st.oldReplies) == 0 {
			return nil
		}
		return []match{saying(listOf(st.oldReplies)).quoting(st.lastChange.Quote)}
	}),
	words: Text{"The replies in %s are older than the last failover, so only their settings were used.",
		"%s 里的回复早于最后一次故障转移，因此只采用了其中的设置。"},
	advice: oldRepliesAdvice,
}, {
	kind: "missing-nodes", standing: gap,
	test: inState(func(st *state) []match { return st.onlyMentioned(len(st.Timeline) > 0) }),
	words: Text{"No file could be matched to these nodes, which only others mention: %s.",
		"没有文件能对应到 %s，关于它们的信息都来自其他节点。"},
	advice: advice{text: Text{"Collect their logs. If you gave them, name each file after its node's host.",
		"请收集它们的日志。如果已经提供，请用节点的主机名给文件命名。"}},
}, {
	kind: "not-collected", standing: gap,
	test: inState(func(st *state) []match { return st.onlyMentioned(len(st.Timeline) == 0 && st.isCollected()) }),
	words: Text{"There are no replies from these nodes, which only others mention: %s.",
		"没有 %s 的回复，关于它们的信息都来自其他节点。"},
	advice: notCollectedAdvice,
}, {
	kind: "not-collected", standing: question, tense: Now,
	test:   inState(unansweredNodes),
	words:  Text{"collect got no replies from %s.", "collect 没有得到 %s 的回复。"},
	advice: notCollectedAdvice,
}, {
	kind: "not-collected", standing: question, tense: Now,
	test: inState(func(st *state) (all []match) {
		for _, s := range st.sources {
			all = append(all, matchIfAny(saying(s.node), selectQuotes([]Quote{s.noSecondSample}))...)
		}
		return all
	}),
	words:  Text{"%s answered collect once, but not a few seconds later.", "%s 回复了 collect 一次，但几秒之后就没有再回复。"},
	advice: oldRepliesAdvice,
}}

// inputRules are about the parts of the input that weren't read or understood.
var inputRules = []rule{{
	kind: "trimmed", standing: question, tense: Now, later: noteOnceReplied,
	test: inState(func(st *state) (all []match) {
		for _, s := range st.sources {
			if s.isTrimmed && len(s.entries) > 0 {
				all = append(all, saying(s.node).at(s.entries[0]).quoting(s.entries[0].Quote))
			}
		}
		return all
	}),
	words:  Text{"The log of %s has too many events. Those before this line are left out.", "%s 的日志事件太多，这一行之前的都已略去。"},
	advice: trimmedAdvice,
}, {
	kind: "trimmed", standing: question, tense: Now,
	test: inState(func(st *state) []match {
		if st.overflow == nil {
			return nil
		}
		return []match{saying(st.overflow.source.node, maxWatches).quoting(st.overflow.Quote)}
	}),
	words:  Text{"%s monitors over %d masters. The others weren't judged in full.", "%s 监控的主节点超过 %d 个，其余的没有完整分析。"},
	advice: trimmedAdvice,
}, {
	kind: "include", standing: gap,
	test: inEach(func(_ *state, n *Node) (match, bool) {
		d, ok := n.setting("include")
		return saying(n).quoting(d.Quote), ok
	}),
	words:  Text{"%s includes another file. Paths in the input are never opened.", "%s 引用了另一个文件。输入中出现的路径一律不会被打开。"},
	advice: advice{text: Text{"If that file matters, name it on the command line too.", "如果需要该文件，请把它也写在命令行上。"}},
}, {
	kind: "unread", standing: question, tense: Now,
	test:   inFile(func(f File) (match, bool) { return saying(f.Error), f.Error != Text{} }),
	words:  Text{"A file wasn't read to its end: %s.", "有文件没有读完：%s。"},
	advice: unreadAdvice,
}, {
	kind: "unread", standing: question, tense: Now, unless: foundAny,
	test: inFile(func(f File) (match, bool) { return saying(f.Name, f.firstWrapped), f.firstWrapped > 0 }),
	words: Text{"%s has wrapped lines, the first at line %d. Joining them may have changed numbers and names.",
		"%s 里有折行，最早在第 %d 行。拼接时数字和名称可能出错。"},
	advice: unreadAdvice,
}, {
	kind: "warnings", standing: question, tense: Now,
	test:  inState(unknownWarnings),
	words: Text{"No rule knows what some warnings mean. The first is: %s", "有些警告没有任何规则能解释，第一条是：%s"},
	advice: advice{
		text: Text{"Read those warnings, and add the server's whole log and the folder from `redislab collect redis://HOST:PORT`.",
			"请阅读这些警告，并补充服务器的完整日志和 `redislab collect redis://HOST:PORT` 生成的文件夹。"},
		collected: Text{"Read those warnings. The replies don't show whether they still matter.", "请阅读这些警告。从回复里看不出它们现在是否还有影响。"}},
}}

// The advice that stands in several entries, or is too long for one.
var (
	notCollectedAdvice = advice{text: Text{"missing.txt says why, unless you collected with --only. If they run, collect from a host that reaches them.",
		"原因见 missing.txt（使用 --only 时除外）。如果它们在运行，请在能连上它们的主机上收集。"}}
	elsewhereAdvice = advice{text: Text{"To watch it too, press + and name it.", "要一并观察它，请按 + 输入它的地址。"}}
	unwatchedAdvice = advice{text: Text{"Check that a node runs there, and that this machine can reach it.",
		"请确认那里有节点在运行，并且本机能连上它。"}}
	trimmedAdvice = advice{text: Text{"For an earlier incident, give only the part of the log around it.", "要分析更早的故障，请只提供那段时间的日志。"}}
	unreadAdvice  = advice{text: Text{"Copy or unpack that file again, and give it to explain as plain, unwrapped text. Split input that is too large.",
		"请重新复制或解压该文件，以没有折行的纯文本交给 explain。输入过大时请分批提供。"}}
)

// inFile is a test that looks at one file at a time.
type inFile func(File) (match, bool)

func (t inFile) matches(st *state, _ *rule) (all []match) {
	for _, f := range st.Files {
		if m, ok := t(f); ok {
			all = append(all, m)
		}
	}
	return all
}

// clusterOutage finds a node that considers the cluster down. A replica that is cut off says that too, while the masters serve.
func clusterOutage(st *state) (all []match) {
	for _, n := range st.members() {
		s := n.now()
		if s.outage.Line == 0 || s.reply == nil && (n.part == partOld || s.isDownInReplies) {
			continue
		}
		m := saying(n).about(n).quoting(s.outage)
		if s.role != view.Replica || !slices.ContainsFunc(st.masters(), func(o *Node) bool { return o.reports("cluster_state", "ok") }) {
			m.effect = stopsWrites
			return []match{m}
		}
		all = []match{m}
	}
	return all
}

// onlyMentioned finds the members that have no source, if the condition holds.
func (st *state) onlyMentioned(condition bool) []match {
	nodes := slices.DeleteFunc(st.members(), func(n *Node) bool { return len(n.sources) > 0 })
	if len(nodes) == 0 || !condition {
		return nil
	}
	return []match{saying(listOf(nodes))}
}

// unansweredNodes leaves out those that count as down, and those whose error is a finding.
func unansweredNodes(st *state) (all []match) {
	for _, q := range st.unanswered {
		addr, reason, _ := strings.Cut(q.Text, ": ")
		isFinding := slices.ContainsFunc(st.errors, func(e *seenError) bool { return e.quote.File == q.File && e.quote.Line == q.Line })
		s, m := st.byKey[addr].now(), saying(addr).quoting(q)
		m.addr = addr
		switch isWatched := len(st.observations) > 0; {
		case isWatched && reason == ElsewhereReason:
			m.lead = textf("%s is on another machine, so it isn't watched.", "%s 在另一台机器上，因此没有观察它。", addr)
			m.lacksWords, m.advice = true, &elsewhereAdvice
		case isWatched:
			m.lead = textf("Nothing is known about %s: %s.", "无法得知 %s 的状态：%s。", addr, reason)
			m.lacksWords, m.advice = true, &unwatchedAdvice
		case silencePattern.MatchString(reason):
			m.detail = textf("Other nodes are connected to it, so it may just have frozen, or clients may not reach that address either.",
				"其他节点与它仍有连接：它可能刚刚卡住，也可能客户端同样连不上这个地址。")
		}
		if s.reply == nil && !isFinding && (s.down == "" && st.byKey[addr] != nil || !silencePattern.MatchString(reason)) {
			all = append(all, m)
		}
	}
	return all
}

// unknownWarnings returns the first warning that may still matter. If servers logged them all before collect asked, it is only a note.
func unknownWarnings(st *state) []match {
	if len(st.unknown) == 0 {
		return nil
	}
	isOutranked := func(s *source) bool {
		return st.isCollectedAfter(&Entry{At: s.lastWarningAt, last: s.lastWarningAt, source: s, Untimed: s.isUntimed})
	}
	for _, g := range st.unknown {
		if g.hasLooseLines || slices.ContainsFunc(g.sources, func(s *source) bool { return !isOutranked(s) }) {
			return []match{saying(g.Quote.Text).quoting(g.Quote)}
		}
	}
	m := saying(st.unknown[0].Quote.Text).quoting(st.unknown[0].Quote)
	m.tense = Note
	return []match{m}
}

// unplacedLogs finds the logs that may be in another time zone: nothing compares, and they weren't written while the others were.
func unplacedLogs(st *state) []match {
	aligned := slices.DeleteFunc(slices.Clone(st.sources), func(s *source) bool { return !s.isAligned || s.kind != logSource })
	slices.SortFunc(aligned, func(x, y *source) int { return x.first.Compare(y.first) })
	ends := make([]time.Time, len(aligned)) // the latest end of the logs up to each one
	for i, s := range aligned {
		if ends[i] = s.last; i > 0 && ends[i-1].After(s.last) {
			ends[i] = ends[i-1]
		}
	}
	isPlaced := func(s *source) bool {
		i, _ := slices.BinarySearchFunc(aligned, s.last, func(o *source, t time.Time) int { return o.first.Compare(t) })
		return s.hasZone || s.kind == logSource && i > 0 && s.first.Before(ends[i-1])
	}
	var names []string
	for _, n := range st.unaligned {
		if !slices.ContainsFunc(n.sources, isPlaced) {
			names = appendNew(names, n.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []match{saying(listOf(names))}
}
