package watch_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/watch"
)

// What watch may say about a restart, as types of Change.
const (
	noWipe     = ""
	wiped      = "problem"
	cannotTell = "question"
)

const (
	storedKeys  = 400
	saveAndStop = "node-1 config set shutdown-on-sigterm save; stop node-1"
)

// restartStory is what happens to the master node-1, which has no persistence at first.
type restartStory struct {
	name, want string
	prepare    func(*watched) // stores the keys
	end        string         // the commands that end the process
	directive  string         // for its next start
}

var restartStories = []restartStory{
	{"no persistence", wiped, (*watched).store, "kill node-1; wipe node-1", ""},
	{"appendonly newly on", wiped, (*watched).store, saveAndStop, "appendonly yes"},
	{"lost volume", wiped, (*watched).storeInAOF, "kill node-1; wipe node-1", "appendonly yes"},
	{"stale snapshot", wiped, func(w *watched) {
		w.write("old", 20)
		w.do("node-1 save").store()
	}, "kill node-1", ""},
	{"long-lived sessions", wiped, func(w *watched) { w.write("session", storedKeys, "EX", 3600) },
		"kill node-1; wipe node-1", ""},

	{"snapshot", noWipe, (*watched).store, saveAndStop, ""},
	{"append-only file", noWipe, (*watched).storeInAOF, "kill node-1", "appendonly yes"},
	{"saved keys expire", noWipe, (*watched).storeBriefly, saveAndStop + "; wait 2s", ""},
	{"appended keys expire", noWipe, func(w *watched) { w.do("node-1 config set appendonly yes").storeBriefly() },
		"kill node-1; wait 2s", "appendonly yes"},
	{"eviction", noWipe, (*watched).store, saveAndStop, "maxmemory 1\nmaxmemory-policy allkeys-random"},
	{"flush", noWipe, func(w *watched) {
		w.store()
		w.changesIn(2 * time.Second)
		w.do("node-1 flushall")
	}, saveAndStop, ""},

	{"unsaved keys may have expired", cannotTell, (*watched).storeBriefly, "kill node-1; wipe node-1; wait 2s", ""},

	{"crash after a save", noWipe, (*watched).store, "wait 2s; node-1 save; wait 3s; kill node-1", ""},
}

func TestWipesUnderRandomRestarts(t *testing.T) {
	testset.All.Only(t)
	topologies := []struct {
		name     string
		topology lab.Topology
		failover string
	}{
		{"single", lab.Single(), ""},
		{"replicas", lab.OneToMany(2), "node-1 failover"},
		{"sentinel", lab.Sentinel(3, 1, lab.Set("down-after-milliseconds", "20000")),
			"sentinel-1 sentinel failover mymaster"},
		{"cluster", lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "20000")), "node-5 cluster failover"},
	}
	for i, story := range restartStories {
		for j, c := range topologies {
			isInSample := j == i%len(topologies)
			for seed := range testset.SampleSize(1, 6) {
				t.Run(fmt.Sprint(story.name, "/", c.name, "/", seed), func(t *testing.T) {
					if !isInSample {
						testset.Release.Only(t)
					}
					inproc.Simulate(t, c.topology.With(lab.Set("save", `""`)), func(t *testing.T, l *lab.Lab) {
						random := rand.New(rand.NewPCG(uint64(seed), uint64(i*len(topologies)+j)))
						story.play(watchInSomeWay(t, l, random.IntN(4)), random, c.failover)
					})
				})
			}
		}
	}
}

