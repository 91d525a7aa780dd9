package output_test

import (
	"os"
	"path/filepath"
	"testing"

	"redislab/lab/base/output"
)

func TestReplaceLeavesNoTemporaryFile(t *testing.T) {
	dir := t.TempDir()
	file, folder := filepath.Join(dir, "file"), filepath.Join(dir, "folder")
	for _, want := range []string{"the first text", "another"} {
		err := output.Replace(file, []byte(want), 0o600)
		got, _ := os.ReadFile(file)
		if err != nil || string(got) != want {
			t.Errorf("content = %q, %v, want %q", got, err, want)
		}
	}
	if err := os.Mkdir(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	if output.Replace(folder, nil, 0) == nil {
		t.Error("replacing a folder works, want an error")
	}
	entries, _ := os.ReadDir(dir)
	if len(entries) != 2 {
		t.Errorf("entries = %v, want only the file and the folder", entries)
	}
}
