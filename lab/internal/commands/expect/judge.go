package expect

import (
	"cmp"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/lab/view"
)

// Writes says what has become of acknowledged writes.
type Writes struct {
	Acknowledged int
	Lost         int   // missing on the master
	AtRisk       int   // lost or kept, depending on which node a failover makes the master
	Err          error // why the writes could not be read back; Lost is then not reliable
}

// IsFinal reports whether a rule that is met stays so whatever happens later, because it only asks that something has happened.
func (r Rule) IsFinal() bool { return r.count.max == math.MaxInt || r.Subject == Outage && r.negated }

// JudgeWrites judges a rule about lost writes, and returns what was seen. A verdict must hold whatever becomes of the writes at risk.
func (r Rule) JudgeWrites(w Writes) (verdict.Verdict, say.Text) {
	switch {
	case w.Acknowledged == 0:
		return verdict.NotJudged, nothingWorked(view.LoadWrites)
	case w.Err != nil:
		return verdict.NotJudged, say.Textf("the writes can't be read back: %s", "无法读回写入的数据：%s", w.Err)
	}
	seen := say.Textf("%d of %d acknowledged writes lost", "%[2]d 次已确认的写入中丢失 %[1]d 次", w.Lost, w.Acknowledged)
	if w.AtRisk > 0 {
		seen = say.Textf("%s, and a failover can still lose %d more; let the scenario run longer",
			"%s，故障转移还可能再丢失 %d 次；请让场景运行得更久", seen, w.AtRisk)
	}
	if r.count.has(w.Lost) != r.count.has(w.Lost+w.AtRisk) {
		return verdict.NotJudged, seen
	}
	return verdict.Of(r.count.has(w.Lost)), seen
}

func nothingWorked(kind view.LoadKind) say.Text {
	if kind == view.LoadReads {
		return say.Textf("no read was answered, so this proves nothing", "没有任何读取得到响应，因此什么也证明不了")
	}
	return say.Textf("no write was acknowledged, so this proves nothing", "没有任何写入得到确认，因此什么也证明不了")
}

func loadWasStopped() say.Text {
	return say.Textf("the load was stopped, so the lab wasn't watching; give this line a time before the stop",
		"负载曾被停止，那段时间无人观察；请给这一行加上停止之前的时间")
}

// Unwatched returns the verdict on lost writes if the load wasn't writing during something that can lose them.
func (r Rule) Unwatched(outcome verdict.Verdict, seen, what say.Text) (verdict.Verdict, say.Text) {
	if outcome == verdict.NotJudged || r.IsFinal() == (outcome == verdict.Passed) { // more lost writes would change nothing
		return outcome, seen
	}
	return verdict.NotJudged, say.Textf("%s, but the load was stopped during %s, so no write was at risk; stop it later, or not at all",
		"%s，但 %s 发生时负载已停止，没有写入面临风险；请推迟停止负载，或不要停止", seen, what)
}

// JudgeOutage judges a rule about outages by its load. The true outage is at least as long as requests failed or waited, and at most as
// long as the gap between two that worked. A limit in between can't be judged, nor one that a lasting outage may still reach.
func (r Rule) JudgeOutage(s view.LoadStatus) (verdict.Verdict, say.Text) {
	least := max(s.Longest, s.Slowest)
	seen := say.Textf("the longest outage lasted %s", "最长的中断持续了 %s", seconds(least))
	switch {
	case s.Without > 0 && r.Load == view.LoadReads:
		seen = say.Textf("reads have been failing for %s, and the outage is not over", "读取已中断 %s，且尚未恢复", seconds(s.Without))
	case s.Without > 0:
		seen = say.Textf("writes have been failing for %s, and the outage is not over", "写入已中断 %s，且尚未恢复", seconds(s.Without))
	case s.Done == 0:
		return verdict.NotJudged, nothingWorked(r.Load)
	case s.Slowest > s.Longest && s.Slowest >= min(r.Limit, 100*time.Millisecond):
		seen = say.Textf("a request waited %s for its answer", "有一个请求等了 %s才得到响应", seconds(least))
	case s.Longest == 0:
		seen = say.Textf("no outage in %d requests", "%d 个请求中没有出现中断", s.Done)
	}
	switch {
	case least >= r.Limit:
		return verdict.Of(r.negated), seen
	case s.Without > 0:
		return verdict.NotJudged, seen
	case s.LongestGap < r.Limit:
		return verdict.Of(!r.negated), seen
	case s.WasStopped:
		return verdict.NotJudged, loadWasStopped()
	}
	return verdict.NotJudged, say.Textf("%s, but two answers were %s apart; change the limit, or measure more finely with \"0s load %s 1000\"",
		"%s，但两次响应之间相隔 %s；请修改时限，或用 \"0s load %s 1000\" 测得更细", seen, s.LongestGap.Round(time.Millisecond), r.Load)
}

