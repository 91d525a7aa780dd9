package lab

import (
	"context"
	"slices"
	"strconv"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/bytesize"
	"redislab/lab/say"
	"redislab/lab/view"
)

// EventDataSet is [view.EventDataSet].
const EventDataSet = view.EventDataSet

func parseDataSet(args []string) (commandFunc, error) {
	if len(args) != 2 {
		return nil, say.Errorf("want a node and a size", "需要一个节点和一个大小")
	}
	size, err := bytesize.Parse(args[1])
	return commandReplyingOK(func(ctx context.Context, l *Lab) error {
		nodes, err := l.FindNodes(ctx, args[0])
		if len(nodes) > 1 {
			nodes = slices.DeleteFunc(slices.Clone(nodes), func(n *Node) bool { return n.spec.Sentinel })
		}
		for i := 0; i < len(nodes) && err == nil; i++ {
			err = nodes[i].SetDataSet(size)
		}
		return err
	}), err
}

// standInInstance is an Instance of a backend with CanDataSet.
type standInInstance interface {
	DataSet() int64
	SetDataSet(size int64) error
	SkipDataSetDelays(skip bool)
}

// SetDataSet makes the node and the replicas that are in sync with it stand for size bytes of data beside their keys, without holding them.
// Forks, saves, full syncs and loads then take as long as in Redis. The size goes wherever the keys go: to the disk, at once if the node
// keeps its data there, and to replicas in a full sync. A node that loses its keys is small again.
//
//	err := l.MustNode("node-1").SetDataSet(20 << 30)
func (n *Node) SetDataSet(size int64) error {
	err := n.setDataSet(size)
	if err == nil {
		text := say.Textf("%s stands for %s of data", "%s 代表 %s 的数据", n.ID(), bytesize.Format(size))
		n.lab.publishEvent(n.ID(), EventDataSet, text, map[string]string{"bytes": strconv.FormatInt(size, 10)})
	}
	return n.lab.record(n.change("dataset", ""), failsThroughAll, err)
}

func (n *Node) setDataSet(size int64) error {
	switch {
	case !n.lab.backend.Capabilities().DataSets:
		return say.Errorf("dataset works only on nodes in this process: %w", "dataset 只能用于本进程中的节点：%w", backend.Lacks(n.lab.backend, CanDataSet))
	case n.spec.Sentinel:
		return n.requireDataNode()
	case size < 0 || size > bytesize.Max:
		return say.Errorf("a data set has 0 to 1024gb, not %d bytes", "数据集的大小是 0 到 1024gb，不能是 %d 字节", size)
	case n.State() != StateUp:
		return stateErrorf("%s is %s: repair it first", "%s %s：请先 repair", n.ID(), n.State())
	}
	nodes, v := []*Node{n}, n.lab.freshView()
	for i := 0; i < len(nodes); i++ {
		for _, r := range v.Nodes {
			if replica := n.lab.Node(r.ID); r.MasterID == nodes[i].ID() && r.LinkStatus == "up" && r.Answers() && !slices.Contains(nodes, replica) {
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
	inst, ok := n.instance().(standInInstance)
	return inst, ok && n.PID() != 0
}

// DataSet returns how many bytes the node stands for beside its keys; 0 while it doesn't run.
func (n *Node) DataSet() int64 {
	if inst, ok := n.standInInstance(); ok {
		return inst.DataSet()
	}
	return 0
}

// waitUntilLoaded waits until no node is loading its data.
func (l *Lab) waitUntilLoaded(ctx context.Context) error {
	return l.life.WaitUntilMet(ctx, say.Textf("the lab is not ready", "实验环境未就绪"), func() (loading []say.Text) {
		for _, n := range l.freshView().Nodes {
			if n.Answers() && n.LoadedPercent > 0 {
				loading = append(loading, say.Textf("%s is loading its data", "%s 正在加载数据", n.ID))
			}
		}
		return loading
	})
}

// applyDataSets gives nodes that have just started the sizes of their settings. The replicas get their first copy before that, so the lab
// begins as a deployment that has been running for long.
func (l *Lab) applyDataSets(ctx context.Context) error {
	if !l.isTempDir && l.backend.Capabilities().DataSets {
		defer l.skipDataSetDelays(false)
		if err := l.waitUntilLoaded(ctx); err != nil {
			return err
		}
	}
	nodes := slices.DeleteFunc(slices.Clone(l.Nodes()), func(n *Node) bool { return n.spec.Sentinel || !n.spec.Uses(backend.DataSetSetting) })
	if len(nodes) > 0 || slices.ContainsFunc(l.Nodes(), func(n *Node) bool { return n.DataSet() > 0 }) {
		delay := 0
		for _, n := range nodes {
			seconds, _ := strconv.Atoi(n.spec.Setting("repl-diskless-sync-delay")) // a lab's default is 0
			delay = max(delay, seconds)
		}
		l.waitReplicasOnline(ctx, replicaAttachTimeout+2*time.Duration(delay)*time.Second) // a late replica waits for a second snapshot
	}
	for _, n := range nodes {
		if size := n.spec.SizeSetting(backend.DataSetSetting); size != n.DataSet() {
			if err := n.setDataSet(size); err != nil {
				return err
			}
		}
	}
	return nil
}

// skipDataSetDelays says whether the data that the running nodes stand for takes no time to save, send and load.
func (l *Lab) skipDataSetDelays(skip bool) {
	for _, n := range l.Nodes() {
		if inst, ok := n.standInInstance(); ok {
			inst.SkipDataSetDelays(skip)
		}
	}
}
