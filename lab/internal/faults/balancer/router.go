// Package balancer is a TCP proxy in front of a master. A [Router] decides which nodes get new connections, without a clock or network
// of its own, and a [Proxy] carries the bytes. An [Endpoint] runs both for a lab.
//
//	r := balancer.Router{Delay: 2 * time.Second}
//	r.Follow(now, "node-1")
//	id := r.Pick() // node-1
package balancer

import (
	"slices"
	"time"
)

// CheckPeriod is the time between two health checks of a node, and how long each waits for its answer.
const CheckPeriod = time.Second

// Result is the outcome of a health check.
type Result int

// The results.
const (
	Failed     Result = iota // no answer, or another role than master
	Passed                   // role:master
	Unresolved               // the node's name doesn't exist, so there was no check
)

// Router chooses the nodes that get new connections, either by Follow or by Check.
type Router struct {
	Delay time.Duration
	// StartsDown makes a node whose name resolves again pass its checks first, like HAProxy's "init-state fully-down".
	StartsDown bool

	targets   []string
	turn      int
	next      string // the master that Follow is waiting to switch to
	nextSince time.Time
	health    map[string]health
}

type health struct {
	passes     int // in a row
	unresolved bool
}

// Targets returns the nodes that get new connections, sorted.
func (r *Router) Targets() []string { return slices.Clone(r.targets) }

// Pick returns the node for a new connection, each target in turn. It returns "" if there is none.
func (r *Router) Pick() string {
	if len(r.targets) == 0 {
		return ""
	}
	r.turn++
	return r.targets[r.turn%len(r.targets)]
}

// Follow takes the node that is the master now, or "" if there is none, as a managed service does. The first master is the target at
// once, and each later one after Delay. Until then the former master stays the target, even if it is dead.
func (r *Router) Follow(now time.Time, master string) {
	if master == "" {
		return
	}
	isFirst := r.next == "" && len(r.targets) == 0
	if master != r.next {
		r.next, r.nextSince = master, now
	}
	if isFirst || now.Sub(r.nextSince) >= r.Delay || slices.Contains(r.targets, master) {
		r.targets = []string{master}
	}
}

// Check takes the result of a node's health check, as HAProxy does with "inter 1s fall 1" and a rise of Delay's seconds. A node's first
// check decides by itself. A node whose name resolves again is a target at once unless StartsDown is set.
func (r *Router) Check(id string, result Result) {
	if r.health == nil {
		r.health = map[string]health{}
	}
	h, known := r.health[id]
	trusted := !known || h.unresolved && !r.StartsDown || slices.Contains(r.targets, id)
	if h.passes++; result != Passed {
		h.passes = 0
	}
	h.unresolved = result == Unresolved
	r.health[id], r.next = h, ""
	r.targets = slices.DeleteFunc(r.targets, func(t string) bool { return t == id })
	if result == Passed && (trusted || time.Duration(h.passes)*CheckPeriod >= r.Delay) {
		r.targets = append(r.targets, id)
		slices.Sort(r.targets)
	}
}
