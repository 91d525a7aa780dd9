package files

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
)

func create(t *testing.T, path string) *os.File {
	t.Helper()
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return f
}

func TestStrictRefusesOpenFiles(t *testing.T) {
	if runtime.GOOS != "linux" && runtime.GOOS != "windows" {
		t.Skip("this system does not tell which files are open")
	}
	dir := t.TempDir()
	from, to := filepath.Join(dir, "from"), filepath.Join(dir, "to")
	for _, path := range []string{from, to} {
		create(t, from).Close()
		f := create(t, path)
		rename := func() error { return os.Rename(from, to) }
		if open, err := tryChange(rename, []string{from, to}); !open || err == nil {
			t.Errorf("renaming while %s is open = %t, %v; want a refusal", path, open, err)
		}
		f.Close()
		if open, err := tryChange(rename, []string{from, to}); open || err != nil {
			t.Errorf("renaming after %s was closed = %t, %v; want false, nil", path, open, err)
		}
	}
}

func TestStrictRemoveAllDoesNotFollowLinks(t *testing.T) {
	t.Setenv(StrictVariable, "1")
	tree, outside := filepath.Join(t.TempDir(), "tree"), t.TempDir()
	if err := errors.Join(os.MkdirAll(filepath.Join(tree, "sub"), 0o755), os.Symlink(outside, filepath.Join(tree, "link"))); err != nil {
		t.Fatal(err)
	}
	create(t, filepath.Join(tree, "sub", "file")).Close()
	create(t, filepath.Join(outside, "file")).Close()
	if err := errors.Join(RemoveAll(tree), RemoveAll(tree)); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Lstat(tree); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the tree is still there: %v; want %v", err, fs.ErrNotExist)
	}
	if _, err := os.Stat(filepath.Join(outside, "file")); err != nil {
		t.Errorf("a file behind a link was removed: %v", err)
	}
}

// Code that runs on Windows must use this package and syserr.Is, or the tests on Linux would not notice its mistakes.
func TestNobodyBypassesPortableCalls(t *testing.T) {
	bypass := regexp.MustCompile(`\bos\.(Rename|Remove|RemoveAll)\(|errors\.Is\([^,]+, syscall\.E(ADDR|CONN|PIPE|AFNO|PROTONO)\w*\)`)
	exempt := regexp.MustCompile(`^node/(base/files|cmd/bench|engine/command/gen)/|_(test|linux|unix)\.go$`)
	module := os.DirFS("../../..")
	for _, root := range []string{"node", "lab", "exercises"} {
		err := fs.WalkDir(module, root, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || exempt.MatchString(path) {
				return err
			}
			text, err := fs.ReadFile(module, path)
			for line := range strings.Lines(string(text)) {
				if (strings.Contains(line, "os.Re") || strings.Contains(line, "syscall.E")) && bypass.MatchString(line) {
					t.Errorf("%s: use package files or syserr.Is in: %s", path, strings.TrimSpace(line))
				}
			}
			return err
		})
		if err != nil {
			t.Error(err)
		}
	}
}
