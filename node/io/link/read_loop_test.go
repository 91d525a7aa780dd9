package link_test

import (
	"context"
	"io"
	"log/slog"
	"net"
	"slices"
	"testing"
	"testing/synctest"

	"redislab/node/io/host"
	"redislab/node/io/link"
)

// notifyingConn is a connection for the shared reader. Use its fields only while all other goroutines are blocked.
type notifyingConn struct {
	net.Conn
	ready   func()
	in, out string
	end     error
}

func (c *notifyingConn) NotifyReadable(ready func()) bool {
	c.ready = ready
	return true
}

func (c *notifyingConn) AppendArrived(p []byte) ([]byte, error) {
	p = append(p, c.in...)
	c.in = ""
	return p, c.end
}

func (c *notifyingConn) TryWrite(p []byte) bool {
	c.out += string(p)
	return true
}

func TestSharedReaderJoinsPieces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, err := host.New(host.Config{Log: host.LogConfig{Logger: slog.New(slog.DiscardHandler)}})
		if err != nil {
			t.Fatal(err)
		}
		defer h.Kill()
		near, far := net.Pipe()
		conn, told := &notifyingConn{Conn: near}, &recordingMachine{}
		links := link.New(h, told, lineParser)
		links.ShareReader = true
		links.Connect = func(context.Context, string) (net.Conn, error) { return conn, nil }
		h.Enter()
		links.Dial(1, "there")
		links.Send(1, []byte("before "))
		links.Send(1, []byte("the dial"))
		h.Leave()
		for _, piece := range []string{"one\nt", "w", "o\nthr", "ee\n", "four\n"} {
			synctest.Wait()
			conn.in = piece
			if piece == "four\n" {
				conn.end = io.EOF
			}
			conn.ready()
		}
		_, _ = io.ReadAll(far) // until the link closes its end
		synctest.Wait()
		want := []string{"1 up", "1 one", "1 two", "1 three", "1 four", "1 down: EOF"}
		if !slices.Equal(*told, want) || conn.out != "before the dial" {
			t.Errorf("inputs, output = %q, %q; want %q, %q", *told, conn.out, want, "before the dial")
		}
	})
}
