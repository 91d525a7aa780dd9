package node

import (
	"runtime/debug"

	"redislab/node/base/process"
	"redislab/node/base/syserr"
	"redislab/node/engine/config"
	"redislab/node/internal/part/core"
)

// Supervisor returns who started the process and wants to hear of its state: "systemd", "upstart", or "no" for nobody. That
// depends on the directive `supervised` and on what the supervisor left in the environment.
func Supervisor(set *config.Set) string {
	return string(process.FindSupervisor(set.String("supervised")))
}

// notifySupervisorReady tells the supervisor that the node serves clients.
func (n *Node) notifySupervisorReady() {
	if n.replication.IsReplica() {
		n.env.NotifySupervisor("STATUS=Ready to accept connections in read-only mode. Waiting for MASTER <-> REPLICA sync")
	} else {
		n.env.NotifySupervisor("STATUS=Ready to accept connections")
	}
	n.env.NotifySupervisor("READY=1")
}

// applyOOMScoreConfig calls AdjustOOMScore for CONFIG SET and returns the error that CONFIG SET replies.
func (n *Node) applyOOMScoreConfig(directive string) error {
	if err := n.env.AdjustOOMScore(n.replication.IsReplica()); err != nil {
		n.env.Warnf("Unable to write oom_score_adj: %s", config.Reason(syserr.Plain(err)))
		return &config.ArgError{Name: directive, Reason: "Failed to set current oom_score_adj. Check server logs."}
	}
	return nil
}

// applyProcessMemoryLimit keeps the process within the memory limit of its container, or of GOMEMLIMIT, if the node has the process to itself.
func (n *Node) applyProcessMemoryLimit() {
	if !n.env.Config.OwnProcess {
		return
	}
	limit := n.findMemoryLimit()
	n.memoryLimit = limit.Bytes()
	n.env.Host.Go(func() { limit.Keep(n.env.Host.Context()) })
	if n.memoryLimit == 0 {
		return
	}
	n.env.Keys.LimitSpares(int(n.memoryLimit / spareMemoryDivisor))
	n.disk.AOF.LimitBuffer(int(n.memoryLimit / aofBufferDivisor))
	if limit := n.env.Directives.Int("maxmemory"); limit > n.memoryLimit {
		n.env.Warnf("WARNING: maxmemory is %s, but the memory limit (of the container, or GOMEMLIMIT) leaves this server %s. "+
			"It may be killed before it evicts or refuses anything. Lower maxmemory or raise the limit.", core.FormatHumanBytes(limit), core.FormatHumanBytes(n.memoryLimit))
	}
}

// The shares of a memory limit that may go to buffers that maxmemory does not count.
const (
	spareMemoryDivisor = 256
	aofBufferDivisor   = 32
)

// tuneGC adapts garbage collection to what the node holds, if the node has the process to itself.
func (n *Node) tuneGC() {
	if !n.env.Config.OwnProcess {
		return
	}
	used := n.env.Keys.Used() + n.clients.UnreadBytes()
	if b := n.replication.Backlog(); b != nil {
		used += b.HeldBytes()
	}
	if n.gc.Tune(used, n.env.Settings.Maxmemory) {
		n.env.Host.Go(debug.FreeOSMemory)
	}
}
