package follow_test

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/lab"
	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/lab/view"
	"redislab/node/resp"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/follow"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/widget"
	"redislab/tui/internal/watch"
)

const watchedPassword = "hunter22"

// watchScreen is the page on a Watcher of a lab in simulated time.
type watchScreen struct {
	*follow.Model
	t       *testing.T
	common  *page.Common
	watcher *watch.Watcher
	shot    *watch.Snapshot
	lessons []string

	mu   sync.Mutex
	sent map[string][]sentCommand // by address
	edit func([]byte)             // changes the nodes' replies in place; may be nil
}

type sentCommand struct {
	at   time.Time
	text string
}

// tappedConn records the commands for a node.
type tappedConn struct {
	net.Conn
	addr   string
	screen *watchScreen
}

func (c tappedConn) Write(p []byte) (int, error) {
	v, _ := resp.ReadValue(bufio.NewReader(bytes.NewReader(p))) // an empty command isn't documented
	c.screen.mu.Lock()
	c.screen.sent[c.addr] = append(c.screen.sent[c.addr], sentCommand{time.Now(), strings.Join(v.Strings(), " ")})
	c.screen.mu.Unlock()
	return c.Conn.Write(p)
}

func (c tappedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.screen.edit != nil {
		c.screen.edit(p[:n])
	}
	return n, err
}

// openWatch watches the nodes that one node leads to. change may be nil.
func openWatch(t *testing.T, l *lab.Lab, first string, change func(*watchScreen, *watch.Options)) *watchScreen {
	s := &watchScreen{t: t, common: page.NewCommon(golden.PlainTheme(), say.En), sent: map[string][]sentCommand{}}
	for _, ex := range exercises.All() {
		s.lessons = append(s.lessons, ex.ID)
	}
	var o watch.Options
	o.Connect.Dial = func(ctx context.Context, _, addr string) (net.Conn, error) {
		conn, err := l.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
		if err != nil {
			return nil, err
		}
		return tappedConn{conn, addr, s}, nil
	}
	if change != nil {
		change(s, &o)
	}
	if first != "" {
		var err error
		o.Targets, err = watch.ParseTargets([]string{l.MustNode(first).Addr()}, o.Connect)
		checkErr(t, err)
	}
	s.watcher = watch.Start(t.Context(), o)
	s.Model = follow.New(s.common, s.watcher)
	return s
}

