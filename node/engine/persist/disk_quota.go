package persist

import (
	"io/fs"
	"path/filepath"
	"sync/atomic"
	"syscall"
)

// Quota is an FS with limited space: once the directory Root holds Most bytes, writes fail as on a full disk.
type Quota struct {
	FS
	Root string
	Most int64

	measuredSize        atomic.Int64 // at the last measurement
	writtenSinceMeasure atomic.Int64 // written since then
}

// OpenFile implements FS.
func (q *Quota) OpenFile(name string, flag int, perm fs.FileMode) (File, error) {
	f, err := q.FS.OpenFile(name, flag, perm)
	if err != nil {
		return nil, err
	}
	return quotaFile{f, q}, nil
}

type quotaFile struct {
	File
	quota *Quota
}

func (f quotaFile) Write(p []byte) (int, error) {
	q := f.quota
	if n := int64(len(p)); q.measuredSize.Load()+q.writtenSinceMeasure.Add(n) > q.Most {
		q.measuredSize.Store(Held(q.Root))
		q.writtenSinceMeasure.Store(n)
		if q.measuredSize.Load()+n > q.Most {
			return 0, &fs.PathError{Op: "write", Path: q.Root, Err: syscall.ENOSPC}
		}
	}
	return f.File.Write(p)
}

// minFileSize is the space that a file takes on a disk, however short it is. Without it, any number of tiny files would fit.
const minFileSize = 4 << 10

// Held returns about how many bytes the files in a directory and its subdirectories take.
func Held(root string) (size int64) {
	_ = filepath.WalkDir(root, func(_ string, e fs.DirEntry, err error) error {
		if err != nil { // a file that is gone by now takes no space
			return nil
		}
		if info, err := e.Info(); err == nil && info.Mode().IsRegular() {
			size += max(info.Size(), minFileSize)
		}
		return nil
	})
	return size
}
