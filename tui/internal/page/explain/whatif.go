package explain

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/twin"
	"redislab/lab/verdict"
	"redislab/lab/view"
	"redislab/tui/internal/ui/widget"
)

// WhatIf is the report on a twin, and how to show it.
type WhatIf struct {
	Report *twin.Report
	Lang   say.Lang
	Width  int  // of sentences
	All    bool // list the harmless failures too
}

func (p WhatIf) say(en, zh string, args ...any) string { return say.Sprintf(p.Lang, en, zh, args...) }

// WriteText writes the report for a terminal.
func (p WhatIf) WriteText(w io.Writer, t *widget.Theme) error {
	return writeText(w, t, p.Width, p.sections())
}

// WriteHTML writes the report as one file that loads nothing and runs no script.
func (p WhatIf) WriteHTML(w io.Writer) error {
	title := p.say("What this Redis deployment would survive", "这套 Redis 能承受哪些故障")
	return writeHTML(w, document{Lang: p.say("en", "zh"), Title: title, Verdict: cmp.Or(p.Report.Changed, p.Report).Verdict.String(),
		Summary: []answer{{p.say("Verdict:", "结论："), p.headline(cmp.Or(p.Report.Changed, p.Report))}}, Map: p.deploymentMap(), Sections: p.sections()})
}

func (p WhatIf) sections() []section {
	r := p.Report
	all := []section{{p.say("Today", "现状"), p.verdict(r)}}
	if r.Twin != nil && r.Twin.Warning.En != "" {
		all[0].Blocks = slices.Insert(all[0].Blocks, 0, block{Heading: r.Twin.Warning.In(p.Lang), IsBad: true})
	}
	helped := section{p.say("Changes that helped on the twin", "在孪生环境里有效的改动"), p.proposals()}
	if len(r.Failures) == 0 && len(helped.Blocks) == 0 { // it can't start, or takes no writes
		return all
	} else if len(r.Failures) == 0 {
		return append(all, helped)
	}
	if r.Changed != nil {
		all[0].Blocks = append(all[0].Blocks, p.failures(r, nil)...)
		all = append(all, section{p.say("With %s", "改为 %s 之后", strings.Join(r.Changes, " ")), append(p.verdict(r.Changed), p.failures(r.Changed, r)...)})
	} else {
		all = append(all, helped, section{p.say("All failures", "全部故障"), p.failures(r, nil)})
	}
	return append(all, section{p.say("The twin", "孪生环境"), p.nodes()}, section{p.say("Assumed", "假定"), p.assumptions()})
}

// some returns the first few items and a count of the rest, or with All all.
func (p WhatIf) some(items []string) []string {
	const maxListed = 8
	if p.All || len(items) <= maxListed+1 {
		return items
	}
	return append(items[:maxListed:maxListed], p.say("and %d more", "另有 %d 个", len(items)-maxListed))
}

func (p WhatIf) list(items []string) string { return strings.Join(p.some(items), p.say(", ", "、")) }

func (p WhatIf) bullets(texts []evidence.Text) (notes []string) {
	for _, text := range texts {
		notes = append(notes, "- "+text.In(p.Lang))
	}
	return p.some(notes)
}

