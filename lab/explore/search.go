package explore

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab"
	"redislab/lab/check"
	"redislab/lab/say"
)

// Player plays a job. It may be called from several goroutines at once. [Pool.Do] is one.
type Player func(ctx context.Context, job Job) (Outcome, error)

// maxSchedulesInFlight is how many schedules are under way at a time. A schedule is made from the outcomes of all schedules that are this much older, however many
// workers there are and whichever is faster. So a seed always leads to the same schedules.
const maxSchedulesInFlight = 16

// Search tries schedules until one fails, and returns it reduced and explained. It calls progress, which may be nil, after each schedule. If ctx ends,
// the report says how far the search got. An error means that the program can't be explored, and says why.
func Search(ctx context.Context, s Settings, play Player, progress func(Report)) (Report, error) {
	began := time.Now()
	r := Report{Seed: s.Seed, Budget: s.Budget, Wanted: s.Schedules}
	baseline, err := play(ctx, Job{})
	if err := checkBaseline(baseline, err); err != nil {
		return r, err
	}
	if baseline.Verdict == Failed {
		r.Failure = confirmByReplay(ctx, s, play, baseline, baseline)
		return r, nil
	}
	g := newScheduleGenerator(s, baseline)
	q, failures := jobQueue{play: play}, 0
	for r.Tried < s.Schedules && !r.isConclusive(failures) && ctx.Err() == nil {
		for q.addedCount < min(s.Schedules, r.Tried+maxSchedulesInFlight) {
			q.add(ctx, Job{Steps: g.nextSchedule(), Calm: baseline.Profile})
		}
		job, o, err := q.next()
		if err != nil {
			q.drain()
			return r, errUnlessCanceled(ctx, err)
		}
		g.keepIfNewState(job.Steps, o)
		r.addOutcome(o)
		r.States, r.Took = len(g.seenStates), time.Since(began)
		if progress != nil {
			progress(r)
		}
		if o.Verdict == Failed {
			failures++
			if f := confirmByReplay(ctx, s, play, baseline, minimizeSchedule(ctx, play, baseline, o)); r.Failure == nil || f.Repeated > r.Failure.Repeated {
				r.Failure = f
			}
		}
	}
	q.drain()
	return r, nil
}

// maxFailuresToConfirm is how many failures a search looks at to find one that repeats each time.
const maxFailuresToConfirm = 4

// isConclusive reports whether the search has found what it is looking for.
func (r Report) isConclusive(failures int) bool {
	return r.Failure != nil && r.Failure.Repeated == confirmReplayCount || failures == maxFailuresToConfirm
}

func errUnlessCanceled(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}

func checkBaseline(baseline Outcome, err error) error {
	switch {
	case err != nil:
		return say.Errorf("the run without faults did not end: %w\n%s", "没有故障的运行未能结束：%w\n%s", err, baseline.Output)
	case baseline.Verdict == Stalled:
		return say.Errorf("even without faults, the program breaks a rule of simulated time:\n%s", "即使没有故障，程序也违反了模拟时间的规则：\n%s", shortenOutput(baseline.Output))
	case baseline.Verdict == Passed && len(baseline.Profile.Commands) == 0:
		return say.Errorf("even without faults, no command of the program has reached a node. Look at its errors: a failover client must ask for lab.MyMaster, "+
			"and a client of your own needs the Dialer l.Dialer(lab.ClientEnd)",
			"即使没有故障，程序的命令也没有到达任何节点。请查看它的错误：故障转移客户端要询问 lab.MyMaster，自己创建的客户端需要 Dialer：l.Dialer(lab.ClientEnd)")
	case baseline.Verdict == Passed && strings.Contains(baseline.Output, check.NothingAcked):
		return say.Errorf("even without faults, %s: look at the errors of the program's writes", "即使没有故障，也没有写入得到确认（%s）：请查看写入的错误", check.NothingAcked)
	}
	return nil
}

// jobQueue plays jobs side by side and returns their outcomes in order.
type jobQueue struct {
	play       Player
	addedCount int
	pending    []*pendingJob
}

type pendingJob struct {
	job     Job
	done    sync.WaitGroup
	outcome Outcome
	err     error
}

func (q *jobQueue) add(ctx context.Context, job Job) {
	p := &pendingJob{job: job}
	p.done.Go(func() { p.outcome, p.err = q.play(ctx, job) })
	q.addedCount, q.pending = q.addedCount+1, append(q.pending, p)
}

func (q *jobQueue) next() (Job, Outcome, error) {
	p := q.pending[0]
	q.pending = q.pending[1:]
	p.done.Wait()
	return p.job, p.outcome, p.err
}

// drain waits for the jobs that are under way, and ignores their outcomes.
func (q *jobQueue) drain() {
	for len(q.pending) > 0 {
		_, _, _ = q.next()
	}
}

// confirmReplayCount is how often a scenario is played to confirm it.
const confirmReplayCount = 20

// withRepairs returns the lines that were played, and the repairs that were still due when the run ended. A corrected program may wait for those.
func (o Outcome) withRepairs() []lab.TypedLine {
	lines, ended := slices.Clone(o.Lines), o.Lasted
	if len(lines) > 0 {
		ended = max(ended, lines[len(lines)-1].At)
	}
	for _, s := range o.Strikes {
		for _, line := range s.End {
			if s.endTime() > ended && !strings.HasPrefix(line, "wipe ") {
				lines = append(lines, lab.TypedLine{At: s.endTime(), Line: line})
			}
		}
	}
	slices.SortStableFunc(lines, func(a, b lab.TypedLine) int { return cmp.Compare(a.At, b.At) })
	return lines
}

// confirmByReplay turns a failed run into a scenario, and plays that repeatedly.
func confirmByReplay(ctx context.Context, s Settings, play Player, baseline, failed Outcome) *Failure {
	f := &Failure{Output: failed.Output, Scenario: lab.Scenario{Lines: failed.withRepairs()}}
	f.Scenario.Name, f.Exact = s.Topology.Describe()
	q := jobQueue{play: play}
	for q.addedCount == 0 || q.addedCount < confirmReplayCount && len(f.Scenario.Lines) > 0 { // without faults, one run is enough for the story
		q.add(ctx, Job{Scenario: f.Scenario.String(), Calm: baseline.Profile})
	}
	for range q.addedCount {
		_, o, err := q.next()
		if err != nil {
			continue
		}
		f.Replays++
		if o.Verdict == Failed {
			if f.Repeated++; f.Repeated == 1 {
				f.Output, f.Story = o.Output, o.Story
			}
		}
	}
	f.Output = shortenOutput(f.Output)
	return f
}
