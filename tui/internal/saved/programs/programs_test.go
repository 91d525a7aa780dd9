//go:build unix

package programs_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"redislab/node/base/product"
	"redislab/node/redis/version"
	"redislab/tui/internal/saved/programs"
)

// server returns a script that prints a version, in place of redislab-node.
func server(t *testing.T, says string) string {
	path := filepath.Join(t.TempDir(), "node")
	if err := os.WriteFile(path, []byte("#!/bin/sh\nexec echo "+says+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestWriteReplacesItsOwnCopiesOrNothing(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	for _, c := range []struct {
		says        string
		asked, want version.Version
		files       int
	}{
		{"Valkey server v=9.1.0", version.Valkey91, version.Valkey91, 10},
		{"Redis server v=7.0.15", version.Redis72, version.Valkey91, 10}, // too old to read its mark
		{"Redis server v=7.2.4", version.Redis72, version.Redis72, 5},
	} {
		err := programs.Write(t.Context(), dir, server(t, c.says), c.asked)
		if wantErr := c.asked != c.want; (err != nil) != wantErr {
			t.Errorf("%s: Write = %v, want an error: %t", c.says, err, wantErr)
		}
		mark, _ := product.ReadMark(filepath.Join(dir, "redis-cli"))
		files, _ := os.ReadDir(dir)
		files = slices.DeleteFunc(files, func(f os.DirEntry) bool { return filepath.Ext(f.Name()) == ".conf" })
		if mark.Name != "redis-cli" || mark.Speaks != c.want.String() || len(files) != c.files {
			t.Errorf("%s: mark = %q, files = %v; want %d files for %s", c.says, mark, files, c.files, c.want)
		}
	}
}

func TestWriteLeavesOtherFilesAlone(t *testing.T) {
	dir, node := t.TempDir(), server(t, "Redis server v=7.2.4")
	file := filepath.Join(dir, "redis-cli")
	err := errors.Join(os.WriteFile(file, nil, 0o600), os.Symlink(node, filepath.Join(dir, "redis-server")))
	if err != nil {
		t.Fatal(err)
	}
	for target, want := range map[string]string{dir: "already has redis-server, redis-cli,", file: "not a folder"} {
		err := programs.Write(t.Context(), target, node, version.Redis72)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Write = %v, want %q", err, want)
		}
	}
	if files, _ := os.ReadDir(dir); len(files) != 2 {
		t.Errorf("files = %v, want only the two that were there", files)
	}
}

func TestSamplesKeepTheUsersEdits(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "redis.conf"), []byte("port 7000\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := programs.Write(t.Context(), dir, server(t, "Redis server v=7.2.4"), version.Redis72); err != nil {
		t.Fatal(err)
	}
	for name, isSample := range map[string]bool{"redis.conf": false, "sentinel.conf": true} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil || programs.IsSample(name, string(text)) != isSample {
			t.Errorf("%s: %q, %v; want the sample: %t", name, text, err, isSample)
		}
	}
}
