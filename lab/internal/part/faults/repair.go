package faults

import (
	"context"
	"errors"
	"slices"

	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/view"
)

func repair() Fault {
	return Fault{
		Name: "repair", Args: "NODE", Help: text("revive it; mend its memory, disk, DNS", "恢复节点及其内存、磁盘和 DNS"),
		onNode: (*Part).Repair, Method: "Repair(ctx)", Meets: faultlog.Faults, Harmless: true,
		Example: fault.Example{
			Setup: "fill-memory node-1", Args: "node-1", Changes: "write", Miss: "fill-memory node-1; repair node-2",
			MissOn: "one-to-many:2",
		},
	}
}

// Repair ends whatever is wrong with a node itself.
func (p *Part) Repair(ctx context.Context, n *fleet.Node) error {
	hadFault, err := p.repairNode(caller.Nested(ctx), n)
	return p.audit.Record(ctx, audit.NamedRepair("repair "+n.ID(), hadFault), audit.FailsThroughAll, err)
}

// RepairAll heals all links, and repairs all nodes.
func (p *Part) RepairAll(ctx context.Context) error {
	ctx = caller.Nested(ctx)
	var errs []error
	if len(p.fleet.Faults()) > 0 {
		errs = append(errs, p.Heal(ctx))
	}
	p.answers.Clear()
	for _, n := range p.fleet.Nodes() {
		_, err := p.repairNode(ctx, n)
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

func (p *Part) repairNode(ctx context.Context, n *fleet.Node) (hadFault bool, err error) {
	var lastSteps []func(context.Context) error
	for _, s := range statesOf(p.table) {
		if s.beginRepair == nil {
			continue
		}
		if finish := s.beginRepair(p, n); finish != nil {
			lastSteps = append(lastSteps, finish)
		}
	}
	nodeState := n.State()
	switch nodeState {
	case view.StatePaused:
		err = n.Resume()
	case view.StateKilled, view.StateStopped:
		err = p.restartAfterFix(ctx, n)
	}
	for i := 0; i < len(lastSteps) && err == nil; i++ {
		err = lastSteps[i](ctx)
	}
	return len(lastSteps) > 0 || nodeState != view.StateUp, err
}

// restartAfterFix starts a node that doesn't run. If the node refuses a file that a power failure has torn, it fixes the file.
func (p *Part) restartAfterFix(ctx context.Context, n *fleet.Node) error {
	err := p.Restart(ctx, n)
	if err == nil || !slices.ContainsFunc(p.fleet.Events(), func(e view.Event) bool {
		return e.Node == n.ID() && e.Kind == view.EventPowerOff && e.Fields["torn"] == "true"
	}) {
		return err
	}
	if _, err := n.CheckAOF(true); err != nil {
		return err
	}
	return p.Restart(ctx, n)
}
