package sentinelio

import (
	"redislab/node/engine/command"
	"redislab/node/internal/part/core"
	"redislab/node/machine/sentinel"
)

// errSentinelSave is the reply when a command's change could not be saved.
const errSentinelSave = "ERR Failed to save config file. Check server logs."

// Handlers returns the handlers that only sentinel mode has, or that differ there.
func (sh *Shell) Handlers() map[string]command.Handler {
	all := map[string]command.Handler{"publish": sh.sentinelPublish, "role": sh.sentinelRole}
	for _, name := range command.SentinelSubcommands() {
		all[name] = sh.cmdSentinel
	}
	all["sentinel|help"] = command.ReplyHelp
	return all
}

// cmdSentinel passes a command to the sentinel's state machine and sends the machine's answer.
func (sh *Shell) cmdSentinel(ctx *command.Ctx) {
	sh.lastCommandID++
	sh.sentinelStep(sentinel.Command{ID: sh.lastCommandID, Proto: ctx.Proto, Args: core.ArgStrings(ctx, 1)})
	answer, ok := sh.repliesByCommandID[sh.lastCommandID]
	delete(sh.repliesByCommandID, sh.lastCommandID)
	switch {
	case !ok: // the node has ended
	case answer.Saved && sh.saveFailed:
		ctx.Error(errSentinelSave)
	default:
		ctx.Raw(answer.Reply)
	}
}

// helloChannel is the only channel that a sentinel lets clients publish to.
const helloChannel = "__sentinel__:hello"

func (sh *Shell) sentinelPublish(ctx *command.Ctx) {
	if ctx.Arg(1) != helloChannel {
		ctx.Error("ERR Only HELLO messages are accepted by Sentinel instances.")
		return
	}
	sh.sentinelStep(sentinel.Hello{Payload: ctx.Arg(2)})
	ctx.Int(1)
}

func (sh *Shell) sentinelRole(ctx *command.Ctx) {
	view := sh.machine.View()
	ctx.Array(2)
	ctx.BulkString("sentinel")
	ctx.Array(len(view.Masters))
	for i := range view.Masters {
		ctx.BulkString(view.Masters[i].Name)
	}
}