// causes has a block for each kind of bad outcome with the same kinds of causes. It explains the first such failure.
func (p WhatIf) causes(r *twin.Report) (blocks []block) {
	weakened := slices.DeleteFunc(slices.Clone(r.Failures), func(f twin.Failure) bool { return f.Verdict == verdict.Failed || len(f.Unsynced) == 0 })
	for _, list := range groupBy(append(r.Failed(), weakened...), func(f twin.Failure) string {
		return fmt.Sprint(f.IsBack, f.DataLost, f.Verdict, append(slices.Clip(f.Causes), evidence.Finding{})[0].Kind)
	}) {
		f := list[0]
		b := block{Heading: p.name(f) + p.say(": ", "：") + p.outcome(f), IsBad: f.Verdict == verdict.Failed}
		if len(f.Unsynced) > 0 {
			b.Notes = []string{p.say("Not back in sync: %s.", "没有恢复同步：%s。", strings.Join(f.Unsynced, ", "))}
		}
		for _, c := range f.Causes {
			text := c.Text.In(p.Lang)
			if isFlaw(r, c.Text) {
				text = p.say("see above.", "见上文。")
			}
			b.Notes = append(b.Notes, p.say("Cause: %s", "原因：%s", text))
		}
		if f.IsSteered {
			b.Notes = append(b.Notes, p.say("This is the worst choice of a successor. Among replicas of equal priority, chance decides.",
				"这是最不利的接替者。优先级相同的从节点之间，选中谁全凭偶然。"))
		}
		if fix := p.fix(r, f); fix != "" {
			b.Notes = append(b.Notes, p.say("Fix: %s", "修复：%s", fix))
		} else if len(f.Causes) > 0 && f.Causes[0].Fix.En != "" {
			b.Notes = append(b.Notes, p.say("Not tried on the twin: %s", "未在孪生环境里试验：%s", f.Causes[0].Fix.In(p.Lang)))
		}
		var others []string
		for _, o := range list[1:] {
			others = append(others, p.name(o))
		}
		if len(others) > 0 {
			b.Notes = append(b.Notes, p.say("Likewise: %s.", "同类情况：%s。", p.list(others)))
		}
		blocks = append(blocks, b)
	}
	return blocks
}

// fix returns what has helped with a failure, or "". Steps that take many lines are given only once, among the proposals.
func (p WhatIf) fix(r *twin.Report, f twin.Failure) string {
	const maxWidth = 240
	for i, proposal := range r.Proposals {
		if _, isBetter := (&twin.Report{Failures: proposal.Better}).Find(f); !isBetter {
			continue
		}
		steps := p.sentences(proposal.Steps)
		switch {
		case proposal.NeedsFirst:
			return p.say("changes 1 and %d below.", "下面的改动 1 和 %d。", i+1)
		case widget.Width(steps) > maxWidth:
			return p.say("change %d below.", "下面的改动 %d。", i+1)
		}
		return steps
	}
	return ""
}

func (p WhatIf) sentences(texts []evidence.Text) (joined string) {
	for _, text := range texts {
		joined += " " + text.In(p.Lang)
	}
	return strings.TrimSpace(joined)
}

// groupBy returns the failures with equal keys, in the order of the first of each.
func groupBy(all []twin.Failure, key func(twin.Failure) string) (groups [][]twin.Failure) {
	for _, f := range all {
		i := slices.IndexFunc(groups, func(g []twin.Failure) bool { return key(g[0]) == key(f) })
		if i < 0 {
			i, groups = len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], f)
	}
	return groups
}

func (p WhatIf) kind(k twin.Kind) string {
	return map[twin.Kind]string{
		twin.Death: p.say("death", "宕机"), twin.Isolation: p.say("isolation", "隔离"), twin.Restart: p.say("restart", "重启"),
		twin.SecondFailover: p.say("second failover", "二次故障转移"), twin.RollingRestart: p.say("rolling restart", "滚动重启"),
	}[k]
}

func (p WhatIf) name(f twin.Failure) string {
	return p.say("%s of %s", "%[2]s %[1]s", p.kind(f.Kind), p.target(f))
}

