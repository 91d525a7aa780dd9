package resp

import (
	"bufio"
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"redislab/node/testkit/freeport"
	"redislab/node/testkit/testset"
)

// randomReply appends a reply of any kind that redis-cli 7.0 can print.
func randomReply(r *rand.Rand, w *Writer, depth int, errors bool) {
	texts := []string{"", "plain", "with \"quotes\"", "line\r\nbreaks\n", "\x00\x7f\xff\t\a\b\\", "txt:"}
	text := texts[r.IntN(len(texts))]
	scalars := []func(){
		func() { w.BulkString(text) }, func() { w.Int(r.Int64N(2000) - 1000) }, func() { w.Simple("OK now") }, func() { w.Bool(len(text) > 5) },
		func() { w.Double(float64(r.IntN(100)) / 8) }, func() { w.Verbatim("txt", text) }, w.Null, func() { w.RawString("$-1\r\n") },
	}
	if errors {
		scalars = append(scalars, func() { w.Error("ERR no") })
	}
	if depth == 0 || r.IntN(2) == 0 {
		scalars[r.IntN(len(scalars))]()
		return
	}
	items := r.IntN(4)
	if r.IntN(8) == 0 {
		items += 8 // so that indexes have two digits
	}
	switch r.IntN(3) {
	case 0:
		w.Array(items)
	case 1:
		w.Set(items)
	case 2:
		w.Map(items)
		items *= 2
	}
	for range items {
		randomReply(r, w, depth-1, errors)
	}
}

// TestPrintsAsRedisCLI lets the real redis-cli print replies of all kinds.
func TestPrintsAsRedisCLI(t *testing.T) {
	cli := testset.Peer(t, "redis-cli")
	for _, c := range []struct {
		flag   string
		errors bool // with --raw, an empty line follows errors
		print  func(Value) string
	}{{"--no-raw", true, Value.String}, {"--raw", false, Value.Raw}} {
		t.Run(c.flag, func(t *testing.T) {
			r := rand.New(rand.NewPCG(8, 2))
			var replies []string
			var want strings.Builder
			for range 400 {
				w := Writer{Proto: 3}
				randomReply(r, &w, 3, c.errors)
				v, used, err := Parse(w.Buf)
				if used != len(w.Buf) || err != nil {
					t.Fatalf("%q: used %d, %v; want %v", w.Buf, used, err, len(w.Buf))
				}
				replies = append(replies, string(w.Buf))
				want.WriteString(c.print(v) + "\n")
			}
			port := serveReplies(t, replies)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			cmd := exec.CommandContext(ctx, cli, "-p", port, c.flag)
			cmd.Stdin = strings.NewReader(strings.Repeat("NEXT\n", len(replies)))
			out, err := cmd.CombinedOutput()
			if err != nil {
				t.Fatalf("%v: %.500s", err, out)
			}
			if diff := cmp.Diff(string(out), want.String()); diff != "" {
				t.Errorf("- redis-cli, + ours\n%s", diff)
			}
		})
	}
}

// serveReplies listens and sends the replies to one client, one for each command.
func serveReplies(t *testing.T, replies []string) (port string) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	t.Cleanup(func() { l.Close(); <-done })
	go func() {
		defer close(done)
		c, err := l.Accept()
		if err != nil {
			return
		}
		defer c.Close()
		_ = c.SetDeadline(time.Now().Add(time.Minute))
		in := bufio.NewReader(c)
		for len(replies) > 0 {
			asked, err := ReadValue(in)
			if err != nil {
				return
			}
			reply := "-ERR no help\r\n" // redis-cli first asks for the documentation of all commands
			if asked.Strings()[0] == "NEXT" {
				reply, replies = replies[0], replies[1:]
			}
			if _, err := c.Write([]byte(reply)); err != nil {
				return
			}
		}
	}()
	_, port, _ = net.SplitHostPort(l.Addr().String())
	return port
}

// TestSplitsAsRedis sends random lines to a real server as inline commands.
func TestSplitsAsRedis(t *testing.T) {
	server := testset.Peer(t, "redis-server")
	port := fmt.Sprint(freeport.For(t))
	cmd := exec.Command(server, "--port", port, "--bind", "127.0.0.1", "--save", "", "--dir", t.TempDir())
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	r := rand.New(rand.NewPCG(8, 4))
	pieces := []string{"a", "b", " ", " ", "\t", "\v", "\f", "\r", `"`, `"`, "'", `\`, "x", "4", "1", "n", "\xff"}
	conn, in := connect(t, "127.0.0.1:"+port)
	for range 3000 {
		line := "x"
		for range r.IntN(10) {
			line += pieces[r.IntN(len(pieces))]
		}
		want, ok := SplitArgs(line)
		fmt.Fprintf(conn, "DEL l\r\nRPUSH l %s\r\nLRANGE l 0 -1\r\n", line)
		_, _ = ReadValue(in)
		if v, err := ReadValue(in); err != nil || (v.Err() == nil) != ok {
			t.Fatalf("%q is split into %q, %v; Redis says %v, %v", line, want, ok, v, err)
		}
		if !ok {
			conn, in = connect(t, "127.0.0.1:"+port)
			continue
		}
		if v, err := ReadValue(in); err != nil || !slices.Equal(v.Strings(), want) {
			t.Fatalf("%q is split into %q; Redis has %q, %v", line, want, v.Strings(), err)
		}
	}
}

// connect waits until the server listens.
func connect(t *testing.T, addr string) (net.Conn, *bufio.Reader) {
	for deadline := time.Now().Add(20 * time.Second); ; {
		c, err := net.Dial("tcp", addr)
		if err == nil {
			t.Cleanup(func() { c.Close() })
			_ = c.SetDeadline(deadline)
			return c, bufio.NewReader(c)
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}
