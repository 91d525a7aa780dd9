package node

import (
	"io/fs"
	"syscall"
	"time"

	"redislab/node/persist"
)

// DiskTrouble is what is wrong with a node's disk because Config.Disk says so. The zero value means nothing.
type DiskTrouble struct {
	Full bool          // snapshots and writes of the append-only file fail
	Slow time.Duration // how long each write of the append-only file takes; clients wait meanwhile
}

func (n *Node) diskFault() DiskTrouble {
	if n.cfg.Disk == nil {
		return DiskTrouble{}
	}
	return n.cfg.Disk()
}

// faultyFS is a file system whose writes fail while the disk is full.
type faultyFS struct {
	persist.FS
	disk func() DiskTrouble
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
	disk func() DiskTrouble
}

func (f faultyFile) Write(p []byte) (int, error) {
	if f.disk().Full {
		return 0, &fs.PathError{Op: "write", Path: f.name, Err: syscall.ENOSPC}
	}
	return f.File.Write(p)
}
