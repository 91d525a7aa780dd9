package lab

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"redislab/lab/internal/holdings"
	"redislab/lab/internal/keptdir"
	"redislab/lab/internal/nodeconf"
	"redislab/lab/view"
)

// lockFolders returns an error if another running lab uses the kept folder of one of the nodes.
func lockFolders(l *Lab, specs ...NodeSpec) error {
	if !l.KeepsDir() {
		return nil
	}
	for _, s := range specs {
		if err := l.folderLocks.Acquire(filepath.Join(l.dir, s.ID)); err != nil {
			return err
		}
	}
	return nil
}

// protectKeptData keeps the nodes' first start from erasing writes that only one of them has. Call it when they have
// their nodes.conf, but still their old configuration files.
func protectKeptData(l *Lab) error {
	if !l.KeepsDir() {
		return nil
	}
	conf, follows := l.conf(), mastersAtStart(l)
	var nodes []keptdir.Node
	for _, n := range l.Nodes() {
		if n.spec.Sentinel {
			continue
		}
		settings := nodeconf.ParseSettings(conf.Config(n.conf(), nodeconf.Start{}), nil)
		nodes = append(nodes, keptdir.Node{
			ID: n.ID(), Folder: dataFolder(n, settings), Version: n.Version(),
			Master: follows.TopOf(n.ID()), WasWritable: wasWritable(n),
		})
	}
	notices, err := keptdir.Protect(l.dir, nodes)
	for _, notice := range notices {
		l.publishEvent(notice.Node, view.EventKeptData, notice.Text, nil)
	}
	return err
}

// logKeptData tells a test what the start has done with the data in a kept folder.
func logKeptData(t testing.TB, l *Lab) {
	t.Helper()
	for _, e := range l.Events() {
		if e.Kind == view.EventKeptData {
			t.Log(e.Text)
		}
	}
}

func mastersAtStart(l *Lab) keptdir.Follows {
	follows, nodesConfs := keptdir.Follows{}, map[string]string{}
	for _, n := range l.Nodes() {
		if !n.spec.Cluster {
			follows[n.ID()] = n.spec.Follows
		} else if text, err := os.ReadFile(filepath.Join(n.dir, nodeconf.NodesConfName)); err == nil {
			nodesConfs[n.ID()] = string(text)
		}
	}
	follows.AddCluster(nodesConfs)
	return follows
}

// dataFolder returns where a node with these settings keeps its data.
func dataFolder(n *Node, settings nodeconf.Settings) keptdir.Folder {
	path := settings["dir"]
	if !filepath.IsAbs(path) {
		path = filepath.Join(n.dir, path)
	}
	return keptdir.Folder{Path: path, Layout: holdings.LayoutOf(settings.Value)}
}

// lastWords is what a node says just before its lab ends it.
type lastWords map[string]string

// askLastWords returns nil if the node doesn't answer.
func askLastWords(n *Node) lastWords {
	ctx, cancel := context.WithTimeout(context.Background(), refreshTimeout)
	defer cancel()
	conn := n.readerConn()
	defer conn.Close()
	replies, err := conn.Do(ctx, []string{"INFO"})
	if err != nil || replies[0].Err() != nil {
		return nil
	}
	return view.ParseInfo(replies[0].Text)
}

func (w lastWords) cantAppend() bool { return w["aof_last_write_status"] == "err" }

// leaveNote tells the next start how far a node that has ended had got. Without last words, its files must say that.
func leaveNote(n *Node, words lastWords) {
	n.lab.syncNodeFiles()
	folder := dataFolder(n, n.startSettings(nil))
	var seen NodeView
	seen.ReadInfo(words, nil)
	memory := holdings.InMemory(seen)
	if words == nil || words.cantAppend() || memory.MayHaveMore {
		memory = folder.Loads()
	} else {
		folder.UsesAOF = words["aof_enabled"] == "1"
	}
	memory.IsWritable = seen.Role != Master && (acceptsOwnWrites(n, words) || wasWritable(n))
	folder.WriteNote(memory)
}

// leaveNoteInCopy is leaveNote for the copy of a node's files that CopyData has put into path.
func leaveNoteInCopy(n *Node, path string, hasFreshSnapshot bool) {
	original := dataFolder(n, n.startSettings(nil))
	copied := keptdir.Folder{Path: path, Layout: original.Layout}
	var memory holdings.Copy
	if hasFreshSnapshot {
		memory = copied.Saved()
	} else {
		memory = original.Loads()
	}
	memory.IsWritable = wasWritable(n)
	copied.WriteNote(memory)
}
