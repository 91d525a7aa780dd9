package twin

import (
	"cmp"
	"context"
	"slices"

	"redislab/lab"
	"redislab/lab/evidence"
	"redislab/lab/say"
)

// Simulator calls trial in a new bubble of simulated time, with a new backend for it:
//
//	func(trial func(lab.Backend)) error {
//		inproc.Bubble(t, func(*testing.T) { trial(inproc.Sim()) })
//		return nil
//	}
type Simulator func(trial func(lab.Backend)) error

// Report says what each single failure does to a twin.
type Report struct {
	Twin      *Twin      `json:"twin"`
	Timing    Timing     `json:"timing"`
	Failures  []Failure  `json:"failures"`
	Proposals []Proposal `json:"proposals"`
	Changes   []string   `json:"changes,omitempty"` // that lead to Changed
	Changed   *Report    `json:"changed,omitempty"`
	File      string     `json:"topology,omitempty"` // set by Save
}

// Findings returns the failures after which writes don't come back.
func (r *Report) Findings() []Failure {
	return filter(r.Failures, func(f Failure) bool { return !f.IsBack })
}

// Find returns the report's failure of the same kind and target as f.
func (r *Report) Find(f Failure) (Failure, bool) {
	if i := slices.IndexFunc(r.Failures, func(o Failure) bool { return o.Kind == f.Kind && o.Target == f.Target }); i >= 0 {
		return r.Failures[i], true
	}
	return Failure{}, false
}

// WhatIf plays every single failure. Without changes, it then tries what might help. With changes, which [Twin.With] describes, it plays
// the failures on the changed twin too.
func (t *Twin) WhatIf(ctx context.Context, simulate Simulator, changes ...string) (*Report, error) {
	changed, err := t.With(changes...)
	if err != nil {
		return nil, err
	}
	e := examiner{ctx: ctx, simulate: simulate, outcomes: map[string]Outcome{}}
	r, err := e.examine(t, Death, Isolation, Restart)
	switch {
	case err != nil:
		return nil, err
	case len(changes) > 0:
		r.Changes = changes
		r.Changed, err = e.examine(changed, Death, Isolation, Restart)
	default:
		err = e.propose(r)
	}
	return r, err
}

// examiner plays failures, each signature once.
type examiner struct {
	ctx      context.Context
	simulate Simulator
	outcomes map[string]Outcome
}

func (e examiner) examine(t *Twin, kinds ...Kind) (*Report, error) {
	r := &Report{Twin: t, Timing: t.timing(), Proposals: []Proposal{}}
	if max(r.Timing.Isolation, r.Timing.synced) > 2*maxTimeout {
		return nil, say.Errorf("the timeouts are too long to simulate: keep %s, %s and %s within 10 minutes",
			"超时太长，无法模拟：%s、%s 和 %s 请不要超过 10 分钟", downAfter, nodeTimeout, syncDelay)
	}
	text, firstTargets := t.String(), map[string]string{}
	for _, kind := range kinds {
		for _, f := range t.failures(kind) {
			signature := t.signature(f)
			if _, isPlayed := e.outcomes[signature]; !isPlayed {
				var o Outcome
				var err error
				if failed := e.simulate(func(b lab.Backend) { o, err = t.play(e.ctx, b, f) }); failed != nil || err != nil {
					return nil, cmp.Or(err, failed)
				}
				e.outcomes[signature] = o
			}
			f.Outcome, f.SameAs = e.outcomes[signature], firstTargets[signature]
			firstTargets[signature] = cmp.Or(f.SameAs, f.Target)
			f.Scenario = t.scenario(f, text)
			r.Failures = append(r.Failures, f)
		}
	}
	return r, nil
}

// Text says what became of the writes.
func (o Outcome) Text() evidence.Text {
	outage := textf("no outage", "没有中断")
	switch seconds := o.Outage.Seconds(); {
	case !o.IsBack:
		return textf("writes don't come back", "写入无法恢复")
	case o.NeedsHealing:
		outage = textf("back after %.1f s, only once healed", "%.1f 秒后恢复（网络恢复之后）", seconds)
	case o.Outage > 0:
		outage = textf("back after %.1f s", "%.1f 秒后恢复", seconds)
	}
	switch {
	case o.Lost < 0:
		return textf("%s, loss unknown", "%s，丢失数量未知", say.Text(outage))
	case o.Lost > 0:
		return textf("%s, %d writes lost", "%s，丢失 %d 次写入", say.Text(outage), o.Lost)
	}
	return textf("%s, none lost", "%s，没有丢失", say.Text(outage))
}
