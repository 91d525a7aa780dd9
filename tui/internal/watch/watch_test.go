package watch_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/watch"
)

func TestMain(m *testing.M) {
	testset.OneThreadIfQuick()
	m.Run()
}

// watched is a Watcher of a lab in simulated time.
type watched struct {
	*watch.Watcher
	t        *testing.T
	lab      *lab.Lab
	reporter watch.Reporter
	shot     *watch.Snapshot
}

func dialerOf(l *lab.Lab) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, _, addr string) (net.Conn, error) {
		return l.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
	}
}

func startWatching(t *testing.T, l *lab.Lab, o watch.Options) *watched {
	if o.Connect.Dial == nil {
		o.Connect.Dial = dialerOf(l)
	}
	return &watched{Watcher: watch.Start(t.Context(), o), t: t, lab: l, reporter: watch.Reporter{Lang: say.En}}
}

// asProcesses lists a lab's nodes as the user's own processes, with IDs from 100.
func asProcesses(l *lab.Lab, folders ...string) watch.Options {
	scan := func() (watch.Scan, error) {
		s := watch.Scan{Folders: folders}
		for i, n := range l.Nodes() {
			p := watch.Process{PID: 100 + i, Addr: n.Addr(), IsSuspended: n.State() == view.StatePaused}
			if p.IsSuspended || n.State() == view.StateUp {
				s.Servers = append(s.Servers, p)
			}
		}
		return s, nil
	}
	return watch.Options{Scan: scan, Checker: new(inproc.Backend)}
}

func (w *watched) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// do runs a command of the lab, or sends one to the node whose ID begins the line.
func (w *watched) do(line string) *watched {
	w.t.Helper()
	words := strings.Fields(line)
	if w.lab.Node(words[0]) != nil {
		var command []any
		for _, word := range words[1:] {
			command = append(command, word)
		}
		w.send(words[0], command...)
		return w
	}
	_, err := w.lab.Exec(w.t.Context(), line)
	w.must(err)
	return w
}

// reports waits until the changes from now on match all patterns. A change reads "type kind: text -> next step", with
// the nodes' names for their addresses.
func (w *watched) reports(patterns ...string) {
	w.t.Helper()
	told := ""
	for began := time.Now(); len(patterns) > 0; {
		if time.Since(began) > time.Minute {
			w.t.Fatalf("changes =\n%s\nwant %q", told, patterns)
		}
		w.shot = <-w.Snapshots()
		for _, c := range w.reporter.Changes(w.shot) {
			told += fmt.Sprintf("%s %s: %s -> %s\n", c.Type, c.Kind, c.Text, c.Next+c.Cure)
		}
		for _, n := range w.lab.Nodes() {
			told = strings.ReplaceAll(told, n.Addr(), n.ID())
		}
		patterns = slices.DeleteFunc(patterns, func(p string) bool { return regexp.MustCompile(p).MatchString(told) })
	}
}

// settles expects one group of a kind with all nodes, and no problem after some seconds.
func (w *watched) settles(kind watch.Kind, nextLesson string) {
	w.t.Helper()
	for began := time.Now(); time.Since(began) < 4*time.Second; {
		w.shot = <-w.Snapshots()
		w.reporter.Changes(w.shot)
	}
	g := w.shot.Groups[0]
	if g.Kind != kind || len(g.Nodes) != len(w.lab.Nodes()) || g.Next.Lesson != nextLesson {
		w.t.Errorf("group = %s of %d, next %s; want %s of all, next %s",
			g.Kind, len(g.Nodes), g.Next.Lesson, kind, nextLesson)
	}
	isNow := func(p watch.Problem) bool { return p.Tense == evidence.Now }
	if !g.IsJudged || slices.ContainsFunc(g.Problems, isNow) {
		w.t.Errorf("judged = %t, problems = %v; want true, and none that holds now", g.IsJudged, g.Problems)
	}
}

func TestSentinelsAreFoundFromTheirMaster(t *testing.T) {
	topology := lab.Sentinel(3, 1, lab.Set("down-after-milliseconds", "2000"), lab.Set("failover-timeout", "5000"))
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, watch.Options{})
		defer w.Close()
		w.must(w.Add([]string{l.MustNode("node-1").Addr()}))
		w.reports("sentinel-3 is a sentinel: mymaster = node-1 ->", `milestone quorum: .* 3 \(2 needed\) -> .* on a copy`)
		w.settles(watch.Sentinels, "sentinel/failover")

		w.do("kill node-1").reports("node-1 has stopped", "lost in-sync",
			"milestone failover: .*node-2 replaced node-1 about .* -> Start the old master")
		w.do("restart node-1").reports("milestone rejoined: .*node-1 now replicates node-2")
		if got := w.shot.Groups[0].Failovers; len(got) != 1 {
			t.Errorf("failovers = %v, want one", got)
		}
		w.do("kill sentinel-2").do("kill sentinel-3").reports("lost quorum")
	})
}

