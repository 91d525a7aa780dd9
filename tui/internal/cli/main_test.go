package cli

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9/logging"

	"redislab/exercises/own"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/headless"
)

// TestMain runs the program itself, instead of the tests, when a test starts the test binary as a
// program.
func TestMain(m *testing.M) {
	if os.Getenv("REDISLAB_AS_PROGRAM") != "" {
		Main()
	}
	logging.Disable() // as Main does
	testset.OneThreadIfQuick()
	os.Exit(m.Run())
}

func programCmd(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, args...)
	cmd.Env = append(os.Environ(), "REDISLAB_AS_PROGRAM=1", "LC_ALL=C.UTF-8", "XDG_STATE_HOME="+t.TempDir())
	return cmd
}

func runProgram(t *testing.T, cmd *exec.Cmd) (code int, stdout, stderr string) {
	t.Helper()
	var out, errOut bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errOut
	err := cmd.Run()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), out.String(), errOut.String()
}

func TestCommandLines(t *testing.T) {
	testset.All.Only(t)
	dir := t.TempDir()
	file := filepath.Join(dir, "file")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	scenario, wrong := filepath.Join(dir, "split.txt"), filepath.Join(dir, "wrong.txt")
	for name, text := range map[string]string{scenario: "topology sentinel:3,2\n1s isolate node-1\n40s end\n", wrong: "topology single\n1s explode\n"} {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	single, bad := filepath.Join(dir, "single"), filepath.Join(dir, "bad")
	if err := errors.Join(os.CopyFS(single, own.Examples()), os.CopyFS(bad, own.Examples())); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(bad, "copy.md"), []byte(nothingToSolveLesson), 0o644); err != nil {
		t.Fatal(err)
	}
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = busy.Close() }()
	_, busyPort, _ := net.SplitHostPort(busy.Addr().String())

	for _, c := range []struct {
		args     string
		code     int
		out, err string // expected parts of the output
	}{
		{"list", 0, "single/first-node", ""},
		{"list --lang zh", 0, "一个节点", ""},
		{"version", 0, "redislab", ""},
		{"--version", 0, "redislab", ""},
		{"--help", 0, "redislab [command]", ""},
		{"run --help", 0, "--timeout", ""},
		{"demo --help", 0, "two minutes", ""},
		{"demo now", 2, "", "demo takes no arguments"},
		{"", 1, "", "this is not a terminal"},
		{"--state-dir " + file, 1, "", "name another with --state-dir"},
		{"lst", 2, "", `unknown command "lst"; did you mean list or lint?`},
		{"list extra", 2, "", `list takes no arguments, not "extra"`},
		{"list --nope", 2, "", "unknown flag: --nope"},
		{"list --lang fr", 2, "", `unknown language "fr": use en or zh`},
		{"run", 2, "", "no lesson named"},
		{"run replication/read-onyl", 2, "", "did you mean replication/read-only"},
		{"run xyzzyplugh", 2, "", "redislab list shows them all"},
		{"run --mode sleep all", 2, "", `unknown mode "sleep"`},
		{"run --backend moon all", 2, "", `unknown backend "moon": use inproc, sim, proc, redis`},
		{"run --ports 99999 all", 2, "", `ports "99999"`},
		{"run --timeout soon all", 2, "", "invalid argument"},
		{"run --backend proc --node " + file + " single/first-node", 1, "", "backend proc-node"},
		{"grade", 2, "", "no lesson named"},
		{"grade --out " + file + "/x single/first-node", 1, "", "score file"},
		{"up", 2, "", "up takes a topology"},
		{"serve", 2, "", "who may come in?"},
		{"serve --password-file " + file, 1, "", "the first line of " + file + " is empty"},
		{"serve --students 0 --password-file " + file, 2, "", "one at least"},
		{"play", 1, "", "this is not a terminal"},
		{"play circle", 2, "", `unknown topology "circle"`},
		{"play " + wrong, 2, "", `line 2: unknown lab command "explode"`},
		{"run --backend sim " + scenario, 0, "Acknowledged, now missing", ""},
		{"lint", 2, "", "lint takes a folder with lessons"},
		{"lint " + single, 2, "", "there is another chapter single"},
		{"lint nowhere", 2, "", "there is no folder nowhere"},
		{"lint --help", 0, "check get NODE KEY VALUE", ""},
		{"lint " + dir, 1, "there is no lesson in this folder", ""},
		{"lint --lang zh " + bad, 1, "copy.zh.md: 它的步骤是 write, replica; 原文是 open", ""},
		{"list --lessons " + bad, 2, "", "redislab lint " + bad + " shows all that is wrong"},
		{"list --lessons " + single, 2, "", "there is another chapter single"},
		{"report --format pdf", 2, "", `unknown format "pdf": use one of text, csv, html`},
		{"report", 1, "", "nobody has taken a lesson in"},
		{"report " + file, 0, "The class", ""},
		{"up circle", 2, "", `unknown topology "circle"`},
		{"up tree:0", 2, "", "at least 1"},
		{"up one-to-many:1000", 2, "", "more than 250 nodes"},
		{"up --backend sim single", 2, "", "use it with run or grade"},
		{"up --ports " + busyPort + " single", 1, "", "address already in use: another program has that port; stop it, or use --ports free"},
		{"run --ports " + busyPort + " single/first-node", 1, "use --ports free", ""},
		{"up --ports 65535 one-to-one", 2, "", "2 nodes have no room there"},
		{"up sentinel:0", 2, "", "at least 1"},
		{"up --ports free --dir " + file + " single", 1, "", "not a directory"},
	} {
		code, out, errOut := runProgram(t, programCmd(t, strings.Fields(c.args)...))
		if code != c.code || !strings.Contains(out, c.out) || !strings.Contains(errOut, c.err) {
			t.Errorf("redislab %s: exit code %d, want %d; wanted %q and %q in\n%s\n%s", c.args, code, c.code, c.out, c.err, out, errOut)
		}
	}
}

