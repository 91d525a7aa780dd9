package sentinel

import (
	"strconv"
	"time"

	"redislab/node/resp"
)

// link is how we reach an instance: a connection for commands and, for masters and replicas, another one for messages. If a sentinel
// monitors several of our masters, its instances share one link.
type link struct {
	commandConn, pubsubConn *conn
	refCount                int
	disconnected            bool
	lastReconnectAt         time.Time
	lastPubsubActivityAt    time.Time
	pingPendingSince        time.Time // time of the oldest unanswered PING, zero if there is none
	lastPingAt              time.Time
	lastValidReplyAt        time.Time     // last acceptable reply to PING
	lastPongAt              time.Time     // last reply to PING of any kind
	initialAge              time.Duration // Config.Age until the first reply to PING, then 0
}

// conn is a connection that the shell was asked to make.
type conn struct {
	id        ConnID
	link      *link
	owner     *instance // of a subscribing connection: the instance whose messages arrive
	localAddr string
	openedAt  time.Time
	pending   []pendingCommand
}

// connTable holds the open connections. It sends commands on them and closes them.
type connTable struct {
	byID   map[ConnID]*conn
	lastID ConnID
	emit   func(Output)
}

// pendingCommand is a command that has no reply yet.
type pendingCommand struct {
	purpose Purpose
	target  *instance
}

func (m *Machine) newLink() *link {
	l := &link{refCount: 1, disconnected: true}
	l.resetTimes(m.now)
	return l
}

// resetTimes resets the clocks. It counts a PING as sent, so that an instance that never answers is found to be down.
func (l *link) resetTimes(now time.Time) {
	l.pingPendingSince, l.lastValidReplyAt, l.lastPongAt = now, now, now
	l.lastPingAt = time.Time{}
}

// pendingCount returns the number of commands without a reply.
func (l *link) pendingCount() int {
	n := 0
	for _, c := range []*conn{l.commandConn, l.pubsubConn} {
		if c == nil {
			continue
		}
		for _, e := range c.pending {
			if e.purpose != Subscribe {
				n++
			}
		}
	}
	return n
}

func (t *connTable) close(c *conn) {
	if c == nil {
		return
	}
	t.detach(c)
	t.emit(Close{Conn: c.id})
}

// detach removes a connection from its link.
func (t *connTable) detach(c *conn) {
	delete(t.byID, c.id)
	if c.link.commandConn == c {
		c.link.commandConn = nil
	} else {
		c.link.pubsubConn = nil
	}
	c.link.disconnected = true
}

func (t *connTable) closeLink(l *link) {
	t.close(l.commandConn)
	t.close(l.pubsubConn)
}

// releaseInstance gives up an instance. It closes the link if no other instance shares it.
func (t *connTable) releaseInstance(inst *instance) {
	inst.removed = true
	if inst.link.refCount--; inst.link.refCount == 0 {
		t.closeLink(inst.link)
	}
	if g := inst.group; g.promotedReplica == inst {
		g.promotedReplica = nil
	}
}

// shareLink makes a sentinel use the link that exists for another master.
func (m *Machine) shareLink(p *instance) {
	if p.link.refCount > 1 {
		return
	}
	for _, g := range m.groups {
		if g == p.group {
			continue
		}
		if other := g.peerByRunID(p.runID); other != nil {
			m.conns.closeLink(p.link)
			p.link = other.link
			p.link.refCount++
			return
		}
	}
}

// reconnect requests the connections that are missing, at most once per ping period.
func (m *Machine) reconnect(inst *instance) {
	l := inst.link
	if !l.disconnected || inst.addr.Port == 0 || m.now.Sub(l.lastReconnectAt) < m.timing.PingPeriod {
		return
	}
	l.lastReconnectAt = m.now.Add(-l.initialAge)
	if l.commandConn == nil {
		if a, err := m.resolveAddr(inst.addr.Host, inst.addr.Port, false); err == nil && m.options.ResolveHostnames {
			inst.addr = a // the name may have another address by now
		}
	}
	if inst.addr.IP == "" {
		m.emitEvent(Debug, "-cmd-link-reconnection", inst, " #Can't resolve %s", inst.addr.Host)
		return
	}
	if l.commandConn == nil {
		l.commandConn = m.dial(inst, false)
		m.sendPing(inst)
	}
	if l.pubsubConn == nil && inst.role != Peer {
		l.pubsubConn, l.lastPubsubActivityAt = m.dial(inst, true), m.now
		m.conns.sendOn(l.pubsubConn, inst, Subscribe, "SUBSCRIBE", helloChannel)
	}
	l.disconnected = false
}

// dial requests a connection, and sends the commands that every connection begins with.
func (m *Machine) dial(inst *instance, subscribe bool) *conn {
	m.conns.lastID++
	c := &conn{id: m.conns.lastID, link: inst.link, openedAt: m.now}
	kind := "cmd"
	if subscribe {
		c.owner, kind = inst, "pubsub"
	}
	m.conns.byID[c.id] = c
	m.emit(Dial{Conn: c.id, IP: inst.addr.IP, Port: inst.addr.Port, Subscribe: subscribe,
		Role: inst.role, Master: inst.group.name, Instance: inst.name})
	if user, pass := m.credentials(inst); pass != "" && user != "" {
		m.conns.sendOn(c, inst, Setup, "AUTH", user, pass)
	} else if pass != "" {
		m.conns.sendOn(c, inst, Setup, "AUTH", pass)
	}
	m.conns.sendOn(c, inst, Setup, "CLIENT", "SETNAME", "sentinel-"+m.myID[:min(8, len(m.myID))]+"-"+kind)
	return c
}