func checkErr(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// until shows snapshots until a condition holds, and returns how long that took.
func (s *watchScreen) until(what string, holds func() bool) time.Duration {
	s.t.Helper()
	began := time.Now()
	for s.shot == nil || !holds() {
		if time.Since(began) > 2*time.Minute {
			s.t.Fatalf("never saw %s:\n%s", what, s.View())
		}
		s.shot = <-s.watcher.Snapshots()
		s.Show(s.shot)
		for _, g := range s.shot.Groups {
			if !slices.Contains(s.lessons, g.Next.Lesson) {
				s.t.Fatalf("the suggestion %q names the lesson %q, which doesn't exist", g.Next.Text.En, g.Next.Lesson)
			}
		}
	}
	return time.Since(began)
}

func (s *watchScreen) has(text string) bool {
	return strings.Contains(strings.Join(strings.Fields(s.View()), " "), text)
}

// reads waits until the page has all texts, and checks that it fits in both languages.
func (s *watchScreen) reads(texts ...string) time.Duration {
	s.t.Helper()
	took := s.until(fmt.Sprintf("%q", texts), func() bool { return !slices.ContainsFunc(texts, func(text string) bool { return !s.has(text) }) })
	for _, lang := range []say.Lang{say.Zh, say.En} {
		s.common.SetLang(lang)
		lines := strings.Split(widget.ToASCII(s.View()), "\n")
		if len(lines) != page.MinHeight || widget.MaxWidth(lines) != page.MinWidth || strings.Contains(s.View(), "%!") {
			s.t.Errorf("the page isn't 80×24, or has a bad format:\n%s", s.View())
		}
	}
	if i := strings.IndexFunc(widget.ToASCII(s.View()), func(r rune) bool { return r > '~' && !strings.ContainsRune("中文", r) }); i >= 0 {
		s.t.Errorf("with --ascii, the page has %q", widget.ToASCII(s.View())[i:i+3])
	}
	return took
}

func (s *watchScreen) press(keys ...string) {
	for _, key := range widget.Press(keys...) {
		s.HandleKey(key)
	}
}

func (s *watchScreen) node(n *lab.Node) (v view.NodeView) {
	for _, g := range s.shot.Groups {
		if v = g.View.Node(n.Addr()); v.ID != "" {
			break
		}
	}
	return v
}

var documentedCommand = regexp.MustCompile(`(?i)^(auth|hello|info|config get|client info|cluster (info|nodes)|pubsub numsub|p?subscribe|` +
	`sentinel (myid|masters|replicas|sentinels|ckquorum))\b`)

// end closes the page, and checks all that it has sent.
func (s *watchScreen) end() {
	s.CancelBackgroundWork()
	for addr, sent := range s.sent {
		for i, c := range sent {
			if !documentedCommand.MatchString(c.text) {
				s.t.Errorf("%s got %q, which isn't documented", addr, c.text)
			}
			if i >= collect.MaxCommandsPerSecond && c.at.Sub(sent[i-collect.MaxCommandsPerSecond].at) <= time.Second {
				s.t.Fatalf("%s got more than ten commands in a second: %v", addr, sent[i-collect.MaxCommandsPerSecond:i+1])
			}
		}
	}
}

func TestSentinelFailover(t *testing.T) {
	t.Chdir(t.TempDir())
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		s, old := openWatch(t, l, "node-1", nil), l.MustNode("node-1")
		defer s.end()
		s.reads("✓ in sync ✓ quorum ○ failover", "quorum 2 of 3")
		s.press("a")
		s.reads(`rdb.Info(ctx, "replication")`, "master_link_status:up")
		s.press("esc", "w")
		var in evidence.Input
		checkErr(t, in.AddPaths(s.shot.At.Format("redis-20060102-150405")))
		if r, err := in.Explain(); err != nil || len(r.Nodes) != 6 || r.Verdict == verdict.NotJudged {
			t.Errorf("explain says of the saved folder: %+v, %v; want a verdict on six nodes", r, err)
		}
		s.press("esc")

		checkErr(t, old.Kill())
		if took := s.reads("stopped", "○ in sync"); took > time.Second {
			t.Errorf("the kill is shown after %v, want a second at most", took)
		}
		s.reads("✓switch", "✓ failover", "replaced "+old.Addr()+" about")
		s.press("e")
		s.reads("down-after")
		s.press("esc")
		checkErr(t, old.Restart(t.Context()))
		s.reads("✓ old master back", old.Addr()+" now replicates")

		checkErr(t, l.MustNode("sentinel-2").Kill())
		checkErr(t, l.MustNode("sentinel-3").Kill())
		s.reads("○ quorum")
		s.press("d")
		s.until("four nodes", func() bool { return len(s.shot.Groups[0].Nodes) == 4 })
	})
}

func TestClusterMilestones(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) {
		s := openWatch(t, l, "node-1", nil)
		defer s.end()
		s.reads("✓ in sync ✓ slots served ○ failover ○ old master back ○ slots moved")
		checkErr(t, l.MustNode("node-3").Kill())
		s.reads("○ slots served")
		s.reads("✓ slots served ✓ failover ○ old master back ○ slots moved")
		_, err := l.MoveSlots(t.Context(), lab.Move{From: "node-1", To: "node-2", Count: 7})
		checkErr(t, err)
		s.reads("✓ slots moved", "slots moved so far: 7,")
	})
}

func TestOutageLeadsUntilItIsDismissed(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		s, master := openWatch(t, l, "node-1", nil), l.MustNode("node-1")
		defer s.end()
		s.reads("✓ in sync")
		checkErr(t, master.Kill())
		outage := "old master back ✗ Outage: the master " + master.Addr() + " has stopped."
		s.reads(outage, "REPLICAOF NO ONE")
		checkErr(t, l.MustNode("node-2").Kill())
		s.reads(outage, "No replica answers either", "d dismiss")
		s.press("d")
		s.until("the dismissal", func() bool { return !s.has("Outage") })
	})
}

func TestFrozenNodeDelaysNothing(t *testing.T) {
	inproc.Simulate(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab) {
		s, frozen, other := openWatch(t, l, "node-1", nil), l.MustNode("node-2"), l.MustNode("node-3")
		defer s.end()
		s.reads("✓ in sync")
		checkErr(t, frozen.Pause())
		s.reads("no answer", "○ in sync")
		checkErr(t, other.Do(t.Context(), "REPLICAOF", "NO", "ONE").Err())
		if took := s.until("the new master", func() bool { return s.node(other).Role == view.Master }); took > time.Second {
			t.Errorf("the change is shown after %v, want a second at most", took)
		}
		s.until("two groups", func() bool { return len(s.shot.Groups) == 2 })
		s.reads("Replication", "Single nodes")
		if s.has("✓ failover") {
			t.Errorf("a promotion beside a working master counts as a failover:\n%s", s.View())
		}
		checkErr(t, frozen.Resume())
	})
}

