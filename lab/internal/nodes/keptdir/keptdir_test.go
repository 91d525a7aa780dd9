package keptdir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"redislab/lab/base/textfile"
	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/internal/tests/testkit"
)

// disk prepares a node's folder.
type disk func(*testing.T, *Node)

func write(t *testing.T, n *Node, name, text string) {
	testkit.Must(t, writeFile(n.join(name), strings.NewReader(text), 0))
}

func saved(id string, offset int, keys string) disk {
	return func(t *testing.T, n *Node) {
		write(t, n, n.Snapshot, testkit.Snapshot{ReplID: id, Offset: offset, Keys: keys}.String())
	}
}

func usesAOF(_ *testing.T, n *Node) { n.UsesAOF = true }

func appended(t *testing.T, n *Node) {
	n.UsesAOF = true
	write(t, n, n.Manifest(), "file b.rdb seq 1 type b\nfile i.aof seq 1 type i\n")
	write(t, n, "appendonlydir/b.rdb", testkit.Snapshot{}.String())
	write(t, n, "appendonlydir/i.aof", "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nk\r\n")
}

func noted(id string, offset, keys int64) disk {
	return func(_ *testing.T, n *Node) {
		position := holdings.Position{ID: id, Offset: offset}
		n.WriteNote(Ending{Memory: holdings.Copy{Position: position, Keys: keys, IsCurrent: n.Master == ""}})
	}
}

func writable(_ *testing.T, n *Node) { n.WasWritable = true }

// masterAndReplica prepares the folders of the nodes m and r.
func masterAndReplica(t *testing.T, master, replica []disk) (dir string, nodes []Node) {
	dir, nodes = t.TempDir(), []Node{{ID: "m"}, {ID: "r", Master: "m"}}
	for i, steps := range [][]disk{master, replica} {
		n := &nodes[i]
		n.Folder = Folder{filepath.Join(dir, n.ID), holdings.LayoutOf(func(string) string { return "" })}
		testkit.Must(t, os.Mkdir(n.Path, 0o755))
		for _, step := range steps {
			step(t, n)
		}
	}
	return dir, nodes
}

func TestMasterGetsTheDataOfAReplicaThatIsAhead(t *testing.T) {
	for name, c := range map[string]struct {
		master, replica []disk
		isGiven         bool
		wantKeys        int64 // that the master then loads; -1 for commands
	}{
		"a new folder":           {nil, nil, false, 0},
		"an ordinary end":        {[]disk{saved("a", 150, "k")}, []disk{saved("a", 100, "k j")}, false, 1},
		"pings after the save":   {[]disk{saved("a", 100, "k")}, []disk{saved("a", 114, "k")}, false, 1},
		"a FLUSHALL":             {[]disk{saved("a", 150, "")}, []disk{saved("a", 100, "k")}, false, 0},
		"a FLUSHALL, not saved":  {[]disk{noted("a", 150, 0)}, []disk{saved("a", 100, "k")}, false, 0},
		"only the replica's":     {[]disk{saved("a", 100, "k")}, []disk{saved("a", 150, "")}, true, 0},
		"a master without files": {nil, []disk{saved("a", 100, "k j")}, true, 2},
		"an empty new history":   {[]disk{saved("b", 0, "")}, []disk{saved("a", 100, "k")}, true, 1},
		"a master's older save":  {[]disk{saved("a", 50, "k")}, []disk{saved("a", 100, "k j")}, true, 2},
		"two histories":          {[]disk{saved("b", 50, "x")}, []disk{saved("a", 100, "k j")}, false, 1},
		"a replica's own key":    {[]disk{saved("a", 100, "k")}, []disk{saved("a", 100, "k j"), writable}, false, 1},
		"no key of its own":      {[]disk{saved("a", 150, "k j")}, []disk{saved("a", 100, "k"), writable}, false, 2},

		"AOFs with notes":     {[]disk{appended, noted("a", 50, 1)}, []disk{appended, noted("a", 100, 1)}, false, -1},
		"a wiped AOF":         {[]disk{usesAOF}, []disk{appended, noted("a", 100, 1)}, true, -1},
		"a snapshot for it":   {[]disk{usesAOF}, []disk{saved("a", 100, "k j")}, true, 2},
		"no AOF for a master": {nil, []disk{appended, noted("a", 100, 1)}, false, 0},
		"appendonly is new":   {[]disk{saved("a", 100, "k"), usesAOF}, nil, false, 0},
	} {
		t.Run(name, func(t *testing.T) {
			dir, nodes := masterAndReplica(t, c.master, c.replica)
			before := []string{summary(nodes[0].Folder), summary(nodes[1].Folder)}
			_, notices, err := SetAside(dir, nodes)
			testkit.Must(t, err)
			testkit.Equal(t, "there is a notice", len(notices) > 0, c.isGiven)
			loads, err := nodes[0].Read(nodes[0].fs())
			testkit.Must(t, err)
			testkit.Equal(t, "the master's keys", loads.Keys, c.wantKeys)
			for i, n := range nodes {
				copied := Folder{filepath.Join(dir, beforeStart, n.ID), n.Layout}
				testkit.Equal(t, "the copy of "+n.ID, summary(copied), before[i])
			}
		})
	}
}

func summary(f Folder) string {
	loads, saved := f.Loads(), f.Saved()
	return fmt.Sprint(loads.Position, loads.Keys, saved.Position, saved.Keys)
}

