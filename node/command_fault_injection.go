package node

import (
	"time"

	"redislab/node/command"
	"redislab/node/glob"
)

// Trouble is what goes wrong with a command because Config.Trouble says so. The zero value means nothing.
type Trouble struct {
	Error string        // the reply; the command is not carried out
	Cut   bool          // the connection ends where the reply should come; the command has been carried out unless there is an Error
	Late  time.Duration // delays all of that; others are served meanwhile
}

// injectedFault asks Config.Trouble what should go wrong with a client's command. It asks only once about a command that is delayed.
func (n *Node) injectedFault(c *client, spec *command.Spec, argv [][]byte) Trouble {
	if c.delayedFault != nil {
		return *c.delayedFault
	}
	if n.cfg.Trouble == nil || c.hasFlag(flagMaster|flagReplica) {
		return Trouble{}
	}
	return n.cfg.Trouble(c.name, spec.FullName(), func(pattern string) bool {
		refs, _ := spec.Keys(argv) // wrong arguments get their error anyway
		for _, ref := range refs {
			if glob.Match(pattern, string(argv[ref.Pos]), false) {
				return true
			}
		}
		return false
	})
}

// delayCommand delays a command by t.Late and then runs it with the rest of its trouble.
func (n *Node) delayCommand(c *client, argv [][]byte, t Trouble) {
	c.block = &blockState{waitsForUnpause: true, argv: copyArgs(argv)}
	c.flags |= flagPaused // so that ASKING and CLIENT CACHING still apply to it then
	n.startBlockTimer(c, t.Late, func() {
		argv, t := c.block.argv, t
		t.Late = 0
		n.unblock(c)
		c.delayedFault = &t
		c.processCommand(argv)
		c.delayedFault = nil
		n.unblockedClients = append(n.unblockedClients, c)
	})
}
