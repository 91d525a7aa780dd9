package explain

import (
	"slices"

	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/verdict"
)

// How much a brief page shows.
const (
	maxBriefQuotes    = 3 // of a finding
	maxBriefWarnings  = 5
	maxBriefFailovers = 3
	maxBriefOthers    = 4 // past findings and notes
)

// briefSections returns what is wrong with its repair, and a line for each of the most important other things.
func (p Page) briefSections() []section {
	sections := p.problems()
	if p.Report.IsExcerpt {
		sections = p.excerptSections()
	}
	isOpenWarning := func(f evidence.Finding) bool { return f.IsOpen && f.Kind == kinds.Warnings }
	if slices.ContainsFunc(p.Report.Unknowns, isOpenWarning) {
		sections = append(sections, section{p.say("Warnings that no rule explains", "没有规则能解释的警告"), p.warnings(maxBriefWarnings)})
	}
	if p.Report.Verdict == verdict.Passed {
		sections = append(sections, p.uncheckedSection())
	}
	var b block
	b.Items = slices.Concat(p.briefFailovers(), p.briefOthers())
	if len(b.Items) > 0 {
		sections = append(sections, section{p.say("Earlier, and notes", "此前的情况和备注"), []block{b}})
	}
	return sections
}

// briefFailovers lists the latest failovers that have ended.
func (p Page) briefFailovers() (items []string) {
	for _, f := range p.Report.Failovers {
		if f.Outcome != evidence.Replaced && f.Outcome != evidence.Recovered {
			continue
		}
		item := p.outcome(f)
		if p.isTimed(f) {
			item = formatTime(f.Stages[0].At) + " " + item
		}
		if f.NoMaster > 0 {
			item += p.say(", after at least %.1f s without a master", "，至少有 %.1f 秒没有主节点", f.NoMaster.Seconds())
		}
		items = append(items, item)
	}
	return items[max(0, len(items)-maxBriefFailovers):]
}

// briefOthers lists the first past finding or note of each kind.
func (p Page) briefOthers() (items []string) {
	var listed []string
	for _, f := range withTense(p.Report.Findings, evidence.Past, evidence.Note) {
		if slices.Contains(listed, string(f.Kind)) {
			continue
		}
		if listed, f.Cause = append(listed, string(f.Kind)), ""; len(listed) <= maxBriefOthers {
			items = append(items, p.heading(f))
		}
	}
	if len(listed) > maxBriefOthers {
		items = append(items, p.say("Also: %s", "还有：%s", p.list(listed[maxBriefOthers:])))
	}
	return items
}
