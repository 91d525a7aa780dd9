package cli

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/node"
	"redislab/node/resp"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

// cliResult is what a user sees of a run.
type cliResult struct {
	status         int
	stdout, stderr string
}

func (r cliResult) String() string {
	return fmt.Sprintf("status %d stdout %q stderr %q", r.status, r.stdout, r.stderr)
}

// cliCall is a run of redis-cli. Words at the front of line that look like NAME=VALUE are its environment.
type cliCall struct{ line, stdin string }

// testEnv is the servers and files of a test. Calls and results name them as {name}, because they differ between runs.
type testEnv struct {
	t            *testing.T
	placeholders []string // each name followed by its value
	realServers  bool     // startNode starts redis-server
	realProgram  string   // or this program
}

// newTestEnv returns a world with the port {dead}, on which nobody listens, and the folder {dir}.
func newTestEnv(t *testing.T) *testEnv {
	t.Parallel()
	w := &testEnv{t: t}
	w.definePlaceholder("dead", strconv.Itoa(freeport.For(t)))
	w.definePlaceholder("dir", t.TempDir())
	return w
}

func (w *testEnv) definePlaceholder(name, value string) {
	w.placeholders = append(w.placeholders, "{"+name+"}", value)
}

func (w *testEnv) expand(text string) string {
	return strings.NewReplacer(w.placeholders...).Replace(text)
}

// restorePlaceholders is the inverse of expand. It also drops the durations that a slow machine would add.
func (w *testEnv) restorePlaceholders(r cliResult) cliResult {
	back := slices.Clone(w.placeholders)
	slices.Reverse(back)
	names := strings.NewReplacer(back...)
	r.stdout = regexp.MustCompile(`(?m)^\(\d+\.\d\ds\)\n`).ReplaceAllString(r.stdout, "")
	return cliResult{r.status, names.Replace(r.stdout), names.Replace(r.stderr)}
}

// startNode starts a server, whose port gets the name.
func (w *testEnv) startNode(name, directives string) {
	w.t.Helper()
	w.definePlaceholder(name, strconv.Itoa(freeport.For(w.t)))
	dir := w.t.TempDir()
	args := append([]string{"--bind", "127.0.0.1", "--save", ""}, strings.Fields(w.expand("--port {"+name+"} "+directives))...)
	if w.realServers {
		w.startRealNode(append(args, "--dir", dir))
		return
	}
	n, err := node.Start(w.t.Context(), node.Config{Args: append(args, "--dir", dir, "--logfile", filepath.Join(dir, "log")), NoSync: true, ClusterAtOnce: true})
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(n.Kill)
}

// hangUpMarker at the end of a mock's reply closes the connection.
const hangUpMarker = "<hang up>"

// startMocks starts servers that answer commands with fixed replies, in which they may name each other. "A; B" is the command B right after A.
func (w *testEnv) startMocks(all map[string]map[string]string) {
	w.t.Helper()
	var running sync.WaitGroup
	w.t.Cleanup(running.Wait)
	listeners := map[string]net.Listener{}
	for name := range all {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			w.t.Fatal(err)
		}
		w.t.Cleanup(func() { _ = l.Close() })
		listeners[name] = l
		w.definePlaceholder(name, strconv.Itoa(l.Addr().(*net.TCPAddr).Port))
	}
	names := strings.NewReplacer(w.placeholders...)
	for name, l := range listeners {
		running.Go(func() {
			for c, err := l.Accept(); err == nil; c, err = l.Accept() {
				running.Go(func() { serveMockReplies(c, all[name], names) })
			}
		})
	}
}

func serveMockReplies(c net.Conn, replies map[string]string, names *strings.Replacer) {
	defer c.Close()
	for r, before := bufio.NewReader(c), ""; ; {
		v, err := resp.ReadValue(r)
		if err != nil {
			return
		}
		command := strings.ToLower(strings.Join(v.Strings(), " "))
		reply, ok := replies[before+"; "+command]
		if !ok {
			if reply, ok = replies[command]; !ok {
				reply = "-ERR not in the mock\r\n"
			}
		}
		reply, last := strings.CutSuffix(names.Replace(reply), hangUpMarker)
		if text, ok := strings.CutPrefix(reply, "text:"); ok {
			reply = fmt.Sprintf("$%d\r\n%s\r\n", len(text), text)
		}
		if _, err := io.WriteString(c, reply); err != nil || last {
			return
		}
		before = command
	}
}

