package docker_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"redislab/docker"
)

// reaperEnvVar tells the test binary that there is a reaper.
const reaperEnvVar = "REDISLAB_DOCKER_REAPED"

// TestWithReaper runs containers while testcontainers' reaper is on. All other tests run without it: nothing is pulled, and the reaper's
// image is not one of ours. If that image is missing, another one stands in for it.
func TestWithReaper(t *testing.T) {
	if os.Getenv(reaperEnvVar) != "" {
		useContainers(t)
		if reapers := mustDocker(t, "ps", "--quiet", "--filter", "label=org.testcontainers.ryuk"); reapers == "" {
			t.Error("no reaper runs")
		}
		return
	}
	skipWithoutEngine(t)
	if _, err := runDockerCLI(t.Context(), "image", "inspect", docker.ReaperImage()); err != nil {
		buildFakeReaper(t)
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.count=1")
	cmd.Env = append(os.Environ(), reaperEnvVar+"=1", "TESTCONTAINERS_RYUK_DISABLED=false", "TESTCONTAINERS_HOST_OVERRIDE=127.0.0.1", "TESTCONTAINERS_SESSION_ID="+strings.ToLower(t.Name()))
	if text, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
}

func buildFakeReaper(t *testing.T) {
	dir := t.TempDir()
	build := exec.CommandContext(t.Context(), "go", "build", "-o", filepath.Join(dir, "reaper"), "./testdata/reaper")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if err := os.WriteFile(filepath.Join(dir, "Dockerfile"), []byte("FROM scratch\nCOPY reaper /\nENTRYPOINT [\"/reaper\"]\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	out := mustDocker(t, "build", "-t", docker.ReaperImage(), dir)
	t.Cleanup(func() {
		ids, _ := runDockerCLI(context.Background(), "ps", "--all", "--quiet", "--filter", "ancestor="+docker.ReaperImage())
		for _, id := range strings.Fields(ids) {
			_, _ = runDockerCLI(context.Background(), "rm", "--force", id) // it may be ending
		}
		if _, err := runDockerCLI(context.Background(), "rmi", "--force", docker.ReaperImage()); err != nil {
			t.Error(err)
		}
		removeLayers(out)
	})
}
