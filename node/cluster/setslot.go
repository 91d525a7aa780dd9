package cluster

import (
	"math"
	"strings"
	"time"

	"redislab/node/cluster/bus"
	"redislab/node/event"
	"redislab/node/slot"
)

// setSlotTimeout is how long Valkey waits for its replicas to acknowledge CLUSTER SETSLOT, in milliseconds, unless TIMEOUT is given.
const setSlotTimeout = 2000

// slotChange is a CLUSTER SETSLOT that can be carried out.
type slotChange struct {
	slot    int
	action  string // migrating, importing, stable or node
	node    *node  // nil for stable
	timeout int64  // 0 for none
}

// CheckSetSlot reports whether a client's CLUSTER SETSLOT with these arguments would succeed now, and how long it may wait for replicas; 0
// means without end. Valkey sends the command to its replicas before it carries it out.
func (m *Machine) CheckSetSlot(args []string) (timeout time.Duration, ok bool) {
	change, ok := m.parseSetSlot(&answer{}, args)
	return time.Duration(min(change.timeout, math.MaxInt64/int64(time.Millisecond))) * time.Millisecond, ok
}

// ReplicasForSetSlot returns how many of our working replicas obey a CLUSTER SETSLOT in the replication stream.
func (m *Machine) ReplicasForSetSlot() (count int) {
	for _, r := range m.me.replicas {
		if r.reads.valkey && !r.is(bus.Failed) {
			count++
		}
	}
	return count
}

// parseSetSlot replies with an error if the command can't be carried out.
func (m *Machine) parseSetSlot(a *answer, args []string) (c slotChange, ok bool) {
	if m.me.isReplica() && !(a.fromMaster && m.speaks.Offers(replicatedMoves)) {
		a.err("Please use SETSLOT only with masters.")
		return c, false
	}
	if c.slot, ok = a.slot(args[0]); !ok {
		return c, false
	}
	c.action = strings.ToLower(args[1])
	needed := map[string]int{"migrating": 3, "importing": 3, "node": 3, "stable": 2}[c.action]
	if needed == 0 || len(args) < needed || !m.acceptsOptions(args[needed:]) {
		a.err("Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP")
		return c, false
	}
	if c.action != "stable" {
		if c.node = m.otherEnd(a, c, args[2]); c.node == nil {
			return c, false
		}
	}
	c.timeout, ok = m.parseTimeout(a, args[needed:])
	return c, ok
}

// acceptsOptions reports whether some words may follow the action. Valkey skips words that it doesn't know.
func (m *Machine) acceptsOptions(words []string) bool {
	return len(words) == 0 || m.speaks.Behaves(replicatedMoves) || m.speaks.Offers(replicatedMoves) && strings.EqualFold(words[0], "timeout")
}

func (m *Machine) parseTimeout(a *answer, words []string) (ms int64, ok bool) {
	ms = setSlotTimeout
	for i, w := range words {
		if !strings.EqualFold(w, "timeout") {
			continue
		}
		if i+1 == len(words) {
			a.err("Missing timeout value")
			return 0, false
		}
		switch ms, ok = whole(words[i+1]); {
		case !ok:
			a.err("timeout is not an integer or out of range")
		case ms < 0:
			a.err("timeout is negative")
		case ms > math.MaxInt64-m.now:
			a.err("timeout is out of range")
		default:
			continue
		}
		return 0, false
	}
	return ms, true
}

// otherEnd returns the master that a slot moves to or from. If it can't move, otherEnd replies with an error and returns nil.
func (m *Machine) otherEnd(a *answer, c slotChange, id string) *node {
	n, mine := m.byID[id], m.slots[c.slot] == m.me
	switch {
	case c.action == "migrating" && !mine && !m.me.isReplica():
		a.err("I'm not the owner of hash slot %d", c.slot)
	case c.action == "importing" && mine:
		a.err("I'm already the owner of hash slot %d", c.slot)
	case n == nil && c.action == "node":
		a.err(unknownNode, id)
	case n == nil:
		a.err("I don't know about node %s", id)
	case n.isReplica():
		a.err("Target node is not a master")
	case c.action == "node" && mine && n != m.me && m.data.KeysInSlot(c.slot) > 0:
		a.err("Can't assign hashslot %d to a different node while I still hold keys for this hash slot.", c.slot)
	default:
		return n
	}
	return nil
}

