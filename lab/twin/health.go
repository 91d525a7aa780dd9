package twin

import (
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/verdict"
)

// takeHealth keeps an original from passing unless all is well with it today, as far as explain can tell.
func (b *builder) takeHealth() {
	for _, s := range lists.Filter(b.report.Symptoms, b.concernsMembers) {
		if s.IsOpen {
			b.doubtAsExplainDoes(s)
		} else {
			b.original.Symptoms = lists.AppendNew(b.original.Symptoms, b.explainText(s.Text))
		}
	}
	hasReplies := slices.ContainsFunc(b.members, func(n *original) bool { return n.HasReplied })
	for _, f := range b.report.Unknowns {
		isAnswered := f.Kind == kinds.SeveralMasters && b.Master != ""
		decidesVerdict := b.report.Verdict == verdict.NotJudged
		// The twin is compared with the other questions.
		if hasReplies && f.IsOpen && isHarmless(f) && decidesVerdict && !isAnswered && b.concernsMembers(f) {
			b.doubtAsExplainDoes(f)
		}
	}
}

// concernsMembers is false for a finding about another deployment of the same input.
func (b *builder) concernsMembers(f evidence.Finding) bool {
	return b.Master == "" || len(f.Nodes) == 0 || slices.ContainsFunc(b.members, func(n *original) bool {
		return slices.Contains(f.Nodes, n.String())
	})
}

func (b *builder) doubtAsExplainDoes(f evidence.Finding) {
	b.doubt(textf("explain can't tell whether all is well today. %s", "explain 无法判断现在是否一切正常。%s",
		say.Text(b.explainText(f.Text))))
}

// explainText returns a sentence of package evidence, unless its names must be left out.
func (b *builder) explainText(text evidence.Text) evidence.Text {
	if b.Anonymize {
		return textf("See redislab explain --anonymize.", "请查看 redislab explain --anonymize。")
	}
	return text
}

// doubtHealth keeps a twin from passing that has symptoms before any failure.
func (r *Report) doubtHealth(seen observation) {
	if r.Verdict != verdict.Passed || len(seen.Symptoms) == 0 {
		return
	}
	r.conclude(lists.Map(seen.Symptoms, func(s evidence.Text) evidence.Text {
		return textf("The twin isn't well even before a failure. %s", "还没有发生故障，孪生环境就已经不正常。%s", say.Text(s))
	}))
}
