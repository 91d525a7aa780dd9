package wire

import (
	"context"
	"io"
	"net"
	"syscall"
	"testing"
)

// brokenPipeConn is a connection whose other end no longer reads.
type brokenPipeConn struct{ net.Conn }

func (brokenPipeConn) Write([]byte) (int, error) {
	return 0, &net.OpError{Op: "write", Err: syscall.EPIPE}
}

func TestRefusalBeforeTheCommand(t *testing.T) {
	client, server := net.Pipe()
	go func() {
		_, _ = io.WriteString(server, "-DENIED\r\n")
		_ = server.Close()
	}()
	c, err := Dial(t.Context(), func(context.Context, string, string) (net.Conn, error) { return brokenPipeConn{client}, nil }, "")
	if err != nil {
		t.Fatal(err)
	}
	if v, err := c.Do("PING"); v.Text != "DENIED" {
		t.Errorf("got %+v, %v, want v.Text = %q", v, err, "DENIED")
	}
	if _, err := c.Do("PING"); err == nil {
		t.Error("no error without a reply")
	}
}
