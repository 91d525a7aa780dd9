package cli

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/node/redis/slot"
)

// slotState is what the masters say about a slot that needs fixing.
type slotState struct {
	slot   int
	keys   map[*clusterMember]int
	owners []*clusterMember // they claim it, or have keys in it
	owner  *clusterMember   // the only one of those, or else the master with the most keys
}

// checkUnreachable refuses to fix slots without all masters. Like redis-cli, it also counts a dead master that has been replaced.
func (m *clusterManager) checkUnreachable() error {
	switch {
	case (m.unreachableMasters == 0 || m.cluster.fixUnreachable) && len(m.masters()) > 0:
		return nil
	case len(m.uncoveredSlots()) == 0:
		return m.fail("*** Unreachable masters: %d. The other masters own all slots, as after a failover. "+
			"Repeat the command with --cluster-fix-with-unreachable-masters. Keys that only an unreachable master has are then lost.", m.unreachableMasters)
	}
	return m.fail("*** Fixing slots with %d unreachable masters is dangerous: their slots would go to other masters, without the keys. "+
		"Start them or fail over, or accept the data loss with --cluster-fix-with-unreachable-masters.", m.unreachableMasters)
}

// announceOwners tells importing masters who owns the open slots. Such a master ignores the claims of a replica that has replaced the source.
// It then answers CLUSTERDOWN, even to MIGRATE, until it knows a working owner for each of the slots. Redis's own redis-cli fails there.
func (m *clusterManager) announceOwners(open []int) error {
	if err := m.checkUnreachable(); err != nil {
		return err
	}
	for _, n := range m.masters() {
		told := false
		for _, s := range open {
			owners := filter(m.masters(), func(o *clusterMember) bool { return o.Slots.Has(s) })
			if n.Importing[s] == "" || len(owners) != 1 || n.knownNodes.Find(owners[0].ID).Slots.Has(s) {
				continue
			}
			m.printColored(colorHeading, ">>> Telling %s that %s owns slot %d", n.addr, owners[0].addr, s)
			if err := n.admin.SetSlots(m.ctx, []int{s}, "NODE", owners[0].ID); err != nil {
				return err
			}
			told = true
		}
		if told { // if it stays down for another reason, the next command says so
			m.poll(clusterUpTimeout, func() bool {
				info, err := m.call(n, "CLUSTER", "INFO")
				return err != nil || strings.Contains(info.Text, "cluster_state:ok")
			})
		}
	}
	return nil
}

// clusterUpTimeout is a little more than the longest that a master waits before it serves again.
const clusterUpTimeout = 6 * time.Second

func (m *clusterManager) inspectSlot(number int) (slotState, error) {
	s, masters := slotState{slot: number, keys: map[*clusterMember]int{}}, m.masters()
	if err := m.checkUnreachable(); err != nil {
		return s, err
	}
	for _, n := range masters {
		keys, err := n.admin.CountKeys(m.ctx, number)
		if err != nil {
			return s, err
		}
		if s.keys[n] = keys; keys > 0 || n.Slots.Has(number) {
			s.owners = append(s.owners, n)
		}
	}
	if len(s.owners) > 0 {
		masters = s.owners
	}
	s.owner = slices.MaxFunc(masters, func(a, b *clusterMember) int { return s.keys[a] - s.keys[b] })
	return s, nil
}

// fixOpenSlot closes a slot at the master that redis-cli would choose. A half-moved slot goes to the one with the most keys.
func (m *clusterManager) fixOpenSlot(number int) error {
	s, err := m.inspectSlot(number)
	if err != nil {
		return err
	}
	m.printColored(colorHeading, ">>> Fixing open slot %d", number)
	migrating := filter(m.masters(), func(n *clusterMember) bool { return n.Migrating[number] != "" })
	importing := filter(m.masters(), func(n *clusterMember) bool { return n.Importing[number] != "" })
	for _, n := range migrating {
		m.printColored(colorPlain, "Set as migrating in: %s", n.addr)
	}
	for _, n := range importing {
		m.printColored(colorPlain, "Set as importing in: %s", n.addr)
	}
	switch target := findMember(importing, s.owner.Migrating[number]); {
	case len(s.owners) != 1:
		m.printColored(colorHeading, ">>> No single clear owner for the slot, selecting an owner by # of keys...")
		m.printColored(colorWarning, "*** Configuring %s as the slot owner", s.owner.addr)
	case len(migrating) == 1 && len(importing) == 1:
		m.printColored(colorHeading, ">>> Case 1: Moving slot %d from %s to %s", number, migrating[0].addr, importing[0].addr)
		s.owner = importing[0]
	case len(migrating) == 0:
		m.printColored(colorHeading, ">>> Case 2: Moving all the %d slot keys to its owner %s", number, s.owner.addr)
	case target != nil:
		m.printColored(colorHeading, ">>> Case 3: Moving slot %d from %s to %s and closing it on all the other importing nodes.",
			number, s.owner.addr, target.addr)
		s.owner = target
	case len(importing) > 0:
		m.printColored(colorHeading, ">>> Case 3: Closing slot %d on both migrating and importing nodes.", number)
	default:
		m.printColored(colorHeading, ">>> Case 4: Closing slot %d on %s", number, migrating[0].addr)
	}
	return m.settleSlot(s)
}

