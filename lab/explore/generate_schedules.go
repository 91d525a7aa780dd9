package explore

import (
	"math/rand/v2"
	"slices"
	"time"
)

// scheduleGenerator makes schedules: new ones, and variations of those that have reached new states.
type scheduleGenerator struct {
	rand             *rand.Rand
	weightedKinds    []faultKind // each as often as its weight says
	targets          []Target
	lastingFaults    []Fault
	baselineDuration time.Duration // the program, without faults
	failureTimeout   time.Duration

	seenStates map[string]bool
	corpus     [][]Step

	singleFaults [][]Step // see standardSchedules and singleFaultSteps
	singlesLimit int      // how many of them the search has room for
	madeCount    int
	repeats      [][]Step // see repeatedFaults; they follow the single faults
}

// maxScheduleSteps limits how long a schedule grows by variation.
const maxScheduleSteps = 8

func newScheduleGenerator(s Settings, baseline Outcome) *scheduleGenerator {
	g := &scheduleGenerator{
		rand: rand.New(rand.NewPCG(s.Seed, 0)), baselineDuration: baseline.Profile.Lasts, failureTimeout: s.failureTimeout(), seenStates: map[string]bool{},
		targets: []Target{targetTriggerNode, targetTriggerNode, targetMaster, targetMaster, targetMaster, targetReplica},
	}
	for _, k := range s.possibleFaultKinds() {
		g.weightedKinds = append(g.weightedKinds, slices.Repeat([]faultKind{k}, k.Weight)...)
	}
	if s.hasSentinels() {
		g.targets = append(g.targets, targetSentinel)
	}
	g.keepIfNewState(nil, baseline)
	g.lastingFaults = s.lastingFaults(baseline.Profile)
	singles := g.singleFaultSteps(s, baseline.Moments)
	// Lasting faults strike early, when a client's periodic refresh is furthest away, and again when even a slow program is at work.
	early, late := earlyIn(g.baselineDuration), g.baselineDuration*3/5
	g.singleFaults = g.standardSchedules(s, baseline.Moments, early)
	lasting := g.lastingSteps(baseline.Moments, late)
	if !s.canFailOver() { // then no standard failure lasts
		lasting = append(g.lastingSteps(baseline.Moments, early), lasting...)
	}
	for _, step := range slices.Insert(singles, min(1, len(singles)), lasting...) { // after the likeliest one
		g.singleFaults = append(g.singleFaults, []Step{step})
	}
	g.singlesLimit = min(len(g.singleFaults), singlesWithin(s.Schedules))
	g.repeats = g.repeatedFaults(s)
	return g
}

// earlyIn returns when the standard failures strike a program that works for the given time.
func earlyIn(work time.Duration) time.Duration { return min(work/5, 3*time.Second) }

// keepIfNewState keeps a schedule if it has reached a new state.
func (g *scheduleGenerator) keepIfNewState(steps []Step, o Outcome) {
	before := len(g.seenStates)
	for _, f := range o.Features {
		g.seenStates[f] = true
	}
	if len(g.seenStates) > before && len(steps) > 0 {
		g.corpus = append(g.corpus, steps)
	}
}

func (g *scheduleGenerator) nextSchedule() []Step {
	if g.madeCount++; g.madeCount <= g.singlesLimit {
		return g.singleFaults[g.madeCount-1]
	}
	if i := g.madeCount - g.singlesLimit - 1; i < len(g.repeats) {
		return g.repeats[i]
	}
	if len(g.corpus) > 0 && g.rand.IntN(2) == 0 {
		return g.mutate(pickRandom(g.rand, g.corpus...))
	}
	steps := []Step{g.randomStep(true)}
	for len(steps) < maxScheduleSteps/2 && g.rand.IntN(5) < 3 {
		steps = append(steps, g.randomStep(false))
	}
	last := &steps[len(steps)-1] // an earlier one would use up the budget
	last.IsLasting = last.Choice%4 == 0 && slices.Contains(g.lastingFaults, last.Fault)
	return steps
}

func (g *scheduleGenerator) mutate(steps []Step) []Step {
	steps = slices.Clone(steps)
	for i := range steps {
		steps[i].Aim = CommandMoment{} // the variation is not systematic
	}
	i := g.rand.IntN(len(steps))
	other := g.randomStep(i == 0)
	switch change := g.rand.IntN(8); {
	case change < 3 && len(steps) < maxScheduleSteps:
		return slices.Insert(steps, i+1, g.randomStep(false))
	case change == 3 && len(steps) > 1:
		return slices.Delete(steps, i, i+1)
	case change == 4:
		steps[i].For = other.For
	case change == 5:
		steps[i].After, steps[i].Moment = other.After, other.Moment
	case change == 6:
		steps[i].Target, steps[i].Choice = other.Target, other.Choice
	default:
		steps[i] = other
	}
	return steps
}

func (g *scheduleGenerator) randomDuration(d time.Duration) time.Duration {
	return time.Duration(g.rand.Int64N(d.Milliseconds()+1)) * time.Millisecond
}

// outlastFailover returns a length for a fault that lets a failover happen.
func (g *scheduleGenerator) outlastFailover() time.Duration {
	return g.failureTimeout + 2*time.Second + g.randomDuration(g.failureTimeout/4+6*time.Second)
}

func (g *scheduleGenerator) randomStep(first bool) Step {
	s := Step{Fault: pickRandom(g.rand, g.weightedKinds...).name, Target: pickRandom(g.rand, g.targets...), Choice: g.rand.Uint64()}
	outlasts := g.outlastFailover()
	s.For = pickRandom(g.rand, time.Millisecond+g.randomDuration(time.Second), time.Second+g.randomDuration(g.failureTimeout), outlasts, outlasts)
	switch when := g.rand.IntN(5); {
	case first:
		s.After = g.randomDuration(g.baselineDuration)
	case when < 2:
		s.Moment = pickRandom(g.rand, momentsAfterFault()...)
		return s
	default:
		s.After = g.randomDuration(pickRandom(g.rand, 20*time.Millisecond, 2*time.Second, g.baselineDuration/2, g.failureTimeout*3/2))
	}
	if g.rand.IntN(3) == 0 {
		s.Moment = momentUnreplicatedWrite
	}
	return s
}
