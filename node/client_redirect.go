package node

import (
	"fmt"

	"redislab/node/command"
	"redislab/node/repl"
	"redislab/node/version"
)

// Outside a cluster, a replica sends those clients to its master that have asked for it with CLIENT CAPA REDIRECT. They can still read
// from the replica after READONLY.

// cmdClientCapa ignores capabilities that it doesn't know, so that newer clients can name theirs.
func cmdClientCapa(ctx *command.Ctx) {
	for _, word := range ctx.Argv[2:] {
		if argEqualsFold(word, "redirect") {
			ctx.Client.(*client).flags |= flagCapaRedirect
		}
	}
	ctx.OK()
}

// mayUseReadOnly reports whether the client may set a flag that needs a cluster otherwise: that of READONLY and READWRITE.
func (c *client) mayUseReadOnly(flag clientFlags) bool {
	return flag == flagReadOnly && (c.hasFlag(flagCapaRedirect) || c.n.version.Behaves(version.Valkey80))
}

// needsRedirect reports whether a command of a client with flagCapaRedirect must go to the node's master.
func (n *Node) needsRedirect(c *client, spec *command.Spec, flags command.Flags) bool {
	if spec.Name == "exec" && c.multi != nil {
		flags |= c.multi.combinedFlags
	}
	return n.cluster == nil && n.isReplica() && !c.hasFlag(flagMaster) && (flags&command.Write != 0 || flags&command.ReadOnly != 0 && !c.hasFlag(flagReadOnly))
}

// redirectToMaster replies with the master's address, or lets the command wait and returns true. In the middle of a FAILOVER both nodes are
// replicas, and would send the client back and forth.
func (n *Node) redirectToMaster(c *client, spec *command.Spec, argv [][]byte) (waits bool) {
	if n.replica.FailoverState() == repl.FailoverRunning {
		n.pause.postpone(c, argv)
		return true
	}
	n.cmdStats[spec.ID].rejected++
	c.replyRedirect(spec, n.redirectError())
	return false
}

func (n *Node) redirectError() string {
	master := n.replica.View().Master
	return fmt.Sprintf(command.ErrRedirectF, master.Host, master.Port)
}
