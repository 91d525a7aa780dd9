package view

import (
	"cmp"
	"maps"
	"slices"

	"redislab/lab/view/rule"
	"redislab/node/redis/event"
)

// Condition is what is true of a master. The lab knows it from the state of the node and the faults in force, whatever nodes believe.
type Condition string

// The conditions of a master. Its voters are the sentinels that watch it, or the masters of its cluster.
const (
	ConditionRunning Condition = "running" // only a minority of the voters, if any, has a fault on the link to it
	ConditionCutOff  Condition = "cut-off" // it runs, but a majority of the voters has such a fault
	ConditionSilent  Condition = "silent"  // it runs, but answers not even the lab
	ConditionDown    Condition = "down"    // it was killed, stopped or paused
)

// Suspect is a master that is lost, or that some node suspects. It keeps the fact apart from the beliefs.
type Suspect struct {
	Node       string // its ID, or its address if it is not one of the lab's nodes
	Name       string // the name that sentinels know it by; "" in a cluster
	Condition  Condition
	By         []string // the nodes that consider it down, or are counting down to that
	Candidates []string // the sentinels or replicas that stand for election now
	Leader     string   // the sentinel that is promoting a replica in its place; "" for none
}

// Replacing reports whether an election or a failover is under way.
func (s Suspect) Replacing() bool { return len(s.Candidates) > 0 || s.Leader != "" }

// Suspects returns the masters that are lost, suspected or being replaced. It leaves out masters that have been replaced, even if some
// nodes don't know that yet. A cluster's master is listed once another node misses it.
func (v View) Suspects() []Suspect {
	var all []Suspect
	for _, k := range v.Watched() {
		if s := v.watchedSuspect(k); s.Condition != ConditionRunning || len(s.By) > 0 || s.Replacing() {
			all = append(all, s)
		}
	}
	owners := v.slotOwners()
	for _, id := range owners {
		if s := v.clusterSuspect(id, owners); len(s.By) > 0 {
			all = append(all, s)
		}
	}
	return all
}

// watchedSuspect describes the master of the latest configuration that a running sentinel has.
func (v View) watchedSuspect(k Watched) Suspect {
	s := Suspect{Name: k.Name}
	if len(k.Names) > 0 {
		s.Node = k.Names[0].Node
	}
	var epoch uint64
	for _, n := range v.Nodes {
		if w := n.Sentinel.Master(k.Name); w != nil && !n.Ended() && w.ConfigEpoch > epoch {
			s.Node, epoch = w.Gives(), w.ConfigEpoch
			if w.hasPromoted() { // SENTINEL MASTER has the old address until all replicas follow
				s.Node = cmp.Or(w.Promoted, s.Node)
			}
		}
	}
	s.Condition = v.nodeCondition(s.Node, v.sentinelsWatching(k.Name), SentinelLink)
	for _, n := range v.Nodes {
		w := n.Sentinel.Master(k.Name)
		if w == nil || !n.Answers() {
			continue
		}
		if _, counts := w.DownIn(v.At); w.Gives() == s.Node && (w.SDown || counts) {
			s.By = append(s.By, n.ID)
		}
		switch {
		case w.Leads() && !w.hasPromoted():
			s.Leader = n.ID
		case w.Candidate():
			s.Candidates = append(s.Candidates, n.ID)
		}
	}
	return s
}

