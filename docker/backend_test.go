package docker_test

import (
	"runtime"
	"testing"

	"redislab/docker"
	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/labtest"
	"redislab/node/testset"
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

func realRedis(t testing.TB) lab.Backend {
	b, err := docker.Redis(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// TestConformance runs the suite for all backends, with the lab's folder mounted or copied.
func TestConformance(t *testing.T) {
	testset.Release.Only(t)
	needEngine(t)
	t.Run("mounted", func(t *testing.T) { labtest.Run(t, labtest.Subject{New: ourNodes}) })
	t.Run("copied", func(t *testing.T) { labtest.Run(t, labtest.Subject{New: copyingNodes}) })
}

// lessonsAtOnce is low because every byte of a lab passes the relay: more lessons would only starve each other.
func lessonsAtOnce() int { return min(2*runtime.NumCPU(), 10) }

func TestFirstPath(t *testing.T) {
	needEngine(t)
	kit.TestAtMost(t, lessonsAtOnce(), ourNodes, exercises.Path().Lessons)
}

func TestLessons(t *testing.T) {
	testset.Release.Only(t)
	needEngine(t)
	t.Run("ours", func(t *testing.T) { kit.TestAtMost(t, lessonsAtOnce(), ourNodes, exercises.All()) })
	t.Run("real", func(t *testing.T) {
		testset.Peer(t, "redis-server")
		kit.TestAtMost(t, lessonsAtOnce(), realRedis, exercises.All())
	})
}
