package faults

import (
	"context"
	"maps"
	"strings"
	"sync"

	"redislab/lab/backend"
	"redislab/lab/internal/part/audit"
	"redislab/lab/say"
)

// Handler runs a command that the nodes don't have.
type Handler func(words []string) any

// Handle gives all nodes a custom command, or a substitute for one of a module that your program uses.
func (p *Part) Handle(ctx context.Context, command string, run Handler) error {
	return p.audit.Record(ctx, audit.Change("Handle "+command), audit.FailsThroughAll, p.registerCommandHandler(strings.ToLower(command), run))
}

func (p *Part) registerCommandHandler(command string, run Handler) error {
	switch {
	case !p.fleet.Capabilities().Answers:
		return say.Errorf("a command of your own: %w", "自定义命令：%w", backend.Lacks(p.fleet.Backend(), backend.CanAnswer))
	case command == "" || strings.ContainsAny(command, " \r\n") || run == nil:
		return say.Errorf("a command of your own: %q is not a name, or there is no function for it", "自定义命令：%q 不是命令名，或没有给出函数", command)
	case p.hasCommand(command):
		return say.Errorf("a command of your own: the nodes have %s already; to make it fail, use Answer", "自定义命令：节点已有 %s；要让它失败，请用 Answer", strings.ToUpper(command))
	}
	p.handlers.Store(command, run)
	return nil
}

// ownCommands holds a Handler for each command of the user's own.
type ownCommands struct{ sync.Map }

// find implements LaunchSpec.Own.
func (h *ownCommands) find(command string) func(words []string) any {
	if run, ok := h.Load(command); ok {
		return run.(Handler)
	}
	return nil
}

// KeepHandlers returns a function that brings back the present commands of [Part.Handle], and drops later ones.
func (p *Part) KeepHandlers() (restore func()) {
	kept := maps.Collect(p.handlers.Range)
	return func() {
		p.handlers.Clear()
		for name, run := range kept {
			p.handlers.Store(name, run)
		}
	}
}
