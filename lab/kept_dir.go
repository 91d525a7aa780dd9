package lab

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/internal/nodes/keptdir"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/say"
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

// keptNodes describes the nodes that are about to start. Call it when they have their nodes.conf, but still their old
// configuration files.
func keptNodes(l *Lab) []keptdir.Node {
	conf, follows := l.conf(), mastersAtStart(l)
	return lists.Map(l.Nodes(), func(n *Node) keptdir.Node {
		settings := nodeconf.ParseSettings(conf.Config(n.conf(), nodeconf.Start{}), nil)
		return keptdir.Node{
			ID: n.ID(), Folder: dataFolder(n, settings), Version: n.Version(),
			Master: follows.TopOf(n.ID()), WasWritable: wasWritable(n), IgnoresFiles: n.spec.Sentinel,
		}
	})
}

// restoreInKeptDir begins at the lab's moment, which replaces the nodes' files.
func restoreInKeptDir(ctx context.Context, l *Lab, t Topology) error {
	var nodes []keptdir.Node
	for _, s := range slices.Concat(t.Nodes, l.startMoment.state.Roster.initialNodes()) {
		if !slices.ContainsFunc(nodes, func(n keptdir.Node) bool { return n.ID == s.ID }) {
			folder := keptdir.Folder{Path: filepath.Join(l.dir, s.ID), Layout: holdings.LayoutOf(s.Setting)}
			nodes = append(nodes, keptdir.Node{ID: s.ID, Folder: folder, IgnoresFiles: true})
		}
	}
	if err := setDataAside(l, nodes); err != nil {
		return err
	}
	if err := l.restoreParts(ctx, l.startMoment); err != nil {
		return err
	}
	return reviewKeptData(ctx, l)
}

// setDataAside copies the data files that a start could overwrite, until reviewKeptData has seen their data served.
func setDataAside(l *Lab, nodes []keptdir.Node) error {
	start, notices, err := keptdir.SetAside(l.dir, nodes)
	l.starting.keptData = start
	publishKeptData(l, notices)
	return err
}

// reviewKeptData drops the copy of setDataAside, or keeps it and says what the masters lack.
func reviewKeptData(ctx context.Context, l *Lab) error {
	if l.starting.keptData == nil {
		return nil
	}
	v, err := awaitSettledRoles(ctx, l)
	if err != nil {
		return err
	}
	served := keptdir.Served{Now: l.keyTime.now}
	for _, n := range l.Nodes() {
		conn := n.readerConn()
		defer conn.Close()
		served.Ask(ctx, v, n.ID(), conn.Do)
	}
	notices, err := l.starting.keptData.Review(ctx, served)
	publishKeptData(l, notices)
	if err == nil && !l.starting.untilReady {
		l.starting.keptData.Confirm()
	}
	return err
}

// roleTimeout is how long the nodes get to agree on their roles, once they have loaded their data.
const roleTimeout = 8 * time.Second

// awaitSettledRoles waits until the start can take no more keys from the masters. Nodes that never agree only delay it.
func awaitSettledRoles(ctx context.Context, l *Lab) (v View, err error) {
	loadedAt := time.Now()
	err = l.life.WaitUntilMet(ctx, say.Textf("the start is not complete", "启动尚未完成"), func() []say.Text {
		v = l.freshView()
		if slices.ContainsFunc(v.Nodes, func(n NodeView) bool { return n.Answers() && n.LoadedPercent > 0 }) {
			loadedAt = time.Now()
		}
		if time.Since(loadedAt) > roleTimeout {
			return nil
		}
		return keptdir.Unsettled(v)
	})
	return v, err
}

func publishKeptData(l *Lab, notices []keptdir.Notice) {
	for _, notice := range notices {
		l.publishEvent(notice.Node, view.EventKeptData, notice.Text, nil)
	}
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

// presentFolder is dataFolder by the node's configuration file.
func presentFolder(n *Node) keptdir.Folder { return dataFolder(n, n.startSettings(nil)) }

// dataFolder returns where a node with these settings keeps its data.
func dataFolder(n *Node, settings nodeconf.Settings) keptdir.Folder {
	path := settings["dir"]
	if !filepath.IsAbs(path) {
		path = filepath.Join(n.dir, path)
	}
	return keptdir.Folder{Path: path, Layout: holdings.LayoutOf(settings.Value)}
}
