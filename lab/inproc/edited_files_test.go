package inproc

import (
	"os"
	"path/filepath"
	"testing"

	"redislab/lab"
)

// checkBacksUpOnlyEdits calls write three times, and edits the file at path before the last time.
func checkBacksUpOnlyEdits(t *testing.T, path string, write func() error) {
	t.Helper()
	for range 2 {
		if err := write(); err != nil {
			t.Fatal(err)
		}
	}
	text, _ := os.ReadFile(path)
	edited := string(text) + "# my note\n"
	if err := os.WriteFile(path, []byte(edited), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := write(); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(path + ".redislab-1.bak"); string(got) != edited {
		t.Errorf("first backup = %q, %v; want %q", got, err, edited)
	}
}

func TestEditedFindingGetsBackup(t *testing.T) {
	path := filepath.Join(t.TempDir(), "explore", "found.txt")
	checkBacksUpOnlyEdits(t, path, func() error { return writeScenario(path, "topology single\n") })
}

func TestEditedFileInKeptFolderGetsBackup(t *testing.T) {
	for file, description := range map[string]string{"redis.conf": "single", "ca.crt": "single tls=yes"} {
		topology, err := lab.ParseTopology(description)
		if err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		checkBacksUpOnlyEdits(t, filepath.Join(dir, "node-1", file), func() error {
			l, err := lab.Start(t.Context(), topology, New(), lab.Dir(dir))
			if err != nil {
				return err
			}
			return l.Close()
		})
	}
}
