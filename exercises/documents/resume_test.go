package documents_test

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises/documents"
	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

const ownKey = "my-own-key"

// learner takes a lesson in simulated time, and may leave and come back.
type learner struct {
	*kit.Runner
	t       *testing.T
	run     *kit.Run
	backend func() backend.Backend
	hasKey  bool // ownKey has been written
}

func simulated() backend.Backend { return inproc.Sim() }

func newLearner(t *testing.T, ex kit.Exercise) *learner { return newLearnerOn(t, ex, simulated) }

func newLearnerOn(t *testing.T, ex kit.Exercise, backend func() backend.Backend) *learner {
	l := &learner{t: t, backend: backend}
	t.Cleanup(func() { l.must(l.Close()) })
	l.open(ex)
	return l
}

func (l *learner) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatalf("step %s: %v", l.Step().Name, err)
	}
}

func (l *learner) open(ex kit.Exercise) {
	keepRun := func(_ context.Context, r *kit.Run) error {
		l.run = r
		return nil
	}
	ex.Begin = expect.Sequence(ex.Begin, keepRun)
	l.Runner = kit.New(ex, l.backend(), kit.Do, kit.En)
	l.must(l.Start(l.t.Context()))
}

func (l *learner) checkpoint() kit.Exercise {
	data, err := l.Lab().Checkpoint(l.t.Context())
	l.must(err)
	l.LookAtRules(l.t.Context())
	ex := l.Exercise()
	ex.FromStep, ex.FromValues, ex.Begin = l.At(), l.SaveValues(), nil
	ex.From, err = lab.ReadCheckpoint(data)
	l.must(err)
	return ex
}

// leaveAndResume comes back an hour later.
func (l *learner) leaveAndResume() {
	ex := l.checkpoint()
	l.must(l.Close())
	time.Sleep(time.Hour)
	l.open(ex)
}

func (l *learner) enter() { l.must(l.RunDo(l.t.Context())) }

func (l *learner) solve() { l.must(l.Solve(l.t.Context())) }

// pass waits for the step's checks, looks for the learner's key, and returns the answer to the step's question.
func (l *learner) pass() string {
	ctx := l.t.Context()
	for _, result := range l.Check(ctx) {
		if !result.OK {
			l.t.Fatalf("step %s: saw %q, want %q", result.Step, result.Seen, result.Awaited)
		}
	}
	outcome, err := l.Answer(ctx)
	l.must(err)
	if !l.hasKey && buildsOwnData(l.Exercise()) { // a cluster refuses it until it is created
		reply, _ := l.Lab().Exec(ctx, l.Expand("redis-cli -c -p {port:node-1} set "+ownKey+" 1"))
		l.hasKey = strings.Contains(reply, "OK")
	}
	if l.hasKey && !slices.ContainsFunc(l.Lab().Nodes(), hasOwnKey) {
		l.t.Fatalf("step %s: no node has %s", l.Step().Name, ownKey)
	}
	if outcome == nil {
		return ""
	}
	return outcome.Key
}

// buildsOwnData reports whether a lesson must keep any key of the learner's. Others lose data on purpose, or count it.
func buildsOwnData(ex kit.Exercise) bool {
	return strings.Contains(ex.ID, "/build-") || ex.ID == documents.ResizeID || ex.ID == documents.PSyncID
}

func hasOwnKey(n *lab.Node) bool {
	return n.State() == view.StateUp && !n.Spec().Sentinel && slices.Contains(n.Keys(), ownKey)
}

func (l *learner) takeStep() string {
	l.enter()
	l.solve()
	return l.pass()
}

func (l *learner) goTo(step string) {
	for l.Step().Name != step {
		l.takeStep()
		l.Next()
	}
}