// cmdSetSlot marks a slot as migrating or importing, removes these marks, or gives the slot to a node.
func (m *Machine) cmdSetSlot(a *answer, args []string) {
	c, ok := m.parseSetSlot(a, args)
	if !ok {
		return
	}
	switch c.action {
	case "migrating":
		m.detail("Migrating slot %d to node %s", c.slot, m.label(c.node))
		m.migrating[c.slot] = c.node
		m.tellOpen(c.slot, c.action, c.node)
	case "importing":
		m.detail("Importing slot %d from node %s", c.slot, m.label(c.node))
		m.importing[c.slot] = c.node
		m.tellOpen(c.slot, c.action, c.node)
	case "stable":
		m.detail("Marking slot %d stable", c.slot)
		delete(m.importing, c.slot)
		delete(m.migrating, c.slot)
		m.tellOpen(c.slot, c.action, m.me)
	default:
		m.detail("Assigning slot %d to node %s", c.slot, m.inShard(c.node))
		m.giveSlot(c.slot, c.node)
	}
	m.slotsChanged(a)
}

func (m *Machine) tellOpen(s int, state string, n *node) {
	m.tell(event.ClusterOpen, "slot", slot.Range{First: s, Last: s}.String(), "state", state, "node", n.id)
}

// giveSlot gives a slot to a node. This is the last step of a migration, on both sides.
func (m *Machine) giveSlot(s int, n *node) {
	owner := m.me.owner()
	ours := owner != nil && m.slots[s] == owner
	if m.data.KeysInSlot(s) == 0 {
		delete(m.migrating, s)
	}
	m.unassign(s)
	m.assign(s, n)
	if ours && owner.slotCount == 0 {
		m.gaveLastSlot(n)
	}
	if n == m.me && m.importing[s] != nil {
		// The other nodes accept the new owner only if its epoch is newer than the old owner's.
		if m.bumpEpoch() {
			m.remark("%s updated after importing slot %d", since(m, valkeyLogs, "ConfigEpoch", "configEpoch"), s)
		}
		delete(m.importing, s)
		m.broadcastPong()
	}
	if n == m.me.master {
		delete(m.importing, s)
	}
	m.tellSlots(n, only(s))
}

// gaveLastSlot makes us a replica of the node that got our shard's last slot, if replicas may migrate.
func (m *Machine) gaveLastSlot(to *node) {
	if !m.options.AllowReplicaMigration {
		m.logEmptied(to)
		return
	}
	m.remark("%s Reconfiguring myself as a replica of %s",
		since(m, valkeyLogs, "Lost my last slot during slot migration.", "Configuration change detected."), m.inShard(to))
	m.tell(event.ClusterFollow, "node", to.id)
	if m.me.isMaster() {
		m.replicate(to)
		return
	}
	// The node is applying its old master's stream, so it can't drop that link now. The next tick tells it.
	m.becomeReplica(to)
	m.follows = address{}
}

func (m *Machine) logEmptied(to *node) {
	if m.me.isMaster() {
		m.detail("My last slot was migrated to node %s. I am now an empty primary.", m.inShard(to))
	}
}

// tracksMoves reports whether the marks of open slots follow what happens in the cluster. Only a replica of Valkey has any marks.
func (m *Machine) tracksMoves() bool { return m.speaks.Behaves(replicatedMoves) || m.me.isReplica() }

// moveTaken updates the marks of a slot that a master has just taken, by a failover or by the end of a move.
func (m *Machine) moveTaken(s int, by *node) {
	if to := m.migrating[s]; to != nil && by.shard != m.me.shard {
		m.detail("Slot %d is no longer being migrated to node %s.", s, m.inShard(to))
		delete(m.migrating, s)
	}
	switch from := m.importing[s]; {
	case from == nil || from == by:
	case from.shard == by.shard:
		m.detail("Failover occurred in migration source. Update importing source for slot %d to node %s.", s, m.inShard(by))
		m.importing[s] = by
	default:
		m.detail("Slot %d is no longer being imported from node %s.", s, m.inShard(from))
		delete(m.importing, s)
	}
}

// moveUnclaimed updates the marks of a slot that a master does not claim. That master may have replaced the target of a move, or be the
// source of a move that it considers finished.
func (m *Machine) moveUnclaimed(s int, by *node, epoch uint64) {
	if to := m.migrating[s]; to != nil && to != by && to.shard == by.shard && (to.configEpoch < epoch || to.isReplica()) {
		m.detail("Failover occurred in migration target. Slot %d is now being migrated to node %s.", s, m.inShard(by))
		m.migrating[s] = by
		m.save(true)
	}
	if !m.me.isMaster() || m.importing[s] != by {
		return
	}
	m.detail("Slot %d is no longer being imported from node %s; Clear my importing source for the slot.", s, m.inShard(by))
	delete(m.importing, s)
	m.save(true)
	if m.slots[s] != m.me {
		m.unassign(s)
		m.assign(s, m.me)
		m.bumpEpoch()
		m.todo.health = true
		m.tellSlots(m.me, only(s))
	}
}
