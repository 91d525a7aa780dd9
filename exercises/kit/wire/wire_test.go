package wire

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"redislab/node/resp"
)

// scriptedConn returns a connection whose other end sends text and discards what it receives.
func scriptedConn(t *testing.T, text string) *Conn {
	t.Helper()
	here, there := net.Pipe()
	done := make(chan struct{}, 2)
	go func() { _, _ = io.WriteString(there, text); done <- struct{}{} }()
	go func() { _, _ = io.Copy(io.Discard, there); done <- struct{}{} }()
	c, err := Dial(t.Context(), func(context.Context, string, string) (net.Conn, error) { return here, nil }, "x:1")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = c.Close()
		_ = there.Close()
		<-done
		<-done
	})
	return c
}

func TestSizeIsThatOnTheWire(t *testing.T) {
	if got := Size("SET", "name", "king"); got != 33 {
		t.Errorf("SET name king is %d bytes, want 33", got)
	}
}

func TestPSyncReplies(t *testing.T) {
	id := strings.Repeat("a", 40)
	tests := []struct {
		raw  string
		want PSyncReply
		bad  bool
	}{
		{raw: "+FULLRESYNC " + id + " 17\r\n", want: PSyncReply{Full: true, ID: id, Offset: 17}},
		{raw: "\n\n+CONTINUE " + id + "\r\n", want: PSyncReply{ID: id}},
		{raw: "+CONTINUE\r\n", want: PSyncReply{}},
		{raw: "-NOMASTERLINK no\r\n", want: PSyncReply{Err: resp.Error("NOMASTERLINK no")}},
		{raw: "+FULLRESYNC " + id + " x\r\n", bad: true},
		{raw: "+HELLO\r\n", bad: true},
	}
	for _, tt := range tests {
		got, err := scriptedConn(t, tt.raw).PSync("?", -1)
		if (err != nil) != tt.bad {
			t.Errorf("%q: error %v, want one: %v", tt.raw, err, tt.bad)
			continue
		}
		if tt.bad {
			continue
		}
		tt.want.Line = strings.Trim(tt.raw, "\r\n")
		if d := cmp.Diff(tt.want, got); d != "" {
			t.Errorf("%q: %s, want %q", tt.raw, d, "")
		}
	}
}

func TestSnapshotAndStream(t *testing.T) {
	mark := strings.Repeat("m", 40)
	for _, tt := range []struct {
		raw      string
		diskless bool
	}{
		{"\n$5\r\nREDIS", false},
		{"$EOF:" + mark + "\r\nREDIS" + mark, true},
	} {
		c := scriptedConn(t, tt.raw+"\n*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n")
		s, err := c.ReadSnapshot()
		if err != nil || string(s.Data) != "REDIS" || s.Diskless != tt.diskless {
			t.Errorf("%q: snapshot %q, %v, %v; want no error, string(s.Data) = %q, s.Diskless = %v", tt.raw, s.Data, s.Diskless, err, "REDIS", tt.diskless)
		}
		args, n, err := c.ReadCommand()
		if err != nil || n != 23 || !cmp.Equal(args, []string{"SELECT", "0"}) {
			t.Errorf("%q: command %q of %d bytes, %v; want no error, n = 23, cmp.Equal(args, []string{\"SELECT\", \"0\"}) = true", tt.raw, args, n, err)
		}
	}
}
