package documents_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises/documents"
	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// atTask takes a lesson's steps, and returns a learner who is about to begin its task.
func atTask(t *testing.T, ex kit.Exercise) *learner {
	l := newLearner(t, ex)
	for !l.Step().IsTask {
		l.takeStep()
		l.Next()
	}
	return l
}

// tryRoute begins the task, lets it lie for a minute, types the lines, and reports whether the checks hold.
func (l *learner) tryRoute(lines []kit.Cmd) (results []kit.Result) {
	ctx := l.t.Context()
	l.enter()
	for _, lang := range kit.Langs() {
		texts := []kit.Text{l.Step().Ending, kit.T(l.Prose(lang), l.Prose(lang))}
		for _, text := range append(texts, l.Step().Hints...) {
			if hole := kit.Unfilled(l.Expand(text.In(lang))); hole != "" {
				l.t.Errorf("a text has an unfilled %s", hole)
			}
		}
	}
	for range 6 {
		if kit.AllOK(l.Glance(ctx)) {
			l.t.Fatal("the checks hold before the task is solved")
		}
		l.must(l.run.Sleep(ctx, 10*time.Second))
	}
	_, err := l.run.Type(ctx, lines...)
	l.must(err)
	return l.Check(ctx)
}

// Each form of a task fails unsolved and after each pitfall, and passes by each route, on nodes that were saved and
// restored. TestLessons takes a task straight after its lesson.
func TestTasks(t *testing.T) {
	testset.All.Only(t)
	variantCount := 0
	isSampled := func() bool {
		variantCount++
		return variantCount%4 == 0 || testset.Release.Runs()
	}
	for _, ex := range testset.Sample(2, documents.Lessons()) {
		t.Run(ex.ID, func(t *testing.T) {
			if len(ex.Tasks) == 0 {
				t.Fatal("the lab has no task")
			}
			var saved kit.Exercise
			inproc.Bubble(t, func(t *testing.T) { saved = atTask(t, ex.WithTask(0)).checkpoint() })
			for draw, form := range ex.Tasks {
				try := func(name string, lines []kit.Cmd, want bool) {
					t.Run(form.Name+"/"+name, func(t *testing.T) {
						inproc.Bubble(t, func(t *testing.T) {
							l := newLearner(t, saved.WithTask(uint(draw)))
							results := l.tryRoute(lines)
							if failed := slices.IndexFunc(results, func(r kit.Result) bool { return !r.OK }); failed >= 0 && want {
								t.Fatalf("saw %q, want %q", results[failed].Seen, results[failed].Awaited)
							} else if failed < 0 && !want {
								t.Fatal("the checks hold after a pitfall")
							}
							if name == "solution" {
								checkProofOfCure(t, form.Name, results)
							}
							l.leaveAndResume()
							if l.CanResume() != (want || form.Builds) || !l.HasBegunTask() {
								t.Errorf("can resume: %v, want that only if it builds or has passed", l.CanResume())
							}
						})
					})
				}
				try("solution", form.Commands, true)
				for _, route := range form.OtherRoutes {
					if isSampled() {
						try(route.Name, route.Commands, true)
					}
				}
				for _, pitfall := range form.Pitfalls {
					if isSampled() {
						try(pitfall.Name, pitfall.Commands, false)
					}
				}
			}
		})
	}
}

// A replica without a masterauth sends no AUTH, so its masteruser does no harm.
func TestAnUnusedMasteruserIsSafe(t *testing.T) {
	testset.All.Only(t)
	inproc.Bubble(t, func(t *testing.T) {
		l := atTask(t, lessonByID(documents.ReplicasID).WithTask(0))
		l.enter()
		l.solve()
		_, err := l.run.Type(t.Context(),
			kit.At("node-2", "config set masteruser nobody"), kit.At("node-2", "config rewrite"))
		l.must(err)
		l.mustPass()
	})
}

// The learner leaves the task with passwords after each line, and once more while the master is dead.
func TestProtectedGroupCanBeLeft(t *testing.T) {
	testset.All.Only(t)
	inproc.Bubble(t, func(t *testing.T) {
		l := atTask(t, lessonByID(documents.ProtectID).WithTask(0))
		l.enter()
		for _, line := range l.Step().Commands {
			_, err := l.run.Type(t.Context(), line)
			l.must(err)
			l.leaveAndResume()
			l.enter()
		}
		master := l.Lab().MustNode("node-1")
		for end := time.Now().Add(time.Minute); master.State() == view.StateUp; l.Glance(t.Context()) {
			if time.Now().After(end) {
				t.Fatal("the lab hasn't killed the master")
			}
			time.Sleep(time.Second)
		}
		l.leaveAndResume()
		l.enter()
		l.mustPass()
	})
}

func TestEveryTaskRequiresASafeEnd(t *testing.T) {
	for _, ex := range documents.Lessons() {
		for _, form := range ex.Tasks {
			if last := form.Checks[len(form.Checks)-1].Name.En; last != "nothing is less safe than at the start" {
				t.Errorf("%s, %s: the last check is %q, want that of safeEnd", ex.ID, form.Name, last)
			}
		}
	}
}

// proofsOfCures has, by fault, what the proof of "the cause is gone" must show.
var proofsOfCures = map[string]string{
	"wrong-port":             "master_port:",
	"writable-replica":       "[config get replica-read-only]",
	"needless-password":      "[config get masterauth]",
	"detached-replica":       "role:slave",
	"unassigned-slot":        "cluster_slots_assigned:16384",
	"cluster-mode-off":       "[config get cluster-enabled]",
	"other-nodes-file":       "[config get cluster-config-file]",
	"no-majority-of-masters": "cluster_slots_pfail:0",
	"slot-dropped":           "[cluster slots] 10924-16383",
	"move-abandoned":         "no mark",
	"nobody-stands":          "[config get cluster-replica-no-failover]",
}

func checkProofOfCure(t *testing.T, fault string, results []kit.Result) {
	i := slices.IndexFunc(results, func(r kit.Result) bool { return strings.HasPrefix(r.Check, "the cause is gone") })
	if i < 0 {
		return
	}
	proofs := results[i].Trace.Citations
	if len(proofs) == 0 {
		for _, call := range results[i].Trace.Calls {
			proofs = append(proofs, kit.Citation{Call: call})
		}
	}
	want := proofsOfCures[fault]
	if want == "" || len(proofs) == 0 {
		t.Fatalf("%d proofs, want some that show %q", len(proofs), want)
	}
	for _, p := range proofs {
		if got := fmt.Sprintln(p.Cmd.Args(), p.Part, p.Meaning.En); !strings.Contains(got, want) {
			t.Errorf("proof = %q, want %q in it", got, want)
		}
	}
}

// The other backends get their turn with REDISLAB_BACKEND: see package suite.
func TestEveryFormOfATaskFollowsItsLesson(t *testing.T) {
	testset.All.Only(t)
	for _, ex := range documents.Lessons() {
		for draw := 1; draw < len(ex.Tasks); draw++ {
			t.Run(ex.Tasks[draw].Name, func(t *testing.T) { lessontest.Run(t, []kit.Exercise{ex.WithTask(uint(draw))}) })
		}
	}
}
