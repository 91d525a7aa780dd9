package docker_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/node/testkit/testset"
)

// testOfficialExamples runs compose files that were written for the official Redis image. The set All runs the first one with the last image.
func testOfficialExamples(t *testing.T, images []string) {
	testset.Peer(t, "docker-compose")
	examples := []struct {
		name string
		try  func(composeExample)
	}{{"cache", checkCacheExample}, {"replication", checkReplicationExample}, {"sentinel", checkSentinelExample}, {"cluster", checkClusterExample}}
	for i, image := range images {
		for j, e := range examples {
			t.Run(e.name+" with "+image[strings.LastIndex(image, ":")+1:], func(t *testing.T) {
				if i < len(images)-1 || j > 0 {
					testset.Release.Only(t)
				}
				e.try(startExample(t, e.name, image))
			})
		}
	}
}

func checkCacheExample(e composeExample) {
	e.await("redis", "redis-cli -a secret --no-auth-warning get warm-ups", "1")
	e.await("redis", "redis-cli ping", "NOAUTH Authentication required.")
	e.await("redis", "REDISCLI_AUTH=secret redis-cli config get maxmemory | tail -1", "10485760")
	e.await("redis", "grep Uid /proc/1/status | cut -f2", e.uid())
	e.compose("stop", "--timeout", "60")
	e.compose("rm", "--force", "-v") // named volumes stay
	e.compose("up", "--detach")
	e.await("redis", "REDISCLI_AUTH=secret redis-cli get warm-ups", "2")
}

func checkReplicationExample(e composeExample) {
	e.await("master", "redis-cli set k v", "OK")
	for _, replica := range []string{"replica-1", "replica-2"} {
		e.await(replica, "redis-cli get k", "v")
		e.await(replica, "grep Uid /proc/1/status | cut -f2", e.uid())
		awaitOutput(e.t, "healthy", "inspect", "--format", "{{.State.Health.Status}}", e.container(replica))
	}
}

func checkSentinelExample(e composeExample) {
	sentinels := []string{"sentinel-1", "sentinel-2", "sentinel-3"}
	for _, sentinel := range sentinels {
		e.await(sentinel, "redis-cli -p 26379 info sentinel | grep -o 'slaves=.*sentinels=.'", "slaves=1,sentinels=3")
	}
	e.await("redis-master", "redis-cli set k v", "OK")
	e.await("redis-replica", "redis-cli get k", "v")
	replica := e.container("redis-replica")
	address := mustDocker(e.t, "exec", replica, "hostname", "-i")
	mustDocker(e.t, "kill", e.container("redis-master"))
	for _, sentinel := range sentinels {
		e.await(sentinel, "redis-cli -p 26379 sentinel get-master-addr-by-name mymaster | head -1", address)
	}
	e.await("sentinel-1", "redis-cli -h redis-replica set k new", "OK")

	e.compose("stop", "--timeout", "60") // a shell stands between Docker and this server
	mustDocker(e.t, "start", replica)
	e.await("redis-replica", "redis-cli get k", "new")
}

func checkClusterExample(e composeExample) {
	for _, node := range []string{"redis-1", "redis-2", "redis-3"} {
		e.await(node, "redis-cli -p 7000 cluster info | grep cluster_state", "cluster_state:ok")
	}
	e.await("redis-1", "for key in a b c; do redis-cli -c -p 7000 set $key $key; done | xargs", "OK OK OK")
	e.await("redis-2", "for key in a b c; do redis-cli -c -p 7000 get $key; done | xargs", "a b c")
	if status := mustDocker(e.t, "wait", e.container("create")); status != "0" {
		e.t.Errorf("redis-cli --cluster create ended with status %s", status)
	}
}

// composeExample is a compose project made of a folder in testdata/official.
type composeExample struct {
	t                      *testing.T
	folder, image, project string
}

func startExample(t *testing.T, folder, image string) composeExample {
	e := composeExample{t, folder, image, strings.ReplaceAll(image, ":", "-") + "-" + folder}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(e.compose("logs", "--no-color", "--tail", "40"))
		}
		e.compose("down", "--volumes", "--timeout", "0")
	})
	e.compose("up", "--detach")
	return e
}

func (e composeExample) compose(args ...string) string {
	e.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 3*testTimeout) // it also cleans up
	defer cancel()
	files := []string{"--project-name", e.project, "--file", "compose.yml", "--file", "../internal.yml"}
	cmd := exec.CommandContext(ctx, "docker-compose", slices.Concat(files, args)...)
	cmd.Dir, cmd.Env = filepath.Join("testdata", "official", e.folder), append(os.Environ(), "REDIS_IMAGE="+e.image, "REDIS_PASSWORD=")
	out, err := cmd.CombinedOutput()
	if err != nil {
		e.t.Errorf("docker-compose %v: %v: %s", args, err, out)
	}
	return string(out)
}

// uid returns the user that the server has in the example's image.
func (e composeExample) uid() string {
	if strings.HasSuffix(e.image, ":redis") {
		return "999"
	}
	return "1000"
}

func (e composeExample) container(service string) string {
	e.t.Helper()
	return mustDocker(e.t, "ps", "--all", "--quiet",
		"--filter", "label=com.docker.compose.project="+e.project, "--filter", "label=com.docker.compose.service="+service)
}

// await runs a script in a service's container until it prints what is wanted.
func (e composeExample) await(service, script, want string) {
	e.t.Helper()
	awaitOutput(e.t, want, "exec", e.container(service), "sh", "-c", script)
}

// awaitOutput runs the docker program until it prints what is wanted.
func awaitOutput(t *testing.T, want string, args ...string) {
	t.Helper()
	for deadline := time.Now().Add(testTimeout); ; {
		got, _ := runDockerCLI(t.Context(), args...)
		if got == want {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("docker %s: %q, want %q", strings.Join(args, " "), got, want)
		}
	}
}