func (s restartStory) play(w *watched, random *rand.Rand, failover string) {
	w.changesIn(4 * time.Second)
	s.prepare(w)
	w.changesIn(time.Second)
	w.write("last", random.IntN(5), "PX", 1500)
	for line := range strings.SplitSeq(s.end, ";") {
		w.do(line)
	}
	w.addToFile("node-1", s.directive)
	downtime := []time.Duration{0, time.Second, 4 * time.Second}[random.IntN(3)]
	w.changesIn(downtime)
	w.do("restart node-1")
	refill := []int{1, 30, 2 * storedKeys}[random.IntN(3)]
	w.write("new", refill)

	changes := w.changesUnderWrites(10 * time.Second)
	failsOver := failover != "" && random.IntN(2) == 0
	if failsOver {
		w.do(failover)
		changes = append(changes, w.changesUnderWrites(15*time.Second)...)
	}
	w.t.Logf("down for %v, %d new keys, failover: %t", downtime, refill, failsOver)
	if got := wipeLines(changes); got != s.want {
		w.t.Fatalf("lines about wipes = %q, want %q; all: %+v", got, s.want, changes)
	}
	w.checkCopyFirst(s.want != noWipe)
	if s.want == wiped && !w.explainsWipe(true) {
		w.t.Error("explain finds no wipe in the replies and logs")
	}
	if s.want == noWipe && w.explainsWipe(false) {
		w.t.Error("explain suspects a wipe from the replies")
	}
}

// write ignores refusals, as an application must during a restart. In a cluster, the keys belong to node-1.
func (w *watched) write(prefix string, count int, options ...any) {
	pipe := w.lab.MustNode("node-1").Client().Pipeline()
	for i := range count {
		pipe.Do(w.t.Context(), append([]any{"SET", fmt.Sprint("{b}", prefix, i), i}, options...)...)
	}
	_, _ = pipe.Exec(w.t.Context()) // a story without its keys gets the wrong verdict
}

func (w *watched) store()        { w.write("order", storedKeys) }
func (w *watched) storeInAOF()   { w.do("node-1 config set appendonly yes").store() }
func (w *watched) storeBriefly() { w.write("token", storedKeys, "PX", 2500) }

func (w *watched) changesUnderWrites(d time.Duration) (changes []watch.Change) {
	for began := time.Now(); time.Since(began) < d; {
		w.write(time.Now().String(), 5)
		changes = append(changes, w.changesIn(time.Second, "problem", "question", "solved")...)
	}
	return changes
}

// wipeLines lists the types of the changes that are about wipes, with the reason for each end.
func wipeLines(changes []watch.Change) string {
	var words []string
	for _, c := range changes {
		if slices.Contains([]string{"empty-restart", "old-snapshot", "restarted-master", "emptied"}, c.Kind) {
			words = append(words, strings.TrimSpace(c.Type+" "+string(c.Reason)))
		}
	}
	return strings.Join(words, ", ")
}

// checkCopyFirst expects all advice to begin with the warning, or none.
func (w *watched) checkCopyFirst(want bool) {
	w.t.Helper()
	warning := evidence.WipeWarning()
	for _, p := range w.shot.Groups[0].Problems {
		got := strings.LastIndex(p.Cure.En, warning.En) == 0 && strings.LastIndex(p.Cure.Zh, warning.Zh) == 0
		if got != want {
			w.t.Errorf("cure of %s = %q, want it to begin with one warning: %t", p.Kind, p.Cure, want)
		}
		if want && len(p.Steps) > 1 && !strings.HasPrefix(p.Steps[0].Text.En, "Copy the data folder") {
			w.t.Errorf("first step of %s = %q, want a copy", p.Kind, p.Steps[0].Text)
		}
	}
}

// explainsWipe reports whether a report on the lab begins with the warning.
func (w *watched) explainsWipe(withLogs bool) bool {
	o := collect.Options{Addr: w.lab.MustNode("node-1").Addr(), Dial: dialerOf(w.lab)}
	result, err := collect.Run(w.t.Context(), o)
	w.must(err)
	for _, n := range w.lab.Nodes() {
		if withLogs {
			result.Logs = append(result.Logs, collect.Log{Addr: n.Addr(), Lines: n.Logs()})
		}
	}
	var in evidence.Input
	w.must(result.AddTo(&in))
	report, err := in.Explain()
	w.must(err)
	w.t.Log(report.Summary.Happened)
	return report.Summary.Next == evidence.WipeWarning()
}
