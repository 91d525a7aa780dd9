package kit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/say"
	"redislab/lab/view"
)

// RunDo enters the current step: it runs the lab's part and stores the baselines that the checks compare with.
// If one of the step's needs is unmet, it does nothing, and the error wraps an *Unmet.
func (r *Runner) RunDo(ctx context.Context) error {
	run, step, err := r.requireRunAndStep()
	if err != nil {
		return err
	}
	if err := run.awaitNeeds(ctx, step); err != nil {
		return r.failStep("", err)
	}
	run.enterStep(step.Name)
	if r.IsBuilding() {
		step = step.resumed()
	} else if step.IsTask {
		taskState.Set(run, taskOpen)
	}
	r.notifyProgress(Progress{Kind: Entered, Step: step.Name})
	if step.Do != nil {
		if err := step.Do(ctx, run); err != nil {
			return r.failStep("", err)
		}
	}
	for _, c := range step.Checks {
		if c.Begin == nil {
			continue
		}
		if err := run.retry(ctx, func() error { return c.Begin(ctx, run) }); err != nil {
			return r.failStep(fmt.Sprintf(": before check %q", c.Name.In(En)), err)
		}
	}
	if step.IsTask && step.Builds {
		taskState.Set(run, taskBuilding)
	}
	run.redirects.clear()
	run.hearMessages(step)
	run.setBaseline(true, r.Commands())
	r.notifyProgress(Progress{Kind: Did, Step: step.Name})
	return nil
}

func (r *Runner) requireRunAndStep() (*Run, Step, error) {
	run := r.currentRun()
	if run == nil {
		return nil, Step{}, fmt.Errorf("%s: the lab is not started", r.exercise.ID)
	}
	return run, r.Step(), nil
}

// Solve applies the reference solution of the current step.
func (r *Runner) Solve(ctx context.Context) error {
	run, step, err := r.requireRunAndStep()
	if err != nil || !step.Solvable() {
		return err
	}
	if step.Solve != nil {
		err = step.Solve(ctx, run)
	} else {
		_, err = run.Type(ctx, step.Commands...)
	}
	if err != nil {
		return r.failStep(": solve", err)
	}
	r.notifyProgress(Progress{Kind: Solved, Step: step.Name})
	return nil
}

// Check waits for every check of the current step, each for its own time. After the first failure it looks at the remaining checks
// only once. It also looks only once if the step asks for something that was not done, such as a kill; the first failed check then
// says so. If the checks hold while a need is unmet, one more result says that.
func (r *Runner) Check(ctx context.Context) []Result {
	run, failed, undone := r.currentRun(), false, ""
	if run != nil && !r.Step().IsTask {
		undone = run.firstPendingLabCommand(r.openCommands(run))
	}
	results := r.runChecks(ctx, func(c Check) time.Duration {
		if failed || undone != "" {
			return 0
		}
		return c.timeout()
	}, func(res *Result) {
		if !res.OK && !res.Stopped && !failed && undone != "" && !strings.HasPrefix(undone, "for ") { // a loop may be half done
			res.Trace.Seen = say.Textf("not done yet: %s", "尚未执行：%s", AtLab(undone).Input())
			res.Seen = res.Trace.Seen.In(r.lang)
		}
		failed = failed || !res.OK
	})
	if run == nil {
		return results
	}
	if failed {
		run.lookAtNeeds(ctx, r.Step())
		return results
	}
	return r.passStep(ctx, run, results)
}

// passStep ends a step whose checks have each held, unless a need is unmet or a check no longer holds.
func (r *Runner) passStep(ctx context.Context, run *Run, results []Result) []Result {
	step, from := r.Step(), run.Lab.Clock().Now()
	if err := run.awaitNeeds(ctx, step); err != nil {
		return append(results, r.unmetResult(ctx, err))
	}
	sinceFirst := run.Lab.Clock().Now().Sub(from)
	for i := 1; i < len(results); i++ {
		sinceFirst += results[i].Took
	}
	mayBeStale := sinceFirst >= pollInterval || len(step.Roles) > 0 // otherwise they have just held in one go
	if r.exercise.ChecksTogether && mayBeStale {
		r.confirmTogether(ctx, run, step, results)
	}
	if AllOK(results) {
		if step.IsTask {
			taskState.Set(run, taskPassed)
		}
		run.finishMessages(ctx)
		run.updateBaseline(r.Trouble().Changed)
		r.takeRolesOf(ctx, r.At()+1)
	}
	return results
}

