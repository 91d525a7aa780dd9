package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises"
	"redislab/lab"
	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/lab/twin"
	"redislab/lab/view"
	"redislab/tui/internal/saved/state"
)

// The files in testdata/released were written by or for the releases, as their users do. Everything that users stored with them must
// still open, complete. To add a release, store its list of steps if that has changed, and an example of each kind of
// file that is new in it. Package savedtest runs the Go tests in saved-tests.

// copyReleasedDir returns a copy of a stored folder, which the test may change.
func copyReleasedDir(t *testing.T, name string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join("testdata/released", name))); err != nil {
		t.Fatal(err)
	}
	return dir
}

func textOf(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestReleasedProgressOpens(t *testing.T) {
	s, notice, err := state.Open(copyReleasedDir(t, "state"))
	if err != nil || notice != "" {
		t.Fatalf("got %v, %v; want no error, notice = %q", err, notice, "")
	}
	if got, want := s.Settings(), (state.Settings{Lang: "zh", Mode: "watch", Lesson: "single/password"}); got != want {
		t.Errorf("settings %+v, want %+v", got, want)
	}
	for lesson, steps := range map[string][]string{
		"single/first-node": {"write", "count", "role"}, "single/rdb-compression": {"on", "off", "short"}, "single/password": {"closed"},
	} {
		for _, step := range steps {
			if !s.Passed(lesson, "watch", step) {
				t.Errorf("%s: the step %s is no longer passed", lesson, step)
			}
		}
	}
	attempts, err := state.ReadRecord(filepath.Join("testdata/released/state", "record.jsonl"))
	if err != nil || len(attempts) != 7 || attempts[2].Guess != "standalone" {
		t.Errorf("record: %+v, %v; want no error, len(attempts) = 7, attempts[2].Guess = %q", attempts, err, "standalone")
	}
}

// TestReleasedStepsExist checks that every step that a learner may have passed still exists, perhaps in a merged lesson: the progress stores names.
func TestReleasedStepsExist(t *testing.T) {
	var text []byte
	for _, release := range []string{"", "-ac3955e3", "-b63409f4", "-e507c643", "-bbb95666", "-9ca480dd", "-0853f9d9"} {
		steps, err := os.ReadFile("testdata/released/steps" + release + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		text = append(text, steps...)
	}
	now := map[string]bool{}
	for _, ex := range exercises.All() {
		for _, step := range slices.Concat(ex.Steps, ex.Tasks) {
			now[ex.ID+" "+step.Name] = true
		}
	}
	for line := range strings.Lines(string(text)) {
		lesson, step, _ := strings.Cut(strings.TrimSpace(line), " ")
		if lesson, step, _ = exercises.Current(lesson, step, ""); !now[lesson+" "+step] {
			t.Errorf("there is no step %s any more", line)
		}
	}
}

// TestReleasedTextsRun takes lessons with every word that the first release knew, and a scenario that its playground wrote.
func TestReleasedTextsRun(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{
		{"lint", filepath.Join("testdata/released/lessons")},
		{"run", "--backend", "sim", "testdata/released/playground-1.txt"},
	} {
		if code, out, errOut := runProgram(t, programCmd(t, args...)); code != 0 {
			t.Errorf("%v: status %d\n%s%s\nwant 0", args, code, out, errOut)
		}
	}
}

// TestReleasedScenariosWithProgramsPlay plays them in Go, because run goes on after a line that failed.
func TestReleasedScenariosWithProgramsPlay(t *testing.T) {
	for _, name := range []string{"cluster.txt", "files.txt", "playground.txt"} {
		t.Run(name, func(t *testing.T) {
			text, err := os.ReadFile("testdata/released/programs/" + name)
			if err != nil {
				t.Fatal(err)
			}
			scenario, err := lab.ParseScenario(string(text))
			if err != nil {
				t.Fatal(err)
			}
			topology, err := scenario.Topology()
			if err != nil {
				t.Fatal(err)
			}
			inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
				if err := scenario.Play(t.Context(), l); err != nil || len(l.Refusals()) > 0 {
					t.Errorf("error = %v, refusals = %v; want neither", err, l.Refusals())
				}
			})
		})
	}
}

// TestReleasedTopologiesOpen reads a topology file, and what collect and whatif have made of that topology with other zones.
func TestReleasedTopologiesOpen(t *testing.T) {
	check := func(name string, topology lab.Topology, err error, want string) {
		got := ""
		for _, n := range topology.Nodes {
			got += fmt.Sprintf("%s@%s>%s ", n.ID, n.Host, n.Follows)
		}
		text, _ := topology.Describe()
		hasSettings := strings.Contains(text, "replica-priority=0") && strings.Contains(text, "down-after-milliseconds=1000")
		if err != nil || !strings.HasPrefix(got, want) || !hasSettings {
			t.Errorf("%s: nodes = %s, %v; want %s with their settings:\n%s", name, got, err, want, text)
		}
	}
	const twinNodes = "node-1@east/a> node-2@west/127.1.0.2>node-1 node-3@c>node-1 sentinel-1@east/a> sentinel-2@east/a> sentinel-3@c>"
	for name, want := range map[string]string{
		"topology.txt":          "node-1@east/a> node-2@west/b>node-1 sentinel-1@east/a> sentinel-2@west/b> sentinel-3@north/c> backup@north/c>node-1",
		"whatif/twin.txt":       twinNodes,
		"whatif/proposal-1.txt": "node-1@east/a>",
	} {
		topology, err := settings{}.parseTopologyArgs(nil, []string{"testdata/released/" + name})
		check(name, topology, err, want)
	}
	zones, err := os.ReadFile("testdata/released/zones.txt")
	if err != nil {
		t.Fatal(err)
	}
	tw, err := twin.Load(twin.Options{Zones: string(zones)}, "testdata/released/collected")
	if err != nil {
		t.Fatal(err)
	}
	topology, err := tw.Topology()
	check("collected", topology, err, twinNodes)
}

