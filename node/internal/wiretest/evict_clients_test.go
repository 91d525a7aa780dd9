package wiretest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"redislab/node"
	"redislab/node/io/host"
	"redislab/node/testkit/recording"
)

// evictionFixture is a server with clients that need much memory. The admin connection is never evicted.
type evictionFixture struct {
	t     *testing.T
	addr  string
	admin *compatConn
}

func newEvictionFixture(t *testing.T, addr string) *evictionFixture {
	c := &evictionFixture{t: t, addr: addr, admin: dialCompat(t, addr)}
	c.do("client no-evict on")
	return c
}

func (c *evictionFixture) do(line string) string { return c.admin.step(c.t, line, nil) }

func (c *evictionFixture) connectClient(name string) *compatConn {
	conn := dialCompat(c.t, c.addr)
	conn.step(c.t, "client setname "+name, nil)
	return conn
}

// sendIncompleteCommand makes a client send a command of this size without its last bytes.
func (c *evictionFixture) sendIncompleteCommand(name string, size int) *compatConn {
	conn := c.connectClient(name)
	fillFrom(conn, size)
	eventually(c.t, name+"'s command is in the buffer", func() error {
		m := regexp.MustCompile(` name=` + name + ` .* qbuf=(\d+)`).FindStringSubmatch(c.do("client list"))
		if m == nil {
			return nil // the client has been evicted already
		}
		if held, _ := strconv.Atoi(m[1]); held < size-1 {
			return fmt.Errorf("%d bytes are", held)
		}
		return nil
	})
	return conn
}

func fillFrom(conn io.Writer, size int) {
	_, _ = io.WriteString(conn, fmt.Sprintf("*2\r\n$4\r\nECHO\r\n$%d\r\n", size)+strings.Repeat("x", size-1))
}

// awaitSurvivors waits until this number of clients has been evicted, and returns who is left.
func (c *evictionFixture) awaitSurvivors(evicted int) string {
	want := fmt.Sprintf("evicted_clients:%d\r", evicted)
	eventually(c.t, "clients are evicted", func() error {
		if stats := c.do("info stats"); !strings.Contains(stats, want) {
			return errors.New(regexp.MustCompile(`evicted_clients:\d+`).FindString(stats))
		}
		return nil
	})
	var names []string
	for _, m := range regexp.MustCompile(` name=(\w+) .* flags=(\w+)`).FindAllStringSubmatch(c.do("client list"), -1) {
		if !strings.Contains(m[2], "A") { // clients with A are about to be closed
			names = append(names, m[1])
		}
	}
	slices.Sort(names)
	return fmt.Sprintf("%d evicted, left: %s", evicted, names)
}

