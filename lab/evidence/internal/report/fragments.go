package report

import (
	"slices"

	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// isFragment reports whether the evidence is only excerpts and pastes: it has no fresh reply, and no log from the
// start of a server. Such evidence says what was so at some time, and nothing about now.
func isFragment(st *state.State) bool {
	isPasted := func(s *state.Source) bool { return s.Kind != state.ConfigSource || len(s.Members) > 0 }
	isWhole := func(s *state.Source) bool { return s.IsCollected || s.HasStart }
	hasOnlyWarnings := len(st.Sources) == 0 && len(st.Warnings) > 0
	hasPastes := len(st.Errors) > 0 || hasOnlyWarnings || slices.ContainsFunc(st.Sources, isPasted)
	return hasPastes && len(st.Unanswered) == 0 && !slices.ContainsFunc(st.Sources, isWhole)
}

// isExcerpt reports whether the evidence is too little to speak of a deployment's writes, master and data. One node's
// log is too little even from its start, unless it shows a loss.
func isExcerpt(st *state.State, findings []rules.Finding) bool {
	isMore := func(s *state.Source) bool { return s.Kind != state.LogSource || s.Node != st.Sources[0].Node }
	isOneLog := len(st.Sources) > 0 && len(st.Unanswered) == 0 && !slices.ContainsFunc(st.Sources, isMore)
	return isFragment(st) || isOneLog && !slices.ContainsFunc(findings, rules.Finding.IsLoss)
}

var collectFirstStep = runbook.Step{
	Text: say.Text{
		En: "Copy the data files before you restart or change anything. For the steps of a repair, " +
			"run `redislab collect`, even if the server is down, and explain its folder with the whole logs.",
		Zh: "重启或改动之前，请先复制数据文件。要得到修复步骤，请运行 `redislab collect`（服务器已宕机也可以），再把它生成的文件夹和完整日志一起分析。",
	},
	Command: "redislab collect redis://HOST:PORT --out prod",
}

// withoutErasing replaces each procedure that erases data. A fragment can't show that it is still needed, or safe.
func withoutErasing(findings []rules.Finding) {
	for i, f := range findings {
		if runbook.Erases(f.Steps) {
			findings[i].Steps = []runbook.Step{collectFirstStep}
		}
	}
}

// reported returns the summary of a fragment, in reported speech.
func (z summarizer) reported(s Summary) Summary {
	if f, ok := rules.WithEffect(rules.WithTense(z.findings, rules.Now), rules.StopsWrites|rules.FailsWrites); ok {
		s.Writes = sentence.Text(say.Textf("Unknown now. These lines show a state in which they fail (%s).",
			"现在未知。这些内容显示的状态会让写入失败（%s）。", f.Where()))
	}
	masters := slices.DeleteFunc(z.Masters(), (*state.Node).IsAnonymous)
	var master say.Text
	switch {
	case rules.Has(z.findings, kinds.NoMaster):
		master = say.Textf("None, at the time of these lines.", "在这些内容的时间点上没有。")
	case len(masters) == 0, rules.Has(z.findings, kinds.SilentBus): // the addresses in that list may all be old
		master = say.Textf("Unknown.", "未知。")
	default:
		master = say.Textf("%s, at the time of these lines.", "%s（在这些内容的时间点上）。", rules.DescribeMasters(masters))
	}
	s.Master = sentence.Text(master)
	if current := rules.WithTense(z.findings, rules.Now, rules.Latent); len(current) > 0 && len(z.Sources) > 0 {
		happened := sentence.Join(z.reportingClause(current[0]), explainFirst(current, current[0].Text))
		s.Happened = sentence.Text(happened)
	}
	return s
}

func (z summarizer) reportingClause(f rules.Finding) say.Text {
	if f.At.IsZero() {
		return say.Textf("These lines show:", "这些内容显示：")
	}
	return say.Textf("At %s, these lines show:", "%s，这些内容显示：", z.FormatTime(f.At))
}
