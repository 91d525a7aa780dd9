package node

import (
	"fmt"

	"redislab/node/engine/command"
	"redislab/node/internal/part/core"
)

func (n *Node) serverCommandHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"migrate": n.migrator.CmdMigrate, "info": n.info.CmdInfo, "debug": n.debugCommand.CmdDebug, "monitor": n.clients.CmdMonitor,
		"flushdb": n.keyspace.CmdFlushDB, "flushall": n.keyspace.CmdFlushAll, "swapdb": n.keyspace.CmdSwapDB,
		"time": n.cmdTime, "lastsave": n.disk.CmdLastSave,
		"save": n.disk.CmdSave, "bgsave": n.disk.CmdBgsave, "bgrewriteaof": n.disk.CmdBgrewriteaof, "shutdown": n.shutdown.CmdShutdown, "lolwut": cmdLolwut,
	}
}

func (n *Node) cmdTime(ctx *command.Ctx) {
	now := n.env.CommandTime(ctx)
	ctx.Array(2)
	ctx.BulkInt(now.Unix())
	ctx.BulkInt(int64(now.Nanosecond() / 1000))
}

// lolwutArt is what LOLWUT draws for the versions of Redis that drew something: a master above two replicas.
const lolwutArt = `
        .-------.
        |master |
        '---+---'
      .-----+-----.
  .---+---.   .---+---.
  |replica|   |replica|
  '-------'   '-------'

`

func cmdLolwut(ctx *command.Ctx) {
	drawing := ""
	if len(ctx.Argv) >= 3 && core.ArgEqualsFold(ctx.Argv[1], "version") {
		version, ok := core.IntArg(ctx, 2)
		if ok && (version == 5 || version == 6) {
			drawing = lolwutArt[1:]
			for i := 3; i < len(ctx.Argv) && ok; i++ { // the size of the picture is checked but not used
				_, ok = core.IntArg(ctx, i)
			}
		}
		if !ok {
			ctx.Error(command.ErrNotInteger)
			return
		}
	}
	ctx.Verbatim("txt", drawing+"Redis ver. "+ctx.Speaks.Release()+"\n")
}

// moduleHandlers returns the MODULE commands of a server that cannot load modules: the list is empty, and every file is refused like
// one that Redis cannot load.
func (n *Node) moduleHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"module|help": command.ReplyHelp, "module|list": func(ctx *command.Ctx) { ctx.Array(0) },
		"module|load": n.cmdModuleLoad, "module|loadex": n.cmdModuleLoad,
		"module|unload": func(ctx *command.Ctx) {
			ctx.Error(fmt.Sprintf(command.ErrModuleUnloadF, "no such module with that name"))
		},
	}
}

func (n *Node) cmdModuleLoad(ctx *command.Ctx) {
	n.env.Warnf("Module %s failed to load: this server has no modules", ctx.Argv[2])
	ctx.Error(command.ErrModuleLoad)
}
