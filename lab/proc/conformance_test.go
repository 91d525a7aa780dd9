package proc_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/backend/conformance"
	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

func TestMain(m *testing.M) {
	if err := conformance.SideBySide(); err != nil {
		panic(err)
	}
	goleak.VerifyTestMain(testset.AwaitingProbes{M: m})
}

// realBackend returns a backend of real redis-server processes. It skips the test as testset.Peer does.
func realBackend(t testing.TB) backend.Backend {
	t.Helper()
	testset.NeedPeers(t)
	b, err := proc.Redis()
	testset.Uses(t, "redis-server", err)
	return b
}

func TestConformanceOfRealRedis(t *testing.T) {
	conformance.Run(t, conformance.Subject{New: realBackend})
}

// nodeProgramEnvVar is the environment variable with the path of the lab's own node program, for a test that runs itself in another process.
const nodeProgramEnvVar = "REDISLAB_TEST_NODE"

// buildNode builds the lab's own node program and returns its path.
func buildNode(t *testing.T) string {
	t.Helper()
	if program := os.Getenv(nodeProgramEnvVar); program != "" {
		return program
	}
	testset.All.Only(t)
	program := filepath.Join(t.TempDir(), "redislab-node")
	cmd := exec.Command("go", "build", "-o", program, "redislab/node/cmd/redislab-node")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("building the node: %v\n%s", err, out)
	}
	return program
}

func TestConformanceOfOurNode(t *testing.T) {
	if !testing.Short() { // make race takes a sample
		testset.Release.Only(t)
	}
	program := buildNode(t)
	conformance.Run(t, conformance.Subject{Sample: true, New: func(t testing.TB) backend.Backend {
		b, err := proc.NodeAt(program)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}})
}

func TestKilledWithRealRedis(t *testing.T) {
	realBackend(t) // or the test is skipped
	conformance.Killed(t, realBackend)
}

func TestKilledWithOurNode(t *testing.T) {
	program := buildNode(t)
	t.Setenv(nodeProgramEnvVar, program)
	conformance.Killed(t, func(t testing.TB) backend.Backend {
		b, err := proc.NodeAt(program)
		if err != nil {
			t.Fatal(err)
		}
		return b
	})
}

func TestMissingProgram(t *testing.T) {
	if _, err := proc.RedisAt(filepath.Join(t.TempDir(), "no-such-program")); err == nil {
		t.Error("RedisAt of a missing program succeeded, want an error")
	}
	t.Setenv("PATH", t.TempDir())
	t.Setenv(proc.ServerVariable, "")
	if _, err := proc.Redis(); err == nil || !strings.Contains(err.Error(), "redis-server on PATH") {
		t.Errorf("error: %v, want an error containing %q", err, "redis-server on PATH")
	}
}

func TestProgramIsNotAServer(t *testing.T) {
	program := filepath.Join(t.TempDir(), "liar")
	if err := os.WriteFile(program, []byte("#!/bin/sh\necho I am no server\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	b, err := proc.RedisAt(program)
	if err != nil {
		t.Fatal(err)
	}
	_, err = lab.Start(t.Context(), lab.Single(), b)
	for _, want := range []string{"ended at once", "I am no server"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error does not tell %q: %v", want, err)
		}
	}
}

func TestBusyPort(t *testing.T) {
	l := lab.Run(t, lab.Single(), realBackend(t))
	_, err := lab.Start(t.Context(), lab.Single().WithPorts(l.MustNode("node-1").Port()), realBackend(t))
	if err == nil || !strings.Contains(err.Error(), "address already in use") {
		t.Errorf("error: %v, want an error containing %q", err, "address already in use")
	}
}

// TestKillEndsTheSavingChild checks that Kill also ends a child that saves, which would go on writing into the folder.
func TestKillEndsTheSavingChild(t *testing.T) {
	l := lab.Run(t, lab.Single().WithNode("node-1", backend.Directive{Name: "rdb-key-save-delay", Value: "1000000"}), realBackend(t))
	n := l.MustNode("node-1")
	for _, line := range [][]any{{"MSET", "a", "1", "b", "1", "c", "1"}, {"BGSAVE"}} {
		if err := n.Do(t.Context(), line...).Err(); err != nil {
			t.Fatal(err)
		}
	}
	child := awaitSavingChildPID(t, n)
	if err := n.Kill(); err != nil {
		t.Fatal(err)
	}
	for deadline := time.Now().Add(timeout); isProcessRunning(child); <-time.After(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the child is still there")
		}
	}
}

// timeout is the limit for things that normally happen at once, however slow the machine is.
const timeout = 20 * time.Second

// awaitSavingChildPID returns the PID of the process that saves, as soon as the log shows it.
func awaitSavingChildPID(t *testing.T, n *lab.Node) string {
	t.Helper()
	for deadline := time.Now().Add(timeout); time.Now().Before(deadline); <-time.After(time.Millisecond) {
		for _, line := range n.Logs() {
			if _, pid, ok := strings.Cut(line, "Background saving started by pid "); ok {
				return pid
			}
		}
	}
	t.Fatalf("no child saves: %q", n.Logs())
	return ""
}

// isProcessRunning reports whether the process still runs. A process that has ended but that nobody has waited for doesn't count.
func isProcessRunning(pid string) bool {
	stat, err := os.ReadFile(filepath.Join("/proc", pid, "stat"))
	_, state, _ := strings.Cut(string(stat), ") ")
	return err == nil && !strings.HasPrefix(state, "Z")
}

func BenchmarkStart(b *testing.B) {
	conformance.BenchmarkStart(b, func() backend.Backend { return realBackend(b) })
}
