package docker_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/node/testkit/testset"
)

var startCount = flag.Int("ups", 0, "how often to start each compose and stack file, with the image of make image; stacks need a swarm")

// deployedFile is a compose or stack file. master and heirs match the names of containers.
type deployedFile struct {
	file               string
	healthyContainers  int // containers
	master, candidates string
}

// TestDeployed starts each file, kills the master as soon as all containers are healthy, and expects that a replica takes over. It logs how
// long that took: REDISLAB_TESTS=all go test ./docker -run TestDeployed -ups 20 -v -timeout 0
func TestDeployed(t *testing.T) {
	if *startCount == 0 {
		testset.Release.Only(t)
		*startCount = 1
	}
	skipWithoutEngine(t)
	for i, d := range []deployedFile{
		{"single/compose.yml", 1, "", ""},
		{"replicated/compose.yml", 2, `node-1`, `node-2`},
		{"sentinel/compose.yml", 6, `node-1`, `node-[23]`},
		{"cluster/compose.yml", 6, `node-1`, `node-4`},
		{"stack-sentinel.yml", 6, `node\.1`, `node\.[23]`},
		{"stack.yml", 7, `shard-1\.1`, `shard-1\.2`},
	} {
		t.Run(strings.TrimSuffix(d.file, "/compose.yml"), func(t *testing.T) {
			t.Parallel()
			for n := range *startCount {
				t.Run(fmt.Sprint(n), func(t *testing.T) {
					d.checkFailover(t, fmt.Sprintf("redislab-up-%d-%d-%03d", os.Getpid(), i, n), 100+i)
				})
			}
		})
	}
}

func (d deployedFile) checkFailover(t *testing.T, project string, subnet int) {
	began := time.Now()
	if strings.HasPrefix(d.file, "stack") {
		deployStack(t, d.file, project)
	} else {
		composeUp(t, d.file, project, subnet)
	}
	var names []string
	eventually(t, 3*testTimeout, func() string {
		names = strings.Fields(mustDocker(t, "ps", "--filter", "name="+project, "--filter", "health=healthy", "--format", "{{.Names}}"))
		return problemUnless(len(names) == d.healthyContainers, fmt.Sprint("healthy are only ", names))
	})
	if d.master == "" {
		return
	}
	matching := func(pattern string) []string {
		return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !regexp.MustCompile(pattern).MatchString(name) })
	}
	healthy, master, candidates := time.Since(began), matching(d.master)[0], matching(d.candidates)
	mustDocker(t, "kill", master)
	if strings.HasPrefix(d.file, "replicated") { // nobody promotes a replica there, but it must have had its first sync
		if info := mustDocker(t, "exec", candidates[0], "redis-cli", "info", "replication"); strings.Contains(info, "master_link_down_since_seconds:-1") {
			t.Fatalf("the replica has never synced, want a first sync:\n%s", info)
		}
		return
	}
	var candidate, promoted string
	eventually(t, testTimeout, func() string {
		for _, candidate = range candidates {
			if times := findSubmatches(`^(\S+) .*(?:MASTER MODE enabled|Failover election won)`, mustDocker(t, "logs", "--timestamps", candidate)); times != nil {
				promoted = times[0]
				return ""
			}
		}
		return "no replica has taken over"
	})
	if role := mustDocker(t, "exec", candidate, "redis-cli", "role"); !strings.HasPrefix(role, "master") {
		t.Errorf("%s says that it is a %s", candidate, role)
	}
	// The engine's times are right even if the docker program is slow.
	died := mustDocker(t, "inspect", "--format", "{{.State.FinishedAt}}", master)
	took := must(time.Parse(time.RFC3339Nano, promoted))(t).Sub(must(time.Parse(time.RFC3339Nano, died))(t))
	t.Logf("%s: healthy after %.1f s, new master after %.1f s", d.file, healthy.Seconds(), took.Seconds())
}

func problemUnless(ok bool, problem string) string {
	if ok {
		return ""
	}
	return problem
}

// eventually waits until problem returns "".
func eventually(t *testing.T, limit time.Duration, problem func() string) {
	t.Helper()
	pace := time.NewTicker(500 * time.Millisecond)
	defer pace.Stop()
	for deadline := time.Now().Add(limit); ; <-pace.C {
		text := problem()
		if text == "" {
			return
		}
		if time.Now().After(deadline) {
			t.Fatal(text)
		}
	}
}

func composeUp(t *testing.T, file, project string, subnet int) {
	compose := func(args ...string) {
		cmd := exec.Command("docker-compose", append([]string{"-f", file, "-p", project}, args...)...)
		cmd.Env = append(os.Environ(), fmt.Sprint("REDISLAB_NET=10.77.", subnet), "REDISLAB_PORT=0")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	t.Cleanup(func() { compose("down", "--volumes", "--timeout", "0") })
	compose("up", "--detach", "--no-build")
}

func deployStack(t *testing.T, file, name string) {
	if mustDocker(t, "info", "--format", "{{.Swarm.ControlAvailable}}") != "true" {
		t.Skip("the engine is in no swarm: docker swarm init")
	}
	removeStackAfterTest(t, name)
	mustDocker(t, "stack", "deploy", "--resolve-image", "never", "--compose-file", file, name)
}

func removeStackAfterTest(t *testing.T, name string) {
	t.Cleanup(func() {
		_, _ = runDockerCLI(context.Background(), "stack", "rm", name) // what it leaves is found below
		eventually(t, 2*testTimeout, func() string {
			volumes, _ := runDockerCLI(context.Background(), "volume", "ls", "--quiet", "--filter", "name="+name)
			if volumes != "" {
				_, _ = runDockerCLI(context.Background(), append([]string{"volume", "rm"}, strings.Fields(volumes)...)...) // in use until the tasks have ended
			}
			return volumes
		})
	})
}
