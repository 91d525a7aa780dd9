package clients

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

func (reg *Registry) ClientHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"client|id":       func(ctx *command.Ctx) { ctx.Int(int64(ctx.Client.(*Client).ID)) },
		"client|getname":  clientGetName,
		"client|setname":  clientSetName,
		"client|info":     cmdClientInfo,
		"client|list":     reg.clientList,
		"client|kill":     reg.clientKill,
		"client|pause":    reg.clientPause,
		"client|unpause":  func(ctx *command.Ctx) { reg.Unpause(); ctx.OK() },
		"client|reply":    cmdClientReply,
		"client|no-evict": clientNoEvict,
		"client|unblock":  reg.clientUnblock,
		"client|help":     command.ReplyHelp,
		"client|setinfo":  clientSetInfo,
		"client|no-touch": func(ctx *command.Ctx) { switchFlag(ctx, flagNoTouch) },
		"client|capa":     cmdClientCapa,
	}
}

func validClientName(name string) bool {
	return !strings.ContainsFunc(name, func(r rune) bool { return r < '!' || r > '~' })
}

func clientGetName(ctx *command.Ctx) {
	if name := ctx.Client.(*Client).Name; name != "" {
		ctx.BulkString(name)
		return
	}
	ctx.Null()
}

func clientSetName(ctx *command.Ctx) {
	if !validClientName(ctx.Arg(2)) {
		ctx.Error(command.ErrClientName)
		return
	}
	ctx.Client.(*Client).Name = ctx.Arg(2)
	ctx.OK()
}

func cmdClientInfo(ctx *command.Ctx) {
	ctx.Verbatim("txt", ctx.Client.(*Client).clientListLine()+"\n")
}

func (reg *Registry) clientList(ctx *command.Ctx) {
	var list []*Client
	switch {
	case len(ctx.Argv) == 2:
		list = reg.clients.sortedByID()
	case len(ctx.Argv) > 3 && ctx.Speaks.Behaves(moreFiltersSince):
		var problem string
		if list, problem = reg.matchingClients(ctx, false); problem != "" {
			ctx.Error(problem)
			return
		}
	case len(ctx.Argv) == 4 && strings.EqualFold(ctx.Arg(2), "type"):
		kind, ok := parseClientType(ctx.Speaks, ctx.Arg(3))
		if !ok {
			ctx.Error(fmt.Sprintf(command.ErrClientTypeF, ctx.Arg(3)))
			return
		}
		list = slices.DeleteFunc(reg.clients.sortedByID(), func(c *Client) bool { return c.ClientTypeName() != kind })
	case len(ctx.Argv) > 3 && strings.EqualFold(ctx.Arg(2), "id"):
		for i := 3; i < len(ctx.Argv); i++ {
			id, ok := core.IntArg(ctx, i)
			if !ok {
				ctx.Error(command.ErrClientID)
				return
			}
			if c := reg.clients[uint64(id)]; c != nil {
				list = append(list, c) // in the order asked for
			}
		}
	default:
		ctx.Error(command.ErrSyntax)
		return
	}
	var b strings.Builder
	for _, c := range list {
		b.WriteString(c.clientListLine())
		b.WriteByte('\n')
	}
	ctx.Verbatim("txt", b.String())
}

func parseClientType(v version.Version, word string) (string, bool) {
	switch w := strings.ToLower(word); w {
	case "normal", "pubsub", "master", "replica":
		return w, true
	case "slave":
		return "replica", true
	case "primary":
		return "master", v.Offers(version.Valkey80)
	}
	return "", false
}

func (reg *Registry) clientKill(ctx *command.Ctx) {
	if len(ctx.Argv) == 3 {
		reg.killByAddr(ctx)
		return
	}
	list, problem := reg.matchingClients(ctx, true)
	if problem != "" {
		ctx.Error(problem)
		return
	}
	for _, c := range list {
		reg.killClient(c, ctx.Client.(*Client))
	}
	ctx.Int(int64(len(list)))
}

func (reg *Registry) killByAddr(ctx *command.Ctx) {
	addr, found := ctx.Arg(2), false
	for _, c := range reg.clients.sortedByID() {
		if c.Addr == addr { // all clients of a Unix socket have the same address
			reg.killClient(c, ctx.Client.(*Client))
			found = true
		}
	}
	if !found {
		ctx.Error(command.ErrNoClient)
		return
	}
	ctx.OK()
}

// killClient closes a connection. The caller's own connection closes after the reply.
func (reg *Registry) killClient(c, caller *Client) {
	if c == caller {
		c.Flags |= FlagCloseAfterReply
		return
	}
	c.CloseAsync()
	if !c.IsReplica() || !reg.Shutdown.Waits() { // a shutdown that waits for the replica must not end in the middle of this command
		reg.RemoveClient(c) // at once: what it waited for goes to others, and PUBLISH no longer counts it
	}
}