func seconds(d time.Duration) say.Text {
	if d < 100*time.Millisecond {
		return say.Textf("%d ms", "%d 毫秒", d.Milliseconds())
	}
	return say.Textf("%.1f s", "%.1f 秒", d.Seconds())
}

// IsOpen reports whether an outage still lasts that has not reached the rule's limit.
func (r Rule) IsOpen(s view.LoadStatus) bool { return s.Without > 0 && s.Longest < r.Limit }

// JudgeErrors judges a rule about the errors of all loads together.
func (r Rule) JudgeErrors(loads []view.LoadStatus) (verdict.Verdict, say.Text) {
	all := view.LoadStatus{Errors: map[string]int{}}
	for _, s := range loads {
		all.Done, all.WasStopped = all.Done+s.Done, all.WasStopped || s.WasStopped
		for kind, n := range s.Errors {
			all.Errors[kind] += n
		}
	}
	count := all.Failed()
	seen := say.Textf("%d of %d requests failed", "%[2]d 个请求中有 %[1]d 个失败", count, all.Done+count)
	for _, kind := range slices.Sorted(maps.Keys(all.Errors)) {
		seen = say.Textf("%s, %s %d", "%s，%s %d", seen, kind, all.Errors[kind])
	}
	if r.text != "" {
		count = all.Errors[r.text]
	}
	switch {
	case !r.count.has(count), r.IsFinal():
	case all.Done == 0:
		return verdict.NotJudged, nothingWorked(r.Load)
	case all.WasStopped:
		return verdict.NotJudged, loadWasStopped()
	}
	return verdict.Of(r.count.has(count)), seen
}

// JudgeMaster judges a rule about the master. With an error, there is no master, and no such rule is met.
func (r Rule) JudgeMaster(m view.Mastership, err error) (verdict.Verdict, say.Text) {
	if err != nil {
		return verdict.Failed, say.Textf("%s", "%s", err)
	}
	seen := say.Textf("the master is %s", "主节点是 %s", m.Node)
	if len(m.Deposed) > 0 {
		seen = say.Textf("%s; %s still acts as one", "%s；%s 仍自认为是主节点", seen, strings.Join(m.Deposed, ", "))
	}
	return verdict.Of((m.Node == r.Node) != r.negated), seen
}

// JudgeState judges a rule about a node's state. A paused node is neither up nor down.
func (r Rule) JudgeState(n view.NodeView) (verdict.Verdict, say.Text) {
	return verdict.Of(r.negated && n.Ended() || !r.negated && n.State == view.StateUp), say.Textf("%s is %s", "%s %s", r.Node, n.State)
}

// JudgeRole judges a rule about the role that a node reports itself. A replica of a named master also needs its link to be up.
// isCut says that the lab has cut that link, which the replica notices only after repl-timeout.
func (r Rule) JudgeRole(n view.NodeView, isCut bool) (verdict.Verdict, say.Text) {
	switch {
	case n.Ended():
		return verdict.Failed, say.Textf("%s is %s", "%s %s", r.Node, n.State)
	case !n.Answers() || n.RunID == "":
		return verdict.NotJudged, say.Textf("%s does not answer", "%s 没有响应", r.Node)
	case n.Role != view.Replica:
		return verdict.Of(n.Role == r.role), say.Textf("%s has the role %s", "%s 的角色是 %s", r.Node, n.Role)
	case r.follows != "" && isCut:
		return verdict.Failed, say.Textf("%s is a replica of %s, but the lab has cut their link",
			"%s 是 %s 的从节点，但实验环境已切断它们之间的链路", r.Node, n.MasterID)
	}
	return verdict.Of(n.Role == r.role && (r.follows == "" || r.follows == n.MasterID && n.LinkStatus == "up")),
		say.Textf("%s is a replica of %s, and its link is %s", "%s 是 %s 的从节点，链路状态为 %s", r.Node, cmp.Or(n.MasterID, "?"), n.LinkStatus)
}

