package clients

import (
	"fmt"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/internal/part/core"
	"redislab/node/resp"
)

// CmdMonitor makes the connection a monitor. Redis treats monitors as replicas, which is why a monitor may not read keys any
// more. A connection that is a monitor already gets no reply.
func (reg *Registry) CmdMonitor(ctx *command.Ctx) {
	c := ctx.Client.(*Client)
	switch {
	case reg.InExec:
		ctx.Error("ERR MONITOR isn't allowed for DENY BLOCKING client")
	case c.HasFlag(FlagReplica | flagMonitor):
	default:
		c.Flags |= FlagReplica | flagMonitor
		reg.monitors[c] = true
		ctx.OK()
	}
}

// FeedMonitors sends a command to all monitors: its time, database, client address and arguments.
func (reg *Registry) FeedMonitors(c *Client, spec *command.Spec, argv [][]byte) {
	if !reg.HasMonitors() || reg.Disk.IsLoading() {
		return
	}
	now := reg.Host.Now()
	from := c.Addr
	switch {
	case c.HasFlag(FlagScriptClient):
		from = "lua"
	case strings.HasSuffix(from, ":0"): // a Unix socket, see AddrString
		from = "unix:" + c.IP()
	}
	line := fmt.Appendf(nil, "%d.%06d [%d %s]", now.Unix(), now.Nanosecond()/1000, c.DB.ID, from)
	for _, a := range core.RedactPasswords(reg.Directives, spec, argv) {
		line = resp.AppendQuoted(append(line, ' '), a)
	}
	for m := range reg.monitors {
		if m.HasFlag(FlagReplyOff | flagReplySkip | FlagCloseAfterReply) {
			continue
		}
		m.W.Simple(string(line))
		m.AfterPush()
	}
}

// HasMonitors reports whether a client has sent MONITOR.
func (reg *Registry) HasMonitors() bool { return len(reg.monitors) > 0 }
