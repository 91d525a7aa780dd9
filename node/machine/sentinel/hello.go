package sentinel

import "strings"

// helloMessage is what sentinels tell each other through masters and replicas, and directly.
type helloMessage struct {
	ip          string
	port        int
	runID       string
	epoch       uint64
	masterName  string // of the master
	masterIP    string
	masterPort  int
	configEpoch uint64
}

func parseHello(payload string) (h helloMessage, ok bool) {
	w := strings.Split(payload, ",")
	if len(w) != 8 || !isValidRunID(w[2]) || !isValidHost(w[0]) || !isValidHost(w[5]) {
		return h, false
	}
	return helloMessage{ip: w[0], port: atoi(w[1]), runID: w[2], epoch: parseEpoch(w[3]),
		masterName: w[4], masterIP: w[5], masterPort: atoi(w[6]), configEpoch: parseEpoch(w[7])}, true
}

// handleHelloMessage processes a message from the hello channel. It ignores our own messages, which come back too.
func (m *Machine) handleHelloMessage(payload string) {
	if !strings.Contains(payload, m.myID) {
		m.applyHello(payload)
	}
}

// applyHello processes another sentinel's message, which may tell us of a new sentinel, a newer epoch or a newer configuration. It ignores
// messages about masters that we don't monitor.
func (m *Machine) applyHello(payload string) {
	h, ok := parseHello(payload)
	if !ok {
		return
	}
	g := m.groupByName(h.masterName)
	if g == nil {
		return
	}
	p := m.findOrAddPeer(g, h)
	if h.epoch > m.epoch {
		m.adoptEpoch(g, h.epoch)
	}
	if p == nil {
		return
	}
	if g.configEpoch < h.configEpoch {
		m.adoptConfig(g, p, h)
	}
	p.lastHelloAt = m.now
}

func (m *Machine) adoptEpoch(g *masterGroup, epoch uint64) {
	m.epoch = epoch
	m.requestSave()
	m.emitEventText(Warning, "+new-epoch", g.instance, "%d", m.epoch)
}

// findOrAddPeer returns the sentinel that said hello. If we don't know it at this address, it is new, it has moved, or it has replaced another
// sentinel at this address, which must be gone.
func (m *Machine) findOrAddPeer(g *masterGroup, h helloMessage) *instance {
	addr, err := m.resolveAddr(h.ip, h.port, true)
	if err != nil {
		return nil
	}
	if p := g.peerByRunID(h.runID); p != nil && p.addr.same(addr) {
		return p
	}
	moved := m.removePeer(g, h.runID)
	if moved {
		m.emitEvent(Notice, "+sentinel-address-switch", g.instance, " ip %s port %d for %s", h.ip, h.port, h.runID)
	} else {
		m.removePeerAt(g, addr)
	}
	p := m.addPeer(g, h.ip, h.port, h.runID)
	if p == nil {
		return nil
	}
	if moved {
		m.updatePeerAddress(p)
	} else {
		m.emitEvent(Notice, "+sentinel", p, "")
	}
	m.requestSave()
	return p
}

// removePeerAt forgets, for all masters, the sentinel that used to have this address.
func (m *Machine) removePeerAt(g *masterGroup, addr Addr) {
	for _, p := range g.peers {
		if !p.addr.same(addr) {
			continue
		}
		m.emitEvent(Notice, "+sentinel-invalid-addr", p, "")
		for _, other := range m.groups {
			m.removePeer(other, p.runID)
		}
		return
	}
}

// updatePeerAddress updates a sentinel's address for the other masters too, and closes connections to the old address.
func (m *Machine) updatePeerAddress(p *instance) {
	changed := 0
	for _, g := range m.groups {
		other := g.peerByRunID(p.runID)
		if other == nil {
			continue
		}
		m.conns.closeLink(other.link)
		if other != p {
			other.addr = p.addr
			changed++
		}
	}
	if changed > 0 {
		m.emitEvent(Notice, "+sentinel-address-update", p, " %d additional matching instances", changed)
	}
}

// adoptConfig adopts a newer configuration of the master.
func (m *Machine) adoptConfig(g *masterGroup, p *instance, h helloMessage) {
	g.configEpoch = h.configEpoch
	if h.masterPort == g.addr.Port && m.sameHost(g.addr, h.masterIP) {
		m.requestSave() // Redis keeps it only in memory, and returns to the old epoch after a restart
		return
	}
	m.emitEvent(Warning, "+config-update-from", p, "")
	m.emitSwitchMaster(g, h.masterIP, h.masterPort)
	old := g.addr
	m.switchMaster(g, h.masterIP, h.masterPort)
	m.scheduleReconfigScript(g, "observer", old, g.addr)
}

func (m *Machine) emitSwitchMaster(g *masterGroup, host string, port int) {
	m.emitEventText(Warning, "+switch-master", g.instance, "%s %s %d %s %d", g.name, m.options.announcedHost(g.addr), g.addr.Port, host, port)
}
