package diagnosis

import (
	"slices"

	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Health is what the last diagnosis has seen, apart from any cause. The zero value says that nothing is known yet.
type Health struct {
	IsWell  bool     // no symptom shows, and no cause is about to. Only this is an all-clear
	Symptom say.Text // the first one, which may pass by itself
}

// Health returns the result of the last call of Diagnose.
func (d *Diagnoser) Health() Health { return d.health }

// health is not well unless some node has replied.
func (k *look) health(causes []Cause) Health {
	switch {
	case k.report == nil || len(k.replies) == 0:
		return Health{Symptom: say.Textf("No node answers.", "没有节点响应。")}
	case len(k.report.Symptoms) > 0:
		return Health{Symptom: summarize(say.Text(k.report.Symptoms[0].Text), k.view)}
	}
	return Health{IsWell: len(causes) == 0}
}

func clientOf(v view.View) (c evidence.Client) {
	for _, load := range v.Loads {
		if load.Kind == view.LoadWrites {
			c.IsFailing, c.MissingWrites = load.PerSecond > 0 && load.Without > 0, load.Wrong
		}
	}
	return c
}

func isSymptom(f evidence.Finding) bool {
	return f.Kind == kinds.Unexplained || f.Kind == kinds.UnexplainedLoss
}

// unexplained returns the first symptom of trouble, and that of a loss, for which no cause was found.
func (k *look) unexplained(found []Cause) (causes []Cause) {
	if k.report == nil {
		return nil
	}
	hasTrouble := slices.ContainsFunc(found, Cause.isTrouble)
	hasLoss := k.losses.isExplained || slices.ContainsFunc(found, func(c Cause) bool { return c.IsLoss })
	for _, f := range k.report.Symptoms {
		f.Text = evidence.WithoutCause(f.Text)
		c := k.causeOf(f)
		c.IsLoss = c.Kind == kinds.UnexplainedLoss
		isExplained := hasTrouble || (c.IsLoss && hasLoss) // present trouble may yet bring the writes back
		if !f.IsOpen && !isExplained {
			causes, hasTrouble = append(causes, c), true
		}
	}
	return causes
}

// isTrouble reports whether a cause is about the present.
func (c Cause) isTrouble() bool { return !c.IsLoss && !c.IsRisk && !slices.Contains(notices, c.Kind) }
