package main

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
	"time"
)

func TestGoLicenceIsFound(t *testing.T) {
	licence := &fstest.MapFile{Data: []byte("Go's")}
	for name, files := range map[string]fstest.MapFS{
		"official": {"root/LICENSE": licence, "LICENSE": {Data: []byte("another")}},
		"Homebrew": {"root/VERSION": {}, "LICENSE": licence},
	} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, files); err != nil {
			t.Fatal(err)
		}
		texts, err := licencesIn(goLicenceFolder(filepath.Join(dir, "root")))
		if len(texts) != 1 || string(texts[0]) != "Go's" {
			t.Errorf("%s: licences = %q, %v; want Go's", name, texts, err)
		}
	}
}

func TestSourceTimeWithoutGit(t *testing.T) {
	t.Chdir(t.TempDir())
	want := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	if err := os.WriteFile("go.mod", nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.Chtimes("go.mod", want, want); err != nil {
		t.Fatal(err)
	}
	if got, err := sourceTime(); err != nil || !got.Equal(want) {
		t.Errorf("sourceTime() = %v, %v; want %v", got, err, want)
	}
}
