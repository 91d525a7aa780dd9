package lab

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"redislab/lab/internal/lists"
	"redislab/lab/say"
	"redislab/node/files"
)

// roster lists the nodes that a lab has or had, so that a reset can undo its growing and shrinking. Lab.mu guards it.
type roster struct {
	entries []rosterEntry // in display order
	usedIDs []string      // of nodes that were removed before the moment at which the lab began
}

type rosterEntry struct {
	node *Node
	fate fateAtReset
}

// fateAtReset is what a reset does with a node that no other node depends on.
type fateAtReset int

const (
	startsAgain fateAtReset = iota
	isDiscarded             // new-node has started it
	staysAway               // RemoveNode has removed it
)

func (r *roster) indexOf(n *Node) int {
	return slices.IndexFunc(r.entries, func(e rosterEntry) bool { return e.node == n })
}

func (r *roster) ids() []string {
	return append(lists.Map(r.entries, func(e rosterEntry) string { return e.node.ID() }), r.usedIDs...)
}

// latest returns the entries without those whose ID a later node has taken.
func (r *roster) latest() []rosterEntry {
	return lists.Filter(r.entries, func(e rosterEntry) bool {
		later := r.entries[r.indexOf(e.node)+1:]
		return !slices.ContainsFunc(later, func(o rosterEntry) bool { return o.node.ID() == e.node.ID() })
	})
}

// starters returns the nodes that a reset starts: those whose fate it is, and all that the slots or these nodes need.
func (r *roster) starters() []*Node {
	latest, isWanted := r.latest(), map[string]bool{}
	var want func(id string)
	want = func(id string) {
		e := lists.First(latest, func(e rosterEntry) bool { return e.node.ID() == id })
		if e.node == nil || isWanted[id] {
			return
		}
		isWanted[id] = true
		want(e.node.spec.Follows)
		for _, w := range e.node.spec.Watches {
			want(w.Master)
		}
	}
	for _, e := range latest {
		if e.fate == startsAgain || len(e.node.spec.Slots) > 0 {
			want(e.node.ID())
		}
	}
	nodes := lists.Map(latest, func(e rosterEntry) *Node { return e.node })
	return lists.Filter(nodes, func(n *Node) bool { return isWanted[n.ID()] })
}

// checkStarters returns an error if the starters would never become ready.
func (r *roster) checkStarters() error {
	starters := r.starters()
	specOf := func(id string) NodeSpec {
		return lists.First(lists.Map(starters, (*Node).Spec), func(s NodeSpec) bool { return s.ID == id })
	}
	firstWatched := map[string]string{} // by the master's name
	for _, e := range r.entries {
		s := e.node.spec
		if len(s.Slots) > 0 && !slices.Equal(s.Slots, specOf(s.ID).Slots) {
			return say.Errorf("%s began with slots, but a node without them has taken its ID",
				"%s 起初负责一些槽，但它的 ID 已被一个没有这些槽的节点占用", s.ID)
		}
		for _, w := range specOf(s.ID).Watches {
			first := specOf(w.Master).Follows
			if first != "" && firstWatched[w.Name] == first {
				return say.Errorf("%s would watch %s, which begins as a replica", "%s 会监视 %s，但它起初是从节点", s.ID, w.Master)
			}
			firstWatched[w.Name] = cmp.Or(firstWatched[w.Name], w.Master)
		}
	}
	if len(starters) == 0 {
		return say.Errorf("all nodes have been removed", "所有节点都已被移除")
	}
	_, err := Topology{Nodes: lists.Map(starters, (*Node).Spec)}.plan().StartOrder()
	return err
}

// InitialTopology returns the topology to which [Lab.Reset] returns. Unlike [Lab.Topology], it doesn't show what the
// commands new-node and remove-node have done.
func (l *Lab) InitialTopology() Topology {
	l.mu.Lock()
	defer l.mu.Unlock()
	t := l.topology
	t.Nodes = lists.Map(l.roster.starters(), (*Node).Spec)
	return t.clone()
}

// planned is like Spec, but other nodes have taken the places of those that remove-node has removed.
func (n *Node) planned() NodeSpec {
	l := n.lab
	l.mu.Lock()
	defer l.mu.Unlock()
	if i := slices.Index(l.nodes, n); i >= 0 {
		return l.topology.Nodes[i]
	}
	return n.spec
}

// unregisterWithHeir is unregisterNode for a node whose place in the topology others take. master is the present
// master of its group, if it has one.
func (l *Lab) unregisterWithHeir(n *Node, master string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if i := slices.Index(l.nodes, n); i >= 0 {
		l.nodes = append(l.nodes[:i:i], l.nodes[i+1:]...)
		l.topology = Topology(l.topology.plan().Without(n.ID(), master))
	}
}

func (l *Lab) setFate(n *Node, fate fateAtReset) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if i := l.roster.indexOf(n); i >= 0 {
		l.roster.entries[i].fate = fate
	}
}

// dropNode takes a node that has ended out of the lab, as if it had never been there. Only its folder stays.
func (l *Lab) dropNode(n *Node) error {
	l.unregisterNode(n)
	l.mu.Lock()
	l.roster.entries = slices.DeleteFunc(l.roster.entries, func(e rosterEntry) bool { return e.node == n })
	l.mu.Unlock()
	return n.leaveEngine()
}

