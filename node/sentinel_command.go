package node

import (
	"slices"

	"redislab/node/command"
	"redislab/node/sentinel"
)

// errSentinelSave is the reply when a command's change could not be saved.
const errSentinelSave = "ERR Failed to save config file. Check server logs."

// sentinelHandlers returns the handlers that only sentinel mode has, or that differ there.
func (n *Node) sentinelHandlers() map[string]command.Handler {
	all := map[string]command.Handler{"publish": n.sentinelPublish, "role": n.sentinelRole}
	for _, name := range command.SentinelSubcommands() {
		all[name] = n.cmdSentinel
	}
	all["sentinel|help"] = command.ReplyHelp
	return all
}

// cmdSentinel passes a command to the sentinel's state machine and sends the machine's answer.
func (n *Node) cmdSentinel(ctx *command.Ctx) {
	s := n.sentinel
	s.lastCommandID++
	n.sentinelStep(sentinel.Command{ID: s.lastCommandID, Proto: ctx.Proto, Args: argStrings(ctx, 1)})
	answer, ok := s.repliesByCommandID[s.lastCommandID]
	delete(s.repliesByCommandID, s.lastCommandID)
	switch {
	case !ok: // the node has ended
	case answer.Saved && s.saveFailed:
		ctx.Error(errSentinelSave)
	default:
		ctx.Raw(answer.Reply)
	}
}

// helloChannel is the only channel that a sentinel lets clients publish to.
const helloChannel = "__sentinel__:hello"

func (n *Node) sentinelPublish(ctx *command.Ctx) {
	if ctx.Arg(1) != helloChannel {
		ctx.Error("ERR Only HELLO messages are accepted by Sentinel instances.")
		return
	}
	n.sentinelStep(sentinel.Hello{Payload: ctx.Arg(2)})
	ctx.Int(1)
}

func (n *Node) sentinelRole(ctx *command.Ctx) {
	view := n.sentinel.machine.View()
	ctx.Array(2)
	ctx.BulkString("sentinel")
	ctx.Array(len(view.Masters))
	for i := range view.Masters {
		ctx.BulkString(view.Masters[i].Name)
	}
}

// sentinelInfoSections are the ordinary sections of INFO that sentinel mode has too. All are shown by default.
var sentinelInfoSections = []string{"Server", "Clients", "Stats", "CPU"}

func (n *Node) sentinelInfoSections(all []infoSection) []infoSection {
	all = slices.DeleteFunc(all, func(s infoSection) bool { return !slices.Contains(sentinelInfoSections, s.name) })
	return append(all, infoSection{name: "Sentinel", inDefault: true, writeLines: func(n *Node, t *infoText) {
		view := n.sentinel.machine.View()
		t.WriteString(view.InfoSection(n.now)[len("# Sentinel\r\n"):])
	}})
}

// modeName returns the node's mode as HELLO and INFO show it.
func (n *Node) modeName() string {
	switch {
	case n.directives.Sentinel():
		return "sentinel"
	case n.inCluster():
		return "cluster"
	}
	return "standalone"
}
