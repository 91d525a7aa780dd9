package repl_test

import (
	"strings"
	"testing"

	"redislab/node/testkit/planted"
)

// TestPlantedBugIsFound plants a mistake that the scripts overlook: after a full sync, the node still accepts replicas of its history from
// before. It takes a master that was promoted earlier and kept its data until the new data was loaded, and then a replica that comes back
// from that time with an offset which exists in both histories.
func TestPlantedBugIsFound(t *testing.T) {
	const bug = "an old history stays valid after a full sync"
	tests := planted.Build(t, []planted.Bug{{
		Name: bug, File: "node/machine/repl/history.go",
		Right: "History{ID: id, Offset: offset, ID2: NoID, Second: -1}", Wrong: "History{ID: id, Offset: offset, ID2: h.ID2, Second: h.Second}",
	}})
	if passed, out := tests.Run(t, bug, "-test.run", "^TestScripts$"); !passed {
		t.Errorf("the scripts fail with it; if they also fail without it, rewrite them first:\n%.2000s", out)
	}
	passed, out := tests.Run(t, bug, "-test.run", "^TestSchedules$", "-first", "2000")
	if passed || !strings.Contains(out, "seed 2545") {
		t.Errorf("not found:\n%.2000s\nwant the tests to fail at seed 2545", out)
	}
}
