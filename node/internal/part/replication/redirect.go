package replication

import (
	"fmt"

	"redislab/node/engine/command"
	"redislab/node/internal/part/clients"
	"redislab/node/machine/repl"
	"redislab/node/redis/version"
)

// Outside a cluster, a replica sends those clients to its master that have asked for it with CLIENT CAPA REDIRECT. They can still read
// from the replica after READONLY.

// NeedsRedirect reports whether a command of a client with FlagCapaRedirect must go to the node's master.
func (rep *Shell) NeedsRedirect(c *clients.Client, spec *command.Spec, flags command.Flags) bool {
	if spec.Name == "exec" && c.Multi != nil {
		flags |= c.Multi.CombinedFlags
	}
	return !rep.ClusterOpen && rep.IsReplica() && !c.HasFlag(clients.FlagMaster) && (flags&command.Write != 0 || flags&command.ReadOnly != 0 && !c.HasFlag(clients.FlagReadOnly))
}

// RedirectToMaster replies with the master's address, or lets the command wait and returns true. In the middle of a FAILOVER both nodes are
// replicas, and would send the client back and forth.
func (rep *Shell) RedirectToMaster(c *clients.Client, spec *command.Spec, argv [][]byte) (waits bool) {
	if rep.replica.FailoverState() == repl.FailoverRunning {
		rep.Clients.Pause.Postpone(c, argv)
		return true
	}
	rep.CmdStats[spec.ID].Rejected++
	c.ReplyRedirect(spec, rep.redirectError())
	return false
}

func (rep *Shell) redirectError() string {
	master := rep.replica.View().Master
	return fmt.Sprintf(command.ErrRedirectF, master.Host, master.Port)
}

// redirectBlockedSince is the release that redirects blocked clients when the node gets a new master, and lets READONLY readers wait on.
const redirectBlockedSince = version.Valkey90

// unblockForNewMaster ends the waits that can't go on, because the node has become a replica or has another master.
func (rep *Shell) unblockForNewMaster() {
	redirects := rep.Version.Behaves(redirectBlockedSince)
	if redirects && rep.ClusterOpen {
		rep.Cluster.RedirectBlockedClients()
		return
	}
	if redirects && rep.replica.FailoverState() == repl.FailoverRunning {
		return // the target may still refuse
	}
	for _, c := range rep.Clients.Connected() {
		switch b := c.Block; {
		case b == nil || b.WaitsForUnpause || b.WaitsForShutdown:
		case redirects && c.HasFlag(clients.FlagReadOnly) && (b.WaitsForAcks || b.KeyWait != nil && b.Spec.Flags&command.Write == 0):
		case redirects && c.HasFlag(clients.FlagCapaRedirect) && b.KeyWait != nil:
			rep.Clients.UnblockWithError(c, rep.redirectError())
		default:
			c.Flags |= clients.FlagCloseAfterReply
			rep.Clients.UnblockWithError(c, command.ErrUnblockedRole)
		}
	}
}
