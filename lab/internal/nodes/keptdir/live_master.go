package keptdir

import (
	"context"
	"slices"
	"time"

	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/slot"
	"redislab/node/resp"
)

// queryTimeout is how long a master may take for one pipeline.
const queryTimeout = 30 * time.Second

// Served is what a lab serves. Call Ask for each of its nodes.
type Served struct {
	Now func() time.Time // by which keys expire

	masters []master
	silent  string // a master that couldn't be asked; "" for none
}

// master is a running master.
type master struct {
	id      string
	memory  holdings.Copy
	info    map[string]string
	cluster *view.ClusterView // nil outside a cluster

	// strandedSlots are those that it imports although their owner sends no client there. A node that starts with
	// keys of another master's slot marks that slot in this way.
	strandedSlots map[int]bool
}

// Prober sends commands to a node in one pipeline.
type Prober func(ctx context.Context, commands ...[]string) ([]resp.Value, error)

// Ask adds a node's data, if the node is a master that has loaded it.
func (s *Served) Ask(ctx context.Context, v view.View, id string, probe Prober) {
	seen := v.Node(id)
	if seen.State != view.StateUp || seen.Role == view.SentinelRole {
		return
	}
	query := func(commands ...[]string) ([]resp.Value, error) {
		ctx, cancel := context.WithTimeout(ctx, queryTimeout)
		defer cancel()
		return probe(ctx, commands...)
	}
	replies, err := query([]string{"INFO"})
	if err != nil || replies[0].Err() != nil {
		if seen.Role == view.Master {
			s.silent = id
		}
		return
	}
	m := master{id: seen.ID, info: view.ParseInfo(replies[0].Text), cluster: seen.Cluster}
	var now view.NodeView
	now.ReadInfo(m.info, nil)
	m.memory = holdings.InMemory(now)
	m.memory.Contents = holdings.LiveContents(query, m.isInCluster())
	m.strandedSlots = strandedSlotsOf(v, seen)
	if now.Role == view.Master && !m.memory.MayHaveMore {
		s.masters = append(s.masters, m)
	}
}

func strandedSlotsOf(v view.View, n view.NodeView) map[int]bool {
	slots := map[int]bool{}
	if n.Cluster == nil {
		return slots
	}
	for _, open := range n.Cluster.Open {
		source := v.Node(open.From).Cluster
		if open.To == n.ID && (source == nil || !slices.Contains(source.Open, open)) {
			slots[open.Slot] = true
		}
	}
	return slots
}

// contents has the keys that clients can reach.
func (m master) contents() holdings.Contents {
	isStranded := func(key holdings.Key) bool { return !key.IsLibrary() && m.strandedSlots[slotOf(key)] }
	return func(wanted []holdings.Key) (holdings.Digests, error) {
		return m.memory.Contents(slices.DeleteFunc(slices.Clone(wanted), isStranded))
	}
}

func slotOf(key holdings.Key) int { return slot.Of([]byte(key.Name)) }

func (m master) isInCluster() bool { return m.info["cluster_enabled"] == "1" }

// stillHas reports whether the master serves every key of the set that it has loaded, unless that key has expired.
func (m master) stillHas(s *dataSet, now time.Time) bool {
	if m.info["evicted_keys"] != "0" || view.Number(m.info, "unexpected_error_replies", 0) > 0 {
		return false // the second counts the commands of an append-only file that have failed
	}
	if len(m.strandedSlots) > 0 {
		return m.ownsSlotsOf(s, now)
	}
	expired := view.Number(m.info, "expired_keys", 0) + view.Number(m.info, "rdb_last_load_keys_expired", 0)
	if s.hasExactCount {
		return m.memory.Keys+expired >= s.Keys
	}
	return !m.isInCluster() || m.memory.Keys+expired == s.Keys || m.ownsSlotsOf(s, now)
}

// ownsSlotsOf reports whether all keys of a set are in the master's slots. It may delete other keys without a trace.
func (m master) ownsSlotsOf(s *dataSet, now time.Time) bool {
	me := m.cluster.Me()
	all, err := s.All()
	if me == nil || err != nil {
		return false
	}
	return !slices.ContainsFunc(all.Unexpired(now), func(key holdings.Key) bool {
		return !key.IsLibrary() && !view.HasSlot(me.Slots, slotOf(key))
	})
}

// Unsettled returns the reasons why it is too early to ask the masters. A node of a cluster deletes the keys of the
// slots that it loses, and shows no keys until the cluster is up. A replica's backlog may make its master evict keys.
func Unsettled(v view.View) (reasons []say.Text) {
	for _, n := range v.Nodes {
		switch {
		case n.State != view.StateUp || n.Role == view.SentinelRole:
		case !n.Answers() || n.RunID == "" || (n.ClusterMode && n.Cluster == nil):
			reasons = append(reasons, say.Textf("%s does not answer", "%s 没有响应", n.ID))
		case n.LoadedPercent > 0:
			reasons = append(reasons, say.Textf("%s is loading its data", "%s 正在加载数据", n.ID))
		case n.ClusterMode && !n.Cluster.OK && len(v.SlotsOf(n.ID)) > 0:
			reasons = append(reasons, say.Textf("%s doesn't serve its slots yet", "%s 还没有开始处理它的槽", n.ID))
		}
	}
	for _, o := range v.WithoutOutsiders().SlotMap() {
		if o.Agree < o.Of {
			return append(reasons, say.Textf("the nodes disagree on slot %d", "节点对槽 %d 的归属看法不一致", o.First))
		}
	}
	return append(reasons, view.Unmet(v.WithoutOutsiders().ReplicaReadiness())...)
}
