package twin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/commands"
	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/verdict"
)

// Plan says what [Twin.Try] does, and where.
type Plan struct {
	Changes []string // as for [Twin.With]
	Limits  Limits

	// Worker returns a command that calls [Serve] with its standard input and output. A process has only one simulated time, so it
	// takes workers to use all cores. Without Worker, Simulate plays the trials.
	Worker   func() *exec.Cmd
	Simulate Simulator

	Progress func(trials int) // may be nil. Their total isn't known in advance, since proposals add trials
}

// WhatIf plays every single failure. Without changes, it then tries what might help. With changes, which [Twin.With] describes, it plays
// the failures on the changed twin too.
func (t *Twin) WhatIf(ctx context.Context, simulate Simulator, changes ...string) (*Report, error) {
	return t.Try(ctx, Plan{Simulate: simulate, Changes: changes})
}

// Try is WhatIf with limits and workers.
func (t *Twin) Try(ctx context.Context, p Plan) (*Report, error) {
	if _, err := t.With(p.Changes...); err != nil {
		return nil, err
	}
	e := &examiner{Plan: p, results: map[string]played{}, edits: map[editKey]edited{}, wantsCauses: true}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for p.Worker != nil && len(e.players) < t.workerCount() {
		play, stop, err := startWorker(ctx, p.Worker())
		if err != nil {
			return nil, err
		}
		defer func() { cancel(); stop() }() // all of them end at once
		e.players = append(e.players, play)
	}
	if p.Worker == nil {
		e.players = []player{p.Simulate.player(ctx)}
	}
	return e.report(t)
}

// report examines a twin, and then the plan's changes or else its own proposals.
func (e *examiner) report(t *Twin) (*Report, error) {
	t, err := e.checked(t)
	if err != nil {
		return nil, err
	}
	r, err := e.examineToday(t)
	if err != nil {
		return nil, err
	}
	if len(e.Changes) == 0 || len(r.Failures) == 0 {
		e.wantsCauses = false
		return r, e.propose(r)
	}
	changed, err := r.Twin.With(e.Changes...)
	if err != nil {
		return nil, err
	}
	r.Changes = e.Changes
	if r.Changed, err = e.examine(changed, Kinds()); err == nil {
		r.Changed.unlike = r.unlike
		r.Changed.conclude(r.Differences)
	}
	return r, err
}

// examiner plays trials, each signature once.
type examiner struct {
	Plan
	players     []player
	results     map[string]played
	edits       map[editKey]edited
	wantsCauses bool
}

type played struct {
	result
	target string
	ids    []string // as its signature orders them
}

// examineToday gives the twin the broken links of its original, plays the failures, and compares the two.
func (e *examiner) examineToday(t *Twin) (*Report, error) {
	t.original = cmp.Or(t.original, &observation{})
	if t.cannotStart() {
		return e.withoutTrials(t), nil
	}
	look := trial{Twin: t}
	seen := func() result {
		signature, _ := look.signature()
		return e.results[signature].result
	}
	for _, field := range []string{linkField, peerField} { // in this order, since a replica without a link may refuse its sentinels
		if slices.Contains(slices.Collect(maps.Values(t.original.Claims)), "down") {
			if err := e.playAll([]trial{look}); err != nil {
				return nil, err
			}
			t.imitate(seen().Seen, field)
		}
	}
	r, err := e.examine(t, Kinds(), look)
	if errors.Is(err, errNoWrites) && e.playAll([]trial{look}) == nil {
		return e.withoutWrites(t, seen().Seen, err)
	}
	if err != nil {
		return nil, err
	}
	r.Present = t.original.Findings
	differences := append(t.differences(seen().Seen, len(r.Findings())+len(t.origin.flaws) > 0), t.origin.doubts...)
	r.unlike = t.unlike(seen())
	for _, line := range seen().Refused {
		differences = append(differences, textf("The twin refused `%s`, which was to give it your state.", "孪生环境拒绝了用来还原现状的 `%s`。", line))
	}
	r.conclude(differences)
	r.doubtHealth(seen().Seen)
	return r, nil
}

// withoutTrials returns the report on a twin whose flaws leave nothing to fail.
func (e *examiner) withoutTrials(t *Twin) *Report {
	r := &Report{Twin: t, Limits: e.Limits, Failures: []Failure{}, Proposals: []Proposal{}}
	r.conclude(nil)
	return r
}

