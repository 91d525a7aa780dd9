package lab

import (
	"context"
	"errors"
	"fmt"

	"redislab/lab/base/lists"
	"redislab/lab/base/secret"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/sockets/meter"
	"redislab/lab/view/rule"
)

// FaultEntry is a fault or repair in [Lab.FaultRecord]:
//
//   - Line and Undo are the command and its undo, with the real ends: "cut node-1 node-2", and not "cut master node-2".
//   - Caller is the line of Go that has asked for it, and ScenarioLine the line of a scenario.
//   - Met counts what it has met of the kind Meets, and Outcome is the conclusion. Refusal is the lab's error.
//   - Problem says why it may have tested nothing. The method IsSlip reports whether a strict test fails for that.
//     It doesn't if OnlyWarns is set, as for [Node.Do]. IsMistake reports whether any test fails for it.
type FaultEntry = faultlog.Entry

// The outcomes of a [FaultEntry].
const (
	FaultStruck     = faultlog.Struck
	FaultEmpty      = faultlog.Empty      // it has met nothing, or has ended no fault
	FaultImpossible = faultlog.Impossible // the lab has no such link, client or matching command
	FaultRefused    = faultlog.Refused
)

// What a fault or repair must meet to have struck. A change of a node's state needs none of these.
const (
	MeetsConnections = faultlog.Connections // open ones, even if idle, or dials
	MeetsDiskWrites  = faultlog.DiskWrites
	MeetsLookups     = faultlog.Lookups
	MeetsCommands    = faultlog.Commands
	MeetsFaults      = faultlog.Faults // a repair must end one
)

// FaultRecord returns all faults and repairs since the lab's start, also those before a [Lab.Reset].
func (l *Lab) FaultRecord() []FaultEntry { return l.faults.log.Entries(l.faultLayout()) }

// FaultRecordSinceReset returns the end of [Lab.FaultRecord], from the last [Lab.Reset] on.
// Its cost doesn't depend on the earlier entries.
func (l *Lab) FaultRecordSinceReset() []FaultEntry {
	return l.faults.log.EntriesSinceReset(l.faultLayout())
}

func (l *Lab) faultLayout() faultlog.Layout {
	return faultlog.Layout{
		HasBus: l.Topology().isCluster(), HasSentinels: len(l.Sentinels()) > 0, Clients: l.clientNames.all(),
		Nodes: lists.Map(lists.Filter(l.Nodes(), func(n *Node) bool { return !n.spec.Sentinel }), (*Node).ID),
	}
}

// RecordEffect adds a Redis command that somebody has sent to a node to [Lab.FaultRecord], if that command is a fault.
// Scenarios and the HTTP API do that themselves.
func (l *Lab) RecordEffect(node, command string, hasChanged bool) {
	line := TypedLine{Node: node, Line: command}
	if line.IsFault() {
		// A setting that had its value already is as its author wants it.
		f := faultlog.Fault{Line: line.text(), Meters: counted(hasChanged || line.isSetting())}
		l.faults.log.Add(f, caller.Find())
	}
}

// runRecordingEffect runs a line in which redis-cli sends a fault, and records what that has changed.
func (l *Lab) runRecordingEffect(ctx context.Context, c Command, line string) (string, error) {
	sent := TypedLine{Line: l.Shell().WithAddresses(line)}
	effect := fault.Watch(ctx, redisCommandsOf(sent), lists.Map(l.Nodes(), asFaultServer))
	var errorReply error
	answer, err := c.run(context.WithValue(ctx, onFailureKey{}, func(reply string) { errorReply = errors.New(reply) }), l)
	switch call := caller.Find(); {
	case err != nil: // the caller records it
	case errorReply != nil: // redis-cli exits with 0, so only the answer tells
		l.faults.log.Add(faultlog.Fault{Line: line, Refusal: errorReply, IsUnnoticed: call.Method == "Do"}, call)
	default:
		l.RecordEffect("", line, !effect.ChangedNothing(ctx, answer) && !effect.MetOnlyTheLab(ctx))
	}
	return answer, err
}

