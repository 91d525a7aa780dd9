package wiretest

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"redislab/node/testkit/recording"
)

// compareStreams runs scripts on a real redis-server and on our node. It compares what each server sends to a replica of the simplest
// kind (SYNC), word for word.
func compareStreams(t *testing.T, cases []compatCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			want := recording.Open(t).List("stream", func() []string { return c.replicationStreamOf(t, redisPeer(t, t.TempDir(), c.args...)) })
			got := c.replicationStreamOf(t, testNode(t, c.args...).Addr().String())
			if !slices.EqualFunc(want, got, recording.Equal) {
				t.Errorf("the replication stream differs (- redis-server, + node)\n%s", cmp.Diff(want, got))
			}
		})
	}
}

// streamEndKey is the last key written, which marks the end of a script's stream.
const streamEndKey = "stream-end"

// replicationStreamOf returns the commands that a replica gets for the script, one a line.
func (c *compatCase) replicationStreamOf(t *testing.T, addr string) (commands []string) {
	t.Helper()
	conn, r := syncFrom(t, addr)
	defer conn.Close()
	c.runScript(t, addr)
	last := compatCase{script: "select 0\nset " + streamEndKey + " 1"}
	last.runScript(t, addr)
	for {
		reply, err := readReply(r)
		if err != nil {
			t.Fatalf("reading the stream from %s: %v; got so far: %q", addr, err, commands)
		}
		var words []string
		for _, item := range reply.items {
			words = append(words, strconv.Quote(relativeToNow(item.text)))
		}
		line := strings.Join(words, " ")
		switch {
		case strings.Contains(line, streamEndKey):
			return commands
		case strings.EqualFold(line, `"ping"`) || strings.HasPrefix(strings.ToLower(line), `"replconf"`):
		default:
			commands = append(commands, line)
		}
	}
}

// relativeToNow replaces a time in milliseconds that is near the present by its distance, rounded to 10 000 s. It
// returns other words unchanged.
func relativeToNow(word string) string {
	const step = 10_000_000
	at, err := strconv.ParseInt(word, 10, 64)
	if away := at - time.Now().UnixMilli(); err == nil && away > -step && away < 10*step {
		return fmt.Sprintf("now+%ds", (away+step/2)/step*step/1000)
	}
	return word
}

// syncFrom connects as a replica with SYNC and skips the RDB file.
func syncFrom(t *testing.T, addr string) (net.Conn, *bufio.Reader) {
	t.Helper()
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	_ = conn.SetDeadline(time.Now().Add(testTimeout))
	r := bufio.NewReader(conn)
	if _, err := io.WriteString(conn, "SYNC\r\n"); err != nil {
		t.Fatal(err)
	}
	line := "\n"
	for line == "\n" {
		if line, err = r.ReadString('\n'); err != nil {
			t.Fatal(err)
		}
	}
	var size int64
	if _, err := fmt.Sscanf(line, "$%d\r\n", &size); err != nil {
		t.Fatalf("got %q instead of the length of an RDB: %v", line, err)
	}
	if _, err := io.CopyN(io.Discard, r, size); err != nil {
		t.Fatal(err)
	}
	return conn, r
}

func TestServerCommandsPropagateLikeRedis(t *testing.T) {
	compareStreams(t, []compatCase{
		{name: "flush and swap", script: `
			set a 1
			flushdb async
			flushdb
			select 3
			flushall sync
			flushall
			swapdb 0 1
			swapdb 2 2
			swapdb 0 99
			flushall foo
			multi
			set a 1
			flushall
			flushdb
			swapdb 0 1
			exec
			multi
			flushall
			exec
		`},
		{name: "flush with save points", args: []string{"--save", "1000 1000"}, script: `
			mset a 1 b 2 c 3
			flushall
			flushall
		`},
		{name: "debug", script: `
			debug replicate set x 1
			debug populate 3
			set key:0 v
			debug sleep 0.01
			debug reload
			set a 1
			debug digest
			config set hz 11
			save
		`},
	})
}

func TestTransactionsPropagateLikeRedis(t *testing.T) {
	compareStreams(t, []compatCase{
		{name: "select comes before multi", script: `
			multi
			set a 1
			set b 1
			exec
			select 3
			multi
			get a
			set a 1
			set b 1
			exec
		`},
		{name: "select within a transaction", script: `
			multi
			select 5
			set a 1
			select 6
			set b 1
			exec
			set c 1
			multi
			select 7
			set a 1
			select 8
			exec
			set b 1
		`},
		{name: "publish, move and swap in a transaction", script: `
			select 2
			multi
			publish a b
			publish c d
			exec
			select 3
			multi
			publish a b
			set a 1
			move a 4
			swapdb 4 5
			exec
			select 5
			publish a b
			multi
			flushall
			set a 1
			exec
		`},
		{name: "keys that expire in a transaction", script: `
			debug set-active-expire 0
			set a 1 pxat 1
			set b 1 pxat 1
			select 1
			multi
			select 0
			get a
			mget b c
			exec
		`},
	})
}