// Glance looks once at every check of the current step.
func (r *Runner) Glance(ctx context.Context) []Result {
	return r.runChecks(ctx, func(Check) time.Duration { return 0 }, func(*Result) {})
}

func (r *Runner) runChecks(ctx context.Context, within func(Check) time.Duration, after func(*Result)) []Result {
	run, step, err := r.requireRunAndStep()
	if err != nil {
		return []Result{{Check: "lab", Seen: say.In(r.lang, err)}}
	}
	out := make([]Result, 0, len(step.Checks))
	for _, c := range step.Checks {
		res := r.runCheck(ctx, run, step, c, within(c))
		after(&res)
		r.notifyProgress(Progress{Kind: Checked, Step: step.Name, Result: &res})
		out = append(out, res)
	}
	return out
}

// runCheck waits for one check.
func (r *Runner) runCheck(ctx context.Context, run *Run, step Step, c Check, within time.Duration) Result {
	c = untilUnmet(ctx, c, step)
	from := run.Lab.Clock().Now()
	var trace Trace
	err := clock.ContextErr(ctx)
	if err == nil {
		_, err = run.awaitCheck(ctx, r.withProgress(ctx, c, step.Name, from, &trace), within)
	}
	stopped := err != nil && ctx.Err() != nil
	if stopped {
		trace.Seen = stoppedText(ctx.Err(), trace.Seen)
	}
	res := Result{
		Step: step.Name, Check: run.Expand(c.Name.In(r.lang)), Items: c.Items, OK: err == nil,
		Awaited: run.Expand(c.waitingText(r.lang)), Seen: trace.Seen.In(r.lang),
		Took: run.Lab.Clock().Now().Sub(from), Trace: trace, Stopped: stopped,
	}
	if err != nil {
		res.Overload = run.Lab.Overload()
	}
	return res
}

// stoppedText says why a check has no result, and what it saw last, if anything.
func stoppedText(err error, lastSeen say.Text) say.Text {
	text := say.Textf("the run was interrupted", "运行已中断")
	if errors.Is(err, context.DeadlineExceeded) {
		text = say.Textf("the time was up", "时间已用完")
	}
	if lastSeen.En == "" {
		return text
	}
	return say.Textf("%s; last seen: %s", "%s；最后看到：%s", text, lastSeen)
}

// progressReportDelay is how long the lab waits for a check before it reports what the check sees. Most checks hold at once.
const progressReportDelay = time.Second

// withProgress returns a copy of c that reports what it sees while it does not hold: first after progressReportDelay, then whenever that changes.
// Each attempt that ends before outer does overwrites latest, which has what the check saw.
func (r *Runner) withProgress(outer context.Context, c Check, step string, from time.Time, latest *Trace) Check {
	plain, last := c, ""
	c.Probe = func(ctx context.Context, run *Run) (string, error) {
		trace, err := run.traceProbe(ctx, plain)
		if clock.ContextErr(outer) != nil {
			return "", err
		}
		*latest = trace
		if err == nil || ctx.Err() != nil || run.Lab.Clock().Now().Sub(from) < progressReportDelay {
			return "", err
		}
		if now := trace.Seen.In(r.lang); now != last {
			last = now
			r.notifyProgress(Progress{Kind: Awaiting, Step: step, Seen: now, Trace: &trace})
		}
		return "", err
	}
	return c
}

// Answer computes the answer to the current step's question from the run. It returns nil if the step asks none.
func (r *Runner) Answer(ctx context.Context) (*Outcome, error) {
	run, step, err := r.requireRunAndStep()
	if err != nil || step.Answer == nil {
		return nil, err
	}
	var key string
	err = run.retry(ctx, func() (err error) {
		key, err = step.Answer(ctx, run)
		return err
	})
	if err := cmp.Or(err, ctx.Err()); err != nil { // an answer may take a cancelled call for a "no"
		return nil, r.failStep(": answer", err)
	}
	q := step.Question
	if q == nil {
		return nil, fmt.Errorf("%s: step %s: no question in %s", r.exercise.ID, step.Name, ProseFile(r.exercise.ID, r.lang))
	}
	n := q.Index(key)
	if n < 0 {
		return nil, fmt.Errorf("%s: step %s: the answer is %q, the choices are %q", r.exercise.ID, step.Name, key, q.Keys())
	}
	r.mu.Lock()
	guess, made := r.guessesByStep[r.stepIndex]
	r.mu.Unlock()
	if !made {
		guess = -1
	}
	o := &Outcome{
		Guess: guess, Correct: n, Key: key, Right: guess == n,
		Choice: run.Expand(q.Choices[n].In(r.lang)), Explain: run.Expand(q.Explain.In(r.lang)),
	}
	r.notifyProgress(Progress{Kind: Answered, Step: step.Name, Outcome: o})
	return o, nil
}

