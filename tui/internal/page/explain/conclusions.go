package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/lab/evidence"
	"redislab/lab/verdict"
)

// answer is a line of the summary.
type answer struct{ Label, Text string }

// step is an [evidence.Step] in one language.
type step struct{ Text, Erases, Command string }

// summary returns the report's answers, and then its verdict.
func (p Page) summary() []answer {
	s := p.Report.Summary
	happened := answer{p.say("Happened:", "经过："), s.Happened.In(p.Lang)}
	next := answer{p.say("Do now:", "下一步："), s.Next.In(p.Lang)}
	result := answer{p.say("Verdict:", "结论："), p.verdict()}
	if p.Report.IsExcerpt {
		return []answer{happened, next, result}
	}
	return []answer{
		{p.say("Writes:", "写入："), s.Writes.In(p.Lang)},
		{p.say("Master:", "主节点："), s.Master.In(p.Lang)},
		happened,
		{p.say("Data:", "数据："), s.Data.In(p.Lang)},
		next,
		result,
	}
}

// verdict mentions nodes that are down after a pass: after a failover that worked, the old master isn't a finding.
func (p Page) verdict() string {
	switch p.Report.Verdict {
	case verdict.Failed:
		return p.Report.Verdict.In(p.Lang)
	case verdict.NotJudged:
		return p.say("can't tell", "无法判断")
	}
	if slices.ContainsFunc(p.Report.Findings, func(f evidence.Finding) bool { return f.Tense == evidence.Past && !f.IsOver }) {
		return p.say("passed as it is now, but data was lost earlier, or may have been: see above",
			"就现状而言通过，但此前有数据丢失，或可能有，详见上文")
	}
	var down []string
	for _, n := range p.Report.Nodes {
		if n.IsDown {
			down = append(down, n.Name)
		}
	}
	if len(down) > 0 {
		return p.say("passed, but still reported down at the end of the evidence: %s", "通过，但到材料结束时仍被报告为下线：%s", p.list(down))
	}
	return p.say("passed, as far as this evidence goes", "通过（仅就这些材料而言）")
}

// conclusions returns the sections that decide the verdict, and then the findings that don't.
func (p Page) conclusions() []section {
	return append(p.problems(), []section{
		{p.say("Warnings that no rule explains", "没有规则能解释的警告"), p.warnings(len(p.Report.Warnings))},
		p.uncheckedSection(),
		{p.say("Earlier problems", "此前的问题"), p.findings(withTense(p.Report.Findings, evidence.Past), false)},
		{p.say("Notes", "备注"), p.findings(withTense(p.Report.Findings, evidence.Note), false)},
	}...)
}

// problems returns the sections with what needs a repair or an answer.
func (p Page) problems() []section {
	return []section{
		{p.say("Findings", "发现的问题"), p.findings(withTense(p.Report.Findings, evidence.Now, evidence.Latent), true)},
		{p.say("Open questions", "尚待查明"), p.unknowns(true)},
	}
}

func (p Page) uncheckedSection() section {
	return section{p.say("Not checked", "没有检查的内容"), p.unchecked()}
}

// unchecked lists the checks for which the evidence isn't enough.
func (p Page) unchecked() []block {
	var b block
	for _, c := range p.Report.Checks {
		if !c.IsDone {
			b.Items = append(b.Items, p.say("%s: %s", "%s：%s", c.Text.In(p.Lang), c.Gap.In(p.Lang)))
		}
	}
	if len(b.Items) == 0 {
		return nil
	}
	return []block{b}
}

func withTense(list []evidence.Finding, tenses ...evidence.Tense) []evidence.Finding {
	return slices.DeleteFunc(slices.Clone(list), func(f evidence.Finding) bool { return !slices.Contains(tenses, cmp.Or(f.Tense, evidence.Now)) })
}

func (p Page) unknowns(areOpen bool) []block {
	list := slices.DeleteFunc(slices.Clone(p.Report.Unknowns), func(f evidence.Finding) bool { return f.IsOpen != areOpen })
	return p.findings(list, false)
}

// heading says when a finding holds, unless that is now.
func (p Page) heading(f evidence.Finding) string {
	heading := "[" + string(f.Kind) + "] " + f.Text.In(p.Lang)
	if f.Tense == evidence.Past && !f.At.IsZero() {
		heading = f.At.Format(time.DateTime) + " " + heading
	}
	switch {
	case f.Cause != "" && p.Report.IsExcerpt: // pasted lines may be from different tries
		return p.say("Also: %s", "另外：%s", heading)
	case f.Cause != "":
		return p.say("Symptom: %s", "症状：%s", heading)
	case f.Tense == evidence.Latent && !f.IsOpen:
		return p.say("Latent: %s", "隐患：%s", heading)
	case f.IsOver:
		return p.say("Over: %s", "已结束：%s", heading)
	}
	return heading
}

func (p Page) findings(list []evidence.Finding, isBad bool) (blocks []block) {
	for _, f := range list {
		b := block{Heading: p.heading(f), IsBad: isBad, Quotes: f.Evidence}
		if p.IsBrief && len(b.Quotes) > maxBriefQuotes { // the last one is often the outcome
			b.Quotes = append(slices.Clone(b.Quotes[:maxBriefQuotes-1]), b.Quotes[len(b.Quotes)-1])
		}
		hasProcedure := len(f.Steps) > 1 || len(f.Steps) == 1 && f.Tense == evidence.Latent
		if f.Cause != "" && len(blocks) > 0 && !hasProcedure {
			if !p.All {
				b.Quotes = b.Quotes[:min(1, len(b.Quotes))]
			}
			cause := &blocks[len(blocks)-1]
			cause.Symptoms = append(cause.Symptoms, b)
			continue
		}
		for _, s := range f.Steps {
			erases := s.Erases.In(p.Lang)
			if erases != "" {
				erases = p.say("ERASES: %s", "会清除：%s", erases)
			}
			b.Steps = append(b.Steps, step{s.Text.In(p.Lang), erases, s.Command})
		}
		if f.Fix.En != "" {
			b.Notes = []string{"→ " + f.Fix.In(p.Lang)}
		}
		if f.Lesson != "" {
			b.Notes = append(b.Notes, p.say("Lesson: redislab %s", "相关课程：redislab %s", f.Lesson))
		}
		blocks = append(blocks, b)
	}
	return blocks
}

func (p Page) warnings(limit int) []block {
	var b block
	for _, w := range p.Report.Warnings[:min(limit, len(p.Report.Warnings))] {
		w.Quote.LineText += " (" + strings.TrimSpace(fmt.Sprintf("×%d %s", w.Count, p.list(w.Nodes))) + ")"
		b.Quotes = append(b.Quotes, w.Quote)
	}
	if len(b.Quotes) == 0 {
		return nil
	}
	return []block{b}
}

// list names some nodes, and counts the rest.
func (p Page) list(names []string) string {
	const maxListed = 6
	var titles []string
	for _, name := range names[:min(len(names), maxListed)] {
		titles = append(titles, p.title(name))
	}
	if len(names) > maxListed {
		titles = append(titles, p.say("and %d more", "另有 %d 个", len(names)-maxListed))
	}
	return strings.Join(titles, p.say(", ", "、"))
}
