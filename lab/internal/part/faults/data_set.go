package faults

import (
	"context"
	"slices"
	"strconv"

	"redislab/lab/backend"
	"redislab/lab/base/bytesize"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
)

// DataSet returns the record of the command dataset.
func DataSet() Fault {
	return Fault{
		Name: "dataset", Args: "NODE SIZE", Help: text("simulate that much data", "模拟指定的数据量"),
		parse: parseDataSet, Needs: backend.CanDataSet,
		Example: fault.Example{Args: "node-1 1mb", Changes: "dataset"},
		Menu: fault.Menu{
			Key: "s", Label: text("data set", "数据集"),
			Note: text("large data: syncs and restarts take long", "数据量大：同步和重启都很慢"), More: true,
			States: []view.NodeState{view.StateUp}, OneNode: true, SkipsSentinels: true,
			Question: text("How much data does it stand for?", "要模拟多大的数据量？"),
			Choices:  []fault.Choice{{Words: "1gb"}, {Words: "5gb"}, {Words: "20gb"}, {Words: "100gb"}, {Words: "0"}},
		},
	}
}

func parseDataSet(args []string) (Run, error) {
	if len(args) != 2 {
		return nil, say.Errorf("want a node and a size", "需要一个节点和一个大小")
	}
	size, err := bytesize.Parse(args[1])
	return replyingOK(func(ctx context.Context, p *Part) error {
		nodes, err := p.fleet.FindNodes(ctx, args[0])
		if len(nodes) > 1 {
			nodes = slices.DeleteFunc(slices.Clone(nodes), func(n *fleet.Node) bool { return n.Spec().Sentinel })
		}
		for i := 0; i < len(nodes) && err == nil; i++ {
			err = p.setDataSet(ctx, nodes[i], size)
		}
		return err
	}), err
}

// setDataSet makes the node and the replicas that are in sync with it stand for size bytes of data beside their keys, without holding them.
// Forks, saves, full syncs and loads then take as long as in Redis. The size goes wherever the keys go: to the disk, at once if the node
// keeps its data there, and to replicas in a full sync. A node that loses its keys is small again.
func (p *Part) setDataSet(ctx context.Context, n *fleet.Node, size int64) error {
	err := n.SetDataSet(size)
	if err == nil {
		text := say.Textf("%s stands for %s of data", "%s 代表 %s 的数据", n.ID(), bytesize.Format(size))
		p.fleet.Publish(n.ID(), view.EventDataSet, text, map[string]string{"bytes": strconv.FormatInt(size, 10)})
	}
	return p.audit.Record(ctx, audit.ChangeOf(n, "dataset", ""), audit.FailsThroughAll, err)
}
