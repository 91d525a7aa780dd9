package fleet

import (
	"slices"

	"redislab/lab/backend"
	"redislab/lab/base/bytesize"
	"redislab/lab/say"
	"redislab/lab/view"
)

// standInInstance is an Instance of a backend with CanDataSet.
type standInInstance interface {
	DataSet() int64
	SetDataSet(size int64) error
	SkipDataSetDelays(skip bool)
}

// SetDataSet makes the node and the replicas that are in sync with it stand for size bytes of data.
func (n *Node) SetDataSet(size int64) error {
	switch {
	case !n.fleet.backend.Capabilities().DataSets:
		return say.Errorf("dataset works only on nodes in this process: %w", "dataset 只能用于本进程中的节点：%w", backend.Lacks(n.fleet.backend, backend.CanDataSet))
	case n.spec.Sentinel:
		return n.RequireDataNode()
	case size < 0 || size > bytesize.Max:
		return say.Errorf("a data set has 0 to 1024gb, not %d bytes", "数据集的大小是 0 到 1024gb，不能是 %d 字节", size)
	case n.State() != view.StateUp:
		return StateErrorf("%s is %s: repair it first", "%s %s：请先 repair", n.ID(), n.State())
	}
	nodes, v := []*Node{n}, n.fleet.FreshView()
	for i := 0; i < len(nodes); i++ {
		for _, r := range v.Nodes {
			if replica := n.fleet.Node(r.ID); r.MasterID == nodes[i].ID() && r.LinkStatus == "up" && r.Answers() && !slices.Contains(nodes, replica) {
				nodes = append(nodes, replica)
			}
		}
	}
	for _, each := range nodes {
		if inst, ok := each.standInInstance(); ok {
			if err := inst.SetDataSet(size); err != nil {
				return say.Errorf("node %s: dataset: %w; try again when it is ready", "%s：dataset：%w；请等它就绪后再试", each.ID(), err)
			}
		}
	}
	return nil
}

// standInInstance returns the node's instance if it runs and can stand for data.
func (n *Node) standInInstance() (standInInstance, bool) {
	inst, ok := n.Instance().(standInInstance)
	return inst, ok && n.PID() != 0
}

// DataSet returns how many bytes the node stands for beside its keys; 0 while it doesn't run.
func (n *Node) DataSet() int64 {
	if inst, ok := n.standInInstance(); ok {
		return inst.DataSet()
	}
	return 0
}

// SkipDataSetDelays says whether the data that the running nodes stand for takes no time to save, send and load.
func (fl *Fleet) SkipDataSetDelays(skip bool) {
	for _, n := range fl.Nodes() {
		if inst, ok := n.standInInstance(); ok {
			inst.SkipDataSetDelays(skip)
		}
	}
}
