package main

import (
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"sync/atomic"
	"syscall"

	"redislab/node"
)

// A crash ends the process as it ends redis-server: with a report in the log, by SIGSEGV or SIGABRT. For what Go's runtime calls a fatal
// error, such as a stack overflow, only the runtime itself can report something. Its message goes to the log too.

// catchFaultSignals makes the node write a report for the signals that Redis treats as a crash. The node is nil until it has started.
func catchFaultSignals(running *atomic.Pointer[node.Node]) {
	faults := make(chan os.Signal, 1)
	signal.Notify(faults, syscall.SIGSEGV, syscall.SIGBUS, syscall.SIGFPE, syscall.SIGILL, syscall.SIGABRT)
	go func() {
		fault := (<-faults).(syscall.Signal)
		if n := running.Load(); n != nil {
			n.Abort(fault)
		}
		exitBySignal(fault)
	}()
}

// exitAfterPanic ends the process after a panic. It is called by the goroutine that has panicked.
func exitAfterPanic(c *node.Crash) {
	if c.Signal == 0 {
		os.Exit(1)
	}
	exitBySignal(c.Signal)
}

// redirectFatalErrorsToLog makes Go's runtime also write to the log file why it ends the process.
func redirectFatalErrorsToLog(logFile string) {
	debug.SetTraceback("crash") // which ends it by SIGABRT
	if logFile == "" {
		return
	}
	if f, err := os.OpenFile(filepath.Clean(logFile), os.O_APPEND|os.O_WRONLY, 0); err == nil {
		_ = debug.SetCrashOutput(f, debug.CrashOptions{}) // it has the standard error anyway
		f.Close()
	}
}
