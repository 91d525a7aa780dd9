package lab

import "redislab/lab/view"

// What can be seen of a lab. Package [view] documents these types.
type (
	View          = view.View
	NodeView      = view.NodeView
	NodeState     = view.NodeState
	Role          = view.Role
	Backlog       = view.Backlog
	LinkView      = view.LinkView
	Island        = view.Island
	Vote          = view.Vote
	Redirect      = view.Redirect
	Predicate     = view.Predicate
	Event         = view.Event
	Observation   = view.Observation
	Failover      = view.Failover
	Stage         = view.Stage
	Reason        = view.Reason
	SentinelView  = view.SentinelView
	WatchView     = view.WatchView
	SeenNode      = view.SeenNode
	Watched       = view.Watched
	ClaimedMaster = view.ClaimedMaster
	ClusterView   = view.ClusterView
	Member        = view.Member
	Health        = view.Health
	Slots         = view.Slots
	Owned         = view.Owned
	OpenSlot      = view.OpenSlot
	Moving        = view.Moving
	ClientView    = view.ClientView
	Outage        = view.Outage
	LoadKind      = view.LoadKind
	LoadStatus    = view.LoadStatus
	ShardStatus   = view.ShardStatus
	Overload      = view.Overload

	Fault = view.Fault // most tests call Cut, Delay and Drop instead
	Class = view.Class // the kind of traffic on a link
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

// The stages of failovers, the rules that can prevent one, and the health of a cluster's nodes.
const (
	StageAbort, StageBack, StageDelay      = view.StageAbort, view.StageBack, view.StageDelay
	StageDemoted, StageElected, StageFail  = view.StageDemoted, view.StageElected, view.StageFail
	StageFault, StageManual, StageODown    = view.StageFault, view.StageManual, view.StageODown
	StageOutage, StagePFail, StagePromoted = view.StageOutage, view.StagePFail, view.StagePromoted
	StageReconf, StageRefused, StageSDown  = view.StageReconf, view.StageRefused, view.StageSDown
	StageSelected, StageStuck, StageSwitch = view.StageSelected, view.StageStuck, view.StageSwitch
	StageTry, StageVote, StageWrites       = view.StageTry, view.StageVote, view.StageWrites

	RuleCooldown, RuleElection     = view.RuleCooldown, view.RuleElection
	RuleInProgress, RuleNoMajority = view.RuleInProgress, view.RuleNoMajority
	RuleNoQuorum, RuleNoReplica    = view.RuleNoQuorum, view.RuleNoReplica
	RuleNotAgreed, RuleNotDown     = view.RuleNotAgreed, view.RuleNotDown
	RuleOldData, RuleTilt          = view.RuleOldData, view.RuleTilt

	HealthFail, HealthHandshake = view.HealthFail, view.HealthHandshake
	HealthOK, HealthPFail       = view.HealthOK, view.HealthPFail
)

// SlotCount is the number of hash slots in a cluster.
const SlotCount = view.SlotCount

// SlotOf returns the hash slot of a key.
func SlotOf(key string) int { return view.SlotOf(key) }

// KeyIn returns a key in the given slot, always the same one. It is a hash tag like "{7s}", which can be put into other keys.
func KeyIn(slot int) string { return view.KeyIn(slot) }

// ParseRedirect parses an error reply like "MOVED 12182 127.0.0.1:7003". ok is false for any other text.
func ParseRedirect(text string) (r Redirect, ok bool) { return view.ParseRedirect(text) }

// Failovers returns the failovers of a watched master that the events show, oldest first. See [view.Failovers].
func Failovers(events []Event, master string) []Failover { return view.Failovers(events, master) }

// Elections returns the failovers of a cluster's masters that the events show, oldest first. See [view.Elections].
func Elections(events []Event) []Failover { return view.Elections(events) }
