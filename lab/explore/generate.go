package explore

import (
	"math/rand/v2"
	"slices"
	"time"
)

// generator makes schedules: new ones, and variations of those that have reached new states.
type generator struct {
	rand           *rand.Rand
	kinds          []faultKind // each as often as its weight says
	targets        []Target
	programTime    time.Duration // the program, without faults
	failureTimeout time.Duration

	seen   map[string]bool
	corpus [][]Step
}

// maxSteps limits how long a schedule grows by variation.
const maxSteps = 8

func newGenerator(s Settings, baseline Outcome) *generator {
	g := &generator{
		rand: rand.New(rand.NewPCG(s.Seed, 0)), programTime: baseline.Profile.Lasts, failureTimeout: s.failureTimeout(), seen: map[string]bool{},
		targets: []Target{targetActor, targetActor, targetMaster, targetMaster, targetMaster, targetReplica},
	}
	for _, k := range s.possibleKinds() {
		g.kinds = append(g.kinds, slices.Repeat([]faultKind{k}, k.weight)...)
	}
	if s.hasSentinels() {
		g.targets = append(g.targets, targetSentinel)
	}
	g.learn(nil, baseline)
	return g
}

// learn keeps a schedule if it has reached a new state.
func (g *generator) learn(steps []Step, o Outcome) {
	before := len(g.seen)
	for _, f := range o.Features {
		g.seen[f] = true
	}
	if len(g.seen) > before && len(steps) > 0 {
		g.corpus = append(g.corpus, steps)
	}
}

func (g *generator) next() []Step {
	if len(g.corpus) > 0 && g.rand.IntN(2) == 0 {
		return g.mutate(pick(g.rand, g.corpus...))
	}
	steps := []Step{g.step(true)}
	for len(steps) < maxSteps/2 && g.rand.IntN(5) < 3 {
		steps = append(steps, g.step(false))
	}
	return steps
}

func (g *generator) mutate(steps []Step) []Step {
	steps = slices.Clone(steps)
	i := g.rand.IntN(len(steps))
	other := g.step(i == 0)
	switch change := g.rand.IntN(8); {
	case change < 3 && len(steps) < maxSteps:
		return slices.Insert(steps, i+1, g.step(false))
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

func (g *generator) randomDuration(d time.Duration) time.Duration {
	return time.Duration(g.rand.Int64N(d.Milliseconds()+1)) * time.Millisecond
}

func (g *generator) step(first bool) Step {
	s := Step{Fault: pick(g.rand, g.kinds...).name, Target: pick(g.rand, g.targets...), Choice: g.rand.Uint64()}
	outlasts := g.failureTimeout + 2*time.Second + g.randomDuration(g.failureTimeout/4+6*time.Second)
	s.For = pick(g.rand, time.Millisecond+g.randomDuration(time.Second), time.Second+g.randomDuration(g.failureTimeout), outlasts, outlasts)
	switch when := g.rand.IntN(5); {
	case first:
		s.After = g.randomDuration(g.programTime)
	case when < 2:
		s.Moment = pick(g.rand, momentsAfterFault()...)
		return s
	default:
		s.After = g.randomDuration(pick(g.rand, 20*time.Millisecond, 2*time.Second, g.programTime/2, g.failureTimeout*3/2))
	}
	if g.rand.IntN(3) == 0 {
		s.Moment = atWrite
	}
	return s
}
