package docker_test

import (
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"testing"

	"redislab/docker"
	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/labtest"
)

func ourNodes(t testing.TB) lab.Backend {
	b, err := docker.Node(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func copyingNodes(t testing.TB) lab.Backend {
	b, err := docker.Copying(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// needRedis skips the test if this machine has no real Redis to put into an image.
func needRedis(t *testing.T) {
	t.Helper()
	if _, err := exec.LookPath("redis-server"); err != nil {
		t.Skip(err)
	}
}

func realRedis(t testing.TB) lab.Backend {
	b, err := docker.Redis(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// turn returns the number of this run among those that share the work, as in package exercises. Containers take long to start, so a run
// does everything only on request.
func turn() (n int, everything bool) {
	text := os.Getenv("REDISLAB_SHARE")
	n, _ = strconv.Atoi(text)
	return n, text == "all"
}

// TestConformance runs the suite for all backends, a twentieth of it in each turn, with the lab's folder mounted or copied.
func TestConformance(t *testing.T) {
	needEngine(t)
	n, everything := turn()
	conforms := func(open func(testing.TB) lab.Backend) func(*testing.T) {
		s := labtest.Subject{New: open, OneIn: 20, Turn: n / 2}
		if everything {
			s.OneIn = 0
		}
		return func(t *testing.T) { labtest.Run(t, s) }
	}
	inTurns(t, []subtest{{"mounted", conforms(ourNodes)}, {"copied", conforms(copyingNodes)}})
}

type subtest struct {
	name string
	run  func(*testing.T)
}

// inTurns runs one of the subtests in each turn.
func inTurns(t *testing.T, all []subtest) {
	n, everything := turn()
	for i, s := range all {
		if everything || i == n%len(all) {
			t.Run(s.name, s.run)
		}
	}
}

// TestLessons runs lessons in containers: one in each turn, alternating between our nodes and real Redis.
func TestLessons(t *testing.T) {
	needEngine(t)
	ours, real := exercises.All(), exercises.All()
	if n, everything := turn(); !everything {
		one := ours[n/2%len(ours):][:1]
		ours, real = one, nil
		if n%2 == 1 {
			ours, real = nil, one
		}
	}
	atOnce := min(2*runtime.NumCPU(), 10) // every byte of a lab passes the relay, so more would only starve each other
	t.Run("ours", func(t *testing.T) { kit.TestAtMost(t, atOnce, ourNodes, ours) })
	t.Run("real", func(t *testing.T) {
		needRedis(t)
		kit.TestAtMost(t, atOnce, realRedis, real)
	})
}