// nothingToSolveLesson is a lesson whose step has nothing to solve: its check holds from the start.
const nothingToSolveLesson = "# T\n\nAbout.\n\n## open: Open\n\nText.\n\n```lab\nnode-1> SET k v\ncheck up node-1\n```\n"

// A teacher's own lessons can be linted, listed, run and graded like the built-in ones.
func TestCustomLessons(t *testing.T) {
	testset.All.Only(t)
	dir := filepath.Join(t.TempDir(), "My course")
	if err := os.CopyFS(dir, own.Examples()); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{"lint", dir}, 0, "Lessons checked: 2, all good"},
		{[]string{"list", "--lessons", dir}, 0, "my-course/copy"},
		{[]string{"run", "--lessons", dir, "--backend", "sim", "--mode", "do", "my-course/copy"}, 0, "1 lesson passed"},
		{[]string{"grade", "--lessons", dir, "--backend", "sim", "copy"}, 0, `"id": "my-course/copy"`},
	} {
		if code, out, errOut := runProgram(t, programCmd(t, c.args...)); code != c.code || !strings.Contains(out, c.says) {
			t.Errorf("%q: exit code %d, want %d and %q in\n%s\n%s", c.args, code, c.code, c.says, out, errOut)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, "open.md"), []byte(nothingToSolveLesson), 0o644); err != nil {
		t.Fatal(err)
	}
	want := "open.md:5: step open: the checks hold before the step is solved"
	if code, out, errOut := runProgram(t, programCmd(t, "lint", dir)); code != 1 || !strings.Contains(out, want) {
		t.Errorf("exit code %d, want %q in\n%s\n%s", code, want, out, errOut)
	}
}

