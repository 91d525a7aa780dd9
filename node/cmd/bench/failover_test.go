package main

import (
	"bufio"
	"context"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"redislab/node/resp"
)

// fakeServer returns replies[n] for its n-th command on all connections together, and the last reply from then on.
func fakeServer(t *testing.T, replies ...string) (addr string, asked *atomic.Int64) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	asked = new(atomic.Int64)
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				for in := bufio.NewReader(c); ; {
					if _, err := resp.ReadValue(in); err != nil {
						return
					}
					n := min(int(asked.Add(1)), len(replies))
					if _, err := io.WriteString(c, replies[n-1]); err != nil {
						return
					}
				}
			}()
		}
	}()
	return l.Addr().String(), asked
}

func fakeLink(t *testing.T, addr string) *serverConn {
	t.Helper()
	c, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return newServerConn(c)
}

func addrReply(addr string) string {
	host, port, _ := net.SplitHostPort(addr)
	return string(resp.AppendCommand(nil, host, port)) // a command has the form of a list
}

// TestUntilWritable has a new master that is named before it accepts writes. Both must have happened.
func TestUntilWritable(t *testing.T) {
	master, writes := fakeServer(t, "-READONLY You can't write against a read only replica.\r\n", "+OK\r\n")
	const old = "127.0.0.1:1"
	sentinel, _ := fakeServer(t, addrReply(old), addrReply(old), addrReply(master))
	late, _ := fakeServer(t, addrReply(old))
	w := &failoverClient{links: []*serverConn{fakeLink(t, late), fakeLink(t, sentinel)}, killedMasterAddr: old}
	if err := w.awaitWritableMaster(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := writes.Load(); got != 2 {
		t.Errorf("%d writes, want one that is refused and one that is taken", got)
	}
}

func TestUntilWritableEndsWithTheRun(t *testing.T) {
	const old = "127.0.0.1:1"
	sentinel, _ := fakeServer(t, addrReply(old))
	ctx, stop := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer stop()
	w := &failoverClient{links: []*serverConn{fakeLink(t, sentinel)}, killedMasterAddr: old}
	if err := w.awaitWritableMaster(ctx); err == nil || !strings.Contains(err.Error(), "there is no new master") {
		t.Errorf("got %v, want it to contain %q", err, "there is no new master")
	}
}

func TestAwaitFields(t *testing.T) {
	addr, asked := fakeServer(t, "*2\r\n$5\r\nflags\r\n$6\r\ns_down\r\n", "*4\r\n$1\r\nx\r\n$1\r\ny\r\n$5\r\nflags\r\n$6\r\nmaster\r\n", "-ERR no\r\n")
	l := fakeLink(t, addr)
	if err := l.awaitFields(t.Context(), map[string]string{"flags": "master"}, "SENTINEL", "MASTER", "m"); err != nil || asked.Load() != 2 {
		t.Errorf("after %d questions: got %v, want no error after 2", asked.Load(), err)
	}
	if _, err := l.doArray("SENTINEL", "MASTER", "m"); err == nil || !strings.Contains(err.Error(), "ERR no") {
		t.Errorf("an error reply gave %v, want it to contain %q", err, "ERR no")
	}
}

func TestFailoverRows(t *testing.T) {
	rows := failoverRows(5*time.Second, map[serverKind][]float64{
		ours: {6.1, 7, 6.2}, redis: {6, 6.2, 6.1}, controlRedis: {6.1, 6.3, 5.9},
	})
	text := formatTable(rows)
	for _, want := range []string{"down-after 5000 ms", "shortest", "longest", "7.00", "5.90", "ratio <= 1.1", "pass"} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in\n%s", want, text)
		}
	}
	slow := failoverRows(time.Second, map[serverKind][]float64{ours: {3}, redis: {2}, controlRedis: {2}})
	if missedLimits(slow) != 1 {
		t.Errorf("half as long again is within the limit:\n%s", formatTable(slow))
	}
}

func TestSentinelConfig(t *testing.T) {
	want := `sentinel monitor mymaster 127.0.0.1 7000 2
sentinel down-after-milliseconds mymaster 1000
sentinel failover-timeout mymaster 10000
sentinel parallel-syncs mymaster 1
`
	if got := sentinelConfig(7000, time.Second); got != want {
		t.Errorf("got\n%s\nwant %v", got, want)
	}
}
