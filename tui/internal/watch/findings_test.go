package watch_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/collect"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/watch"
)

// changesIn returns the changes of some types that come within a time.
func (w *watched) changesIn(d time.Duration, types ...string) (changes []watch.Change) {
	for began := time.Now(); time.Since(began) < d; {
		w.shot = <-w.Snapshots()
		changes = append(changes, w.reporter.Changes(w.shot)...)
	}
	return slices.DeleteFunc(changes, func(c watch.Change) bool { return !slices.Contains(types, c.Type) })
}

func (w *watched) send(id string, command ...any) {
	w.t.Helper()
	w.must(w.lab.MustNode(id).Client().Do(w.t.Context(), command...).Err())
}

func watchByName(t *testing.T, l *lab.Lab, o watch.Options, id string) *watched {
	w := startWatching(t, l, o)
	t.Cleanup(w.Close)
	w.must(w.Add([]string{l.MustNode(id).Addr()}))
	return w
}

func TestLosingRepliesSolvesNothing(t *testing.T) {
	for seed, topology := range []lab.Topology{lab.OneToOne(), lab.Sentinel(3, 2), lab.Cluster(3, 1)} {
		inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
			w := watchByName(t, l, watch.Options{}, "node-1")
			w.reports("milestone in-sync")
			w.send("node-1", "CONFIG", "SET", "maxmemory", "1")
			w.reports("problem out-of-memory")
			nodes := l.Nodes()
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
			for _, n := range nodes {
				w.must(n.Pause())
				for _, c := range w.changesIn(5*time.Second, "solved") {
					if c.Kind == "out-of-memory" {
						t.Errorf("once %s is silent: %+v, want it to stay open", n.ID(), c)
					}
				}
			}
			isUnseen := func(p watch.Problem) bool { return p.Kind == "out-of-memory" && !p.LastSeen.IsZero() }
			if problems := w.shot.Groups[0].Problems; !slices.ContainsFunc(problems, isUnseen) {
				t.Errorf("problems = %+v, want the full node as last seen", problems)
			}
			for _, n := range nodes {
				w.must(n.Resume())
			}
		})
	}
}

func TestProblemEndsWithItsReason(t *testing.T) {
	for want, end := range map[watch.Reason]func(*watched){
		watch.Refuted:  func(w *watched) { w.send("node-2", "CONFIG", "SET", "masterauth", "") },
		watch.Unlisted: func(w *watched) { w.do("kill node-2") },
		watch.Dismissed: func(w *watched) {
			w.do("kill node-1").do("kill node-2")
			if solved := w.changesIn(20*time.Second, "solved"); len(solved) > 0 {
				w.t.Errorf("after a total outage: %+v, want nothing solved", solved)
			}
			w.Dismiss()
		},
	} {
		inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
			w := watchByName(t, l, watch.Options{}, "node-1")
			w.reports("milestone in-sync")
			w.send("node-2", "CONFIG", "SET", "masterauth", "wrong")
			w.send("node-1", "CLIENT", "KILL", "TYPE", "replica")
			w.reports("problem link-down")
			end(w)
			solved := w.changesIn(10*time.Second, "solved")
			solved = slices.DeleteFunc(solved, func(c watch.Change) bool { return c.Kind != "link-down" })
			if len(solved) != 1 || solved[0].Reason != want || solved[0].ID == 0 {
				t.Errorf("solved = %+v, want link-down as %s", solved, want)
			}
		})
	}
}

func TestStoppingAllProcessesRaisesNoQuestion(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, asProcesses(l))
		defer w.Close()
		w.reports("milestone in-sync")
		w.do("kill node-1").reports("problem master-down")
		if got := w.do("kill node-2").changesIn(20*time.Second, "question", "solved"); len(got) > 0 {
			t.Errorf("changes = %+v, want no question, and nothing solved", got)
		}
	})
}

func TestReshardLosesNoMilestone(t *testing.T) {
	testset.All.Only(t)
	inproc.Simulate(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) {
		w := watchByName(t, l, watch.Options{}, "node-1")
		w.reports("milestone slots-served")
		w.must(l.Delay(lab.ClientEnd, "node-2", 40*time.Millisecond)) // so the masters reply at different moments
		from, to := l.MustNode("node-1").Client(), l.MustNode("node-2").Client()
		fromID, toID := from.ClusterMyID(t.Context()).Val(), to.ClusterMyID(t.Context()).Val()
		go func() {
			for slot := 0; t.Context().Err() == nil && slot < 100; slot++ {
				setSlot := func(c *redis.Client, state, id string) { c.Do(t.Context(), "CLUSTER", "SETSLOT", slot, state, id) }
				setSlot(to, "IMPORTING", fromID)
				setSlot(from, "MIGRATING", toID)
				setSlot(to, "NODE", toID)
				setSlot(from, "NODE", toID)
			}
		}()
		if lost := w.changesIn(30*time.Second, "lost"); len(lost) > 0 {
			t.Errorf("lost %d milestones, the first is %+v; want none", len(lost), lost[0])
		}
	})
}