// takeLesson calls interrupt before each step, and returns the answers.
func takeLesson(t *testing.T, ex kit.Exercise, interrupt func(*learner)) kit.Answers {
	answers := kit.Answers{}
	inproc.Bubble(t, func(t *testing.T) {
		l := newLearner(t, ex)
		for more := true; more; more = l.Next() {
			interrupt(l)
			answer := l.takeStep()
			if l.Step().Answer != nil {
				answers[ex.ID+"/"+l.Step().Name] = answer
			}
		}
		if !l.hasKey && buildsOwnData(ex) {
			t.Errorf("no step has accepted %s", ownKey)
		}
	})
	return answers
}

func lessonByID(id string) kit.Exercise {
	all := documents.Lessons()
	return all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == id })]
}

// TestLessons compares the uninterrupted runs with the same recorded answers.
func TestEveryStepCanBeResumed(t *testing.T) {
	interruptions := []func(*learner){
		(*learner).leaveAndResume,
		func(l *learner) {
			l.enter()
			l.leaveAndResume()
		},
	}
	for _, ex := range documents.Lessons() {
		t.Run(ex.ID, func(t *testing.T) {
			count := len(interruptions)
			if ex.ID == documents.ResizeID {
				testset.Release.Only(t)
			} else if !buildsOwnData(ex) { // these take seconds
				testset.All.Only(t)
				count = testset.SampleSize(1, count)
			}
			for _, interrupt := range interruptions[:count] {
				lessontest.CheckAnswers(t, takeLesson(t, ex, interrupt))
			}
		})
	}
}

// failoverCheckpoints returns a checkpoint for each state that the lab goes through after the current step's kill.
func (l *learner) failoverCheckpoints() (all []kit.Exercise) {
	l.enter()
	l.solve()
	const end, interval = 40 * time.Second, 50 * time.Millisecond
	events := 0
	for range end / interval {
		if len(l.Lab().Events()) > events {
			events = len(l.Lab().Events())
			all = append(all, l.checkpoint())
		}
		time.Sleep(interval)
	}
	return all
}

func TestFailoverEndsAfterResuming(t *testing.T) {
	testset.All.Only(t)
	for _, id := range []string{documents.SentinelsID, documents.ClusterID} {
		inproc.Bubble(t, func(t *testing.T) {
			l := newLearner(t, lessonByID(id))
			l.goTo("kill")
			for i, ex := range testset.Sample(5, l.failoverCheckpoints()) {
				t.Logf("%s, checkpoint %d", id, i)
				l.must(l.Close())
				l.open(ex)
				l.enter()
				// Check doesn't wait, because the kill was before the checkpoint.
				for end := time.Now().Add(3 * time.Minute); time.Now().Before(end) && !kit.AllOK(l.Glance(t.Context())); {
					time.Sleep(time.Second)
				}
				l.pass()
				l.Next()
				answer := l.takeStep()
				if l.Step().Answer != nil && answer != "replica" {
					t.Error("the old master has not become a replica")
				}
			}
		})
	}
}

func TestSpareNodesAfterInterruptedPreparation(t *testing.T) {
	for name, interrupt := range map[string]func(*learner, *lab.Node){
		"added":   func(*learner, *lab.Node) {},
		"stopped": func(l *learner, n *lab.Node) { l.must(n.Stop(l.t.Context())) },
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				ex := lessonByID(documents.ResizeID)
				ex.FromStep = slices.IndexFunc(ex.Steps, func(s kit.Step) bool { return s.Name == "spare" })
				ex.Begin = clusterkit.StartUnjoined("node-7")
				l := newLearner(t, ex)
				interrupt(l, l.Lab().MustNode("node-7"))
				l.leaveAndResume()
				l.enter()
				for _, n := range l.Lab().Nodes()[6:] {
					if _, err := os.Stat(n.Part().LogFile()); err == nil {
						l.must(fmt.Errorf("%s has a log, want a node that never started", n.ID()))
					}
				}
				l.solve()
				l.leaveAndResume()
				l.enter() // must leave the learner's nodes running
				l.pass()
			})
		})
	}
}
