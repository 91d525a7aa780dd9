package lab

import "redislab/lab/view"

// The names in this file save a user's test the import of package view. Our own code uses the names there.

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

// The roles and states of nodes, the classes of links, and the kinds of load.
const (
	Master, Replica, SentinelRole         = view.Master, view.Replica, view.SentinelRole
	StateUp, StatePaused, StateStopped    = view.StateUp, view.StatePaused, view.StateStopped
	StateKilled, StatePlanned             = view.StateKilled, view.StatePlanned
	AnyClass, ClientLink, ReplicationLink = view.AnyClass, view.ClientLink, view.ReplicationLink
	BusLink, SentinelLink                 = view.BusLink, view.SentinelLink
	LoadMessages, LoadReads, LoadWrites   = view.LoadMessages, view.LoadReads, view.LoadWrites
)

// The stages of failovers, and the health of a cluster's nodes.
const (
	StageAbort, StageBack, StageDelay      = view.StageAbort, view.StageBack, view.StageDelay
	StageDemoted, StageElected, StageFail  = view.StageDemoted, view.StageElected, view.StageFail
	StageFault, StageManual, StageODown    = view.StageFault, view.StageManual, view.StageODown
	StageOutage, StagePFail, StagePromoted = view.StageOutage, view.StagePFail, view.StagePromoted
	StageReconf, StageRefused, StageSDown  = view.StageReconf, view.StageRefused, view.StageSDown
	StageSelected, StageStuck, StageSwitch = view.StageSelected, view.StageStuck, view.StageSwitch
	StageTry, StageVote, StageWrites       = view.StageTry, view.StageVote, view.StageWrites

	HealthFail, HealthHandshake = view.HealthFail, view.HealthHandshake
	HealthOK, HealthPFail       = view.HealthOK, view.HealthPFail
)

// SlotOf returns the hash slot of a key.
func SlotOf(key string) int { return view.SlotOf(key) }

// KeyIn returns a key in the given slot, always the same one. It is a hash tag like "{7s}", which can be put into other keys.
func KeyIn(slot int) string { return view.KeyIn(slot) }

// Failovers returns the failovers of a watched master that the events show, oldest first. See [view.Failovers].
func Failovers(events []Event, master string) []Failover { return view.Failovers(events, master) }

// Elections returns the failovers of a cluster's masters that the events show, oldest first. See [view.Elections].
func Elections(events []Event) []Failover { return view.Elections(events) }
