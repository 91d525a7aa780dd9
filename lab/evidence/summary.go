package evidence

import (
	"slices"
	"strings"
	"time"

	"redislab/lab/internal/lists"
	"redislab/lab/view"
)

// summarizer answers the questions of a Summary.
type summarizer struct {
	*state
	findings       []Finding // the worst first
	unknowns, open []Finding
}

func withTense(list []Finding, tenses ...Tense) []Finding {
	return lists.Filter(list, func(f Finding) bool { return slices.Contains(tenses, f.Tense) })
}

func (z summarizer) summary() Summary {
	s := Summary{Writes: z.writes(), Master: z.master(), Data: z.data()}
	current, past := withTense(z.findings, Now, Latent), withTense(z.findings, Past)
	switch {
	case len(current) > 0:
		s.Happened, s.Next = explainFirst(current, z.dated(current[0])), current[0].firstStep()
	case len(z.open) > 0:
		s.Happened, s.Next = textf("Can't tell. %s", "无法判断。%s", z.dated(z.open[0])), z.open[0].firstStep()
	case len(past) > 0:
		s.Happened = textf("It works as of %s. Earlier%s: %s", "截至 %s 运行正常。此前%s：%s", z.endText(), z.when(past[0]), past[0].Text)
		s.Next = textf("Nothing is urgent. The details of the earlier problems say how to prevent them.", "没有需要紧急处理的事。此前问题的详情里有预防的办法。")
		if !past[0].IsOver {
			s.Next = past[0].firstStep()
		}
	default:
		s.Happened, _ = z.whatWorks()
		s.Next = textf("Nothing is urgent here. If clients still fail, add their error.", "这里没有需要紧急处理的事。如果客户端仍然报错，请把错误信息也提供进来。")
	}
	if z.isFragment() {
		return z.reported(s)
	}
	return s
}

// when returns a finding's time as an insertion, or nothing if it is unknown.
func (z summarizer) when(f Finding) Text {
	if f.At.IsZero() {
		return Text{}
	}
	return textf(", at %s", "（%s）", z.formatTime(f.At))
}

// dated returns a finding's sentence after the date of its evidence, unless that is today's.
func (z summarizer) dated(f Finding) Text {
	at := f.At
	if at.IsZero() {
		at, _ = z.end()
	}
	if at.IsZero() || z.isToday(at) {
		return f.Text
	}
	return textf("On %s: %s", "%s：%s", at.Format(time.DateOnly), f.Text)
}

// explainFirst adds to the words for the worst finding the symptom by which it stops writes or will hurt most.
func explainFirst(current []Finding, words Text) Text {
	cause := current[0]
	symptoms := current[1:]
	if end := slices.IndexFunc(symptoms, func(f Finding) bool { return f.Cause == "" }); end >= 0 {
		symptoms = symptoms[:end]
	}
	worst, ok := withEffect(symptoms, stopsWrites)
	if !ok {
		worst = lists.First(symptoms, func(f Finding) bool { return f.Tense == Latent })
	}
	if cause.effect&stopsWrites != 0 {
		worst = Finding{}
	}
	return joinSentences(words, worst.Text)
}

func (f Finding) firstStep() Text {
	if len(f.Steps) > 0 {
		return f.Steps[0].Text
	}
	en, _, _ := strings.Cut(f.Fix.En, ". ")
	zh, _, _ := strings.Cut(f.Fix.Zh, "。")
	return Text{strings.TrimSuffix(en, ".") + ".", zh + "。"}
}

// where names a finding briefly.
func (f Finding) where() Text {
	if len(f.nodes) == 0 {
		return Text{f.Kind, f.Kind}
	}
	if f.Kind == "unknown" { // of a failover
		return textf("%s is down", "%s 已下线", f.nodes[0])
	}
	return textf("%s on %s", "%[2]s：%[1]s", f.Kind, f.nodes[0])
}

