package cluster

import (
	"cmp"
	"fmt"
	"strconv"

	"redislab/node/redis/bus"
	"redislab/node/redis/event"
	"redislab/node/redis/version"
)

// receive processes a packet.
func (m *Machine) receive(in Received) {
	l, p := m.links.byConn[in.Conn], in.Packet
	if l == nil || int(p.Type) >= len(m.links.stats.received) {
		return
	}
	m.links.stats.received[p.Type]++
	if p.Ignored != "" {
		if p.Loud() {
			m.log(Warning, "%s", p.Ignored)
		}
		return
	}
	m.links.stats.bytesReceived.add(p)
	if p.Light {
		m.links.receiveLightPublish(l, p)
		return
	}
	sender := m.byID[p.Sender]
	if sender != nil && l.node == nil {
		m.links.close(sender.inboundLink) // it has connected again: the other connection is most likely the older one
		l.node, sender.inboundLink = sender, l
	}
	l.readsExtensions = l.readsExtensions || p.MFlags&bus.ExtData != 0
	if sender != nil {
		m.updateSender(sender, p)
	}
	switch p.Type {
	case bus.Ping, bus.Pong, bus.Meet:
		m.receivePing(l, sender, p)
	case bus.Fail:
		m.failures.receiveFail(sender, p)
	}
	if sender == nil {
		return
	}
	switch p.Type {
	case bus.Publish, bus.PublishShard:
		m.emit(Publish{Channel: p.Channel, Message: p.Message, Sharded: p.Type == bus.PublishShard})
	case bus.AuthRequest:
		m.maybeGrantVote(sender, p)
	case bus.AuthAck:
		m.election.receiveVote(sender, p)
	case bus.MFStart:
		m.pauseForFailover(l, sender)
	case bus.Update:
		m.receiveUpdate(sender, p.Update)
	}
}

// updateSender processes what every packet says about its sender.
func (m *Machine) updateSender(sender *node, p *bus.Packet) {
	sender.dataReceivedAt, sender.seesMasterFailed = m.now, p.Flags&bus.MasterFailed != 0
	if sender.hasFlag(bus.InHandshake) {
		return
	}
	m.currentEpoch = max(m.currentEpoch, p.CurrentEpoch)
	if p.ConfigEpoch > sender.configEpoch {
		sender.configEpoch = p.ConfigEpoch
		if !sender.isReplica() { // its line in nodes.conf has its master's epoch
			m.scheduleSave(true)
		}
		if p.Master == "" {
			m.election.restartIfLost(sender)
		}
	}
	sender.replOffset = p.Offset
	m.manualFailover.receiveOffset(sender, p)
}

// receivePing processes a PING, PONG or MEET.
func (m *Machine) receivePing(l *link, sender *node, p *bus.Packet) {
	if l.node != nil {
		l.node.recordCapabilities(p)
	}
	if sender != nil && sender.hasFlag(bus.SendMeet) && m.version.Behaves(valkeyBusSince) {
		sender.flags &^= bus.SendMeet
		m.logValkeyOnly("Successfully completed handshake with %s", m.nodeLogName(sender))
	}
	if p.Type != bus.Pong {
		m.links.learnOwnAddress(l, p)
		if sender == nil && p.Type == bus.Meet {
			m.acceptMeet(l, p)
		} else if p.Type == bus.Meet && l.inbound {
			m.links.acceptRepeatedMeet(sender)
		}
		m.sendPing(l, bus.Pong)
	}
	if !l.inbound && !m.identifyPeer(l, sender, p) {
		return
	}
	if sender != nil {
		sender.flags = sender.flags&^bus.NoFailover | p.Flags&bus.NoFailover
		if p.Type == bus.Ping && !sender.hasFlag(bus.InHandshake) && m.updateAddress(sender, l, p) {
			m.configChanged(false)
		}
	}
	if !l.inbound && p.Type == bus.Pong {
		l.node.pongReceivedAt, l.node.pingSentAt = m.now, 0
		m.failures.clearFailure(l.node)
	}
	if sender == nil || m.isStalePacket(sender, p) {
		return
	}
	promoted := sender.isReplica() && p.Master == ""
	m.updateRole(sender, p)
	m.updateSlots(sender, p)
	if promoted && m.hasTakenOverEmptyShard(sender) {
		m.followNewOwner(sender)
	}
	if m.me.isMaster() && sender.isMaster() && p.ConfigEpoch == m.me.configEpoch {
		m.resolveEpochCollision(sender)
	}
	m.processGossip(sender, p.Gossip)
	m.applyExtensions(sender, p)
}

