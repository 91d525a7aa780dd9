package members_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/tests/testkit"
)

// openRecord returns a start's record, its plan, and its notices.
func openRecord(t *testing.T, dir, text string) (*members.Record, topology.Plan, string) {
	t.Helper()
	r := new(members.Record)
	plan, notices := r.Open(dir, planOf(t, text))
	testkit.Must(t, r.ClaimFolders())
	return r, plan, strings.Join(lists.Map(notices, func(n members.Notice) string { return n.Text.En }), "; ")
}

// apply makes changes, separated by "; ": "remove ID MASTER", or "replica", "sentinel" or "cluster" with an ID and a
// master. "-" is no master.
func apply(t *testing.T, r *members.Record, plan topology.Plan, changes string) {
	t.Helper()
	for change := range strings.SplitSeq(changes, "; ") {
		w := strings.Fields(change)
		id, master := w[1], strings.TrimPrefix(w[2], "-")
		switch w[0] {
		case "remove":
			testkit.Must(t, r.Remove(id, master))
			continue
		case "replica":
			plan.Nodes = append(plan.Nodes, plan.NewReplica(id, master))
		case "sentinel":
			plan.Nodes = append(plan.Nodes, plan.NewSentinel(id, master))
		case "cluster":
			plan.Nodes, master = append(plan.Nodes, plan.NewClusterNode(id, master)), ""
		}
		testkit.Must(t, r.Add(lists.Last(plan.Nodes), master))
	}
}

func writeFile(t *testing.T, text string, path ...string) {
	t.Helper()
	testkit.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(path...)), 0o755))
	testkit.Must(t, os.WriteFile(filepath.Join(path...), []byte(text), 0o644))
}

func TestTheNextStartHasTheChanges(t *testing.T) {
	for _, c := range []struct{ first, changes, next, want string }{
		{"one-to-one", "replica x node-1", "one-to-one", "1 2>1 x>1"},
		{"one-to-one", "replica x node-1; remove node-2 node-1", "one-to-one appendonly=yes", "1 x>1"},
		{"one-to-one", "replica x node-1; remove x node-1", "one-to-one", "1 2>1"},
		{"one-to-one", "replica x node-1", "one-to-many", "1 2>1 3>1"},
		{"tree:1,1", "replica x node-1", "one-to-many", "1 2>1 3>1"},
		{"one-to-one", "replica x unrecorded", "one-to-one", "1 2>1 x"},
		{"one-to-one", "remove node-2 node-1; replica node-2 node-1; remove node-1 node-2; replica x node-2",
			"one-to-one", "2 x>2"},
		{"single", "sentinel s node-1", "single", "1 s@1"},
		{"sentinel:1,1", "replica x node-2", "sentinel:1,1", "1>2 2 s1@2 x>2"},
		{"sentinel:1,1", "replica x node-1; remove node-1 x; remove node-2 x; replica y x", "sentinel:1,1", "s1@x x y>x"},
		{"sentinel:1,1", "sentinel s node-1; remove sentinel-1 node-2", "sentinel:1,1", "1>2 2 s@2"},
		{"cluster:3,0", "cluster x -; cluster y x; remove node-2 -", "cluster:3,0", "1 3 x y>x"},
		{"cluster:3,0", "cluster x node-1; remove node-1 -", "cluster:3,0", "2 3 x"},
	} {
		dir := t.TempDir()
		r, plan, _ := openRecord(t, dir, c.first)
		apply(t, r, plan, c.changes)
		_, plan, notices := openRecord(t, dir, c.next)
		testkit.Equal(t, c.first+": "+c.changes, shapeOf(plan.Nodes...)+notices, c.want)
	}
}

