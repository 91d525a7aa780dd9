package exercises_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/internal/lessontest"
	"redislab/node/planted"
	"redislab/node/testset"
)

// plantedBugs are bugs in our nodes that matter to a lesson, each with the check that must fail because of it.
var plantedBugs = []struct{ lesson, name, file, right, wrong, check string }{
	{"failures/two-masters", "half of the masters are a majority", "cluster/health.go",
		"why.Majority(h.mastersWithSlots)", "why.Majority(h.mastersWithSlots - 1)", "no replica is elected within four times the node timeout"},
	{"failures/racks", "nobody hears that a replica has another master", "cluster/receive.go",
		"n.master != master", "n.master == nil", "node-6 is the master of slot 0"},
	{"failures/cascade", "a replica stays with a master that was replaced", "cluster/ownership.go",
		"c.takenFromOurShard > 0", "false", "the other replica follows it"},
	{"failures/silence", "a failed master that answers is taken back at once", "cluster/failure.go",
		"d.now-n.failedAt > failUndoTimeoutFactor*d.nodeTimeoutMs()", "d.now > n.failedAt", "it was marked as failed for twice the node timeout or longer"},
	{"failures/stale-map", "a master without a majority goes on", "cluster/health.go",
		"reachable < h.majority()", "false", "node-1 refuses .* with CLUSTERDOWN"},
	{"failures/forced", "a replica takes over before it has all data", "cluster/manual_failover.go",
		"uint64(e.manualFailover.masterOffset) == e.data.Offset()", "true", "no acknowledged write is lost"},
	{"failures/rolling", "a replica counts what its master sends, and does not carry it out", "internal/replication/stream.go",
		"rep.applyStreamCommand(c, argv)", "", "no acknowledged write is lost"},
	{"living/skew", "keys that are moved to another master get lost", "data/dump.go",
		"at != 0 && alreadyExpired(c, at)", "true", "all 3000 keys are there"},
	{"living/hot-slot", "hash tags do not count", "slot/slot.go",
		"Tag(key)", "key", "node-2 has all 5000 keys of that slot"},
	{"living/big-key", "MEMORY USAGE leaves the value out", "data/object.go",
		"int64(n)", "int64(len(c.Argv[2]))", "one key of node-2 takes more memory than 1000 small ones"},
	{"living/odd-setting", "CONFIG SET has no effect on new hashes", "internal/core/settings.go",
		`int(s.Int("hash-max-listpack-entries"))`, "512", "the same hash still takes at least twice as much on node-2"},
	{"living/local-cache", "INFO does not count calls", "internal/clients/call_stats.go",
		"st.Calls++", "", "with the cache less than a tenth of the reads reach the master"},
	{"living/replace", "a master that has lost its slots follows nobody", "cluster/ownership.go",
		"c.takenFromOurShard > 0", "false", "node-1 is an attached replica of node-7"},
}

// TestPlantedBugsAreFound runs the lessons of the chapters "failures" and "living" on nodes with a bug. Although the lessons are solved
// correctly, a check must fail and name the problem. On nodes without a bug, all checks must hold.
func TestPlantedBugsAreFound(t *testing.T) {
	var bugs []planted.Bug
	var lessons []string
	for _, b := range plantedBugs {
		bugs = append(bugs, planted.Bug{Name: b.name, File: "node/" + b.file, Right: b.right, Wrong: b.wrong})
		lessons = append(lessons, b.lesson)
	}
	for _, ex := range exercises.All() {
		if (ex.Chapter == "failures" || ex.Chapter == "living") && !slices.Contains(lessons, ex.ID) {
			t.Errorf("no planted bug for %s", ex.ID)
		}
	}
	testset.Release.Only(t) // it compiles the server and every lesson again
	tests := planted.Build(t, bugs)
	take := func(t *testing.T, bug, chapter, lesson string) (passed bool, out string) {
		t.Parallel()
		return tests.Run(t, bug, "-test.timeout", "15m", "-test.v", "-test.run", "^TestOnPlantedNodes$/^("+chapter+")$/^("+lesson+")$/^do$")
	}
	for _, bug := range plantedBugs {
		t.Run(bug.lesson, func(t *testing.T) {
			chapter, lesson, _ := strings.Cut(bug.lesson, "/")
			passed, out := take(t, bug.name, chapter, lesson)
			text := regexp.MustCompile(`✗ ` + bug.check + ".*").FindString(out)
			if passed || text == "" {
				t.Errorf("%s, and no check fails that says %q:\n%.4000s", bug.name, bug.check, out)
			}
			t.Log(text)
		})
	}
	t.Run("none", func(t *testing.T) {
		if passed, out := take(t, "", "failures|living", ".*"); !passed || strings.Count(out, "/do (") != len(lessons) {
			t.Errorf("without a bug not all lessons pass:\n%.4000s", out)
		}
	})
}

// TestOnPlantedNodes is the part of TestPlantedBugsAreFound that runs in the program with the bugs.
func TestOnPlantedNodes(t *testing.T) {
	if _, ok := os.LookupEnv("PLANTED"); !ok {
		t.Skip("TestPlantedBugsAreFound runs it")
	}
	lessontest.Run(t, exercises.All())
}
