package exercises_test

import (
	"context"
	"maps"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/own"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/version"
)

// TestLessons takes every lesson on each backend: on real redis-server processes, which are the reference, on our own nodes
// over loopback TCP, and on our nodes in simulated time. The answers to the questions must be the same everywhere. The three
// backends run in parallel, because most of the time is waiting. In simulated time the learner acts in every lesson, and the
// lab acts in this run's share of them; TestSlowReaders lets the lab act in another share. With -short, only every eighth
// lesson runs, in simulated time.
func TestLessons(t *testing.T) {
	var onReal, onOurs, simulated kit.Answers
	var group sync.WaitGroup
	group.Go(func() {
		t.Run("real", func(t *testing.T) {
			if testing.Short() {
				t.Skip("a short run is in simulated time only")
			}
			if _, err := proc.FindServer(); err != nil {
				t.Skip(err)
			}
			onReal = kit.Test(t, func(t testing.TB) lab.Backend {
				b, err := proc.Redis()
				if err != nil {
					t.Fatal(err)
				}
				return b
			}, share(taken(), 0))
		})
	})
	group.Go(func() {
		t.Run("inproc", func(t *testing.T) {
			if testing.Short() {
				t.Skip("a short run is in simulated time only")
			}
			onOurs = kit.Test(t, func(testing.TB) lab.Backend { return inproc.New() }, share(taken(), 1))
		})
	})
	group.Go(func() {
		t.Run("sim", func(t *testing.T) {
			backend := func(testing.TB) lab.Backend { return inproc.Sim() }
			simulated = kit.TestSimIn(t, backend, sample(taken()), kit.Do)
			if !testing.Short() {
				inClass := func(testing.TB) lab.Backend { return inproc.Sim(inproc.Apart(32 << 20)) } // with the limits of redislab serve
				maps.Copy(simulated, kit.TestSimIn(t, inClass, share(taken(), 0), kit.Watch))
			}
		})
	})
	group.Wait()
	for where, got := range map[string]kit.Answers{"inproc": onOurs, "sim": simulated} {
		for step, choice := range got {
			if want, ok := onReal[step]; ok && choice != want && !dependsOnServer(step) {
				t.Errorf("%s: the answer is %q on %s and %q on real Redis", step, choice, where, want)
			}
		}
	}
}

// dependsOnServer reports whether the real server is one that answers a question differently, as the lesson's prose says.
func dependsOnServer(step string) bool {
	if step != "cluster/nodes-file/shared" {
		return false
	}
	program, _ := proc.FindServer() // it has run
	server, _ := proc.AskServer(context.Background(), program)
	return server.Version.Behaves(version.Redis72)
}

// TestPitfalls applies the wrong fixes of the challenges.
func TestPitfalls(t *testing.T) {
	kit.TestPitfalls(t, func(testing.TB) lab.Backend { return inproc.Sim() }, share(sample(exercises.All()), 1))
}

// taken lists everything to test: all lessons, the demonstration, and the example lessons without Go.
func taken() []kit.Exercise {
	return slices.Concat(exercises.All(), []kit.Exercise{play.Demo()}, own.Read(own.Examples(), "examples").Chapter.Lessons)
}

// share returns a third of the lessons if REDISLAB_SHARE is a number, such as that of the run or the day. After three numbers
// in a row, each test has taken all lessons. Without REDISLAB_SHARE it returns all of them.
func share(all []kit.Exercise, test int) (some []kit.Exercise) {
	turn, err := strconv.Atoi(os.Getenv("REDISLAB_SHARE"))
	if err != nil {
		return all
	}
	for i, ex := range all {
		if (i+test+turn)%3 == 0 {
			some = append(some, ex)
		}
	}
	return some
}

// sample returns all lessons, or every eighth with -short. A short run looks for data races, and lessons share most of their
// code.
func sample(all []kit.Exercise) (some []kit.Exercise) {
	if !testing.Short() {
		return all
	}
	for i := 0; i < len(all); i += 8 {
		some = append(some, all[i])
	}
	return some
}
