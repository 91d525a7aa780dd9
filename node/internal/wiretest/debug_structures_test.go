package wiretest

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"redislab/node"
	"redislab/node/internal/part/clients"

	"github.com/google/go-cmp/cmp"
)

// TestDebugEncodingsInTheLog checks what DEBUG LISTPACK and DEBUG QUICKLIST write to the log.
func TestDebugEncodingsInTheLog(t *testing.T) {
	var log bytes.Buffer
	n, err := node.Start(context.Background(), node.Config{
		Args: []string{
			"--bind",
			"127.0.0.1",
			"--port",
			"0",
			"--dir",
			t.TempDir(),
			"--save",
			"",
			"--enable-debug-command",
			"yes",
			"--list-max-listpack-size",
			"2",
			"--list-compress-depth",
			"1",
		},
		AnyPort: true, Logger: slog.New(slog.NewTextHandler(&log, nil)),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Kill)
	c := dialCompat(t, n.Addr().String())
	long := strings.Repeat("x", 150)
	for _, line := range []string{
		"hset h field value", "zadd z 1.5 member", "rpush l a b " + long + " c d", "rpush many" + strings.Repeat(" x", 3000),
		"debug listpack h", "debug listpack z", "debug quicklist l", "debug quicklist l 1", "debug quicklist many 1",
	} {
		c.step(t, line, nil)
	}
	n.Kill() // nothing writes to the log any more
	var got []string
	for _, m := range regexp.MustCompile(`msg="((?:[^"\\]|\\.)*)"`).FindAllStringSubmatch(log.String(), -1) {
		text := strings.ReplaceAll(strings.ReplaceAll(m[1], `\\`, `\`), `\"`, `"`)
		if regexp.MustCompile(`^(listpack|quicklist|  |and)`).MatchString(text) {
			got = append(got, regexp.MustCompile(`\d+ bytes of memory`).ReplaceAllString(text, "N bytes of memory"))
		}
	}
	nodes := []string{
		`quicklist of "l": 5 elements, N bytes of memory`,
		`  node 0: 2 elements, listpack of 13 bytes, raw`, `    0: "a"`, `    1: "b"`,
		`  node 1: 2 elements, listpack of 164 bytes, compressed`, `    0: "` + long[:100] + `" and 50 bytes more`, `    1: "c"`,
		`  node 2: 1 elements, listpack of 10 bytes, raw`, `    0: "d"`,
	}
	want := append([]string{
		`listpack of "h": 1 fields with their values, N bytes of memory`, `    0: "field"`, `    1: "value"`,
		`listpack of "z": 1 members with their scores, N bytes of memory`, `    0: "member"`, `    1: 1.5`,
		nodes[0], nodes[1], nodes[4], nodes[7],
	}, nodes...)
	if len(got) != len(want)+1000+1 || got[len(got)-1] != "and 3501 lines more" {
		t.Errorf("%d lines, the last is %q; want %d lines that end with \"and 3501 lines more\"", len(got), got[len(got)-1], len(want)+1000+1)
	}
	if diff := cmp.Diff(want, got[:min(len(want), len(got))]); diff != "" {
		t.Errorf("(- wanted, + logged)\n%s", diff)
	}
}

// TestDebugClientEviction has clients of different sizes: one that may not be evicted, and one that is too large for a small bucket.
func TestDebugClientEviction(t *testing.T) {
	for _, limit := range []string{"100mb", "5%"} { // a percentage without maxmemory sets no limit, but clients still have their sizes
		n := testNode(t, "--maxmemory-clients", limit)
		c := newEvictionFixture(t, n.Addr().String())
		c.connectClient("small")
		c.sendIncompleteCommand("large", 3_000_000)
		filled := regexp.MustCompile(`bucket +(\d+) .* clients: ([1-9])`).FindAllStringSubmatch(c.do("debug client-eviction"), -1)
		if len(filled) != 2 || filled[0][1] != "0" || filled[0][2] != "1" || filled[1][1] != "2097152" || filled[1][2] != "1" {
			t.Errorf("with a limit of %s: %q; want the buckets 0 and 2097152 with one client each", limit, filled)
		}
	}
}

// TestReplyBufferFollowsNeed runs the periodic work twice after a client has read 10 kB.
func TestReplyBufferFollowsNeed(t *testing.T) {
	const value, start = 10_000, 1 << 40
	for _, x := range []struct {
		debug   string
		everyMs int64 // between the runs
		shrinks bool
		peak    int
	}{
		{"peak-reset-time reset", 5000, true, 0},
		{"peak-reset-time 100", 100, true, 0},
		{"peak-reset-time 0", 1, true, 0},
		{"peak-reset-time 100", 30, false, value},
		{"peak-reset-time never", 1_000_000, false, value},
		{"resizing 0", 5000, false, 0},
	} {
		n := testNode(t)
		conn, other := dialCompat(t, n.Addr().String()), dialCompat(t, n.Addr().String())
		nowMs := int64(start - start%5000)
		conn.step(t, "debug pause-cron 1", nil)
		conn.step(t, "debug replybuffer "+x.debug, nil)
		parts(n).Host.Inspect(func() {
			parts(n).NowMs = nowMs
			parts(n).Clients.Cron()
		})
		for _, line := range []string{fmt.Sprint("setrange k ", value-1, " x"), "get k", "ping"} {
			conn.step(t, line, nil)
		}
		var c *clients.Client
		eventually(t, "the client has its buffer back", func() (err error) {
			other.step(t, "ping", nil) // this makes the node process what was sent
			parts(n).Host.Inspect(func() {
				for _, c = range parts(n).Clients.Connected() {
					if c.Addr == conn.LocalAddr().String() {
						break
					}
				}
				if cap(c.W.Buf) < value {
					err = fmt.Errorf("it has %d bytes", cap(c.W.Buf))
				}
			})
			return err
		})
		parts(n).Host.Inspect(func() {
			for run := range int64(2) {
				parts(n).NowMs = nowMs + (run+1)*x.everyMs
				c.LastActiveAt = parts(n).NowMs // otherwise the client would be idle and lose its buffer
				parts(n).Clients.Cron()
				if size := cap(c.W.Buf); run == 1 && (size < value) != x.shrinks {
					t.Errorf("%s: a buffer of %d bytes after %d ms; want it to shrink: %v", x.debug, size, 2*x.everyMs, x.shrinks)
				}
				got, _ := strconv.Atoi(regexp.MustCompile(`rbp=(\d+)`).FindStringSubmatch(c.LogLine())[1])
				if got < x.peak || x.peak == 0 && got > 0 {
					t.Errorf("%s: a peak of %d bytes after %d ms, want %d", x.debug, got, x.everyMs, x.peak)
				}
			}
		})
	}
}
