package tap_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/tests/testkit"
	"redislab/node/resp"
)

// wire is a node that collects requests, and has its replies ready.
type wire struct {
	net.Conn
	requests bytes.Buffer
	replies  io.Reader
	isClosed bool
}

func (w *wire) Write(p []byte) (int, error)    { return w.requests.Write(p) }
func (w *wire) Read(p []byte) (int, error)     { return w.replies.Read(p) }
func (*wire) SetWriteDeadline(time.Time) error { return nil }
func (*wire) RemoteAddr() net.Addr             { return nil }
func (*wire) SetReadDeadline(time.Time) error  { return nil }

func (w *wire) Close() error {
	w.isClosed = true
	return nil
}

// lines replaces each | with the end of a line.
func lines(text string) string { return strings.ReplaceAll(text, "|", "\r\n") }

func record(c *tap.Conn, log *[]string) {
	c.Observe(tap.Observer{
		Sent: func(command tap.Command) func(resp.Value) {
			return func(v resp.Value) { *log = append(*log, command.Name+" "+command.Arg(1)+"="+v.Text) }
		},
		Pushed:     func(p tap.Push) { *log = append(*log, p.Name+":"+p.Channel) },
		Unreadable: func() { *log = append(*log, "unreadable") },
	})
}

func TestRepliesMatchTheirCommands(t *testing.T) {
	for _, c := range []struct{ requests, replies, want string }{
		{"*2|$3|get|$1|a|GET b|", "$1|1|-ERR no|", "[GET a=1 GET b=ERR no]"},
		{"GET a|", ">2|+invalidate|*1|+a|+1|", "[GET a=1]"},
		{"LRANGE a|", "*3|+message|+a|+b|", "[LRANGE a=]"},
		{"SUBSCRIBE a b|SUBSCRIBE c|", "*3|+subscribe|+a|:1|*3|+subscribe|+b|:2|-NOPERM|",
			"[SUBSCRIBE a= subscribe:a subscribe:b SUBSCRIBE c=NOPERM]"},
		{"UNSUBSCRIBE a|GET a|", ">4|+pmessage|+*|+b|+hi|>3|+unsubscribe|+a|:0|+1|", "[pmessage:b unsubscribe:a GET a=1]"},
		{"CLIENT REPLY SKIP|GET a|GET b|", "+2|", "[unreadable]"},
		{"\x16\x03|", "+1|", "[unreadable]"},
	} {
		for _, size := range []int{1, 1000} {
			w := &wire{replies: strings.NewReader(lines(c.replies))}
			if size == 1 {
				w.replies = iotest.OneByteReader(w.replies)
			}
			conn := tap.On(w, tap.Route{})
			var log []string
			record(conn, &log)
			for piece := range slices.Chunk([]byte(lines(c.requests)), size) {
				_, _ = conn.Write(piece)
			}
			got, _ := io.ReadAll(conn)
			testkit.Equal(t, "bytes", w.requests.String()+string(got), lines(c.requests+c.replies))
			testkit.Equal(t, c.requests, fmt.Sprint(slices.Compact(log)), c.want)
		}
	}
}

// actingAtB returns a connection that has sent a pipeline, with an action at its second command.
func actingAtB(w *wire, action tap.Action) *tap.Conn {
	conn := tap.On(w, tap.Route{})
	conn.Act(func(c tap.Command) tap.Action {
		if c.Arg(1) == "b" {
			return action
		}
		return tap.Action{}
	})
	_, _ = conn.Write([]byte(lines("GET a|GET b|GET c|")))
	synctest.Wait()
	return conn
}

func TestHeldRequestsArriveAfterClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, release := &wire{}, make(chan struct{})
		conn := actingAtB(w, tap.Action{Before: func() { <-release }})
		testkit.Must(t, conn.Close())
		_, err := conn.Write([]byte(lines("PING|")))
		testkit.Equal(t, "a later write fails", errors.Is(err, net.ErrClosed), true)
		testkit.Equal(t, "during the action", fmt.Sprint(w.requests.String(), w.isClosed), lines("GET a|false"))
		close(release)
		synctest.Wait()
		testkit.Equal(t, "afterwards", fmt.Sprint(w.requests.String(), w.isClosed), lines("GET a|GET b|GET c|true"))
	})
}

func TestAfterWithholdsTheReply(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, acted := &wire{replies: strings.NewReader(lines("+1|+2|"))}, make(chan struct{})
		got, _ := io.ReadAll(actingAtB(w, tap.Action{After: func() { close(acted) }}))
		<-acted
		testkit.Equal(t, "requests and replies", w.requests.String()+string(got), lines("GET a|GET b|+1|"))
	})
}
