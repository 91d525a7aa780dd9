package info

import (
	"redislab/node/engine/command"
	"redislab/node/engine/store"
)

func (r *Reporter) SlowlogHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"slowlog|get":   r.slowlogGet,
		"slowlog|len":   func(ctx *command.Ctx) { ctx.Int(int64(r.SlowLog.Len())) },
		"slowlog|reset": func(ctx *command.Ctx) { r.SlowLog.Reset(); ctx.OK() },
		"slowlog|help":  command.ReplyHelp,
	}
}

func (r *Reporter) slowlogGet(ctx *command.Ctx) {
	count := int64(10)
	switch len(ctx.Argv) {
	case 2:
	case 3:
		var ok bool
		if count, ok = store.ParseInt(ctx.Argv[2]); !ok || count < -1 {
			ctx.Error("ERR count should be greater than or equal to -1")
			return
		}
	default:
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	}
	latest := r.SlowLog.Latest(int(count))
	ctx.Array(len(latest))
	for _, e := range latest {
		ctx.Array(6)
		ctx.Int(e.ID)
		ctx.Int(e.At)
		ctx.Int(e.Microseconds)
		ctx.StringArray(e.Argv)
		ctx.BulkString(e.Client)
		ctx.BulkString(e.Name)
	}
}
