package node

import (
	"errors"
	"strings"

	"redislab/node/command"
	"redislab/node/config"
)

func (n *Node) configHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"config|get": n.configGet, "config|set": n.configSet, "config|rewrite": n.configRewrite,
		"config|resetstat": func(ctx *command.Ctx) { n.resetStats(); ctx.OK() },
		"config|help":      command.ReplyHelp,
	}
}

// argStrings returns the arguments from i on as text.
func argStrings(ctx *command.Ctx, i int) []string {
	list := make([]string, 0, len(ctx.Argv)-i)
	for _, a := range ctx.Argv[i:] {
		list = append(list, string(a))
	}
	return list
}

func (n *Node) configGet(ctx *command.Ctx) {
	pairs := n.directives.Get(argStrings(ctx, 2)...)
	ctx.Map(len(pairs))
	for _, p := range pairs {
		ctx.BulkString(p.Name)
		ctx.BulkString(p.Value)
	}
}

func (n *Node) configSet(ctx *command.Ctx) {
	caller := config.Caller{Local: n.isLocal(ctx.Client.(*client).ip()), Loading: n.loading.Load != nil}
	if err := n.directives.ApplyAs(caller, argStrings(ctx, 2), n.applyChangedDirectives); err != nil {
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
		reason := rootCause(err).Error()
		arg = &config.ArgError{Name: "dir", Reason: strings.ToUpper(reason[:1]) + reason[1:]}
	}
	n.warnf("Failed applying new configuration. Possibly related to new %s setting. Restoring previous settings.", arg.Name)
	return arg
}

func (n *Node) configRewrite(ctx *command.Ctx) {
	if err := n.directives.RewriteFile(); err != nil {
		n.warnf("CONFIG REWRITE failed: %v", err)
		ctx.Error(err.Error())
		return
	}
	n.noticef("CONFIG REWRITE executed with success.")
	ctx.OK()
}
