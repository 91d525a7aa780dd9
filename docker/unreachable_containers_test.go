package docker_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"redislab/docker"
	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/node/testkit/testset"
)

// isolatedEnvVar tells the test binary that it runs in a network namespace of its own.
const isolatedEnvVar = "REDISLAB_DOCKER_ISOLATED"

// TestUnreachableContainers imitates Docker Desktop, where the host has no route to any container. The lab and its
// clients run in a network namespace that has only loopback and the engine's socket.
func TestUnreachableContainers(t *testing.T) {
	testset.Release.Only(t)
	skipWithoutEngine(t)
	cli := testset.Peer(t, "redis-cli")
	if os.Getenv(isolatedEnvVar) == "" {
		rerunIsolated(t)
		return
	}
	for _, addr := range must(net.InterfaceAddrs())(t) {
		if !addr.(*net.IPNet).IP.IsLoopback() {
			t.Fatalf("the namespace has the address %s, want only loopback", addr)
		}
	}
	t.Run("walkthroughs", func(t *testing.T) { kit.TestAtMost(t, 2, ourNodesBackend, topologyLessons(t)) })
	t.Run("cluster failover", func(t *testing.T) { checkClusterClientsFollow(t, cli) })
	t.Run("sentinel failover", func(t *testing.T) {
		d, err := docker.RunSentinel(t.Context(),
			docker.SetWatched("down-after-milliseconds", "3000"), docker.SetWatched("failover-timeout", "5000"))
		docker.CleanupContainer(t, d)
		if err != nil {
			t.Fatal(err)
		}
		checkSurvivesMasterKill(t, d, d.Master(t))
	})
}

// isolated returns a command that runs in a new network namespace.
func isolated(ctx context.Context, argv ...string) *exec.Cmd {
	args := []string{"--net", "--map-current-user", "--keep-caps", "sh", "-c", `ip link set lo up && exec "$@"`, "-"}
	return exec.CommandContext(ctx, "unshare", append(args, argv...)...)
}

// rerunIsolated runs the test again in a new network namespace.
func rerunIsolated(t *testing.T) {
	testset.Uses(t, "unshare", isolated(t.Context(), "true").Run())
	cmd := isolated(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v")
	cmd.Env = append(os.Environ(), isolatedEnvVar+"=1")
	out, err := cmd.CombinedOutput()
	if err != nil || strings.Contains(string(out), "--- SKIP") {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Logf("%s", out)
}

// topologyLessons returns the lessons that make containers runs.
func topologyLessons(t *testing.T) []kit.Exercise {
	t.Helper()
	ids := findSubmatches(`^LESSON_[\w-]+ = (\w+/\S+)`, mustReadFile(t, "../Makefile"))
	isOther := func(ex kit.Exercise) bool { return !slices.Contains(ids, ex.ID) }
	lessons := slices.DeleteFunc(exercises.All(), isOther)
	if len(lessons) != 5 {
		t.Fatalf("the Makefile names %q, of which %d are lessons; want one for each of 5 topologies", ids, len(lessons))
	}
	return lessons
}

func TestMakeContainersHasALessonForEachTopology(t *testing.T) { topologyLessons(t) }

// checkClusterClientsFollow kills a key's master. go-redis must write the key again, and redis-cli -c must find it.
func checkClusterClientsFollow(t *testing.T, cli string) {
	d, err := docker.RunCluster(t.Context(), docker.Set("cluster-node-timeout", "3000"))
	docker.CleanupContainer(t, d)
	if err != nil {
		t.Fatal(err)
	}
	old, other := d.MasterOf(t, "k"), d.MasterOf(t, "a")
	if old == other {
		t.Fatal("both keys have the same master, so redis-cli would get no redirect")
	}
	checkSurvivesMasterKill(t, d, old)
	eventually(t, testTimeout, func() string {
		out, err := exec.CommandContext(t.Context(), cli, "-c", "-p", fmt.Sprint(other.Port()), "get", "k").CombinedOutput()
		return problemUnless(string(out) == "after\n", fmt.Sprintf("redis-cli -c get k = %q, %v; want after", out, err))
	})
}
