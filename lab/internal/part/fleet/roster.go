package fleet

import (
	"context"
	"errors"

	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/nodes/topology"
	"redislab/node/base/files"
)

// InitialPlan returns the topology to which Lab.Reset returns. Unlike Lab.Topology, it doesn't show what the
// commands new-node and remove-node have done.
func (fl *Fleet) InitialPlan() topology.Plan { return fl.Roster.Initial() }

// SceneToJudge returns what the rules for members decide on. No answer in it is older than the call.
func (fl *Fleet) SceneToJudge(ctx context.Context) members.Scene {
	return members.Scene{Plan: fl.Roster.Plan(), View: fl.ViewToJudge(ctx)}
}

// Drop takes a node that has ended out of the lab, as if it had never been there. Only its folder stays.
func (n *Node) Drop() error {
	n.fleet.Roster.Drop(n)
	return n.LeaveEngine()
}

// Discard frees the ID, ports and folder of a node that has ended.
func (n *Node) Discard() error {
	defer n.fleet.SyncFiles()
	err := errors.Join(n.Drop(), files.RemoveAll(n.Dir()))
	ports, hasPorts := n.fleet.backend.Faults().(interface {
		ReserveAgain(string)
		Release(string)
	})
	if !hasPorts {
		return err
	}
	for _, addr := range []string{n.Addr(), n.Lease.Place().Bus} {
		ports.ReserveAgain(addr) // which gives the machine its power back
		ports.Release(addr)
	}
	return err
}