func TestPasswordIsAskedForAndHidden(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		s := openWatch(t, l, "node-1", func(s *watchScreen, _ *watch.Options) {
			s.edit = func(reply []byte) { // of the same length
				copy(reply, bytes.Replace(reply, []byte("redis_git_sha1:00000000"), []byte("\x1b]0;x\a\x1b[2J\u009b:  "+watchedPassword), 1))
			}
		})
		defer s.end()
		s.reads("A password is needed", "NOAUTH")
		s.press("p")
		s.HandleKey(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(watchedPassword)})
		if s.has(watchedPassword) {
			t.Errorf("the password shows while it is typed:\n%s", s.View())
		}
		s.press("enter")
		s.reads("MASTER")
		s.common.SetSize(80, 400)
		s.press("o")
		if view := s.View(); !strings.Contains(view, "(hidden)") || strings.Contains(view, watchedPassword) || strings.ContainsAny(view, "\x1b\a\u009b") {
			t.Errorf("want INFO without the password and control characters: %.3000q", view)
		}
	}, lab.WithPassword(watchedPassword))
}

func TestTypedPasswordStaysFromUnnamedLoopbackPeers(t *testing.T) {
	inproc.Simulate(t, lab.OneToMany(1), func(t *testing.T, l *lab.Lab) {
		s, peer := openWatch(t, l, "node-1", nil), l.MustNode("node-2").Addr()
		defer s.end()
		s.reads("A password is needed")
		s.watcher.SetPassword(watchedPassword)
		s.reads("A password is needed to look at " + peer)
		began := time.Now()
		s.until("some more polls", func() bool { return time.Since(began) > 5*time.Second })
		if !s.has("A password is needed") {
			t.Errorf("%s has got the password unasked:\n%s", peer, s.View())
		}
		s.watcher.SetPassword(watchedPassword)
		s.reads("✓ in sync")
	}, lab.WithPassword(watchedPassword))
}

func TestOwnProcesses(t *testing.T) {
	folder := t.TempDir()
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		n := l.MustNode("node-1")
		write := func(name, text string) {
			checkErr(t, os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600))
			checkErr(t, os.Chtimes(filepath.Join(folder, name), time.Now(), time.Now()))
		}
		write("first.conf", fmt.Sprintf("port %d\nrequirepass %s\n", n.Port(), watchedPassword))
		s := openWatch(t, l, "", func(_ *watchScreen, o *watch.Options) {
			o.Checker = new(inproc.Backend)
			o.Scan = func() (watch.Scan, error) {
				return watch.Scan{Servers: []watch.Process{{PID: 4711, Addr: n.Addr()}}, Folders: []string{folder}}, nil
			}
		})
		defer s.end()
		s.reads("MASTER", "No known problem") // with the password from its file

		checkErr(t, n.Do(t.Context(), "REPLICAOF", "192.0.2.7", "6379").Err())
		s.reads("192.0.2.7:6379, which is not an address of this machine")
		checkErr(t, n.Do(t.Context(), "REPLICAOF", "NO", "ONE").Err())

		info, err := n.Do(t.Context(), "INFO", "server").Text()
		checkErr(t, err)
		checkErr(t, os.Chtimes(view.ParseInfo(info)["config_file"], time.Now(), time.Now()))
		s.reads("redis.conf has changed since", "Restart that node")

		write("second.conf", "port 7002\nappendonly maybe\n") // a guess comes after that finding
		s.reads("second.conf: line 2, `appendonly maybe`")
		write("second.conf", "port 7002\nappendonly yes\nlogfile second.log\n")
		s.press("f")
		s.reads("None of your nodes runs with", "second.conf yet")
		s.press("f")
		write("second.log", "9:C 01 Jan 2000 00:00:09.000 # oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo\n"+
			"9:M 01 Jan 2000 00:00:09.001 # Failed listening on port 7002 (TCP), aborting.\n")
		s.reads("A node exited at once", "Failed", "7002", "its own `port`")
		s.press("d")
		s.until("the dismissal", func() bool { return !s.has("exited at once") })
	}, lab.WithPassword(watchedPassword))
}

