package documents_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/exercises/cluster"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testset"
)

// By seed, a learner takes other routes and makes mistakes. Then they do only what the screen offers.
func TestGeneratedLearner(t *testing.T) {
	testset.All.Only(t)
	isOther := func(ex kit.Exercise) bool { return ex.ID != cluster.TourID }
	lessons := append(documents.Lessons(), slices.DeleteFunc(cluster.Lessons(), isOther)...)
	for i := range testset.SampleSize(len(lessons), 500) {
		ex, seed := lessons[i%len(lessons)], uint64(i+1)
		t.Run(fmt.Sprint(seed, "-", path.Base(ex.ID)), func(t *testing.T) {
			wander(t, ex, seed, func(w *wanderer) {
				if w.rand.IntN(3) == 0 {
					w.takeStepWithMistake()
				} else {
					w.takeStepBy(w.anyRoute)
				}
			})
		})
	}
}

// Real redis-cli assigns the replicas at random. The learner types the document's own lines, which name node-5.
func TestEachAssignmentOfReplicas(t *testing.T) {
	testset.All.Only(t)
	all := [][]int{{0, 1, 2}, {2, 0, 1}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 1, 0}}
	for _, masters := range all[:testset.SampleSize(2, len(all))] {
		t.Run(fmt.Sprint(masters), func(t *testing.T) {
			wander(t, lessonByID(documents.ResizeID), 1, func(w *wanderer) {
				w.takeStepBy(func() []kit.Cmd {
					switch w.Step().Name {
					case "create":
						return append(w.Commands(), assignReplicas(masters)...)
					case "orphan":
						return lines("redis-cli -p node-5 cluster replicate node-7")
					case "manual":
						return lines("redis-cli -p node-5 cluster failover")
					}
					return w.Commands()
				})
			})
		})
	}
}

// wanderer is the generated learner.
type wanderer struct {
	*kit.Runner
	t      *testing.T
	rand   *rand.Rand
	lesson kit.Exercise
	run    *kit.Run

	before     facts         // when the step began
	stepStart  *kit.Exercise // where going back leads; nil on a valid route
	hasEntered bool          // the lab has done its part of the step
}

func wander(t *testing.T, ex kit.Exercise, seed uint64, takeStep func(*wanderer)) {
	inproc.Repeat(t, seed, func(t *testing.T, b *inproc.Backend) {
		w := &wanderer{t: t, rand: rand.New(rand.NewPCG(seed, 0)), lesson: ex}
		t.Cleanup(func() { w.must(w.Close()) })
		w.open(ex, b)
		for more := true; more; more = w.Next() {
			t.Log("step", w.Step().Name)
			w.before, w.stepStart, w.hasEntered = w.facts(), nil, false
			takeStep(w)
		}
	})
}

func (w *wanderer) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *wanderer) facts() facts { return readFacts(w.t.Context(), w.Lab()) }

func (w *wanderer) named(role string) string { return w.Expand("{val:" + role + "}") }

func (w *wanderer) open(ex kit.Exercise, b lab.Backend) {
	ex.Begin = expect.Sequence(ex.Begin, func(_ context.Context, r *kit.Run) error {
		w.run = r
		return nil
	})
	w.Runner, w.hasEntered = kit.New(ex, b, kit.Do, kit.En), false
	w.must(w.Start(w.t.Context()))
}

// checkpoint returns the lesson with the present nodes. The tour keeps none, and repeats its steps.
func (w *wanderer) checkpoint() *kit.Exercise {
	ex := w.lesson
	if ex.ID == cluster.TourID {
		return &ex
	}
	data, err := w.Lab().Checkpoint(w.t.Context())
	w.must(err)
	ex.FromStep, ex.FromValues, ex.Begin = w.At(), w.SaveValues(), nil
	ex.From, err = lab.ReadCheckpoint(data)
	w.must(err)
	return &ex
}

func (w *wanderer) reopen(ex *kit.Exercise) {
	step := w.At()
	w.must(w.Close())
	w.open(*ex, inproc.Sim(inproc.Seed(w.rand.Uint64()|1)))
	w.must(w.SkipTo(w.t.Context(), step))
}