// JudgeRestarts judges a rule about how often a node was started again. isDue says that its orchestrator is about to do so once more.
func (r Rule) JudgeRestarts(count int, isDue bool) (verdict.Verdict, say.Text) {
	seen := say.Textf("restarts of %s: %d", "%s 的重启次数：%d", r.Node, count)
	if isDue && count <= r.count.max && !(r.IsFinal() && r.count.has(count)) {
		return verdict.NotJudged, say.Textf("%s, and another is due; let the scenario run longer", "%s，且即将再次重启；请让场景运行得更久", seen)
	}
	return verdict.Of(r.count.has(count)), seen
}

// NodeLog is what a node has logged so far.
type NodeLog struct {
	Node, Text string
	IsSentinel bool
	Level      LogLevel // the highest that the node has had
}

var (
	sentinelEventPattern = regexp.MustCompile(`^(\+[a-z]|-(sdown|odown|tilt|failover-abort))`)
	wildcardPattern      = regexp.MustCompile(`\w\*|\*\w|\.[*+]|[|\\]|^\^|\$$|^/.*/$| or [+-]`)
	commentPattern       = regexp.MustCompile(`(\s(//|--|;|/\*|<-)\s?|\s\s|#).*$`)
	nodeIDPattern        = regexp.MustCompile(`(^| )(node|sentinel)-\d+( |$)`)
)

// JudgeLog judges a rule about logs. Case and the width of spaces don't matter.
func (r Rule) JudgeLog(logs []NodeLog) (verdict.Verdict, say.Text) {
	count, lines, first := 0, 0, ""
	for _, log := range logs {
		for line := range strings.Lines(log.Text) {
			lines, line = lines+1, strings.Join(strings.Fields(line), " ")
			if strings.Contains(strings.ToLower(line), r.text) {
				count, first = count+1, cmp.Or(first, line)
			}
		}
	}
	quiet := slices.IndexFunc(logs, func(log NodeLog) bool {
		return log.Level > levelOf(r.text) && (log.IsSentinel || !sentinelEventPattern.MatchString(r.text))
	})
	// At the level warning, a healthy node may have logged nothing.
	switch empty := slices.IndexFunc(logs, func(log NodeLog) bool { return log.Text == "" && log.Level != Warning }); {
	case strings.TrimSpace(r.text) == "":
		return verdict.NotJudged, say.Textf("the text is empty; # begins a comment", "文本为空；# 之后是注释")
	case quiet >= 0 && count <= r.count.max && !(r.IsFinal() && r.count.has(count)):
		return verdict.NotJudged, say.Textf("the loglevel or logfile of %s may have hidden that line; keep loglevel=%s from the start",
			"%s 的 loglevel 或 logfile 可能隐藏了这样的行；请从启动起一直使用 loglevel=%s", logs[quiet].Node, min(levelOf(r.text), Notice))
	case count > 0:
		return verdict.Of(r.count.has(count)), say.Textf("%d×, first: %s", "%d 次，第一次：%s", count, first)
	case empty >= 0:
		return verdict.NotJudged, say.Textf("the log of %s is empty; check logfile and loglevel", "%s 的日志为空；请检查 logfile 和 loglevel", logs[empty].Node)
	case wildcardPattern.MatchString(r.text):
		return verdict.NotJudged, say.Textf("the text is not a pattern; write the words as they are logged", "文本不支持通配符；请照日志原样书写")
	case nodeIDPattern.MatchString(r.text):
		return verdict.NotJudged, say.Textf("a log names a node by its address; write {host:NODE} and {port:NODE}",
			"日志用地址来指代节点；请写 {host:NODE} 和 {port:NODE}")
	case sentinelEventPattern.MatchString(r.text) && !slices.ContainsFunc(logs, func(log NodeLog) bool { return log.IsSentinel }):
		return verdict.NotJudged, say.Textf("only a sentinel logs that; name one, or any", "只有哨兵会记录这样的日志；请指定哨兵，或写 any")
	}
	seen := say.Textf("no such line among %d", "%d 行日志中没有这样的行", lines)
	if comment := commentPattern.FindString(r.text); comment != "" {
		seen = say.Textf("%s; warning: %q counts as text, since only # after a space begins a comment",
			"%s；警告：%q 被当作文本，因为只有空格后的 # 才表示注释", seen, strings.TrimSpace(comment))
	}
	return verdict.Of(r.count.has(0)), seen
}