// isStalePacket reports whether a packet was sent before others that have arrived already: its sender has replaced its master, and the packet
// still calls it a replica of that master. Two nodes have two connections, on which packets can overtake each other. Redis reads all of its
// connections in the order in which data arrives, so it hardly ever sees this. Here, the node would lose its slots until its next packet.
func (m *Machine) isStalePacket(sender *node, p *bus.Packet) bool {
	return p.Master != "" && sender.isMaster() && p.Master == sender.replacedMasterID && p.ConfigEpoch < sender.configEpoch && m.now-sender.promotedAt < m.nodeTimeoutMs()
}

// learnOwnAddress finds out our own IP address: the one that others use to reach us.
func (t *linkTable) learnOwnAddress(l *link, p *bus.Packet) {
	if t.options.AnnounceIP != "" || l.localIP == "" || l.localIP == t.me.ip || p.Type != bus.Meet && t.me.ip != "" {
		return
	}
	t.me.ip = l.localIP
	t.logRoutine("IP address for this node updated to %s", t.me.ip)
	t.scheduleSave(false)
}

// acceptMeet begins a handshake with a node that wants us in its cluster. We learn its ID from its PONG.
func (m *Machine) acceptMeet(l *link, p *bus.Packet) {
	n := newNode(m.unusedID(), bus.InHandshake)
	n.createdAt = m.now
	n.ip, n.port, n.otherPort, n.busPort = sanitizeForNodesConf(p.IP), int(p.Port), int(p.PlainPort), int(p.BusPort)
	n.ip = cmp.Or(n.ip, l.remoteIP)
	m.add(n)
	m.scheduleSave(false)
	m.processGossip(nil, p.Gossip)
}

// identifyPeer checks who answers on a connection that we made, and completes a handshake. It reports whether the connection still exists.
func (m *Machine) identifyPeer(l *link, sender *node, p *bus.Packet) bool {
	n := l.node
	switch {
	case !n.hasFlag(bus.InHandshake):
		if n.id == p.Sender {
			return true
		}
		m.log(Debug, "PONG contains mismatching sender ID. About node %s added %d ms ago, having flags %d", n.id, m.now-n.createdAt, n.flags)
		n.flags |= bus.NoAddr
		n.ip, n.port, n.otherPort, n.busPort = "", 0, 0, 0
		m.links.close(l)
		m.scheduleSave(false)
		if !n.hasFlag(bus.Failed) && m.version.Behaves(fastElectionSince) { // nobody pings it any more, so it would never fail
			m.failures.declareFailed(n)
		}
		return false
	case sender != nil:
		m.log(Verbose, "Handshake: we already know node %s, updating the address if needed.", m.nodeLogName(sender))
		if m.updateAddress(sender, l, p) {
			m.configChanged(false)
		}
		m.removeNode(n)
		return false
	}
	m.log(Debug, "Renaming node %s into %s", n.id, p.Sender)
	m.rename(n, p.Sender)
	m.log(Debug, "Handshake with node %s completed.", n.id)
	n.flags = n.flags&^bus.InHandshake | p.Flags&(bus.Master|bus.Replica)
	m.scheduleSave(false)
	m.emitNodeEvent(n, m.me)
	return true
}

func (m *Machine) emitNodeEvent(n, by *node) {
	m.emitEvent(event.ClusterNode, "node", n.id, "addr", n.ip+":"+strconv.Itoa(n.port), "by", by.id)
}

// updateAddress adopts a node's new address, and closes the connection to the old one. It reports whether the address has changed.
func (m *Machine) updateAddress(n *node, l *link, p *bus.Packet) bool {
	if l == n.link {
		return false
	}
	ip := sanitizeForNodesConf(p.IP)
	ip = cmp.Or(ip, l.remoteIP)
	if ip == "" { // we made this connection ourselves
		ip = l.node.ip
	}
	if n.ip == ip && n.port == int(p.Port) && n.otherPort == int(p.PlainPort) && n.busPort == int(p.BusPort) {
		return false
	}
	n.ip, n.port, n.otherPort, n.busPort = ip, int(p.Port), int(p.PlainPort), int(p.BusPort)
	m.links.close(n.link)
	n.flags &^= bus.NoAddr
	m.logRoutine("Address updated for node %s, now %s:%d", m.nodeLogName(n), n.ip, n.port)
	if m.me.isReplica() && m.me.master == n {
		m.emitFollow(m.me.master)
	}
	return true
}

// updateRole updates whether a node is a master or a replica, and whose replica it is.
func (m *Machine) updateRole(n *node, p *bus.Packet) {
	masterID := p.Master
	if masterID == "" {
		m.markAsMaster(n)
		return
	}
	if n.isMaster() {
		m.logDemotion(n, m.byID[masterID], p.ConfigEpoch)
		m.inferFailover(n, m.byID[masterID], p.ConfigEpoch)
		m.slots.unassignAll(n)
		n.flags = n.flags&^(bus.Master|bus.MigrateTo) | bus.Replica
		m.configChanged(false)
		m.emitEvent(event.ClusterRole, "node", n.id, "role", "replica", "master", masterID)
	}
	if master := m.byID[masterID]; master != nil && n.master != master {
		m.logValkeyOnly("Node %s is now a replica of node %s", m.nodeLogName(n), m.labelWithShard(master))
		if n == m.me.master && master.shardID != n.shardID { // follow takes us along to the new shard
			m.dropHistory()
		}
		n.follow(master)
		m.scheduleSave(false)
		if m.version.Behaves(replicatedMovesSince) {
			m.leaveReplicaChain()
		}
	}
}

