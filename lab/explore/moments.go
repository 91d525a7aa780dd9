package explore

import (
	"redislab/lab"
	"redislab/node/event"
)

// Moment is something that a step waits for. The step strikes within a millisecond, which is less than a message takes between master and replica.
type Moment string

const (
	atWrite     Moment = "write"     // a master has acknowledged a write that no replica has yet
	atSuspicion Moment = "suspicion" // a node or sentinel begins to consider a master down
	atVote      Moment = "vote"      // a sentinel or replica asks for votes
	atElected   Moment = "elected"   // a sentinel has won and is about to promote a replica; a master of a cluster has voted
	atPromotion Moment = "promotion" // a replica has become a master, and the others don't know yet
	atSync      Moment = "sync"      // a replica begins to catch up
	atReturn    Moment = "return"    // a node has started again
)

// momentsAfterFault returns the moments that come only after a fault.
func momentsAfterFault() []Moment {
	return []Moment{atSuspicion, atVote, atElected, atPromotion, atSync, atReturn}
}

// momentOf returns the moment that an event marks; "" for none.
func momentOf(e lab.Event) Moment {
	name := e.Fields["name"]
	switch {
	case name == "+sdown" && e.Fields["role"] == "master", e.Kind == event.ClusterPFail:
		return atSuspicion
	case name == "+try-failover", e.Kind == event.ClusterElection:
		return atVote
	case name == "+elected-leader", e.Kind == event.ClusterVote:
		return atElected
	case isPromotion(e):
		return atPromotion
	case e.Kind == event.FullSync, e.Kind == event.Continue:
		return atSync
	case e.Kind == lab.EventStarted:
		return atReturn
	}
	return ""
}

func isPromotion(e lab.Event) bool { return e.Kind == event.Role && e.Fields["role"] == "master" }