// evictionScenarios are scenes that must end alike on a real server and on ours.
var evictionScenarios = []struct {
	name     string
	buffered bool // only with the event loop: output that the socket takes at once must not count
	run      func(c *evictionFixture) string
}{
	{name: "the largest go until the rest fits", run: func(c *evictionFixture) string {
		for i, size := range []int{100_000, 3_000_000, 800_000, 6_000_000, 1_500_000} {
			c.sendIncompleteCommand(fmt.Sprintf("c%d", i), size)
		}
		return c.do("config set maxmemory-clients 2000000") + c.awaitSurvivors(3)
	}},
	{name: "of about the same size the first goes", run: func(c *evictionFixture) string {
		c.sendIncompleteCommand("smaller", 600_000)
		c.sendIncompleteCommand("larger", 700_000)
		return c.do("config set maxmemory-clients 1000000") + c.awaitSurvivors(1)
	}},
	{name: "as input comes", run: func(c *evictionFixture) string {
		c.do("config set maxmemory-clients 1mb")
		for i := range 5 {
			c.sendIncompleteCommand(fmt.Sprintf("c%d", i), 600_000)
		}
		return c.awaitSurvivors(4)
	}},
	{name: "a share of maxmemory, when there is one", run: func(c *evictionFixture) string {
		c.do("config set maxmemory-clients 5%")
		c.sendIncompleteCommand("big", 3_000_000)
		before := c.awaitSurvivors(0)
		c.do("config set maxmemory 20mb")
		return before + c.awaitSurvivors(1)
	}},
	{name: "whoever may not go counts, and others go for it", run: func(c *evictionFixture) string {
		c.do("config set maxmemory-clients 1mb")
		c.connectClient("small")
		kept := c.connectClient("kept")
		kept.step(c.t, "client no-evict on", nil)
		fillFrom(kept, 3_000_000)
		return c.awaitSurvivors(1)
	}},
	{name: "no more than others once it may go", run: func(c *evictionFixture) string {
		kept := c.connectClient("kept")
		kept.step(c.t, "client no-evict on", nil)
		kept.step(c.t, "multi", nil)
		for range 20 {
			kept.step(c.t, "set k "+strings.Repeat("x", 100_000), nil)
		}
		kept.step(c.t, "client no-evict off", nil)
		kept.step(c.t, "exec", nil)
		c.sendIncompleteCommand("big", 3_000_000)
		return c.do("config set maxmemory-clients 1mb") + c.awaitSurvivors(1)
	}},
	{name: "its own setting", run: func(c *evictionFixture) string {
		own := c.connectClient("own")
		accepted := own.step(c.t, "config set maxmemory-clients 500000", nil) // an eviction would drop a reply that is not sent yet
		fillFrom(own, 1_000_000)
		return accepted + own.step(c.t, "< 1", nil) + c.awaitSurvivors(1)
	}},
	{name: "unread replies of a pipeline", run: func(c *evictionFixture) string {
		c.do("setrange k 200000 x")
		c.do("config set maxmemory-clients 1mb")
		greedy := c.connectClient("greedy")
		_, _ = io.WriteString(greedy, strings.Repeat("GET k\r\n", 400))
		return c.awaitSurvivors(1)
	}},
	{name: "one reply too large", run: func(c *evictionFixture) string {
		c.do("setrange k 30000000 x")
		c.do("config set maxmemory-clients 1mb")
		_, _ = io.WriteString(c.connectClient("greedy"), "GET k\r\n")
		return c.awaitSurvivors(1)
	}},
	{name: "large replies that are read at once", buffered: true, run: func(c *evictionFixture) string {
		c.do("setrange k 600000 x")
		c.do("config set maxmemory-clients 300kb")
		reader := c.connectClient("reader")
		for range 20 {
			if got := reader.step(c.t, "strlen k", nil) + reader.step(c.t, "get k", nil); len(got) < 600_000 {
				return got
			}
		}
		return c.awaitSurvivors(0)
	}},
	{name: "a subscriber that does not read", run: func(c *evictionFixture) string {
		c.do("config set maxmemory-clients 1mb")
		c.connectClient("deaf").step(c.t, "subscribe ch", nil)
		eventually(c.t, "the subscriber is gone", func() error {
			if got := c.do("publish ch " + strings.Repeat("x", 100_000)); got != ": 0\n" {
				return errors.New(got)
			}
			return nil
		})
		return c.awaitSurvivors(1)
	}},
	{name: "a queue", run: func(c *evictionFixture) string {
		queue := c.connectClient("queue")
		queue.step(c.t, "multi", nil)
		for range 10 {
			queue.step(c.t, "set k "+strings.Repeat("x", 100_000), nil)
		}
		return c.do("config set maxmemory-clients 600000") + c.awaitSurvivors(1)
	}},
	{name: "watched keys and channels", run: func(c *evictionFixture) string {
		var names strings.Builder
		for i := range 5000 {
			fmt.Fprintf(&names, " %d", i)
		}
		c.connectClient("watching").step(c.t, "watch"+names.String(), nil)
		deaf := c.connectClient("listening")
		deaf.step(c.t, "subscribe"+names.String(), nil)
		for range 4999 {
			deaf.step(c.t, "< 1", nil)
		}
		c.do("config set maxmemory-clients 150000")
		return c.awaitSurvivors(2)
	}},
	{name: "a replica does not count", run: func(c *evictionFixture) string {
		c.do("config set maxmemory-clients 200kb")
		replica := dialCompat(c.t, c.addr)
		_, _ = io.WriteString(replica, "SYNC\r\n")
		eventually(c.t, "it is fed", func() error {
			if text := c.do("info replication"); !strings.Contains(text, "state=online") {
				return errors.New(text)
			}
			return nil
		})
		for range 10 {
			c.do("set k " + strings.Repeat("x", 100_000))
		}
		return c.awaitSurvivors(0)
	}},
	{name: "until the limit is gone", run: func(c *evictionFixture) string {
		c.do("config set maxmemory-clients 1mb")
		c.do("config set maxmemory-clients 0")
		c.sendIncompleteCommand("big", 3_000_000)
		return c.awaitSurvivors(0)
	}},
}

