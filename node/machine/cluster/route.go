package cluster

import (
	"cmp"
	"fmt"

	"redislab/node/redis/slot"
)

// Query describes a client's command, as far as routing depends on it. For a transaction, it describes the whole queue.
type Query struct {
	Slot      int  // of its first key
	CrossSlot bool // its keys are in several slots
	Keys      int  // number of keys, not counting repetitions of the first one
	Missing   int  // number of keys that are not here; needed only if SlotMoving(Slot)
	Write     bool // it may change data; for EXEC, only ReadOnly says whether the queue does
	Asking    bool // the client has sent ASKING, or the command has the flag
	ReadOnly  bool // the client has sent READONLY, and the command only reads
	Migrate   bool // it is MIGRATE, which is served for missing keys too while a slot is open
	PubSub    bool // sharded pub/sub: the slot is the channel's, and there are no keys
	Plain     bool // the client is connected without TLS
	IPv6      bool // the client is connected by IPv6
	OtherDB   bool // it takes a key to another database; needed only if SlotMoving(Slot)
	Blocked   bool // it is already waiting for its keys: served even while the slot is imported, but never while the cluster is down
}

// The errors that send a client to another node, or refuse its command.
const (
	errCrossSlot            = "CROSSSLOT Keys in request don't hash to the same slot"
	errTryAgain             = "TRYAGAIN Multiple keys request during rehashing of slot"
	errClusterDown          = "CLUSTERDOWN The cluster is down"
	errClusterDownReadsOnly = "CLUSTERDOWN The cluster is down and only accepts read commands"
	errSlotNotServed        = "CLUSTERDOWN Hash slot not served"
)

// Route returns why a command is not served here: the text of an error reply, such as "MOVED 866 127.0.0.1:7001". It returns "" if the
// command may run. Don't call it for a command without keys, which is always served.
func (m *Machine) Route(q Query) string {
	owner := m.slots.owners.of(q.Slot)
	switch {
	case q.Blocked && m.health.down:
		return errClusterDown
	case q.Blocked && m.slots.importing[q.Slot] != nil && !m.me.isReplica():
		return ""
	case owner == nil && !(q.CrossSlot && m.version.Behaves(crossSlotFirstSince)):
		return errSlotNotServed
	case q.CrossSlot:
		return errCrossSlot
	case m.health.down:
		if refusal := m.health.clusterDownError(q); refusal != "" {
			return refusal
		}
	}
	if !q.Blocked && m.SlotMoving(q.Slot) && (!m.me.isReplica() || q.ReadOnly) {
		if answer, decided := m.routeMovingSlot(q, owner); decided {
			return answer
		}
	}
	if owner == m.me || (q.ReadOnly || q.PubSub) && !q.Write && m.me.isReplica() && m.me.master == owner {
		return ""
	}
	return m.report.redirect("MOVED", q, owner)
}

// clusterDownError returns why a command is not served while the cluster is down, or "" if it is served.
func (h *clusterHealth) clusterDownError(q Query) string {
	switch {
	case q.PubSub && h.options.AllowPubSubWhenDown:
		return ""
	case q.PubSub || !h.options.AllowReadsWhenDown:
		return errClusterDown
	case q.Write:
		return errClusterDownReadsOnly
	}
	return ""
}

// routeMovingSlot decides about a command for a slot that is being moved. decided is false if the move makes no difference.
func (m *Machine) routeMovingSlot(q Query, owner *node) (answer string, decided bool) {
	missing := q.Missing
	if q.PubSub {
		missing = 0
	}
	migrating := owner == m.me.masterOrSelf() // else importing
	switch {
	case q.OtherDB:
		return errTryAgain, true
	case q.Migrate:
		return "", true
	case migrating && missing > 0 && missing < q.Keys:
		return errTryAgain, true
	case migrating && missing > 0:
		return m.report.redirect("ASK", q, m.slots.migrating[q.Slot]), true
	case !migrating && q.Asking && q.Keys > 1 && missing > 0:
		return errTryAgain, true
	case !migrating && q.Asking:
		return "", true
	}
	return "", false
}

func (rep *reporter) redirect(kind string, q Query, to *node) string {
	r := clientConnInfo{q.Plain, q.IPv6}
	return fmt.Sprintf("%s %d %s:%d", kind, q.Slot, rep.endpoint(to, r), rep.portFor(to, r))
}

// clientConnInfo is how a client is connected. It decides which of a node's addresses the client is told.
type clientConnInfo struct {
	plaintext bool // without TLS
	ipv6      bool
}

// portFor returns the port that a client should use for a node: one of the kind that it uses now, if we know one.
func (rep *reporter) portFor(n *node, r clientConnInfo) int {
	switch {
	case r.plaintext && n.clientPort != 0:
		return n.clientPort
	case !r.plaintext && n.clientTLSPort != 0:
		return n.clientTLSPort
	}
	if r.plaintext == rep.options.TLS && n.otherPort != 0 && (r.plaintext || rep.version.Behaves(bothPortsSince)) {
		return n.otherPort
	}
	return n.port
}

func (n *node) ipFor(r clientConnInfo) string {
	if r.ipv6 {
		return cmp.Or(n.clientIPv6, n.ip)
	}
	return cmp.Or(n.clientIPv4, n.ip)
}

// endpoint returns the address that clients should use for a node (cluster-preferred-endpoint-type).
func (rep *reporter) endpoint(n *node, r clientConnInfo) string {
	switch rep.options.PreferredEndpoint {
	case "hostname":
		if n.hostname == "" {
			return "?"
		}
		return n.hostname
	case "unknown-endpoint":
		return ""
	}
	return n.ipFor(r)
}

// SlotMoving reports whether a slot is being moved from or to this node or its master. Routing then depends on which keys are here.
func (m *Machine) SlotMoving(slot int) bool {
	if len(m.slots.migrating)+len(m.slots.importing) == 0 {
		return false
	}
	if m.Owns(slot) {
		return m.slots.migrating[slot] != nil
	}
	return m.slots.importing[slot] != nil
}

// Owns reports whether the node, or the master that it replicates, serves a slot.
func (m *Machine) Owns(slot int) bool { return m.slots.isOurs(slot) }

// RangeEnd returns the last of the consecutive slots that have the same owner as first.
func (m *Machine) RangeEnd(first int) int {
	last := first
	for last+1 < slot.Count && m.slots.owners.of(last+1) == m.slots.owners.of(first) {
		last++
	}
	return last
}
