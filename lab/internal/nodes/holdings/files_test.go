package holdings

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"redislab/lab/base/lists"
	"redislab/lab/internal/tests/testkit"
)

const (
	manifest = "appendonlydir/appendonly.aof.manifest"
	base     = "appendonlydir/appendonly.aof.1.base.rdb"
	incr     = "appendonlydir/appendonly.aof.1.incr.aof"
	command  = "*1\r\n$8\r\nFLUSHALL\r\n"
)

func folderOf(namesAndTexts ...string) fstest.MapFS {
	folder := fstest.MapFS{manifest: {Data: []byte(
		"file appendonly.aof.1.base.rdb seq 1 type b\nfile appendonly.aof.1.incr.aof seq 1 type i\n")}}
	for i := 0; i < len(namesAndTexts); i += 2 {
		folder[namesAndTexts[i]] = &fstest.MapFile{Data: []byte(namesAndTexts[i+1])}
	}
	if folder[base] == nil {
		delete(folder, manifest)
	}
	return folder
}

func layoutWith(name, value string) Layout {
	return LayoutOf(func(asked string) string { return map[string]string{name: value}[asked] })
}

func TestReadWhatANodeWouldLoad(t *testing.T) {
	saved, empty := testkit.Snapshot{ReplID: "a", Offset: 100, Keys: "k j"}.String(), testkit.Snapshot{}.String()
	plain, withAOF := layoutWith("", ""), layoutWith("appendonly", "YES")
	for name, c := range map[string]struct {
		layout Layout
		folder fs.FS
		want   string
	}{
		"a snapshot":            {plain, folderOf("dump.rdb", saved), "a 100 2"},
		"another name":          {layoutWith("dbfilename", "x"), folderOf("dump.rdb", saved), " 0 0"},
		"a damaged snapshot":    {plain, folderOf("dump.rdb", saved[:len(saved)-12]), " 0 -1"},
		"no AOF yet":            {withAOF, folderOf("dump.rdb", saved), " 0 0"},
		"an empty AOF":          {withAOF, folderOf(base, empty, incr, ""), " 0 0"},
		"a rewritten AOF":       {withAOF, folderOf(base, saved, incr, ""), " 0 2"},
		"commands":              {withAOF, folderOf(base, saved, incr, command), " 0 -1"},
		"an AOF of one file":    {withAOF, folderOf("appendonly.aof", empty+command), " 0 -1"},
		"an AOF that it leaves": {plain, folderOf(base, saved, incr, command), " 0 0"},
	} {
		s, err := c.layout.Read(c.folder)
		if got := fmt.Sprint(s.ID, " ", s.Offset, s.Keys); got != c.want || err != nil {
			t.Errorf("%s: position and keys = %q, %v, want %q", name, got, err, c.want)
		}
	}
}

func TestForeignFiles(t *testing.T) {
	saved, empty := testkit.Snapshot{Keys: "k", MadeAt: 5}.String(), testkit.Snapshot{MadeAt: 7}.String()
	plain, withAOF := Running{Layout: layoutWith("", "")}, Running{Layout: layoutWith("appendonly", "yes")}
	for name, c := range map[string]struct {
		node   Running
		folder fs.FS
		want   string
	}{
		"its snapshot":       {plain, folderOf("dump.rdb", saved, "temp-1.rdb", saved, "redis.conf", "port 1"), "[]"},
		"a backup":           {plain, folderOf("backup", saved, "empty", empty), "[backup]"},
		"an old AOF":         {plain, folderOf(base, empty, incr, command), "[" + incr + "]"},
		"its former AOF":     {Running{Layout: plain.Layout, HasWrittenAOF: true}, folderOf(base, saved), "[]"},
		"a skipped snapshot": {withAOF, folderOf("dump.rdb", saved, base, empty, incr, command), "[dump.rdb]"},
		"saved over": {Running{Layout: withAOF.Layout, HasSaved: true},
			folderOf("dump.rdb", saved, base, empty), "[]"},
		"saved after the AOF": {withAOF, folderOf("dump.rdb", saved, base, testkit.Snapshot{MadeAt: 1}.String()), "[]"},
		"an AOF from memory":  {withAOF, folderOf("dump.rdb", saved, base, saved), "[]"},
	} {
		found, err := c.node.ForeignFiles(c.folder)
		got := fmt.Sprint(lists.Map(found, func(f DataFile) string { return f.Name }))
		if got != c.want || err != nil {
			t.Errorf("%s: foreign files = %s, %v, want %s", name, got, err, c.want)
		}
	}
}

func TestCachedReaderReadsOnlyWhatHasChanged(t *testing.T) {
	dir := t.TempDir()
	var r CachedReader
	read := func() *Copy { return r.Read(os.DirFS(dir), layoutWith("", "")) }
	testkit.Equal(t, "keys without a file", read().Keys, 0)
	for keys, count := range map[string]int64{"k": 1, "k j": 2} {
		testkit.Must(t, os.WriteFile(filepath.Join(dir, "dump.rdb"), []byte(testkit.Snapshot{Keys: keys}.String()), 0o644))
		first := read()
		testkit.Equal(t, "keys", first.Keys, count)
		testkit.Equal(t, "the second result is the first", read() == first, true)
	}
}
