package fleet

import (
	"cmp"
	"os"
	"path/filepath"

	"redislab/lab/backend"
	"redislab/lab/backend/owner"
	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/internal/nodes/keptdir"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/say"
	"redislab/node/base/files"
)

// LockFolders returns an error if another running lab uses the kept folder of one of the nodes.
func (fl *Fleet) LockFolders(specs ...backend.NodeSpec) error {
	if !fl.KeepsDir() {
		return nil
	}
	for _, s := range specs {
		if err := fl.folderLocks.Acquire(filepath.Join(fl.dir, s.ID)); err != nil {
			return err
		}
	}
	return nil
}

// PresentFolder is DataFolder by the node's configuration file.
func PresentFolder(n *Node) keptdir.Folder { return DataFolder(n, n.StartSettings(nil)) }

// DataFolder returns where a node with these settings keeps its data.
func DataFolder(n *Node, settings nodeconf.Settings) keptdir.Folder {
	path := settings["dir"]
	if !filepath.IsAbs(path) {
		path = filepath.Join(n.dir, path)
	}
	return keptdir.Folder{Path: path, Layout: holdings.LayoutOf(settings.Value)}
}

// Dir returns the folder that contains the nodes' folders.
func (fl *Fleet) Dir() string {
	fl.SyncFiles()
	return fl.dir
}

// KeepsDir reports whether the lab has a folder from the option lab.Dir. Such a lab refuses Lab.Reset.
func (fl *Fleet) KeepsDir() bool { return !fl.isTempDir }

// SyncFiles brings the lab's folder up to date, if the nodes don't write into it themselves.
func (fl *Fleet) SyncFiles() {
	if c, ok := fl.backend.(backend.FileCopier); ok {
		c.CopyFiles()
	}
}

// Dir returns the node's own folder, which serves as its disk.
func (n *Node) Dir() string {
	n.fleet.SyncFiles()
	return n.dir
}

// DeleteFiles deletes everything in the folder of a node that has ended, except its log.
func (n *Node) DeleteFiles() error {
	entries, err := os.ReadDir(n.Dir())
	for _, e := range entries {
		if path := filepath.Join(n.dir, e.Name()); path != n.LogFile() {
			err = cmp.Or(err, files.RemoveAll(path))
		}
	}
	if err != nil {
		return say.Errorf("deleting the data of %s: %w", "删除 %s 的数据：%w", n.ID(), err)
	}
	return nil
}

// MakeDir gives the lab a folder that outlives it, or for "" a temporary one.
func (fl *Fleet) MakeDir(kept string) error {
	if kept == "" {
		dir, err := owner.MakeTempDir()
		if err != nil {
			return say.Errorf("making the lab's folder: %w", "创建实验环境的目录：%w", err)
		}
		fl.dir, fl.isTempDir = dir, true
		return nil
	}
	abs, err := filepath.Abs(kept)
	if err != nil {
		return say.Errorf("finding the lab's folder: %w", "查找实验环境的目录：%w", err)
	}
	fl.dir = abs
	if err := os.MkdirAll(abs, 0o755); err != nil {
		return say.Errorf("making the lab's folder: %w", "创建实验环境的目录：%w", err)
	}
	return nil
}

// Root is like Dir, but doesn't fetch the files from containers.
func (fl *Fleet) Root() string { return fl.dir }

// Root is like Dir, but doesn't fetch the files from a container.
func (n *Node) Root() string { return n.dir }
