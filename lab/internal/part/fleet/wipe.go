package fleet

import (
	"path/filepath"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/base/files"
)

// Wipe deletes the snapshot and the append-only files of a node that doesn't run.
func (n *Node) Wipe() error {
	n.lockProcess()
	defer n.process.Unlock()
	if err := n.RequireDataNode(); err != nil {
		return err
	}
	if s := n.State(); s == view.StateUp || s == view.StatePaused {
		return errStillRuns(n)
	}
	dir := n.Dir()
	for _, name := range []string{n.DirectiveValue("dbfilename", "dump.rdb"), n.DirectiveValue("appenddirname", "appendonlydir")} {
		if name != filepath.Base(name) || name == "." || name == ".." {
			continue // no node starts with such a name
		}
		if err := files.RemoveAll(filepath.Join(dir, name)); err != nil {
			return say.Errorf("deleting the data of %s: %w", "删除 %s 的数据：%w", n.ID(), err)
		}
	}
	n.fleet.SyncFiles()
	n.fleet.Publish(n.ID(), view.EventDamaged, say.Textf("the data files of %s are deleted", "%s 的数据文件已删除", n.ID()), map[string]string{"kind": "wipe"})
	return nil
}

// Erase deletes all files but the log of a node that has ended, so that its next start is like its first.
func (n *Node) Erase() error {
	n.process.Reset()
	n.logFiles.Mark(n.DefaultLogFile())
	n.setSelfMember(view.Member{})
	n.IsSpare.Store(false)
	if n.spec.Cluster {
		n.SetClusterID(n.fleet.UniqueID(n.spec.ID))
	}
	return n.DeleteFiles()
}
