//go:build unix

package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"redislab/node/testkit/testset"
)

// closedPipe returns the end of a pipe that nobody reads.
func closedPipe(t *testing.T) *os.File {
	t.Helper()
	r, w, err := os.Pipe()
	if err == nil {
		err = r.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = w.Close() })
	return w
}

func TestClosedOutputEndsACommandAfterItsCleanUp(t *testing.T) {
	testset.All.Only(t)
	dir, _ := endlessLessonsDir(t)
	if err := os.WriteFile(dir+"/short.txt", []byte("topology single\n1ms end\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{
		{"list"}, {"up", "single", "--ports", "free"}, {"up", "single", "--fixture"}, {"run", "short.txt", "long.txt"},
		{"run", "--backend", "sim", "short.txt"},
	} {
		var errOut bytes.Buffer
		temp, cmd := t.TempDir(), programCmd(t, args...)
		cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = dir, append(cmd.Env, "TMPDIR="+temp), closedPipe(t), &errOut
		err := cmd.Run()
		left, _ := os.ReadDir(temp)
		if cmd.ProcessState.ExitCode() != exitClosedOutput || len(left) > 0 {
			t.Errorf("%v: %v, left behind: %v; want status %d and no files", args, err, left, exitClosedOutput)
		}
		if bytes.Contains(errOut.Bytes(), []byte("broken pipe")) {
			t.Errorf("%v: standard error = %q, want no message about the pipe", args, &errOut)
		}
	}
}

func TestClosedOutputDoesNotStopTheLastSave(t *testing.T) {
	testset.All.Only(t)
	up := "up single --dir " + t.TempDir()
	const causeWarning = "redislab ctl lose-reply master LPUSH"
	cmd := shellInLab(t, up, "redislab ctl @master SET order paid; "+causeWarning)
	cmd.Stderr = closedPipe(t)
	if err := cmd.Run(); cmd.ProcessState.ExitCode() != exitClosedOutput {
		t.Errorf("the first run: %v, want status %d", err, exitClosedOutput)
	}
	if _, out, errOut := runProgram(t, shellInLab(t, up, "redislab ctl @master GET order")); out != "paid\n" {
		t.Errorf("order = %q, want paid\n%s", out, errOut)
	}
}

func TestCommandGetsItsOwnSIGPIPE(t *testing.T) {
	testset.All.Only(t)
	var errOut bytes.Buffer
	cmd := shellInLab(t, "up single", `sh -c 'echo lost'; echo $? >&2`)
	cmd.Stdout, cmd.Stderr = closedPipe(t), &errOut
	if err := cmd.Run(); err != nil || errOut.String() != "141\n" {
		t.Errorf("up: %v, with %q; want success, and 141 for the child", err, &errOut)
	}
}

func TestOnlyAClosedOutputNeedsNoMessage(t *testing.T) {
	closed := fmt.Errorf("printing: %w", closedOutputError{io.ErrClosedPipe})
	for _, c := range []struct {
		err  error
		want bool
	}{
		{closed, true}, {errors.Join(closed, closed), true},
		{errors.Join(closed, exec.ErrNotFound), false}, {syscall.EPIPE, false},
	} {
		if got := isOnlyClosedOutput(c.err); got != c.want {
			t.Errorf("isOnlyClosedOutput(%v) = %v, want %v", c.err, got, c.want)
		}
	}
}
