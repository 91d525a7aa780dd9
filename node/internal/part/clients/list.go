package clients

import (
	"fmt"
	"strings"

	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

// Since these releases, CLIENT LIST and INFO count watched keys.
const watchCountsSince = version.Redis74 | version.Valkey80

// clientListLine returns the client's line in CLIENT LIST.
func (c *Client) clientListLine() string { return c.formatLine(c.Name, c.userName()) }

// LogLine is clientListLine for the log. With hide-user-data-from-log, Valkey leaves out who the client is.
func (c *Client) LogLine() string {
	if c.reg.Version.Behaves(version.Valkey80) && c.reg.HidesUserData() {
		return c.formatLine(core.UserDataPlaceholder, core.UserDataPlaceholder)
	}
	return c.clientListLine()
}

func (c *Client) formatLine(name, user string) string {
	reg := c.reg
	cmd := "NULL"
	if c.LastCommand != nil {
		cmd = c.LastCommand.FullName()
	}
	queued := -1
	multiMem := 0
	if c.Multi != nil {
		queued, multiMem = len(c.Multi.Queue), c.Multi.argBytes
	}
	events := "r"
	first, blocks, rest := c.outputBacklog()
	if first > 0 {
		events = "rw"
	}
	watch, sharing := "", ""
	if reg.Version.Behaves(version.Redis88) {
		sharing = fmt.Sprintf(" omem-shared=0 omem-unshared=%d", rest)
	}
	if reg.Version.Behaves(watchCountsSince) {
		watch = fmt.Sprintf(" watch=%d", len(c.watchedKeys))
	}
	line := fmt.Sprintf("id=%d addr=%s laddr=%s fd=%d name=%s age=%d idle=%d flags=%s%s db=%d sub=%d psub=%d ssub=%d multi=%d%s qbuf=%d qbuf-free=%d argv-mem=%d multi-mem=%d rbs=%d rbp=%d obl=%d oll=%d omem=%d%s tot-mem=%d events=%s cmd=%s user=%s redir=%d resp=%d",
		c.ID, c.Addr, c.laddr, c.fd(), name, (reg.NowMs-c.createdAt)/1000, (reg.NowMs-c.LastActiveAt)/1000, c.flagLetters(), c.capaField(), c.DB.ID,
		reg.PubSub.Channels.Count(c), reg.PubSub.Patterns.Count(c), reg.PubSub.Shard.Count(c), queued, watch,
		len(c.QueryBuf), max(cap(c.QueryBuf)-len(c.QueryBuf), 0), c.argvMemory(), multiMem, min(cap(c.W.Buf), outputBlockSize), c.out.peakBytes,
		first, blocks, rest, sharing, c.MemoryBytes(), events, cmd, user, c.trackingRedirectID(), c.W.Proto)
	if reg.Version.Behaves(version.Redis72) {
		line += fmt.Sprintf(" lib-name=%s lib-ver=%s", c.libName, c.libVer)
	}
	if reg.Version.Behaves(version.Redis88) {
		line += " io-thread=0"
	}
	if reg.Version.Behaves(version.Redis88 | version.Valkey80) {
		line += fmt.Sprintf(" tot-net-in=%d tot-net-out=%d tot-cmds=%d", c.BytesIn, c.bytesOut, c.commandCount)
	}
	return line
}

// capaField returns the field of CLIENT LIST that shows what the client has announced with CLIENT CAPA.
func (c *Client) capaField() string {
	switch {
	case !c.reg.Version.Behaves(version.Valkey81):
		return ""
	case c.HasFlag(FlagCapaRedirect):
		return " capa=r"
	}
	return " capa="
}

func (c *Client) fd() int {
	if c.Conn != nil && c.Conn.FD() > 0 {
		return c.Conn.FD()
	}
	return 8
}

func (c *Client) flagLetters() string {
	var b strings.Builder
	for _, f := range []struct {
		on     bool
		letter byte
	}{
		{c.HasFlag(flagMonitor), 'O'},
		{c.IsReplica(), 'S'},
		{c.HasFlag(FlagMaster), 'M'},
		{c.HasFlag(FlagSlotImport), 'i'},
		{c.reg.PubSub.Count(c) > 0, 'P'},
		{c.Multi != nil, 'x'},
		{c.Block != nil, 'b'},
		{c.Tracking != nil, 't'},
		{c.Tracking != nil && c.Tracking.redirectBroken, 'R'},
		{c.Tracking != nil && c.Tracking.bcast, 'B'},
		{c.HasFlag(FlagDirtyCAS), 'd'},
		{c.HasFlag(FlagCloseAfterReply), 'c'},
		{c.HasFlag(FlagCloseNow), 'A'},
		{strings.HasSuffix(c.Addr, ":0"), 'U'},
		{c.HasFlag(FlagReadOnly), 'r'},
		{c.HasFlag(flagNoEvict), 'e'},
		{c.HasFlag(flagNoTouch), 'T'},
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