// failures has a table for each kind, and in it a row for each result. With today, it compares.
func (p WhatIf) failures(r, today *twin.Report) (blocks []block) {
	harmless := twin.Outcome{IsBack: true}.Text().In(p.Lang)
	for _, list := range groupBy(r.Failures, func(f twin.Failure) string { return string(f.Kind) }) {
		b := block{Heading: map[twin.Kind]string{
			twin.Death:          p.say("Death: killed for good", "宕机：进程被杀，不再启动"),
			twin.Isolation:      p.say("Isolation: cut off from other nodes for %v, but not from clients", "隔离：与其他节点断开 %v，客户端仍能连接", r.Timing.Isolation),
			twin.Restart:        p.say("Restart: killed, and started again after %v", "重启：进程被杀，%v 后再启动", r.Timing.Restart),
			twin.SecondFailover: p.say("Second failover: killed and brought back; then the new master dies", "二次故障转移：宕机后恢复，随后新的主节点宕机"),
			twin.RollingRestart: p.say("Rolling restart: a master and its replicas, one by one", "滚动重启：逐个重启主节点及其从节点"),
		}[list[0].Kind]}
		var folded [][]string
		for _, same := range groupBy(list, func(f twin.Failure) string { return p.result(f, today) }) {
			switch result := p.result(same[0], today); {
			case same[0].Verdict == verdict.Failed:
				b.Rows, b.IsBad = append(p.rows(same, result), b.Rows...), true
			case result == harmless && len(same) > 1 && !p.All:
				folded = [][]string{{p.say("%d harmless (see --all)", "%d 种无影响（见 --all）", len(same)), result}}
			default:
				b.Rows = append(b.Rows, p.rows(same, result)...)
			}
		}
		b.Rows = append(b.Rows, folded...)
		blocks = append(blocks, b)
	}
	return append(blocks, block{Notes: []string{p.say("A client writes %d times a second, from %v before the failure. A trial waits up to %v for writes to come back.",
		"客户端从故障前 %[2]v 开始，每秒写入 %[1]d 次。每次试验最多等待 %[3]v，看写入能否恢复。", r.Timing.WritesPerSecond, twin.WarmUp, r.Timing.Patience)}})
}

func (p WhatIf) result(f twin.Failure, today *twin.Report) string {
	result := p.outcome(f)
	if today != nil {
		if old, ok := today.Find(f); ok && p.outcome(old) != result {
			result += p.say(" (today: %s)", "（现状：%s）", p.outcome(old))
		}
	}
	return result
}

// outcome says how a failure ends, with both kinds of DNS if they differ.
func (p WhatIf) outcome(f twin.Failure) string {
	switch {
	case len(f.Unmodelled) > 0:
		return p.say("can't tell: %s", "无法判断：%s", strings.Join(f.Unmodelled[:min(2, len(f.Unmodelled))], ", "))
	case f.SlowDNS != nil && f.SlowDNS.Text() != f.FastDNS.Text():
		return p.say("fast DNS: %s; slow DNS: %s", "DNS 快：%s；DNS 慢：%s", f.FastDNS.Text().In(p.Lang), f.SlowDNS.Text().In(p.Lang))
	}
	return f.Text().In(p.Lang)
}

// targetsWidth is the width of the column that names what has failed.
const targetsWidth = 34

// rows lists failures with the same result.
func (p WhatIf) rows(list []twin.Failure, result string) (rows [][]string) {
	var targets []string
	for _, f := range list {
		targets = append(targets, p.target(f))
	}
	line := targets[0]
	for _, target := range p.some(targets)[1:] {
		if line += ","; widget.Width(line+target) > targetsWidth {
			rows, line, result = append(rows, []string{line, result}), " ", ""
		}
		line += " " + target
	}
	return append(rows, []string{line, result})
}

func (p WhatIf) target(f twin.Failure) string {
	return map[string]string{"host": p.say("host ", "主机 "), "zone": p.say("zone ", "可用区 "), "shard": p.say("shard ", "分片 ")}[f.Unit] + f.Target
}

// maxEffects is how many better or worse failures a proposal lists. JSON has all.
const maxEffects = 6

func (p WhatIf) proposals() (blocks []block) {
	r := p.Report
	for i, proposal := range r.Proposals {
		blocks = append(blocks, p.steps(i+1, proposal), p.effects(proposal))
	}
	left := slices.DeleteFunc(r.Failed(), func(f twin.Failure) bool { return p.fix(r, f) != "" })
	switch {
	case len(r.Flaws) > 0 && len(r.Proposals) == 0 && len(r.Failures) > 0:
		blocks = append(blocks, block{Notes: []string{p.say("Fix the flaws above first, and try again.", "请先修复上面的缺陷，再试一次。")}})
	case len(r.Flaws) == 0 && len(left) > 0:
		blocks = append(blocks, block{Notes: []string{p.say("Failures without a proposal: %d. --set tries your own.",
			"有 %d 种故障没有建议的改动。可用 --set 试验你自己的改动。", len(left))}})
	}
	return blocks
}

