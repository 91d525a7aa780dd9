package docker_test

import (
	"bufio"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/docker"
)

const ownerLabel = "redislab-lab.owner"

// victimEnvVar tells the test binary that it was started to be killed.
const victimEnvVar = "REDISLAB_DOCKER_VICTIM"

// TestKilled kills a test binary with containers at random moments (see -kills), and expects that the next start removes everything that
// is left.
func TestKilled(t *testing.T) {
	if os.Getenv(victimEnvVar) != "" {
		d, err := docker.RunReplicated(t.Context())
		docker.CleanupContainer(t, d)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Println(victimEnvVar)
		<-t.Context().Done() // at the limit of the test
		return
	}
	skipWithoutEngine(t)
	t.Setenv("TMPDIR", t.TempDir())
	whole, pid := killAfter(t, time.Hour)
	chance := rand.New(rand.NewPCG(1, 0))
	for i := range flag.Lookup("kills").Value.(flag.Getter).Get().(int) {
		after := whole
		if i > 0 {
			after = time.Duration(chance.Float64() * float64(whole))
			_, pid = killAfter(t, after)
		}
		d, err := docker.RunSingle(t.Context())
		docker.CleanupContainer(t, d)
		if err != nil {
			t.Fatal(err)
		}
		if err := d.Terminate(t.Context()); err != nil {
			t.Error(err)
		}
		// The engine removes containers that have ended by itself, but it takes its time.
		for deadline := time.Now().Add(testTimeout); containersOf(t, pid) != ""; {
			if time.Now().After(deadline) {
				t.Fatalf("killed after %v of %v; the next start has left %s", after, whole, containersOf(t, pid))
			}
		}
		if files, err := os.ReadDir(os.TempDir()); err != nil || len(files) > 0 {
			t.Errorf("killed after %v of %v; the next start has left %v, %v", after, whole, files, err)
		}
	}
}

// killAfter starts this test in a process of its own, and kills the process after a while, or as soon as its containers run. It returns
// how long the process lived, and its PID.
func killAfter(t *testing.T, while time.Duration) (lived time.Duration, pid int) {
	t.Helper()
	began := time.Now()
	cmd := exec.Command(os.Args[0], "-test.run=^TestKilled$", "-test.timeout=2m")
	cmd.Env = append(os.Environ(), victimEnvVar+"=1")
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	timer := time.AfterFunc(while, func() { _ = cmd.Process.Kill() })
	defer timer.Stop()
	said := ""
	for lines := bufio.NewScanner(out); lines.Scan() && lines.Text() != victimEnvVar; {
		said += lines.Text() + "\n"
	}
	lived = time.Since(began)
	_ = cmd.Process.Kill() // it may be dead already
	_ = cmd.Wait()
	if strings.Contains(said, "FAIL") {
		t.Errorf("the test binary said:\n%s", said)
	}
	return lived, cmd.Process.Pid
}

// containersOf lists the containers that a process has made.
func containersOf(t *testing.T, pid int) (list string) {
	t.Helper()
	const format = `{{.Label "` + ownerLabel + `"}} {{.ID}} {{.Names}} {{.Status}}`
	all := mustDocker(t, "ps", "--all", "--filter", "label="+ownerLabel, "--format", format)
	for line := range strings.Lines(all) {
		if strings.HasPrefix(line, strconv.Itoa(pid)+"-") {
			list += line
		}
	}
	return list
}
