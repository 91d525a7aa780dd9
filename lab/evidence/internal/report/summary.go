package report

import (
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// Summary answers the first questions of someone on call.
type Summary struct {
	Writes   sentence.Text `json:"writes"`   // do they work?
	Master   sentence.Text `json:"master"`   // who is it?
	Happened sentence.Text `json:"happened"` // the cause, or what a good verdict covers
	Data     sentence.Text `json:"data"`     // was any lost?
	Next     sentence.Text `json:"next"`     // what to do now
}

// summarizer answers the questions of a Summary.
type summarizer struct {
	*state.State
	findings       []rules.Finding // the worst first
	unknowns, open []rules.Finding
}

func (z summarizer) summary() Summary {
	j := rules.Judgement{Findings: z.findings, Unknowns: z.unknowns}
	s := Summary{
		Writes: sentence.Text(j.Writes(z.State, nil)), Master: sentence.Text(j.Master(z.State)),
		Data: sentence.Text(z.data()),
	}
	var happened, next say.Text
	current, past := rules.WithTense(z.findings, rules.Now, rules.Latent), rules.WithTense(z.findings, rules.Past)
	switch {
	case len(current) > 0:
		happened, next = explainFirst(current, z.dated(current[0])), firstStep(current[0])
	case len(z.open) > 0:
		happened, next = say.Textf("Can't tell. %s", "无法判断。%s", z.dated(z.open[0])), firstStep(z.open[0])
	case len(past) > 0:
		happened = say.Textf("It works as of %s. Earlier%s: %s",
			"截至 %s 运行正常。此前%s：%s", endText(z.State), z.when(past[0]), past[0].Text)
		next = say.Textf("Nothing is urgent. The details of the earlier problems say how to prevent them.",
			"没有需要紧急处理的事。此前问题的详情里有预防的办法。")
		if !past[0].IsOver {
			next = firstStep(past[0])
		}
	default:
		happened = whatWorks(z.State)
		next = say.Textf("Nothing is urgent here. If clients still fail, add their error.",
			"这里没有需要紧急处理的事。如果客户端仍然报错，请把错误信息也提供进来。")
	}
	s.Happened, s.Next = sentence.Text(happened), sentence.Text(next)
	if isFragment(z.State) {
		return z.reported(s)
	}
	return s
}

// when returns a finding's time as an insertion, or nothing if it is unknown.
func (z summarizer) when(f rules.Finding) say.Text {
	if f.At.IsZero() {
		return say.Text{}
	}
	return say.Textf(", at %s", "（%s）", z.FormatTime(f.At))
}

// dated returns a finding's sentence after the date of its evidence, unless that is today's.
func (z summarizer) dated(f rules.Finding) say.Text {
	at := f.At
	if at.IsZero() {
		at, _ = z.End()
	}
	if at.IsZero() || z.IsToday(at) {
		return f.Text
	}
	return say.Textf("On %s: %s", "%s：%s", at.Format(time.DateOnly), f.Text)
}

// explainFirst adds to the words for the worst finding the symptom by which it stops writes or will hurt most.
func explainFirst(current []rules.Finding, words say.Text) say.Text {
	cause := current[0]
	symptoms := current[1:]
	if end := slices.IndexFunc(symptoms, func(f rules.Finding) bool { return f.Cause == "" }); end >= 0 {
		symptoms = symptoms[:end]
	}
	worst, ok := rules.WithEffect(symptoms, rules.StopsWrites)
	if !ok {
		worst = lists.First(symptoms, func(f rules.Finding) bool { return f.Tense == rules.Latent })
	}
	if cause.Effect&rules.StopsWrites != 0 {
		worst = rules.Finding{}
	}
	return sentence.Join(words, worst.Text)
}

func firstStep(f rules.Finding) say.Text {
	if len(f.Steps) > 0 {
		return f.Steps[0].Text
	}
	en, _, _ := strings.Cut(f.Fix.En, ". ")
	zh, _, _ := strings.Cut(f.Fix.Zh, "。")
	return sentence.Join(say.Text{En: strings.TrimSuffix(en, ".") + ".", Zh: zh + "。"}, f.Risk.Warning())
}

// data begins with what is lost or at risk now. It adds losses that are past, and evictions.
func (z summarizer) data() say.Text {
	all := slices.Concat(z.findings, z.unknowns)
	current, past := rules.WithTense(all, rules.Now, rules.Latent), rules.WithTense(all, rules.Past)
	if f, ok := rules.WithEffect(current, rules.LosesData); ok && z.Service.Name != "" {
		return say.Textf("Lost (%s).", "有丢失（%s）。", f.Where())
	} else if ok {
		return say.Textf("Lost (%s). Don't restart or resync anything before you have copied the data files.",
			"有丢失（%s）。复制数据文件之前，不要重启或重新同步任何节点。", f.Where())
	} else if f, ok := rules.WithEffect(current, rules.MayLoseData); ok && f.IsUnknown() {
		return say.Textf("Can't tell whether any is lost (%s).", "无法判断是否有数据丢失（%s）。", f.Where())
	} else if ok {
		return say.Textf("May be lost (%s).", "可能有丢失（%s）。", f.Where())
	}
	var risk, earlier, evicted say.Text
	copyFirst := say.Textf("Copy the data files before you restart or promote a node.", "重启或提升节点之前，请先复制数据文件。")
	if slices.ContainsFunc(z.Masters(), func(n *state.Node) bool { return n.Now().IsGone() }) {
		risk = sentence.Join(say.Textf("At risk while a master is missing.", "主节点缺失期间有丢失的风险。"), copyFirst)
	} else if rules.Has(z.findings, kinds.UnassignedSlots) {
		risk = sentence.Join(say.Textf("At risk if a master is missing.", "如果有主节点缺失，就有丢失的风险。"), copyFirst)
	} else if f, ok := rules.WithEffect(current, rules.RisksData); ok {
		risk = say.Textf("At risk in the next failure (%s).", "下一次故障时有丢失的风险（%s）。", f.Where())
	}
	if f, ok := rules.WithEffect(past, rules.LosesData); ok {
		earlier = say.Textf("Some was lost earlier%s (%s).", "此前%s有丢失（%s）。", z.when(f), f.Where())
	} else if f, ok := rules.WithEffect(past, rules.MayLoseData); ok {
		earlier = say.Textf("Can't tell whether any was lost earlier%s (%s).", "无法判断之前%s是否丢失过数据（%s）。", z.when(f), f.Where())
	} else if n := lists.First(z.Masters(), hasUnloggedChange); n != nil {
		earlier = say.Textf("Loss wasn't checked: %s was promoted or restarted, and its log is missing.",
			"没有检查是否丢失过数据：%s 曾被提升或重启，而材料里没有它的日志。", n)
	} else if risk == (say.Text{}) {
		earlier = z.noLoss()
	}
	if rules.Has(rules.WithTense(z.findings, rules.Note), kinds.Evictions) {
		evicted = say.Textf("Keys were evicted, which suits only a cache.", "有键被淘汰，这只适合缓存。")
	}
	return sentence.Join(risk, earlier, evicted)
}

// hasUnloggedChange reports whether a master continues an earlier replication history, and has no log. Only that log
// shows whether another node was ahead.
func hasUnloggedChange(master *state.Node) bool {
	reply := master.Reply()
	hasChanged := master.Part == state.NewMaster || reply.Source != nil && reply.Get("second_repl_offset") > 0
	isLog := func(s *state.Source) bool { return s.Kind == state.LogSource }
	return hasChanged && !slices.ContainsFunc(master.Sources, isLog)
}

func (z summarizer) noLoss() say.Text {
	switch {
	case len(z.Promotions) > 0 ||
		slices.ContainsFunc(z.Failovers, func(f state.Failover) bool { return f.Outcome == state.Replaced }):
		return say.Textf("No loss shows. Writes that hadn't reached the new master wouldn't show.",
			"看不出丢失，但尚未到达新主节点的写入不会留下痕迹。")
	case !slices.ContainsFunc(z.Sources, func(s *state.Source) bool { return s.HasStart && !s.IsSentinel }):
		return say.Textf("Unknown without the servers' whole logs.", "没有服务器的完整日志，无法判断。")
	}
	return say.Textf("No loss shows in this evidence.", "这些材料里看不出数据丢失。")
}

// whatWorks says what a good verdict covers.
func whatWorks(st *state.State) say.Text {
	c := st.Coverage()
	text, end := lastGoodNews(st), endText(st)
	switch {
	case !c.ShowsWork && st.HasOnlyWholeFiles():
		return say.Textf("The configuration has no known flaw. Nothing is known about the running nodes.",
			"配置没有已知的缺陷。运行中的节点情况未知。")
	case c.Replies > 0 && end != "":
		return say.Textf("%s. This covers the replies of %d of %d servers; nothing is known after %s.",
			"%[1]s。这只涵盖 %[3]d 台服务器中 %[2]d 台的回复，%[4]s 之后的情况未知。", text, c.Replies, c.Servers, end)
	case c.Replies > 0:
		return say.Textf("%s. This covers the replies of %d of %d servers.",
			"%[1]s。这只涵盖 %[3]d 台服务器中 %[2]d 台的回复。", text, c.Replies, c.Servers)
	case end != "":
		return say.Textf("%s; nothing is known after %s.", "%s；%s 之后的情况未知。", text, end)
	}
	return say.Textf("%s, as far as these lines go.", "%s（仅就这些内容而言）。", text)
}

// lastGoodNews returns the beginning of a sentence about the last failover, if there was one.
func lastGoodNews(st *state.State) say.Text {
	for _, f := range slices.Backward(st.Failovers) {
		var at say.Text
		if len(f.Lanes.Stages) > 0 && !st.EntryOf(f.Lanes.Stages[0]).Untimed {
			at = say.Textf(" at %s", "%s 的", st.FormatTime(f.Lanes.Stages[0].At))
		}
		switch f.Outcome {
		case state.Replaced:
			return say.Textf("The failover%s worked", "%s故障转移成功", at)
		case state.Recovered:
			return say.Textf("The master was considered down%s, and came back without a failover", "%s主节点曾被认为下线，后来自行恢复", at)
		}
	}
	switch {
	case len(st.Promotions) > 0:
		return say.Textf("%s was promoted, and no known problem shows",
			"%s 被提升为主节点，没有已知的问题", st.Promotions[len(st.Promotions)-1].Node)
	case len(st.Timeline) == 0:
		return say.Textf("No known problem", "没有已知的问题")
	}
	return say.Textf("No failover, and no known problem", "没有发生故障转移，也没有已知的问题")
}

// endText returns when the evidence ends, or "" if nothing has a time.
func endText(st *state.State) string {
	at, isUTC := st.End()
	zone, isZoneKnown := st.Zone()
	switch {
	case at.IsZero():
		return ""
	case isUTC && isZoneKnown && zone != 0: // the other times of the summary are those of the logs
		local := at.In(time.FixedZone("", int(zone.Seconds())))
		return st.FormatTime(at.Add(zone)) + local.Format(" UTC-07:00")
	case isUTC:
		return st.FormatTime(at) + " UTC"
	default:
		return st.FormatTime(at)
	}
}
