package exercises_test

// A step is tested from both sides: a wrong learner fails it, and so does a server on which its claim is false. The
// files planted_*_test.go list what each step of the tour and the routes teaches, each claim with a bug that makes it
// false. The step must then fail, at a check that names the claim. To play the bugs of one lesson:
//
//	make test-release PKG=./exercises TESTFLAGS='-v -run PlantedBugsAreFound/documents/build-single'

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab/inproc"
	"redislab/node/testkit/planted"
	"redislab/node/testkit/testset"
)

// claim is something that a step teaches, with a bug in our nodes that makes it false.
type claim struct {
	step    string // "" for any step of the lesson
	teaches string
	// noBug says why the step claims nothing about the server. The fields below are then empty.
	noBug string

	bug                              string // what the server does instead
	file, after, right, wrong, extra string // see planted.Bug; the file is below node
	// late enables the bug only when the step begins, because an earlier step would already fail on it.
	late  bool
	check string // a pattern for the name of the first check that fails
}

// lessonClaims are the claims of one lesson.
type lessonClaims struct {
	lesson string
	claims []claim
}

// trial is a lesson on nodes with one bug.
type trial struct {
	lesson string
	claim
}

func (tr trial) name() string { return tr.lesson + "/" + cmp.Or(tr.step, "any") + "/" + tr.bug }

func routeClaims() []lessonClaims {
	return slices.Concat(replicationClaims(), sentinelClaims(), protectionClaims(), clusterBuildingClaims(),
		clusterWorkingsClaims(), passwordClaims())
}

func allClaims() []lessonClaims { return slices.Concat(tourClaims(), routeClaims(), chapterClaims()) }

func trialsOf(lessons []lessonClaims) (trials []trial) {
	for _, l := range lessons {
		for _, c := range l.claims {
			if c.noBug == "" {
				trials = append(trials, trial{l.lesson, c})
			}
		}
	}
	return trials
}

func bugsOf(trials []trial) (bugs []planted.Bug) {
	for _, tr := range trials {
		bugs = append(bugs, planted.Bug{
			Name: tr.name(), File: "node/" + tr.file, After: tr.after, Right: tr.right, Wrong: tr.wrong, Extra: tr.extra,
		})
	}
	return bugs
}

func TestEveryStepHasItsClaimAndABug(t *testing.T) {
	claimed := map[string]bool{} // by lesson and step
	for _, l := range allClaims() {
		for _, c := range l.claims {
			claimed[l.lesson+"/"+c.step] = true
			hasBug := c.bug != "" && c.check != ""
			if hasBug == (c.noBug != "") || c.step != "" && c.teaches == "" {
				t.Errorf("%s/%s: want its claim, and either a bug with its check or noBug", l.lesson, c.step)
			}
		}
	}
	for _, ex := range exercises.All() {
		for _, place := range placesForBugs(ex) {
			if !claimed[place] {
				t.Errorf("no planted bug for %s", place)
			}
			delete(claimed, place)
		}
	}
	for place := range claimed {
		t.Errorf("a claim names %s, which doesn't exist", place)
	}
	planted.Check(t, bugsOf(trialsOf(allClaims())))
}

// placesForBugs returns the steps of a lesson that need a bug, as "lesson/step". A lesson that needs just one is
// "lesson/".
func placesForBugs(ex kit.Exercise) (places []string) {
	if ex.Chapter == "failures" || ex.Chapter == "living" {
		return []string{ex.ID + "/"}
	}
	for _, step := range routeSteps(ex) {
		places = append(places, ex.ID+"/"+step.Name)
	}
	return places
}

// routeSteps returns a lesson's steps if it is the tour, or on a main route.
func routeSteps(ex kit.Exercise) []kit.Step {
	if ex.Chapter != documents.ChapterID && ex.ID != exercises.TourID {
		return nil
	}
	return ex.WithoutTask().Steps
}

