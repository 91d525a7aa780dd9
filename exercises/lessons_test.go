package exercises_test

import (
	"cmp"
	"encoding/json"
	"flag"
	"maps"
	"os"
	"slices"
	"sync"
	"testing"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/own"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/testset"
	"redislab/node/version"
)

var updateAnswers = flag.Bool("update", false, "write the answers of the lessons that run to "+answersFile)

// answersFile has the right answer to each question of the lessons. Every backend must arrive at these answers, so the answers of our
// nodes are compared with those of real Redis even in a run that has no redis-server.
const answersFile = "testdata/answers.json"

func simulatedBackend(testing.TB) lab.Backend { return inproc.Sim() }
func realTimeBackend(testing.TB) lab.Backend  { return inproc.New() }

// TestLessons lets the learner act in every lesson, in simulated time. It also judges the checks of each step.
func TestLessons(t *testing.T) {
	judge := kit.Judge(func(t *testing.T, ex kit.Exercise, rep kit.Report) {
		judgeAssertions(t, ex, rep)
		judgeExceptions(t, ex, rep)
		judgeWording(t, ex, rep)
	})
	checkAnswers(t, judge.TestSimIn(t, simulatedBackend, sampledLessons(lessonsUnderTest()), kit.Do))
}

// TestOneLessonPerTopology is the smoke test in real time, over loopback TCP.
func TestOneLessonPerTopology(t *testing.T) {
	ids := []string{"single/append-only", "replication/first-write", "sentinel/failover", "clusterwork/failover"}
	lessons := slices.DeleteFunc(exercises.All(), func(ex kit.Exercise) bool { return !slices.Contains(ids, ex.ID) })
	if len(lessons) != len(ids) {
		t.Fatalf("found %d of the lessons %q, want all", len(lessons), ids)
	}
	checkAnswers(t, kit.Test(t, realTimeBackend, lessons))
}

// TestLessonsWatched lets the lab act in every lesson, with the limits of redislab serve.
func TestLessonsWatched(t *testing.T) {
	testset.All.Only(t)
	inClass := func(testing.TB) lab.Backend { return inproc.Sim(inproc.Apart(32 << 20)) }
	checkAnswers(t, kit.TestSimIn(t, inClass, sampledLessons(lessonsUnderTest()), kit.Watch))
}

// TestLessonsInRealTime takes every lesson on our nodes over loopback TCP.
func TestLessonsInRealTime(t *testing.T) {
	testset.All.Only(t)
	if testing.Short() {
		t.Skip("a short run is in simulated time only")
	}
	t.Parallel() // most of the time is waiting
	checkAnswers(t, kit.Test(t, realTimeBackend, lessonsUnderTest()))
}

// TestLessonsOnRealRedis takes every lesson on redis-server processes, which are the reference.
func TestLessonsOnRealRedis(t *testing.T) {
	testset.NeedPeers(t)
	program, err := proc.FindServer()
	testset.Uses(t, "redis-server", err)
	t.Parallel()
	server, err := proc.AskServer(t.Context(), program)
	if err != nil {
		t.Fatal(err)
	}
	answers := kit.Judge(judgeAssertions).Test(t, func(t testing.TB) lab.Backend {
		b, err := proc.Redis()
		if err != nil {
			t.Fatal(err)
		}
		return b
	}, lessonsUnderTest())
	if server.Version.Behaves(version.Redis72) {
		delete(answers, "cluster/nodes-file/shared") // these servers answer differently, as the lesson says
	}
	checkAnswersOf(t, server.Version, answers)
}

// answersMu guards answersFile.
var answersMu sync.Mutex

// checkAnswers compares the answers of our own nodes with answersFile.
func checkAnswers(t *testing.T, got kit.Answers) {
	t.Helper()
	speaks, _ := version.FromEnvironment(os.Getenv) // the nodes have reported a bad name
	checkAnswersOf(t, speaks, got)
}

func checkAnswersOf(t *testing.T, v version.Version, got kit.Answers) {
	t.Helper()
	if v.Behaves(version.Valkey81) && got["bus/spread/six"] == "at-once" { // as the lesson says
		delete(got, "bus/spread/six")
	}
	answersMu.Lock()
	defer answersMu.Unlock()
	var want kit.Answers
	text, err := os.ReadFile(answersFile)
	if err := cmp.Or(err, json.Unmarshal(text, &want)); err != nil {
		t.Fatal(err)
	}
	if *updateAnswers {
		maps.Copy(want, got)
		text, err := json.MarshalIndent(want, "", "\t")
		if err := cmp.Or(err, os.WriteFile(answersFile, append(text, '\n'), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	for step, choice := range got {
		if choice != want[step] {
			t.Errorf("%s: answer = %q, want %q; if the lesson is new or has changed, run this test with -update", step, choice, want[step])
		}
	}
}

// TestPitfalls applies the wrong fixes of the challenges, and makes the mistakes that lessons warn about.
func TestPitfalls(t *testing.T) {
	testset.All.Only(t)
	kit.TestPitfalls(t, simulatedBackend, sampledLessons(exercises.All()))
}

// lessonsUnderTest lists everything to test: all lessons, the demonstration, and the example lessons without Go.
func lessonsUnderTest() []kit.Exercise {
	return slices.Concat(exercises.All(), []kit.Exercise{play.Demo()}, own.Read(own.Examples(), "examples").Chapter.Lessons)
}

// sampledLessons returns all lessons, or every eighth with -short. A short run looks for data races, and lessons share most of their
// code.
func sampledLessons(all []kit.Exercise) (some []kit.Exercise) {
	if !testing.Short() {
		return all
	}
	for i := 0; i < len(all); i += 8 {
		some = append(some, all[i])
	}
	return some
}
