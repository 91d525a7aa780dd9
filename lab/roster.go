package lab

import (
	"context"
	"errors"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/view"
	"redislab/node/base/files"
)

// InitialTopology returns the topology to which [Lab.Reset] returns. Unlike [Lab.Topology], it doesn't show what the
// commands new-node and remove-node have done.
func (l *Lab) InitialTopology() Topology { return Topology(l.roster.Initial()) }

// planned is like Spec, but other nodes have taken the places of those that remove-node has removed.
func (n *Node) planned() NodeSpec { return n.lab.roster.Planned(n) }

// sceneToJudge returns what the rules for members decide on. No answer in it is older than the call.
func (l *Lab) sceneToJudge(ctx context.Context) members.Scene {
	return members.Scene{Plan: l.roster.Plan(), View: l.viewToJudge(ctx)}
}

// withKeptMembers returns the topology as new-node and remove-node have changed it in a kept folder.
func withKeptMembers(l *Lab, t Topology, isFree func(port int) bool) (Topology, error) {
	if !l.KeepsDir() || l.startMoment != nil {
		return t, nil
	}
	asked := t.plan().WithAvailablePorts(isFree) // so that a removal changes no other node's port
	asked.PortBases = nil
	if err := checkRecordSizes(l.dir, members.FileName); err != nil {
		return t, err
	}
	plan, notices := l.roster.Record.Open(l.dir, asked)
	if err := checkNodeRecordSizes(l, plan.Nodes...); err != nil {
		return t, err
	}
	for _, notice := range notices {
		l.publishEvent(notice.Node, view.EventKeptData, notice.Text, nil)
	}
	for i, s := range plan.Nodes {
		if l.roster.Record.AddedAs(s.ID) != "" && !members.HasFreePorts(s, isFree) {
			plan.Nodes[i].Port = 0
		}
	}
	return Topology(plan), l.roster.Record.ClaimFolders()
}

// drop takes a node that has ended out of the lab, as if it had never been there. Only its folder stays.
func (n *Node) drop() error {
	n.lab.roster.Drop(n)
	return n.leaveEngine()
}

// discard frees the ID, ports and folder of a node that has ended.
func (n *Node) discard() error {
	defer n.lab.syncNodeFiles()
	err := errors.Join(n.drop(), files.RemoveAll(n.Dir()))
	ports, hasPorts := n.lab.backend.Faults().(interface {
		ReserveAgain(string)
		Release(string)
	})
	if !hasPorts {
		return err
	}
	for _, addr := range []string{n.Addr(), n.lease.Place().Bus} {
		ports.ReserveAgain(addr) // which gives the machine its power back
		ports.Release(addr)
	}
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
			m.state.Roster = saveRoster(&l.roster)
			return nil
		},
		restore: func(ctx context.Context, m *Moment) error { return m.state.Roster.restore(ctx, l, m.state.Topology) },
	}
}

func saveRoster(r *members.Roster[*Node]) *savedRoster {
	past, hasChanged := r.Past()
	if !hasChanged {
		return nil
	}
	initial := Topology{Nodes: lists.Map(past.Starters, (*Node).Spec)}
	for i, n := range past.Starters {
		initial.Nodes[i].Port = portOf(n.lease.First())
	}
	if initial.Validate() != nil { // AddNode can cause that; the present nodes are then all that a reset has
		return nil
	}
	return &savedRoster{Initial: initial, UsedIDs: past.UsedIDs}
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

// initialNodes returns nil if r is nil.
func (r *savedRoster) initialNodes() []NodeSpec {
	if r == nil {
		return nil
	}
	return r.Initial.Nodes
}

// restore gives the removed nodes of the initial topology an address and a folder, outside the lab. r may be nil.
func (r *savedRoster) restore(ctx context.Context, l *Lab, present Topology) error {
	if r == nil {
		return nil
	}
	past := members.Past[*Node]{UsedIDs: r.UsedIDs}
	for _, s := range r.Initial.Nodes {
		n := l.Node(s.ID)
		if n == nil {
			var err error
			if n, err = l.registerOnAnyPort(ctx, s); err != nil {
				return err
			}
			l.roster.Remove(n)
			if err := (savedNode{State: StateStopped, EndedByLab: true}).start(ctx, n, ""); err != nil {
				return err
			}
		}
		past.Starters = append(past.Starters, n)
	}
	l.roster.Restore(past, present.clone().Nodes)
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
