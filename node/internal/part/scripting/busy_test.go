package scripting_test

import (
	"bufio"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"redislab/node"
	"redislab/node/resp"
)

// Simulated time stands still while a script runs, so this test can't be a transcript.
func TestKillBusyScript(t *testing.T) {
	n, err := node.Start(t.Context(), node.Config{
		Args:    []string{"--bind", "127.0.0.1", "--port", "0", "--dir", t.TempDir(), "--busy-reply-threshold", "1"},
		AnyPort: true,
		Logger:  slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Kill()
	caller, other := dial(t, n), dial(t, n)
	beginScript := func(command string) {
		caller.send(command)
		for reply := "PONG"; reply == "PONG"; reply = other.read() {
			other.send("PING")
		}
	}

	other.send(`FUNCTION LOAD "#!lua name=lib\nredis.register_function('spin', function() while 1 do end end)"`)
	other.expect("lib")
	beginScript("FCALL spin 0")
	other.send("FUNCTION STATS", "SCRIPT KILL", "FUNCTION KILL")
	other.expect("spin", "only call FUNCTION KILL", "OK")
	caller.expect("killed by user")

	beginScript(`EVAL "redis.call('incr', 'n') while 1 do end" 0`)
	other.send("FUNCTION STATS", "GET n", "SCRIPT KILL")
	other.expect("only call SCRIPT KILL", "only call SCRIPT KILL", "UNKILLABLE Sorry the script already executed write")
}

type client struct {
	t    *testing.T
	conn net.Conn
	in   *bufio.Reader
}

func dial(t *testing.T, n *node.Node) client {
	conn, err := net.Dial("tcp", n.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(time.Minute)) // only a failure reaches it
	return client{t, conn, bufio.NewReader(conn)}
}

func (c client) send(commands ...string) {
	_, _ = fmt.Fprintln(c.conn, strings.Join(commands, "\n")) // read reports a lost connection
}

func (c client) read() string {
	reply, err := resp.ReadValue(c.in)
	if err != nil {
		c.t.Fatal(err)
	}
	return strings.TrimSpace(reply.Raw())
}

func (c client) expect(parts ...string) {
	c.t.Helper()
	for _, want := range parts {
		got := c.read()
		if !strings.Contains(got, want) {
			c.t.Fatalf("reply = %q, want it to contain %q", got, want)
		}
	}
}
