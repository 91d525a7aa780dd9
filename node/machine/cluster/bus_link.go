package cluster

import "redislab/node/redis/bus"

// link is a connection of the bus. Each node makes one to each other node for its PINGs, and the answers come back on the same one. So
// there are two connections between two nodes: node.link, which we made, and node.inboundLink, which the other node made.
type link struct {
	conn      ConnID
	node      *node // nil until we know who made it
	inbound   bool  // the other side made it
	up        bool
	createdAt int64
	remoteIP  string // IP address of the other side, for inbound links only
	localIP   string // our own IP address

	readsExtensions bool // a packet on it had ExtData
}

// linkTable holds the connections of the bus, and counts their traffic.
type linkTable struct {
	*core
	byConn     map[ConnID]*link
	lastConnID ConnID
	stats      busStats
}

func (t *linkTable) nextID() ConnID {
	t.lastConnID++
	return t.lastConnID
}

func (t *linkTable) accept(in Accepted) {
	t.byConn[in.Conn] = &link{conn: in.Conn, inbound: true, up: true, createdAt: t.now, remoteIP: in.Remote, localIP: in.Local}
}

// dial connects to a node.
func (t *linkTable) dial(n *node) {
	l := &link{conn: t.nextID(), node: n, createdAt: t.now}
	t.byConn[l.conn] = l
	n.link = l
	t.emit(Dial{Conn: l.conn, IP: n.ip, Port: n.busPort, Node: n.id})
}

// onLinkUp begins a new connection with a PING, or with a MEET if the node doesn't know us yet.
func (m *Machine) onLinkUp(in LinkUp) {
	l := m.links.byConn[in.Conn]
	if l == nil || l.inbound {
		return
	}
	l.up, l.localIP = true, in.Local
	n := l.node
	kind, pending := bus.Ping, n.pingSentAt
	if n.hasFlag(bus.SendMeet) {
		kind = bus.Meet
	}
	m.sendPing(l, kind)
	if pending != 0 {
		n.pingSentAt = pending // we have been waiting for an answer since then
	}
	if !m.version.Behaves(valkeyBusSince) { // Valkey repeats MEET on each new connection until it knows the node
		n.flags &^= bus.SendMeet
	}
	m.log(Debug, "Connecting with Node %s at %s:%d", n.id, n.ip, n.busPort)
}

// handshakeTimeout returns how long a handshake may take, in milliseconds.
func (t *linkTable) handshakeTimeout() int64 { return max(t.nodeTimeoutMs(), 1000) }

// repeatMeet sends MEET to a node that does not connect to us. It may have given up its side of the handshake, and then doesn't know us.
func (m *Machine) repeatMeet(n *node) {
	if n.inboundLink != nil || n.link == nil || !n.link.up || !n.capabilities.isValkey9 || !m.version.Behaves(valkey9BusSince) ||
		n.hasFlag(bus.InHandshake|bus.SendMeet|bus.PFail|bus.Failed) || m.now-max(n.createdAt, n.inboundLostAt, n.meetSentAt) <= m.links.handshakeTimeout() {
		return
	}
	n.flags |= bus.SendMeet
	m.log(Notice, "Sending MEET packet to node %s because there is no inbound link for it", m.nodeLogName(n))
	m.sendPing(n.link, bus.Meet)
}

// acceptRepeatedMeet connects again to a known node that has sent MEET, because our connection does not reach it.
func (t *linkTable) acceptRepeatedMeet(n *node) {
	if n.link != nil && t.now-n.createdAt > t.handshakeTimeout() && t.version.Behaves(valkey9BusSince) {
		t.log(Notice, "Freeing outbound link to node %s after receiving a MEET packet from this known node", t.nodeLogName(n))
		t.close(n.link)
	}
}

// onLinkDown forgets a connection that has ended. The next tick makes a new one.
func (t *linkTable) onLinkDown(in LinkDown) {
	l := t.byConn[in.Conn]
	if l == nil {
		return
	}
	if n := l.node; !l.up && n != nil {
		t.log(Verbose, "Connection with Node %s at %s:%d failed: %s", n.id, n.ip, n.busPort, in.Err)
	}
	t.drop(l)
}

// close closes a connection. l may be nil.
func (t *linkTable) close(l *link) {
	if l != nil {
		t.emit(Close{l.conn})
		t.drop(l)
	}
}

func (t *linkTable) drop(l *link) {
	delete(t.byConn, l.conn)
	if n := l.node; n != nil {
		if n.link == l {
			n.link = nil
		}
		if n.inboundLink == l {
			n.inboundLink, n.inboundLostAt = nil, t.now
		}
	}
}

// enforceSendLimit closes a connection if too much data is waiting to be sent on it (cluster-link-sendbuf-limit).
func (t *linkTable) enforceSendLimit(l *link) {
	if l == nil {
		return
	}
	used := t.data.Queued(l.conn)
	if used <= t.options.LinkSendBufferLimit {
		return
	}
	direction := "to"
	if l.inbound {
		direction = "from"
	}
	t.log(Warning, "Freeing cluster link(%s node %s, used memory: %d) due to exceeding send buffer memory limit.", direction, l.node.id, used)
	t.close(l)
	t.stats.linksOverLimit++
}

// KillLinks closes the connection that we made to a node, the one that it made to us, or both. It reports whether we know the node. DEBUG
// CLUSTERLINK KILL uses it.
func (m *Machine) KillLinks(id string, to, from bool) bool {
	n := m.byID[id]
	if n == nil {
		return false
	}
	if to {
		m.links.close(n.link)
	}
	if from {
		m.links.close(n.inboundLink)
	}
	return true
}

func (t *linkTable) send(l *link, p *bus.Packet) {
	if l == nil {
		return
	}
	t.stats.sent[p.Type]++
	t.stats.bytesSent.add(p)
	t.emit(Send{Conn: l.conn, Packet: p})
}

// broadcast sends a packet to all nodes that we are connected to.
func (t *linkTable) broadcast(p *bus.Packet) {
	for _, n := range t.nodes {
		if n != t.me && !n.hasFlag(bus.InHandshake) {
			t.send(n.link, p)
		}
	}
}
