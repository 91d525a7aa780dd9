package control_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/control"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/verdict"
	"redislab/lab/view"
)

func TestCheckKeepsACopyOnlyIfItsRepairLosesData(t *testing.T) {
	const write = "@master SET k v; @master HSET h f v; acked k; wait-ready; "
	for name, c := range map[string]struct {
		topology, script string
		isKept           bool
	}{
		"no fault":          {"one-to-one", write + "heal", false},
		"a dead replica":    {"one-to-one", write + "kill node-2", false},
		"a paused replica":  {"one-to-one appendonly=yes", write + "pause node-2; @master HSET h f w", false},
		"a master with AOF": {"one-to-one appendonly=yes", write + "kill node-1", false},
		"an empty master":   {"one-to-one", write + "kill node-1", true},
		"an unreported write": {"one-to-one",
			write + "@master SAVE; @master SET j v; wait-ready; kill node-1", true},
	} {
		t.Run(name, func(t *testing.T) {
			dir, told := t.TempDir(), make(chan string, 1)
			a := serve(t, c.topology, control.Options{KeptCopy: func(folder string) { told <- folder }}, lab.Dir(dir))
			a.do(strings.Split(c.script, "; ")...)
			a.post("check")
			copies, err := filepath.Glob(filepath.Join(dir, "before-*"))
			testkit.Must(t, err)
			if len(told) != len(copies) || (len(copies) == 1) != c.isKept {
				t.Fatalf("copies = %v with %d notices, want one of each: %t", copies, len(told), c.isKept)
			}
			if c.isKept {
				snapshot, err := os.ReadFile(filepath.Join(<-told, "node-2", "dump.rdb"))
				testkit.Must(t, err)
				testkit.Equal(t, "the copy has k", strings.Contains(string(snapshot), "\x01k\x01v"), true)
			}
		})
	}
}

func TestCheckRepairsNothingWithoutItsCopy(t *testing.T) {
	parent := filepath.Join(t.TempDir(), "parent")
	a := serve(t, "single", control.Options{}, lab.Dir(filepath.Join(parent, "kept")))
	a.do("acked k", "kill node-1")
	if err := os.Rename(parent, parent+"-moved"); err != nil {
		t.Skip("this system doesn't move a folder that is in use:", err)
	}
	c, err := a.Check(t.Context())
	testkit.Match(t, "Check", err, "…nothing was repaired, because the lab can't copy its data first…")
	testkit.Equal(t, "the verdict", c.Verdict, verdict.NotJudged)
	testkit.Equal(t, "node-1", a.lab.MustNode("node-1").State(), view.StateKilled)
}
