package conformance

import (
	"bufio"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
)

var (
	killCountFlag = flag.Int("kills", 2, "how many moments Killed chooses by chance")
	killSeedFlag  = flag.Uint64("kill-seed", 1, "the seed they are chosen by")
)

// victimScriptEnvVar is an environment variable. It tells the test binary that it was started to be killed, and where the script of its
// sentinel is.
const victimScriptEnvVar = "REDISLAB_LABTEST_VICTIM"

// Killed kills a test binary that has a lab, first while everything runs and then at random moments (see -kills). It expects that the
// next lab to start removes everything that is left: folders and processes. The killed binary runs the calling test, which must do
// nothing else.
func Killed(t *testing.T, newBackend func(t testing.TB) backend.Backend) {
	if script := os.Getenv(victimScriptEnvVar); script != "" {
		runVictim(t, newBackend(t), script)
		return
	}
	if runtime.GOOS != "linux" {
		t.Skip("only Linux says what processes there are, and ends those of a process that is killed")
	}
	tmp, script := t.TempDir(), filepath.Join(t.TempDir(), "slow.sh")
	must(t, os.WriteFile(script, []byte("#!/bin/sh\nsleep 60\nexit 0\n"), 0o755))
	t.Setenv("TMPDIR", tmp)
	t.Setenv(victimScriptEnvVar, script)
	chance := rand.New(rand.NewPCG(*killSeedFlag, 0))
	var whole time.Duration // from the start of the binary until its lab does all it can
	for i := range *killCountFlag + 1 {
		after := time.Duration(chance.Float64() * 1.1 * float64(whole))
		if i == 0 {
			whole = killVictim(t, nil)
			if files, processes := findLeftovers(t, tmp); len(files) == 0 || len(processes) == 0 {
				t.Errorf("the killed lab left %q and %q, want both files and processes, or this test proves nothing", files, processes)
			}
		} else {
			killVictim(t, time.After(after))
		}
		l, err := lab.Start(withTimeout(t, waitTimeout), lab.Single(), newBackend(t))
		must(t, err)
		must(t, l.Close())
		if files, processes := findLeftovers(t, tmp); len(files)+len(processes) > 0 {
			t.Errorf("killed after %v of %v; the next start has left %q and %q, want nothing left", after, whole, files, processes)
		}
	}
}

// runVictim starts a lab with a child process that saves and a script that runs, if the backend has these, and waits to be killed.
func runVictim(t *testing.T, b backend.Backend, script string) {
	slowly := lab.Set("rdb-key-save-delay", "10000000") // microseconds
	topology := lab.Sentinel(1, 1, lab.Set("notification-script", script)).WithNode("node-1", slowly)
	l, err := lab.Start(t.Context(), topology, b)
	must(t, err)
	mustSet(t, l.MustNode("node-1"), "k", "v")
	must(t, l.MustNode("node-1").Do(t.Context(), "BGSAVE").Err())
	await(t, "the script", func() (any, bool) {
		_, processes := findLeftovers(t, os.TempDir())
		return processes, strings.Contains(strings.Join(processes, "\n"), filepath.Base(script))
	})
	fmt.Println(victimReadyLine)
	<-time.After(time.Minute)
	t.Error("nobody has killed this test")
}

// victimReadyLine is the line that a victim prints when everything runs.
const victimReadyLine = "all runs"

// killVictim starts a victim and kills it at the given moment, or when everything runs. It returns how long the victim lived.
func killVictim(t *testing.T, moment <-chan time.Time) time.Duration {
	t.Helper()
	began := time.Now()
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.count=1")
	out, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	said := make(chan string, 1)
	go func() {
		var text strings.Builder
		for lines := bufio.NewScanner(out); lines.Scan() && lines.Text() != victimReadyLine; {
			fmt.Fprintln(&text, lines.Text())
		}
		said <- text.String()
	}()
	select {
	case <-moment:
	case text := <-said:
		if text != "" {
			t.Errorf("the test binary said:\n%s\nwant no output", text)
		}
	}
	lived := time.Since(began)
	must(t, cmd.Process.Kill())
	_ = cmd.Wait() // it was killed
	return lived
}

// findLeftovers returns the files in a folder, and the processes whose working directory is below it.
func findLeftovers(t *testing.T, dir string) (files, processes []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	must(t, err)
	for _, e := range entries {
		files = append(files, e.Name())
	}
	folders, err := filepath.Glob("/proc/[0-9]*/cwd")
	must(t, err)
	for _, f := range folders {
		if at, err := os.Readlink(f); err == nil && strings.HasPrefix(at, dir+"/") {
			command, _ := os.ReadFile(filepath.Join(filepath.Dir(f), "cmdline"))
			processes = append(processes, strings.ReplaceAll(string(command), "\x00", " "))
		}
	}
	return files, processes
}
