//go:build unix

package cli

import (
	"bufio"
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"redislab/node/testkit/testset"
)

// endlessLessonsDir returns a folder with scenarios and a lesson that don't end by themselves, and a temporary folder for the program.
func endlessLessonsDir(t *testing.T) (dir, temp string) {
	dir, temp = t.TempDir(), t.TempDir()
	for name, text := range map[string]string{
		"long.txt": "topology sentinel\n1000h end\n",
		"busy.txt": "topology single\n1s @node-1 EVAL \"while true do end\" 0\n1000h end\n",
		"wait.md":  "# T\n\nAbout.\n\n## a: A\n\nText.\n\n```lab\nlab> wait 1000h\nnode-1> SET k v\ncheck get node-1 k v\n```\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := syscall.Mkfifo(filepath.Join(dir, "pipe"), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir, temp
}

// Each command gets its signal when it has shown progress. The test leaves the time to the program's own limits, and only kills one that hangs.
func TestLongWorkShowsProgressAndStops(t *testing.T) {
	testset.All.Only(t)
	for _, c := range []struct {
		args, progress, out string
		signal              os.Signal // nil: it ends by itself
	}{
		{"run --backend sim long.txt", "long.txt (1 of 1)", "", os.Interrupt},
		{"run --backend sim --json --timeout 3s long.txt", "long.txt (1 of 1)", "(--timeout)", nil},
		{"run --backend sim --timeout 3s busy.txt", "busy.txt (1 of 1)", "(--timeout)", nil},
		{"grade long.txt", "long.txt (1 of 1)", "", syscall.SIGTERM},
		{"lint wait.md", "own/wait (1 of 1)", "", syscall.SIGTERM},
		{"report pipe", "reading the records", "", os.Interrupt},
	} {
		t.Run(c.args, func(t *testing.T) {
			dir, temp := endlessLessonsDir(t)
			var out bytes.Buffer
			cmd := programCmd(t, strings.Fields(c.args)...)
			cmd.Dir, cmd.Env, cmd.Stdout = dir, append(cmd.Env, "TMPDIR="+temp), &out
			stderr, _ := cmd.StderrPipe()
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			defer time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() }).Stop()
			if line, _ := bufio.NewReader(stderr).ReadString('\n'); !strings.Contains(line, c.progress) {
				t.Errorf("progress = %q, want %q", line, c.progress)
			}
			if c.signal != nil {
				_ = cmd.Process.Signal(c.signal)
			}
			rest, _ := io.ReadAll(stderr)
			_ = cmd.Wait()
			left, _ := os.ReadDir(temp)
			if code := cmd.ProcessState.ExitCode(); code != exitFailed || len(left) > 0 || c.signal == nil && !strings.Contains(out.String(), c.out) {
				t.Errorf("exit code %d, left behind: %v\n%s%s\nwant exit code %d, no files and, without a signal, %q", code, left, &out, rest, exitFailed, c.out)
			}
		})
	}
}
