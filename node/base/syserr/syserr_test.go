package syserr_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"redislab/node/base/syserr"
)

func TestText(t *testing.T) {
	_, missing := os.Open(filepath.Join(t.TempDir(), "nofile"))
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	_, busy := net.Listen("tcp", ln.Addr().String())
	for _, c := range []struct {
		err        error
		text, call string
	}{
		{missing, "No such file or directory", ""},
		{fmt.Errorf("opening: %w", missing), "No such file or directory", ""},
		{busy, "Address already in use", "bind: Address already in use"},
		{syscall.EACCES, "Permission denied", ""},
		{&net.DNSError{Err: "no such host", Name: "x", IsNotFound: true}, "Name or service not known", ""},
		{&net.DNSError{Err: "server misbehaving", Name: "x"}, "Temporary failure in name resolution", ""},
		{&net.OpError{Op: "read", Err: os.ErrDeadlineExceeded}, "Connection timed out", ""},
		{context.DeadlineExceeded, "Connection timed out", ""},
		{fmt.Errorf("reading: %w", io.ErrUnexpectedEOF), "Unexpected EOF", ""},
		{errors.New(""), "", ""},
		{nil, "Success", ""},
	} {
		if c.call == "" {
			c.call = c.text
		}
		if text, call := syserr.Text(c.err), syserr.Call(c.err); text != c.text || call != c.call {
			t.Errorf("%v: %q and %q, want %q and %q", c.err, text, call, c.text, c.call)
		}
	}
}

func TestReword(t *testing.T) {
	_, missing := os.Open(filepath.Join(t.TempDir(), "temp-123.rdb"))
	for want, err := range map[string]error{
		"saving: No such file or directory (twice)": fmt.Errorf("saving: %w (twice)", missing),
		"a\nNo such file or directory":              errors.Join(errors.New("a"), missing),
		"Can't rename it: Permission denied":        fmt.Errorf("Can't rename it: %w", &os.LinkError{Op: "rename", Old: "a", New: "b", Err: syscall.EACCES}),
		"no space for x: No space left on device":   fmt.Errorf("no space for x: %w", syserr.Plain(syscall.ENOSPC)),
		"nothing of the system: unexpected EOF":     fmt.Errorf("nothing of the system: %w", io.ErrUnexpectedEOF),
		"the master: Connection refused":            fmt.Errorf("the master: %w", &net.OpError{Op: "dial", Net: "tcp", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}),
	} {
		if got := syserr.Reword(err); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestPlain(t *testing.T) {
	_, err := os.Open(filepath.Join(t.TempDir(), "nofile"))
	plain := fmt.Errorf("Can't open it: %w", syserr.Plain(err))
	var path *os.PathError
	if plain.Error() != "Can't open it: No such file or directory" || !errors.Is(plain, syscall.ENOENT) || !errors.As(plain, &path) {
		t.Errorf("got %v, want the system's wording, still wrapping ENOENT and a PathError", plain)
	}
	if syserr.Plain(nil) != nil {
		t.Error("no error became one")
	}
}

func TestReworded(t *testing.T) {
	_, err := os.Open(filepath.Join(t.TempDir(), "nofile"))
	if got := syserr.Reworded(fmt.Errorf("start: %w", err)); got.Error() != "start: No such file or directory" || !errors.Is(got, syscall.ENOENT) {
		t.Errorf("got %v, want the system's wording, still wrapping ENOENT", got)
	}
	if other := errors.New("other"); syserr.Reworded(other) != other || syserr.Reworded(nil) != nil {
		t.Error("an error without words of the system was changed")
	}
}
