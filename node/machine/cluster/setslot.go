package cluster

import (
	"math"
	"strings"
	"time"

	"redislab/node/redis/bus"
	"redislab/node/redis/event"
	"redislab/node/redis/slot"
)

// setSlotTimeout is how long Valkey waits for its replicas to acknowledge CLUSTER SETSLOT, in milliseconds, unless TIMEOUT is given.
const setSlotTimeout = 2000

// setSlotRequest is a CLUSTER SETSLOT that can be carried out.
type setSlotRequest struct {
	slot    int
	action  string // migrating, importing, stable or node
	node    *node  // nil for stable
	timeout int64  // 0 for none
}

// CheckSetSlot reports whether a client's CLUSTER SETSLOT with these arguments would succeed now, and how long it may wait for replicas; 0
// means without end. Valkey sends the command to its replicas before it carries it out.
func (m *Machine) CheckSetSlot(args []string) (timeout time.Duration, ok bool) {
	change, ok := m.slots.parseSetSlot(&replyBuilder{}, args)
	return time.Duration(min(change.timeout, math.MaxInt64/int64(time.Millisecond))) * time.Millisecond, ok
}

// ReplicasForSetSlot returns how many of our working replicas obey a CLUSTER SETSLOT in the replication stream.
func (m *Machine) ReplicasForSetSlot() (count int) {
	for _, r := range m.me.replicas {
		if r.capabilities.isValkey && !r.hasFlag(bus.Failed) {
			count++
		}
	}
	return count
}

// parseSetSlot replies with an error if the command can't be carried out.
func (st *slotTable) parseSetSlot(a *replyBuilder, args []string) (c setSlotRequest, ok bool) {
	if st.me.isReplica() && !(a.fromMaster && st.version.Offers(replicatedMovesSince)) {
		a.err("Please use SETSLOT only with masters.")
		return c, false
	}
	if c.slot, ok = a.parseSlot(args[0]); !ok {
		return c, false
	}
	c.action = strings.ToLower(args[1])
	needed := map[string]int{"migrating": 3, "importing": 3, "node": 3, "stable": 2}[c.action]
	if needed == 0 || len(args) < needed || !st.acceptsOptions(args[needed:]) {
		a.err("Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP")
		return c, false
	}
	if c.action != "stable" {
		if c.node = st.migrationPeer(a, c, args[2]); c.node == nil {
			return c, false
		}
	}
	c.timeout, ok = st.parseTimeout(a, args[needed:])
	return c, ok
}

// acceptsOptions reports whether some words may follow the action. Valkey skips words that it doesn't know.
func (st *slotTable) acceptsOptions(words []string) bool {
	return len(words) == 0 || st.version.Behaves(replicatedMovesSince) || st.version.Offers(replicatedMovesSince) && strings.EqualFold(words[0], "timeout")
}

func (st *slotTable) parseTimeout(a *replyBuilder, words []string) (ms int64, ok bool) {
	ms = setSlotTimeout
	for i, w := range words {
		if !strings.EqualFold(w, "timeout") {
			continue
		}
		if i+1 == len(words) {
			a.err("Missing timeout value")
			return 0, false
		}
		switch ms, ok = parseStrictInt(words[i+1]); {
		case !ok:
			a.err("timeout is not an integer or out of range")
		case ms < 0:
			a.err("timeout is negative")
		case ms > math.MaxInt64-st.now:
			a.err("timeout is out of range")
		default:
			continue
		}
		return 0, false
	}
	return ms, true
}

// migrationPeer returns the master that a slot moves to or from. If it can't move, migrationPeer replies with an error and returns nil.
func (st *slotTable) migrationPeer(a *replyBuilder, c setSlotRequest, id string) *node {
	n, mine := st.byID[id], st.owners.of(c.slot) == st.me
	switch {
	case c.action == "migrating" && !mine && !st.me.isReplica():
		a.err("I'm not the owner of hash slot %d", c.slot)
	case c.action == "importing" && mine:
		a.err("I'm already the owner of hash slot %d", c.slot)
	case n == nil && c.action == "node":
		a.err(unknownNodeFormat, id)
	case n == nil:
		a.err("I don't know about node %s", id)
	case n == st.me && c.action != "node" && st.version.Behaves(valkey9RepliesSince):
		a.err("Target node is myself")
	case n.isReplica():
		a.err("Target node is not a master")
	case c.action == "node" && mine && n != st.me && st.data.KeysInSlot(c.slot) > 0:
		a.err("Can't assign hashslot %d to a different node while I still hold keys for this hash slot.", c.slot)
	default:
		return n
	}
	return nil
}