// settleSlot leaves a slot closed, with all its keys at s.owner.
func (m *clusterManager) settleSlot(s slotState) (err error) {
	others := without(m.masters(), s.owner)
	for _, n := range filter(others, func(n *clusterMember) bool { return s.keys[n] > 0 }) {
		if err := m.migration(s.slot, n, s.owner).Check(m.ctx); err != nil {
			return err
		}
	}
	rivals := filter(others, func(n *clusterMember) bool { return n.Slots.Has(s.slot) })
	if len(rivals) == 1 && !s.owner.Slots.Has(s.slot) {
		err = m.moveAndPrint(s.slot, rivals[0], s.owner, m.moveSlot)
		others = without(others, rivals[0])
	} else if len(rivals) > 0 || !s.owner.Slots.Has(s.slot) {
		err = s.owner.admin.Seize(m.ctx, s.slot, adminNodes(others))
	}
	s.owner.Slots.Add(s.slot, s.slot)
	set := func(n *clusterMember, state ...string) {
		if err == nil {
			err = n.admin.SetSlots(m.ctx, []int{s.slot}, state...)
		}
	}
	// Clients may have been sent to an importing master since the keys were counted.
	holders := filter(others, func(n *clusterMember) bool { return s.keys[n] > 0 || n.Importing[s.slot] != "" })
	for _, n := range holders { // MIGRATE needs the mark, and so does the next fix if this one is interrupted
		set(n, "IMPORTING", s.owner.ID)
	}
	set(s.owner, "STABLE")
	for _, n := range others {
		if err == nil && slices.Contains(holders, n) {
			err = m.moveAndPrint(s.slot, n, s.owner, m.moveKeys)
		}
		set(n, "STABLE")
	}
	return err
}

// fixCoverage finds masters for the slots that have none. Like redis-cli, it asks even with --cluster-yes.
func (m *clusterManager) fixCoverage(uncovered []int) error {
	var groups [3][]slotState // with keys on no master, on one, and on several
	for _, number := range uncovered {
		s, err := m.inspectSlot(number)
		if err != nil {
			return err
		}
		kind, masters := min(len(s.owners), 2), m.masters()
		if kind == 0 { // node IDs are random, and they repeat in a seeded lab
			s.owner = masters[slot.Of(fmt.Append(nil, masters[0].ID, number))%len(masters)]
		}
		groups[kind] = append(groups[kind], s)
	}
	m.printColored(colorHeading, ">>> Fixing slots coverage...")
	fixed, result := 0, errAlreadyReported
	for kind, text := range []struct{ keys, fix string }{
		{"no keys across the cluster", "covering with a random node"},
		{"keys in just one node", "covering with those nodes"},
		{"keys in multiple nodes", "moving keys into a single node"},
	} {
		var set slot.Set
		for _, s := range groups[kind] {
			set.Add(s.slot, s.slot)
		}
		question := fmt.Sprintf("The following uncovered slots have %s:\n%s\nFix these slots by %s?", text.keys, formatSlots(&set), text.fix)
		if set.Len() == 0 || !m.confirm(question) {
			continue
		}
		fixed += set.Len()
		for _, s := range groups[kind] {
			m.printColored(colorHeading, ">>> Covering slot %d with %s", s.slot, s.owner.addr)
			if result = m.settleSlot(s); result != nil {
				return result
			}
		}
	}
	if result == nil && fixed < len(uncovered) { // redis-cli exits with 0 here too
		m.printColored(colorWarning, "[WARNING] %d slots are still not covered.", len(uncovered)-fixed)
	}
	return result
}
