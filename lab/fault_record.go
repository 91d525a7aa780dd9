package lab

import "redislab/lab/internal/faults/faultlog"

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
func (l *Lab) FaultRecord() []FaultEntry { return l.parts.Audit.Entries() }

// MayBeEmpty runs f, and declares that the faults and repairs that begin meanwhile needn't meet anything. They may also
// name a link or client that doesn't exist.
//
//	l.MayBeEmpty(func() { l.Answer("master", lab.Answer{To: "keys", Error: "ERR the shop must not use KEYS"}) })
func (l *Lab) MayBeEmpty(f func()) { l.parts.Audit.MayBeEmpty(f) }