// credentials returns the user and password for an instance. For masters and replicas, they are in the master's settings. All sentinels
// share one password.
func (m *Machine) credentials(inst *instance) (user, pass string) {
	switch {
	case inst.role != Peer:
		return inst.group.AuthUser, inst.group.AuthPass
	case m.options.Pass != "":
		return m.options.User, m.options.Pass
	}
	return "", m.cfg.RequirePass
}

// send sends a command on an instance's command connection. It returns false if there is none.
func (t *connTable) send(inst *instance, purpose Purpose, command string, args ...string) bool {
	if inst.link.commandConn == nil {
		return false
	}
	t.sendOn(inst.link.commandConn, inst, purpose, command, args...)
	return true
}

func (t *connTable) sendOn(c *conn, inst *instance, purpose Purpose, command string, args ...string) {
	c.pending = append(c.pending, pendingCommand{purpose, inst})
	t.emit(Send{Conn: c.id, Args: append([]string{inst.group.renamedCommand(command)}, args...), For: purpose})
}

// sendSlaveOf makes an instance follow a master, or makes it a master if master is nil. A transaction ensures that either all or nothing
// happens: the instance also saves its configuration, and closes its clients' connections so that they ask for the master again. INFO shows
// whether it has worked.
func (m *Machine) sendSlaveOf(inst *instance, master *Addr) bool {
	host, port := "NO", "ONE"
	if master != nil {
		host, port = m.options.announcedHost(*master), strconv.Itoa(master.Port)
	}
	var commands [][]string
	if inst.handover == handoverRunning {
		commands = append(commands, []string{"FAILOVER", "ABORT"})
	}
	commands = append(commands, []string{"SLAVEOF", host, port})
	return m.conns.sendTransaction(inst, append(commands, roleChangedCommands()...)...)
}

// roleChangedCommands returns the commands that make a server save its role and disconnect its clients.
func roleChangedCommands() [][]string {
	return [][]string{{"CONFIG", "REWRITE"}, {"CLIENT", "KILL", "TYPE", "normal"}, {"CLIENT", "KILL", "TYPE", "pubsub"}}
}

// sendTransaction sends commands between MULTI and EXEC. It returns false if there is no connection.
func (t *connTable) sendTransaction(inst *instance, commands ...[]string) bool {
	t.send(inst, Reconfigure, "MULTI")
	for _, c := range commands {
		t.send(inst, Reconfigure, c[0], c[1:]...)
	}
	return t.send(inst, Reconfigure, "EXEC")
}

func (t *connTable) onLinkUp(in LinkUp) {
	if c := t.byID[in.Conn]; c != nil {
		c.localAddr = in.Local
	}
}

func (t *connTable) onLinkDown(in LinkDown) {
	if c := t.byID[in.Conn]; c != nil {
		t.detach(c)
	}
}

// handleReply passes a value to whoever waits for it.
func (m *Machine) handleReply(in Reply) {
	c := m.conns.byID[in.Conn]
	if c == nil {
		return
	}
	if c.owner != nil && (len(c.pending) == 0 || c.pending[0].purpose == Subscribe) {
		m.handleMessage(c, in.Value)
		return
	}
	if len(c.pending) == 0 {
		return
	}
	e := c.pending[0]
	c.pending = c.pending[1:]
	switch {
	case e.target.removed && e.purpose != Ping:
	case e.purpose == Ping:
		m.handlePong(c.link, e.target, in.Value)
	case e.purpose == Info && in.Value.Is(resp.BulkString):
		m.handleInfo(e.target, in.Value.Text)
	case e.purpose == Publish && in.Value.Kind != resp.SimpleError:
		e.target.lastHelloSentAt = m.now // after an error, the next tick tries again
	case e.purpose == AskDown:
		m.handleDownReply(e.target, in.Value)
	}
}

// handleMessage processes what arrives on a subscribing connection. Our own hellos come back too, which shows that the connection works.
func (m *Machine) handleMessage(c *conn, v resp.Value) {
	if v.Kind == resp.SimpleError { // SUBSCRIBE was refused for lack of a password: as in Redis, that ends the connection
		m.conns.close(c)
		return
	}
	c.pending = nil // SUBSCRIBE has been answered
	if c.owner.removed {
		return
	}
	c.link.lastPubsubActivityAt = m.now
	if len(v.Items) == 3 && v.Items[0].Text == "message" && v.Items[2].Is(resp.BulkString) {
		m.handleHelloMessage(v.Items[2].Text)
	}
}

// dropConnections closes the connections to a master and its replicas, so that they are made again with another password.
func (t *connTable) dropConnections(g *masterGroup) {
	t.closeLink(g.link)
	for _, r := range g.replicas {
		t.closeLink(r.link)
	}
}

// dropPeerConnections closes the connections to other sentinels.
func (m *Machine) dropPeerConnections() {
	for _, g := range m.groups {
		for _, p := range g.peers {
			if !p.link.disconnected {
				m.conns.closeLink(p.link)
			}
		}
	}
}