// withoutWrites is for a twin that takes no writes even without a failure. That is a flaw if the twin has all of some deployment files.
// Otherwise the twin may be to blame, and the result is err with its likely causes.
func (e *examiner) withoutWrites(t *Twin, seen observation, err error) (*Report, error) {
	causes := lists.Map(seen.causes(), func(f evidence.Finding) say.Text { return say.Text(f.Text) })
	if t.origin.deployment != nil && len(t.doubts())+len(t.origin.unmodelled) == 0 {
		text := textf("The deployment takes no writes even without a failure. %s", "即使没有故障，这套部署也无法写入。%s", say.Join(causes, " ", ""))
		t.origin.flaws = append(slices.Clip(t.origin.flaws), Flaw{Text: text})
		return e.withoutTrials(t), nil
	}
	for _, text := range t.differences(seen, false) {
		err = say.Errorf("%w\n%s", "%w\n%s", err, say.Text(text))
	}
	for _, text := range causes {
		err = say.Errorf("%w\n%s", "%w\n%s", err, text)
	}
	return nil, err
}

// conclude gives the verdict. A twin that differs from its original passes nothing, and a flaw or a symptom
// fails whatever the trials show.
func (r *Report) conclude(differences []evidence.Text) {
	o := r.Twin.origin
	r.Differences, r.Flaws, r.Unmodelled, r.Verdict = append([]evidence.Text{}, differences...), o.flaws, o.unmodelled, verdict.Passed
	isUnlike := len(differences) > 0 || len(o.flaws) > 0 && o.deployment == nil // that twin starts the nodes which can't
	r.withdrawOutcomes()
	for i, f := range r.Failures {
		if f.leavesNodeBehind() {
			r.Verdict = verdict.Failed
		}
		if r.Verdict = verdict.All(r.Verdict, f.Verdict); isUnlike && f.Verdict == verdict.Passed {
			r.Failures[i].Verdict = verdict.NotJudged
		}
	}
	r.Symptoms = cmp.Or(r.Twin.original, &observation{}).Symptoms
	if len(o.flaws)+len(r.Symptoms) > 0 {
		r.Verdict = verdict.Failed
	} else if len(differences) > 0 {
		r.Verdict = verdict.NotJudged
	}
}

// withdrawOutcomes takes the verdict and its reasons from each failure that hits a shard in which the twin differs.
func (r *Report) withdrawOutcomes() {
	for i := range r.Failures {
		f := &r.Failures[i]
		f.Differs = slices.ContainsFunc(f.Nodes, func(id string) bool { return slices.Contains(r.unlike, id) })
		if f.Differs {
			f.Verdict = verdict.NotJudged
			f.Causes, f.Unsynced, f.Unmodelled = nil, nil, nil
			f.FastDNS, f.SlowDNS, f.WorstCase = nil, nil, nil
		}
	}
}

// errNoWrites is wrapped in the error for a twin that doesn't work even before a failure.
var errNoWrites = say.Errorf("the twin takes no writes even without a failure", "即使没有故障，孪生环境也无法写入")

// examine plays the failures of some kinds, and more trials meanwhile.
func (e *examiner) examine(t *Twin, kinds []Kind, more ...trial) (*Report, error) {
	r := &Report{Twin: t, Timing: t.timing(), Limits: e.Limits, Crowded: t.crowdedPlaces(), Proposals: []Proposal{}}
	if max(r.Timing.Isolation, r.Timing.synced) > 2*maxTimeout {
		return nil, say.Errorf("the timeouts are too long to simulate: keep %s, %s and %s within 10 minutes",
			"超时太长，无法模拟：%s、%s 和 %s 请不要超过 10 分钟", downAfter, nodeTimeout, syncDelay)
	}
	var rest []Failure
	needsDeaths := slices.Contains(kinds, SecondFailover)
	if needsDeaths {
		if err := e.addFailures(r, t.failures(Death), more); err != nil {
			return nil, err
		}
	}
	for _, kind := range slices.Backward(kinds) { // the longest trials first, so that the workers end together
		if kind == SecondFailover {
			rest = append(rest, t.secondFailovers(r.Failures)...)
		} else if kind != Death || !needsDeaths {
			rest = append(rest, t.failures(kind)...)
		}
	}
	err := e.addFailures(r, rest, nil)
	slices.SortStableFunc(r.Failures, func(x, y Failure) int { return slices.Index(Kinds(), x.Kind) - slices.Index(Kinds(), y.Kind) })
	return r, err
}