func (reg *Registry) clientPause(ctx *command.Ctx) {
	all := true
	if len(ctx.Argv) > 4 {
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	}
	if len(ctx.Argv) == 4 {
		switch strings.ToLower(ctx.Arg(3)) {
		case "write":
			all = false
		case "all":
		default:
			ctx.Error(command.ErrPauseMode)
			return
		}
	}
	ms, ok := core.IntArg(ctx, 2)
	switch {
	case !ok:
		ctx.Error(command.ErrTimeoutInt)
		return
	case ms < 0:
		ctx.Error(command.ErrTimeoutNegative)
		return
	case ms > math.MaxInt64-reg.NowMs && ctx.Speaks.Behaves(version.Redis72):
		ctx.Error(command.ErrTimeoutTooLong)
		return
	}
	reg.PauseClients(all, reg.NowMs+ms)
	ctx.OK()
}

func cmdClientReply(ctx *command.Ctx) {
	c := ctx.Client.(*Client)
	switch strings.ToLower(ctx.Arg(2)) {
	case "on":
		c.UnmuteReplies()
		c.Flags &^= FlagReplyOff | flagReplySkip | flagReplySkipNext
		ctx.OK()
	case "off":
		c.Flags |= FlagReplyOff
		c.MuteReplies()
	case "skip":
		if !c.HasFlag(FlagReplyOff) {
			c.Flags |= flagReplySkipNext
		}
	default:
		ctx.Error(command.ErrSyntax)
	}
}

func clientNoEvict(ctx *command.Ctx) {
	if switchFlag(ctx, flagNoEvict) {
		ctx.Client.(*Client).memoryAccount.bucket = 0 // but its bytes still count
	}
}

// switchFlag runs a sub-command that turns a flag of the client ON or OFF, and reports whether it has turned it on.
func switchFlag(ctx *command.Ctx, flag Flags) bool {
	c := ctx.Client.(*Client)
	switch strings.ToLower(ctx.Arg(2)) {
	case "on":
		c.Flags |= flag
	case "off":
		c.Flags &^= flag
	default:
		ctx.Error(command.ErrSyntax)
		return false
	}
	ctx.OK()
	return c.HasFlag(flag)
}

func (reg *Registry) clientUnblock(ctx *command.Ctx) {
	fail := false
	if len(ctx.Argv) > 4 {
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	}
	if len(ctx.Argv) == 4 {
		switch strings.ToLower(ctx.Arg(3)) {
		case "timeout":
		case "error":
			fail = true
		default:
			ctx.Error(command.ErrUnblockReason)
			return
		}
	}
	id, ok := core.IntArg(ctx, 2)
	if !ok {
		ctx.Error(command.ErrNotInteger)
		return
	}
	c := reg.clients[uint64(id)]
	if c == nil || c.Block == nil || c.Block.WaitsForUnpause || c.Block.WaitsForShutdown || c.Block.AwaitsExternalReply {
		ctx.Int(0)
		return
	}
	reg.unblockEarly(c, fail)
	ctx.Int(1)
}

// unblockEarly ends a wait early: with an error if fail is set, otherwise as if it had timed out.
func (reg *Registry) unblockEarly(c *Client, fail bool) {
	switch {
	case fail:
		if spec := c.Block.Spec; spec != nil {
			reg.CmdStats[spec.ID].Failed++
		}
		reg.recordUnblockedCall(c, c.Block, false)
		reg.Answer(c, func() { c.W.Error(command.ErrUnblocked) })
	case c.Block.WaitsForAcks:
		reg.Replication.FinishWait(c)
	default:
		reg.timeOutBlock(c)
	}
}

// clientSetInfo stores what a client library says about itself.
func clientSetInfo(ctx *command.Ctx) {
	c := ctx.Client.(*Client)
	var attribute *string
	switch strings.ToLower(ctx.Arg(2)) {
	case "lib-name":
		attribute = &c.libName
	case "lib-ver":
		attribute = &c.libVer
	default:
		ctx.Error(fmt.Sprintf(command.ErrClientOptionF, ctx.Argv[2]))
		return
	}
	if !validClientName(ctx.Arg(3)) {
		ctx.Error(fmt.Sprintf(command.ErrClientAttributeF, ctx.Argv[2]))
		return
	}
	*attribute = ctx.Arg(3)
	ctx.OK()
}

// IsNoTouch reports whether a command doesn't count as a use of its keys. TOUCH always counts, except in a script.
func (reg *Registry) IsNoTouch(c *Client, spec *command.Spec) bool {
	return reg.Current != nil && reg.Current.HasFlag(flagNoTouch) &&
		(spec.Name != "touch" || c.HasFlag(FlagScriptClient) && !reg.Version.Behaves(version.Redis88|version.Valkey91))
}

// cmdClientCapa ignores capabilities that it doesn't know, so that newer clients can name theirs.
func cmdClientCapa(ctx *command.Ctx) {
	for _, word := range ctx.Argv[2:] {
		if core.ArgEqualsFold(word, "redirect") {
			ctx.Client.(*Client).Flags |= FlagCapaRedirect
		}
	}
	ctx.OK()
}
