//go:build unix

package cli

import (
	"os"
	"os/signal"
	"syscall"
)

// surviveClosedPipes handles SIGPIPE instead of ignoring it, since children would inherit an ignored signal.
func surviveClosedPipes() { signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) }

// terminateSelf sends a real signal, so that it also reaches the user's program, and leaves simulated time.
func terminateSelf() {
	_ = syscall.Kill(os.Getpid(), syscall.SIGTERM) // a process may always signal itself
}
