package node

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"redislab/node/command"
	"redislab/node/version"
)

func (n *Node) clientHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"client|id":       func(ctx *command.Ctx) { ctx.Int(int64(ctx.Client.(*client).id)) },
		"client|getname":  clientGetName,
		"client|setname":  clientSetName,
		"client|info":     cmdClientInfo,
		"client|list":     n.clientList,
		"client|kill":     n.clientKill,
		"client|pause":    n.clientPause,
		"client|unpause":  func(ctx *command.Ctx) { n.unpause(); ctx.OK() },
		"client|reply":    cmdClientReply,
		"client|no-evict": clientNoEvict,
		"client|unblock":  n.clientUnblock,
		"client|help":     command.ReplyHelp,
		"client|setinfo":  clientSetInfo,
		"client|no-touch": clientNoTouch,
		"client|capa":     cmdClientCapa,
	}
}

func validClientName(name string) bool {
	for i := range len(name) {
		if name[i] < '!' || name[i] > '~' {
			return false
		}
	}
	return true
}

func clientGetName(ctx *command.Ctx) {
	if name := ctx.Client.(*client).name; name != "" {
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
	ctx.Client.(*client).name = ctx.Arg(2)
	ctx.OK()
}

func cmdClientInfo(ctx *command.Ctx) {
	ctx.Verbatim("txt", ctx.Client.(*client).clientListLine()+"\n")
}

func (n *Node) clientList(ctx *command.Ctx) {
	var list []*client
	switch {
	case len(ctx.Argv) == 2:
		list = n.clients.sortedByID()
	case len(ctx.Argv) > 3 && ctx.Speaks.Behaves(moreFiltersSince):
		var problem string
		if list, problem = n.matchingClients(ctx, false); problem != "" {
			ctx.Error(problem)
			return
		}
	case len(ctx.Argv) == 4 && strings.EqualFold(ctx.Arg(2), "type"):
		kind, ok := parseClientType(ctx.Speaks, ctx.Arg(3))
		if !ok {
			ctx.Error(fmt.Sprintf(command.ErrClientTypeF, ctx.Arg(3)))
			return
		}
		list = slices.DeleteFunc(n.clients.sortedByID(), func(c *client) bool { return c.clientTypeName() != kind })
	case len(ctx.Argv) > 3 && strings.EqualFold(ctx.Arg(2), "id"):
		for i := 3; i < len(ctx.Argv); i++ {
			id, ok := intArg(ctx, i)
			if !ok {
				ctx.Error(command.ErrClientID)
				return
			}
			if c := n.clients[uint64(id)]; c != nil {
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

func (n *Node) clientKill(ctx *command.Ctx) {
	if len(ctx.Argv) == 3 {
		n.killByAddr(ctx)
		return
	}
	list, problem := n.matchingClients(ctx, true)
	if problem != "" {
		ctx.Error(problem)
		return
	}
	for _, c := range list {
		n.killClient(c, ctx.Client.(*client))
	}
	ctx.Int(int64(len(list)))
}

func (n *Node) killByAddr(ctx *command.Ctx) {
	addr, found := ctx.Arg(2), false
	for _, c := range n.clients.sortedByID() {
		if c.addr == addr { // all clients of a Unix socket have the same address
			n.killClient(c, ctx.Client.(*client))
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
func (n *Node) killClient(c, caller *client) {
	if c == caller {
		c.flags |= flagCloseAfterReply
		return
	}
	c.closeAsync()
	if !c.isReplica() || !n.shutdown.active { // a shutdown that waits for the replica must not end in the middle of this command
		n.removeClient(c) // at once: what it waited for goes to others, and PUBLISH no longer counts it
	}
}

func (n *Node) clientPause(ctx *command.Ctx) {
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
	ms, ok := intArg(ctx, 2)
	switch {
	case !ok:
		ctx.Error(command.ErrTimeoutInt)
		return
	case ms < 0:
		ctx.Error(command.ErrTimeoutNegative)
		return
	case ms > math.MaxInt64-n.nowMs && ctx.Speaks.Behaves(version.Redis72):
		ctx.Error(command.ErrTimeoutTooLong)
		return
	}
	n.pauseClients(all, n.nowMs+ms)
	ctx.OK()
}

func cmdClientReply(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	switch strings.ToLower(ctx.Arg(2)) {
	case "on":
		c.unmuteReplies()
		c.flags &^= flagReplyOff | flagReplySkip | flagReplySkipNext
		ctx.OK()
	case "off":
		c.flags |= flagReplyOff
		c.muteReplies()
	case "skip":
		if !c.hasFlag(flagReplyOff) {
			c.flags |= flagReplySkipNext
		}
	default:
		ctx.Error(command.ErrSyntax)
	}
}

func clientNoEvict(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	switch strings.ToLower(ctx.Arg(2)) {
	case "on":
		c.flags |= flagNoEvict
		c.memoryAccount.bucket = 0 // but its bytes still count
	case "off":
		c.flags &^= flagNoEvict
	default:
		ctx.Error(command.ErrSyntax)
		return
	}
	ctx.OK()
}

func (n *Node) clientUnblock(ctx *command.Ctx) {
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
	id, ok := intArg(ctx, 2)
	if !ok {
		ctx.Error(command.ErrNotInteger)
		return
	}
	c := n.clients[uint64(id)]
	if c == nil || c.block == nil || c.block.waitsForUnpause || c.block.waitsForShutdown || c.block.awaitsExternalReply {
		ctx.Int(0)
		return
	}
	n.unblockEarly(c, fail)
	ctx.Int(1)
}

// unblockEarly ends a wait early: with an error if fail is set, otherwise as if it had timed out.
func (n *Node) unblockEarly(c *client, fail bool) {
	switch {
	case fail:
		if spec := c.block.spec; spec != nil {
			n.cmdStats[spec.ID].failed++
		}
		n.recordUnblockedCall(c, c.block, false)
		n.unblock(c)
		mark := c.beginReply()
		c.w.Error(command.ErrUnblocked)
		c.afterReply(mark)
		n.unblockedClients = append(n.unblockedClients, c)
	case c.block.waitsForAcks:
		n.finishWait(c)
	default:
		n.timeOutBlock(c)
	}
}

// clientSetInfo stores what a client library says about itself.
func clientSetInfo(ctx *command.Ctx) {
	c := ctx.Client.(*client)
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

func clientNoTouch(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	switch strings.ToLower(ctx.Arg(2)) {
	case "on":
		c.flags |= flagNoTouch
	case "off":
		c.flags &^= flagNoTouch
	default:
		ctx.Error(command.ErrSyntax)
		return
	}
	ctx.OK()
}

// isNoTouch reports whether a command doesn't count as a use of its keys. TOUCH always counts, except in a script.
func (n *Node) isNoTouch(c *client, spec *command.Spec) bool {
	return n.currentClient != nil && n.currentClient.hasFlag(flagNoTouch) &&
		(spec.Name != "touch" || c.hasFlag(flagScriptClient) && !n.version.Behaves(version.Redis88|version.Valkey91))
}