// inferFailover gives a master's slots to its replica when the master reports the failover before the replica does. Otherwise they would have
// no owner for a moment.
func (m *Machine) inferFailover(old, heir *node, epoch uint64) {
	if !m.version.Behaves(fastElectionSince) || heir == nil || heir == m.me || heir.master != old || epoch < max(old.configEpoch, heir.configEpoch) {
		return
	}
	if old.slotCount > 0 {
		m.log(Notice, "A failover occurred in shard %s; node %s lost %d slot(s) and failed over to node %s with a config epoch of %d",
			old.shardID, m.nodeLogName(old), old.slotCount, m.nodeLogName(heir), epoch)
	}
	m.markAsMaster(heir)
	heir.configEpoch = epoch
	m.slots.replacePeer(old, heir)
	m.slots.transfer(old, heir)
}

// logDemotion logs that a master has become a replica. master is nil if we don't know its new master.
func (m *Machine) logDemotion(n, master *node, epoch uint64) {
	switch {
	case !m.version.Behaves(version.Redis88 | valkeyLogsSince):
	case master == nil || master.shardID != n.shardID:
		m.log(Notice, "Node %s is no longer %s of shard %s; removed all %d slot(s) it used to own", m.nodeLogName(n), m.masterWord(), n.shardID, n.slotCount)
		if master != nil {
			m.log(Notice, "Node %s is now part of shard %s", m.nodeLogName(n), master.shardID)
		}
	case !m.version.Behaves(valkey9LogsSince):
		m.log(Notice, "A failover occurred in shard %s; node %s %s to node %s with a config epoch of %d", n.shardID, m.nodeLogName(n),
			byVersion(m.version, valkeyLogsSince, "failed over", fmt.Sprintf("lost %d slot(s)", n.slotCount)), m.nodeLogName(master), epoch)
	}
}

// markAsMaster makes a replica a master.
func (m *Machine) markAsMaster(n *node) {
	if n.isMaster() {
		return
	}
	m.logValkey9(Notice, "Reconfiguring node %s as primary for shard %s", m.nodeLogName(n), n.shardID)
	if n.master != nil {
		old := n.master.id
		n.detachFromMaster()
		if n != m.me {
			n.flags |= bus.MigrateTo
		}
		n.replacedMasterID, n.promotedAt = old, m.now
	}
	n.flags = n.flags&^bus.Replica | bus.Master
	if n == m.me {
		m.masterAddr = address{}
		m.emit(Promote{})
	}
	m.configChanged(false)
	m.emitEvent(event.ClusterRole, "node", n.id, "role", "master")
}

// updateSlots compares the slots that a node claims with what we know. It adopts what is newer, and corrects the node if its view is older.
func (m *Machine) updateSlots(sender *node, p *bus.Packet) {
	owner := sender.masterOrSelf()
	if owner == nil || owner.slots == p.Slots || *owner.slots == *p.Slots {
		return
	}
	if sender.isMaster() {
		m.logValkey9(Notice, "Mismatch in topology information for sender node %s", m.labelWithShard(sender))
		m.processSlotClaim(sender, p.ConfigEpoch, p.Slots)
	}
	ofOthers := p.Slots.Without(sender.slots)
	for s := range ofOthers.All() {
		o := m.slots.owners.of(s)
		if o == nil || m.slots.unclaimed.Has(s) || o.configEpoch <= p.ConfigEpoch {
			continue
		}
		m.log(Verbose, "Node %s has old slots configuration, sending an UPDATE message about %s", sender.id, o.id)
		m.sendUpdate(sender.link, o)
		return
	}
}

// receiveUpdate adopts who owns some slots, from a node that found our view to be outdated.
func (m *Machine) receiveUpdate(sender *node, u *bus.Ownership) {
	n := m.byID[u.ID]
	if n == nil || n.configEpoch >= u.ConfigEpoch {
		return
	}
	m.logValkey9(Notice, "Processing UPDATE message received from %s about node %s. old configEpoch %d, new configEpoch %d",
		m.labelWithShard(sender), m.labelWithShard(n), n.configEpoch, u.ConfigEpoch)
	m.markAsMaster(n)
	n.configEpoch = u.ConfigEpoch
	m.scheduleSave(true)
	m.processSlotClaim(n, u.ConfigEpoch, u.Slots)
}
