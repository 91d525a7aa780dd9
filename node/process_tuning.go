package node

import (
	"os"
	"runtime/debug"
	"strconv"
	"strings"

	"redislab/node/config"
	"redislab/node/process"
)

// Supervisor returns who started the process and wants to hear of its state: "systemd", "upstart", or "no" for nobody. That
// depends on the directive `supervised` and on what the supervisor left in the environment.
func Supervisor(set *config.Set) string {
	return string(process.FindSupervisor(set.String("supervised")))
}

// initSupervisor greets the supervisor. For Upstart the process stops itself to show that it is ready, and Upstart wakes it.
func (n *Node) initSupervisor() {
	n.supervisor = "no"
	if !n.cfg.OwnProcess {
		return
	}
	mode := n.directives.String("supervised")
	n.supervisor = process.FindSupervisor(mode)
	switch {
	case n.supervisor == "upstart":
		n.noticef("supervised by upstart, will stop to signal readiness.")
		process.StopSelf()
		_ = os.Unsetenv("UPSTART_JOB")
	case n.supervisor == "systemd":
		n.notifySupervisor("STATUS=" + n.version.Product() + " is loading...")
		n.noticef("Supervised by systemd. Please make sure you set appropriate values for TimeoutStartSec and TimeoutStopSec in your service unit.")
	case mode == "upstart":
		n.warnf("upstart supervision requested, but UPSTART_JOB not found!")
	case mode == "systemd":
		n.warnf("systemd supervision error: NOTIFY_SOCKET not found!")
	}
}

func (n *Node) notifySupervisor(message string) {
	if err := n.supervisor.Tell(message); err != nil {
		n.warnf("systemd supervision error: sd_notify: %v", rootCause(err))
	}
}

// notifySupervisorReady tells the supervisor that the node serves clients.
func (n *Node) notifySupervisorReady() {
	if n.isReplica() {
		n.notifySupervisor("STATUS=Ready to accept connections in read-only mode. Waiting for MASTER <-> REPLICA sync")
	} else {
		n.notifySupervisor("STATUS=Ready to accept connections")
	}
	n.notifySupervisor("READY=1")
}

// adjustOOMScore applies oom-score-adj, so that the system prefers to kill replicas. The third of oom-score-adj-values is for the
// children that Redis forks; this server has none.
func (n *Node) adjustOOMScore() error {
	if !n.cfg.OwnProcess {
		return nil
	}
	class := 0
	if n.isReplica() {
		class = 1
	}
	value, err := strconv.Atoi(strings.Fields(n.directives.String("oom-score-adj-values"))[class])
	if err != nil {
		return err
	}
	return n.oomScore.Set(n.directives.String("oom-score-adj"), value)
}

// applyOOMScoreConfig calls adjustOOMScore for CONFIG SET and returns the error that CONFIG SET replies.
func (n *Node) applyOOMScoreConfig(directive string) error {
	if err := n.adjustOOMScore(); err != nil {
		n.warnf("Unable to write oom_score_adj: %s", config.Reason(rootCause(err)))
		return &config.ArgError{Name: directive, Reason: "Failed to set current oom_score_adj. Check server logs."}
	}
	return nil
}

// applyProcessMemoryLimit keeps the process within the memory limit of its container, or of GOMEMLIMIT, if the node has the process to itself.
func (n *Node) applyProcessMemoryLimit() {
	if !n.cfg.OwnProcess {
		return
	}
	limit := n.findMemoryLimit()
	n.memoryLimit = limit.Bytes()
	n.host.Go(func() { limit.Keep(n.host.Context()) })
	if n.memoryLimit == 0 {
		return
	}
	n.ks.LimitSpares(int(n.memoryLimit / spareMemoryDivisor))
	n.aof.LimitBuffer(int(n.memoryLimit / aofBufferDivisor))
	if limit := n.directives.Int("maxmemory"); limit > n.memoryLimit {
		n.warnf("WARNING: maxmemory is %s, but the memory limit (of the container, or GOMEMLIMIT) leaves this server %s. "+
			"It may be killed before it evicts or refuses anything. Lower maxmemory or raise the limit.", formatHumanBytes(limit), formatHumanBytes(n.memoryLimit))
	}
}

// The shares of a memory limit that may go to buffers that maxmemory does not count.
const (
	spareMemoryDivisor = 256
	aofBufferDivisor   = 32
)

// tuneGC adapts garbage collection to what the node holds, if the node has the process to itself.
func (n *Node) tuneGC() {
	if !n.cfg.OwnProcess {
		return
	}
	used := n.ks.Used() + n.unreadOutput
	if b := n.master.backlog; b != nil {
		used += b.HeldBytes()
	}
	if n.gc.Tune(used, n.settings.maxmemory) {
		n.host.Go(debug.FreeOSMemory)
	}
}
