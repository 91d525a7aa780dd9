package play

import (
	"context"
	"errors"
	"sync"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/say"
)

// Script is a playground that begins with a scenario.
type Script struct {
	File     string // where the scenario comes from; "" for nowhere
	Topology lab.Topology
	Scenario lab.Scenario
	Slow     bool // see [Slowly]

	// Report receives the result before the lab closes, also if the scenario was cut short. If Report is nil, the playground shows the
	// verdicts among its figures.
	Report func(Result)
}

// Result is what a script has found.
type Result struct {
	Verdicts []lab.Verdict // of the first expectations; of all, unless the scenario was cut short
	Load     lab.LoadStatus
	Writes   *lab.WriteCount // at the end; nil if the scenario was cut short
}

// onScenarioEnd receives the scenario's error when it has ended and is judged.
const onScenarioEnd kit.Key[chan error] = "played"

// Exercise returns the playground. Without a learner, its step ends with the scenario; an unmet expectation doesn't fail the step.
func (s Script) Exercise() kit.Exercise {
	return newPlayground(s.Topology, func(ctx context.Context, r *kit.Run) error {
		over := make(chan error, 1)
		onScenarioEnd.Set(r, over)
		if s.Slow {
			startSlowMotion(r, s.Scenario)
		}
		if err := startProgram(ctx, r); err != nil {
			return err
		}
		r.Background(func(ctx context.Context) { over <- s.play(ctx, r) })
		return nil
	})
}

// play plays the scenario and judges its expectations.
func (s Script) play(ctx context.Context, r *kit.Run) error {
	var res Result
	count := r.Lab.CountWrites
	judge := func(e lab.Expectation) {
		if v := r.Lab.Judge(ctx, e, count); ctx.Err() == nil {
			res.Verdicts = append(res.Verdicts, v)
			s.showVerdict(r, v)
		}
	}
	if s.Report != nil {
		defer func() {
			res.Load = r.Lab.WriteLoad()
			s.Report(res)
		}()
	}
	s.showExpectations(r, say.Textf("not checked yet", "尚未检查"), 0)
	err := s.Scenario.PlayLines(ctx, r.Lab, judge)
	if err != nil && !errors.Is(err, lab.ErrMalformed) {
		if ctx.Err() == nil { // with a learner, nobody waits for the error
			r.Show("The scenario has stopped", "场景已中止", say.In(r.Lang, err), true)
			s.showExpectations(r, say.Textf("not checked", "未检查"), len(res.Verdicts))
		}
		return err
	}
	settle := lab.ScenarioSettleTime
	if s.Slow {
		settle += leadOutTime
	}
	if err := r.Sleep(ctx, settle); err != nil {
		return err
	}
	final := sync.OnceValue(func() lab.WriteCount { return r.Lab.CountWrites(ctx) }) // so that verdicts and figures agree
	count = func(context.Context) lab.WriteCount { return final() }
	for _, e := range s.Scenario.Expectations()[len(res.Verdicts):] {
		judge(e)
	}
	if s.Report != nil {
		w := final()
		res.Writes = &w
	}
	return errors.Join(err, ctx.Err())
}

// showExpectations shows the same state for the expectations from number first on.
func (s Script) showExpectations(r *kit.Run, state say.Text, first int) {
	for _, e := range s.Scenario.Expectations()[first:] {
		if s.Report == nil {
			r.Show(e.String(), e.String(), state.In(r.Lang), false)
		}
	}
}

func (s Script) showVerdict(r *kit.Run, v lab.Verdict) {
	value := r.Say("met: %s", "满足：%s", v.Seen)
	if !v.OK {
		value = r.Say("not met: %s", "未满足：%s", v.Seen)
	}
	if s.Report == nil {
		r.Show(v.String(), v.String(), value, !v.OK)
	}
}
