package wiretest

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"
)

// TestOddClientsLikeRedis repeats cases that TestHostileClient in cmd/redislab-node has found.
func TestOddClientsLikeRedis(t *testing.T) {
	compare(t, []compatCase{
		{name: "subcommands called like what a subscriber may send", script: `
			subscribe a
			slowlog reset
			latency reset
		`},
		{name: "exec from a stranger, with a monitor", hideRules: []hideRule{volatileTimes, volatilePorts}, script: `
			m| monitor
			config set requirepass secret
			b| exec
			m| < 1
		`},
		{name: "an empty command is skipped too", script: `
			> client reply skip
			! "*0\r\n"
			ping
			> client reply skip
			! "\r\n"
			ping
		`},
		{name: "monitors that want no reply", hideRules: []hideRule{volatileTimes, volatilePorts}, script: `
			m| monitor
			m| > client reply skip
			m| < 1
			echo skipped
			m| ! "echo skipped\r\necho own\r\n"
			m| < 2
			m| quit
			m| < 1
		`},
		{name: "hello does one option after the other", hideRules: []hideRule{forCommand("hello", hideInts)}, script: `
			config set requirepass secret
			b| hello 3 auth default wrong foo
			b| hello 3 setname early
			b| hello 3 auth default secret foo
			b| client getname
			b| hello 3 setname late foo
			b| client getname
		`},
		{name: "an error ends before the line's end of an argument", script: `
			expire k 1 "x\n"
			expire k 1 "\r\n"
		`},
		// Once Redis has shrunk the client's buffer, a tenth of a second after it connected, it closes the connection here.
		{name: "a logout behind a long reply", args: []string{"--enable-debug-command", "yes"}, script: `
			b| debug replybuffer resizing 0
			config set requirepass secret
			set k "` + strings.Repeat("x", 20_000) + `"
			! "get k\r\nreset\r\nget k\r\n"
			< 3
		`},
	})
}

// TestGarbageEndsTheConnection is about clients that get no replies: one with CLIENT REPLY OFF, which Redis keeps
// until it leaves, and a replica.
func TestGarbageEndsTheConnection(t *testing.T) {
	for name, sent := range map[string]string{
		"no replies wanted": "CLIENT REPLY OFF\r\n*x\r\n",
		"replica":           "SYNC\r\n*x\r\n",
	} {
		t.Run(name, func(t *testing.T) {
			conn, err := net.Dial("tcp", testNode(t).Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			_ = conn.SetDeadline(time.Now().Add(testTimeout))
			if _, err := io.WriteString(conn, sent); err != nil {
				t.Fatal(err)
			}
			if got, err := io.ReadAll(conn); strings.Contains(string(got), "Protocol error") || err != nil {
				t.Errorf("got %q, %v; want no protocol error", got, err)
			}
		})
	}
}
