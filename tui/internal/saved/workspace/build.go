package workspace

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"redislab/exercises/practice"
	"redislab/lab/say"
	"redislab/node/base/files"
)

// build is the compiled module.
type build struct {
	moduleDir, tempDir string
	compileErrors      []string
}

func (b build) program() string { return filepath.Join(b.tempDir, "shop.test.exe") } // Windows needs the extension

func (b build) remove() { _ = files.RemoveAll(b.tempDir) } // the system cleans up what is left

// compile builds the module as it would be after some changes, which may be nil.
func (w *Workspace) compile(ctx context.Context, planned changes) (build, error) {
	tempDir, err := os.MkdirTemp(os.Getenv("GOTMPDIR"), "redislab-practice-")
	if err != nil {
		return build{}, tempDirError(err)
	}
	b := build{moduleDir: w.Dir, tempDir: tempDir}
	overlay, err := b.writeOverlay(planned)
	if err != nil {
		b.remove()
		return b, tempDirError(err)
	}
	cmd := goCommand(ctx, w.Dir, "test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay="+overlay, "-o", b.program())
	cmd.Env = append(cmd.Env, "GOTMPDIR="+tempDir) // a cancelled build leaves nothing behind
	out, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	if ctx.Err() != nil || err != nil && !errors.As(err, &exit) {
		b.remove()
		return b, errors.Join(ctx.Err(), err)
	}
	if err != nil {
		isHeading := func(line string) bool { return strings.HasPrefix(line, "# ") || strings.HasPrefix(line, "FAIL") }
		inTempDir := regexp.MustCompile(`\S*` + filepath.Base(tempDir)) // errors name the overlay's files
		lines := splitLines(inTempDir.ReplaceAllString(string(out), "."))
		b.compileErrors = append([]string{}, slices.DeleteFunc(lines, isHeading)...)
	}
	return b, nil
}

// writeOverlay returns a file for the go command's flag -overlay, or "" without changes.
func (b build) writeOverlay(planned changes) (file string, err error) {
	if planned == nil {
		return "", nil
	}
	replace := map[string]string{}
	for name, text := range planned {
		if text == deleted {
			replace[name] = ""
			continue
		}
		replace[name] = filepath.Join(b.tempDir, name)
		if err := os.WriteFile(replace[name], []byte(text), 0o644); err != nil {
			return "", err
		}
	}
	overlay, _ := json.Marshal(map[string]any{"Replace": replace}) // it has only strings
	file = filepath.Join(b.tempDir, "overlay.json")
	return file, os.WriteFile(file, overlay, 0o644)
}

func tempDirError(err error) error {
	return say.Errorf("can't run the test: %w; set GOTMPDIR to a folder in which you may write and run programs",
		"无法运行测试：%w；请把 GOTMPDIR 设为一个可以写入并运行程序的目录", err)
}

// errStalled says that one case of a test has taken too long.
var errStalled = errors.New("the test has made no progress, and was stopped")

// run runs the part of an exercise's test that a pattern selects. Each case may take as long as limit.
func (b build) run(
	ctx context.Context, ex practice.Exercise, pattern string, limit time.Duration, env ...string,
) (Attempt, error) {
	if b.compileErrors != nil {
		return Attempt{Outcome: DoesNotCompile, Output: b.compileErrors}, nil
	}
	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	cmd := exec.CommandContext(running, b.program(),
		"-test.v=test2json", "-test.failfast", "-test.run="+pattern, "-test.timeout=10m")
	out := &transcript{root: ex.Test, ownFile: ex.File}
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = b.moduleDir, out, out, 2*time.Second
	cmd.Env = append(cmd.Environ(), env...)
	cmd.Cancel = func() error {
		if ctx.Err() == nil && cmd.Process.Signal(syscall.SIGQUIT) == nil {
			return nil // the stalled program says where it is
		}
		return cmd.Process.Kill()
	}
	if err := cmd.Start(); err != nil {
		return Attempt{}, cmp.Or(ctx.Err(), tempDirError(err))
	}
	go func() { stop(waitForStall(running, out, limit)) }()
	err := cmd.Wait()
	if err != nil {
		err = cmp.Or(context.Cause(running), err)
	}
	return judge(out, err, b.moduleDir), ctx.Err()
}

// waitForStall returns errStalled once a program has reported no event for as long as limit, or nil when ctx ends.
// It counts short waits, so that a suspended machine doesn't look like a hang.
func waitForStall(ctx context.Context, t *transcript, limit time.Duration) error {
	const step, startTimeout = 250 * time.Millisecond, time.Minute // a virus scanner may hold up a new program
	began := time.Now()
	for silence := time.Duration(0); silence < limit; {
		before := t.events.Load()
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(step):
			silence += step
		}
		isStarting := before == 0 && time.Since(began) < startTimeout
		if isStarting || t.events.Load() != before {
			silence = 0
		}
	}
	return errStalled
}
