package workspace

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"redislab/exercises/practice"
	"redislab/lab/say"
	"redislab/lab/view"
)

func usesRealRedis() bool { return os.Getenv("REDISLAB_BACKEND") == "redis" }

// timeout returns the wall time after which one case of an exercise's test counts as hanging.
func timeout(ex practice.Exercise) time.Duration {
	if ex.ID == "search" || usesRealRedis() {
		return 5 * time.Minute
	}
	return 30 * time.Second // a case takes a fraction of a second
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
	b, err := w.compile(ctx, nil)
	if err != nil {
		return nil, err
	}
	defer b.remove()
	for _, ex := range exercises {
		attempt, err := b.run(ctx, ex, only(ex.Test), timeout(ex))
		if err != nil {
			return attempts, err
		}
		attempts = append(attempts, attempt)
		report(ex, attempt)
		if attempt.Outcome != Passed && !attempt.erasesPass() {
			continue
		}
		if err := w.setPassed(ex.ID, attempt.Outcome == Passed); err != nil {
			return attempts, say.Errorf("can't save your progress: %w", "无法保存进度：%w", err)
		}
	}
	return attempts, nil
}

// Record repeats the case in which an attempt has failed, or else the test's first run, and returns its recording.
func (w *Workspace) Record(ctx context.Context, ex practice.Exercise, attempt Attempt) (view.Recording, error) {
	b, err := w.compile(ctx, nil)
	if err != nil {
		return view.Recording{}, err
	}
	defer b.remove()
	return b.record(ctx, ex, attempt)
}

func (b build) record(ctx context.Context, ex practice.Exercise, attempt Attempt) (view.Recording, error) {
	var recording view.Recording
	file := filepath.Join(b.tempDir, "recording.json")
	defer func() { _ = os.Remove(file) }() // it may not exist
	for _, pattern := range attempt.replays {
		if _, err := b.run(ctx, ex, pattern, timeout(ex), "REDISLAB_RECORD="+file, "REDISLAB_BACKEND=sim"); err != nil {
			return recording, err
		}
		if isInFolder(b.tempDir, filepath.Base(file)) {
			break
		}
	}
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
