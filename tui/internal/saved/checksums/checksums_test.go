package checksums

import (
	"os"
	"path/filepath"
	"testing"
)

func TestIsUnedited(t *testing.T) {
	own := Store{StateDir: t.TempDir()}
	dir := t.TempDir()
	for _, name := range []string{"a", "b"} {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(name+",0"), 0o644); err != nil {
			t.Fatal(err)
		}
		own.Record(path, name+",0")
	}
	elsewhere := filepath.Join(t.TempDir(), "a")
	for _, c := range []struct {
		name       string
		store      Store
		path, text string
		want       bool
	}{
		{"edited", own, filepath.Join(dir, "a"), "a,95", false},
		{"moved", own, elsewhere, "a,0", true},
		{"moved and edited", own, elsewhere, "a,95", false},
		{"first file without a state folder", Store{}, filepath.Join(dir, "a"), "a,0", true},
		{"second file without a state folder", Store{}, filepath.Join(dir, "b"), "b,0", true},
		{"no checksum anywhere", Store{}, elsewhere, "a,0", false},
	} {
		if got := c.store.IsUnedited(c.path, c.text); got != c.want {
			t.Errorf("%s: IsUnedited = %v, want %v", c.name, got, c.want)
		}
	}
}
