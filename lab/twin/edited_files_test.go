package twin

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"

	"redislab/lab/base/seal"
)

func TestClearDirLosesNoEdit(t *testing.T) {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"death-a.scenario": {Data: []byte(seal.Add("# death of node a: fine\n") + "expect lost writes\n")},
		"proposal-1.txt":   {Data: []byte("nodes\nnode from-an-earlier-release\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := writeSaved(filepath.Join(dir, twinFile), "nodes\nnode a\n"); err != nil {
		t.Fatal(err)
	}
	if err := ClearDir(dir); err != nil {
		t.Fatal(err)
	}
	got, _ := filepath.Glob(filepath.Join(dir, "*"))
	want := []string{filepath.Join(dir, "death-a.scenario"), filepath.Join(dir, "proposal-1.txt.redislab-1.bak")}
	if !slices.Equal(got, want) {
		t.Errorf("files = %q, want %q", got, want)
	}
}
