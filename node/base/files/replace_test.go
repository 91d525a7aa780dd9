package files_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"redislab/node/base/files"
)

func TestReplaceLeavesOneWholeFile(t *testing.T) {
	t.Setenv(files.StrictVariable, "1")
	dir := t.TempDir()
	path := filepath.Join(dir, "file")
	broken := io.MultiReader(strings.NewReader("half"), iotest.ErrReader(io.ErrNoProgress))
	for _, step := range []struct {
		content io.Reader
		want    string
		wantErr error
	}{
		{strings.NewReader("first"), "first", nil},
		{strings.NewReader("2nd"), "2nd", nil},
		{broken, "2nd", io.ErrNoProgress},
	} {
		if err := files.Replace(path, step.content, files.ReplaceOptions{}); !errors.Is(err, step.wantErr) {
			t.Errorf("Replace = %v, want %v", err, step.wantErr)
		}
		if got, err := os.ReadFile(path); string(got) != step.want {
			t.Errorf("content = %q, %v; want %q", got, err, step.want)
		}
		if entries, err := os.ReadDir(dir); len(entries) != 1 {
			t.Errorf("files = %v, %v; want one", entries, err)
		}
	}
}

func TestReplaceInWorkingDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := files.Replace("file", strings.NewReader("text"), files.ReplaceOptions{}); err != nil {
		t.Errorf("Replace = %v, want nil", err)
	}
}
