package members

import (
	"slices"
	"sync"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/topology"
)

// Node is a handle on a node. Its spec never changes.
type Node interface {
	comparable
	Spec() backend.NodeSpec
}

// Fate is what a reset does with a node that no other node depends on.
type Fate int

// The fates of nodes.
const (
	StartsAgain Fate = iota
	IsDiscarded      // new-node has started it
	StaysAway        // RemoveNode has removed it
)

// Roster lists the nodes that a lab has or had. It is safe for concurrent use.
type Roster[N Node] struct {
	Record  Record      // of a kept folder
	Masters LastMasters // of a kept folder
	Bans    Bans

	mu      sync.Mutex
	plan    topology.Plan // other nodes have taken the places of those that remove-node has removed
	nodes   []N           // like plan.Nodes
	entries []entry[N]    // also those that were removed, in display order
	usedIDs []string      // of nodes that were removed before the moment at which the lab began
}

type entry[N Node] struct {
	node N
	spec backend.NodeSpec
	fate Fate
}

// Describe sets all of the plan but its nodes.
func (r *Roster[N]) Describe(name, text string, hasTLS bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.plan.Name, r.plan.Text, r.plan.TLS = name, text, hasTLS
}

// SetTLS sets whether the nodes use TLS.
func (r *Roster[N]) SetTLS(hasTLS bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.plan.TLS = hasTLS
}

// Text returns the text from which the topology was parsed, or "".
func (r *Roster[N]) Text() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.plan.Text
}

// Plan returns the present nodes' specs.
func (r *Roster[N]) Plan() topology.Plan {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.plan.Clone()
}

// Nodes returns the present nodes in display order.
func (r *Roster[N]) Nodes() []N {
	r.mu.Lock()
	defer r.mu.Unlock()
	return append([]N(nil), r.nodes...)
}

// NodesAndSpecs returns the present nodes, and their specs in the plan.
func (r *Roster[N]) NodesAndSpecs() ([]N, []backend.NodeSpec) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.nodes), slices.Clone(r.plan.Nodes)
}

// Node returns the present node with an ID, or the zero value.
func (r *Roster[N]) Node(id string) (n N) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range r.plan.Nodes {
		if r.plan.Nodes[i].ID == id {
			return r.nodes[i]
		}
	}
	return n
}

// Planned returns a node's spec in the plan, or its own if it has left.
func (r *Roster[N]) Planned(n N) backend.NodeSpec {
	r.mu.Lock()
	defer r.mu.Unlock()
	if i := slices.Index(r.nodes, n); i >= 0 {
		return r.plan.Nodes[i]
	}
	return n.Spec()
}

// Add appends a node. A reset starts it again, unless an earlier lab's new-node has added it.
func (r *Roster[N]) Add(n N) {
	e := entry[N]{node: n, spec: n.Spec()}
	if r.Record.AddedAs(e.spec.ID) != "" {
		e.fate = IsDiscarded
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.plan.Nodes = append(r.plan.Nodes, e.spec)
	r.nodes = append(r.nodes, n)
	r.entries = append(r.entries, e)
}

// SetFate sets what a reset does with a node.
func (r *Roster[N]) SetFate(n N, fate Fate) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if i := r.indexOf(n); i >= 0 {
		r.entries[i].fate = fate
	}
}

// Remove takes a node out, and leaves the specs of the others as they are.
func (r *Roster[N]) Remove(n N) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.remove(n)
}

func (r *Roster[N]) remove(n N) {
	if i := slices.Index(r.nodes, n); i >= 0 {
		r.nodes = slices.Delete(r.nodes, i, i+1)
		r.plan.Nodes = slices.Delete(r.plan.Nodes, i, i+1)
	}
}

// Retire takes out a node whose place others take. master is the present master of its group, if it has one.
func (r *Roster[N]) Retire(n N, master string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if i := slices.Index(r.nodes, n); i >= 0 {
		r.nodes = slices.Delete(r.nodes, i, i+1)
		r.plan = r.plan.Without(n.Spec().ID, master)
	}
}

// Drop takes a node out as if it had never been there.
func (r *Roster[N]) Drop(n N) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.remove(n)
	r.entries = slices.DeleteFunc(r.entries, func(e entry[N]) bool { return e.node == n })
}

// UsedIDs returns the IDs of all nodes that the lab has or had.
func (r *Roster[N]) UsedIDs() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.ids()
}

// CountAdded returns how many of the present nodes new-node has started.
func (r *Roster[N]) CountAdded() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	isAdded := func(e entry[N]) bool { return e.fate == IsDiscarded && slices.Contains(r.nodes, e.node) }
	return len(lists.Filter(r.entries, isAdded))
}

func (r *Roster[N]) indexOf(n N) int {
	return slices.IndexFunc(r.entries, func(e entry[N]) bool { return e.node == n })
}

func (r *Roster[N]) ids() []string {
	return append(lists.Map(r.entries, func(e entry[N]) string { return e.spec.ID }), r.usedIDs...)
}

// specOf returns the zero value if there is no such node.
func specOf(specs []backend.NodeSpec, id string) backend.NodeSpec {
	return lists.First(specs, func(s backend.NodeSpec) bool { return s.ID == id })
}
