//go:build unix

package main

import (
	"bufio"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/resp"
)

// randomSide is a server with a connection for commands, and one for a replica.
type randomSide struct {
	*comparedServer
	commandConn, replicaConn *respConn
}

type respConn struct {
	net.Conn
	r *bufio.Reader
}

func dialRESP(t *testing.T, s *comparedServer) *respConn {
	t.Helper()
	conn, err := net.Dial("tcp", "127.0.0.1:"+s.port)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	w := &respConn{conn, bufio.NewReaderSize(conn, 1<<20)}
	if got := w.ask(t, "AUTH", password); got.Text != "OK" {
		t.Fatalf("%s: AUTH: %v", s.name, got)
	}
	return w
}

func (w *respConn) ask(t *testing.T, argv ...string) resp.Value {
	t.Helper()
	if _, err := w.Write(resp.AppendCommand(nil, argv...)); err != nil {
		t.Fatal(err)
	}
	return w.reply(t)
}

func (w *respConn) reply(t *testing.T) resp.Value {
	t.Helper()
	_ = w.SetReadDeadline(time.Now().Add(testTimeout))
	v, err := resp.ReadValue(w.r)
	if err != nil {
		t.Fatalf("no reply: %v", err)
	}
	return v
}

// syncAsReplica makes the feed a replica by SYNC, and skips the snapshot.
func (s *randomSide) syncAsReplica(t *testing.T) {
	t.Helper()
	if _, err := s.replicaConn.Write([]byte("SYNC\r\n")); err != nil {
		t.Fatal(err)
	}
	for {
		line, err := s.replicaConn.r.ReadString('\n')
		if err != nil {
			t.Fatal(err)
		}
		if size, err := strconv.ParseInt(strings.Trim(line, "$\r\n"), 10, 64); err == nil {
			if _, err := io.CopyN(io.Discard, s.replicaConn.r, size); err != nil {
				t.Fatal(err)
			}
			return
		}
	}
}

// propagatedSinceMark returns what the replica has received up to a mark, which is sent now.
func (s *randomSide) propagatedSinceMark(t *testing.T, mark string) (lines []string) {
	t.Helper()
	s.ask(t, "PUBLISH", "mark", mark)
	defer func() { sortDeletions(lines) }()
	for {
		words := s.replicaConn.reply(t).Strings()
		switch {
		case len(words) == 3 && words[0] == "PUBLISH" && words[2] == mark:
			return lines
		case strings.EqualFold(words[0], "ping"):
		default:
			lines = append(lines, strings.Join(words, "\x00"))
		}
	}
}

// sortDeletions sorts deletions that follow each other. SCAN finds expired keys in the order of a hash table.
func sortDeletions(lines []string) {
	from := 0
	for i, line := range append(lines, "") {
		if !strings.HasPrefix(line, "DEL\x00") {
			slices.Sort(lines[from:i])
			from = i + 1
		}
	}
}
