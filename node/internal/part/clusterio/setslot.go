package clusterio

import (
	"slices"

	"redislab/node/engine/command"
	"redislab/node/engine/persist"
	"redislab/node/internal/part/clients"
	"redislab/node/machine/cluster"
	"redislab/node/redis/version"
)

// replicatedSetSlotSince is the release that sends CLUSTER SETSLOT to the replicas, and carries it out only when they have acknowledged it. So a
// slot's move outlasts a failover.
const replicatedSetSlotSince = version.Valkey80

// pendingSetSlot is a CLUSTER SETSLOT that waits for replicas.
type pendingSetSlot struct {
	c        *clients.Client
	block    *clients.Block // the wait is over when the client has another
	in       cluster.Command
	offset   int64
	replicas int64
}

// holdSetSlot sends a valid CLUSTER SETSLOT to the replicas, and reports whether the client has to wait for them.
func (sh *Shell) holdSetSlot(ctx *command.Ctx, in cluster.Command) bool {
	if !sh.Version.Writes(replicatedSetSlotSince) || sh.Replication.IsReplica() || sh.Clients.Pause.IsForFailover() {
		return false
	}
	replicas := min(int64(sh.machine.ReplicasForSetSlot()), sh.Replication.AcksAt(0))
	timeout, ok := sh.machine.CheckSetSlot(in.Args[1:])
	if !ok || replicas == 0 {
		return false
	}
	if !ctx.CanBlock {
		sh.Propagation.Force(ctx, false)
		return false
	}
	sh.Replication.PropagateNow(0, ctx.Argv)
	c := ctx.Client.(*clients.Client)
	c.Block = &clients.Block{AwaitsExternalReply: true}
	held := &pendingSetSlot{c: c, block: c.Block, in: in, offset: sh.Replication.Offset(), replicas: replicas}
	sh.pendingSetSlots = append(sh.pendingSetSlots, held)
	sh.Clients.StartBlockTimer(c, timeout, func() { sh.finishSetSlot(held, false) })
	sh.Replication.RequestAcks()
	return true
}

// CheckPendingSetSlots must be called after a replica has acknowledged an offset.
func (sh *Shell) CheckPendingSetSlots() {
	if !sh.ClusterOpen || len(sh.pendingSetSlots) == 0 {
		return
	}
	for _, held := range slices.Clone(sh.pendingSetSlots) {
		if held.c.Block == held.block && sh.Replication.AcksAt(held.offset) >= held.replicas {
			sh.finishSetSlot(held, true)
		}
	}
	sh.pendingSetSlots = slices.DeleteFunc(sh.pendingSetSlots, func(held *pendingSetSlot) bool { return held.c.Block != held.block })
}

func (sh *Shell) finishSetSlot(held *pendingSetSlot, acknowledged bool) {
	c := held.c
	sh.Clients.Answer(c, func() {
		if acknowledged {
			c.W.Raw(sh.runClusterCommand(held.in))
		} else {
			c.W.Error(command.ErrNoReplicas)
		}
	})
}

// OpenSlotsAux returns the field of an RDB file that tells a new replica which slots are being moved, if there is one.
func (sh *Shell) OpenSlotsAux(purpose persist.Purpose) [][2]string {
	if !sh.ClusterOpen || purpose != persist.ForReplicas || sh.machine.OpenSlotsAux() == "" {
		return nil
	}
	return [][2]string{{cluster.OpenSlotsAuxName, sh.machine.OpenSlotsAux()}}
}

// AdoptOpenSlots marks the slots that the master was moving at the time of a full sync.
func (sh *Shell) AdoptOpenSlots(aux map[string]string) {
	if sh.ClusterOpen {
		sh.machine.AdoptOpenSlots(aux[cluster.OpenSlotsAuxName]) // the next tick saves nodes.conf
	}
}
