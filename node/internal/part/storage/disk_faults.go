package storage

import (
	"io/fs"
	"os"
	"syscall"

	"redislab/node/engine/persist"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/core/option"
)

func (disk *Disk) diskFault() option.DiskTrouble {
	if disk.Config.Disk == nil {
		return option.DiskTrouble{}
	}
	return disk.Config.Disk()
}

// noteFaultMet reports a write that a part of the disk's fault has struck.
func (disk *Disk) noteFaultMet(part option.DiskTrouble) {
	if disk.Config.DiskMet != nil {
		disk.Config.DiskMet(part)
	}
}

// refusesWrite reports whether a write fails because Config.Disk says that the disk is full.
func (disk *Disk) refusesWrite() bool {
	isFull := disk.diskFault().Full
	if isFull {
		disk.noteFaultMet(option.DiskTrouble{Full: true})
	}
	return isFull
}

// faultyFS is a file system whose writes fail while the disk is full.
type faultyFS struct {
	persist.FS
	refusesWrite func() bool
}

func (d faultyFS) OpenFile(name string, flag int, perm fs.FileMode) (persist.File, error) {
	f, err := d.FS.OpenFile(name, flag, perm)
	if err != nil {
		return nil, err
	}
	return faultyFile{f, name, d.refusesWrite}, nil
}

type faultyFile struct {
	persist.File
	name         string
	refusesWrite func() bool
}

func (f faultyFile) Write(p []byte) (int, error) {
	if f.refusesWrite() {
		return 0, &fs.PathError{Op: "write", Path: f.name, Err: syscall.ENOSPC}
	}
	return f.File.Write(p)
}

// CheckDiskSpace returns a disk-full error when Config.Disk says so, or when the node's folder has reached its limit. Snapshots could fill the
// disk otherwise, because each one can have another name.
func (disk *Disk) CheckDiskSpace() error {
	root := core.ResolvePath(&disk.Config, ".")
	if b := disk.Config.Bounds; !disk.refusesWrite() && (b == nil || persist.Held(root) < b.Disk) {
		return nil
	}
	return &os.PathError{Op: "write", Path: root, Err: syscall.ENOSPC}
}
