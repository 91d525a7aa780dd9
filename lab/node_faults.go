package lab

import (
	"context"
	"time"

	"redislab/lab/internal/runtime/caller"
)

// Kill ends the node at once, as SIGKILL does: nothing is flushed.
func (n *Node) Kill() error { return n.lab.parts.Faults.Kill(call(), n.node) }

// Stop ends the node cleanly, as SIGTERM does: the node saves its data if save points are set.
func (n *Node) Stop(ctx context.Context) error {
	return n.lab.parts.Faults.Stop(caller.Enter(ctx), n.node)
}

// Restart starts the node again with the same disk, and at the same address unless it has the setting ips=changing. If
// the node still runs, Restart stops it first. With orchestrator=kubernetes, a start after a stop replaces the pod, and
// so its IP and an emptydir.
func (n *Node) Restart(ctx context.Context) error {
	return n.lab.parts.Faults.Restart(caller.Enter(ctx), n.node)
}

// Pause freezes the node, as SIGSTOP does: its sockets stay open, but nothing answers.
func (n *Node) Pause() error { return n.lab.parts.Faults.Pause(call(), n.node) }

// Resume continues a paused node.
func (n *Node) Resume() error { return n.lab.parts.Faults.Resume(call(), n.node) }

// PowerOff cuts the power of the node's machine. The append-only file keeps only a random part of what was not synced.
// Unlike after Kill, nobody is told: connections to the node stay open but silent, and new ones hang. Whatever starts
// the node brings the power back, and the old connections are reset then.
//
// Child processes can't lose unsynced data, so there PowerOff needs a sentinel, appendonly no or appendfsync always.
func (n *Node) PowerOff() error { return n.lab.parts.Faults.PowerOff(call(), n.node) }

// PowerOn boots the node's machine, which starts the node unless it runs. If the node refuses to start, as with a
// damaged file, that is an [view.EventExited] and not an error.
func (n *Node) PowerOn(ctx context.Context) error {
	return n.lab.parts.Faults.PowerOn(caller.Enter(ctx), n.node)
}

// NewIP restarts the node with its disk and identity under an IP address that is new to the lab, like a pod that is
// created again. If the node still runs, NewIP stops it first. Dials to its old address hang from then on.
func (n *Node) NewIP(ctx context.Context) error {
	return n.lab.parts.Faults.NewIP(caller.Enter(ctx), n.node)
}

// FillDisk makes the node's snapshots and the writes of its append-only file fail, until [Node.Repair]. After the first
// failure the node refuses writes with MISCONF; with appendfsync always it ends. The log and the configuration can
// still be written.
func (n *Node) FillDisk() error { return n.lab.parts.Faults.FillDisk(call(), n.node) }

// SlowDisk makes each write of the node's append-only file take d, until [Node.Repair]. All clients wait in the
// meantime.
func (n *Node) SlowDisk(d time.Duration) error { return n.lab.parts.Faults.SlowDisk(call(), n.node, d) }

// FillMemory lowers the node's maxmemory to one byte, until [Node.Repair]. The node then refuses writes with OOM, and
// evicts what its maxmemory-policy allows.
func (n *Node) FillMemory(ctx context.Context) error {
	return n.lab.parts.Faults.FillMemory(caller.Enter(ctx), n.node)
}

// Wipe deletes the snapshot and the append-only files of a node that doesn't run, so that it starts without data, as a
// container without a volume does. The node keeps its configuration and its place in a cluster.
func (n *Node) Wipe() error { return n.lab.parts.Faults.Wipe(call(), n.node) }

// SetError makes the node answer every command of clients with an error, until SetError("") or [Lab.Heal]:
//
//	node.SetError("LOADING Redis is loading the dataset in memory")
func (n *Node) SetError(text string) error { return n.lab.parts.Faults.SetError(call(), n.node, text) }

// Repair ends whatever is wrong with the node itself: it starts or resumes the node, and gives it back its disk, its
// memory and its name. Faults of links end with [Lab.Heal].
func (n *Node) Repair(ctx context.Context) error {
	return n.lab.parts.Faults.Repair(caller.Enter(ctx), n.node)
}