func TestListJSON(t *testing.T) {
	_, out, _ := runProgram(t, programCmd(t, "list", "--json"))
	var lessons []headless.ListedLesson
	if err := json.Unmarshal([]byte(out), &lessons); err != nil {
		t.Fatal(err)
	}
	if len(lessons) < 2 || lessons[0].ID == "" || lessons[0].Title == "" || len(lessons[0].Steps) == 0 || len(lessons[0].Steps[0].Checks) == 0 {
		t.Errorf("%d lessons, the first is %+v; want at least 2, with IDs, titles, steps and checks", len(lessons), lessons)
	}
}

// A lesson can be run and graded without a terminal, on every backend that this machine has.
func TestRunAndGrade(t *testing.T) {
	testset.All.Only(t)
	for _, args := range []string{
		"run --json --mode do single/first-node", "run --json --mode do --backend sim single/first-node", "grade single/first-node",
	} {
		code, out, errOut := runProgram(t, programCmd(t, strings.Fields(args)...))
		var sum headless.Summary
		if err := json.Unmarshal([]byte(out), &sum); err != nil {
			t.Fatalf("%s: %v in\n%s\n%s", args, err, out, errOut)
		}
		if code != 0 || !sum.OK || sum.Passed != 1 || sum.Score.Percent != 100 || sum.Lessons[0].Steps[0].Unsolved == "" {
			t.Errorf("%s: exit code %d, %+v\n%s\nwant code = 0, sum.OK = true, sum.Passed = 1, sum.Score.Percent = 100, sum.Lessons[0].Steps[0].Unsolved other than %q",
				args, code, sum, errOut, "")
		}
	}
}

func TestRunSaysWhatIsMissing(t *testing.T) {
	cmd := programCmd(t, "run", "--backend", "redis", "single/first-node")
	cmd.Env = append(cmd.Env, "PATH="+t.TempDir())
	code, out, errOut := runProgram(t, cmd)
	if code != 1 || out != "" || !strings.Contains(errOut, "real Redis nodes need redis-server on PATH") {
		t.Errorf("exit code %d: %s%s; want code = 1, out = %q, errOut to contain %q", code, out, errOut, "", "real Redis nodes need redis-server on PATH")
	}
}

// up starts nodes, prints their addresses, and leaves nothing behind when it is interrupted.
func TestUpCommand(t *testing.T) {
	testset.All.Only(t)
	for _, sig := range []os.Signal{os.Interrupt, syscall.SIGTERM} {
		cmd := programCmd(t, "up", "--json", "--ports", "free", "one-to-many:2")
		out, err := cmd.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		stuck := time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() })
		var up struct{ Nodes []headless.UpNode }
		if err := json.NewDecoder(out).Decode(&up); err != nil {
			t.Fatal(err)
		}
		if len(up.Nodes) != 3 || up.Nodes[1].Follows != "node-1" {
			t.Fatalf("up says %+v; want len(up.Nodes) = 3, up.Nodes[1].Follows = %q", up, "node-1")
		}
		for _, n := range up.Nodes {
			if got := ping(t, n.Addr); got != "+PONG" {
				t.Errorf("%s answers %q, want %q", n.ID, got, "+PONG")
			}
		}
		if err := cmd.Process.Signal(sig); err != nil {
			t.Fatal(err)
		}
		if err := cmd.Wait(); err != nil {
			t.Errorf("after %v: %v", sig, err)
		}
		stuck.Stop()
		for _, n := range up.Nodes {
			if c, err := net.Dial("tcp", n.Addr); err == nil {
				_ = c.Close()
				t.Errorf("after %v: %s still listens on %s", sig, n.ID, n.Addr)
			}
		}
	}
}

func ping(t *testing.T, addr string) string {
	t.Helper()
	c, err := net.Dial("tcp", addr)
	if err != nil {
		t.Error(err)
		return ""
	}
	defer func() { _ = c.Close() }()
	if _, err := fmt.Fprint(c, "PING\r\n"); err != nil {
		t.Error(err)
	}
	line, err := bufio.NewReader(c).ReadString('\n')
	if err != nil {
		t.Error(err)
	}
	return strings.TrimSpace(line)
}
