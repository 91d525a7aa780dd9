// Package files replaces, renames and removes files portably. [Replace] writes a file as a whole or not at all.
//
// Windows refuses to rename, replace or remove an open file. Code that wants to keep a file open during such an operation must check Strict first:
//
//	if files.Strict() {
//		f.Close()
//	}
//	err := files.Rename(f.Name(), "nodes.conf")
//
// Tests can enforce the same rule on Linux with t.Setenv(files.StrictVariable, "1").
//
// The manual doesn't show this package's names, so it promises nothing.
package files

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"time"
)

// StrictVariable is the environment variable that makes Linux follow Windows' rule for the files that this process has open.
const StrictVariable = "REDISLAB_STRICT_FILES"

// Strict reports whether a file must be closed before it is renamed, replaced or removed.
func Strict() bool { return runtime.GOOS == "windows" || os.Getenv(StrictVariable) != "" }

// Rename is like os.Rename. If Strict, it waits up to a second for the files to be closed.
func Rename(from, to string) error {
	return retryWhileOpen(func() error { return os.Rename(from, to) }, from, to)
}

// Remove is like os.Remove. If Strict, it waits up to a second for the file to be closed.
func Remove(path string) error {
	return retryWhileOpen(func() error { return os.Remove(path) }, path)
}

// Unlink removes a file that may be open. If Strict, it does nothing, so the file's owner must also call Remove after closing it.
func Unlink(path string) {
	if !Strict() {
		_ = os.Remove(path)
	}
}

// RemoveAll is like os.RemoveAll. If Strict, it removes each file with Remove. That also works under Wine, unlike os.RemoveAll.
func RemoveAll(path string) error {
	if !Strict() {
		return os.RemoveAll(path)
	}
	var failed error
	if info, err := os.Lstat(path); err == nil && info.IsDir() {
		entries, _ := os.ReadDir(path) // Remove fails below if any entry stays
		for _, e := range entries {
			failed = errors.Join(failed, RemoveAll(filepath.Join(path, e.Name())))
		}
	}
	if failed != nil {
		return failed
	}
	if err := Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// maxRetryDelay is the last of the doubling pauses between two tries. Together they last about a second.
const maxRetryDelay = 512 * time.Millisecond

// retryWhileOpen runs change, and tries again while one of the files is open: a reader or a virus scanner usually closes it soon.
func retryWhileOpen(change func() error, paths ...string) error {
	if !Strict() {
		return change()
	}
	for pause := time.Millisecond; ; pause *= 2 {
		open, err := tryChange(change, paths)
		if !open || pause > maxRetryDelay {
			return err
		}
		sleep(pause)
	}
}

// Hold keeps the system from freeing a file until release is called. Freeing a large file takes long, so a caller that replaces one while
// clients wait releases it afterwards. If Strict, Hold does nothing.
func Hold(path string) (release func()) {
	if !Strict() {
		if f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0); err == nil { // a pipe would make it wait for a writer
			return func() { f.Close() }
		}
	}
	return func() {}
}

// SyncDir makes a directory's new, renamed and removed files survive a power failure. It does nothing where that is
// impossible: on Windows, on file systems that can't sync a directory, and in a directory that the user can't read.
func SyncDir(path string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	dir, err := os.Open(path)
	if errors.Is(err, fs.ErrPermission) {
		return nil
	}
	if err != nil {
		return err
	}
	defer dir.Close()
	err = dir.Sync()
	if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL) || errors.Is(err, syscall.EBADF) {
		return nil
	}
	return err
}
