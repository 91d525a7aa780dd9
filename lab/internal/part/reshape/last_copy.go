package reshape

import (
	"context"
	"errors"
	"os"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
)

// checkHoldsNoLastCopy returns an error unless all that a data node has is known to be on a healthy master too.
func (p *Part) checkHoldsNoLastCopy(ctx context.Context, v view.View, n *fleet.Node) error {
	seen := v.Node(n.ID())
	masters := lists.Map(p.healthyMasters(v, n), func(m view.NodeView) holdings.Copy {
		held := holdings.InMemory(m)
		held.Contents = liveContents(ctx, p.fleet.Node(m.ID))
		return held
	})
	switch {
	case n.Spec().Cluster && len(view.ClusterNodes(v)) == 0:
		return say.Errorf("no node answers, so it may still have slots", "没有节点响应，它可能仍然有槽")
	case seen.Ended():
		found, err := holdings.Files(os.DirFS(n.Dir()))
		return errors.Join(err, checkFilesAreHeld(found, n, masters))
	case !seen.Answers():
		return say.Errorf("it does not answer, so it may have the last copy of some keys",
			"它没有响应，可能持有某些键的最后一份副本")
	}
	replies, err := n.ProbeWithRetry(ctx, []string{"INFO", "replication"}, []string{"INFO", "persistence"})
	if err != nil {
		return err
	}
	info := view.ParseInfo(replies[0].Text + "\n" + replies[1].Text)
	if err := checkMemoryIsHeld(seen, fleet.AcceptsOwnWrites(n, info) || fleet.WasWritable(n), masters); err != nil {
		return err
	}
	found, err := runningWith(ctx, n, info).ForeignFiles(os.DirFS(n.Dir()))
	return errors.Join(err, checkFilesAreHeld(found, n, masters))
}

func checkMemoryIsHeld(seen view.NodeView, isWritable bool, masters []holdings.Copy) error {
	memory := holdings.InMemory(seen)
	memory.IsWritable = isWritable
	switch {
	case memory.IsEmpty(), seen.Role == view.Replica && holdings.AnyHas(masters, memory):
		return nil
	case isWritable:
		return say.Errorf("it may have taken writes of its own, and would have their last copy: "+
			"stop it, so that the lab can compare its snapshot with the master",
			"它可能自己接受过写入，这些写入没有其他副本：请先 stop 它，以便比较它的快照和主节点的数据")
	}
	return say.Errorf("it may have the last copy of its keys, since no healthy master is known to have them",
		"它可能持有这些键的最后一份副本：无法确认有健康的主节点也持有它们")
}

func checkFilesAreHeld(found []holdings.DataFile, n *fleet.Node, masters []holdings.Copy) error {
	for _, f := range found {
		f.IsWritable = fleet.WasWritable(n)
		if !holdings.AnyHas(masters, f.Copy) {
			return say.Errorf("its file %s may have the last copy of some keys", "它的文件 %s 可能是某些键的最后一份副本", f.Name)
		}
	}
	return nil
}

// healthyMasters returns the masters of n's cluster or group that serve, and that no failover is about to replace.
func (p *Part) healthyMasters(v view.View, n *fleet.Node) []view.NodeView {
	ids := lists.Map(v.SlotOwners(), func(o view.SlotOwner) string { return o.Node })
	if !n.Spec().Cluster {
		m, _ := p.clients.MasterOf(v, "", n.ID()) // it names no node if there is no single master
		ids = []string{m.Node}
	}
	return lists.Filter(lists.Map(ids, v.Node), func(m view.NodeView) bool {
		return m.ID != n.ID() && m.Answers() && m.Role == view.Master && !members.IsEndangered(v, m.ID)
	})
}

// runningWith returns which files a node uses. Where CONFIG is renamed, the names are those of its configuration file.
func runningWith(ctx context.Context, n *fleet.Node, info map[string]string) holdings.Running {
	settings := n.StartSettings(nil)
	hasStartedWithAOF := strings.EqualFold(settings["appendonly"], "yes")
	replies, err := n.ProbeWithRetry(ctx, []string{"CONFIG", "GET", "dbfilename"})
	if err == nil && len(replies[0].Strings()) == 2 {
		settings["dbfilename"] = replies[0].Strings()[1]
	}
	r := holdings.Running{
		Layout:        holdings.LayoutOf(settings.Value),
		HasSaved:      view.Number(info, "rdb_saves", 0) > 0,
		HasWrittenAOF: hasStartedWithAOF || view.Number(info, "aof_rewrites", 0) > 0,

		// The old snapshot of a cluster's master has the keys that it has handed over.
		DistrustsSnapshot: hasStartedWithAOF && !n.Spec().Cluster,
	}
	r.UsesAOF = info["aof_enabled"] == "1"
	return r
}

// liveContents reads keys from a running node. n may be nil.
func liveContents(ctx context.Context, n *fleet.Node) holdings.Contents {
	if n == nil {
		return nil
	}
	return func(wanted []holdings.Key) (holdings.Digests, error) {
		conn := n.ReaderConn()
		defer conn.Close()
		return holdings.LiveContents(func(commands ...[]string) ([]resp.Value, error) {
			ctx, cancel := context.WithTimeout(ctx, fleet.QueryTimeout)
			defer cancel()
			return conn.Do(ctx, commands...)
		}, n.Spec().Cluster)(wanted)
	}
}
