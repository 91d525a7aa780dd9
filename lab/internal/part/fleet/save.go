package fleet

import (
	"cmp"
	"context"
	"io/fs"
	"os"
	"path/filepath"

	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/nodes/keptdir"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/say"
	"redislab/lab/view"
)

// SaveForNextStart makes a running node write its data to the files that the next lab in this folder loads. That lab
// writes the configuration file again, so the node's present settings don't count.
func (n *Node) SaveForNextStart(ctx context.Context) (err error) {
	config := n.fleet.Conf().Config(n.Conf(), nodeconf.Start{})
	next := DataFolder(n, nodeconf.ParseSettings(config, nil))
	if next.UsesAOF {
		manifest := filepath.Join(next.Path, next.Manifest())
		err = n.checkReplaces(manifest, func() error { return n.rewriteAOF(ctx) })
	} else {
		err = n.SaveAsSnapshot(ctx, next)
	}
	if err != nil {
		return say.Errorf("%s can't save its data: %w; see %s", "%s 无法保存数据：%w；请查看 %s", n.ID(), err, n.LogFile())
	}
	return nil
}

// SaveAsSnapshot fails unless a running node has written the snapshot that target names.
func (n *Node) SaveAsSnapshot(ctx context.Context, target keptdir.Folder) error {
	path := filepath.Join(target.Path, target.Snapshot)
	return n.checkReplaces(path, func() error { return n.saveSnapshot(ctx, ForExport) })
}

// checkReplaces calls save, and fails unless that has replaced a file. The node may have been told to use another one.
func (n *Node) checkReplaces(path string, save func() error) error {
	n.fleet.SyncFiles()
	before, _ := os.Stat(path) // nil if there is no such file yet
	if err := save(); err != nil {
		return err
	}
	n.fleet.SyncFiles()
	after, err := os.Stat(path)
	if err != nil || isUnchanged(before, after) {
		return say.Errorf("it hasn't written %s", "它没有写入 %s", path)
	}
	return nil
}

func isUnchanged(before, after fs.FileInfo) bool {
	return before != nil && os.SameFile(before, after) && before.ModTime().Equal(after.ModTime())
}

// rewriteAOF returns when a rewrite that has begun after the call is on disk. That works with appendonly no, too.
func (n *Node) rewriteAOF(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	conn := n.AdminConn()
	defer conn.Close()
	if _, err := n.awaitRewrite(ctx, conn); err != nil {
		return err
	}
	if _, err := AskAll(ctx, conn, []string{"BGREWRITEAOF"}); err != nil {
		return say.Errorf("BGREWRITEAOF failed: %w", "BGREWRITEAOF 失败：%w", err)
	}
	info, err := n.awaitRewrite(ctx, conn)
	if err == nil && info["aof_last_bgrewrite_status"] != "ok" {
		err = say.Errorf("it can't write its append-only file", "它无法写入 AOF")
	}
	return err
}

// awaitRewrite waits until no rewrite runs or is due, and returns the fields of INFO persistence.
func (n *Node) awaitRewrite(ctx context.Context, conn *adminconn.Conn) (info map[string]string, err error) {
	waitErr := n.fleet.Life.WaitUntilMet(ctx, say.Textf("the node is busy", "节点正忙"), func() []say.Text {
		info, err = conn.Info(ctx, "persistence")
		rewrites := view.Number(info, "aof_rewrite_in_progress", 0) + view.Number(info, "aof_rewrite_scheduled", 0)
		if err != nil || rewrites == 0 {
			return nil
		}
		return []say.Text{say.Textf("it is rewriting its append-only file", "它正在重写 AOF")}
	})
	return info, cmp.Or(waitErr, err)
}