// addFailures plays failures, and adds each with the worst of its trials.
func (e *examiner) addFailures(r *Report, failures []Failure, more []trial) error {
	trials := lists.Map(failures, func(f Failure) []trial { return e.trialsOf(r.Twin, f) })
	if err := e.playAll(append(more, slices.Concat(trials...)...)); err != nil {
		return err
	}
	topology := r.Twin.String()
	for _, own := range trials {
		var fast, slow []Failure
		for _, t := range own {
			f, err := e.failureOf(t, r.Timing)
			if err != nil {
				return err
			}
			if f.Scenario.Name = topology; t.HasSlowDNS {
				slow = append(slow, f)
			} else {
				fast = append(fast, f)
			}
		}
		f := worstOf(slices.Concat(fast, slow))
		if slow != nil {
			f.FastDNS, f.SlowDNS = new(worstOf(fast).Outcome), new(worstOf(slow).Outcome)
		}
		if f.NeedsFastDNS() {
			f.Causes = []evidence.Finding{r.Twin.slowDNSCause()}
		}
		r.Twin.markUnmodelled(&f)
		r.Failures = append(r.Failures, f)
	}
	return nil
}

// trialsOf returns a trial for each choice of successors, and one with slow DNS if sentinels look up the name of a master that dies.
func (e *examiner) trialsOf(t *Twin, f Failure) []trial {
	trials := lists.Map(t.heirs(f), func(heirs []string) trial {
		return trial{Twin: t, Failure: f, Heirs: heirs, WantsCauses: e.wantsCauses, HasLimits: e.Limits.MaxLost != nil}
	})
	if t.DropsNames && f.Kind == Death && slices.Contains(f.Nodes, t.Nodes[0].ID) {
		slow := trials[0]
		slow.HasSlowDNS = true
		trials = append(trials, slow)
	}
	return trials
}

func worstOf(ends []Failure) Failure {
	return slices.MaxFunc(ends, func(x, y Failure) int {
		isFailed := map[verdict.Verdict]int{verdict.Failed: 1}
		return cmp.Or(x.harm()-y.harm(), isFailed[x.Verdict]-isFailed[y.Verdict], len(x.Unsynced)-len(y.Unsynced), x.Lost-y.Lost, cmp.Compare(x.Outage, y.Outage))
	})
}

var namePattern = regexp.MustCompile(`\w([\w.-]*\w)?`)

// failureOf returns a trial's failure with its result, which may be that of a trial with other names.
func (e *examiner) failureOf(t trial, timing Timing) (Failure, error) {
	signature, ids := t.signature()
	p, f := e.results[signature], t.Failure
	if p.NoWrites != "" {
		return f, say.Errorf("%w (%s): see redislab explain", "%w（%s）：请查看 redislab explain", errNoWrites, p.NoWrites)
	}
	rename := func(text string) string {
		return namePattern.ReplaceAllStringFunc(text, func(word string) string {
			if i := slices.Index(p.ids, word); i >= 0 {
				return ids[i]
			}
			return word
		})
	}
	if p.target != f.Target {
		f.SameAs = p.target
	}
	f.Outcome = p.Outcome
	f.Verdict = e.Limits.judge(f)
	f.Unsynced = strings.Fields(rename(strings.Join(p.Unsynced, " ")))
	for _, c := range p.Seen.causes() {
		c.Text = evidence.Text{En: rename(c.Text.En), Zh: rename(c.Text.Zh)}
		f.Causes = append(f.Causes, c)
	}
	if f.harm() > 0 {
		f.Causes = t.Twin.withOwnCauses(f)
	}
	if f.IsBack && e.Limits.isTooLong(f.Outcome) {
		f.Causes = append(f.Causes, t.Twin.whySlow(f))
	}
	if f.WorstCase != nil && f.harm() == 0 && e.Limits.losesTooMuch(f.Outcome) {
		f.Causes = slices.Insert(f.Causes, 0, evidence.Finding{Kind: "worst-case", Text: f.WorstCase.Text()})
	}
	// The expectation is unmet if writes don't come back in the time that the trial waited.
	limit := timing.Patience
	if f.IsBack {
		limit = max(limit, 2*f.Outage)
	}
	f.Scenario = commands.Scenario{End: p.End, Expect: []string{fmt.Sprint("expect outage under ", limit)}}
	if f.LosesData() && f.Lost > 0 {
		f.Scenario.Expect = append(f.Scenario.Expect, "expect no lost writes")
	}
	for _, line := range p.Lines {
		verb, args, _ := strings.Cut(line.Line, " ")
		if verb == "isolate" && args == p.target {
			line.Line = "isolate " + f.Target
		} else if line.Node == "" && args != "" {
			line.Line = verb + " " + rename(args)
		}
		line.Node = rename(line.Node)
		f.Scenario.Lines = append(f.Scenario.Lines, line)
	}
	return f, nil
}
