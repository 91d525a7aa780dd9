package workspace

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"redislab/exercises/practice"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/files"
)

// Outcome says how an attempt has ended.
type Outcome int

// The outcomes. Only Passed counts.
const (
	Failed Outcome = iota
	DoesNotCompile
	Hangs
	Skipped
	Passed
)

// Text returns the outcome in words.
func (o Outcome) Text() say.Text {
	switch o {
	case DoesNotCompile:
		return say.Textf("doesn't compile", "无法编译")
	case Hangs:
		return say.Textf("failed: the test doesn't end", "未通过：测试没有结束")
	case Skipped:
		return say.Textf("not judged: the test didn't run", "无法判定：测试没有运行")
	case Passed:
		return say.Textf("passed", "通过")
	}
	return say.Textf("failed", "未通过")
}

// Attempt is one run of an exercise's test.
type Attempt struct {
	Outcome Outcome
	Output  []string // what is worth reading
}

// timeout returns the wall time after which an exercise's test counts as hanging.
func timeout(ex practice.Exercise) time.Duration {
	if ex.ID == "search" || os.Getenv("REDISLAB_BACKEND") == "redis" {
		return 5 * time.Minute
	}
	return 30 * time.Second // a test takes a fraction of a second
}

// Run compiles the module, runs an exercise's test, and records whether it has passed.
func (w *Workspace) Run(ctx context.Context, ex practice.Exercise) (Attempt, error) {
	attempts, err := w.RunEach(ctx, []practice.Exercise{ex}, func(practice.Exercise, Attempt) {})
	if err != nil {
		return Attempt{}, err
	}
	return attempts[0], nil
}

// RunEach is like Run for several exercises. It compiles once, and calls report after each test.
func (w *Workspace) RunEach(
	ctx context.Context, exercises []practice.Exercise, report func(practice.Exercise, Attempt),
) (attempts []Attempt, err error) {
	b, err := w.compile(ctx)
	if err != nil {
		return nil, err
	}
	defer b.remove()
	for _, ex := range exercises {
		attempt := b.run(ctx, ex, timeout(ex))
		if ctx.Err() != nil {
			return attempts, ctx.Err()
		}
		attempts = append(attempts, attempt)
		report(ex, attempt)
		if attempt.Outcome == DoesNotCompile || attempt.Outcome == Skipped {
			continue // the mistake may be in another file
		}
		if err := w.setPassed(ex.ID, attempt.Outcome == Passed); err != nil {
			return attempts, say.Errorf("can't save your progress: %w", "无法保存进度：%w", err)
		}
	}
	return attempts, nil
}

// Record runs an exercise's test again, and returns its recording.
func (w *Workspace) Record(ctx context.Context, ex practice.Exercise) (view.Recording, error) {
	var recording view.Recording
	b, err := w.compile(ctx)
	if err != nil {
		return recording, err
	}
	defer b.remove()
	file := filepath.Join(b.tempDir, "recording.json")
	b.run(ctx, ex, timeout(ex), "REDISLAB_RECORD="+file, "REDISLAB_BACKEND=sim")
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &recording)
	}
	if err != nil || len(recording.Frames) == 0 {
		return recording, say.Errorf("there is no run to play: the test didn't reach its end, or the search found nothing",
			"没有可播放的运行：测试没有运行到结束，或者搜索没有发现问题")
	}
	return recording, nil
}

// build is the compiled module.
type build struct {
	moduleDir, tempDir string
	compileErrors      []string
}

func (b build) program() string { return filepath.Join(b.tempDir, "shop.test.exe") } // Windows needs the extension

func (b build) remove() { _ = files.RemoveAll(b.tempDir) } // the system cleans up what is left

func (w *Workspace) compile(ctx context.Context) (build, error) {
	tempDir, err := os.MkdirTemp("", "redislab-practice-")
	if err != nil {
		return build{}, err
	}
	b := build{moduleDir: w.Dir, tempDir: tempDir}
	cmd := goCommand(ctx, w.Dir, "test", "-c", "-vet=off", "-ldflags=-s -w", "-o", b.program())
	cmd.Env = append(cmd.Env, "GOTMPDIR="+tempDir) // a cancelled build leaves nothing behind
	out, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	if ctx.Err() != nil || err != nil && !errors.As(err, &exit) {
		b.remove()
		return b, errors.Join(ctx.Err(), err)
	}
	if err != nil {
		isHeading := func(line string) bool { return strings.HasPrefix(line, "# ") || strings.HasPrefix(line, "FAIL") }
		b.compileErrors = append([]string{}, slices.DeleteFunc(splitLines(string(out)), isHeading)...)
	}
	return b, nil
}

func (b build) run(ctx context.Context, ex practice.Exercise, limit time.Duration, env ...string) Attempt {
	if b.compileErrors != nil {
		return Attempt{DoesNotCompile, b.compileErrors}
	}
	ctx, cancel := context.WithTimeout(ctx, limit+10*time.Second) // the test ends itself first, and says where it is
	defer cancel()
	cmd := exec.CommandContext(ctx, b.program(), "-test.v", "-test.run=^"+ex.Test+"$", "-test.timeout="+limit.String())
	out := new(boundedOutput)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = b.moduleDir, out, out, time.Second
	cmd.Env = append(cmd.Environ(), env...)
	err := cmd.Run()
	text := out.String()
	attempt := Attempt{Output: worthReading(text, b.moduleDir)}
	switch {
	case err == nil && strings.Contains("\n"+text, "\n--- PASS: "+ex.Test+" ("):
		return Attempt{Outcome: Passed}
	case err == nil:
		attempt.Outcome = Skipped
	case ctx.Err() != nil || strings.Contains(text, "panic: test timed out"):
		attempt.Outcome = Hangs
	case len(attempt.Output) == 0:
		attempt.Output = []string{err.Error()}
	}
	return attempt
}