func TestEveryQuestionOfTheRoutesNamesItsAnswers(t *testing.T) {
	for _, ex := range exercises.All() {
		for _, step := range routeSteps(ex) {
			if step.Question != nil && len(step.Allowed) == 0 {
				t.Errorf("%s/%s: set Allowed to the answers that the explanation allows", ex.ID, step.Name)
			}
		}
	}
}

// TestPlantedBugsAreFound builds this package's tests with all bugs, and starts that program once for each trial.
func TestPlantedBugsAreFound(t *testing.T) {
	tests := planted.Build(t, bugsOf(trialsOf(allClaims())))
	others := testset.Sample(12, trialsOf(slices.Concat(routeClaims(), chapterClaims())))
	run := func(t *testing.T, bug string) {
		t.Parallel()
		passed, out := tests.Run(t, bug, "-test.timeout", "15m", "-test.v", "-test.run", "^TestOnPlantedNodes$")
		if !passed || !strings.Contains(out, "--- PASS") {
			t.Fatalf("%.4000s", out)
		}
		if failure := regexp.MustCompile("✗.*").FindString(out); failure != "" {
			t.Log(failure)
		}
	}
	var lessons []string
	for _, tr := range append(trialsOf(tourClaims()), others...) {
		t.Run(tr.name(), func(t *testing.T) { run(t, tr.name()) })
		lessons = append(lessons, tr.lesson)
	}
	for _, lesson := range slices.Compact(lessons) {
		t.Run(lesson+"/no bug", func(t *testing.T) { run(t, lesson) })
	}
}

// TestOnPlantedNodes is the part of TestPlantedBugsAreFound that runs in the program with the bugs. If the variable
// names a lesson instead of a bug, that lesson must pass.
func TestOnPlantedNodes(t *testing.T) {
	name, ok := os.LookupEnv(planted.Variable)
	if !ok {
		t.Skip("TestPlantedBugsAreFound runs it")
	}
	trials := trialsOf(allClaims())
	i := slices.IndexFunc(trials, func(tr trial) bool { return tr.name() == name })
	if i < 0 {
		if _, err := (trial{lesson: name}).take(t); err != nil {
			t.Fatalf("without a bug: %v", err)
		}
		return
	}
	tr := trials[i]
	rep, err := tr.take(t)
	if err == nil {
		t.Fatalf("the lesson passes, although this is false: %s", tr.teaches)
	}
	step, failed := firstFailure(rep)
	if step != cmp.Or(tr.step, step) || failed == nil || !regexp.MustCompile(tr.check).MatchString(failed.Check) {
		t.Fatalf("%v\nwant the step %q to fail at a check that says %q", err, tr.step, tr.check)
	}
	t.Logf("✗ %s — saw: %s", failed.Check, failed.Seen)
}

// take plays the lesson in simulated time, up to the trial's step.
func (tr trial) take(t *testing.T) (rep kit.Report, err error) {
	all := exercises.All()
	ex := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == tr.lesson })].WithoutTask()
	if tr.step != "" {
		ex.Steps = ex.Steps[:1+slices.IndexFunc(ex.Steps, func(s kit.Step) bool { return s.Name == tr.step })]
	}
	if tr.late {
		t.Setenv(planted.Variable, "")
	}
	inproc.Bubble(t, func(t *testing.T) {
		r := kit.New(ex, inproc.Sim(), kit.Do, kit.En)
		r.Observe(func(p kit.Progress) {
			if tr.late && p.Kind == kit.Entered && p.Step == tr.step {
				t.Setenv(planted.Variable, tr.name())
			}
		})
		rep, err = r.RunAll(t.Context())
	})
	return rep, err
}

// firstFailure returns the step at which a run has ended, and its first failed check, if it has one.
func firstFailure(rep kit.Report) (step string, failed *kit.Result) {
	if len(rep.Steps) == 0 {
		return "", nil
	}
	last := rep.Steps[len(rep.Steps)-1]
	if i := slices.IndexFunc(last.Results, func(res kit.Result) bool { return !res.OK }); i >= 0 {
		failed = &last.Results[i]
	}
	return last.Step, failed
}
