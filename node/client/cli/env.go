package cli

import (
	"cmp"
	"context"
	"io"
	"net"
	"strings"
	"syscall"
	"time"
)

// Env is all that Run can reach. A nil field gives no access: input is empty, output is dropped, and connections and files are refused.
type Env struct {
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Getenv         func(string) string
	Terminal       bool // format replies as on a terminal

	// Dial opens every connection, also after a redirection and to the members of a cluster. It gets host names unresolved.
	// network is "tcp", "tcp4", "tcp6" or "unix".
	Dial func(ctx context.Context, network, addr string) (net.Conn, error)

	ReadFile    func(name string) ([]byte, error) // for --eval and TLS
	DefaultAddr string                            // HOST:PORT, instead of 127.0.0.1:6379

	// OnFailure gets each error reply to the user's commands, and each reason why one wasn't sent or answered. The exit status hides
	// most of these.
	OnFailure func(reason string)
}

func (e Env) withDefaults() Env {
	e.Stdin = cmp.Or[io.Reader](e.Stdin, strings.NewReader(""))
	e.Stdout, e.Stderr = cmp.Or(e.Stdout, io.Discard), cmp.Or(e.Stderr, io.Discard)
	e.DefaultAddr = cmp.Or(e.DefaultAddr, "127.0.0.1:6379")
	if e.Getenv == nil {
		e.Getenv = func(string) string { return "" }
	}
	if e.OnFailure == nil {
		e.OnFailure = func(string) {}
	}
	if e.Dial == nil {
		e.Dial = func(context.Context, string, string) (net.Conn, error) { return nil, syscall.EACCES }
	}
	if e.ReadFile == nil {
		e.ReadFile = func(string) ([]byte, error) { return nil, syscall.EACCES }
	}
	return e
}

// cancellableReader stops waiting for its reader when the context ends.
type cancellableReader struct {
	ctx context.Context
	r   io.Reader
}

func (c cancellableReader) Read(dst []byte) (int, error) {
	if err := c.ctx.Err(); err != nil {
		return 0, err
	}
	var n int
	buf, done := make([]byte, len(dst)), make(chan error, 1) // an abandoned read must not write to dst
	go func() {
		var err error
		n, err = c.r.Read(buf)
		done <- err
	}()
	select {
	case err := <-done:
		return copy(dst, buf[:n]), err
	case <-c.ctx.Done():
		return 0, c.ctx.Err()
	}
}

// sleep waits for d, unless the run is cancelled.
func (p *cliSession) sleep(d time.Duration) error {
	if d > 0 {
		select {
		case <-time.After(d):
		case <-p.ctx.Done():
		}
	}
	return p.ctx.Err()
}
