//go:build unix

package inproc_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
)

func TestFilesWithPasswordsArePrivate(t *testing.T) {
	const password = "s3cret"
	root := t.TempDir()
	inproc.Simulate(t, lab.Sentinel(1, 1), func(t *testing.T, l *lab.Lab) {
		edited := l.MustNode("node-2")
		if err := l.Parts().Commands.SaveConfig(edited.Part(), edited.Part().SavedConfig()); err != nil {
			t.Fatal(err)
		}
		if err := l.Parts().Moments.CopyData(t.Context(), filepath.Join(root, "copy")); err != nil {
			t.Fatal(err)
		}
	}, lab.WithPassword(password), lab.Dir(filepath.Join(root, "kept")))

	found := 0
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, readErr := os.ReadFile(path)
		info, statErr := entry.Info()
		if err := errors.Join(readErr, statErr); err != nil || !strings.Contains(string(text), password) {
			return err
		}
		found++
		if mode := info.Mode().Perm(); mode != 0o600 {
			t.Errorf("mode of %s = %v, want 0600", path, mode)
		}
		return nil
	})
	if err != nil || found < 6 {
		t.Errorf("%d files have the password, %v; want those of three nodes and their copies", found, err)
	}
}