func TestRunningMasterGetsNoAdviceToStart(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, asProcesses(l))
		defer w.Close()
		w.reports("milestone in-sync")
		w.must(l.Cut("node-1", "node-2"))
		w.must(l.Cut("node-1", lab.ClientEnd))
		w.reports("problem stalled: node-1 runs")
		g := w.shot.Groups[0]
		if advice := fmt.Sprint(g.Problems, g.Next); strings.Contains(advice, "Start ") {
			t.Errorf("advice = %s, want none to start a node", advice)
		}
	})
}

// dialLog reports its address for each login.
type dialLog struct {
	net.Conn
	addr string
	sent chan<- string
}

func (c dialLog) Write(p []byte) (int, error) {
	if strings.Contains(string(p), "AUTH") {
		c.sent <- c.addr
	}
	return c.Conn.Write(p)
}

func TestRetiredAddressGetsNoPassword(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		logins := make(chan string, 1000)
		o := watch.Options{Connect: collect.Options{Login: collect.Login{Password: "secret"}}}
		o.Connect.Dial = func(ctx context.Context, _, addr string) (net.Conn, error) {
			conn, err := l.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
			return dialLog{conn, addr, logins}, err
		}
		w := watchByName(t, l, o, "node-1")
		w.reports("milestone in-sync")
		w.must(l.Cut("node-1", "node-2"))
		w.do("kill node-2").send("node-1", "CLIENT", "KILL", "TYPE", "replica")
		w.changesIn(5 * time.Second)
		loginsAtReplica := func() (count int) {
			for len(logins) > 0 {
				if <-logins == l.MustNode("node-2").Addr() {
					count++
				}
			}
			return count
		}
		loginsAtReplica()
		w.do("restart node-2").changesIn(5 * time.Second)
		if count := loginsAtReplica(); count > 0 {
			t.Errorf("%d logins at an address that nobody names, want none", count)
		}
		w.must(l.Heal())
		w.changesIn(90 * time.Second)
		if loginsAtReplica() == 0 {
			t.Error("no login once the master names that address again")
		}
	})
}

func TestLessonsCanBeLeftOut(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		w := watchByName(t, l, watch.Options{OmitsLessons: true}, "node-1")
		changes := w.changesIn(5*time.Second, "milestone")
		changes = append(changes, w.do("kill node-1").changesIn(10*time.Second, "milestone", "problem")...)
		if len(changes) != 1 || changes[0].Type != "problem" || changes[0].Lesson != "" {
			t.Errorf("changes = %+v, want one problem without a lesson", changes)
		}
	})
}

func TestGuessFromAFileIsAQuestion(t *testing.T) {
	dir := t.TempDir()
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, asProcesses(l, dir))
		defer w.Close()
		write := func(text string) {
			path := filepath.Join(dir, "redis.conf")
			w.must(os.WriteFile(path, []byte(text), 0o600))
			w.must(os.Chtimes(path, time.Now(), time.Now()))
		}
		write("\ufeff# the master\nport 7001\n")
		w.reports("question bad-config: .*byte order mark")
		write("port 7001\n")
		if solved := w.changesIn(3*time.Second, "solved"); len(solved) != 1 || solved[0].Reason != watch.FileChanged {
			t.Errorf("solved = %+v, want one because its file has changed", solved)
		}
		w.reports("question .*redis.conf")
		w.must(os.Remove(filepath.Join(dir, "redis.conf")))
		solved := w.changesIn(3*time.Second, "solved")
		if len(solved) != 1 || solved[0].Reason != watch.Outdated {
			t.Errorf("solved = %+v, want one that is outdated, since no node has started", solved)
		}
	})
}

func TestHealthyOperationsLoseNoMilestone(t *testing.T) {
	operations := [][]any{
		{"BGSAVE"}, {"BGREWRITEAOF"}, {"CONFIG", "REWRITE"}, {"CONFIG", "RESETSTAT"}, {"CONFIG", "SET", "hz", "20"},
		{"CLIENT", "KILL", "TYPE", "normal"}, {"PUBLISH", "news", "hello"}, {"SCRIPT", "FLUSH"},
	}
	for seed, topology := range []lab.Topology{lab.OneToMany(2), lab.Sentinel(3, 2), lab.Cluster(3, 1)} {
		inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
			w := watchByName(t, l, watch.Options{}, "node-1")
			w.reports("milestone in-sync")
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			for range testset.Count(5, 20) {
				id, command := fmt.Sprint("node-", 1+random.IntN(3)), operations[random.IntN(len(operations))]
				w.send(id, command...)
				if got := w.changesIn(2*time.Second, "lost", "problem"); len(got) > 0 {
					t.Fatalf("after %v on %s: %+v, want no lost milestone and no problem", command, id, got)
				}
			}
		})
	}
}

