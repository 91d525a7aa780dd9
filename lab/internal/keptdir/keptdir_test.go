package keptdir

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"redislab/lab/internal/holdings"
	"redislab/lab/internal/testkit"
)

// disk prepares a node's folder.
type disk func(*testing.T, *Node)

func write(t *testing.T, n *Node, name, text string) {
	testkit.Must(t, writeFile(n.join(name), strings.NewReader(text)))
}

func saved(id string, offset int, keys string) disk {
	return func(t *testing.T, n *Node) {
		write(t, n, n.Snapshot, testkit.Snapshot{ReplID: id, Offset: offset, Keys: keys}.String())
	}
}

func usesAOF(_ *testing.T, n *Node) { n.UsesAOF = true }

// appended writes an append-only file, which is newer than the snapshots so far.
func appended(t *testing.T, n *Node) {
	n.UsesAOF = true
	write(t, n, n.Manifest(), "file b.rdb seq 1 type b\nfile i.aof seq 1 type i\n")
	write(t, n, "appendonlydir/b.rdb", testkit.Snapshot{}.String())
	write(t, n, "appendonlydir/i.aof", "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nk\r\n")
	_ = os.Chtimes(n.join(n.Snapshot), time.Unix(1, 0), time.Unix(1, 0)) // there may be none
}

func noted(id string, offset, keys int64) disk {
	return func(_ *testing.T, n *Node) {
		n.WriteNote(holdings.Copy{Position: holdings.Position{ID: id, Offset: offset}, Keys: keys, IsCurrent: n.Master == ""})
	}
}

func writable(_ *testing.T, n *Node) { n.WasWritable = true }

func TestProtect(t *testing.T) {
	const (
		quiet    = ""
		replaces = "the master starts with that data"
		erases   = "a full resync erases them"
		mayErase = "may have writes"
		skips    = "ignores the keys in dump.rdb"
	)
	for name, c := range map[string]struct {
		master, replica []disk
		want            string
		wantKeys        int64 // that the master then loads; -1 for commands
	}{
		"a new folder":           {nil, nil, quiet, 0},
		"an ordinary end":        {[]disk{saved("a", 150, "k")}, []disk{saved("a", 100, "k j")}, quiet, 1},
		"pings after the save":   {[]disk{saved("a", 100, "k")}, []disk{saved("a", 114, "k")}, quiet, 1},
		"a FLUSHALL":             {[]disk{saved("a", 150, "")}, []disk{saved("a", 100, "k")}, quiet, 0},
		"a FLUSHALL, not saved":  {[]disk{noted("a", 150, 0)}, []disk{saved("a", 100, "k")}, quiet, 0},
		"only the replica's":     {[]disk{saved("a", 100, "k")}, []disk{saved("a", 150, "")}, replaces, 0},
		"a master without files": {nil, []disk{saved("a", 100, "k j")}, replaces, 2},
		"an empty new history":   {[]disk{saved("b", 0, "")}, []disk{saved("a", 100, "k")}, replaces, 1},
		"a master's older save":  {[]disk{saved("a", 50, "k")}, []disk{saved("a", 100, "k j")}, replaces, 2},
		"two histories":          {[]disk{saved("b", 50, "x")}, []disk{saved("a", 100, "k j")}, mayErase, 1},
		"a replica's own key":    {[]disk{saved("a", 100, "k")}, []disk{saved("a", 100, "k j"), writable}, erases, 1},
		"no key of its own":      {[]disk{saved("a", 150, "k j")}, []disk{saved("a", 100, "k"), writable}, quiet, 2},

		"AOFs with notes":     {[]disk{appended, noted("a", 50, 1)}, []disk{appended, noted("a", 100, 1)}, quiet, -1},
		"AOFs with snapshots": {[]disk{appended, saved("a", 150, "k")}, []disk{appended, saved("a", 100, "k")}, quiet, -1},
		"AOFs, stale snapshot": {[]disk{appended, saved("a", 150, "k")},
			[]disk{saved("a", 100, "k"), appended}, mayErase, -1},
		"a wiped AOF":         {[]disk{usesAOF}, []disk{appended, noted("a", 100, 1)}, replaces, -1},
		"a snapshot for it":   {[]disk{usesAOF}, []disk{saved("a", 100, "k j")}, replaces, 2},
		"no AOF for a master": {nil, []disk{appended, noted("a", 100, 1)}, erases, 0},
		"appendonly is new":   {[]disk{saved("a", 100, "k"), usesAOF}, nil, skips, 0},
		"appendonly is back":  {[]disk{saved("a", 100, "k j"), noted("a", 100, 2), appended}, nil, skips, -1},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			nodes := []Node{{ID: "m"}, {ID: "r", Master: "m"}}
			for i, steps := range [][]disk{c.master, c.replica} {
				n := &nodes[i]
				n.Folder = Folder{filepath.Join(dir, n.ID), holdings.LayoutOf(func(string) string { return "" })}
				testkit.Must(t, os.Mkdir(n.Path, 0o755))
				for _, step := range steps {
					step(t, n)
				}
			}
			before := []string{summary(nodes[0].Folder), summary(nodes[1].Folder)}
			notices, err := Protect(dir, nodes)
			testkit.Must(t, err)
			if (len(notices) == 0) != (c.want == quiet) || !strings.Contains(fmt.Sprint(notices), c.want) {
				t.Fatalf("notices = %v, want %q", notices, c.want)
			}
			loads, err := nodes[0].Read(nodes[0].fs())
			testkit.Must(t, err)
			testkit.Equal(t, "the master's keys", loads.Keys, c.wantKeys)

			_, err = os.Stat(filepath.Join(dir, BackupName))
			testkit.Equal(t, "there is a backup", err == nil, c.want != quiet)
			for i, n := range nodes {
				if c.want == replaces || (len(notices) > 0 && notices[0].Node == n.ID) {
					backup := Folder{filepath.Join(dir, BackupName, n.ID), n.Layout}
					testkit.Equal(t, "the backup of "+n.ID, summary(backup), before[i])
				}
			}
		})
	}
}

func summary(f Folder) string {
	loads, saved := f.Loads(), f.Saved()
	return fmt.Sprint(loads.Position, loads.Keys, saved.Position, saved.Keys)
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
