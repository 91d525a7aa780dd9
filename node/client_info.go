package node

import (
	"fmt"
	"strings"

	"redislab/node/version"
)

// Since these releases, CLIENT LIST and INFO count watched keys.
const watchCountsSince = version.Redis74 | version.Valkey80

// clientListLine returns the client's line in CLIENT LIST.
func (c *client) clientListLine() string { return c.formatLine(c.name, c.userName()) }

// logLine is clientListLine for the log. With hide-user-data-from-log, Valkey leaves out who the client is.
func (c *client) logLine() string {
	if c.n.version.Behaves(version.Valkey80) && c.n.hidesUserData() {
		return c.formatLine(userDataPlaceholder, userDataPlaceholder)
	}
	return c.clientListLine()
}

func (c *client) formatLine(name, user string) string {
	n := c.n
	cmd := "NULL"
	if c.lastCommand != nil {
		cmd = c.lastCommand.FullName()
	}
	queued := -1
	multiMem := 0
	if c.multi != nil {
		queued, multiMem = len(c.multi.queue), c.multi.argBytes
	}
	events := "r"
	first, blocks, rest := c.outputBacklog()
	if first > 0 {
		events = "rw"
	}
	watch, sharing := "", ""
	if n.version.Behaves(version.Redis88) {
		sharing = fmt.Sprintf(" omem-shared=0 omem-unshared=%d", rest)
	}
	if n.version.Behaves(watchCountsSince) {
		watch = fmt.Sprintf(" watch=%d", len(c.watchedKeys))
	}
	line := fmt.Sprintf("id=%d addr=%s laddr=%s fd=%d name=%s age=%d idle=%d flags=%s%s db=%d sub=%d psub=%d ssub=%d multi=%d%s qbuf=%d qbuf-free=%d argv-mem=%d multi-mem=%d rbs=%d rbp=%d obl=%d oll=%d omem=%d%s tot-mem=%d events=%s cmd=%s user=%s redir=%d resp=%d",
		c.id, c.addr, c.laddr, c.fd(), name, (n.nowMs-c.createdAt)/1000, (n.nowMs-c.lastActiveAt)/1000, c.flagLetters(), c.capaField(), c.db.ID,
		n.pubsub.Channels.Count(c), n.pubsub.Patterns.Count(c), n.pubsub.Shard.Count(c), queued, watch,
		len(c.queryBuf), max(cap(c.queryBuf)-len(c.queryBuf), 0), c.argvMemory(), multiMem, min(cap(c.w.Buf), outputBlockSize), c.out.peakBytes,
		first, blocks, rest, sharing, c.memoryBytes(), events, cmd, user, c.trackingRedirectID(), c.w.Proto)
	if n.version.Behaves(version.Redis72) {
		line += fmt.Sprintf(" lib-name=%s lib-ver=%s", c.libName, c.libVer)
	}
	if n.version.Behaves(version.Redis88) {
		line += " io-thread=0"
	}
	if n.version.Behaves(version.Redis88 | version.Valkey80) {
		line += fmt.Sprintf(" tot-net-in=%d tot-net-out=%d tot-cmds=%d", c.bytesIn, c.bytesOut, c.commandCount)
	}
	return line
}

// capaField returns the field of CLIENT LIST that shows what the client has announced with CLIENT CAPA.
func (c *client) capaField() string {
	switch {
	case !c.n.version.Behaves(version.Valkey81):
		return ""
	case c.hasFlag(flagCapaRedirect):
		return " capa=r"
	}
	return " capa="
}

func (c *client) fd() int {
	if c.t != nil && c.t.FD() > 0 {
		return c.t.FD()
	}
	return 8
}

func (c *client) flagLetters() string {
	var b strings.Builder
	for _, f := range []struct {
		on     bool
		letter byte
	}{
		{c.hasFlag(flagMonitor), 'O'},
		{c.isReplica(), 'S'},
		{c.hasFlag(flagMaster), 'M'},
		{c.hasFlag(flagSlotImport), 'i'},
		{c.n.pubsub.Count(c) > 0, 'P'},
		{c.multi != nil, 'x'},
		{c.block != nil, 'b'},
		{c.tracking != nil, 't'},
		{c.tracking != nil && c.tracking.redirectBroken, 'R'},
		{c.tracking != nil && c.tracking.bcast, 'B'},
		{c.hasFlag(flagDirtyCAS), 'd'},
		{c.hasFlag(flagCloseAfterReply), 'c'},
		{c.hasFlag(flagCloseNow), 'A'},
		{strings.HasSuffix(c.addr, ":0"), 'U'},
		{c.hasFlag(flagReadOnly), 'r'},
		{c.hasFlag(flagNoEvict), 'e'},
		{c.hasFlag(flagNoTouch), 'T'},
	} {
		if f.on {
			b.WriteByte(f.letter)
		}
	}
	if b.Len() == 0 {
		return "N"
	}
	return b.String()
}
