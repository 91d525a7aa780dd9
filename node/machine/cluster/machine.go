package cluster

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"redislab/node/redis/bus"
	"redislab/node/redis/slot"
)

// TickEvery is the time between two ticks.
const TickEvery = 100 * time.Millisecond

// Machine is one node's view of the cluster. It is not safe for concurrent use.
//
// Times are in milliseconds of Unix time, as in nodes.conf and on the bus; 0 means never.
type Machine struct {
	core
	members        membership
	slots          slotTable
	links          linkTable
	health         clusterHealth
	failures       failureDetector
	election       election
	manualFailover manualFailover
	report         reporter

	spares            bus.Spares // see Recycle
	subcommands       []subcommand
	started           bool
	ticks             int
	gossipPacketCount uint64 // number of packets with gossip so far
	currentEpoch      uint64
	lastVoteEpoch     uint64
	masterAddr        address // the master that the node was told to replicate
	dropsHistory      bool    // we have changed shards, and the node still has the old shard's offset
	chainedSince      int64   // since when our master has been a replica itself
}

// New returns a machine with the state from nodes.conf. With an empty state, the node begins alone with a new ID. r chooses that ID, so it
// must be well seeded.
func New(cfg Config, state State, r *rand.Rand) *Machine {
	m := &Machine{core: core{cfg: cfg, version: cfg.Options.Speaks, data: cfg.Data, rand: r, nodeTable: nodeTable{byID: map[string]*node{}}}}
	c := &m.core
	m.members = membership{core: c, bannedUntil: map[string]int64{}}
	m.slots.core, m.slots.migrating, m.slots.importing = c, map[int]*node{}, map[int]*node{}
	m.slots.owners.byNumber = []*node{nil}
	m.links = linkTable{core: c, byConn: map[ConnID]*link{}}
	m.health = clusterHealth{core: c, down: true, mastersWithSlots: 1}
	m.failures = failureDetector{core: c, health: &m.health, tellAll: m.sendFail}
	m.manualFailover = manualFailover{core: c, masterOffset: unknownOffset}
	m.election = election{core: c, health: &m.health, manualFailover: &m.manualFailover}
	m.report = reporter{core: c, slots: &m.slots}
	m.subcommands = m.listSubcommands()
	m.restore(state)
	if m.me == nil {
		m.me = newNode(m.newID(), bus.Myself|bus.Master)
		m.add(m.me)
		m.log(Notice, "No cluster configuration found, I'm %s", m.me.id)
		m.scheduleSave(true)
	} else {
		m.log(Notice, "Node configuration loaded, I'm %s", m.me.id)
	}
	m.SetOptions(cfg.Options)
	return m
}

// NewConn returns an ID for a connection that another node has made.
func (m *Machine) NewConn() ConnID { return m.links.nextID() }

// MyID returns the node's ID.
func (m *Machine) MyID() string { return m.me.id }

// IsReplica reports whether the node replicates another one.
func (m *Machine) IsReplica() bool { return m.me.isReplica() }

// Known returns the number of nodes that this one knows, itself included.
func (m *Machine) Known() int { return len(m.nodes) }

// SetOptions applies changed directives.
func (m *Machine) SetOptions(o Options) {
	was := m.options
	m.options = o
	if o.AnnounceIP != was.AnnounceIP {
		m.me.ip = o.AnnounceIP // if it is empty, the next packet will tell us
	}
	named := m.me.announcedNames
	m.me.announcedNames = m.ownNames()
	if m.me.announcedNames != named && m.version.Behaves(auxFieldsSince) {
		m.scheduleSave(false)
	}
	if !m.started || o.TLS != was.TLS ||
		o.AnnouncePort != was.AnnouncePort || o.AnnounceTLSPort != was.AnnounceTLSPort || o.AnnounceBusPort != was.AnnounceBusPort {
		m.updateOwnPorts()
	}
	if o.SlotStats && m.slots.usage == nil {
		m.slots.usage = make([]Usage, slot.Count)
	}
	if m.me.hasFlag(bus.NoFailover) != o.ReplicaNoFailover {
		m.me.flags ^= bus.NoFailover
		m.configChanged(false)
	}
}

// SetPorts changes the ports of Config, which the next packets announce. A busPort of 0 keeps the present one.
func (m *Machine) SetPorts(port, tlsPort, busPort int) {
	m.cfg.Port, m.cfg.TLSPort, m.cfg.BusPort = port, tlsPort, cmp.Or(busPort, m.cfg.BusPort)
	if m.version.Behaves(showsNewPortSince) {
		m.updateOwnPorts()
		m.scheduleSave(false)
	}
}