// checkResettable returns an error if a reset would erase the data, and then fail.
func (l *Lab) checkResettable() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.roster.checkStarters(); err != nil {
		return say.Errorf("can't reset, so nothing was erased: %w", "无法重置，没有清除任何数据：%w", err)
	}
	return nil
}

// recallNodes puts the removed nodes back into the lab, so that a reset clears their state too. It returns those
// that must go afterwards.
func (l *Lab) recallNodes() (surplus []*Node) {
	l.mu.Lock()
	defer l.mu.Unlock()
	starters := l.roster.starters()
	l.nodes, l.roster.usedIDs = nil, nil
	for _, e := range l.roster.latest() {
		switch {
		case slices.Contains(starters, e.node):
			l.roster.entries[l.roster.indexOf(e.node)].fate = startsAgain
		case e.fate == staysAway:
			continue
		default:
			surplus = append(surplus, e.node)
		}
		l.nodes = append(l.nodes, e.node)
	}
	l.topology.Nodes = lists.Map(l.nodes, (*Node).Spec)
	return surplus
}

// discardNodes frees the IDs, ports and folders of nodes that have ended.
func (l *Lab) discardNodes(nodes []*Node) (err error) {
	ports, hasPorts := l.backend.Faults().(interface {
		ReserveAgain(string)
		Release(string)
	})
	for _, n := range nodes {
		err = errors.Join(err, l.dropNode(n), files.RemoveAll(n.Dir()))
		if !hasPorts {
			continue
		}
		for _, addr := range []string{n.Addr(), n.lease.Place().Bus} {
			ports.ReserveAgain(addr) // which gives the machine its power back
			ports.Release(addr)
		}
	}
	l.syncNodeFiles()
	return err
}

// savedRoster is the roster's part of a moment.
type savedRoster struct {
	Initial Topology `json:"initial"` // see Lab.InitialTopology
	UsedIDs []string `json:"used_ids"`
}

// rosterPart is what a reset returns to. A lab that has neither grown nor shrunk saves nothing.
func (l *Lab) rosterPart() statePart {
	return statePart{
		savedFrom: forCheckpoint,
		save: func(_ context.Context, m *Moment) error {
			m.state.Roster = l.saveRoster()
			return nil
		},
		restore: func(ctx context.Context, m *Moment) error { return l.restoreRoster(ctx, m.state) },
	}
}

func (l *Lab) saveRoster() *savedRoster {
	l.mu.Lock()
	defer l.mu.Unlock()
	starters, ids := l.roster.starters(), l.roster.ids()
	if slices.Equal(starters, l.nodes) && len(ids) == len(l.nodes) {
		return nil
	}
	initial := Topology{Nodes: lists.Map(starters, (*Node).Spec)}
	for i, n := range starters {
		initial.Nodes[i].Port = portOf(n.lease.First())
	}
	if initial.Validate() != nil { // AddNode can cause that; the present nodes are then all that a reset has
		return nil
	}
	return &savedRoster{Initial: initial, UsedIDs: slices.Compact(slices.Sorted(slices.Values(ids)))}
}

// withInitialSpecs returns t with the nodes as they began. r may be nil.
func (r *savedRoster) withInitialSpecs(t Topology) Topology {
	if r == nil {
		return t
	}
	t = t.clone()
	for _, s := range r.Initial.Nodes {
		if i := slices.IndexFunc(t.Nodes, func(o NodeSpec) bool { return o.ID == s.ID }); i >= 0 {
			t.Nodes[i] = s
		}
	}
	return t
}

// restoreRoster gives the removed nodes of the initial topology an address and a folder, outside the lab.
func (l *Lab) restoreRoster(ctx context.Context, state savedState) error {
	if state.Roster == nil {
		return nil
	}
	var entries []rosterEntry
	for _, s := range state.Roster.Initial.Nodes {
		n := l.Node(s.ID)
		if n == nil {
			var err error
			if n, err = l.registerOnAnyPort(ctx, s); err != nil {
				return err
			}
			l.unregisterNode(n)
			if err := (savedNode{State: StateStopped, EndedByLab: true}).start(ctx, n, ""); err != nil {
				return err
			}
		}
		entries = append(entries, rosterEntry{n, startsAgain})
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.roster = roster{entries: entries, usedIDs: state.Roster.UsedIDs}
	for _, n := range l.nodes {
		if l.roster.indexOf(n) < 0 {
			l.roster.entries = append(l.roster.entries, rosterEntry{n, isDiscarded})
		}
	}
	l.topology.Nodes = state.Topology.clone().Nodes
	return nil
}

// registerOnAnyPort is registerNode, but takes a free port if the node's own is in use.
func (l *Lab) registerOnAnyPort(ctx context.Context, s NodeSpec) (*Node, error) {
	n, err := l.registerNode(ctx, s)
	if err != nil && s.Port != 0 {
		s.Port = 0
		return l.registerNode(ctx, s)
	}
	return n, err
}
