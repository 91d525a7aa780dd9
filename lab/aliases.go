package lab

import (
	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// The names in this file save a user's test the import of packages view and backend. Our own code uses the names there.

// What can be seen of a lab. Package [view] documents these types.
type (
	View       = view.View
	NodeView   = view.NodeView
	NodeState  = view.NodeState
	Role       = view.Role
	Redirect   = view.Redirect
	Event      = view.Event
	Failover   = view.Failover
	Reason     = view.Reason
	Slots      = view.Slots
	LoadKind   = view.LoadKind
	LoadStatus = view.LoadStatus
	Overload   = view.Overload
	Class      = view.Class // the kind of traffic on a link
)

// The states of nodes, the classes of links, and the kinds of load.
const (
	StateUp, StatePaused, StateStopped = view.StateUp, view.StatePaused, view.StateStopped
	StateKilled, StatePlanned          = view.StateKilled, view.StatePlanned

	AnyClass, ClientLink, ReplicationLink = view.AnyClass, view.ClientLink, view.ReplicationLink
	BusLink, SentinelLink                 = view.BusLink, view.SentinelLink

	LoadMessages, LoadReads, LoadWrites = view.LoadMessages, view.LoadReads, view.LoadWrites
)

// The first two stages of a failover. Package [view] has the others.
const StageFault, StageSDown = view.StageFault, view.StageSDown

// SlotOf returns the hash slot of a key.
func SlotOf(key string) int { return view.SlotOf(key) }

// KeyIn returns a key in the given slot, always the same one. It is a hash tag like "{7s}", which can be put into other keys.
func KeyIn(slot int) string { return view.KeyIn(slot) }

// Failovers returns the failovers of a watched master that the events show, oldest first. See [view.Failovers].
func Failovers(events []Event, master string) []Failover { return view.Failovers(events, master) }

// Elections returns the failovers of a cluster's masters that the events show, oldest first. See [view.Elections].
func Elections(events []Event) []Failover { return view.Elections(events) }

// The parts of a topology, and what can go wrong with a node. Package [backend] documents these types.
type (
	NodeSpec  = backend.NodeSpec  // one node of a topology
	Directive = backend.Directive // one line of its configuration file
	Answer    = backend.Answer    // see Lab.Answer; its fields are To, Key, Error, Cut, Late and Times
)

// Where nodes run, and what that place can do. Package [backend] documents these types.
type (
	Backend      = backend.Backend
	Capability   = backend.Capability
	Capabilities = backend.Capabilities
)

// ErrUnsupported is wrapped in the errors for requests that the backend cannot fulfil.
var ErrUnsupported = backend.ErrUnsupported

// ControlClock is a clock with the methods Pause, Resume, Step(d) and SetSpeed(x).
type ControlClock = clock.Control

// ClientEnd is the end of a link that stands for every client: programs, redis-cli and the lab's own, with or without
// a name.
const ClientEnd = rule.ClientEnd
