package audit

import (
	"context"
	"errors"
	"fmt"

	"redislab/lab/base/secret"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/sockets/meter"
)

// WhenIgnored says for which calls a discarded error fails a test that is not strict.
type WhenIgnored int

// The cases in which a discarded error fails a test.
const (
	FailsIfUnknown  WhenIgnored = iota // only if it is about an unknown command or name
	FailsIfDirect                      // if the test has called this very method; the lab's own calls may expect errors
	FailsThroughAll                    // also if a command has called the method
)

// Record is the one place that every fault and repair passes. It returns err, which is the lab's refusal.
func (p *Part) Record(ctx context.Context, f faultlog.Fault, when WhenIgnored, err error) error {
	call := caller.Of(ctx)
	if err == nil {
		p.Log.Add(f, call)
		return nil
	}
	isOuterCallsError := call.IsNested && when != FailsThroughAll
	if isOuterCallsError || p.Log.HasRefusal(err, call) {
		return err
	}
	f.Refusal = err
	if !p.AnswersForSlips() || call.IsFromMachinery() {
		p.Log.Add(f, call)
		return err
	}
	at, use := call.Statement()
	isUnknown := errors.As(err, new(fleet.UnknownNameError))
	failsNow := use == caller.Ignored && when != FailsIfUnknown || use.IsDiscarded() && isUnknown
	test := p.Test()
	if failsNow && test != nil && p.fleet.Ctx.Err() == nil {
		test.Helper()
		p.NoteMistake()
		test.Error(at + ": " + err.Error())
	} else {
		f.IsUnnoticed = use.IsDiscarded()
	}
	if use == caller.Unknown && p.isStrict && call.IsFromUser() {
		p.warnOfRefusal(at, f)
	}
	p.Log.Add(f, call)
	return err
}

// warnOfRefusal prints a refusal that the test may or may not have checked.
func (p *Part) warnOfRefusal(at string, f faultlog.Fault) {
	test := p.Test()
	if test != nil {
		at = test.Name() + ": " + at
	}
	text := fmt.Sprintf("%s: %q was refused: %s (without the source, the lab can't tell whether that error is checked)",
		at, f.Line, f.Refusal)
	WarnOnce(secret.Hide(text, f.Line))
}

// RecordRefusal records the error of a call whose faults, if it had any, have recorded themselves.
func (p *Part) RecordRefusal(ctx context.Context, line string, err error) error {
	if err == nil {
		return nil
	}
	return p.Record(ctx, faultlog.Fault{Line: line}, FailsIfUnknown, err)
}

// Change describes a fault that changes the state of the lab.
func Change(line string) faultlog.Fault { return faultlog.Fault{Line: line} }

// ChangeOf describes a fault that changes the node's state. undo is a command's name, or "".
func ChangeOf(n *fleet.Node, verb, undo string) faultlog.Fault {
	f := Change(verb + " " + n.ID())
	if undo != "" {
		f.Undo, f.OtherUndos = undo+" "+n.ID(), []string{"repair " + n.ID()}
	}
	if undo == "restart" {
		f.OtherUndos = append(f.OtherUndos, "power-on "+n.ID())
	}
	return f
}

// Counted returns the meters of a fault that has met something at once, or never will.
func Counted(hasMet bool) []meter.Reader {
	if hasMet {
		return []meter.Reader{meter.At(1).Read}
	}
	return []meter.Reader{meter.At(0).Read}
}

// NamedRepair describes a repair that is meant to end a fault.
func NamedRepair(line string, hasEndedOne bool) faultlog.Fault {
	return faultlog.Fault{Line: line, Meets: faultlog.Faults, Meters: Counted(hasEndedOne)}
}