// TestReleasedEvidenceOpens reads a folder of watch with logs, and one of collect in which a counter of errors grew.
func TestReleasedEvidenceOpens(t *testing.T) {
	for _, c := range []struct {
		folder  string
		files   int
		wantOOM bool
	}{{"watched", 4, false}, {"two-samples", 2, true}} {
		dir := "testdata/released/" + c.folder
		var in evidence.Input
		if err := in.AddPaths(dir); err != nil {
			t.Fatal(err)
		}
		report, err := in.Explain()
		if err != nil {
			t.Fatal(err)
		}
		hasUnread := slices.ContainsFunc(report.Files, func(f evidence.File) bool { return f.NotUnderstood > 0 })
		if hasUnread || len(report.Files) != c.files || len(report.Nodes) != 2 {
			t.Errorf("%s: %d nodes in %+v, want 2 in %d whole files", dir, len(report.Nodes), report.Files, c.files)
		}
		isOOM := func(f evidence.Finding) bool { return f.Kind == "client-oom" && f.Tense == evidence.Now }
		if got := slices.ContainsFunc(report.Findings, isOOM); got != c.wantOOM {
			t.Errorf("%s: clients get OOM now = %t, want %t", dir, got, c.wantOOM)
		}
		if _, err := twin.Load(twin.Options{}, dir); err != nil {
			t.Errorf("%s: whatif can't load it: %v", dir, err)
		}
	}
}

// TestReleasedLabsOpen starts kept labs. In four of them, a replica had become the master. All had ended in good order.
func TestReleasedLabsOpen(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		folder, topology, master string
		data                     map[string][]string
	}{
		{"aof", "single appendonly=yes", "node-1", map[string][]string{"after": {"rewrite"}}},
		{"8.8", "single speaks=8.8", "node-1", nil},
		{"valkey-9.1", "single speaks=valkey-9.1", "node-1", nil},
		{"sentinel", "sentinel:3,2 down-after-milliseconds=1000 failover-timeout=5000", "node-2", map[string][]string{"newest": {"1"}}},
		{"cluster", "cluster:3,1 cluster-node-timeout=2000", "node-4", map[string][]string{"key:6": {"6"}}},
		{"sentinel-0853f9d9", "sentinel:3,2 appendonly=yes", "node-3", map[string][]string{"first": {"1"}, "newest": {"1"}}},
		{"cluster-0853f9d9", "cluster:3,1 cluster-node-timeout=2000", "node-4", map[string][]string{"a": {"2"}}},
	} {
		t.Run(c.folder, func(t *testing.T) {
			t.Parallel()
			topology, err := lab.ParseTopology(c.topology)
			if err != nil {
				t.Fatal(err)
			}
			l := inproc.Run(t, topology, lab.Dir(copyReleasedDir(t, "labs/"+c.folder)))
			master := l.MustNode(c.master)
			if role, err := master.Role(t.Context()); role != view.Master {
				t.Fatalf("%s is a %s, %v, want %v", c.master, role, err, view.Master)
			}
			if copies, _ := filepath.Glob(filepath.Join(l.Dir(), "before-*")); copies != nil {
				t.Errorf("the start has made the copies %v, want none", copies)
			}
			for _, e := range l.Events() {
				if e.Kind == view.EventKeptData {
					t.Errorf("the start says %q, want nothing", e.Text)
				}
			}
			hasEveryType := c.folder != "cluster" && !strings.HasSuffix(c.folder, "0853f9d9")
			if hasEveryType {
				for key, value := range map[string][]string{
					"text": {"née 数"}, "list": {"a", "b", "c"}, "ints": {"1", "2", "3"}, "hash": {"f", "v", "g", "w"}, "zset": {"a", "1.5", "b", "2"},
				} {
					master.Check(t, key, value...)
				}
				if left := master.TTL("later"); left < 365*24*time.Hour {
					t.Errorf("the key with an expiry has %v left", left)
				}
				if got, err := master.Client().FCall(t.Context(), "f", nil).Int(); got != 1 {
					t.Errorf("the function returns %d, %v, want 1", got, err)
				}
				if p, err := master.Client().XPending(t.Context(), "stream", "g").Result(); err != nil || p.Count != 1 {
					t.Errorf("the stream's group has %+v, %v; want no error, p.Count = 1", p, err)
				}
			}
			if strings.Contains(c.topology, "speaks") {
				if at, err := master.Client().HExpireTime(t.Context(), "hash", "f").Result(); err != nil || at[0] != 4e9 {
					t.Errorf("the hash field expires at %v, %v; want 4000000000", at, err)
				}
			}
			for key, value := range c.data {
				master.Check(t, key, value...)
			}
		})
	}
}