func (p WhatIf) steps(number int, proposal twin.Proposal) block {
	b := block{Heading: fmt.Sprint(number, ". ", proposal.Steps[0].In(p.Lang))}
	for _, step := range proposal.Steps[1:] {
		b.Notes = append(b.Notes, step.In(p.Lang))
	}
	if proposal.NeedsFirst {
		b.Notes = append(b.Notes, p.say("This was tried together with change 1.", "这是和改动 1 一起试验的。"))
	}
	b.Notes = append(b.Notes, p.say("Price: %s", "代价：%s", p.sentences(proposal.Price)))
	return b
}

// effects says what a proposal did on the twin.
func (p WhatIf) effects(proposal twin.Proposal) (b block) {
	if len(proposal.Nodes) > 0 {
		b.Notes = append(b.Notes, p.say("Nodes: %s", "节点：%s", p.list(proposal.Nodes)))
	}
	still := slices.DeleteFunc(slices.Clone(proposal.Left), func(f twin.Failure) bool {
		listed := slices.Concat(proposal.Better, proposal.Worse)
		if proposal.NeedsFirst {
			listed = append(listed, p.Report.Proposals[0].Left...)
		}
		_, isListed := (&twin.Report{Failures: listed}).Find(f)
		_, isKnown := p.Report.Find(f)
		return isListed || isKnown && len(p.Report.Flaws) == 0 // today's rows have it
	})
	for i, list := range [][]twin.Failure{proposal.Better, proposal.Worse, still} {
		effect := []string{p.say("better:", "改善："), p.say("worse:", "变差："), p.say("left:", "遗留：")}[i]
		for _, f := range list[:min(len(list), maxEffects)] {
			if len(f.Unmodelled) > 0 && i < 2 { // it was compared by its outcome
				b.Rows = append(b.Rows, []string{effect, p.name(f), p.say("%s, apart from %s", "%s（未计入 %s）", f.Text().In(p.Lang), f.Unmodelled[0])})
				continue
			}
			b.Rows = append(b.Rows, []string{effect, p.name(f), p.outcome(f)})
		}
		if len(list) > maxEffects {
			b.Rows = append(b.Rows, []string{effect, p.say("and %d more", "另有 %d 种", len(list)-maxEffects), ""})
		}
	}
	if len(p.Report.Flaws) > 0 && len(proposal.Left) == 0 {
		b.Notes = append(b.Notes, p.say("With this, the twin survives each failure that was played.", "改动之后，孪生环境经受住了试验过的每种故障。"))
	}
	if !slices.Contains(proposal.Played, twin.Death) || !slices.Contains(proposal.Played, twin.Isolation) {
		b.Notes = append(b.Notes, p.say("The twin is large, so this was tried only with the kinds of failure that it is for.", "孪生环境较大，因此只试验了它针对的那几类故障。"))
	}
	if proposal.File != "" {
		b.Notes = append(b.Notes, p.say("The changed twin: %s", "改动后的孪生环境：%s", proposal.File))
	}
	return b
}

func (p WhatIf) nodes() []block {
	var b block
	for _, n := range p.Report.Twin.Nodes {
		var facts []string
		if n.Name != n.ID && n.Name != "" {
			facts = append(facts, n.Name)
		}
		if len(n.Slots) > 0 {
			facts = append(facts, p.say("slots %s", "槽 %s", widget.Truncate(view.FormatSlots(n.Slots), 24)))
		}
		if n.IsDown {
			facts = append(facts, p.say("reported down", "被报告为下线"))
		}
		role := Page{Lang: p.Lang}.role(&evidence.Node{Role: n.Role, Master: n.Master})
		b.Rows = append(b.Rows, []string{n.ID, role, n.Zone, n.Host, strings.Join(facts, p.say(", ", "，"))})
	}
	if p.Report.File != "" {
		b.Notes = []string{p.say("With all its settings: %s", "包含全部设置的文件：%s", p.Report.File)}
	}
	return []block{b}
}

func (p WhatIf) assumptions() []block {
	var b block
	for _, a := range p.Report.Twin.Assumptions {
		note := "- " + a.Text.In(p.Lang)
		if len(a.Nodes) > 0 {
			note += " (" + p.list(a.Nodes) + ")"
		}
		b.Notes = append(b.Notes, note)
	}
	return []block{b}
}
