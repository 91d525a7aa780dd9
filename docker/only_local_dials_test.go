package docker_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"redislab/docker"
	"redislab/node/testkit/testset"
)

// tracedEnvVar tells the test binary that its connections are being traced.
const tracedEnvVar = "REDISLAB_DOCKER_TRACED"

// TestDialsOnlyThisMachine has the kernel report all connections that a program with containers makes. Unless the user chooses otherwise,
// libraries take the machine's gateway for the engine, and dial a stranger.
func TestDialsOnlyThisMachine(t *testing.T) {
	if os.Getenv(tracedEnvVar) != "" {
		before := os.Getenv("TESTCONTAINERS_HOST_OVERRIDE")
		useContainers(t)
		if now := os.Getenv("TESTCONTAINERS_HOST_OVERRIDE"); now != before {
			t.Errorf("TESTCONTAINERS_HOST_OVERRIDE is %q now, also for other modules", now)
		}
		return
	}
	skipWithoutEngine(t)
	strace := testset.Peer(t, "strace")
	out := filepath.Join(t.TempDir(), "connections")
	cmd := exec.CommandContext(t.Context(), strace, "--seccomp-bpf", "-f", "-qq", "-e", "trace=connect,sendto,sendmsg", "-e", "signal=none", "-o", out,
		os.Args[0], "-test.run=^"+t.Name()+"$", "-test.count=1")
	cmd.Env = append(os.Environ(), tracedEnvVar+"=1")
	if text, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	text, err := os.ReadFile(out)
	if err != nil {
		t.Fatal(err)
	}
	dialled := regexp.MustCompile(`inet_(?:addr\(|pton\(AF_INET6, )"([^"]+)"`).FindAllStringSubmatch(string(text), -1)
	if len(dialled) == 0 {
		t.Error("nothing was dialled: this test shows nothing")
	}
	for _, to := range dialled {
		if !strings.HasPrefix(to[1], "127.") && to[1] != "::1" {
			t.Errorf("%s was dialled", to[1])
		}
	}
}

func useContainers(t *testing.T) {
	d, err := docker.RunReplicated(t.Context())
	docker.CleanupContainer(t, d)
	if err != nil {
		t.Fatal(err)
	}
	replica := d.MustNode("node-2")
	if err := replica.Kill(); err != nil {
		t.Fatal(err)
	}
	if err := replica.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	c := clientFromURL(t, d)
	if err := c.Set(t.Context(), "k", "v", time.Minute).Err(); err != nil {
		t.Fatal(err)
	}
}
