package cluster

import (
	"cmp"
	"strconv"

	"redislab/node/redis/bus"
	"redislab/node/redis/slot"
	"redislab/node/redis/version"
)

// State is the content of nodes.conf: what a node remembers about the cluster when it restarts.
type State struct {
	Nodes         []NodeState // one of them has the flag Myself
	CurrentEpoch  uint64
	LastVoteEpoch uint64
	Speaks        version.Version // decides the format of Text
	unknownVars   []string        // variables that Redis does not know
	shards        string          // the value of shardIDsVarName
}

// NodeState is a line of nodes.conf, and of CLUSTER NODES.
type NodeState struct {
	ID           string
	IP           string
	Port         int
	BusPort      int
	Hostname     string
	Flags        bus.Flags
	Master       string // ID of the master that it replicates, "" for none
	PingSent     int64  // milliseconds of Unix time, 0 if there is no unanswered PING
	PongReceived int64
	ConfigEpoch  uint64
	Connected    bool
	Slots        *slot.Set  // nil for none
	Open         []OpenSlot // only of Myself
	Aux
}

// OpenSlot is a slot that is being moved.
type OpenSlot struct {
	Slot      int
	Importing bool   // otherwise it is migrating
	Node      string // the source or the target
}

// Text returns the content of nodes.conf.
func (s State) Text() []byte {
	b := make([]byte, 0, 160*(len(s.Nodes)+1))
	for i := range s.Nodes {
		n := &s.Nodes[i]
		b = n.appendAddress(b)
		if s.Speaks.Writes(auxFieldsSince) {
			b = n.appendAux(b, s.Speaks)
		}
		b = append(n.appendStatus(b), '\n')
	}
	b = append(b, "vars currentEpoch "...)
	b = strconv.AppendUint(b, s.CurrentEpoch, 10)
	b = append(b, " lastVoteEpoch "...)
	b = strconv.AppendUint(b, s.LastVoteEpoch, 10)
	if s.Speaks.Offers(shardIDsSince) && !s.Speaks.Writes(auxFieldsSince) {
		b = s.appendShards(b)
	}
	return append(b, '\n')
}

// appendAddress appends the beginning of a node's line, up to its host name.
func (n *NodeState) appendAddress(b []byte) []byte {
	b = append(b, n.ID...)
	b = append(b, ' ')
	b = append(b, n.IP...)
	b = append(b, ':')
	b = strconv.AppendInt(b, int64(n.Port), 10)
	b = append(b, '@')
	b = strconv.AppendInt(b, int64(n.BusPort), 10)
	if n.Hostname != "" {
		b = append(append(b, ','), n.Hostname...)
	}
	return b
}

// appendStatus appends the rest of a node's line, from its flags on, without the newline.
func (n *NodeState) appendStatus(b []byte) []byte {
	b = append(b, ' ')
	b = append(b, n.Flags.String()...)
	b = append(b, ' ')
	b = append(b, cmp.Or(n.Master, "-")...)
	for _, t := range [...]int64{n.PingSent, n.PongReceived} {
		b = strconv.AppendInt(append(b, ' '), t, 10)
	}
	b = strconv.AppendUint(append(b, ' '), n.ConfigEpoch, 10)
	if n.Connected {
		b = append(b, " connected"...)
	} else {
		b = append(b, " disconnected"...)
	}
	if n.Slots != nil {
		for _, r := range n.Slots.Ranges() {
			b = append(append(b, ' '), r.String()...)
		}
	}
	for _, o := range n.Open {
		b = append(b, " ["...)
		b = strconv.AppendInt(b, int64(o.Slot), 10)
		if o.Importing {
			b = append(b, "-<-"...)
		} else {
			b = append(b, "->-"...)
		}
		b = append(append(b, o.Node...), ']')
	}
	return b
}

// sanitizeForNodesConf returns s, a name or an address that came over the bus, if it can be written to nodes.conf. Otherwise it returns "".
func sanitizeForNodesConf(s string) string {
	for i := range len(s) {
		if c := s[i]; c <= ' ' || c >= 0x7f || c == '"' || c == '\'' || c == ',' || c == '@' {
			return ""
		}
	}
	return s
}

// State returns what the machine would save now. It leaves out nodes in a handshake.
func (m *Machine) State() State {
	s := State{Speaks: m.version, CurrentEpoch: m.currentEpoch, LastVoteEpoch: m.lastVoteEpoch, Nodes: make([]NodeState, 0, len(m.nodes))}
	for _, n := range m.nodes {
		if !n.hasFlag(bus.InHandshake) {
			s.Nodes = append(s.Nodes, m.report.nodeState(n))
		}
	}
	return s
}

// nodeState returns what a node's line says.
func (rep *reporter) nodeState(n *node) NodeState {
	s := NodeState{ID: n.id, IP: n.ip, Port: n.port, BusPort: n.busPort, Hostname: n.hostname, Flags: n.flags, PingSent: n.pingSentAt,
		PongReceived: n.pongReceivedAt, ConfigEpoch: n.configEpoch, Connected: n.link != nil || n == rep.me, Aux: rep.auxFieldsOf(n)}
	if n.master != nil {
		s.Master = n.master.id
		if n.isReplica() {
			s.ConfigEpoch = n.master.configEpoch
		}
	}
	if n.slotCount > 0 {
		s.Slots = n.shareSlots()
	}
	if n == rep.me {
		s.Open = rep.slots.openSlots()
	}
	return s
}

// restore adopts a saved state.
func (m *Machine) restore(s State) {
	m.currentEpoch, m.lastVoteEpoch = s.CurrentEpoch, s.LastVoteEpoch
	for _, name := range s.unknownVars {
		m.logRoutine("Skipping unknown cluster config variable '%s'", name)
	}
	scratch := new(slot.Set)
	for i := range s.Nodes {
		m.restoreNode(&s.Nodes[i], scratch)
	}
	m.currentEpoch = m.maxEpoch() // in case somebody has edited the file
}

func (m *Machine) restoreNode(s *NodeState, scratch *slot.Set) {
	n := m.find(s.ID)
	n.ip, n.port, n.busPort, n.hostname = s.IP, s.Port, s.BusPort, s.Hostname
	n.flags |= s.Flags
	if n.hasFlag(bus.NoAddr) && m.version.Behaves(fastElectionSince) {
		n.flags |= bus.Failed
	}
	n.pingSentAt, n.pongReceivedAt = s.PingSent, s.PongReceived
	if n.hasFlag(bus.Failed) {
		n.failedAt = 1 // any time but 0: begin replaces it
	}
	if n.hasFlag(bus.Myself) {
		m.me = n
	}
	if s.Master != "" {
		n.follow(m.find(s.Master))
	}
	m.restoreAux(n, &s.Aux)
	if !n.isReplica() { // a replica's line has its master's epoch
		n.configEpoch = s.ConfigEpoch
	}
	if s.Slots != nil {
		m.slots.restore(n, s.Slots, scratch)
	}
	for _, o := range s.Open {
		if o.Importing {
			m.slots.importing[o.Slot] = m.find(o.Node)
		} else {
			m.slots.migrating[o.Slot] = m.find(o.Node)
		}
	}
}
