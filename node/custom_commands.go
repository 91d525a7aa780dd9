package node

import (
	"strings"

	"redislab/node/command"
)

const errCustomInMulti = "ERR this command cannot be used in a transaction"

// runCustomCommand carries out a command that only Config.Own knows, and reports whether there is one. The client waits; others are served meanwhile.
func (n *Node) runCustomCommand(c *client, argv [][]byte) bool {
	if n.cfg.Own == nil || c.hasFlag(flagMaster|flagReplica) {
		return false
	}
	run := n.cfg.Own(strings.ToLower(string(argv[0])))
	if run == nil {
		return false
	}
	switch {
	case c.needsAuth():
		c.w.Error(command.ErrNoAuth)
		return true
	case c.multi != nil:
		return c.reject(nil, argv, errCustomInMulti)
	}
	words := make([]string, len(argv))
	for i, word := range argv {
		words[i] = string(word)
	}
	block := &blockState{awaitsExternalReply: true}
	c.block = block
	n.host.Go(func() {
		reply := run(words)
		if !n.enter() {
			return
		}
		if c.block == block { // otherwise the client has left
			c.block = nil
			mark := c.beginReply()
			c.w.Any(reply)
			c.afterReply(mark)
			n.unblockedClients = append(n.unblockedClients, c)
		}
		n.leave()
	})
	return true
}
