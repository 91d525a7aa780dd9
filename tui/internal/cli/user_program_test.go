//go:build unix

package cli

import (
	"bufio"
	"encoding/json"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"redislab/lab/control"
	"redislab/node/testkit/testset"
)

// shellInLab returns the command that runs a script after the given arguments. The script can call redislab.
func shellInLab(t *testing.T, args, script string) *exec.Cmd {
	t.Helper()
	cmd := programCmd(t, append(strings.Fields(args), "--", "sh", "-c", `redislab() { "$SELF" "$@"; }; `+script)...)
	cmd.Env = append(cmd.Env, "SELF="+cmd.Path, "REDIS_SENTINELS=another-deployment", "http_proxy=http://127.0.0.1:1", "no_proxy=", "NO_PROXY=")
	cmd.Dir = t.TempDir()
	return cmd
}

func TestCommandInALab(t *testing.T) {
	testset.All.Only(t)
	for _, c := range []struct {
		args, script string
		code         int
		want         string
	}{
		{"up single", `echo "${REDIS_SENTINELS-unset} $no_proxy ${REDIS_URL%:*}"; exit 7`, 7, "unset 127.0.0.1 redis://127.0.0.1\n"},
		{"up sentinel --speed 50", `redislab ctl kill master && redislab ctl wait-failover >new && redislab ctl @$(cat new) role`, 0, "OK\nmaster\n"},
		{"up single", `redislab ctl @master rpush l 'a b' 12345678 && redislab ctl @master lrange l 0 -1`, 0, "2\na b\n12345678\n"},
		{"up single requirepass=p@ss", `echo "$REDIS_URL"`, 0, "redis://default:p%40ss@"},
		{"up single", `redislab ctl --json @master confg set masterauth sesame`, exitFailed, `'(hidden)' ","code"`},
		{"up single", `redislab collect "$REDIS_URL" -o "my prod"`, 0, "redislab explain 'my prod'"},
		{"up single", `redislab ctl explode`, exitUsage, "unknown lab command"},
		{"up single", `redislab ctl --json kill node-9`, exitFailed, `"code":"failed"`},
		{"up single", `REDISLAB_URL= redislab ctl heal`, exitUsage, "REDISLAB_URL is not set"},
		{"up single", `REDISLAB_URL= redislab ctl help`, 0, "acked KEY [VALUE]"},
		{"up single", `redislab up sentinel sh -c true`, exitUsage, "To run sh in the lab, put -- before it."},
		{"up single", `redislab ctl acked k`, exitFailed, "check failed: lost 1 of 1 acknowledged writes: k"},
		{"up single --lang zh", `redislab ctl acked k`, exitFailed, "检查未通过"},
		{"up single --strict", `redislab ctl acked k; redislab ctl reset`, exitFailed, "check failed: lost 1"},
		{"up single --strict", `redislab ctl acked k; exit 7`, 7, "check failed: lost 1"},
		{"up single --strict", `redislab ctl @master set k v; redislab ctl acked k`, 0, ""},
		{"up single --strict", `redislab ctl resume node-1`, exitFailed, `not judged: "resume node-1" ended no fault`},
		{"up one-to-many:2", `redislab ctl cut node-1 node-2; redislab ctl heal node-1 node-3 2>&1`, 0,
			"OK; still in force: cut node-1 node-2"},
		{"up single", `kill -9 $$`, 128 + 9, ""},
		{"up single --speed 0", "", exitUsage, "give a number from"},
		{"up single --json", "", exitUsage, "--fixture"},
		{"explore single", "echo broken; exit 3", exitFailed, "fails without any fault:\nbroken\nsh exited with status 3"},
		{"explore single", "redislab ctl ran a; redislab ctl ran a; true", exitFailed, "a has run twice"},
		{"explore", "true", exitFailed, "no command of the program has reached a node"},
	} {
		if code, out, errOut := runProgram(t, shellInLab(t, c.args, c.script)); code != c.code || !strings.Contains(out+errOut, c.want) {
			t.Errorf("%s -- %s: got status %d:\n%s%s\nwant %d and %q", c.args, c.script, code, out, errOut, c.code, c.want)
		}
	}
	if code, _, errOut := runProgram(t, programCmd(t, "up", "single", "--", "no-such-program")); code != exitUsage || !strings.Contains(errOut, "can't run no-such-program") {
		t.Errorf("a missing program: got status %d and %q, want %d and its name", code, errOut, exitUsage)
	}
}

// startAndReadLine starts a command, and returns the first line of its output and the rest. The rest ends when no process holds the pipe any more.
func startAndReadLine(t *testing.T, cmd *exec.Cmd) (line string, rest io.Reader) {
	t.Helper()
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // without a terminal, as in CI
	pipe, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) })
	r := bufio.NewReader(pipe)
	if line, err = r.ReadString('\n'); err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(line), r
}

func TestSignalsReachTheCommandWhileTheLabRuns(t *testing.T) {
	testset.All.Only(t)
	for _, signal := range []os.Signal{os.Interrupt, syscall.SIGTERM} {
		cmd := shellInLab(t, "up single", `trap 'redislab ctl @master ping; exit 5' INT TERM; mkfifo never; echo ready; read x <>never`)
		_, rest := startAndReadLine(t, cmd)
		_ = cmd.Process.Signal(signal)
		out, _ := io.ReadAll(rest)
		if _ = cmd.Wait(); cmd.ProcessState.ExitCode() != 5 || string(out) != "PONG\n" {
			t.Errorf("%v: got status %d and %q, want 5 and PONG", signal, cmd.ProcessState.ExitCode(), out)
		}
	}
}