// sentinelsWatching returns the sentinels that watch the named master. A sentinel that says nothing counts too.
func (v View) sentinelsWatching(name string) (ids []string) {
	for _, n := range v.Nodes {
		if n.Role == SentinelRole && (n.Sentinel == nil || n.Sentinel.Master(name) != nil) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

func (v View) clusterSuspect(master string, voters []string) Suspect {
	s := Suspect{Node: master, Condition: v.nodeCondition(master, voters, BusLink)}
	for _, n := range ClusterNodes(v) {
		m := n.Cluster.Member(master)
		if m == nil || m.Me || n.ID == master || len(m.Slots) == 0 || !m.isDown() && !m.isOverdue() {
			continue
		}
		s.By = append(s.By, n.ID)
		if m.Health == HealthFail && slices.ContainsFunc(m.Why, func(r Reason) bool { return r.Rule == RuleElection }) {
			s.Candidates = append(s.Candidates, n.ID)
		}
	}
	return s
}

// slotOwners returns the cluster's masters with slots, sorted. Where nodes disagree about a slot, the highest epoch wins, as it will in the
// cluster.
func (v View) slotOwners() []string {
	var claims []*Member // the different ones: most nodes believe the same
	byName := map[string][]*Member{}
	for _, n := range v.Nodes {
		for i := 0; n.Cluster != nil && !n.Ended() && i < len(n.Cluster.Members); i++ {
			m := &n.Cluster.Members[i]
			isSame := func(o *Member) bool { return o.Epoch == m.Epoch && slices.Equal(o.Slots, m.Slots) }
			if m.Role == Master && len(m.Slots) > 0 && !slices.ContainsFunc(byName[m.Name()], isSame) {
				claims, byName[m.Name()] = append(claims, m), append(byName[m.Name()], m)
			}
		}
	}
	found := map[string]bool{}
	for _, m := range claims {
		if !slices.ContainsFunc(claims, func(o *Member) bool { return o.Epoch > m.Epoch && HasSlot(o.Slots, m.Slots[0].First) }) {
			found[m.Name()] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// nodeCondition returns the condition of a node, given its voters and the class of their links to it. The lab cannot vouch for a node that is
// not its own, so it returns ConditionRunning, which claims no failure.
func (v View) nodeCondition(id string, voters []string, class Class) Condition {
	switch n := v.Node(id); {
	case n.ID == "" || n.State == StatePlanned:
		return ConditionRunning
	case n.State != StateUp:
		return ConditionDown
	case n.Silent && !n.MayServeOthers():
		return ConditionSilent
	}
	var faults []Fault // at this node: a partition of a large cluster has thousands of others
	for _, f := range v.Faults {
		if f.From == id || f.To == id || f.From == rule.AnyNode || f.To == rule.AnyNode {
			faults = append(faults, f)
		}
	}
	cut := 0
	for _, o := range voters {
		if o != id && slices.ContainsFunc(faults, func(f Fault) bool { return f.Touches(id, o, class) || f.Touches(o, id, class) }) {
			cut++
		}
	}
	if cut > len(voters)/2 {
		return ConditionCutOff
	}
	return ConditionRunning
}

// IsAboutHealth reports whether a node has begun to consider a master down, or up again.
func (o Observation) IsAboutHealth() bool {
	kinds := []string{event.ClusterPFail, event.ClusterFail, event.ClusterBack, event.SDown, event.SDownEnd, event.ODownEnd}
	return o.Fields["role"] == string(Master) && slices.Contains(kinds, cmp.Or(o.Fields["name"], o.Kind))
}

// WithCondition adds the field "condition" to an observation about a master's health. The observation is one node's belief; the field
// says what was true at the time.
func (v View) WithCondition(o Observation) Observation {
	id, voters, class := o.Fields["node"], v.slotOwners(), BusLink
	if o.Kind == EventSentinel {
		id, voters, class = v.NodeAt(o.Fields["addr"]), v.sentinelsWatching(o.Fields["master"]), SentinelLink
	}
	if v.Node(id).ID != "" && len(voters) > 0 {
		o.Fields = maps.Clone(o.Fields)
		o.Fields["condition"] = string(v.nodeCondition(id, voters, class))
	}
	return o
}

// isFalseAlarm reports whether the event is about a master that was running and not cut off at the time.
func (e Event) isFalseAlarm() bool { return e.Fields["condition"] == string(ConditionRunning) }

// isRealFailure reports whether the event is about a master that was known to be lost at the time.
func (e Event) isRealFailure() bool { return e.Fields["condition"] != "" && !e.isFalseAlarm() }