// updateOwnPorts sets the ports that our replies and nodes.conf show for this node.
func (m *Machine) updateOwnPorts() {
	m.me.port, m.me.otherPort = m.announcedPorts()
	m.me.busPort = m.announcedBusPort()
}

func (m *Machine) announcedBusPort() int { return cmp.Or(m.options.AnnounceBusPort, m.cfg.BusPort) }

// announcedPorts returns the port by which the nodes know us, and our other port for clients.
func (m *Machine) announcedPorts() (port, other int) {
	o := &m.options
	plain, secure := cmp.Or(o.AnnouncePort, m.cfg.Port), cmp.Or(o.AnnounceTLSPort, m.cfg.TLSPort)
	switch {
	case !o.TLS:
		return plain, byVersion(m.version, bothPortsSince, secure, 0)
	case m.version.Writes(bothPortsSince):
		return secure, plain
	case o.AnnounceTLSPort != 0:
		return secure, byVersion(m.version, bothPortsSince, plain, o.AnnouncePort)
	}
	return cmp.Or(o.AnnouncePort, m.cfg.TLSPort), m.cfg.Port // in Redis 7.0, cluster-announce-port may stand for the TLS port
}

// beginStep begins a step at a given time.
func (m *Machine) beginStep(now time.Time) {
	m.now = now.UnixMilli()
	if !m.started {
		m.started = true
		m.resetLoadedTimes()
	}
}

// resetLoadedTimes replaces the times from nodes.conf by the current time, so that the time for which the node was stopped does not count.
func (m *Machine) resetLoadedTimes() {
	for _, n := range m.nodes {
		n.createdAt = m.now
		for _, t := range []*int64{&n.pingSentAt, &n.pongReceivedAt, &n.failedAt} {
			if *t != 0 {
				*t = m.now
			}
		}
	}
}

// Step processes an input.
func (m *Machine) Step(now time.Time, in Input) {
	m.beginStep(now)
	switch in := in.(type) {
	case Accepted:
		m.links.accept(in)
	case LinkUp:
		m.onLinkUp(in)
	case LinkDown:
		m.links.onLinkDown(in)
	case Received:
		m.receive(in)
	case Command:
		m.handleCommand(in)
	case Progress:
		m.pending.checkManualFailover = m.pending.checkManualFailover || m.AwaitsOffset()
	}
	m.endStep()
}

// Tick does everything that depends on time. It must be called every TickEvery.
func (m *Machine) Tick(now time.Time) {
	m.beginStep(now)
	m.tick()
	m.endStep()
}

// endStep does the work that a step has left for its end.
func (m *Machine) endStep() {
	if m.pending.checkManualFailover {
		m.pending.checkManualFailover = false
		if m.me.isReplica() {
			m.election.checkManualFailoverOffset()
			m.pending.stepFailover = true
		}
	}
	for m.pending.stepFailover {
		m.pending.stepFailover = false
		m.stepFailover()
	}
	if m.pending.updateHealth {
		m.health.update()
	}
	m.slots.emitLost()
}

// Drain returns the outputs, to be carried out in order. A Save comes first: nothing else may happen before the state is on disk.
func (m *Machine) Drain() []Output {
	out := m.outputs
	m.outputs = nil
	m.dropsHistory = m.dropsHistory && m.me.isReplica() && m.masterAddr == address{} // until the node gets its Follow
	if m.pending.saveConfig {
		state := m.State()
		out = slices.Insert(out, 0, Output(Save{Text: state.Text(), Sync: m.pending.syncConfig}))
		m.pending.saveConfig, m.pending.syncConfig = false, false
	}
	return out
}

// DataLoaded checks the slots that have keys, after the node has loaded its data. The node takes over slots that belong to nobody. It marks
// the slots of other nodes as importing, so that their keys can still be moved; Valkey deletes these keys.
func (m *Machine) DataLoaded(now time.Time) {
	m.beginStep(now)
	if m.me.isReplica() {
		return
	}
	for s := range slot.Count {
		if m.slots.owners.of(s) == m.me || m.slots.importing[s] != nil || m.data.KeysInSlot(s) == 0 {
			continue
		}
		m.scheduleSave(true)
		if m.slots.owners.of(s) == nil {
			m.logRoutine("I have keys for unassigned slot %d. Taking responsibility for it.", s)
			m.slots.assign(s, m.me)
			continue
		}
		if m.version.Behaves(replicatedMovesSince) {
			m.logRoutine("I have keys for slot %d, but the slot is assigned to another node. Deleting keys in the slot.", s)
			m.emit(SlotsMoved{Slots: []int{s}, Delete: true})
			continue
		}
		m.logRoutine("I have keys for slot %d, but the slot is assigned to another node. Setting it to importing state.", s)
		m.slots.importing[s] = m.slots.owners.of(s)
	}
}
