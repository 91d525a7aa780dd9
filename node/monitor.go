package node

import (
	"fmt"

	"redislab/node/command"
	"redislab/node/resp"
)

func (n *Node) monitorHandlers() map[string]command.Handler {
	return map[string]command.Handler{"monitor": n.cmdMonitor}
}

// cmdMonitor makes the connection a monitor. Redis treats monitors as replicas, which is why a monitor may not read keys any
// more. A connection that is a monitor already gets no reply.
func (n *Node) cmdMonitor(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	switch {
	case n.inExec:
		ctx.Error("ERR MONITOR isn't allowed for DENY BLOCKING client")
	case c.hasFlag(flagReplica | flagMonitor):
	default:
		c.flags |= flagReplica | flagMonitor
		n.monitors[c] = true
		ctx.OK()
	}
}

// feedMonitors sends a command to all monitors: its time, database, client address and arguments.
func (n *Node) feedMonitors(c *client, spec *command.Spec, argv [][]byte) {
	now := n.host.Now()
	from := c.peerAddr()
	switch {
	case c.hasFlag(flagScriptClient):
		from = "lua"
	case isUnixAddr(from):
		from = "unix:" + c.ip()
	}
	line := fmt.Appendf(nil, "%d.%06d [%d %s]", now.Unix(), now.Nanosecond()/1000, c.db.ID, from)
	for _, a := range redactPasswords(n.directives, spec, argv) {
		line = resp.AppendQuoted(append(line, ' '), a)
	}
	for m := range n.monitors {
		if m.hasFlag(flagReplyOff | flagReplySkip | flagCloseAfterReply) {
			continue
		}
		m.w.Simple(string(line))
		m.afterPush()
	}
}

// peerAddr returns the address that a client is connected from, as SLOWLOG shows it.
func (c *client) peerAddr() string { return c.addr }

// isUnixAddr reports whether addrString made addr from the address of a Unix socket.
func isUnixAddr(addr string) bool {
	return len(addr) > 1 && addr[len(addr)-2:] == ":0"
}
