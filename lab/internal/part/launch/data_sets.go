package launch

import (
	"context"
	"slices"
	"strconv"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
)

// waitUntilLoaded waits until no node is loading its data.
func (p *Part) waitUntilLoaded(ctx context.Context) error {
	return p.fleet.Life.WaitUntilMet(ctx, say.Textf("the lab is not ready", "实验环境未就绪"), func() (loading []say.Text) {
		for _, n := range p.fleet.FreshView().Nodes {
			if n.Answers() && n.LoadedPercent > 0 {
				loading = append(loading, say.Textf("%s is loading its data", "%s 正在加载数据", n.ID))
			}
		}
		return loading
	})
}

// applyDataSets gives nodes that have just started the sizes of their settings. The replicas get their first copy before that, so the lab
// begins as a deployment that has been running for long.
func (p *Part) applyDataSets(ctx context.Context) error {
	if p.fleet.KeepsDir() && p.fleet.Capabilities().DataSets {
		defer p.fleet.SkipDataSetDelays(false)
		if err := p.waitUntilLoaded(ctx); err != nil {
			return err
		}
	}
	nodes := slices.DeleteFunc(slices.Clone(p.fleet.Nodes()), func(n *fleet.Node) bool { return n.Spec().Sentinel || !n.Spec().Uses(backend.DataSetSetting) })
	if len(nodes) > 0 || slices.ContainsFunc(p.fleet.Nodes(), func(n *fleet.Node) bool { return n.DataSet() > 0 }) {
		delay := 0
		for _, n := range nodes {
			seconds, _ := strconv.Atoi(n.Spec().Setting("repl-diskless-sync-delay")) // a lab's default is 0
			delay = max(delay, seconds)
		}
		p.waitReplicasOnline(ctx, replicaAttachTimeout+2*time.Duration(delay)*time.Second) // a late replica waits for a second snapshot
	}
	for _, n := range nodes {
		if size := n.Spec().SizeSetting(backend.DataSetSetting); size != n.DataSet() {
			if err := n.SetDataSet(size); err != nil {
				return err
			}
		}
	}
	return nil
}
