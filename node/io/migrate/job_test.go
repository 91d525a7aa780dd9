package migrate_test

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	"redislab/node/io/migrate"
	"redislab/node/resp"
)

// target answers a command with OK, unless the command contains "bad" or "hangup".
type target struct {
	net.Listener
	seen chan string
}

func (s target) serve() {
	for conn, err := s.Accept(); err == nil; conn, err = s.Accept() {
		s.seen <- "connect"
		s.answer(conn)
		_ = conn.Close()
	}
}

func (s target) answer(conn net.Conn) {
	in := bufio.NewReader(conn)
	for v, err := resp.ReadValue(in); err == nil; v, err = resp.ReadValue(in) {
		command := strings.Join(v.Strings(), " ")
		s.seen <- command
		reply := "+OK\r\n"
		switch {
		case strings.Contains(command, "hangup"):
			return
		case strings.Contains(command, "bad"):
			reply = "-NO\r\n" // as long as OK
		}
		_, _ = io.WriteString(conn, reply)
	}
}

func TestJobsShareAConnection(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	s := target{listener, make(chan string, 10)}
	go s.serve()
	dial := func(_ context.Context, addr string) (net.Conn, error) { return net.Dial("tcp", addr) }
	const refused = "ERR Target instance replied with error: NO"
	var pool migrate.Pool
	for _, c := range []struct {
		db                         int
		auth                       []string
		keys, seen, moved, failure string
	}{
		{0, nil, "a b", "connect, SELECT 0, a, b", "[a b]", ""},
		{0, nil, "c", "c", "[c]", ""},
		{1, []string{"AUTH", "p"}, "d", "AUTH p, SELECT 1, d", "[d]", ""},
		{1, nil, "bad e", "bad, e", "[e]", refused},
		{1, []string{"AUTH", "bad"}, "f", "AUTH bad, SELECT 1, f", "[]", refused},
		{1, nil, "g hangup", "SELECT 1, g, hangup", "[g]", migrate.ErrRead},
		{1, nil, "h", "connect, SELECT 1, h", "[h]", ""},
		{1, nil, "hangup", "hangup, connect, SELECT 1, hangup", "[]", migrate.ErrRead}, // one retry
		{1, nil, "i", "connect, SELECT 1, i", "[i]", ""},
	} {
		job := &migrate.Job{Addr: s.Addr().String(), DB: c.db, Auth: c.auth, Keys: bytes.Fields([]byte(c.keys))}
		for _, key := range job.Keys {
			job.Request = resp.AppendCommand(job.Request, key)
		}
		job.TryPooled(&pool)
		if !job.Done {
			job.Transfer(t.Context(), dial, false)
		}
		pool.Put(job, 0)
		var seen []string
		for len(s.seen) > 0 {
			seen = append(seen, <-s.seen)
		}
		got := [...]string{strings.Join(seen, ", "), fmt.Sprintf("%s", job.Moved), job.ErrorReply}
		want := [...]string{c.seen, c.moved, c.failure}
		if got != want {
			t.Errorf("commands, moved keys and error for %q = %q, want %q", c.keys, got, want)
		}
	}
	for i, nowMs := range []int64{9_999, 10_000} {
		pool.CloseIdle(nowMs)
		if pool.Len() != 1-i {
			t.Errorf("connections after %d ms = %d, want %d", nowMs, pool.Len(), 1-i)
		}
	}
}

func TestFailedDial(t *testing.T) {
	for tls, want := range map[bool]string{false: migrate.ErrWrite, true: migrate.ErrConnect} {
		var job migrate.Job
		job.Transfer(t.Context(), func(context.Context, string) (net.Conn, error) { return nil, io.EOF }, tls)
		job.Close()
		if job.ErrorReply != want {
			t.Errorf("error with TLS %v = %q, want %q", tls, job.ErrorReply, want)
		}
	}
}