// cmdSetSlot marks a slot as migrating or importing, removes these marks, or gives the slot to a node.
func (m *Machine) cmdSetSlot(a *replyBuilder, args []string) {
	c, ok := m.slots.parseSetSlot(a, args)
	if !ok {
		return
	}
	m.slots.forgetTakenSlot(c.slot)
	switch c.action {
	case "migrating":
		m.logValkeyOnly("Migrating slot %d to node %s", c.slot, m.nodeLogName(c.node))
		m.slots.migrating[c.slot] = c.node
		m.slots.emitOpenSlotEvent(c.slot, c.action, c.node)
	case "importing":
		m.logValkeyOnly("Importing slot %d from node %s", c.slot, m.nodeLogName(c.node))
		m.slots.importing[c.slot] = c.node
		m.slots.emitOpenSlotEvent(c.slot, c.action, c.node)
	case "stable":
		m.logValkeyOnly("Marking slot %d stable", c.slot)
		delete(m.slots.importing, c.slot)
		delete(m.slots.migrating, c.slot)
		m.slots.emitOpenSlotEvent(c.slot, c.action, m.me)
	default:
		m.logValkeyOnly("Assigning slot %d to node %s", c.slot, m.labelWithShard(c.node))
		m.setSlotOwner(c.slot, c.node)
	}
	m.slots.finishSlotCommand(a)
}

func (st *slotTable) emitOpenSlotEvent(s int, state string, n *node) {
	st.emitEvent(event.ClusterOpen, "slot", slot.Range{First: s, Last: s}.String(), "state", state, "node", n.id)
}

// setSlotOwner gives a slot to a node. This is the last step of a migration, on both sides.
func (m *Machine) setSlotOwner(s int, n *node) {
	owner := m.me.masterOrSelf()
	ours := owner != nil && m.slots.owners.of(s) == owner
	if m.data.KeysInSlot(s) == 0 {
		delete(m.slots.migrating, s)
	}
	m.slots.move(s, n)
	if ours && owner.slotCount == 0 {
		m.followAfterLastSlot(n)
	}
	if n == m.me && m.slots.importing[s] != nil {
		// The other nodes accept the new owner only if its epoch is newer than the old owner's.
		if m.bumpEpoch() {
			m.logRoutine("%s updated after importing slot %d", byVersion(m.version, valkeyLogsSince, "ConfigEpoch", "configEpoch"), s)
		}
		delete(m.slots.importing, s)
		m.broadcastPong()
	}
	if n == m.me.master {
		delete(m.slots.importing, s)
	}
	m.slots.emitMoved(n, singleSlot(s))
}

// followAfterLastSlot makes us a replica of the node that got our shard's last slot, if replicas may migrate.
func (m *Machine) followAfterLastSlot(to *node) {
	if !m.options.AllowReplicaMigration {
		m.slots.logLastSlotLost(to)
		return
	}
	m.logRoutine("%s Reconfiguring myself as a replica of %s",
		byVersion(m.version, valkeyLogsSince, "Lost my last slot during slot migration.", "Configuration change detected."), m.labelWithShard(to))
	m.emitEvent(event.ClusterFollow, "node", to.id)
	m.dropHistory()
	if m.me.isMaster() {
		m.replicate(to)
		return
	}
	// The node is applying its old master's stream, so it can't drop that link now. The next tick tells it.
	m.becomeReplica(to)
	m.masterAddr = address{}
}

func (st *slotTable) logLastSlotLost(to *node) {
	if st.me.isMaster() {
		st.logValkeyOnly("My last slot was migrated to node %s. I am now an empty primary.", st.labelWithShard(to))
	}
}

// tracksOpenSlots reports whether the marks of open slots follow what happens in the cluster. Only a replica of Valkey has any marks.
func (st *slotTable) tracksOpenSlots() bool {
	return st.version.Behaves(replicatedMovesSince) || st.me.isReplica()
}

// updateOpenSlotOnClaim updates the marks of a slot that a master has just taken, by a failover or by the end of a move.
func (st *slotTable) updateOpenSlotOnClaim(s int, by *node) {
	if to := st.migrating[s]; to != nil && by.shardID != st.me.shardID {
		st.logValkeyOnly("Slot %d is no longer being migrated to node %s.", s, st.labelWithShard(to))
		delete(st.migrating, s)
	}
	switch from := st.importing[s]; {
	case from == nil || from == by:
	case from.shardID == by.shardID:
		st.logValkeyOnly("Failover occurred in migration source. Update importing source for slot %d to node %s.", s, st.labelWithShard(by))
		st.importing[s] = by
	default:
		st.logValkeyOnly("Slot %d is no longer being imported from node %s.", s, st.labelWithShard(from))
		delete(st.importing, s)
	}
}

// updateOpenSlotOnUnclaim updates the marks of a slot that a master does not claim. That master may have replaced the target of a move, or be the
// source of a move that it considers finished.
func (m *Machine) updateOpenSlotOnUnclaim(s int, by *node, epoch uint64) {
	if to := m.slots.migrating[s]; to != nil && to != by && to.shardID == by.shardID && (to.configEpoch < epoch || to.isReplica()) {
		m.logValkeyOnly("Failover occurred in migration target. Slot %d is now being migrated to node %s.", s, m.labelWithShard(by))
		m.slots.migrating[s] = by
		m.scheduleSave(true)
	}
	if !m.me.isMaster() || m.slots.importing[s] != by {
		return
	}
	m.logValkeyOnly("Slot %d is no longer being imported from node %s; Clear my importing source for the slot.", s, m.labelWithShard(by))
	delete(m.slots.importing, s)
	m.scheduleSave(true)
	if m.slots.owners.of(s) != m.me {
		m.slots.move(s, m.me)
		m.bumpEpoch()
		m.pending.updateHealth = true
		m.slots.emitMoved(m.me, singleSlot(s))
	}
}
