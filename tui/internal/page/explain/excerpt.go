package explain

import (
	"slices"
	"strings"

	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
)

// excerptSections is like problems, but says nothing twice: an excerpt's summary has most of its first finding.
func (p Page) excerptSections() []section {
	short := *p.Report
	short.Findings = withTense(short.Findings, evidence.Now, evidence.Latent)
	short.Unknowns = slices.DeleteFunc(slices.Clone(short.Unknowns), func(f evidence.Finding) bool {
		// The summary has one of these if there is nothing else to say, and unknown warnings have their own section.
		return !f.IsOpen || f.Kind == kinds.NoEvidence || f.Kind == kinds.Warnings
	})
	isAdvised := map[evidence.Text]bool{short.Summary.Next: true}
	for _, list := range [][]evidence.Finding{short.Findings, short.Unknowns} {
		for i, f := range list {
			if f.Cause != "" {
				continue
			}
			if isAdvised[f.Fix] {
				list[i].Fix = evidence.Text{}
			}
			isAdvised[f.Fix] = true
			if i == 0 && strings.Contains(short.Summary.Happened.En, f.Text.En) {
				list[i].Text = evidence.Text{En: "The lines that show it:", Zh: "依据："}
			}
			isStepInSummary := len(f.Steps) == 1 && f.Steps[0].Text == short.Summary.Next
			if isStepInSummary && f.Steps[0].Erases.En == "" && strings.Contains(f.Steps[0].Text.En, f.Steps[0].Command) {
				list[i].Steps = nil
			}
		}
	}
	p.Report = &short
	return p.problems()
}
