package explain

import (
	"cmp"
	"slices"
	"strings"

	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/twin"
	"redislab/lab/verdict"
	"redislab/lab/view"
)

func countFailures(all []twin.Failure, matches func(twin.Failure) bool) (count int) {
	for _, f := range all {
		if matches(f) {
			count++
		}
	}
	return count
}

func isFlaw(r *twin.Report, text evidence.Text) bool {
	return slices.ContainsFunc(r.Flaws, func(f twin.Flaw) bool { return f.Text == text })
}

func (p WhatIf) headline(r *twin.Report) string {
	var sentences, stopped []string
	add := func(count int, en, zh string) {
		if count > 0 {
			sentences = append(sentences, p.say(en, zh, count, len(r.Failures)))
		}
	}
	for _, f := range r.Flaws {
		stopped = append(stopped, f.CannotStart...)
	}
	switch {
	case len(stopped) > 0:
		sentences = append(sentences, p.say("CAN'T START: %s.", "无法启动：%s。", p.list(slices.Compact(slices.Sorted(slices.Values(stopped))))))
	case len(r.Flaws) > 0:
		sentences = append(sentences, p.say("The deployment files are flawed.", "部署文件有缺陷。"))
	case len(r.Symptoms) > 0:
		sentences = append(sentences, p.say("BROKEN NOW, before any failure: see redislab explain.",
			"还没有发生故障就已经不正常：请查看 redislab explain。"))
	case len(r.Differences) > 0:
		sentences = append(sentences, p.say("Can't tell: the twin differs from your deployment.", "无法判断：孪生环境与你的部署不一致。"))
	}
	failed := r.Failed()
	down := countFailures(failed, func(f twin.Failure) bool { return !f.IsBack && !f.NeedsFastDNS() })
	slow := countFailures(failed, func(f twin.Failure) bool { return !f.IsBack && f.NeedsFastDNS() })
	emptied := countFailures(failed, func(f twin.Failure) bool {
		return f.IsBack && f.LosesData() && !r.Limits.Excuses(f)
	})
	weakened := countFailures(r.Failures, func(f twin.Failure) bool { return f.Verdict == verdict.Passed && len(f.Unsynced) > 0 })
	unmodelled := countFailures(r.Failures, func(f twin.Failure) bool { return len(f.Unmodelled) > 0 })
	add(down, "Writes don't come back after %d of %d single failures.", "%[2]d 种单点故障中，有 %[1]d 种发生后写入无法恢复。")
	add(slow, "After %d of %d single failures, writes come back only if your DNS is fast.", "%[2]d 种单点故障中，有 %[1]d 种只在 DNS 够快时才能恢复写入。")
	add(emptied, "DATA LOSS: stored data is lost in %d of %d single failures.", "数据丢失：%[2]d 种单点故障中，有 %[1]d 种会清除已有的数据。")
	add(len(failed)-down-slow-emptied, "%d of %d single failures exceed your limits.", "%[2]d 种单点故障中，有 %[1]d 种超出了你的限制。")
	add(weakened, "After %d of %d single failures, a node doesn't get back in sync.", "%[2]d 种单点故障中，有 %[1]d 种发生后有节点无法恢复同步。")
	add(unmodelled, "Can't tell for %d of %d single failures: they depend on keys that the twin doesn't model.",
		"%[2]d 种单点故障中，有 %[1]d 种无法判断：它们取决于孪生环境没有建模的配置项。")
	if len(sentences) == 0 && r.Verdict == verdict.NotJudged {
		return p.say("Can't tell: after some failures, the lost writes couldn't be counted.", "无法判断：有些故障之后无法统计丢失的写入。")
	}
	if len(sentences) == 0 && len(outsideVerdict(r)) > 0 {
		return p.say("Writes come back after each of %d single failures, if the containers can start.", "只要容器能够启动，%d 种单点故障之后写入都能恢复。", len(r.Failures))
	}
	return cmp.Or(strings.Join(sentences, " "), p.say("Writes come back after each of %d single failures.", "%d 种单点故障之后，写入都能恢复。", len(r.Failures)))
}

