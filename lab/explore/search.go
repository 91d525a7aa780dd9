package explore

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/check"
	"redislab/lab/commands"
	"redislab/lab/say"
)

// Player plays a job. It may be called from several goroutines at once. [Pool.Do] is one.
type Player func(ctx context.Context, job Job) (Outcome, error)

// maxSchedulesInFlight is how many schedules are under way at a time. A schedule is made from the outcomes of all schedules that are this much older, however many
// workers there are and whichever is faster. So a seed always leads to the same schedules.
const maxSchedulesInFlight = 16

// Search tries schedules until one fails, and returns it reduced and explained. It calls progress, which may be nil, after each schedule. If ctx ends,
// the report says how far the search got. An error means that the program can't be explored, and says why.
//
// It first tries the standard failures, then single faults systematically, and then random combinations. With [InRealTime], a run that
// fails on an overloaded machine is played again alone. If it passes then, fewer runs are played at once from there on. If the machine is
// overloaded even then, the error says so.
func Search(ctx context.Context, s Settings, play Player, progress func(Report)) (Report, error) {
	if s.Speed > 0 {
		guard := &overloadGuard{play: play, speed: s.Speed, throttle: newThrottle(s.Workers)}
		return searcher{Settings: s, play: guard.do, inFlight: s.Workers, replays: realTimeReplayCount, isRealTime: true}.search(ctx, progress)
	}
	return searcher{Settings: s, play: play, inFlight: maxSchedulesInFlight, replays: confirmReplayCount}.search(ctx, progress)
}

type searcher struct {
	Settings
	play     Player
	inFlight int // schedules
	replays  int
	// In real time, runs never repeat exactly and mostly wait. So outcomes count as they arrive, and jobs are cancelled when they are no longer needed.
	isRealTime bool

	// While a failure is reduced and replayed:
	onRerun    func()        // called after each run
	rerunLimit time.Duration // see Job.limit
}

func (s searcher) search(ctx context.Context, progress func(Report)) (Report, error) {
	if progress == nil {
		progress = func(Report) {}
	}
	began := time.Now()
	r := Report{Seed: s.Seed, Budget: s.Budget, Wanted: s.Schedules}
	baseline, err := s.play(ctx, Job{})
	if err := s.checkBaseline(baseline, err); err != nil {
		return r, err
	}
	if baseline.Verdict == Failed {
		r.Failure = s.confirmByReplay(ctx, baseline, baseline)
		return r, nil
	}
	for _, slip := range baseline.Slips {
		if slip.IsMistake {
			return r, say.Errorf("correct the program's own fault first: %s", "请先修正程序自己制造的故障：%s", slip.Problem)
		}
	}
	if baseline.Slips != nil {
		r.slips = &baseline.Slips
	}
	g := newScheduleGenerator(s.Settings, baseline)
	r.SingleFaults, r.Moments = len(g.singleFaults), len(baseline.Moments)
	frozenHosts := s.frozenHostSchedules(baseline)
	r.Wanted += len(frozenHosts)
	q := s.newQueue(ctx)
	defer q.drain()
	reduced := reducedFailures{}
	for failures := 0; r.Tried < r.Wanted && !s.isConclusive(r, failures) && ctx.Err() == nil; {
		for len(q.pending) < min(s.Schedules-r.Tried, s.inFlight) {
			q.add(Job{Steps: g.nextSchedule(), Calm: baseline.Profile})
		}
		for r.Tried >= s.Schedules && len(frozenHosts) > 0 && len(q.pending) < s.inFlight {
			q.add(Job{Steps: frozenHosts[0], Calm: baseline.Profile})
			frozenHosts = frozenHosts[1:]
		}
		job, o, err := q.next(s.isRealTime)
		if ctx.Err() != nil || err != nil && r.Failure != nil { // what was found stays true
			break
		} else if err != nil {
			return r, err
		}
		g.keepIfNewState(job.Steps, o)
		r.addOutcome(job, o)
		r.States, r.Took = len(g.seenStates), time.Since(began)
		update := r
		update.IsReducing = o.Verdict == Failed && !(s.KeepsGoing && reduced.has(symptomOf(o, baseline), o))
		if progress(update); !update.IsReducing {
			continue
		}
		failures++
		s.onRerun, s.rerunLimit = func() { update.Reruns++; progress(update) }, s.limitForRerunsOf(o)
		o = s.minimizeSchedule(ctx, baseline, o)
		f := s.confirmByReplay(ctx, baseline, o)
		f.symptom = symptomOf(o, baseline)
		reduced[f.symptom] = append(reduced[f.symptom], o)
		r.keep(f, s.KeepsGoing)
	}
	for _, f := range r.Failures() {
		s.tryRemedies(ctx, baseline, f)
	}
	return r, nil
}

// limitForRerunsOf returns how long a variation of a failed run may take in real time. The few that wait minutes for a second election are
// left out, so that they don't hold up the report.
func (s searcher) limitForRerunsOf(failed Outcome) time.Duration {
	if !s.isRealTime {
		return 0
	}
	return time.Duration(float64(2*failed.Lasted+2*s.failureTimeout()+30*time.Second) / s.Speed)
}

// reducedFailures holds the reduced runs of a search that keeps going.
type reducedFailures map[symptom][]Outcome

// has reports whether a failed run has the symptom and all the faults of one that was reduced. Reducing it would most likely end there.
func (known reducedFailures) has(s symptom, failed Outcome) bool {
	lacks := func(s Strike) bool {
		return !slices.ContainsFunc(failed.Strikes, func(o Strike) bool { return o.Fault == s.Fault })
	}
	return slices.ContainsFunc(known[s], func(o Outcome) bool { return !slices.ContainsFunc(o.Strikes, lacks) })
}