var longReshard = regexp.MustCompile(`--cluster-from (\w{40}) --cluster-to (\w{40}) --cluster-slots (\d{3,})`)

// typeLines types at a person's pace. A line that fails is the learner's problem.
func (w *wanderer) typeLines(cmds ...kit.Cmd) {
	for _, c := range cmds {
		w.t.Log("  ", w.Lab().Shell().WithPlaceholders(c.Input()))
		w.Lab().View(w.t.Context()) // as the screen does: it reads the nodes' IDs
		if _, err := w.run.Type(w.t.Context(), w.shortened(c)); err != nil {
			w.t.Log("    ", err)
		}
		w.must(w.run.Sleep(w.t.Context(), time.Second))
	}
}

// shortened moves all but one slot of a reshard in bulk, and returns the command for the last. That saves seconds.
func (w *wanderer) shortened(c kit.Cmd) kit.Cmd {
	found := longReshard.FindStringSubmatch(w.Expand(c.Line))
	if found == nil {
		return c
	}
	byID := map[string]string{}
	for _, n := range w.Lab().Nodes() {
		byID[n.ClusterID()] = n.ID()
	}
	count, _ := strconv.Atoi(found[3])
	move := lab.Move{From: byID[found[1]], To: byID[found[2]]}
	move.Count = min(count, w.facts()[move.From].slots) - 1
	if _, err := w.Lab().MoveSlots(w.t.Context(), move); err != nil {
		return c
	}
	w.must(w.run.Sleep(w.t.Context(), time.Second))
	return kit.AtLab(strings.Replace(c.Line, "--cluster-slots "+found[3], "--cluster-slots 1", 1))
}

// maxOffers is how often the learner follows the screen in one step before they give up.
const maxOffers = 12

// enter follows the screen until it is the learner's turn.
func (w *wanderer) enter() {
	for offers := 0; !w.hasEntered; offers++ {
		err := w.RunDo(w.t.Context())
		if errors.As(err, new(*kit.Unmet)) && offers < maxOffers {
			w.followOffer()
			continue
		}
		w.must(err)
		w.hasEntered = true
	}
	if u := kit.Unfilled(w.Prose(kit.En) + w.Prose(kit.Zh)); u != "" {
		w.t.Errorf("the prose has an unfilled %s", u)
	}
}

// followOffer repairs the lab or goes back. It reports whether the screen has offered either.
func (w *wanderer) followOffer() bool {
	trouble := w.Trouble()
	if trouble.None() {
		return false
	}
	w.t.Logf("  screen: %v %s", trouble.Unmet, trouble.Lost)
	switch {
	case trouble.Unmet != nil && trouble.Unmet.Repair != nil && trouble.Lost == kit.Text{}:
		w.typeLines(trouble.Unmet.Repair...)
	case w.stepStart == nil:
		w.t.Fatal("a valid route has to go back")
	default:
		w.reopen(w.stepStart)
	}
	return true
}

// passes runs the checks, and fails the test if they pass without the goal.
func (w *wanderer) passes() bool {
	for _, res := range w.Check(w.t.Context()) {
		if !res.OK {
			w.t.Logf("  ✗ %s: %s", res.Check, res.Seen)
			return false
		}
	}
	isReached, isKnown := goalsOf(w.lesson.ID, w.before, w.facts(), w.named)[w.Step().Name]
	if !isKnown {
		w.t.Fatal("the step has no goal in goalsOf")
	}
	if !isReached {
		w.t.Fatal("the step has passed without its goal")
	}
	_, err := w.Answer(w.t.Context())
	w.must(err)
	return true
}

// takeStepBy takes a valid route, which must pass at the first try.
func (w *wanderer) takeStepBy(route func() []kit.Cmd) {
	w.enter()
	w.typeLines(route()...)
	if !w.passes() {
		w.t.Fatalf("a valid route was refused; unmet: %v", w.Trouble().Unmet)
	}
}

func (w *wanderer) takeStepWithMistake() {
	w.stepStart = w.checkpoint()
	w.makeMistake()
	for range maxOffers {
		w.enter()
		if w.passes() {
			return
		}
		if !w.followOffer() {
			w.typeLines(w.Commands()...)
		}
	}
	w.t.Fatal("dead end: the screen's offers don't lead to the goal")
}