func (z summarizer) writes() Text {
	now := withTense(z.findings, Now)
	if f, ok := withEffect(now, stopsWrites); ok {
		return textf("They fail, as last seen (%s).", "就最后的情况看，写入失败（%s）。", f.where())
	} else if f, ok := withEffect(now, failsWrites); ok {
		return textf("Some clients fail now (%s).", "现在有客户端正在失败（%s）。", f.where())
	} else if f, ok := withEffect(withTense(z.findings, Now, Latent), failedWrites); ok {
		return textf("Some commands failed (%s). Whether they still do is unknown.", "有命令失败（%s），现在是否仍然如此未知。", f.where())
	}
	masters := z.masters()
	areCollected := len(masters) > 0 && !slices.ContainsFunc(masters, func(n *Node) bool { return n.now().reply == nil || !n.now().reply.isCollected })
	isIdle := func(n *Node) bool {
		written, _ := n.now().reply.growth((*source).writes)
		return written <= 0
	}
	mayConcernMaster := func(f Finding) bool { return len(f.nodes) == 0 || f.nodes[0].Role != view.Replica }
	switch {
	case areCollected && !slices.ContainsFunc(masters, isIdle):
		return textf("They work: writes succeeded while collect watched.", "写入正常：collect 采样期间有写入成功。")
	case areCollected && !slices.ContainsFunc(withTense(z.open, Now), mayConcernMaster):
		return textf("The replies show nothing that refuses them. No write was tried.", "回复里没有会拒绝写入的情况，但没有实际尝试写入。")
	case !z.isCollected() && len(z.Failovers) > 0 && z.Failovers[len(z.Failovers)-1].Outcome == Replaced:
		return textf("A new master took over. Whether clients found it is unknown.", "新的主节点已接替，客户端是否找到了它未知。")
	}
	return textf("Unknown: the evidence doesn't show it.", "未知：材料里看不出来。")
}

func (z summarizer) master() Text {
	masters := z.masters()
	switch {
	case found("no-master")(z.findings):
		return textf("None.", "没有。")
	case len(masters) == 0:
		return textf("Unknown.", "未知。")
	}
	return describeMasters(masters)
}

func describeMasters(masters []*Node) Text {
	var names []Text
	for _, n := range masters {
		name := Text{n.String(), n.String()}
		if n.isAnonymous() {
			name = textf("a server whose address isn't in the evidence", "材料里没有给出地址的服务器")
		}
		if n.now().isGone() {
			name = textf("%s (reported down)", "%s（被报告为下线）", name)
		}
		names = append(names, name)
	}
	return listOf(slices.Compact(names))
}

// data begins with what is lost or at risk now. It adds losses that are past, and evictions.
func (z summarizer) data() Text {
	all := slices.Concat(z.findings, z.unknowns)
	current, past := withTense(all, Now, Latent), withTense(all, Past)
	if f, ok := withEffect(current, losesData); ok && z.service != "" {
		return textf("Lost (%s).", "有丢失（%s）。", f.where())
	} else if ok {
		return textf("Lost (%s). Don't restart or resync anything before you have copied the data files.",
			"有丢失（%s）。复制数据文件之前，不要重启或重新同步任何节点。", f.where())
	} else if f, ok := withEffect(current, mayLoseData); ok {
		return textf("May be lost (%s).", "可能有丢失（%s）。", f.where())
	}
	var risk, earlier, evicted Text
	if found("unassigned-slots")(z.findings) || slices.ContainsFunc(z.masters(), func(n *Node) bool { return n.now().isGone() }) {
		risk = textf("At risk while a master is missing. Copy the data files before you restart or promote a node.",
			"主节点缺失期间有丢失的风险。重启或提升节点之前，请先复制数据文件。")
	} else if f, ok := withEffect(current, risksData); ok {
		risk = textf("At risk in the next failure (%s).", "下一次故障时有丢失的风险（%s）。", f.where())
	}
	if f, ok := withEffect(past, losesData); ok {
		earlier = textf("Some was lost earlier%s (%s).", "此前%s有丢失（%s）。", z.when(f), f.where())
	} else if f, ok := withEffect(past, mayLoseData); ok {
		earlier = textf("Some may have been lost earlier%s (%s).", "此前%s可能有丢失（%s）。", z.when(f), f.where())
	} else if risk == (Text{}) {
		earlier = z.noLoss()
	}
	if found(kindEvictions)(withTense(z.findings, Note)) {
		evicted = textf("Keys were evicted, which suits only a cache.", "有键被淘汰，这只适合缓存。")
	}
	return joinSentences(risk, earlier, evicted)
}

