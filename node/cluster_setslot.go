package node

import (
	"slices"

	"redislab/node/cluster"
	"redislab/node/command"
	"redislab/node/version"
)

// replicatedSetSlotSince is the release that sends CLUSTER SETSLOT to the replicas, and carries it out only when they have acknowledged it. So a
// slot's move outlasts a failover.
const replicatedSetSlotSince = version.Valkey80

// pendingSetSlot is a CLUSTER SETSLOT that waits for replicas.
type pendingSetSlot struct {
	c        *client
	block    *blockState // the wait is over when the client has another
	in       cluster.Command
	offset   int64
	replicas int64
}

// holdSetSlot sends a valid CLUSTER SETSLOT to the replicas, and reports whether the client has to wait for them.
func (n *Node) holdSetSlot(ctx *command.Ctx, in cluster.Command) bool {
	if !n.version.Writes(replicatedSetSlotSince) || n.isReplica() || n.pause.forFailover {
		return false
	}
	replicas := min(int64(n.cluster.machine.ReplicasForSetSlot()), n.master.countAcks(&blockState{}))
	timeout, ok := n.cluster.machine.CheckSetSlot(in.Args[1:])
	if !ok || replicas == 0 {
		return false
	}
	if !ctx.CanBlock {
		n.forcePropagate(ctx, false)
		return false
	}
	n.propagateNow(0, ctx.Argv)
	c := ctx.Client.(*client)
	c.block = &blockState{awaitsExternalReply: true}
	held := &pendingSetSlot{c: c, block: c.block, in: in, offset: n.replHistory.Offset, replicas: replicas}
	n.cluster.pendingSetSlots = append(n.cluster.pendingSetSlots, held)
	n.startBlockTimer(c, timeout, func() { n.finishSetSlot(held, false) })
	n.requestAcks()
	return true
}

// checkPendingSetSlots must be called after a replica has acknowledged an offset.
func (n *Node) checkPendingSetSlots() {
	if n.cluster == nil || len(n.cluster.pendingSetSlots) == 0 {
		return
	}
	for _, held := range slices.Clone(n.cluster.pendingSetSlots) {
		if held.c.block == held.block && n.master.countAcks(&blockState{offset: held.offset}) >= held.replicas {
			n.finishSetSlot(held, true)
		}
	}
	n.cluster.pendingSetSlots = slices.DeleteFunc(n.cluster.pendingSetSlots, func(held *pendingSetSlot) bool { return held.c.block != held.block })
}

func (n *Node) finishSetSlot(held *pendingSetSlot, acknowledged bool) {
	c := held.c
	n.unblock(c)
	mark := c.beginReply()
	if acknowledged {
		c.w.Raw(n.runClusterCommand(held.in))
	} else {
		c.w.Error(command.ErrNoReplicas)
	}
	c.afterReply(mark)
	n.unblockedClients = append(n.unblockedClients, c)
}
