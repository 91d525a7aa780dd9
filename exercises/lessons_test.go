package exercises_test

import (
	"regexp"
	"slices"
	"testing"

	"redislab/exercises"
	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
	"redislab/exercises/own"
	"redislab/exercises/play"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/redis/version"
	"redislab/node/testkit/testset"
)

func simulatedBackend(testing.TB) backend.Backend { return inproc.Sim() }
func realTimeBackend(testing.TB) backend.Backend  { return inproc.New() }

var topologyLessons = []string{
	"single/append-only", "replication/first-write", "sentinel/failover", "clusterwork/failover",
}

// sampleOfLessons returns every nth lesson, and one for each topology. The set Release gets all lessons.
func sampleOfLessons(n int, all []kit.Exercise) []kit.Exercise {
	ids := slices.Clone(topologyLessons)
	for _, ex := range testset.Sample(n, all) {
		ids = append(ids, ex.ID)
	}
	return slices.DeleteFunc(slices.Clone(all), func(ex kit.Exercise) bool { return !slices.Contains(ids, ex.ID) })
}

// TestOneLessonPerTopology is the smoke test in real time, over loopback TCP.
func TestOneLessonPerTopology(t *testing.T) {
	ids := topologyLessons
	lessons := slices.DeleteFunc(exercises.All(), func(ex kit.Exercise) bool { return !slices.Contains(ids, ex.ID) })
	if len(lessons) != len(ids) {
		t.Fatalf("found %d of the lessons %q, want all", len(lessons), ids)
	}
	lessontest.CheckAnswers(t, kit.Test(t, realTimeBackend, lessons))
}

// TestLessonsWatched lets the lab act in the lessons, with the limits of redislab serve.
func TestLessonsWatched(t *testing.T) {
	testset.All.Only(t)
	inClass := func(testing.TB) backend.Backend { return inproc.Sim(inproc.Apart(32 << 20)) }
	lessontest.CheckAnswers(t, kit.TestSimIn(t, inClass, sampleOfLessons(14, lessonsUnderTest()), kit.Watch))
}

// TestLessonsInRealTime takes the lessons on our nodes over loopback TCP.
func TestLessonsInRealTime(t *testing.T) {
	testset.All.Only(t)
	if testing.Short() {
		t.Skip("a short run is in simulated time only")
	}
	t.Parallel() // most of the time is waiting
	lessontest.CheckAnswers(t, kit.Test(t, realTimeBackend, sampleOfLessons(11, lessonsUnderTest())))
}

// TestLessonsOnRealRedis takes the lessons on redis-server processes, which are the reference.
func TestLessonsOnRealRedis(t *testing.T) {
	testset.NeedPeers(t)
	program, err := proc.FindServer()
	testset.Uses(t, "redis-server", err)
	t.Parallel()
	server, err := proc.AskServer(t.Context(), program)
	if err != nil {
		t.Fatal(err)
	}
	// JudgeAssertions is a test helper, so without this wrapper its failures would name a line of package kit.
	judge := kit.Judge(func(t *testing.T, ex kit.Exercise, rep kit.Report) { lessontest.JudgeAssertions(t, ex, rep) })
	answers := judge.Test(t, func(t testing.TB) backend.Backend {
		b, err := proc.Redis()
		if err != nil {
			t.Fatal(err)
		}
		return b
	}, sampleOfLessons(4, lessonsUnderTest()))
	if server.Version.Behaves(version.Redis72) {
		delete(answers, "cluster/nodes-file/shared") // these servers answer differently, as the lesson says
	}
	lessontest.CheckAnswersOf(t, server.Version, answers)
}

// TestPitfalls applies the wrong fixes of the challenges, and makes the mistakes that lessons warn about.
func TestPitfalls(t *testing.T) {
	testset.All.Only(t)
	kit.TestPitfalls(t, simulatedBackend, testset.Sample(3, lessontest.Sample(exercises.All())))
}

// A step that asks for a cut must not pass if the link is only a little slower.
func TestADelayIsNoCut(t *testing.T) {
	testset.All.Only(t)
	cutPattern := regexp.MustCompile(`^cut(?:-one-way)? (\S+) (\S+).*`)
	lessons := exercises.All()
	for i := range lessons {
		lessons[i].Steps = slices.Clone(lessons[i].Steps)
		for j := range lessons[i].Steps {
			step := &lessons[i].Steps[j]
			delayed := slices.Clone(step.Commands)
			for k := range delayed {
				delayed[k].Line = cutPattern.ReplaceAllString(delayed[k].Line, "delay $1 $2 1ms")
			}
			step.Pitfalls = nil
			if step.Solve == nil && !slices.Equal(delayed, step.Commands) {
				step.Pitfalls = []kit.Pitfall{{Name: "delay", Commands: delayed}}
			}
		}
	}
	kit.TestPitfalls(t, simulatedBackend, lessons)
}

// lessonsUnderTest lists everything to test: all lessons, the demonstration, and the example lessons without Go.
func lessonsUnderTest() []kit.Exercise {
	return slices.Concat(exercises.All(), []kit.Exercise{play.Demo()}, own.Read(own.Examples(), "examples").Chapter.Lessons)
}
