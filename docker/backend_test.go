package docker_test

import (
	"runtime"
	"slices"
	"testing"

	"redislab/docker"
	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab/backend"
	"redislab/lab/backend/conformance"
	"redislab/node/testkit/testset"
)

func ourNodesBackend(t testing.TB) backend.Backend {
	b, err := docker.Node(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func fileCopyingBackend(t testing.TB) backend.Backend {
	b, err := docker.Copying(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func realRedisBackend(t testing.TB) backend.Backend {
	b, err := docker.Redis(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// TestConformance runs the suite for all backends, with the lab's folder mounted or copied.
func TestConformance(t *testing.T) {
	testset.Release.Only(t)
	skipWithoutEngine(t)
	t.Run("mounted", func(t *testing.T) { conformance.Run(t, conformance.Subject{New: ourNodesBackend}) })
	t.Run("copied", func(t *testing.T) { conformance.Run(t, conformance.Subject{New: fileCopyingBackend}) })
}

// maxParallelLessons is low because every byte of a lab passes the relay: more lessons would only starve each other.
func maxParallelLessons() int { return min(2*runtime.NumCPU(), 10) }

func TestFirstPath(t *testing.T) {
	skipWithoutEngine(t)
	onePerTopology := []string{"single/first-node", "replication/first-write", "sentinel/old-master", exercises.TourID}
	lessons := slices.DeleteFunc(exercises.Path().Lessons, func(ex kit.Exercise) bool {
		return !testset.Release.Runs() && !slices.Contains(onePerTopology, ex.ID)
	})
	if len(lessons) < len(onePerTopology) {
		t.Fatalf("the path has %d of the lessons %q, want all", len(lessons), onePerTopology)
	}
	kit.TestAtMost(t, maxParallelLessons(), ourNodesBackend, lessons)
}

func TestLessons(t *testing.T) {
	testset.Release.Only(t)
	skipWithoutEngine(t)
	t.Run("ours", func(t *testing.T) { kit.TestAtMost(t, maxParallelLessons(), ourNodesBackend, exercises.All()) })
	t.Run("real", func(t *testing.T) {
		testset.Peer(t, "redis-server")
		kit.TestAtMost(t, maxParallelLessons(), realRedisBackend, exercises.All())
	})
}