// answersForSlips reports whether anybody will hear of a slip in Go code. If not, the lab needn't look for one.
func (l *Lab) answersForSlips() bool { return l.currentTest() != nil || l.faults.isStrict }

// faultState is the lab's record of faults, and how a test answers for it.
type faultState struct {
	log      faultlog.Log
	isStrict bool
	tests    testTurns
}

// whenIgnored says for which calls a discarded error fails a test that is not strict.
type whenIgnored int

const (
	failsIfUnknown  whenIgnored = iota // only if it is about an unknown command or name
	failsIfDirect                      // if the test has called this very method; the lab's own calls may expect errors
	failsThroughAll                    // also if a command has called the method
)

// record is the one place that every fault and repair passes. It returns err, which is the lab's refusal.
func (l *Lab) record(f faultlog.Fault, when whenIgnored, err error) error {
	call := caller.Find()
	if err == nil {
		l.faults.log.Add(f, call)
		return nil
	}
	isOuterCallsError := call.IsNested && when != failsThroughAll
	if isOuterCallsError || l.faults.log.HasRefusal(err, call) {
		return err
	}
	f.Refusal = err
	if !l.answersForSlips() || call.IsFromMachinery() {
		l.faults.log.Add(f, call)
		return err
	}
	at, use := call.Statement()
	isUnknown := errors.As(err, new(unknownNameError))
	failsNow := use == caller.Ignored && when != failsIfUnknown || use.IsDiscarded() && isUnknown
	test := l.currentTest()
	if failsNow && test != nil && l.ctx.Err() == nil {
		test.Helper()
		l.noteMistake()
		test.Error(at + ": " + err.Error())
	} else {
		f.IsUnnoticed = use.IsDiscarded()
	}
	if use == caller.Unknown && l.faults.isStrict && call.IsFromUser() {
		l.warnOfRefusal(at, f)
	}
	l.faults.log.Add(f, call)
	return err
}

// warnOfRefusal prints a refusal that the test may or may not have checked.
func (l *Lab) warnOfRefusal(at string, f faultlog.Fault) {
	test := l.currentTest()
	if test != nil {
		at = test.Name() + ": " + at
	}
	text := fmt.Sprintf("%s: %q was refused: %s (without the source, the lab can't tell whether that error is checked)",
		at, f.Line, f.Refusal)
	warnOnce(secret.Hide(text, f.Line))
}

// recordRefusal records the error of a call whose faults, if it had any, have recorded themselves.
func (l *Lab) recordRefusal(line string, err error) error {
	if err == nil {
		return nil
	}
	return l.record(faultlog.Fault{Line: line}, failsIfUnknown, err)
}

// unknownNameError is an error about a command or node that doesn't exist.
type unknownNameError struct{ error }

func (e unknownNameError) Unwrap() error { return e.error }

func (e unknownNameError) Is(target error) bool { return target == faultlog.ErrUnknownName }

// change describes a fault that changes the state of the lab.
func change(line string) faultlog.Fault { return faultlog.Fault{Line: line} }

// change describes a fault that changes the node's state. undo is a command's name, or "".
func (n *Node) change(verb, undo string) faultlog.Fault {
	f := change(verb + " " + n.ID())
	if undo != "" {
		f.Undo, f.OtherUndos = undo+" "+n.ID(), []string{"repair " + n.ID()}
	}
	if undo == "restart" {
		f.OtherUndos = append(f.OtherUndos, "power-on "+n.ID())
	}
	return f
}

// counted returns the meters of a fault that has met something at once, or never will.
func counted(hasMet bool) []meter.Reader {
	if hasMet {
		return []meter.Reader{meter.At(1).Read}
	}
	return []meter.Reader{meter.At(0).Read}
}

// namedRepair describes a repair that is meant to end a fault.
func namedRepair(line string, hasEndedOne bool) faultlog.Fault {
	return faultlog.Fault{Line: line, Meets: faultlog.Faults, Meters: counted(hasEndedOne)}
}

// meteredPlane is a FaultPlane that counts what its rules meet. On another plane, each link fault counts as struck.
type meteredPlane interface {
	Meter(rule.Rule) meter.Reader
}
