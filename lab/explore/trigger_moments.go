package explore

import (
	"redislab/lab/internal/clients/story"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// Moment is something that a step waits for. The step strikes within a millisecond, which is less than a message takes between master and replica.
type Moment string

const (
	momentUnreplicatedWrite Moment = "write"     // a master has acknowledged a write that no replica has yet
	momentSuspicion         Moment = "suspicion" // a node or sentinel begins to consider a master down
	momentVoteRequest       Moment = "vote"      // a sentinel or replica asks for votes
	momentElected           Moment = "elected"   // a sentinel has won and is about to promote a replica; a master of a cluster has voted
	momentPromotion         Moment = "promotion" // a replica has become a master, and the others don't know yet
	momentSyncStart         Moment = "sync"      // a replica begins to catch up
	momentNodeRestart       Moment = "return"    // a node has started again
)

// momentsAfterFault returns the moments that come only after a fault.
func momentsAfterFault() []Moment {
	return []Moment{momentSuspicion, momentVoteRequest, momentElected, momentPromotion, momentSyncStart, momentNodeRestart}
}

// momentOf returns the moment that an event marks; "" for none.
func momentOf(e view.Event) Moment {
	name := e.Fields["name"]
	switch {
	case name == event.SDown && e.Fields["role"] == "master", e.Kind == event.ClusterPFail:
		return momentSuspicion
	case name == event.TryFailover, e.Kind == event.ClusterElection:
		return momentVoteRequest
	case name == event.ElectedLeader, e.Kind == event.ClusterVote:
		return momentElected
	case story.IsPromotion(e):
		return momentPromotion
	case e.Kind == event.FullSync, e.Kind == event.Continue:
		return momentSyncStart
	case e.Kind == view.EventStarted:
		return momentNodeRestart
	}
	return ""
}