func TestLabEndsWithAKilledRunner(t *testing.T) {
	testset.All.Only(t)
	temp := t.TempDir()
	program := programCmd(t)
	runner := exec.Command("sh", "-c", `"$0" up cluster --fixture & wait`, program.Path)
	runner.Env = append(program.Env, "TMPDIR="+temp)
	line, rest := startAndReadLine(t, runner)
	var info control.Info
	if err := json.Unmarshal([]byte(line), &info); err != nil || len(info.Nodes) != 6 || strings.Contains(line, `"pid"`) {
		t.Fatalf("got %s, %v; want one line with six nodes and no pid", line, err)
	}
	_ = runner.Process.Kill()
	_, _ = io.ReadAll(rest)
	_ = runner.Wait()
	left, _ := filepath.Glob(filepath.Join(temp, "*"))
	if _, err := net.Dial("tcp", info.Nodes[0].Addr); err == nil || len(left) > 0 {
		t.Errorf("dialling node-1: %v; files: %v; want nothing left", err, left)
	}
}

func TestChildrenEndWithTheLab(t *testing.T) {
	if testset.All.Only(t); runtime.GOOS != "linux" {
		t.Skip("only Linux finds the children that leave their process group")
	}
	// One child drops the environment, and one leaves the session and ignores SIGTERM. Both wait for input that never comes.
	const script = `exec 3<&0; mkfifo up; env -i cat <&3 &
		(setsid sh -c 'trap "" TERM; echo >up; exec cat' <&3 &); read x <up; echo ready; `
	for signal, end := range map[syscall.Signal]string{0: "exit", syscall.SIGINT: "wait", syscall.SIGTERM: "wait", syscall.SIGKILL: "wait"} {
		t.Run(signal.String(), func(t *testing.T) {
			t.Parallel()
			cmd := shellInLab(t, "up single", script+end)
			cmd.Env = append(cmd.Env, "TMPDIR="+t.TempDir())
			input, _ := cmd.StdinPipe()
			_, rest := startAndReadLine(t, cmd)
			_ = cmd.Process.Signal(signal)
			giveUp := time.AfterFunc(time.Minute, func() { _ = input.Close() })
			if _, _ = io.ReadAll(rest); !giveUp.Stop() {
				t.Error("a child still held the output open")
			}
			_ = cmd.Wait()
		})
	}
}

// The examples of the manual. Set Release searches as the manual's figures say.
func TestSearchWithPythonServices(t *testing.T) {
	testset.Peer(t, "/usr/bin/python3")
	testset.Uses(t, "python3-redis", exec.Command("/usr/bin/python3", "-c", "import redis").Run())
	services, schedules := map[string]string{"payments": "there were only 30"}, "3"
	flags := "--speed 5 --only lose-reply"
	if testset.Release.Runs() {
		services["orders"], services["invoices"], schedules, flags = "acknowledged writes", "has run twice", "300", "--speed 10"
	}
	for service, want := range services {
		search := func(args string, more ...string) (int, string) {
			script, _ := filepath.Abs("../../../lab/control/examples/search/" + service + ".py")
			words := strings.Fields("explore sentinel down-after-milliseconds=5000 appendonly=yes " + flags + " " + args + " -- /usr/bin/python3 -B")
			cmd := programCmd(t, append(append(words, script), more...)...)
			cmd.Dir = t.TempDir()
			code, out, errOut := runProgram(t, cmd)
			return code, out + errOut
		}
		if code, out := search(""); code != exitFailed || !strings.Contains(out, want) || !strings.Contains(out, "redislab run explore-1.txt --speed ") {
			t.Errorf("%s: got status %d:\n%s\nwant %d, %q and the command that replays it", service, code, out, exitFailed, want)
		}
		code, out := search("--schedules "+schedules, "--fixed")
		if code != exitOK || !strings.Contains(out, "survived "+schedules+" of") {
			t.Errorf("%s --fixed: got status %d:\n%s\nwant it to survive %s schedules", service, code, out, schedules)
		}
	}
}

func TestStrictRunNeedsTheCommandToMeetAFault(t *testing.T) {
	testset.Peer(t, "redis-cli")
	const set, kill = `redis-cli -u "$REDIS_URL" set k v; `, "redislab ctl kill node-1; "
	for script, want := range map[string]string{
		"true":           "sent no Redis command",
		set:              "no fault struck",
		set + kill:       "use Redis after the first fault",
		set + kill + set: "",
		set + kill + "echo the last words are $((6*7)) sesame; exit 1; ": `(?s)<testcase [^>]*time=.*kill node-1.*the last words are 42 \(hidden\)`,
	} {
		cmd := shellInLab(t, "run --strict --junit out.xml s.txt", strings.TrimSuffix(script, "; ")+"; true")
		if err := os.WriteFile(filepath.Join(cmd.Dir, "s.txt"), []byte("topology single requirepass=sesame"), 0o600); err != nil {
			t.Fatal(err)
		}
		code, _, _ := runProgram(t, cmd)
		report, _ := os.ReadFile(filepath.Join(cmd.Dir, "out.xml"))
		if (code == exitOK) != (want == "") || !regexp.MustCompile(want).Match(report) {
			t.Errorf("%s: got status %d and\n%s\nwant %q", script, code, report, want)
		}
	}
}
