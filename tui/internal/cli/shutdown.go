package cli

import (
	"context"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/backend/owner"
	"redislab/lab/say"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/ui/i18n"
)

// After a signal or a timeout, a lesson has lessonGrace to end, and then its results are printed anyway. The whole program has exitGrace.
// After a key that quits, the screen waits screenGrace for its lab to close, and then exitGrace begins.
const (
	screenGrace = 300 * time.Millisecond
	lessonGrace = 700 * time.Millisecond
	exitGrace   = time.Second
)

// forcedExiter ends the program if a command doesn't return soon after a signal: it may wait for a pipe, or for a script that never ends.
// A command's context leads to it.
type forcedExiter struct {
	triggerShutdown func()       // has the effect of a signal
	exitDelayCount  atomic.Int32 // see delayExit
	exitCode        atomic.Int32 // to exit with
	isQuiet         atomic.Bool  // the user's program has the terminal, and handles the signal
	hasClosedOutput atomic.Bool  // a write has found that nobody reads any more

	exitMu sync.Mutex
}

type forcedExiterKey struct{}

// withForcedExit returns a context for commands. The program ends soon after ctx does.
func withForcedExit(ctx context.Context) context.Context {
	ctx, cancel := context.WithCancel(ctx)
	s := &forcedExiter{triggerShutdown: cancel}
	s.exitCode.Store(exitFailed)
	context.AfterFunc(ctx, s.exitSoon)
	return context.WithValue(ctx, forcedExiterKey{}, s)
}

func (s *forcedExiter) exitSoon() {
	time.Sleep(exitGrace)
	lang := say.Lang(i18n.FromEnv(os.Getenv))
	if !s.isQuiet.Load() {
		headless.StartProgress(os.Stderr, func() string { return say.Sprintf(lang, "still saving and cleaning up", "仍在保存和清理") }) // until the exit
	}
	for s.exitDelayCount.Load() > 0 {
		time.Sleep(exitGrace)
		if s.exitDelayCount.Load() == 0 {
			time.Sleep(exitGrace) // the command is about to return, with an exit code of its own
		}
	}
	if s.exitCode.Load() != exitOK && !s.isQuiet.Load() && !s.hasClosedOutput.Load() {
		fmt.Fprintln(os.Stderr, say.Sprintf(lang, "redislab: interrupted", "redislab: 已中断"))
	}
	s.exit(int(s.exitCode.Load()))
}

// forcedExiterFromContext returns the forcedExiter of a context, or one without effect.
func forcedExiterFromContext(ctx context.Context) *forcedExiter {
	if s, ok := ctx.Value(forcedExiterKey{}).(*forcedExiter); ok {
		return s
	}
	return &forcedExiter{triggerShutdown: func() {}}
}

// delayExit keeps the program from ending until release is called. It is for work that an exit would leave undone: saving data, removing
// containers, restoring the terminal.
func delayExit(ctx context.Context) (release func()) {
	s := forcedExiterFromContext(ctx)
	s.exitDelayCount.Add(1)
	return func() { s.exitDelayCount.Add(-1) }
}

// exit ends the program, and removes what labs that are still open would leave behind.
func (s *forcedExiter) exit(code int) {
	s.exitMu.Lock() // never unlocked: a second caller must not cut the removal short
	owner.RemoveLeftovers(os.TempDir(), owner.ProcessTag())
	if s.hasClosedOutput.Load() {
		code = exitClosedOutput
	}
	os.Exit(code)
}