func TestAddedNodesGetTheSettingsOfEachStart(t *testing.T) {
	dir := t.TempDir()
	r, plan, _ := openRecord(t, dir, "sentinel:1,1 requirepass=old-secret")
	apply(t, r, plan, "replica x node-1; sentinel s node-1")
	file, err := os.ReadFile(filepath.Join(dir, members.FileName))
	if err != nil || strings.Contains(string(file), "old-secret") {
		t.Errorf("the file = %s, %v; want one without the password", file, err)
	}
	_, plan, _ = openRecord(t, dir, "sentinel:1,1 requirepass=new")
	testkit.Equal(t, "passwords", lists.Map(plan.Nodes, members.PasswordOf), strings.Fields("new new new new new"))
}

func TestTopologiesShareAFolder(t *testing.T) {
	dir := t.TempDir()
	for _, id := range []string{"node-1", "node-2", "node-3", "x", "y"} {
		writeFile(t, "# node of a Redis Lab", dir, id, "redis.conf")
	}
	for _, id := range []string{"node-2", "x", "other", "before-repair/node-1"} {
		writeFile(t, testkit.Snapshot{Keys: "k"}.String(), dir, id, "dump.rdb")
	}
	named := func(text string) string {
		_, plan, notices := openRecord(t, dir, text)
		return shapeOf(plan.Nodes...) + ": " + notices
	}
	r, plan, notices := openRecord(t, dir, "one-to-one")
	testkit.Match(t, "without a file", notices, "…x has data, but this lab doesn't start x: its topology has no such node")
	apply(t, r, plan, "replica x node-1; remove node-2 node-1")
	testkit.Equal(t, "the same topology", named("one-to-one"), "1 x>1: ")
	testkit.Match(t, "another one", named("single"), "1: …doesn't start node-2…doesn't start x…")

	r, plan, _ = openRecord(t, dir, "one-to-many")
	apply(t, r, plan, "remove node-3 node-1")
	testkit.Match(t, "after another one has started node-2", named("one-to-one"), "1 x>1: …doesn't start node-2…")
}

func TestAFileThatCantBeUsedIsNamedAndKept(t *testing.T) {
	for text, want := range map[string]string{
		`{"version": 2}`: "…it has version 2…",
		`{"version": 1,`: "…unexpected end…",
		`{"version": 1, "starts": [{"asked": [{"id": "node-1"}],
			"members": [{"id": "../a", "added_as": "replica"}]}]}`: "…use letters…",
	} {
		dir := t.TempDir()
		writeFile(t, text, dir, members.FileName)
		r, plan, notices := openRecord(t, dir, "single")
		testkit.Match(t, text, shapeOf(plan.Nodes...)+": "+notices, "1: the lab starts without the changes"+want)
		apply(t, r, plan, "replica x node-1")
		backup, _ := os.ReadFile(filepath.Join(dir, members.FileName+".redislab-1.bak"))
		testkit.Equal(t, "backup", string(backup), text)
	}
}

func TestAChangeIsRepeatedOnce(t *testing.T) {
	dir := t.TempDir()
	r, plan, _ := openRecord(t, dir, "one-to-one")
	apply(t, r, plan, "replica x node-1; remove node-2 node-1")
	started, removed := members.Change{Kind: members.Started, ID: "x"}, members.Change{Kind: members.Removed, ID: "node-2"}
	testkit.Equal(t, "in the same run", testkit.List(r.Repeats(started), r.Repeats(removed)), "false, false")
	r, _, _ = openRecord(t, dir, "one-to-one")
	testkit.Equal(t, "a member's removal", r.Repeats(members.Change{Kind: members.Removed, ID: "node-1"}), false)
	testkit.Equal(t, "in the next run", testkit.List(r.Repeats(started), r.Repeats(removed)), "true, true")
	testkit.Equal(t, "again", testkit.List(r.Repeats(started), r.Repeats(removed)), "false, false")
}

func TestAChangeThatCantBeWrittenIsNotMade(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "missing")
	r, _, _ := openRecord(t, dir, "one-to-one")
	testkit.Match(t, "Remove", r.Remove("node-2", "node-1"), "recording the lab's nodes in …")
	testkit.Equal(t, "removed", r.HasRemoved("node-2"), false)
}
