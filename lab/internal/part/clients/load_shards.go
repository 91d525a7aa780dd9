package clients

import (
	"context"
	"slices"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// dataGroup is a master outside of a cluster, with its replicas and sentinels.
type dataGroup struct {
	view.Group
	shard load.Shard
}

// dataGroups returns the topology's Groups with their shards.
func dataGroups(t topology.Plan) []dataGroup {
	groups := lists.Map(t.Groups(), func(g view.Group) dataGroup { return dataGroup{g, load.Shard{Name: g.Nodes[0]}} })
	if len(groups) > 0 && !t.IsCluster() {
		groups[0].shard.Name = ""
	}
	return groups
}

// LoadShards returns a shard for each master that serves data at the start.
func LoadShards(t topology.Plan) (shards []load.Shard) {
	for _, n := range t.Nodes {
		if len(n.Slots) > 0 {
			shards = append(shards, load.Shard{Name: n.ID, Slots: n.Slots})
		}
	}
	if i := slices.IndexFunc(t.Nodes, func(n backend.NodeSpec) bool { return n.Cluster }); i >= 0 && len(shards) == 0 { // it has yet to be created
		shards = []load.Shard{{Name: t.Nodes[i].ID, Slots: []view.Slots{{Last: view.SlotCount - 1}}}}
	}
	for _, g := range dataGroups(t) {
		shards = append(shards, g.shard)
	}
	return shards
}

// MasterOf returns the master of a load's key, or of the group that has the given node.
func (p *Part) MasterOf(v view.View, key, node string) (view.Mastership, error) {
	t := p.fleet.Plan()
	groups := dataGroups(t)
	i := slices.IndexFunc(groups, func(g dataGroup) bool { return g.shard.Key() == key || slices.Contains(g.Nodes, node) })
	if i < 0 || len(groups) == 1 && !t.IsCluster() {
		return v.MasterOf(key)
	}
	return v.MasterIn(groups[i].Group)
}

// slotPollInterval is how often a load asks for the owners of slots unprompted, since servers don't log every change.
const slotPollInterval = time.Second

// mayMoveSlots is false for the kinds of events of which a failure in a large cluster has thousands.
func mayMoveSlots(kind string) bool {
	return !strings.HasPrefix(kind, "repl.") && !strings.HasPrefix(kind, "client.") && !slices.Contains([]string{
		event.ClusterPFail, event.ClusterFail, event.ClusterBack, event.ClusterDelay, event.ClusterElection, event.ClusterVote,
		event.ClusterRefused, event.ClusterStuck}, kind)
}

func (h loadHost) WatchSlots() func(context.Context) []view.SlotOwner {
	p := h.observer.part
	var seq uint64
	var lines int
	var askedAt time.Time
	return func(ctx context.Context) []view.SlotOwner {
		seqNow, linesNow := p.fleet.Stream.LastSeq(), p.fleet.Journal.Count()
		if p.fleet.Capabilities().SimulatedTime && seq > 0 && !p.fleet.Stream.HasAfter(seq, mayMoveSlots) {
			seq = seqNow
		}
		if seq == seqNow && lines == linesNow && (p.fleet.Capabilities().SimulatedTime || time.Since(askedAt) < slotPollInterval) {
			return nil
		}
		seq, lines, askedAt = seqNow, linesNow, time.Now()
		p.fleet.Poll(ctx, fleet.ViewTimeout, false)
		v := view.View{Nodes: lists.Map(p.fleet.Nodes(), func(n *fleet.Node) view.NodeView { return p.fleet.NodeView(n, nil) })}
		return v.SlotOwners()
	}
}
