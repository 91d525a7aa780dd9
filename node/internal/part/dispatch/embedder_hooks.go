package dispatch

import (
	"slices"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/core/option"
	"redislab/node/redis/glob"
	"redislab/node/resp"
)

// injectedFault asks Config.Trouble what should go wrong with a client's command. It asks only once about a command that is delayed.
func (d *Dispatcher) injectedFault(c *clients.Client, spec *command.Spec, argv [][]byte) option.Trouble {
	if c.DelayedFault != nil {
		return *c.DelayedFault
	}
	if d.Config.Trouble == nil || c.HasFlag(clients.FlagMaster|clients.FlagReplica) {
		return option.Trouble{}
	}
	return d.Config.Trouble(c.Name, spec.FullName(), func(pattern string) bool {
		refs, _ := spec.Keys(argv) // wrong arguments get their error anyway
		return slices.ContainsFunc(refs, func(ref command.KeyRef) bool { return glob.Match(pattern, string(argv[ref.Pos]), false) })
	})
}

// refuseWithFault calls refuse, unless an injected fault delays or replaces the refusal. Like refuse, it returns true
// if the reply is still to come.
func (d *Dispatcher) refuseWithFault(c *clients.Client, spec *command.Spec, argv [][]byte, refuse func() bool) bool {
	fault := d.injectedFault(c, spec, argv)
	if fault.Late > 0 {
		d.delayCommand(c, argv, fault)
		return true
	}
	if fault.Cut {
		defer c.CloseAsync()
	}
	if fault.Error != "" {
		return c.Reject(spec, argv, fault.Error)
	}
	return refuse()
}

// delayCommand delays a command by t.Late and then runs it with the rest of its trouble.
func (d *Dispatcher) delayCommand(c *clients.Client, argv [][]byte, t option.Trouble) {
	c.Block = &clients.Block{WaitsForUnpause: true, Argv: core.CopyArgs(argv)}
	c.Flags |= clients.FlagPaused // so that ASKING and CLIENT CACHING still apply to it then
	d.Clients.StartBlockTimer(c, t.Late, func() {
		argv, t := c.Block.Argv, t
		t.Late = 0
		d.Clients.Unblock(c)
		c.DelayedFault = &t
		d.ProcessCommand(c, argv)
		c.DelayedFault = nil
		d.Clients.Resume(c)
	})
}

func (d *Dispatcher) notifyCommandObserver(c *clients.Client, ctx *command.Ctx) {
	if c.HasFlag(clients.FlagScriptClient) && d.Scripts.Running() {
		c = d.Scripts.Caller()
	}
	if c == nil || c.Conn == nil || c.HasFlag(clients.FlagMaster|clients.FlagReplica) {
		return
	}
	s := option.Served{Addr: c.Addr, Argv: ctx.Argv, Wrote: ctx.Dirty > 0, ReplID: d.Replication.ID(), Offset: d.Replication.Offset()}
	if ctx.Spec.HasKeys() {
		if refs, _ := ctx.Spec.Keys(ctx.Argv); len(refs) > 0 { // with wrong arguments it has none
			s.Key = ctx.Argv[refs[0].Pos]
		}
	}
	d.Config.Served(s)
}

const errCustomInMulti = "ERR this command cannot be used in a transaction"

// runCustomCommand carries out a command that only Config.Own knows, and reports whether there is one. The client waits; others are served meanwhile.
func (d *Dispatcher) runCustomCommand(c *clients.Client, argv [][]byte) bool {
	if d.Config.Own == nil || c.HasFlag(clients.FlagMaster|clients.FlagReplica) {
		return false
	}
	run := d.Config.Own(strings.ToLower(string(argv[0])))
	if run == nil {
		return false
	}
	switch {
	case c.NeedsAuth():
		c.W.Error(command.ErrNoAuth)
		return true
	case c.Multi != nil:
		return c.Reject(nil, argv, errCustomInMulti)
	}
	words := resp.ConvertWords[string](argv)
	block := &clients.Block{AwaitsExternalReply: true}
	c.Block = block
	d.Host.Go(func() {
		reply := run(words)
		if !d.Enter() {
			return
		}
		if c.Block == block { // otherwise the client has left
			d.Clients.Answer(c, func() { c.W.Any(reply) })
		}
		d.Leave()
	})
	return true
}
