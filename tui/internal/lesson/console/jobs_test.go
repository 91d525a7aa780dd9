package console

import (
	"context"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/tui/internal/lesson/transcript"
)

// labConsole is a console on a lab in simulated time.
type labConsole struct {
	Model
	t    *testing.T
	msgs chan tea.Msg
}

func newLabConsole(t *testing.T, l *lab.Lab) *labConsole {
	dial := func(ctx context.Context, addr string) (net.Conn, error) {
		return l.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
	}
	c := &labConsole{New(dial, say.En, transcript.New()), t, make(chan tea.Msg, 16)}
	var targets []Target
	for _, n := range l.Nodes() {
		targets = append(targets, Target{ID: n.ID(), Addr: n.Addr()})
	}
	c.SetTargets(append(targets, Target{ID: "lab", Line: l.Exec, Complete: l.Parts().Commands.Shell().Completions}))
	t.Cleanup(func() { c.Close(); synctest.Wait() })
	return c
}

func (c *labConsole) send(msg tea.Msg) {
	var cmd tea.Cmd
	if c.Model, cmd = c.Update(msg); cmd != nil {
		go func() { c.msgs <- cmd() }()
	}
}

func (c *labConsole) enter(line string) { c.SetLine(line); c.send(enterKey) }

func (c *labConsole) clear() { c.log = transcript.New() }

func (c *labConsole) text() string { return strings.Join(c.outputLines(), "\n") }

func (c *labConsole) waitUntil(met func() bool) {
	c.t.Helper()
	for timeout := time.After(2 * time.Minute); !met(); {
		select {
		case msg := <-c.msgs:
			c.send(msg)
		case <-timeout:
			c.t.Fatalf("timeout; the console shows:\n%s", c.text())
		}
	}
}

func (c *labConsole) waitFor(text string) {
	c.t.Helper()
	c.waitUntil(func() bool { return strings.Contains(c.text(), text) })
}

func TestKillDuringBackgroundReshard(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		c := newLabConsole(t, l)
		c.enter("@lab reshard 100 node-1 node-2 over 20s")
		c.Interrupt()
		c.enter("@lab wait 5s")
		c.enter("@lab kill node-2")
		c.waitFor("(ended) reshard 100 node-1 node-2 over 20s\n(error)")
		if got := l.Scenario().String(); !strings.Contains(got, "over 20s &\n") {
			t.Errorf("want the reshard in the background:\n%s", got)
		}
		c.enter("redis-cli -r -1 -i 1 ping &")
		c.waitFor("PONG\nPONG")
		c.enter("echo hi")
		c.waitFor(`"hi"`)
		c.Cancel()
		c.waitFor("ping &\n(stopped)")
	})
}

func TestBackgroundJobAsks(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 0).Unassembled(), func(t *testing.T, l *lab.Lab) {
		c := newLabConsole(t, l)
		c.enter("redis-cli --cluster create node-1 node-2 node-3 &")
		c.waitFor("(type 'yes' to accept)")
		c.enter("yes")
		c.waitFor("All 16384 slots covered")
	})
}

func TestTabCompletesPrograms(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(1, 0), func(t *testing.T, l *lab.Lab) {
		c, n := newLabConsole(t, l), l.Nodes()[0]
		for line, more := range map[string]string{
			"./redis-ser": "ver ", "redis-cli --cluster res": "hard ", "redis-cli --cluster-y": "es ", "cat node-": "1/",
			"redis-server node-1/redis.c": "onf ", "$ cat redis.l": "og ",
			"redis-cli --cluster check ": n.Addr() + " ", "redis-cli --cluster del-node node-1 ": n.ClusterID() + " ",
		} {
			c.SetLine(line)
			if cmd := c.Complete(); cmd != nil {
				c.send(cmd())
			}
			if c.Line() != line+more {
				t.Errorf("%q became %q, want %q", line, c.Line(), line+more)
			}
		}
	})
}
