package cluster_test

import (
	"strconv"
	"strings"
	"testing"

	"redislab/node/testkit/planted"
)

// plantedBugs are mistakes that TestChaos must find.
var plantedBugs = []struct {
	name, file, right, wrong, found string
	first                           int // a seed shortly before one that finds it
}{
	{"a vote is not remembered", "election.go", "m.lastVoteEpoch = m.currentEpoch", "", "voted twice", 280},
	{"two masters keep the same epoch", "epoch.go", "other.id <= m.me.id", "other.id != m.me.id", "after 3m0s", 0},
	{"old claims to slots win", "ownership.go", "owner.configEpoch >= epoch", "owner.configEpoch > epoch+9", "after 3m0s", 0},
	{"one vote is enough", "election.go", "e.votes < m.health.majority()", "e.votes < 1", "elected", 0},
}

func TestPlantedBugsAreFound(t *testing.T) {
	var bugs []planted.Bug
	for _, b := range plantedBugs {
		bugs = append(bugs, planted.Bug{Name: b.name, File: "node/machine/cluster/" + b.file, Right: b.right, Wrong: b.wrong})
	}
	tests := planted.Build(t, bugs)
	for _, bug := range plantedBugs {
		t.Run(bug.name, func(t *testing.T) {
			t.Parallel()
			passed, out := tests.Run(t, bug.name, "-test.run", "^TestChaos$", "-first", strconv.Itoa(bug.first), "-seeds", "500")
			if passed || !strings.Contains(out, bug.found) {
				t.Errorf("not found:\n%.2000s\nwant the tests to fail with %q", out, bug.found)
			}
		})
	}
}
