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

// heldSetSlot is a CLUSTER SETSLOT that waits for replicas.
type heldSetSlot struct {
	c        *client
	block    *blockState // the wait is over when the client has another
	in       cluster.Command
	offset   int64
	replicas int64
}

// holdSetSlot sends a valid CLUSTER SETSLOT to the replicas, and reports whether the client has to wait for them.
func (n *Node) holdSetSlot(ctx *command.Ctx, in cluster.Command) bool {
	if !n.version.Writes(replicatedSetSlotSince) || n.isReplica() || n.pause.failover {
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
	c.block = &blockState{external: true}
	held := &heldSetSlot{c: c, block: c.block, in: in, offset: n.history.Offset, replicas: replicas}
	n.cluster.heldSetSlots = append(n.cluster.heldSetSlots, held)
	n.startBlockTimer(c, timeout, func() { n.finishSetSlot(held, false) })
	n.requestAcks()
	return true
}

// checkSetSlots must be called after a replica has acknowledged an offset.
func (n *Node) checkSetSlots() {
	if n.cluster == nil || len(n.cluster.heldSetSlots) == 0 {
		return
	}
	for _, held := range slices.Clone(n.cluster.heldSetSlots) {
		if held.c.block == held.block && n.master.countAcks(&blockState{offset: held.offset}) >= held.replicas {
			n.finishSetSlot(held, true)
		}
	}
	n.cluster.heldSetSlots = slices.DeleteFunc(n.cluster.heldSetSlots, func(held *heldSetSlot) bool { return held.c.block != held.block })
}

func (n *Node) finishSetSlot(held *heldSetSlot, acknowledged bool) {
	c := held.c
	n.unblock(c)
	mark := c.beginReply()
	if acknowledged {
		c.w.Raw(n.askCluster(held.in))
	} else {
		c.w.Error(command.ErrNoReplicas)
	}
	c.afterReply(mark)
	n.resuming = append(n.resuming, c)
}