func TestSentinelsOfDifferentMastersHaveNoQuorum(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		w := watchByName(t, l, watch.Options{}, "sentinel-1")
		w.reports("milestone quorum")
		for _, i := range []string{"2", "3"} {
			host, port, _ := net.SplitHostPort(l.MustNode("node-" + i).Addr())
			w.send("sentinel-"+i, "SENTINEL", "REMOVE", lab.MyMaster)
			w.send("sentinel-"+i, "SENTINEL", "MONITOR", lab.MyMaster, host, port, 2)
		}
		w.changesIn(8 * time.Second) // they meet again
		isQuorum := func(m watch.Milestone) bool { return m.ID == "quorum" && m.IsReached }
		if slices.ContainsFunc(w.shot.Groups[0].Milestones, isQuorum) {
			t.Error("the milestone quorum is reached, want it missing")
		}
	})
}

// breakLink gives a replica a wrong password, and waits for that problem.
func (w *watched) breakLink(replica string) {
	w.t.Helper()
	w.send(replica, "CONFIG", "SET", "masterauth", "wrong")
	w.send(replica, "CLIENT", "KILL", "TYPE", "master")
	w.reports("problem (link-down|replica-auth): .*" + replica)
}

// startSlowSync repairs what breakLink did to a replica of node-1. The full sync that follows takes 20 s.
func (w *watched) startSlowSync(replica string) {
	w.t.Helper()
	w.send("node-1", "SET", "{b}larger-than-the-backlog", strings.Repeat("x", 2<<20))
	w.send("node-1", "SET", "{b}", "v")                                 // in a cluster, node-1 has this slot
	w.send("node-1", "CONFIG", "SET", "rdb-key-save-delay", "10000000") // 10 s for each key
	w.send(replica, "CONFIG", "SET", "masterauth", "")
}

func TestUnfinishedSyncSolvesNothing(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, withLogFiles(l))
		defer w.Close()
		w.reports("milestone in-sync")
		w.breakLink("node-2")
		w.startSlowSync("node-2")
		got := w.changesIn(15*time.Second, "solved", "problem")
		if len(got) > 0 {
			t.Fatalf("during the sync: %+v, want nothing solved, and no new problem", got)
		}
		saysToWait := func(p watch.Problem) bool { return p.Kind == "link-down" && strings.Contains(p.Cure.En, "Wait") }
		if problems := w.shot.Groups[0].Problems; !slices.ContainsFunc(problems, saysToWait) {
			t.Errorf("problems = %+v, want link-down with the advice to wait", problems)
		}
		w.reports("link up", "solved replica-auth")
	})
}

func TestSyncConcernsOnlyItsOwnShard(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) {
		w := watchByName(t, l, watch.Options{}, "node-1")
		w.reports("milestone in-sync")
		w.send("node-2", "CONFIG", "SET", "min-replicas-to-write", "2")
		w.reports("problem min-replicas")
		w.breakLink("node-5")
		w.startSlowSync("node-5")
		w.changesIn(4 * time.Second)
		for _, p := range w.shot.Groups[0].Problems {
			if p.Kind == "min-replicas" && strings.Contains(p.Cure.En, "Wait") {
				t.Errorf("cure = %q, want no advice to wait for another shard", p.Cure.En)
			}
		}
		w.send("node-2", "CONFIG", "SET", "min-replicas-to-write", "0")
		solved := w.changesIn(8*time.Second, "solved")
		if len(solved) != 1 || solved[0].Kind != "min-replicas" {
			t.Errorf("solved = %+v, want only min-replicas", solved)
		}
	})
}

func TestUnfinishedSyncSolvesNothingBesideABrokenLink(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) {
		w := watchByName(t, l, watch.Options{}, "node-1")
		w.reports("milestone in-sync")
		w.breakLink("node-5")
		w.breakLink("node-4")
		w.startSlowSync("node-5")
		solved := w.changesIn(15*time.Second, "solved")
		if len(solved) > 0 {
			t.Fatalf("during the sync: %+v, want nothing solved", solved)
		}
		w.reports("solved link-down: .*node-5")
	})
}