func TestClientEvictionLikeRedis(t *testing.T) {
	for _, e := range evictionScenarios {
		t.Run(e.name, func(t *testing.T) {
			if e.buffered && !hasEventLoop(t) {
				t.Skip("this system lacks epoll, which the event loop needs")
			}
			args := []string{"--repl-diskless-sync-delay", "0", "--save", ""}
			want := recording.Open(t).Answer("outcome", func() string { return e.run(newEvictionFixture(t, redisPeer(t, t.TempDir(), args...))) })
			if got := e.run(newEvictionFixture(t, testNode(t).Addr().String())); !recording.Equal(want, got) {
				t.Errorf("(- redis-server, + node)\n%s", cmp.Diff(want, got))
			}
			if e.buffered {
				return
			}
			if got := e.run(newEvictionFixture(t, nodeWithoutEventLoop(t).Addr().String())); !recording.Equal(want, got) {
				t.Errorf("without the event loop (- redis-server, + node)\n%s", cmp.Diff(want, got))
			}
		})
	}
}

func hasEventLoop(t *testing.T) bool {
	t.Helper()
	info := dialCompat(t, testNode(t).Addr().String()).step(t, "info server", nil)
	return strings.Contains(info, "multiplexing_api:epoll")
}

// nodeWithoutEventLoop returns a node that serves its clients without the event loop.
func nodeWithoutEventLoop(t *testing.T) *node.Node {
	t.Helper()
	n, err := node.Start(context.Background(), node.Config{
		Args: []string{"--bind", "127.0.0.1", "--port", "0", "--dir", t.TempDir(), "--save", "", "--repl-diskless-sync-delay", "0"},
		Net:  &host.SystemNet{}, AnyPort: true, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Kill)
	return n
}

// TestClientMemoryAddsUp lets clients of all kinds connect and leave while the limit changes.
func TestClientMemoryAddsUp(t *testing.T) {
	for name, n := range map[string]*node.Node{"loop": testNode(t), "streams": nodeWithoutEventLoop(t)} {
		t.Run(name, func(t *testing.T) {
			c := newEvictionFixture(t, n.Addr().String())
			c.do("setrange k 100000 x")
			var all sync.WaitGroup
			for i := range 8 {
				all.Go(func() { demand(t, n, i) })
			}
			for i := range 20 {
				c.do("config set maxmemory-clients " + []string{"1mb", "300kb", "0", "5%"}[i%4])
				c.do("publish ch " + strings.Repeat("m", 50_000))
			}
			c.do("config set maxmemory-clients 1mb")
			all.Wait()
			c.do("client no-evict off")
			eventually(t, "only the one who looks on counts", func() error {
				c.do("ping")
				if !parts(n).Enter() {
					return errors.New("the node has ended")
				}
				defer parts(n).Leave()
				sum := int64(0)
				for _, c := range parts(n).Clients.Connected() {
					sum += reflect.ValueOf(c).Elem().FieldByName("memoryAccount").FieldByName("bytes").Int()
				}
				if len(parts(n).Clients.Connected()) != 1 || sum == 0 || sum != parts(n).Clients.CountedBytes() {
					return fmt.Errorf("%d clients, %d bytes, in all %d", len(parts(n).Clients.Connected()), sum, parts(n).Clients.CountedBytes())
				}
				return nil
			})
		})
	}
}

// demand connects one client after another. Each asks for too much and leaves.
func demand(t *testing.T, n *node.Node, kind int) {
	for range 10 {
		conn := dialRaw(t, n)
		switch kind % 4 {
		case 0:
			fillFrom(conn, 400_000)
			_, _ = io.WriteString(conn, "x\r\n")
		case 1:
			_, _ = io.WriteString(conn, strings.Repeat("GET k\r\n", 20))
		case 2:
			_, _ = io.WriteString(conn, "SUBSCRIBE ch\r\n")
		case 3:
			_, _ = io.WriteString(conn, "CLIENT NO-EVICT ON\r\nWATCH a b\r\nMULTI\r\nSET k2 "+strings.Repeat("x", 1000)+"\r\nBLPOP q 0\r\n")
		}
		_, _ = conn.r.ReadByte() // a reply, or the end of the connection
		conn.Close()
	}
}