// keep adds a failure to the report. Of two that are alike, or of any two unless distinct ones are wanted, it keeps the one that repeats
// more often.
func (r *Report) keep(f *Failure, wantsDistinct bool) {
	all := r.Failures()
	i := slices.IndexFunc(all, func(o *Failure) bool {
		return !wantsDistinct || o.symptom == f.symptom && (o.Story.Code == f.Story.Code || min(o.Repeated, f.Repeated) == 0)
	})
	if i < 0 {
		all = append(all, f)
	} else if f.Repeated > all[i].Repeated {
		all[i] = f
	}
	r.Failure = all[0]
	r.Failure.others = all[1:]
}

// maxFailuresToConfirm is how many failures a search looks at to find one that repeats each time.
const maxFailuresToConfirm = 4

// maxEarlyStalls is after how many stalled schedules a search gives up if they are the majority: each can take seconds.
const maxEarlyStalls = 10

// isConclusive reports whether the search has found what it is looking for, or can't find it.
func (s searcher) isConclusive(r Report, failures int) bool {
	enough := s.replays
	if s.isRealTime {
		enough = 2 // the program's own races decide too
	}
	isFound := r.Failure != nil && r.Failure.Repeated >= enough || failures == maxFailuresToConfirm
	return isFound && !s.KeepsGoing || r.Stalled >= maxEarlyStalls && r.Stalled*2 > r.Tried || r.isMostlyIdle()
}

func (s searcher) checkBaseline(baseline Outcome, err error) error {
	switch {
	case err != nil && s.isRealTime:
		return err
	case baseline.Verdict == Stalled && s.isRealTime:
		return errors.New(baseline.Output)
	case baseline.Verdict == Passed && len(baseline.Profile.Commands) == 0 && s.isRealTime:
		return say.Errorf("even without faults, no command of the program has reached a node: it must connect to the lab's addresses. Its output:\n%s",
			"即使没有故障，程序的命令也没有到达任何节点：它必须连接实验环境的地址。它的输出：\n%s", shortenOutput(baseline.Output))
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

// confirmReplayCount is how often a scenario is played to confirm it.
const confirmReplayCount = 20

// withRepairs returns the lines that were played, and the repairs that were still due when the run ended. A corrected program may wait for those.
func (o Outcome) withRepairs() []commands.TypedLine {
	lines, ended := slices.Clone(o.Lines), o.Lasted
	if len(lines) > 0 {
		ended = max(ended, lines[len(lines)-1].At)
	}
	for _, s := range o.Strikes {
		for _, line := range s.End {
			if s.endTime() > ended && !strings.HasPrefix(line, "wipe ") {
				lines = append(lines, commands.TypedLine{At: s.endTime(), Line: line})
			}
		}
	}
	slices.SortStableFunc(lines, func(a, b commands.TypedLine) int { return cmp.Compare(a.At, b.At) })
	return lines
}

// confirmByReplay turns a failed run into a scenario, and plays that repeatedly.
func (s searcher) confirmByReplay(ctx context.Context, baseline, failed Outcome) *Failure {
	f := &Failure{Output: failed.Output, Lasted: failed.Lasted, Scenario: lab.Scenario{Lines: failed.withRepairs()}}
	f.Scenario.Name, f.Exact = s.Topology.Describe()
	q := s.newQueue(ctx)
	defer q.drain()
	for len(q.pending) == 0 || len(q.pending) < s.replays && len(f.Scenario.Lines) > 0 { // without faults, one run is enough for the story
		q.add(Job{Scenario: f.Scenario.String(), Calm: baseline.Profile, Failure: failed.Output})
	}
	for isExplained := false; len(q.pending) > 0; {
		_, o, err := q.next(false)
		if err != nil {
			if ctx.Err() == nil && !errors.Is(err, context.DeadlineExceeded) {
				f.ReplayError = err
			}
			continue
		}
		if f.Replays++; o.Verdict != Failed {
			continue
		}
		if f.Repeated++; f.Repeated == 1 || !isExplained && o.Output == failed.Output { // then the story is about this very failure
			f.Output, f.Story, isExplained = o.Output, o.Story, o.Output == failed.Output
		}
	}
	f.Output = shortenOutput(f.Output)
	return f
}

// remedyReplayCount is how often a scenario must pass with a remedy.
const remedyReplayCount = 3

// tryRemedies plays a failure's scenario with each of its remedies, and turns those that help into advice.
func (s searcher) tryRemedies(ctx context.Context, baseline Outcome, f *Failure) {
	s.rerunLimit = 0 // a remedy may make a run longer
	q := s.newQueue(ctx)
	defer q.drain()
	for _, remedy := range f.Story.Remedies {
		for range remedyReplayCount {
			q.add(Job{Scenario: remedy.scenario(f.Scenario, s.failureTimeout()).String(), Directives: remedy.Directives, Calm: baseline.Profile})
		}
	}
	for _, remedy := range f.Story.Remedies {
		helps := true
		for range remedyReplayCount {
			_, o, err := q.next(false)
			helps = helps && err == nil && o.Verdict == Passed
		}
		if helps {
			f.Story.Advice = append(f.Story.Advice, say.Textf("%s Replayed that way, the scenario passes.", "%s这样重放时，场景可以通过。", remedy.Text))
		}
	}
	f.Story.Remedies = nil
}
