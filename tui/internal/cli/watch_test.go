//go:build linux

package cli

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/collect"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/watch"
)

func TestWatchRefusesBadArguments(t *testing.T) {
	run := statusChecker(t)
	run(exitUsage, "such as 7001-7006", "watch", "7006-7001")
	run(exitUsage, "such as 7001-7006", "watch", "70000")
	run(exitUsage, "at most 150 nodes", "watch", "1-65535")
	run(exitUsage, "redis://HOST:PORT", "watch", "http://127.0.0.1")
	run(exitUsage, "rediss://", "watch", "7001", "--insecure")
}

func TestWatchPrintsChangesAsJSON(t *testing.T) {
	l := inproc.Run(t, lab.Single())
	addr := l.MustNode("node-1").Addr()
	cmd := programCmd(t, "watch", "--json", addr)
	first, rest := startAndReadLine(t, cmd)
	if err := l.MustNode("node-1").Kill(); err != nil {
		t.Fatal(err)
	}
	var states []string
	for lines := json.NewDecoder(io.MultiReader(strings.NewReader(first), rest)); !slices.Contains(states, "stopped"); {
		var c watch.Change
		if err := lines.Decode(&c); err != nil {
			t.Fatalf("after %q: %v", states, err)
		}
		if c.Node == addr && c.State != "silent" { // as it may be on a busy machine
			states = append(states, c.State)
		}
	}
	if err := errors.Join(cmd.Process.Signal(os.Interrupt), cmd.Wait()); err != nil {
		t.Errorf("after Ctrl-C: %v, want status 0", err)
	}
}

// documentedCommands matches what WATCH.md says that servers get. MONITOR leaves out CONFIG GET.
var documentedCommands = regexp.MustCompile(`(?i)^"(auth|hello|info|cluster" "(info|nodes)|client" "info)"`)

// TestWatchOnlyReads also takes the servers in REDISLAB_TEST_SERVERS.
func TestWatchOnlyReads(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	for i, server := range append([]string{testset.Peer(t, "redis-server")}, filepath.SplitList(os.Getenv(recording.ServersVariable))...) {
		t.Run(fmt.Sprint("server-", i), func(t *testing.T) {
			if inNamespace(t) {
				checkMonitor(t, server)
			}
		})
	}
}

func checkMonitor(t *testing.T, server string) {
	l := newLearner(t)
	t.Log(l.run(server + " --version"))
	l.run(`export REDISCLI_AUTH=hunter22; start() { p=$1; shift; mkdir $p; ` + server + ` --port $p --dir $p --daemonize yes \
		--requirepass hunter22 --masterauth hunter22 --repl-diskless-sync-delay 0 "$@"; until redis-cli -p $p ping; do :; done; }
		start 6001; start 6002 --replicaof 127.0.0.1 6001; for p in 7001 7002 7003; do start $p --cluster-enabled yes; done`)
	var own sync.Map
	monitors := map[int]*bufio.Reader{}
	for _, port := range []int{6001, 6002, 7001, 7002, 7003} {
		conn, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", port))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		fmt.Fprint(conn, "AUTH hunter22\r\nMONITOR\r\n")
		monitors[port] = bufio.NewReader(conn)
	}
	l.startWatch(func(o *watch.Options) {
		o.Connect.Login.Password = "hunter22"
		o.Connect.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, network, addr)
			if err == nil {
				own.Store(conn.LocalAddr().String(), true)
			}
			return conn, err
		}
	})
	l.reads("in no cluster")
	l.run("redis-cli --cluster create 127.0.0.1:700{1..3} --cluster-yes")
	l.reads("✓ slots served")
	l.reads("Replication", "✓ in sync")
	for port, monitor := range monitors {
		l.run(fmt.Sprint("redis-cli -p ", port, " echo the-end"))
		var times []float64
		most := 0
		for line := ""; !strings.Contains(line, "the-end"); {
			var err error
			if line, err = monitor.ReadString('\n'); err != nil {
				t.Fatal(err)
			}
			m := regexp.MustCompile(`^\+([\d.]+) \[\d+ (\S+)\] (.*)`).FindStringSubmatch(line)
			if _, isOwn := own.Load(append(m, "", "", "")[2]); !isOwn {
				continue
			}
			if !documentedCommands.MatchString(m[3]) {
				t.Errorf("%d got %s, which isn't documented", port, m[3])
			}
			at, _ := strconv.ParseFloat(m[1], 64)
			times = append(times, at)
			first, _ := slices.BinarySearch(times, at-1)
			most = max(most, len(times)-first)
		}
		if t.Logf("%d: %d commands, at most %d in a second", port, len(times), most); len(times) < 5 || most > collect.MaxCommandsPerSecond {
			t.Errorf("%d got %d commands, and up to %d in a second", port, len(times), most)
		}
	}
}

// BenchmarkWatch draws a cluster of 58 real servers and a replication pair. One of the 60 is frozen. The changes are those of the replica.
func BenchmarkWatch(b *testing.B) {
	if !inNamespace(b) {
		b.Skip("it has run in a namespace, whose figures -v shows")
	}
	l := newLearner(b)
	l.run(`start() { p=$1; shift; mkdir $p; redis-server --port $p --dir $p --daemonize yes --logfile log "$@"; until redis-cli -p $p ping; do :; done; }
		start 6001; start 6002; for p in {7001..7058}; do start $p --cluster-enabled yes; done
		redis-cli --cluster create 127.0.0.1:{7001..7058} --cluster-replicas 1 --cluster-yes`)
	l.startWatch(nil)
	l.reads("✓ in sync ✓ slots served")
	l.run("kill -STOP $(redis-cli -p 7058 info | grep process_id | tr -dc 0-9)")
	cpu := func() time.Duration {
		var usage syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // these arguments are valid
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	began, used := time.Now(), cpu()
	var slowest time.Duration
	for i := range 20 {
		command, want := "replicaof 127.0.0.1 6001", view.Replica
		if i%2 == 1 {
			command, want = "replicaof no one", view.Master
		}
		l.run("redis-cli -p 6002 " + command)
		changed, isShown := time.Now(), false
		l.await(func() string {
			l.page.View()
			if !isShown && slices.ContainsFunc(l.shot.Groups, func(g watch.Group) bool { return g.View.Node("127.0.0.1:6002").Role == want }) {
				slowest, isShown = max(slowest, time.Since(changed)), true
			}
			if !isShown || time.Since(changed) < 2*time.Second+time.Duration(i)*37*time.Millisecond { // so that changes meet every phase of the polls
				return "the change isn't shown"
			}
			return ""
		})
	}
	status, _ := os.ReadFile("/proc/self/status")
	peak, _ := strconv.Atoi(string(regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(status)[1]))
	b.ReportMetric(float64(cpu()-used)/float64(time.Since(began)), "cores")
	b.ReportMetric(float64(peak)/1024, "peak-MB")
	b.ReportMetric(float64(slowest.Milliseconds()), "slowest-change-ms")
}
