package wiretest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"redislab/node"
)

// connectNonReader connects somebody who asks and does not read.
func connectNonReader(t *testing.T, n *node.Node, ask string) net.Conn {
	t.Helper()
	conn, err := net.Dial("tcp", n.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	_ = conn.(*net.TCPConn).SetReadBuffer(4096)
	if _, err := io.WriteString(conn, ask); err != nil {
		t.Fatal(err)
	}
	return conn
}

// totalAllocatedBytes returns how many bytes the process has allocated so far. Tests that use it do not run beside others.
func totalAllocatedBytes() uint64 {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.TotalAlloc
}

// unreadOutputBytes returns how much output waits in a node.
func unreadOutputBytes(n *node.Node) (size int64) {
	parts(n).Host.Inspect(func() { size = parts(n).Clients.UnreadBytes() })
	return size
}

// TestUnreadOutputIsKeptOnce has a client ask for much more than it reads. Its output is not copied again as it grows, counts
// while it waits, and is gone with the client.
func TestUnreadOutputIsKeptOnce(t *testing.T) {
	n := testNode(t)
	c := testClient(t, n.Addr().String())
	c.Set(context.Background(), "k", strings.Repeat("x", 1000), 0)
	before := totalAllocatedBytes()
	const size = 64_000 * 1007
	conn := connectNonReader(t, n, strings.Repeat("GET k\r\n", 64_000))
	eventually(t, "all is answered", func() error {
		if cmds := info(t, c, "commandstats")["cmdstat_get"]; !strings.HasPrefix(cmds, "calls=64000,") {
			return errors.New(cmds)
		}
		return nil
	})
	if took := totalAllocatedBytes() - before; took > 3*size/2 {
		t.Errorf("%d bytes were allocated for %d bytes of output, want at most %v", took, size, 3*size/2)
	}
	if have := unreadOutputBytes(n); have < size/2 || have > size {
		t.Errorf("%d bytes are reported as unread, want between half and all of %d", have, size)
	}
	conn.Close()
	eventually(t, "it is forgotten", func() error {
		if have := unreadOutputBytes(n); have != 0 {
			return fmt.Errorf("%d bytes wait", have)
		}
		return nil
	})
}

// TestOutputLimitEndsAReplyInTheMiddle asks for far more than a client may have unread.
func TestOutputLimitEndsAReplyInTheMiddle(t *testing.T) {
	n := testNode(t, "--client-output-buffer-limit", "normal 1mb 0 0")
	c := testClient(t, n.Addr().String())
	value := strings.Repeat("x", 10_000)
	c.RPush(context.Background(), "list", value)
	for _, ask := range []string{
		"MULTI\r\n" + strings.Repeat("LRANGE list 0 -1\r\n", 5000) + "EXEC\r\n",
		"CLIENT REPLY OFF\r\nMULTI\r\n" + strings.Repeat("LRANGE list 0 -1\r\n", 5000) + "EXEC\r\nCLIENT KILL SKIPME no\r\n",
	} {
		before := totalAllocatedBytes()
		conn := connectNonReader(t, n, ask)
		if _, err := io.Copy(io.Discard, conn); err != nil && !errors.Is(err, net.ErrClosed) && !strings.Contains(err.Error(), "reset") {
			t.Fatal(err)
		}
		if took := totalAllocatedBytes() - before; took > 20<<20 {
			t.Errorf("%d bytes were allocated for a client that may have 1 MB, want at most %v", took, 20<<20)
		}
	}
}

// TestReplicasShareTheStream writes while three replicas do not read.
func TestReplicasShareTheStream(t *testing.T) {
	n := testNode(t, "--client-output-buffer-limit", "replica 0 0 0")
	c := testClient(t, n.Addr().String())
	for range 3 {
		connectNonReader(t, n, "SYNC\r\n")
	}
	eventually(t, "they have their snapshot", func() error {
		if text := c.Info(context.Background(), "replication").Val(); strings.Count(text, "state=online") != 3 {
			return errors.New(text)
		}
		return nil
	})
	const size = 32 << 20
	value := strings.Repeat("x", 1<<16)
	for range size >> 16 {
		c.Set(context.Background(), "k", value, 0)
	}
	held, err := strconv.Atoi(info(t, c, "memory")["mem_total_replication_buffers"])
	if err != nil || held < size/2 || held > size*5/4 {
		t.Errorf("%d bytes are held for %d bytes of the stream, %v; want between 50 and 125 percent of the stream", held, size, err)
	}
}

// TestUnreadOutputEvictsKeys compares what maxmemory makes of it with the real server.
func TestUnreadOutputEvictsKeys(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m")
		m.mustDo("SET", "big", strings.Repeat("x", 1<<20))
		m.mustDo("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", "20mb")
		conn := m.connectFakeReplica()
		conn.send(strings.Repeat("GET big\r\n", 64))
		eventually(p.t, "the key is evicted", func() error {
			m.mustDo("SET", "small", "x")
			if n := m.info("stats")["evicted_keys"]; n == "0" {
				return errors.New("not yet")
			}
			return nil
		})
		m.do("EXISTS", "big")
	})
}
