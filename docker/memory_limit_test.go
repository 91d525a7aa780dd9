package docker_test

import (
	"context"
	"strconv"
	"strings"
	"testing"
)

// testMemoryLimit writes 80 MB in one pipeline to a cache of 40 MB in a container of 64 MB, which redis-server survives.
func testMemoryLimit(t *testing.T, name, image string) {
	if mustDocker(t, "info", "--format", "{{.MemoryLimit}}") != "true" {
		t.Skip("this Docker engine cannot limit memory")
	}
	t.Cleanup(func() {
		if _, err := runDockerCLI(context.Background(), "rm", "--force", "--volumes", name); err != nil {
			t.Error(err)
		}
	})
	mustDocker(t, "run", "--detach", "--name", name, "--memory", "64m", "--memory-swap", "64m", "--publish", "127.0.0.1::6379",
		"--health-interval", "500ms", image, "--maxmemory", "40mb", "--maxmemory-policy", "allkeys-lru")
	c := connect(t, name)
	value, pipeline := strings.Repeat("x", 100_000), c.Pipeline()
	for i := range 800 {
		pipeline.Set(t.Context(), strconv.Itoa(i), value, 0)
	}
	if _, err := pipeline.Exec(t.Context()); err != nil {
		t.Fatalf("%v; killed for its memory: %s", err, mustDocker(t, "inspect", "--format", "{{.State.OOMKilled}}", name))
	}
	if keys, err := c.DBSize(t.Context()).Result(); keys < 350 || keys > 420 {
		t.Errorf("%d keys are left (%v), want the 40 MB that maxmemory allows", keys, err)
	}
}
