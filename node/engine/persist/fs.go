package persist

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"os"

	"redislab/node/base/files"
	"redislab/node/base/syserr"
)

// FS is the file system that a node keeps its data in. Memory is one that can crash.
type FS interface {
	OpenFile(name string, flag int, perm fs.FileMode) (File, error)
	Stat(name string) (fs.FileInfo, error)
	Rename(from, to string) error
	Remove(name string) error
	Mkdir(name string, perm fs.FileMode) error
	// SyncDir makes a directory's new, renamed and removed files survive a power failure as such.
	SyncDir(name string) error
}

// File is an open file of an FS. Sync makes its content survive a power failure.
type File interface {
	io.ReadWriteCloser
	Truncate(size int64) error
	Sync() error
}

// OS is the operating system's FS. With NoSync, Sync and SyncDir do nothing, because nothing needs to survive a power failure.
type OS struct{ NoSync bool }

func (o OS) OpenFile(name string, flag int, perm fs.FileMode) (File, error) {
	f, err := os.OpenFile(name, flag, perm)
	if err != nil {
		return nil, err
	}
	return osFile{f, o.NoSync}, nil
}

func (OS) Stat(name string) (fs.FileInfo, error) { return os.Stat(name) }

func (OS) Rename(from, to string) error { return files.Rename(from, to) }

func (OS) Remove(name string) error { return files.Remove(name) }

func (OS) Mkdir(name string, perm fs.FileMode) error { return os.Mkdir(name, perm) }

func (o OS) SyncDir(name string) error {
	if o.NoSync {
		return nil
	}
	return files.SyncDir(name)
}

type osFile struct {
	*os.File
	noSync bool
}

func (f osFile) Sync() error {
	if f.noSync {
		return nil
	}
	return datasync(f.File)
}

// syncingWriter writes to a file and syncs it periodically. every is the number of bytes between syncs, or 0 for none.
type syncingWriter struct {
	f                              File
	syncEveryBytes, bytesUntilSync int
}

func (w *syncingWriter) Write(p []byte) (int, error) {
	n, err := w.f.Write(p)
	if w.bytesUntilSync += n; err == nil && w.syncEveryBytes > 0 && w.bytesUntilSync >= w.syncEveryBytes {
		w.bytesUntilSync = 0
		err = w.f.Sync()
	}
	return n, err
}

// Cause returns what the operating system says about an error: the words of strerror(3), without the names of calls and files around them.
func Cause(err error) error { return syserr.Plain(err) }

// fileSize returns the length of a file.
func fileSize(fsys FS, name string) (int64, error) {
	info, err := fsys.Stat(name)
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// fileExists reports whether there is a file of that name that is not a directory.
func fileExists(fsys FS, name string) bool {
	info, err := fsys.Stat(name)
	return err == nil && !info.IsDir()
}

// readFile returns the content of a file.
func readFile(fsys FS, name string) ([]byte, error) {
	f, err := fsys.OpenFile(name, os.O_RDONLY, 0)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(f)
}

// createSyncedFile creates a file, calls write to fill it, and syncs it to disk. If any of this fails, create removes the file.
func createSyncedFile(fsys FS, name string, write func(io.Writer) error) error {
	return createWithPeriodicSync(fsys, name, write, 0)
}

// createWithPeriodicSync is createSyncedFile with periodic fsyncs: a single one for a large file would delay the fsyncs of other files.
func createWithPeriodicSync(fsys FS, name string, write func(io.Writer) error, every int) error {
	f, err := fsys.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o644)
	if err != nil {
		return fmt.Errorf("opening the temporary file: %w", err)
	}
	err = write(&syncingWriter{f: f, syncEveryBytes: every})
	if err == nil {
		err = f.Sync()
	}
	if err = cmp.Or(err, f.Close()); err != nil {
		_ = fsys.Remove(name)
	}
	return err
}