func TestClusterOfOwnProcesses(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "2000")), func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, asProcesses(l))
		defer w.Close()
		w.reports("node-1 is a master, slots: 0-5460", "milestone slots-served: .*masters: 3 -> .*`kill 100`")
		w.settles(watch.Cluster, "clusterwork/failover")

		w.do("pause node-1").reports("problem suspended: node-1 .*`kill -CONT 100`", "lost slots-served",
			"milestone failover: .*node-5 replaced node-1 .* -> Let the old master continue")
		w.do("resume node-1").reports("solved suspended", "milestone rejoined: .* -> Move some slots")
		_, err := l.MoveSlots(t.Context(), lab.Move{From: "node-2", To: "node-3", Count: 7})
		w.must(err)
		w.reports("slots moved so far: 7, the last one to node-3")
		w.settles(watch.Cluster, "cluster/redirects")
	})
}

func TestFailoverByHandBehindAPassword(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, asProcesses(l))
		defer w.Close()
		w.reports("question needs-password: .*node-1")
		w.SetPassword("hunter22")
		w.reports("node-2 is a replica of node-1, link up", "milestone in-sync")
		w.settles(watch.Replication, "replication/read-only")
		if got := w.shot.Hide("it is hunter22"); got != "it is (hidden)" {
			t.Errorf("Hide = %q, want the password hidden", got)
		}
		dir := filepath.Join(t.TempDir(), "saved")
		w.must(w.shot.Save(w.shot.Groups[0], dir))
		if files, _ := filepath.Glob(filepath.Join(dir, "*_*.txt")); len(files) < 2 {
			t.Errorf("saved files = %v, want those of both nodes", files)
		}

		w.do("kill node-1").reports("problem master-down", "node-2 is a replica of node-1, link down")
		w.must(l.MustNode("node-2").Do(t.Context(), "REPLICAOF", "NO", "ONE").Err())
		w.reports("solved master-down", "milestone failover: .* -> Once the old master runs")
	}, lab.WithPassword("hunter22"))
}

func TestFilesExplainAFailedStart(t *testing.T) {
	folder := t.TempDir()
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, asProcesses(l, folder))
		defer w.Close()
		write := func(name, text string) {
			path := filepath.Join(folder, name)
			w.must(errors.Join(os.WriteFile(path, []byte(text), 0o600), os.Chtimes(path, time.Now(), time.Now())))
		}
		w.settles(watch.Singles, "replication/start-all")
		write("b.conf", "port 2\nappendonly maybe\n")
		w.reports("b.conf: line 2, `appendonly maybe`, is refused")
		write("b.conf", "port 2\nappendonly yes\nlogfile b.log\n")
		w.reports("question unused-file: .*b.conf yet.* -> If you did start one")
		write("b.log", "9:C 01 Jan 2000 00:00:09.000 # oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo\n"+
			"9:M 01 Jan 2000 00:00:09.001 # Failed listening on port 2 (TCP), aborting.\n")
		w.reports("problem .*A node exited at once, says .*b.log")
		w.Dismiss()
		w.reports("solved .*A node exited at once")
	})
}

func TestParseTargets(t *testing.T) {
	for word, want := range map[string]string{
		"81":                    "127.0.0.1:81",
		":81":                   "127.0.0.1:81",
		"localhost:81":          "127.0.0.1:81",
		"81..82":                "127.0.0.1:81 127.0.0.1:82",
		"rediss://db:81-82":     "db:81 TLS db:82 TLS",
		"rediss://localhost:81": "localhost:81 TLS", // the certificate has the name
		"0":                     "",
		"82-81":                 "",
		"65536":                 "",
		"1-60000":               "",
	} {
		targets, err := watch.ParseTargets([]string{word}, collect.Options{})
		var got []string
		for _, o := range targets {
			got = append(got, o.Addr)
			if o.TLS != nil {
				got = append(got, "TLS")
			}
		}
		if strings.Join(got, " ") != want || (err != nil) != (want == "") {
			t.Errorf("ParseTargets(%q) = %v, %v; want %q", word, got, err, want)
		}
	}
}

func TestASlowScanDoesNotHoldNamedNodesBack(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		scanned := make(chan struct{})
		w := startWatching(t, l, watch.Options{
			Targets: []collect.Options{{Addr: l.MustNode("node-1").Addr(), Dial: dialerOf(l)}},
			Scan:    func() (watch.Scan, error) { <-scanned; return watch.Scan{}, nil },
		})
		defer w.Close()
		defer close(scanned)
		select {
		case <-w.Snapshots():
			w.reports("node-1 is a master")
		case <-time.After(time.Minute):
			t.Error("no snapshot while the scan runs")
		}
	})
}
