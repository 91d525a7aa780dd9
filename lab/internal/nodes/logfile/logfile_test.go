package logfile

import (
	"os"
	"path/filepath"
	"testing"
)

func TestResolveStaysInTheLab(t *testing.T) {
	outside := t.TempDir()
	lab := filepath.Join(outside, "lab")
	node := filepath.Join(lab, "node-1")
	if err := os.MkdirAll(filepath.Join(node, "data"), 0o755); err != nil {
		t.Fatal(err)
	}
	_ = os.Symlink(outside, filepath.Join(node, "link")) // without it, the folder is missing, with the same result
	for _, c := range []struct{ dir, name, want string }{
		{"", "8002.log", "8002.log"},
		{"./data", "8002.log", "data/8002.log"},
		{node, "8002.log", "8002.log"},
		{outside, filepath.Join(node, "a.log"), "a.log"},
		{"", "../a.log", "../a.log"},
		{"", "", ""},
		{"", "data", ""},
		{"missing", "a.log", ""},
		{"", "../../a.log", ""},
		{outside, "a.log", ""},
		{"link", "a.log", ""},
	} {
		if c.want != "" {
			c.want = filepath.Join(node, c.want)
		}
		if got := Resolve(lab, node, c.dir, c.name); got != c.want {
			t.Errorf("Resolve(dir %q, logfile %q) = %q, want %q", c.dir, c.name, got, c.want)
		}
	}
}
