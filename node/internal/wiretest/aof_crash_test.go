package wiretest

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/node"
	"redislab/node/engine/persist"
	"redislab/node/internal/part/clients"
	"redislab/node/io/transport"
	"redislab/node/testkit/testset"
)

// manualClock moves only when the test moves it, and its timers never fire: the test does the work of the node's cron.
type manualClock struct {
	mu  sync.Mutex
	now time.Time
}

func (c *manualClock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

func (c *manualClock) advance(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
}

type noopTimer struct{}

func (noopTimer) Stop() bool { return true }

func (*manualClock) AfterFunc(time.Duration, func()) node.Timer { return noopTimer{} }

// clientlessNet is a network without clients.
type clientlessNet struct{}

func (clientlessNet) Dial(context.Context, string, string) (net.Conn, error) {
	return nil, net.ErrClosed
}

func (clientlessNet) Listen(string, string) (net.Listener, error) {
	return &idleListener{closed: make(chan struct{})}, nil
}

type idleListener struct {
	once   sync.Once
	closed chan struct{}
}

func (l *idleListener) Accept() (net.Conn, error) { <-l.closed; return nil, net.ErrClosed }
func (l *idleListener) Close() error              { l.once.Do(func() { close(l.closed) }); return nil }
func (l *idleListener) Addr() net.Addr            { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }

// noopTransport is the transport of a client whose output the test reads itself.
type noopTransport struct{ transport.Conn }

func (noopTransport) Notify() {}
func (noopTransport) Cut()    {}

// crashRun is a node on a disk that stops again and again. Its commands append 0, 1, 2 … to a list and store the last number in other
// keys, so that the remaining data shows which commands it comes from.
type crashRun struct {
	t            *testing.T
	name         string
	r            *rand.Rand
	fsync        string
	powerFailure bool // a power failure instead of kill -9
	disk         *persist.Memory
	clock        *manualClock
	nextCommand  int         // number of the next command
	ackTimes     []time.Time // when each earlier command was answered
	dir          string
	starts       int
}

func (c *crashRun) start() (*node.Node, *clients.Client) {
	c.starts++
	n, err := node.Start(context.Background(), node.Config{
		Args: []string{"--dir", c.dir, "--save", "", "--appendonly", "yes", "--appendfsync", c.fsync, "--port", "1",
			"--aof-timestamp-enabled", []string{"yes", "no"}[c.r.IntN(2)], "--aof-use-rdb-preamble", []string{"yes", "no"}[c.r.IntN(2)]},
		Net: clientlessNet{}, Clock: c.clock, Files: c.disk, Seed: c.r.Uint64() | 1, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		if c.disk.Stopped() {
			return nil, nil
		}
		c.t.Fatalf("%s: start %d: %v", c.name, c.starts, err)
	}
	if !parts(n).Enter() {
		return nil, nil
	}
	defer parts(n).Leave()
	return n, parts(n).Clients.NewClient(noopTransport{}, "?:0", "?:0")
}

// do sends commands and returns the replies, "" when the node has ended.
func (c *crashRun) do(n *node.Node, from *clients.Client, lines ...string) string {
	if !parts(n).Enter() {
		return ""
	}
	from.Feed([]byte(strings.Join(lines, "\r\n") + "\r\n"))
	parts(n).Leave()
	if !parts(n).Enter() {
		return ""
	}
	defer parts(n).Leave()
	out, _ := from.Take()
	return string(out)
}

// awaitDiskIdle waits until the disk has finished its background work, as if the disk were fast.
func (c *crashRun) awaitDiskIdle(n *node.Node) {
	for parts(n).Enter() {
		idle := parts(n).Disk.AOF.Info().PendingSyncs == 0
		parts(n).Leave()
		if idle {
			return
		}
		runtime.Gosched()
	}
}

// writeUntilDiskStops sends commands until the disk stops or enough have been sent.
func (c *crashRun) writeUntilDiskStops(n *node.Node, from *clients.Client) {
	for range c.r.IntN(60) {
		c.awaitDiskIdle(n)
		if parts(n).Enter() {
			parts(n).Disk.AOFCron()
			parts(n).Leave()
		}
		c.awaitDiskIdle(n)
		switch c.r.IntN(12) {
		case 0:
			c.do(n, from, "BGREWRITEAOF")
			c.awaitDiskIdle(n)
		case 1:
			runtime.Gosched()
		}
		lines := []string{fmt.Sprintf("RPUSH log %d", c.nextCommand), fmt.Sprintf("SET last %d PX 100000000", c.nextCommand), fmt.Sprintf("HSET h f%d %d", c.nextCommand%5, c.nextCommand)}
		reply := c.do(n, from, append(append([]string{"MULTI"}, lines...), "EXEC")...)
		c.nextCommand++
		if !strings.Contains(reply, "*3\r\n:") || c.fsync != "always" && c.disk.Stopped() {
			return // the node has ended, or refuses to write
		}
		c.ackTimes = append(c.ackTimes, c.clock.Now())
		c.clock.advance(time.Duration(c.r.IntN(300)) * time.Millisecond)
	}
}

// durableCount returns how many commands must have survived.
func (c *crashRun) durableCount() int {
	n := len(c.ackTimes)
	switch {
	case !c.powerFailure || c.fsync == "always":
		return n
	case c.fsync == "no":
		return 0
	}
	for n > 0 && c.clock.Now().Sub(c.ackTimes[n-1]) < 2*time.Second {
		n--
	}
	return n
}

// checkAfterRestart compares the data after a restart with what must have survived, and continues from there.
func (c *crashRun) checkAfterRestart(n *node.Node, from *clients.Client, least int) {
	list := strings.Fields(c.do(n, from, "LRANGE log 0 -1"))
	count := (len(list) - 1) / 2
	for i := range count {
		if list[2+2*i] != fmt.Sprint(i) {
			c.t.Fatalf("%s: start %d: element %d is %s; want %d", c.name, c.starts, i, list[2+2*i], i)
		}
	}
	if count < least || count > c.nextCommand {
		c.t.Fatalf("%s: start %d: %d commands are left, of %d sent %d must be", c.name, c.starts, count, c.nextCommand, least)
	}
	if count > 0 {
		want := fmt.Sprintf("%d", count-1)
		got := strings.Fields(c.do(n, from, "GET last", fmt.Sprintf("HGET h f%d", (count-1)%5)))
		if len(got) != 4 || got[1] != want || got[3] != want {
			c.t.Fatalf("%s: start %d: after %d commands the other keys are %q; want 4 values, the second and fourth being %v", c.name, c.starts, count, got, want)
		}
	}
	c.nextCommand = count
	c.ackTimes = c.ackTimes[:0]
	for range count {
		c.ackTimes = append(c.ackTimes, time.Time{})
	}
}

// TestAOFCrashes stops the disk a thousand times, after any byte of any file, and restarts from what is left.
func TestAOFCrashes(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	seeds := uint64(250)
	if !testset.Full() {
		seeds = 25
	}
	for seed := range seeds {
		r := rand.New(rand.NewPCG(seed, 270))
		c := &crashRun{t: t, r: r, fsync: []string{"always", "always", "everysec", "no"}[seed%4], powerFailure: seed%8 >= 4, dir: dir,
			disk: persist.NewMemory(dir), clock: &manualClock{now: time.Unix(1_700_000_000, 0)}}
		c.name = fmt.Sprintf("seed %d, appendfsync %s, power failure %v", seed, c.fsync, c.powerFailure)
		for range 4 {
			c.disk.StopAfter(int64(1 + r.IntN(9000)))
			if n, from := c.start(); n != nil {
				c.writeUntilDiskStops(n, from)
				n.Kill()
			}
			least := c.durableCount()
			var loses *rand.Rand
			if c.powerFailure {
				loses = r
			}
			c.disk = c.disk.Restart(loses)
			n, from := c.start()
			c.checkAfterRestart(n, from, least)
			n.Kill()
		}
	}
}
