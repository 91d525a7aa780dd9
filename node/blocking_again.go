package node

import (
	"slices"
	"time"

	"redislab/node/command"
	"redislab/node/version"
)

// runsAgain is the release since which a woken command starts over. It has to pass the gates again, and it counts as a call only when
// its wait has ended.
const runsAgain = version.Redis72

// refusedAgain returns the error for a woken command that may not run any more, "" if it may.
func (n *Node) refusedAgain(c *client, b *blocked) string {
	if !n.speaks.Behaves(runsAgain) || n.loading.active {
		return ""
	}
	refusal := n.forbidden(c, b.spec, b.argv)
	if refusal == "" && n.cluster != nil {
		if b.asking {
			c.flags |= flagAsking
		}
		refusal = n.route(c, b.spec, b.argv, b.spec.Flags)
		c.flags &^= flagAsking
	}
	if refusal == "" {
		refusal = n.gate(c, b.spec, b.argv, b.spec.Flags)
	}
	return refusal
}

// sleepsOn reports whether a pause holds back a woken command. The key then becomes ready again when the pause ends.
func (n *Node) sleepsOn(c *client, k watchKey) bool {
	spec := c.block.spec
	if !n.speaks.Behaves(runsAgain) || !n.pause.blocks(c, spec, spec.Flags) {
		return false
	}
	if !slices.Contains(n.pause.keys, k) {
		n.pause.keys = append(n.pause.keys, k)
	}
	return true
}

// requeue puts a client that was woken in vain last in the queues of its other keys. The queue of ready keeps its order, because all
// clients in it are woken in turn.
func (n *Node) requeue(c *client, ready watchKey) {
	if !n.speaks.Behaves(runsAgain) {
		return
	}
	for _, key := range c.block.keys.Keys {
		if k := (watchKey{ready.db, key}); k != ready {
			n.waiting.byKey[k] = append(remove(n.waiting.byKey[k], c), c)
		}
	}
}

// countWaiting keeps the time of a command that waits, and counts a woken one that has replied. It reports whether the command is one of
// these.
func (n *Node) countWaiting(c *client, spec *command.Spec, argv [][]byte, took time.Duration, failed bool) bool {
	switch b := c.block; {
	case !n.speaks.Behaves(runsAgain):
		return false
	case b == nil: // blockOnKeys keeps the time
	case b.wait:
		b.spec, b.argv, b.took = spec, copyArgs(argv), took
	case b.keys == nil:
		return false
	default:
		b.took += took
		if c.ctx.Blocked == nil {
			n.countEnded(c, b, failed)
		}
	}
	return true
}

// countEnded counts the command whose wait b has ended, unless the version has counted it at its start.
func (n *Node) countEnded(c *client, b *blocked, failed bool) {
	if b.spec == nil || !n.speaks.Behaves(runsAgain) {
		return
	}
	st := &n.cmdStats[b.spec.ID]
	st.calls++
	st.usec += b.took.Microseconds()
	if failed {
		st.failed++
	}
	n.stats.commands++
	n.accountTime(c, b.spec, b.argv, b.took)
}
