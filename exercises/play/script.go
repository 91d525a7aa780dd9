package play

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/lab/view"
)

// Script is a playground that begins with a scenario.
type Script struct {
	File     string // where the scenario comes from; "" for nowhere
	Topology lab.Topology
	Scenario lab.Scenario
	Slow     bool     // see [Slowly]; it has no effect with a Program, whose own clock would not slow down
	Program  *Program // runs instead of the lab's own writer; nil for none

	// Report receives the result before the lab closes, also if the scenario was cut short. If Report is nil, the playground shows the
	// verdicts among its figures.
	Report func(Result)
}

// Result is what a script has found.
type Result struct {
	Verdicts []commands.Verdict // one for each expectation
	Loads    []view.LoadStatus
	Load     view.LoadStatus
	Writes   *lab.WriteCount      // at the end; nil if they were not counted
	Program  *ProgramResult       // nil if no program ran
	Played   []commands.TypedLine // what was done to the lab, also by the program
	Refused  []commands.Refusal
	Missed   error // see [commands.Part.CheckFaultsStruck]
	Faults   []lab.FaultEntry
	Took     []time.Duration // like Verdicts: when each was reached, since the start and on the lab's clock
}

// Unplayed returns the result of a script that has not begun: no expectation is met.
func (s Script) Unplayed() (res Result) {
	for _, e := range s.Scenario.Expectations() {
		res.Verdicts = append(res.Verdicts, commands.Verdict{Expectation: e, Seen: say.Textf("the scenario did not get that far", "场景没有运行到这里")})
	}
	res.Took = make([]time.Duration, len(res.Verdicts))
	return res
}

// onScenarioEnd receives the scenario's error when it has ended and is judged.
const onScenarioEnd kit.Key[chan error] = "played"

// Exercise returns the playground. Without a learner, its step ends with the scenario; an unmet expectation doesn't fail the step.
func (s Script) Exercise() kit.Exercise { return s.newPlayground(s.begin) }

func (s Script) begin(ctx context.Context, r *kit.Run) error {
	p := &player{Script: s, r: r, result: s.Unplayed()}
	p.judged = make([]bool, len(p.result.Verdicts))
	p.showUnjudged(say.Textf("not checked yet", "尚未检查"))
	play := p.playBesideProgram
	if s.Program == nil {
		if play = p.play; s.Slow {
			startSlowMotion(r, s.Scenario)
		}
		if err := s.startOwnProgram(ctx, r); err != nil {
			return err
		}
	}
	over := make(chan error, 1)
	onScenarioEnd.Set(r, over)
	r.Background(func(ctx context.Context) {
		err := play(ctx)
		p.showUnjudged(say.Textf("not checked", "未检查"))
		if s.Report != nil {
			p.result.Played, p.result.Refused, p.result.Missed = r.Lab.Scenario().Lines, r.Lab.Refusals(), r.Lab.Parts().Commands.CheckFaultsStruck()
			p.result.Faults = r.Lab.FaultRecord()
			p.result.Load, p.result.Loads = r.Lab.WriteLoad(), r.Lab.Parts().Clients.Loads()
			s.Report(p.result)
		}
		over <- errors.Join(err, ctx.Err())
	})
	return nil
}

// player plays a script on one lab.
type player struct {
	Script
	r      *kit.Run
	result Result
	judged []bool // like result.Verdicts
}

// play plays the scenario beside the lab's own writer, and judges its expectations.
func (p *player) play(ctx context.Context) error {
	err := p.playLines(ctx, p.Scenario)
	if stopped(err) {
		return err
	}
	settle := commands.ScenarioSettleTime
	if p.Slow {
		settle += leadOutTime
	}
	if p.r.Sleep(ctx, settle) != nil {
		return err
	}
	final := sync.OnceValue(func() lab.WriteCount { return p.r.Lab.CountWrites(ctx) }) // once, so that verdicts and figures agree
	p.judgeAtEnd(ctx, func(commands.Expectation) bool { return true }, func(context.Context) lab.WriteCount { return final() })
	if p.Report != nil {
		w := final()
		p.result.Writes = &w
	}
	return err
}

// stopped reports whether an error of playLines has ended the scenario early.
func stopped(err error) bool { return err != nil && !errors.Is(err, commands.ErrMalformed) }

// playLines plays a scenario's lines. If the lab can't carry out one, it shows that among the figures: with a learner, nobody waits for
// its error.
func (p *player) playLines(ctx context.Context, s lab.Scenario) error {
	judge := func(e commands.Expectation) { p.judge(ctx, e, p.r.Lab.CountWrites) }
	err := commands.Scenario(s).PlayLines(ctx, p.r.Lab.Parts().Commands, judge)
	if stopped(err) && ctx.Err() == nil {
		p.r.Show("The scenario has stopped", "场景已中止", say.In(p.r.Lang, err), true)
	}
	return err
}

// judgeAtEnd judges the chosen expectations that have no time.
func (p *player) judgeAtEnd(ctx context.Context, chosen func(commands.Expectation) bool, count func(context.Context) lab.WriteCount) {
	for _, e := range p.Scenario.Expectations() {
		if e.AtEnd && chosen(e) {
			p.judge(ctx, e, count)
		}
	}
}

func (p *player) judge(ctx context.Context, e commands.Expectation, count func(context.Context) lab.WriteCount) {
	v := p.r.Lab.Parts().Commands.Judge(ctx, e, count)
	if ctx.Err() != nil {
		return
	}
	for i := range p.result.Verdicts {
		if !p.judged[i] && p.result.Verdicts[i].Expectation == e { // a scenario may have the same line twice
			p.result.Verdicts[i], p.result.Took[i], p.judged[i] = v, p.r.Lab.Scenario().End, true
			break
		}
	}
	switch v.Outcome {
	case verdict.Passed:
		p.showExpectation(e, say.Textf("met: %s", "满足：%s", v.Seen), false)
	case verdict.NotJudged:
		p.showExpectation(e, say.Textf("not judged: %s", "无法判定：%s", v.Seen), true)
	default:
		p.showExpectation(e, say.Textf("not met: %s", "未满足：%s", v.Seen), true)
	}
}

func (p *player) showUnjudged(state say.Text) {
	for i, v := range p.result.Verdicts {
		if !p.judged[i] {
			p.showExpectation(v.Expectation, state, false)
		}
	}
}

func (p *player) showExpectation(e commands.Expectation, state say.Text, bad bool) {
	if p.Report == nil {
		p.r.Show(e.String(), e.String(), state.In(p.r.Lang), bad)
	}
}

// expects reports whether the scenario has an expectation of some kind.
func (s Script) expects(kind func(commands.Expectation) bool) bool {
	return slices.ContainsFunc(s.Scenario.Expectations(), kind)
}