// verdict has the headline with what it doesn't cover, and then the failures that matter.
func (p WhatIf) verdict(r *twin.Report) []block {
	b := block{Heading: p.headline(r), IsBad: r.Verdict != verdict.Passed}
	for _, f := range r.Flaws {
		b.Notes = append(b.Notes, "- "+f.Text.In(p.Lang))
	}
	b.Notes = append(b.Notes, p.bullets(r.Symptoms)...)
	if len(r.Failures) == 0 {
		return append([]block{b}, p.unchecked(r)...)
	}
	shown := slices.MaxFunc(r.Failures, func(x, y twin.Failure) int { return cmp.Or(x.Lost-y.Lost, cmp.Compare(x.Outage, y.Outage)) })
	if failed := r.Failed(); len(failed) > 0 {
		shown = failed[0]
	} else if !b.IsBad {
		longest := slices.MaxFunc(r.Failures, func(x, y twin.Failure) int { return cmp.Compare(x.Outage, y.Outage) })
		b.Notes = []string{p.say("In the trials, the longest outage was %.1f s, and the largest loss was %d acknowledged writes.",
			"试验中最长中断 %.1f 秒，最大的一次丢失了 %d 次已确认的写入。", longest.Outage.Seconds(), shown.Lost)}
	}
	b.Notes = slices.Concat(b.Notes, p.caveats(r), p.worstCase(r))
	blocks := slices.Concat([]block{b}, p.unchecked(r), p.causes(r), p.unmodelled(r), p.present(r))
	if r == p.Report {
		blocks = append(blocks, block{Heading: p.say("These files can't show:", "从这些文件看不出："), Notes: p.bullets(r.Twin.Unseen)})
	}
	if shown.File == "" {
		return blocks
	}
	return append(blocks, block{Picture: []string{p.say("Each failure has a scenario. To watch one:", "每种故障都有场景文件。观看其中一个："),
		"redislab play " + say.ShellPath(shown.File)}})
}

// worstCase says what persistence allows to be lost, unless a failure's own block says that or worse.
func (p WhatIf) worstCase(r *twin.Report) []string {
	restarts := slices.DeleteFunc(slices.Clone(r.Failures), func(f twin.Failure) bool { return f.WorstCase == nil || f.Verdict == verdict.Failed })
	if len(restarts) == 0 {
		return nil
	}
	worst := slices.MaxFunc(restarts, func(x, y twin.Failure) int { return cmp.Compare(x.MostLost(), y.MostLost()) })
	if worst.MostLost() <= worst.Lost || r.Verdict != verdict.Passed && !worst.WorstCase.OfSnapshots { // seconds don't matter then
		return nil
	}
	return []string{worst.WorstCase.Text().In(p.Lang)}
}

func (p WhatIf) caveats(r *twin.Report) []string {
	notes := p.bullets(r.Differences)
	if len(r.Differences) > 0 {
		notes = append(notes, p.say("Fix these or add what is missing, and try again.", "请修复这些问题或补全输入后再试。"))
	}
	if excused := countFailures(r.Failures, r.Limits.Excuses); excused > 0 {
		notes = append(notes, p.say("A restart loses stored data in %d of these failures, which --max-lost all accepts.",
			"有 %d 种故障中，重启会清除已有的数据；--max-lost all 接受了这种丢失。", excused))
	} else if losesOnlyAtRestarts(r) {
		notes = append(notes, p.say("If this is a cache that may restart empty, say so with --max-lost all.",
			"如果这是允许重启后为空的缓存，请加上 --max-lost all。"))
	}
	if len(r.Crowded) > 0 {
		notes = append(notes, p.say("After a failover, move the master back. Otherwise one of these may hold half of the masters, and take the cluster down: %s.",
			"故障转移之后请把主节点切回：否则 %s 可能集中半数主节点，一旦故障整个集群都会停止。", p.list(r.Crowded)))
	}
	sentinels := slices.DeleteFunc(slices.Clone(r.Twin.Nodes), func(n *twin.Node) bool { return n.Role != view.SentinelRole })
	if len(sentinels) == 1 && r.Verdict == verdict.Passed {
		notes = append(notes, p.say("There is only one sentinel. While it is down, nothing replaces a dead master.", "哨兵只有一个。它停止期间，主节点宕机后不会有故障转移。"))
	}
	if setting := r.Twin.AssumedTimeout(); setting != "" {
		notes = append(notes, p.say("The outages assume the default %s. If yours differs, add your configuration or use --set.",
			"中断时长按默认值 %s 计算。如果你的值不同，请补上配置文件或使用 --set。", setting))
	}
	return notes
}

