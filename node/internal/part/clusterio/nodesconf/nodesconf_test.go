package nodesconf

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/machine/cluster"
	"redislab/node/redis/version"
)

// However a state is written, over the old one or as a new file, the file contains nothing else afterwards,
// and no other node can use it.
func TestStateReplacesTheOldOne(t *testing.T) {
	f := &File{name: "nodes.conf", path: filepath.Join(t.TempDir(), "nodes.conf")}
	locked, err := os.OpenFile(f.path, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	f.lockedFile = locked
	defer f.Close()
	for i, c := range []struct {
		length int
		sync   bool
	}{{900, true}, {300, false}, {901, false}, {20_000, false}, {100, false}, {50, true}, {4096, false}, {7, false}} {
		want := strings.Repeat(string(rune('a'+i)), c.length) + "\n"
		if err := f.Save(cluster.Save{Text: []byte(want), Sync: c.sync}); err != nil {
			t.Fatal(err)
		}
		got, err := os.ReadFile(f.path)
		if err != nil || string(got) != want {
			t.Errorf("step %d: the file has %d bytes, want %d (%v)", i, len(got), len(want), err)
		}
		if second := (&File{name: f.name, path: f.path}); i > 0 { // at first, the file is not locked
			if _, err := second.Open(version.All, nil); err == nil || !strings.Contains(err.Error(), "already used") {
				t.Errorf("step %d: a second node: %v; want it to contain %q", i, err, "already used")
			}
		}
	}
}
