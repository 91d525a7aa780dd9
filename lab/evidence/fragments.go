package evidence

import "slices"

// isFragment reports whether the evidence is only excerpts and pastes: it has no fresh reply, and no log from the
// start of a server. Such evidence says what was so at some time, and nothing about now.
func (st *state) isFragment() bool {
	isExcerpt := func(s *source) bool { return s.kind != configSource || len(s.members) > 0 }
	isWhole := func(s *source) bool { return s.isCollected || s.hasStart }
	hasExcerpts := len(st.errors) > 0 || slices.ContainsFunc(st.sources, isExcerpt)
	return hasExcerpts && len(st.unanswered) == 0 && !slices.ContainsFunc(st.sources, isWhole)
}

var collectFirstStep = Step{
	Text: Text{
		"Run `redislab collect redis://HOST:PORT` before you change anything, and explain its folder with the logs.",
		"改动之前，请先运行 `redislab collect redis://HOST:PORT`，再把它生成的文件夹和日志一起分析。"},
	Command: "redislab collect redis://HOST:PORT --out prod",
}

// withoutErasing replaces each procedure that erases data. A fragment can't show that it is still needed, or safe.
func withoutErasing(findings []Finding) {
	for i, f := range findings {
		if slices.ContainsFunc(f.Steps, func(s Step) bool { return s.Erases != Text{} }) {
			findings[i].Steps = []Step{collectFirstStep}
		}
	}
}

// reported returns the summary of a fragment, in reported speech.
func (z summarizer) reported(s Summary) Summary {
	if f, ok := withEffect(withTense(z.findings, Now), stopsWrites|failsWrites); ok {
		s.Writes = textf("Unknown now. These lines show a state in which they fail (%s).",
			"现在未知。这些内容显示的状态会让写入失败（%s）。", f.where())
	}
	masters := slices.DeleteFunc(z.masters(), (*Node).isAnonymous)
	switch {
	case found("no-master")(z.findings):
		s.Master = textf("None, at the time of these lines.", "在这些内容的时间点上没有。")
	case len(masters) == 0:
		s.Master = textf("Unknown.", "未知。")
	default:
		s.Master = textf("%s, at the time of these lines.", "%s（在这些内容的时间点上）。", describeMasters(masters))
	}
	if current := withTense(z.findings, Now, Latent); len(current) > 0 && len(z.sources) > 0 {
		s.Happened = joinSentences(z.reportingClause(current[0]), explainFirst(current, current[0].Text))
	}
	return s
}

func (z summarizer) reportingClause(f Finding) Text {
	if f.At.IsZero() {
		return textf("These lines show:", "这些内容显示：")
	}
	return textf("At %s, these lines show:", "%s，这些内容显示：", z.formatTime(f.At))
}
