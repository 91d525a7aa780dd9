package lab

import (
	"time"

	"redislab/lab/internal/part/faults"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// The methods in this file return an error for a fault that the backend lacks, or that names an unknown node. If the
// lab's test ignores this error, it fails.

// Cut stops all traffic between two ends, or only that of the given classes. Open connections stay open but silent, and
// new ones hang. An end is a node's ID, "master" for the node that is master now, a zone or a host, "*" for every node,
// or ClientEnd.
//
// What was sent over a cut link arrives after Heal, as with TCP, even if its sender was killed in the meantime. So if a
// write must be lost with its master, keep the cut until there is another master.
func (l *Lab) Cut(a, b string, classes ...Class) error {
	return l.apply(view.Fault{Kind: rule.Cut, From: a, To: b}, classes)
}

// Isolate cuts a node off from every other node, or a zone or host from all nodes outside of it. Clients still reach
// it, unless you also call Cut(id, lab.ClientEnd).
func (l *Lab) Isolate(id string, classes ...Class) error {
	return l.apply(view.Fault{Kind: rule.Cut, From: id, To: rule.AnyNode}, classes)
}

// Delay makes every byte between two ends arrive later by d, in each direction. So a round trip takes 2d longer, and a
// new connection that begins with a greeting 4d. d is at most an hour.
func (l *Lab) Delay(a, b string, d time.Duration, classes ...Class) error {
	return l.apply(view.Fault{Kind: rule.Delay, From: a, To: b, Delay: d}, classes)
}

// Drop loses each packet between two ends with probability p, above 0 and at most 1. Since TCP sends lost packets again
// after 200 ms, 400 ms …, the ends notice stalls, and a reset when a packet is lost too often.
func (l *Lab) Drop(a, b string, p float64, classes ...Class) error {
	return l.apply(view.Fault{Kind: rule.Drop, From: a, To: b, Probability: p}, classes)
}

// Bandwidth limits the link between two ends to a number of bytes per second, in each direction. The connections of one
// class share that.
func (l *Lab) Bandwidth(a, b string, perSecond int64, classes ...Class) error {
	return l.apply(view.Fault{Kind: rule.Bandwidth, From: a, To: b, Bandwidth: perSecond}, classes)
}

func (l *Lab) apply(f view.Fault, classes []Class) error {
	return l.parts.Faults.Apply(call(), f, classes...)
}

// Partition cuts every link between nodes of different groups. Nodes that are in no group keep all their links.
func (l *Lab) Partition(groups ...[]string) error { return l.parts.Faults.Partition(call(), groups...) }

// Heal ends all faults, including those of [Lab.Answer].
func (l *Lab) Heal() error { return l.parts.Faults.Heal(call()) }

// HealLink ends the faults that were set between exactly these two ends, in either order. Its event names the faults
// that it leaves on those ends, such as that of [Lab.Isolate].
func (l *Lab) HealLink(a, b string) error {
	_, err := l.parts.Faults.HealLink(call(), a, b)
	return err
}

// Faults returns the faults of links that are in force.
func (l *Lab) Faults() []view.Fault { return l.parts.Fleet.Faults() }

// Answer makes a node answer some commands of clients with an error, late, or not at all. This lasts until [Lab.Heal],
// or for a.Times commands. A command that gets an Error is not run. The node is named as in [Lab.Cut]. If several
// answers match a command, the oldest applies. Load a script before you cut its reply: go-redis first sends the
// checksum only, and would not run the script after a cut.
//
//	l.Answer("master", lab.Answer{To: "get", Error: "LOADING Redis is loading the dataset in memory", Times: 2})
//	l.Answer("master", lab.Answer{Key: "cart:*", Cut: true}) // was it written or not?
//
// An answer also applies to a command that the node would refuse, such as a write on a replica. Only these errors come
// first, and don't count towards a.Times: those for a wrong number of arguments or a missing permission, and a cluster
// master's routing errors, such as MOVED.
func (l *Lab) Answer(node string, a Answer) error { return l.parts.Faults.Answer(call(), node, a) }

// Advance makes all keys older by d at once: those that had no more than d left to live expire. TIME, scripts and the
// idle times of keys and of pending stream entries go along. Nothing else notices, so no connection times out and no
// failover begins, however large d is. A day costs nothing:
//
//	l.Advance(24 * time.Hour)
//
// What takes time still needs time, before or after Advance. For the failover of a killed master, for example, wait
// with [Lab.WaitFailover], let the lab's clock run ([ControlClock]), or sleep in simulated time.
func (l *Lab) Advance(d time.Duration) error { return l.parts.Faults.Advance(call(), d) }

// SetTime makes all keys as old as if it were t now, as Advance does. t must not be before the time that keys have
// already.
func (l *Lab) SetTime(t time.Time) error { return l.parts.Faults.SetTime(call(), t) }

// Handler runs a command that the nodes don't have. It gets the command's words, its name first, and returns the reply:
// nil, a bool, an int, an int64, a float64, a string, a []byte, an error, or a slice or map of any of them. It may use
// the lab and its clients, and several may run at a time.
type Handler func(words []string) any

// Handle gives all nodes a custom command, or a substitute for one of a module that your program uses:
//
//	l.Handle("JSON.GET", func(words []string) any { return l.Master(t).Get("json:" + words[1]) })
//
// A command that the nodes have keeps its meaning; [Lab.Answer] can make it fail. Scripts and transactions can't use a
// custom command, and a cluster does not redirect it.
func (l *Lab) Handle(command string, run Handler) error {
	return l.parts.Faults.Handle(call(), command, faults.Handler(run))
}
