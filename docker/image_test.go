package docker_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/docker"
	"redislab/node/testkit/testset"
)

const testTimeout = time.Minute

// runDockerCLI runs the docker program and returns its output.
func runDockerCLI(ctx context.Context, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, testTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "docker", args...)
	cmd.Env = append(os.Environ(), "DOCKER_CLI_HINTS=false")
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("docker %s: %w: %s", strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out)), err
}

func mustDocker(t *testing.T, args ...string) string {
	t.Helper()
	out, err := runDockerCLI(t.Context(), args...)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// skipWithoutEngine skips the test unless a Docker engine on this machine answers: the test dials loopback, where no other engine would be.
func skipWithoutEngine(t *testing.T) {
	t.Helper()
	testset.NeedPeers(t)
	testset.Uses(t, "docker", checkEngineReachable(t.Context()))
}

func checkEngineReachable(ctx context.Context) error {
	if _, err := exec.LookPath("docker"); err != nil {
		return err
	}
	endpoint, err := runDockerCLI(ctx, "context", "inspect", "--format", "{{.Endpoints.docker.Host}}")
	if err != nil || !strings.HasPrefix(endpoint, "unix://") {
		return fmt.Errorf("the Docker engine is not on this machine: %s %v", endpoint, err)
	}
	system, err := runDockerCLI(ctx, "version", "--format", "{{.Server.Os}}/{{.Server.Arch}}")
	if err != nil {
		return fmt.Errorf("no Docker engine answers: %w", err)
	}
	if want := "linux/" + runtime.GOARCH; system != want {
		return fmt.Errorf("the Docker engine runs %s, not %s", system, want)
	}
	return nil
}

// buildImage builds redislab-node from the code as it is, under the first name, and redislab-redis if there is a second name. It removes
// them and their layers after the test.
func buildImage(t *testing.T, names ...string) {
	t.Helper()
	dir := t.TempDir()
	build := exec.Command("go", "build", "-ldflags", "-s -w", "-o", dir, "../node/cmd/redislab-node")
	build.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, file := range []string{"../LICENSE", "docker-entrypoint.sh"} {
		if err := os.WriteFile(filepath.Join(dir, filepath.Base(file)), []byte(mustReadFile(t, file)), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	findBase := exec.CommandContext(t.Context(), "./base-image", os.Getenv("BASE"))
	findBase.Stderr = t.Output()
	base := "BASE=" + strings.TrimSpace(string(must(findBase.Output())(t)))
	for i, name := range names {
		stage := []string{"node", "redis"}[i]
		out, err := exec.CommandContext(t.Context(), "docker", "build", "--force-rm", "--build-arg", base, "--target", stage, "-t", name, "-f", "Dockerfile", dir).CombinedOutput()
		t.Cleanup(func() {
			_, _ = runDockerCLI(context.Background(), "rmi", name)
			removeLayers(string(out))
		})
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
}

// removeLayers removes the images without a name that a build has made, last one first. Images that the build has found belong to
// somebody else.
func removeLayers(log string) {
	layers := regexp.MustCompile(`(?m)^( ---> Using cache\n)? ---> ([0-9a-f]{12})$`).FindAllStringSubmatch(log, -1)
	for i := len(layers) - 1; i >= 0; i-- {
		if layers[i][1] == "" {
			_, _ = runDockerCLI(context.Background(), "rmi", layers[i][2]) // gone with another, or in use by a later build
		}
	}
}

func TestEngineReportsErrorsInEitherField(t *testing.T) {
	for _, line := range []string{`{"errorDetail":{"message":"denied"}}`, `{"error":"denied"}`} {
		if err := docker.BuildErrors(strings.NewReader(`{"status":"Pulling"}` + line)); err == nil || err.Error() != "denied" {
			t.Errorf("%s: error = %v, want denied", line, err)
		}
	}
}

// TestImage builds the server's images once, for all that is tried with them.
func TestImage(t *testing.T) {
	skipWithoutEngine(t)
	name := fmt.Sprintf("redislab-test-%d-%d", os.Getpid(), time.Now().UnixNano())
	images := []string{name + ":node", name + ":redis"}
	buildImage(t, images...)
	for title, try := range map[string]func(*testing.T){
		"server":         func(t *testing.T) { testServerInContainer(t, name, images[0]) },
		"folder of root": func(t *testing.T) { testRootOwnedFolder(t, images[0], images[1]) },
		"other users":    func(t *testing.T) { testVolumesOfOtherUsers(t, images[0], images[1]) },
		"start scripts":  func(t *testing.T) { testStartScripts(t, images[1]) },
		"own folders":    func(t *testing.T) { testFoldersOfTheImage(t, images[1]) },
		"memory limit":   func(t *testing.T) { testMemoryLimit(t, name+"-memory", images[0]) },
		"official":       func(t *testing.T) { testOfficialExamples(t, images) },
	} {
		t.Run(title, func(t *testing.T) {
			t.Parallel()
			try(t)
		})
	}
}

// testRootOwnedFolder mounts a folder that belongs to root. The image without root must warn, and the other one must take the folder over.
func testRootOwnedFolder(t *testing.T, withoutRoot, withRoot string) {
	run := volumeRunner(t, withRoot)
	if out := run(withRoot, "sh", "-c", "touch old.rdb && chown -R root . && chmod 755 . && head -1 /LICENSE"); !strings.HasPrefix(mustReadFile(t, "../LICENSE"), out) || out == "" {
		t.Fatalf("output = %q, want the first line of LICENSE", out)
	}
	// Without a port, the server ends by itself.
	if out := run(withoutRoot, "redis-server", "--port", "0"); !strings.Contains(out, "user 1000 cannot write to /data") || !strings.Contains(out, "chown -R 1000:1000") {
		t.Errorf("no warning with the cure:\n%s", out)
	}
	if out := run(withRoot, "sh", "-c", "docker-entrypoint.sh --port 0; ls -l old.rdb"); strings.Contains(out, "cannot write") || !strings.Contains(out, " redis ") {
		t.Errorf("the folder was not taken over:\n%s", out)
	}
	const shared = "touch notes.txt; chown root .; docker-entrypoint.sh --port 0; echo $(umask) $(stat -c %U . notes.txt)"
	if out := run(withRoot, "sh", "-c", shared); !strings.Contains(out, "/data keeps its owner") || !strings.Contains(out, "0077 root root") {
		t.Errorf("a folder with another file:\n%s\nwant a notice, umask 0077 and unchanged owners", out)
	}
}

// testServerInContainer runs a server. It must be configured by environment and arguments, become healthy, and still have its data after a stop.
func testServerInContainer(t *testing.T, name, image string) {
	t.Cleanup(func() {
		if _, err := runDockerCLI(context.Background(), "rm", "--force", name); err != nil {
			t.Error(err)
		}
		if _, err := runDockerCLI(context.Background(), "volume", "rm", name); err != nil {
			t.Error(err)
		}
	})
	mustDocker(t, "run", "--detach", "--name", name, "--volume", name+":/data", "--publish", "127.0.0.1::6379",
		"--health-interval", "200ms", "--env", "REDISLAB_CONF_MAXMEMORY=64mb", image, "--maxclients", "77")
	c := connect(t, name)
	for directive, want := range map[string]string{"maxmemory": "67108864", "maxclients": "77", "dir": "/data"} {
		if got := c.ConfigGet(t.Context(), directive).Val()[directive]; got != want {
			t.Errorf("%s is %q, want %q", directive, got, want)
		}
	}
	if err := c.Set(t.Context(), "k", "v", 0).Err(); err != nil {
		t.Fatal(err)
	}
	mustDocker(t, "stop", "--time", "60", name)
	if status := mustDocker(t, "inspect", "--format", "{{.State.ExitCode}}", name); status != "0" {
		t.Errorf("it ended with status %s", status)
	}
	mustDocker(t, "start", name)
	if got, err := connect(t, name).Get(t.Context(), "k").Result(); got != "v" {
		t.Errorf("after the restart k is %q, %v", got, err)
	}
}

// connect waits until the container is healthy, and connects to the port that it has now.
func connect(t *testing.T, name string) *redis.Client {
	t.Helper()
	deadline := time.Now().Add(testTimeout)
	for {
		state := mustDocker(t, "inspect", "--format", "{{.State.Status}} {{.State.Health.Status}}", name)
		if state == "running healthy" {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("the container is %s:\n%s", state, mustDocker(t, "logs", name))
		}
	}
	c := redis.NewClient(&redis.Options{Addr: mustDocker(t, "port", name, "6379/tcp"), ReadTimeout: testTimeout})
	t.Cleanup(func() { c.Close() })
	return c
}
