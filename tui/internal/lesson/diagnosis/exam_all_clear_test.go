package diagnosis_test

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/lab/twin"
	"redislab/lab/verdict"
	"redislab/node/testkit/planted"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/watch"
)

// allClearExam plays a schedule, and asks all four tools while the judge sees an outage.
type allClearExam struct {
	*testing.T
	watcher *watch.Watcher
	shot    *watch.Snapshot

	explained   *evidence.Report // the last one during an outage
	explainedAt time.Time
	kinds       map[string]bool // of all findings during an outage or a loss
}

func (e *allClearExam) take(s schedule) {
	e.Log(s)
	(&exam{T: e.T, schedule: s}).playSchedule(e.see, func(r *run) { r.pass(offerTime) })
	if e.explained == nil {
		return
	}
	built, err := twin.Build(e.explained, twin.Options{})
	if err != nil { // whatif refuses it
		return
	}
	report, err := built.WhatIf(e.Context(), func(trial func(backend.Backend)) error {
		inproc.Bubble(e.T, func(*testing.T) { trial(inproc.Sim()) })
		return nil
	})
	if err == nil && report.Verdict == verdict.Passed {
		e.Error("whatif passes an outage")
	}
}

func (e *allClearExam) see(r *run) {
	e.watch(r)
	load := r.Lab().WriteLoad()
	hasLoss := load.Wrong > 0 && r.isDataGone(r.truth.record(r.patient))
	if load.Without < longOutage && !hasLoss {
		return
	}
	for _, c := range r.causes {
		e.kinds[string(c.Kind)] = true
	}
	if r.Health().IsWell {
		e.Errorf("the playground gives an all-clear with %d lost writes, after %v without any", load.Wrong, load.Without)
	}
	if load.Without < longOutage || r.truth.record(r.patient).isClientLeftBehind() {
		return
	}
	isClear := func(g watch.Group) bool { return g.IsJudged && len(g.Problems) == 0 }
	if e.shot != nil && len(e.shot.Groups) == 1 && isClear(e.shot.Groups[0]) {
		e.Errorf("watch gives an all-clear after %v without writes: %v", load.Without, load.Errors)
	}
	if time.Since(e.explainedAt) > longOutage {
		e.explain(r)
	}
}

func asClientOf(l *lab.Lab) collect.Options {
	dial := func(ctx context.Context, _, addr string) (net.Conn, error) {
		return l.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
	}
	login := collect.Login{Password: l.Nodes()[0].Spec().Password()}
	return collect.Options{Dial: dial, Login: login, Timeout: time.Second, Interval: time.Second}
}

// watch takes the newest snapshot. It starts a watcher for each lab, since a rewind makes a new one.
func (e *allClearExam) watch(r *run) {
	if len(r.truth.moments) <= 1 || e.watcher == nil {
		e.watcher, e.shot = watch.Start(r.t.Context(), watch.Options{Connect: asClientOf(r.Lab())}), nil
		r.t.Cleanup(e.watcher.Close)
		for _, n := range r.Lab().Nodes() {
			if err := e.watcher.Add([]string{n.Addr()}); err != nil {
				e.Error(err)
			}
		}
	}
	select {
	case e.shot = <-e.watcher.Snapshots():
	default:
	}
}

// explain collects as an operator would: from a sentinel if there is one, or else from the first server.
func (e *allClearExam) explain(r *run) {
	o := asClientOf(r.Lab())
	o.Addr = slices.Concat(r.Lab().Sentinels(), r.Lab().Nodes())[0].Addr()
	result, _ := collect.Run(r.t.Context(), o) // it has a result even if no node answers
	var in evidence.Input
	if e.explainedAt = time.Now(); result == nil || result.AddTo(&in) != nil {
		return
	}
	report, err := in.Explain()
	if err != nil || r.Lab().WriteLoad().Without < longOutage { // it may have ended meanwhile
		return
	}
	e.explained = report
	for _, f := range slices.Concat(report.Findings, report.Unknowns) {
		e.kinds[string(f.Kind)] = e.kinds[string(f.Kind)] || f.Tense.IsCurrent()
	}
	if report.Verdict == verdict.Passed {
		e.Errorf("explain passes after %v without writes: %v", r.Lab().WriteLoad().Without, r.Lab().WriteLoad().Errors)
	}
}

// takeAllClearExams returns the seeds in which each kind of finding showed an outage or a loss.
func takeAllClearExams(t *testing.T) (seeds map[string][]int) {
	seeds = map[string][]int{}
	first, last := seedRange(t, testset.SampleSize(3, 40))
	for seed := first; seed <= last; seed++ {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			e := &allClearExam{T: t, kinds: map[string]bool{}}
			e.take(drawSchedule(uint64(seed), true))
			for kind, isCurrent := range e.kinds {
				if isCurrent {
					seeds[kind] = append(seeds[kind], seed)
				}
			}
		})
	}
	return seeds
}

func TestNoAllClearInAnOutage(t *testing.T) {
	testset.All.Only(t)
	takeAllClearExams(t)
}

// TestNoAllClearWithoutRules switches off the rules of each kind in turn, and then all rules at once.
func TestNoAllClearWithoutRules(t *testing.T) {
	testset.Release.Only(t)
	seeds := takeAllClearExams(t)
	kinds := append(slices.Sorted(maps.Keys(seeds)), "every kind")
	all := slices.Concat(slices.Collect(maps.Values(seeds))...)
	seeds["every kind"] = slices.Compact(slices.Sorted(slices.Values(all)))
	var bugs []planted.Bug
	for _, kind := range kinds {
		skip := fmt.Sprintf("if r.kind == %q || %t { continue }", kind, kind == "every kind")
		bugs = append(bugs, planted.Bug{
			Name: kind, File: "lab/evidence/internal/rules/rules.go", Right: "isKnown := r.unless", Extra: skip,
		})
	}
	tests := planted.Build(t, bugs)
	for _, kind := range kinds {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			t.Log("seeds:", seeds[kind])
			pattern := strings.ReplaceAll(strings.Trim(fmt.Sprint(seeds[kind]), "[]"), " ", "|")
			args := []string{"-test.run", "^TestNoAllClearInAnOutage$/^(" + pattern + ")$", "-seeds", *examSeeds}
			if passed, out := tests.Run(t, kind, args...); !passed {
				t.Error(out)
			}
		})
	}
}
