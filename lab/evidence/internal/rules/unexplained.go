package rules

import (
	"slices"

	"redislab/lab/evidence/internal/health"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// These stand outside the table of rules, and report the symptoms of package health.
var (
	symptomRule     = rule{kind: kinds.Unexplained, tense: Now, words: ownSentence, advice: unexplainedAdvice}
	missingDataRule = rule{kind: kinds.UnexplainedLoss, tense: Now, words: ownSentence, advice: unexplainedAdvice}

	doubtRule = rule{kind: kinds.Unexplained, tense: Now, words: ownSentence, advice: doubtAdvice, standing: question}

	unexplainedAdvice = advice{text: say.Text{
		En: "Read the ends of the nodes' logs, and a client's error. Copy the data files before you change any node.",
		Zh: "请查看各节点日志的末尾和客户端的错误。改动任何节点之前，请先复制数据文件。",
	}}
	doubtAdvice = advice{text: say.Text{
		En: "Look again in a minute. If it lasts, read the ends of the nodes' logs.",
		Zh: "请过一分钟再查看。如果一直如此，请查看各节点日志的末尾。",
	}}
)

// FindingOf returns a symptom in the form of a finding.
func FindingOf(s health.Symptom) Finding {
	r, m := &symptomRule, saying(s.Text).about(s.Nodes...).quoting(s.Quotes...)
	switch s.Kind {
	case health.Unconfirmed:
		r = &doubtRule
	case health.FailingWrites:
		m.effect = FailsWrites
	case health.SplitBrain:
		m.effect = MayLoseData
	case health.MissingWrites:
		r, m.effect = &missingDataRule, LosesData
	}
	return findingOf(new(state.State), r, m, false, nil)
}

// WithoutCause returns the text of a symptom that nothing explains.
func WithoutCause(symptom say.Text) say.Text {
	return sentence.Join(symptom, say.Textf("The cause is unknown.", "原因未知。"))
}

// WithUnexplained returns j with the symptoms that none of its findings accounts for.
func (j Judgement) WithUnexplained(symptoms []Finding) Judgement {
	for _, s := range symptoms {
		accounts := func(f Finding) bool { return f.accountsFor(s) }
		switch {
		case slices.ContainsFunc(j.Findings, accounts):
		case !s.IsOpen:
			s.Text = WithoutCause(s.Text)
			j.Findings = append(slices.Clip(j.Findings), s)
		case !slices.ContainsFunc(j.Unknowns, accounts):
			j.Unknowns = append(slices.Clip(j.Unknowns), s)
		}
	}
	return j
}

// bystanders are findings about the present that cause no symptom of another node.
var bystanders = []kinds.Kind{kinds.FailedNode, kinds.NodeDown, kinds.PartialList, kinds.Evictions, kinds.Flushed,
	kinds.Attack, kinds.KeysDiffer}

// accountsFor reports whether a finding states a symptom or its cause. Either way, it rules out a good verdict.
func (f Finding) accountsFor(symptom Finding) bool {
	if f.Tense != Now || (f.IsUnknown() && !f.IsOpen) || !f.IsAboutNodes() {
		return false
	}
	if symptom.Kind == kinds.UnexplainedLoss {
		return f.IsLoss()
	}
	if slices.Contains(bystanders, f.Kind) {
		return f.Kind == kinds.NodeDown && slices.Contains(f.Nodes, symptom.Subject)
	}
	// One shard can stop all others, and one finding stands for all redirects without an endpoint.
	isInCluster := symptom.Subject != nil && !symptom.Subject.IsSentinel && len(symptom.Subject.IDs) > 0
	return f.isNear(symptom) || isInCluster && (f.Effect&StopsWrites != 0 || f.Kind == kinds.NoEndpoint)
}
