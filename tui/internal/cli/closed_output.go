package cli

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"slices"
	"syscall"
)

// standardStreams returns standard output and standard error for commands. From now on, a closed pipe no longer kills
// the program. A write to it has the effect of SIGTERM instead, so that the command ends after its clean-up.
func standardStreams(ctx context.Context) (out, errOut io.Writer) {
	surviveClosedPipes()
	return watchForClose(ctx, os.Stdout), watchForClose(ctx, os.Stderr)
}

// watchForClose returns anything but a pipe or a socket as it is, so that commands still recognize a terminal.
func watchForClose(ctx context.Context, file *os.File) io.Writer {
	info, err := file.Stat()
	if err != nil || info.Mode()&(fs.ModeNamedPipe|fs.ModeSocket) == 0 {
		return file
	}
	return &outputPipe{ctx: ctx, file: file}
}

// outputPipe is a standard stream whose reader may go away. SIGPIPE can't tell when that has happened, because the
// nodes' sockets raise it too.
type outputPipe struct {
	ctx  context.Context
	file *os.File
}

// closedOutputError is the error of a write that nobody reads.
type closedOutputError struct{ error }

func (p *outputPipe) Write(b []byte) (int, error) {
	n, err := p.file.Write(b)
	if !errors.Is(err, syscall.EPIPE) {
		return n, err
	}
	isFirst := !forcedExiterFromContext(p.ctx).hasClosedOutput.Swap(true)
	if isFirst && p.ctx.Err() == nil { // after a signal, another one could cut the user's program's clean-up short
		terminateSelf()
	}
	return n, closedOutputError{err}
}

// inheritable returns the file behind a standard stream, so that a child gets the pipe itself, and its own SIGPIPE.
func inheritable(w io.Writer) io.Writer {
	if p, ok := w.(*outputPipe); ok {
		return p.file
	}
	return w
}

// isOnlyClosedOutput reports whether all that has gone wrong is a closed output. After `| head`, that needs no message.
func isOnlyClosedOutput(err error) bool {
	switch e := err.(type) {
	case closedOutputError:
		return true
	case interface{ Unwrap() []error }:
		return !slices.ContainsFunc(e.Unwrap(), func(part error) bool { return !isOnlyClosedOutput(part) })
	case interface{ Unwrap() error }:
		return isOnlyClosedOutput(e.Unwrap())
	}
	return false
}