func (z summarizer) noLoss() Text {
	switch {
	case len(z.promotions) > 0 || slices.ContainsFunc(z.Failovers, func(f Failover) bool { return f.Outcome == Replaced }):
		return textf("No loss shows. Writes that hadn't reached the new master wouldn't show.", "看不出丢失，但尚未到达新主节点的写入不会留下痕迹。")
	case !slices.ContainsFunc(z.sources, func(s *source) bool { return s.hasStart && !s.isSentinel }):
		return textf("Unknown without the servers' whole logs.", "没有服务器的完整日志，无法判断。")
	}
	return textf("No loss shows in this evidence.", "这些材料里看不出数据丢失。")
}

// whatWorks says what a good verdict would cover. It returns false if the evidence shows nothing at work.
func (st *state) whatWorks() (text Text, ok bool) {
	servers, replies := 0, 0
	for _, n := range st.members() {
		s := n.now()
		isRunning := s.ended == "" && s.run != nil && (s.run.ready != nil && s.role == view.Master || s.status == linkUp || n.part == partNew)
		isWatching := slices.ContainsFunc(n.sortedWatches(), func(w *watch) bool {
			return len(w.replicas) > 0 && w.addrSource != nil && w.addrSource.kind != configSource || w.replicaCount > 0
		})
		hasReplied := s.reply != nil && (s.role == view.Master || s.status == linkUp || s.reply.info["cluster_state"] == "ok")
		if ok = ok || isRunning || isWatching || hasReplied || len(n.Slots) > 0; !n.isSentinel {
			servers++
		}
		if hasReplied {
			replies++
		}
	}
	text, end := st.lastGoodNews(), st.endText()
	switch ok = ok || len(st.Failovers) > 0; {
	case !ok && st.hasOnlyWholeFiles():
		return textf("The configuration has no known flaw. Nothing is known about the running nodes.", "配置没有已知的缺陷。运行中的节点情况未知。"), true
	case replies > 0 && end != "":
		return textf("%s. This covers the replies of %d of %d servers; nothing is known after %s.",
			"%[1]s。这只涵盖 %[3]d 台服务器中 %[2]d 台的回复，%[4]s 之后的情况未知。", text, replies, servers, end), ok
	case replies > 0:
		return textf("%s. This covers the replies of %d of %d servers.", "%[1]s。这只涵盖 %[3]d 台服务器中 %[2]d 台的回复。", text, replies, servers), ok
	case end != "":
		return textf("%s; nothing is known after %s.", "%s；%s 之后的情况未知。", text, end), ok
	}
	return textf("%s, as far as these lines go.", "%s（仅就这些内容而言）。", text), ok
}

// lastGoodNews returns the beginning of a sentence about the last failover, if there was one.
func (st *state) lastGoodNews() Text {
	for _, f := range slices.Backward(st.Failovers) {
		var at Text
		if len(f.Stages) > 0 && !st.entryOf(f.Lanes.Stages[0]).Untimed {
			at = textf(" at %s", "%s 的", st.formatTime(f.Stages[0].At))
		}
		switch f.Outcome {
		case Replaced:
			return textf("The failover%s worked", "%s故障转移成功", at)
		case Recovered:
			return textf("The master was considered down%s, and came back without a failover", "%s主节点曾被认为下线，后来自行恢复", at)
		}
	}
	switch {
	case len(st.promotions) > 0:
		return textf("%s was promoted, and no known problem shows", "%s 被提升为主节点，没有已知的问题", st.promotions[len(st.promotions)-1].node)
	case len(st.Timeline) == 0:
		return textf("No known problem", "没有已知的问题")
	}
	return textf("No failover, and no known problem", "没有发生故障转移，也没有已知的问题")
}

func (st *state) hasOnlyWholeFiles() bool {
	return len(st.sources) > 0 && !slices.ContainsFunc(st.sources, func(s *source) bool { return s.kind != configSource }) &&
		!slices.ContainsFunc(st.Files, func(f File) bool { return f.NotUnderstood > 0 })
}

// endText returns when the evidence ends, or "" if nothing has a time.
func (st *state) endText() string {
	switch at, isUTC := st.end(); {
	case at.IsZero():
		return ""
	case isUTC:
		return st.formatTime(at) + " UTC"
	default:
		return st.formatTime(at)
	}
}
