package members

import (
	"cmp"
	"slices"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/say"
)

// latest returns the entries without those whose ID a later node has taken.
func (r *Roster[N]) latest() []entry[N] {
	return lists.Filter(r.entries, func(e entry[N]) bool {
		later := r.entries[r.indexOf(e.node)+1:]
		return !slices.ContainsFunc(later, func(o entry[N]) bool { return o.spec.ID == e.spec.ID })
	})
}

// starters returns the nodes that a reset starts: those whose fate it is, and all that the slots or these nodes need.
func (r *Roster[N]) starters() []N {
	latest, isWanted := r.latest(), map[string]bool{}
	specs := lists.Map(latest, func(e entry[N]) backend.NodeSpec { return e.spec })
	for _, e := range latest {
		if e.fate == StartsAgain || len(e.spec.Slots) > 0 {
			markWithMasters(specs, e.spec.ID, isWanted)
		}
	}
	wanted := lists.Filter(latest, func(e entry[N]) bool { return isWanted[e.spec.ID] })
	return lists.Map(wanted, func(e entry[N]) N { return e.node })
}

// markWithMasters marks a node, and all that it follows or watches.
func markWithMasters(specs []backend.NodeSpec, id string, isMarked map[string]bool) {
	s := specOf(specs, id)
	if s.ID == "" || isMarked[id] {
		return
	}
	isMarked[id] = true
	markWithMasters(specs, s.Follows, isMarked)
	for _, w := range s.Watches {
		markWithMasters(specs, w.Master, isMarked)
	}
}

// Initial returns the plan to which a reset returns.
func (r *Roster[N]) Initial() topology.Plan {
	r.mu.Lock()
	defer r.mu.Unlock()
	t := r.plan
	t.Nodes = lists.Map(r.starters(), N.Spec)
	return t.Clone()
}

// CheckResettable returns an error if the nodes that a reset starts would never become ready.
func (r *Roster[N]) CheckResettable() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	starters := lists.Map(r.starters(), N.Spec)
	firstWatched := map[string]string{} // by the master's name
	for _, e := range r.entries {
		s := e.spec
		if len(s.Slots) > 0 && !slices.Equal(s.Slots, specOf(starters, s.ID).Slots) {
			return say.Errorf("%s began with slots, but a node without them has taken its ID",
				"%s 起初负责一些槽，但它的 ID 已被一个没有这些槽的节点占用", s.ID)
		}
		for _, w := range specOf(starters, s.ID).Watches {
			first := specOf(starters, w.Master).Follows
			if first != "" && firstWatched[w.Name] == first {
				return say.Errorf("%s would watch %s, which begins as a replica", "%s 会监视 %s，但它起初是从节点", s.ID, w.Master)
			}
			firstWatched[w.Name] = cmp.Or(firstWatched[w.Name], w.Master)
		}
	}
	if len(starters) == 0 {
		return say.Errorf("all nodes have been removed", "所有节点都已被移除")
	}
	_, err := topology.Plan{Nodes: starters}.StartOrder()
	return err
}

// Recall puts the removed nodes back, so that a reset clears their state too. It returns those that must go afterwards.
func (r *Roster[N]) Recall() (surplus []N) {
	r.Bans.clear()
	r.mu.Lock()
	defer r.mu.Unlock()
	starters := r.starters()
	r.nodes, r.usedIDs = nil, nil
	for _, e := range r.latest() {
		switch {
		case slices.Contains(starters, e.node):
			r.entries[r.indexOf(e.node)].fate = StartsAgain
		case e.fate == StaysAway:
			continue
		default:
			surplus = append(surplus, e.node)
		}
		r.nodes = append(r.nodes, e.node)
	}
	r.plan.Nodes = lists.Map(r.nodes, N.Spec)
	return surplus
}

// Past is what a roster knows beyond its present nodes.
type Past[N Node] struct {
	Starters []N // that a reset starts
	UsedIDs  []string
}

// Past reports false if the lab has neither grown nor shrunk.
func (r *Roster[N]) Past() (Past[N], bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	starters, ids := r.starters(), r.ids()
	hasChanged := !slices.Equal(starters, r.nodes) || len(ids) != len(r.nodes)
	return Past[N]{starters, slices.Compact(slices.Sorted(slices.Values(ids)))}, hasChanged
}

// Restore gives a roster the past of another one. planned has the specs of the present nodes in that one's plan.
func (r *Roster[N]) Restore(past Past[N], planned []backend.NodeSpec) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.entries, r.usedIDs, r.plan.Nodes = nil, past.UsedIDs, planned
	for _, n := range past.Starters {
		r.entries = append(r.entries, entry[N]{n, n.Spec(), StartsAgain})
	}
	for _, n := range r.nodes {
		if r.indexOf(n) < 0 {
			r.entries = append(r.entries, entry[N]{n, n.Spec(), IsDiscarded})
		}
	}
}