func TestWhatOnlyWatchingShows(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		n := l.MustNode("node-1")
		var isSuspended atomic.Bool
		s := openWatch(t, l, "", func(_ *watchScreen, o *watch.Options) {
			o.Scan = func() (watch.Scan, error) {
				return watch.Scan{Servers: []watch.Process{{PID: 4711, Addr: n.Addr(), IsSuspended: isSuspended.Load()}}}, nil
			}
		})
		defer s.end()
		s.reads("No known problem")
		began := time.Now()
		s.until("two samples", func() bool { return time.Since(began) > collect.DefaultInterval })
		n.Do(t.Context(), "SLAVEOF", "127.0.0.1:6379")
		s.reads("has just refused SLAVEOF", "a host and a port as two words")
		s.reads("No known problem")

		checkErr(t, n.Do(t.Context(), "SET", "k", "v").Err())
		s.reads("1 key")
		checkErr(t, n.Kill())
		checkErr(t, n.Restart(t.Context()))
		s.reads("its key count fell", "→ Copy the data files now", "d dismiss")
		s.watcher.Dismiss()

		checkErr(t, n.Do(t.Context(), "REPLICAOF", "192.0.2.7", "6379").Err())
		s.reads("replica of")
		checkErr(t, n.Kill())
		checkErr(t, n.Restart(t.Context()))
		s.reads("was a replica of 192.0.2.7:6379, and has restarted as a master")

		checkErr(t, n.Pause())
		isSuspended.Store(true)
		s.reads("is suspended", "kill -CONT 4711")
		checkErr(t, n.Resume())
	})
}

func TestOnlyOwnMachineIsDialed(t *testing.T) {
	inproc.Simulate(t, lab.OneToMany(1), func(t *testing.T, l *lab.Lab) {
		replica := l.MustNode("node-2")
		checkErr(t, replica.Do(t.Context(), "REPLICAOF", "192.0.2.7", "6379").Err())
		s := openWatch(t, l, "", func(_ *watchScreen, o *watch.Options) {
			dial := o.Connect.Dial
			o.Connect.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
				if addr != replica.Addr() {
					t.Errorf("it dialed %s, want only the user's process", addr)
				}
				return dial(ctx, network, addr)
			}
			o.Scan = func() (watch.Scan, error) {
				return watch.Scan{Servers: []watch.Process{{PID: 4711, Addr: replica.Addr()}}}, nil
			}
		})
		defer s.end()
		s.reads("not an address of this machine")
	})
}

func TestAsksForPortsIfItCannotListProcesses(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		s := openWatch(t, l, "", nil)
		defer s.end()
		s.reads("doesn't list your processes", "Ports or URLs")
		s.HandleKey(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(l.MustNode("node-1").Addr())})
		s.press("enter")
		s.reads("MASTER")
	})
}

func TestMemoryStaysOverAnHourOfFailovers(t *testing.T) {
	testset.Release.Only(t)
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		s := openWatch(t, l, "node-1", nil)
		s.reads("✓ quorum")
		heap := func() int64 {
			var stats runtime.MemStats
			s.mu.Lock()
			clear(s.sent)
			s.mu.Unlock()
			runtime.GC()
			runtime.GC()
			runtime.ReadMemStats(&stats)
			return int64(stats.HeapAlloc)
		}
		failovers := 0
		for began := time.Now(); time.Since(began) < time.Hour; failovers++ {
			old, turn := l.Master(t), time.Now()
			checkErr(t, old.Kill())
			s.reads("replaced " + old.Addr())
			checkErr(t, old.Restart(t.Context()))
			s.reads(old.Addr() + " now replicates")
			s.until("a minute", func() bool { return time.Since(turn) > time.Minute })
		}
		withWatcher := heap()
		s.CancelBackgroundWork()
		s.Model, s.watcher, s.shot = nil, nil, nil
		held := withWatcher - heap()
		if t.Logf("after %d failovers, it holds %d kB", failovers, held>>10); held > 4<<20 {
			t.Errorf("the page and its Watcher hold %d bytes, want at most 4 MB", held)
		}
	})
}

func TestNoticeCoversNoFinding(t *testing.T) {
	t.Chdir(t.TempDir())
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		s := openWatch(t, l, "node-1", nil)
		defer s.end()
		s.reads("✓ in sync")
		s.press("w")
		checkErr(t, l.MustNode("node-1").Kill())
		s.reads("Saved in", "✗")
		withNotice := s.View()
		s.press("z") // any key ends the notice
		lines := strings.Split(s.View(), "\n")
		for _, line := range lines[len(lines)-3:] {
			if !strings.Contains(withNotice, line) {
				t.Errorf("want %q beside the notice:\n%s", line, withNotice)
			}
		}
	})
}
