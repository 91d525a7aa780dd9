//go:build linux

package cli

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/collect"
	"redislab/lab/say"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/follow"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/watch"
)

const (
	namespaceVariable = "REDISLAB_IN_NAMESPACE"
	documentsIP       = "192.168.199.131"
)

// inNamespace runs the test again where it has processes, mounts and a network of its own. That network has only loopback, with the
// first document's address. It returns true in that second run, whose end also ends all that it has started.
func inNamespace(t testing.TB, env ...string) bool {
	if os.Getenv(namespaceVariable) != "" {
		return true
	}
	unshare := []string{"--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child"}
	testset.Uses(t, "namespaces, as root", exec.Command("unshare", append(unshare, "ip", "link", "set", "lo", "up")...).Run())
	only := "^" + strings.ReplaceAll(t.Name(), "/", "$/^") + "$"
	args := []string{"-test.run", only, "-test.v"}
	if _, isBenchmark := t.(*testing.B); isBenchmark {
		args = []string{"-test.run", "^$", "-test.bench", only, "-test.benchtime", "1x"}
	}
	setUp := "ip link set lo up && ip address add " + documentsIP + `/32 dev lo && mount -t tmpfs tmpfs /usr/local && exec "$@"`
	cmd := exec.CommandContext(t.Context(), "unshare", append(append(unshare, "sh", "-c", setUp, "-", os.Args[0]), args...)...)
	cmd.Env = append(append(os.Environ(), namespaceVariable+"=1"), env...)
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "PASS") || strings.Contains(string(out), "SKIP") {
		t.Fatalf("%v\n%s", err, out)
	}
	if testing.Verbose() {
		fmt.Printf("%s", out)
	}
	return false
}

// learner has a shell in one terminal, and the page of watch in another.
type learner struct {
	t      testing.TB
	stdin  io.Writer
	stdout *bufio.Reader

	watcher *watch.Watcher
	page    *follow.Model
	shot    *watch.Snapshot
}

func newLearner(t testing.TB) *learner {
	shell := exec.CommandContext(t.Context(), "bash")
	shell.Dir = t.TempDir()
	stdin, _ := shell.StdinPipe() // both fail only after Start
	stdout, _ := shell.StdoutPipe()
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}
	l := &learner{t: t, stdin: stdin, stdout: bufio.NewReader(stdout)}
	t.Cleanup(func() { _ = exec.Command("bash", "-c", "kill -9 -1").Run() }) // in the namespace, so that nothing writes to the folder
	return l
}

func (l *learner) startWatch(change func(*watch.Options)) {
	o, err := watchOptions(nil, connectFlags{timeout: collect.DefaultTimeout})
	if err != nil {
		l.t.Fatal(err)
	}
	if change != nil {
		change(&o)
	}
	l.watcher = watch.Start(l.t.Context(), o)
	l.page = follow.New(page.NewCommon(golden.PlainTheme(), say.En), l.watcher)
	l.t.Cleanup(l.page.CancelBackgroundWork)
}

// run gives lines to the shell, and returns their output.
func (l *learner) run(lines string) string {
	const end = "-- the command has ended --"
	fmt.Fprintf(l.stdin, "{\n%s\n} </dev/null 2>&1; echo; echo '%s'\n", lines, end)
	var out strings.Builder
	for {
		line, err := l.stdout.ReadString('\n')
		if err != nil {
			l.t.Fatalf("the shell has ended: %v\n%s", err, &out)
		}
		if strings.Contains(line, end) {
			return strings.TrimSpace(out.String())
		}
		out.WriteString(line)
	}
}

// await shows snapshots until unmet returns "".
func (l *learner) await(unmet func() string) {
	l.t.Helper()
	ctx, cancel := context.WithTimeout(l.t.Context(), 2*time.Minute)
	defer cancel()
	for why := "no snapshot"; why != ""; {
		select {
		case l.shot = <-l.watcher.Snapshots():
			l.page.Show(l.shot)
			why = unmet()
		case <-ctx.Done():
			l.t.Fatalf("%s\n%s", why, l.page.View())
		}
	}
}

// screens returns the page with each group selected.
func (l *learner) screens() (all []string) {
	for range l.shot.Groups {
		all = append(all, l.page.View())
		l.page.HandleKey(tea.KeyMsg{Type: tea.KeyTab})
	}
	return all
}

// reads waits until the screen of one group has all texts, however they are wrapped.
func (l *learner) reads(texts ...string) {
	l.t.Helper()
	l.await(func() string {
		for _, screen := range l.screens() {
			words, found := strings.Join(strings.Fields(screen), " "), 0
			for _, text := range texts {
				if strings.Contains(words, text) {
					found++
				}
			}
			if found == len(texts) {
				return ""
			}
		}
		return fmt.Sprintf("no screen has all of %q", texts)
	})
}