// splitEnvAndArgs returns the environment and the arguments of a line. They begin with the dead port, so that no call reaches the default one.
func (w *testEnv) splitEnvAndArgs(line string) (env, args []string) {
	args, ok := resp.SplitArgs(line)
	if !ok {
		w.t.Fatalf("the quotes in %s are unbalanced", line)
	}
	for i := range args {
		args[i] = w.expand(args[i])
	}
	for len(args) > 0 && strings.Contains(args[0], "=") {
		env, args = append(env, args[0]), args[1:]
	}
	return env, append([]string{"-p", w.expand("{dead}")}, args...)
}

// runWith calls Main with the given streams, and returns the status and stderr.
func (w *testEnv) runWith(line string, stdin io.Reader, stdout io.Writer) (int, string) {
	env, args := w.splitEnvAndArgs(line)
	var stderr strings.Builder
	status := Main(args, stdin, stdout, &stderr, func(name string) string {
		for _, e := range env {
			if value, ok := strings.CutPrefix(e, name+"="); ok {
				return value
			}
		}
		return ""
	})
	return status, stderr.String()
}

func (w *testEnv) run(c cliCall) cliResult {
	var stdout strings.Builder
	status, stderr := w.runWith(c.line, strings.NewReader(w.expand(c.stdin)), &stdout)
	return w.restorePlaceholders(cliResult{status, stdout.String(), stderr})
}

func (w *testEnv) runReal(c cliCall) cliResult {
	env, args := w.splitEnvAndArgs(c.line)
	var stdout, stderr strings.Builder
	ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, testset.Peer(w.t, "redis-cli"), args...)
	cmd.Env = append(env, "PATH="+os.Getenv("PATH"))
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(w.expand(c.stdin)), &stdout, &stderr
	if slices.Contains(args, "reshard") {
		cmd.Stdin = nil
		keyboard, err := cmd.StdinPipe()
		if err != nil {
			w.t.Fatal(err)
		}
		cmd.Stdout = &typist{&stdout, keyboard, slices.Collect(strings.Lines(w.expand(c.stdin)))}
	}
	if err := cmd.Run(); cmd.ProcessState == nil {
		w.t.Fatal(err)
	}
	return w.restorePlaceholders(cliResult{cmd.ProcessState.ExitCode(), stdout.String(), stderr.String()})
}

// typist answers each question when it appears. The real reshard drops what is typed ahead, and never ends when its input does.
type typist struct {
	screen, keyboard io.Writer
	answers          []string
}

func (t *typist) Write(text []byte) (int, error) {
	if len(t.answers) > 0 && regexp.MustCompile(`(\?|#\d+:) $`).Match(text) {
		_, _ = io.WriteString(t.keyboard, t.answers[0])
		t.answers = t.answers[1:]
	}
	return t.screen.Write(text)
}

// compare checks that each call has the same result as with the real redis-cli or, where there is none, as in its recording. A call
// must leave the servers fit for its repetition.
func (w *testEnv) compare(calls []cliCall) {
	w.t.Helper()
	rec := recording.Open(w.t)
	if rec.Live() {
		testset.Peer(w.t, "redis-cli")
	}
	for _, c := range calls {
		question := fmt.Sprintf("%s < %q", c.line, c.stdin)
		want := rec.Answer(question, func() string { return w.runReal(c).String() })
		if got := w.run(c).String(); !recording.Equal(want, got) {
			w.t.Errorf("%s\nours: %s\nreal: %s", question, got, want)
		}
	}
}

// callsFromLines returns a call without input for each of the lines, with prefix before it.
func callsFromLines(prefix string, all ...string) (calls []cliCall) {
	for _, line := range all {
		calls = append(calls, cliCall{line: prefix + " " + line})
	}
	return calls
}

// expect checks the result of a call.
func (w *testEnv) expect(c cliCall, want cliResult) {
	w.t.Helper()
	if got := w.run(c); got != want {
		w.t.Errorf("%s < %q\n got %s\nwant %s", c.line, c.stdin, got, want)
	}
}
