package node

import (
	"errors"
	"strings"

	"redislab/node/base/syserr"
	"redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/engine/store"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/replication"
)

func (n *Node) configHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"config|get": n.configGet, "config|set": n.configSet, "config|rewrite": n.configRewrite,
		"config|resetstat": func(ctx *command.Ctx) { n.resetStats(); ctx.OK() },
		"config|help":      command.ReplyHelp,
	}
}

func (n *Node) configGet(ctx *command.Ctx) {
	pairs := n.env.Directives.Get(core.ArgStrings(ctx, 2)...)
	ctx.Map(len(pairs))
	for _, p := range pairs {
		ctx.BulkString(p.Name)
		ctx.BulkString(p.Value)
	}
}

func (n *Node) configSet(ctx *command.Ctx) {
	caller := config.Caller{Local: n.env.IsLocal(ctx.Client.(*clients.Client).IP()), Loading: n.disk.RunningLoad() != nil}
	if err := n.env.Directives.ApplyAs(caller, core.ArgStrings(ctx, 2), n.applyChangedDirectives); err != nil {
		ctx.Error(err.Error())
		return
	}
	ctx.OK()
}

// applyChangedDirectives applies the directives that CONFIG SET changed. Each error that it returns is a *config.ArgError: an effect that does not name
// its directive is that of `dir`.
func (n *Node) applyChangedDirectives(changed []string) error {
	err := n.applySettings(changed)
	if err == nil {
		return nil
	}
	var arg *config.ArgError
	if !errors.As(err, &arg) {
		reason := syserr.Plain(err).Error()
		arg = &config.ArgError{Name: "dir", Reason: strings.ToUpper(reason[:1]) + reason[1:]}
	}
	n.env.Warnf("Failed applying new configuration. Possibly related to new %s setting. Restoring previous settings.", arg.Name)
	return arg
}

func (n *Node) configRewrite(ctx *command.Ctx) {
	if err := n.env.Directives.RewriteFile(); err != nil {
		n.env.Warnf("CONFIG REWRITE failed: %v", err)
		ctx.Error(err.Error())
		return
	}
	n.env.Noticef("CONFIG REWRITE executed with success.")
	ctx.OK()
}

func (n *Node) resetStats() {
	rates := n.env.Stats
	n.env.Stats = core.Stats{OpsRate: rates.OpsRate, PeakMemory: rates.PeakMemory, Saves: rates.Saves}
	n.env.Stats.OpsRate.Restart()
	n.env.Keys.Stats = store.Stats{}
	n.replication.Counters = replication.Counters{}
	clear(n.env.CmdStats)
	n.clients.ResetErrorCounts()
	n.disk.AOF.ResetStats()
	n.scripts.ResetStats()
	n.cluster.ResetSlotUsage()
}