// losesOnlyAtRestarts reports whether all failures that have failed are restarts after which writes are back.
func losesOnlyAtRestarts(r *twin.Report) bool {
	failed, cache := r.Failed(), twin.Limits{AcceptsEmptyRestart: true}
	excusable := countFailures(failed, func(f twin.Failure) bool { return f.IsBack && cache.Excuses(f) })
	return excusable > 0 && excusable == len(failed)
}

// outsideVerdict returns the keys that aren't modelled and bear on no failure, such as those that decide whether a container starts.
func outsideVerdict(r *twin.Report) []twin.Unmodelled {
	return slices.DeleteFunc(slices.Clone(r.Unmodelled), func(u twin.Unmodelled) bool {
		return slices.ContainsFunc(r.Failures, func(f twin.Failure) bool { return slices.Contains(f.Unmodelled, u.Key) })
	})
}

// unchecked names the keys that the verdict doesn't cover, with one note for each reason.
func (p WhatIf) unchecked(r *twin.Report) []block {
	var reasons []evidence.Text
	keys := map[evidence.Text][]string{}
	for _, u := range outsideVerdict(r) {
		if keys[u.Why] == nil {
			reasons = append(reasons, u.Why)
		}
		keys[u.Why] = append(keys[u.Why], "`"+u.Key+"`")
	}
	if len(reasons) == 0 || r != p.Report {
		return nil
	}
	b := block{Heading: p.say("The verdict doesn't cover these. Check them yourself:", "结论不涵盖以下各项，请自行检查：")}
	for _, why := range reasons {
		b.Notes = append(b.Notes, strings.TrimSpace(p.say("- %s. %s", "- %s。%s", p.list(keys[why]), why.In(p.Lang))))
	}
	return []block{b}
}

// unmodelled names the keys because of which failures aren't judged, and says how those end without them.
func (p WhatIf) unmodelled(r *twin.Report) []block {
	open := slices.DeleteFunc(slices.Clone(r.Failures), func(f twin.Failure) bool { return len(f.Unmodelled) == 0 })
	if len(open) == 0 {
		return nil
	}
	b := block{Heading: p.say("The twin doesn't model:", "孪生环境没有建模：")}
	for _, u := range r.Unmodelled {
		note := strings.TrimSpace(p.say("- `%s`. %s", "- `%s`。%s", u.Key, u.Why.In(p.Lang)))
		if slices.ContainsFunc(open, func(f twin.Failure) bool { return slices.Contains(f.Unmodelled, u.Key) }) && !slices.Contains(b.Notes, note) {
			b.Notes = append(b.Notes, note)
		}
	}
	harmful := slices.DeleteFunc(open, func(f twin.Failure) bool { return f.IsBack && !f.LosesData() })
	if len(harmful) == 0 {
		b.Notes = append(b.Notes, p.say("If these keys change nothing, writes come back in those failures.", "不考虑这些配置项时，那些故障之后写入都能恢复。"))
		return []block{b}
	}
	b.Notes = append(b.Notes, p.say("If these keys change nothing:", "不考虑这些配置项时："))
	for _, f := range harmful[:min(len(harmful), maxEffects)] {
		f.Unmodelled = nil
		b.Notes = append(b.Notes, "- "+p.name(f)+p.say(": ", "：")+p.outcome(f))
	}
	return []block{b}
}

// present has what is wrong with the original already, unless it stands above.
func (p WhatIf) present(r *twin.Report) (blocks []block) {
	present := slices.DeleteFunc(slices.Clone(r.Present), func(f evidence.Finding) bool {
		return isFlaw(r, f.Text) || slices.Contains(r.Differences, f.Text) || slices.ContainsFunc(r.Failed(), func(o twin.Failure) bool {
			return len(o.Causes) > 0 && o.Causes[0].Text == f.Text
		})
	})
	for _, f := range slices.CompactFunc(present, func(x, y evidence.Finding) bool { return x.Kind == y.Kind && len(x.Evidence) > 0 && !p.All }) {
		blocks = append(blocks, block{Heading: p.say("In the input: %s", "输入显示：%s", f.Text.In(p.Lang)), Quotes: f.Evidence})
	}
	return blocks
}
