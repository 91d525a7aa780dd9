package docker_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"

	"redislab/docker"
)

// TestEndsWithFaults ends a process while its lab has faults. Its containers must stop by themselves.
// A later lab removes them, even after docker pause.
func TestEndsWithFaults(t *testing.T) {
	if os.Getenv(victimEnvVar) != "" {
		runLabWithFaults(t)
		return
	}
	skipWithoutEngine(t)
	for _, ending := range []string{"kill", "exit", "close", "freeze and kill", "freeze and close"} {
		t.Run(ending, func(t *testing.T) {
			t.Setenv("TMPDIR", t.TempDir())
			pid := endLabWithFaults(t, ending)
			if ending == "kill" || ending == "exit" {
				eventually(t, testTimeout, func() string {
					left := containersOf(t, pid)
					return problemUnless(!strings.Contains(left, " Up "), "containers still run:\n"+left)
				})
			}
			if !strings.HasSuffix(ending, "close") {
				if err := must(docker.Node(t.Context()))(t).Close(); err != nil {
					t.Fatal(err)
				}
			}
			eventually(t, testTimeout, func() string { return containersOf(t, pid) })
		})
	}
}

// runLabWithFaults starts a lab and injects faults. It then reads from standard input how to end.
func runLabWithFaults(t *testing.T) {
	d, err := docker.RunReplicated(t.Context(), docker.Replicas(2))
	docker.CleanupContainer(t, d)
	if err != nil {
		t.Fatal(err)
	}
	for _, fault := range []string{"lose-reply node-1", "isolate node-2", "kill node-3", "pause node-1"} {
		if err := d.Do(t.Context(), fault); err != nil {
			t.Fatal(err)
		}
	}
	fmt.Println(victimEnvVar)
	if ending := must(io.ReadAll(os.Stdin))(t); string(ending) == "exit" {
		os.Exit(1)
	}
}

// endLabWithFaults calls runLabWithFaults in a process of its own, ends that process, and returns its PID.
func endLabWithFaults(t *testing.T, ending string) int {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestEndsWithFaults$", "-test.timeout=5m")
	cmd.Env = append(os.Environ(), victimEnvVar+"=1")
	in, out := must(cmd.StdinPipe())(t), must(cmd.StdoutPipe())(t)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { removeContainersOf(t, cmd.Process.Pid) })
	output := bufio.NewReader(out)
	if line, _ := output.ReadString('\n'); line != victimEnvVar+"\n" {
		t.Fatalf("the lab didn't start:\n%s%s", line, must(io.ReadAll(output))(t))
	}
	ending, freezes := strings.CutPrefix(ending, "freeze and ")
	for line := range strings.Lines(containersOf(t, cmd.Process.Pid)) {
		if freezes && strings.Contains(line, "redislab-node-2-") {
			mustDocker(t, "pause", strings.Fields(line)[1])
		}
	}
	if ending == "kill" {
		_ = cmd.Process.Kill()
	} else {
		must(io.WriteString(in, ending))(t)
		_ = in.Close() // Wait reports what went wrong
	}
	said := must(io.ReadAll(output))(t)
	if err := cmd.Wait(); err != nil && ending == "close" {
		t.Errorf("closing the lab: %v\n%s", err, said)
	}
	return cmd.Process.Pid
}

// removeContainersOf removes what a failed test has left.
func removeContainersOf(t *testing.T, pid int) {
	const format = `{{.Label "` + ownerLabel + `"}} {{.ID}}`
	all := must(runDockerCLI(context.Background(), "ps", "--all", "--filter", "label="+ownerLabel, "--format", format))(t)
	for line := range strings.Lines(all) {
		if strings.HasPrefix(line, fmt.Sprint(pid, "-")) {
			_, _ = runDockerCLI(context.Background(), "rm", "--force", strings.Fields(line)[1]) // it may be gone by now
		}
	}
}