// StepReport is the result of one step in RunAll.
type StepReport struct {
	Step     string
	Unsolved []Result // mode Do: the checks before the solution, at least one of which must fail
	Results  []Result
	Outcome  *Outcome
	Messages HeardMessages `json:"-"`
}

// Report is the result of a whole exercise in RunAll.
type Report struct {
	Exercise string
	Mode     Mode
	Steps    []StepReport
	Measures []Measure
	Took     time.Duration // real time, not the lab's
	Overload view.Overload `json:"-"` // since the lab was ready; an error of the start has its own note
}

// ErrUnsolved is wrapped when the checks of a step hold before it is solved, and so prove nothing.
var ErrUnsolved = errors.New("the checks hold before the step is solved")

// ErrChecks is wrapped when a check of a solved step does not hold.
var ErrChecks = errors.New("a check does not hold")

// RunAll takes the whole exercise without a learner, from Start to Close. In Do mode it first proves that the checks of each solvable
// step fail before the step is solved. An answer that a step doesn't allow counts as a failed check.
func (r *Runner) RunAll(ctx context.Context) (rep Report, err error) {
	rep = Report{Exercise: r.exercise.ID, Mode: r.mode}
	began := time.Now()
	defer func() {
		rep.Measures = r.Measures()
		err = errors.Join(err, r.Close())
		rep.Took = time.Since(began)
	}()
	if err := r.Start(ctx); err != nil {
		return rep, err
	}
	r.currentRun().isUnattended.Store(true)
	for {
		sr, err := r.takeStep(ctx, r.mode == Do)
		if res, found := r.contradiction(sr.Outcome); found && err == nil {
			r.notifyProgress(Progress{Kind: Checked, Step: sr.Step, Result: &res})
			sr.Results, err = append(sr.Results, res), r.failedCheck(res)
		}
		rep.Steps, rep.Overload = append(rep.Steps, sr), r.Lab().Overload()
		if err != nil {
			return rep, err
		}
		if !r.Next() {
			return rep, nil
		}
	}
}

// takeStep takes the current step without a learner. With prove, the step's checks must fail before it is solved.
func (r *Runner) takeStep(ctx context.Context, prove bool) (StepReport, error) {
	step := r.Step()
	sr := StepReport{Step: step.Name}
	if err := r.RunDo(ctx); err != nil {
		return sr, err
	}
	if prove && step.Solvable() {
		var err error
		if sr.Unsolved, err = r.requireUnsolvedChecksFail(ctx); err != nil {
			return sr, err
		}
	}
	if err := r.Solve(ctx); err != nil {
		return sr, err
	}
	sr.Results = r.Check(ctx)
	sr.Messages = r.Messages()
	if len(step.Messages) > 0 {
		r.notifyProgress(Progress{Kind: Heard, Step: step.Name})
	}
	for _, res := range sr.Results {
		if res.Stopped {
			return sr, fmt.Errorf("%s: step %s: awaited %q: %w", r.exercise.ID, step.Name, res.Awaited, ctx.Err())
		}
		if !res.OK {
			return sr, r.failedCheck(res)
		}
	}
	var err error
	sr.Outcome, err = r.Answer(ctx)
	return sr, errors.Join(err, ctx.Err())
}

func (r *Runner) failedCheck(res Result) error {
	return fmt.Errorf("%s: step %s: %w: awaited %q, saw %q",
		r.exercise.ID, r.Step().Name, ErrChecks, res.Awaited, res.Seen)
}

// requireUnsolvedChecksFail watches the unsolved step for unsolvedWatchTime on the lab's clock. It returns ErrUnsolved if all checks hold in that time.
func (r *Runner) requireUnsolvedChecksFail(ctx context.Context) ([]Result, error) {
	run, step, err := r.requireRunAndStep()
	if err != nil {
		return nil, err
	}
	end := run.Lab.Clock().Now().Add(unsolvedWatchTime)
	for {
		res := r.Glance(ctx)
		if AllOK(res) {
			return res, fmt.Errorf("%s: step %s: %w", r.exercise.ID, step.Name, ErrUnsolved)
		}
		if !run.Lab.Clock().Now().Before(end) {
			return res, ctx.Err()
		}
		if err := run.Sleep(ctx, unsolvedWatchTime/4); err != nil {
			return res, err
		}
	}
}