func TestOnlySnapshotsAreLinkedAndNoKeptFileIs(t *testing.T) {
	dir, nodes := masterAndReplica(t, []disk{saved("a", 1, "j"), appended}, nil)
	isLinked := func(name string) bool {
		original, err := os.Stat(nodes[0].join(name))
		testkit.Must(t, err)
		copied, err := os.Stat(filepath.Join(dir, beforeStart, "m", name))
		testkit.Must(t, err)
		return os.SameFile(original, copied)
	}
	start, _, err := SetAside(dir, nodes)
	testkit.Must(t, err)
	testkit.Equal(t, "the snapshot is linked", isLinked("dump.rdb"), true)
	testkit.Equal(t, "the commands are linked", isLinked("appendonlydir/i.aof"), false)

	notices, err := start.Review(t.Context(), Served{Now: time.Now}) // no master answers
	testkit.Must(t, err)
	testkit.Match(t, "the notice", notices[0].Text.En, `m had data …appendonlydir (missing: "k")…`)
	testkit.Match(t, "the notice", notices[0].Text.En, `…dump.rdb (missing: "j")…`)
	testkit.Equal(t, "the kept snapshot is linked", isLinked("dump.rdb"), false)
	testkit.Equal(t, "the kept base is linked", isLinked("appendonlydir/b.rdb"), false)
}

func TestHalfASnapshotIsNoData(t *testing.T) {
	dir, nodes := masterAndReplica(t, nil, nil)
	whole := testkit.Snapshot{Keys: "k j"}.String()
	write(t, &nodes[0], "temp-7.rdb", whole[:len(whole)-12])
	start, _, err := SetAside(dir, nodes)
	if start != nil || err != nil || exists(filepath.Join(dir, beforeStart)) {
		t.Errorf("SetAside = %v, %v; want nothing, and no copy", start, err)
	}
}

func TestFailedCopyLeavesNothing(t *testing.T) {
	dir, errFull := t.TempDir(), errors.New("no space left on device")
	_, err := makeBackup(dir, beforeStart, func(string) error { return errFull })
	if left, _ := os.ReadDir(dir); !errors.Is(err, errFull) || len(left) > 0 {
		t.Errorf("makeBackup = %v and leaves %v, want %v and nothing", err, left, errFull)
	}
}

func TestCopyOfARunningLabIsLeftAlone(t *testing.T) {
	dir, nodes := masterAndReplica(t, []disk{saved("a", 1, "k")}, nil)
	var first Locks
	defer first.Release()
	testkit.Must(t, first.Acquire(nodes[0].Path))
	_, _, err := SetAside(dir, nodes[:1])
	testkit.Must(t, err)
	second, _, err := SetAside(dir, nodes[1:])
	if second != nil || err != nil || !exists(filepath.Join(dir, beforeStart, "m", "dump.rdb")) {
		t.Errorf("SetAside = %v, %v; want nothing, and the first lab's copy to stay", second, err)
	}
}

func TestNoteKnowsAnotherAOFOfTheSameSize(t *testing.T) {
	_, nodes := masterAndReplica(t, []disk{appended, noted("a", 50, 1)}, nil)
	testkit.Equal(t, "the history", nodes[0].Loads().ID, "a")
	write(t, &nodes[0], "appendonlydir/i.aof", "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nx\r\n")
	testkit.Equal(t, "the history of other commands", nodes[0].Loads().ID, "")
}

func TestOversizedNoteClaimsNothing(t *testing.T) {
	_, nodes := masterAndReplica(t, nil, nil)
	write(t, &nodes[0], noteName, `{"version":1,"memory":{"keys":0}}`+strings.Repeat(" ", textfile.MaxSize))
	testkit.Equal(t, "the keys", nodes[0].readNote().Memory.Keys, -1)
}

func TestFollowsInACluster(t *testing.T) {
	line := func(id, flags, master string, epoch int, slots string) string {
		return fmt.Sprintf("%s 127.0.0.1:1@2 myself,%s %s 0 0 %d connected %s\n", id, flags, master, epoch, slots)
	}
	f := Follows{}
	f.AddCluster(map[string]string{
		"replaced":  line("a", "master", "-", 1, "0-99"),
		"promoted":  line("b", "master", "-", 7, "0-99"),
		"unaware":   line("c", "slave", "a", 1, ""),
		"resharded": line("d", "master", "-", 2, "99-200"),
	})
	masters := map[string]string{"replaced": "promoted", "promoted": "", "unaware": "promoted", "resharded": ""}
	for id, want := range masters {
		testkit.Equal(t, "the master of "+id, f.TopOf(id), want)
	}
}

func TestLocks(t *testing.T) {
	dir := t.TempDir()
	var first, second Locks
	defer second.Release()
	testkit.Must(t, first.Acquire(filepath.Join(dir, "node-1")))
	testkit.Must(t, first.Acquire(filepath.Join(dir, "node-1")))
	testkit.Must(t, second.Acquire(filepath.Join(dir, "node-2")))
	if err := second.Acquire(filepath.Join(dir, "node-1")); !strings.Contains(fmt.Sprint(err), "another running lab") {
		t.Errorf("Acquire = %v, want a refusal", err)
	}
	first.Release()
	testkit.Must(t, second.Acquire(filepath.Join(dir, "node-1")))
}
