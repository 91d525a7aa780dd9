package fleet

import (
	"context"
	"slices"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/view"
)

// SavedRoster is the roster's part of a moment.
type SavedRoster struct {
	Initial topology.Plan `json:"initial"` // see Fleet.InitialPlan
	UsedIDs []string      `json:"used_ids"`
}

// SaveRoster returns what a reset returns to, or nil if the lab has neither grown nor shrunk.
func SaveRoster(r *members.Roster[*Node]) *SavedRoster {
	past, hasChanged := r.Past()
	if !hasChanged {
		return nil
	}
	initial := topology.Plan{Nodes: lists.Map(past.Starters, (*Node).Spec)}
	for i, n := range past.Starters {
		initial.Nodes[i].Port = PortOf(n.Lease.First())
	}
	if initial.Validate() != nil { // AddNode can cause that; the present nodes are then all that a reset has
		return nil
	}
	return &SavedRoster{Initial: initial, UsedIDs: past.UsedIDs}
}

// WithInitialSpecs returns t with the nodes as they began. r may be nil.
func (r *SavedRoster) WithInitialSpecs(t topology.Plan) topology.Plan {
	if r == nil {
		return t
	}
	t = t.Clone()
	for _, s := range r.Initial.Nodes {
		if i := slices.IndexFunc(t.Nodes, func(o backend.NodeSpec) bool { return o.ID == s.ID }); i >= 0 {
			t.Nodes[i] = s
		}
	}
	return t
}

// InitialNodes returns nil if r is nil.
func (r *SavedRoster) InitialNodes() []backend.NodeSpec {
	if r == nil {
		return nil
	}
	return r.Initial.Nodes
}

// Restore gives the removed nodes of the initial topology an address and a folder, outside the lab. r may be nil.
func (r *SavedRoster) Restore(ctx context.Context, fl *Fleet, present topology.Plan) error {
	if r == nil {
		return nil
	}
	past := members.Past[*Node]{UsedIDs: r.UsedIDs}
	for _, s := range r.Initial.Nodes {
		n := fl.Node(s.ID)
		if n == nil {
			var err error
			if n, err = fl.RegisterOnAnyPort(ctx, s); err != nil {
				return err
			}
			fl.Roster.Remove(n)
			if err := (SavedNode{State: view.StateStopped, EndedByLab: true}).start(ctx, n, ""); err != nil {
				return err
			}
		}
		past.Starters = append(past.Starters, n)
	}
	fl.Roster.Restore(past, present.Clone().Nodes)
	return nil
}
