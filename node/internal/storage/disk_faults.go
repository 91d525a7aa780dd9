package storage

import (
	"io/fs"
	"os"
	"syscall"

	"redislab/node/internal/core"
	"redislab/node/option"
	"redislab/node/persist"
)

func (disk *Disk) diskFault() option.DiskTrouble {
	if disk.Config.Disk == nil {
		return option.DiskTrouble{}
	}
	return disk.Config.Disk()
}

// faultyFS is a file system whose writes fail while the disk is full.
type faultyFS struct {
	persist.FS
	disk func() option.DiskTrouble
}

func (d faultyFS) OpenFile(name string, flag int, perm fs.FileMode) (persist.File, error) {
	f, err := d.FS.OpenFile(name, flag, perm)
	if err != nil {
		return nil, err
	}
	return faultyFile{f, name, d.disk}, nil
}

type faultyFile struct {
	persist.File
	name string
	disk func() option.DiskTrouble
}

func (f faultyFile) Write(p []byte) (int, error) {
	if f.disk().Full {
		return 0, &fs.PathError{Op: "write", Path: f.name, Err: syscall.ENOSPC}
	}
	return f.File.Write(p)
}

// CheckDiskSpace returns a disk-full error when Config.Disk says so, or when the node's folder has reached its limit. Snapshots could fill the
// disk otherwise, because each one can have another name.
func (disk *Disk) CheckDiskSpace() error {
	root := core.ResolvePath(&disk.Config, ".")
	if b := disk.Config.Bounds; !disk.diskFault().Full && (b == nil || persist.Held(root) < b.Disk) {
		return nil
	}
	return &os.PathError{Op: "write", Path: root, Err: syscall.ENOSPC}
}
