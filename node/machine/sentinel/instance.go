package sentinel

import (
	"slices"
	"strings"
	"time"
)

// Role is what an instance is in our configuration.
type Role uint8

// The roles.
const (
	Master Role = iota + 1
	Replica
	Peer // another sentinel
)

// String returns Redis's word: "master", "slave" or "sentinel".
func (r Role) String() string {
	switch r {
	case Master:
		return "master"
	case Replica:
		return "slave"
	case Peer:
		return "sentinel"
	}
	return "unknown"
}

// instanceFlags are the flags of an instance.
type instanceFlags struct {
	sdown             bool
	odown             bool // masters
	reportsMasterDown bool // peers: reported the master as down
	promoted          bool // replicas
	reconfSent        bool
	reconfInProg      bool
	reconfDone        bool
	scriptKillSent    bool // SCRIPT KILL sent
	rebooted          bool // masters with master-reboot-down-after-period: no PONG since a restart
}

// instance is a monitored master, one of its replicas, or another sentinel that monitors it.
type instance struct {
	role    Role
	name    string
	runID   string
	addr    Addr
	group   *masterGroup
	link    *link
	removed bool // removed: late replies to it are ignored

	instanceFlags
	sdownSince, odownSince time.Time
	rebootSince            time.Time
	downAfter              time.Duration
	lastHelloSentAt        time.Time // last hello sent to it
	lastHelloAt            time.Time // peers: last hello from it
	lastDownReplyAt        time.Time // peers: last answer about the master
	votedFor               string    // peers: the sentinel that it voted for
	voteEpoch              uint64

	reportedInfo
	lastInfoAt      time.Time // zero: no INFO yet
	lastInfoText    string
	roleSince       time.Time // since when it reports its role
	masterChangedAt time.Time // when a replica's master last changed
	handoverSince   time.Time // when handover last changed
	reconfSentAt    time.Time // when it was told to follow its new master
}

// reportedInfo is what an instance says about itself in INFO.
type reportedInfo struct {
	reportedRole      Role
	masterHost        string
	masterPort        int
	masterLinkUp      bool
	masterLinkDownFor time.Duration
	priority          int
	offset            uint64
	announced         bool
	handover          handoverState
}

const defaultPriority = 100

// masterGroup is a monitored master with its replicas and the other sentinels that monitor it.
type masterGroup struct {
	*instance
	Settings
	replicas []*instance
	peers    []*instance

	configEpoch uint64
	votedFor    string // the sentinel that we voted for
	voteEpoch   uint64 // epoch of that vote
	failover
}

// newInstance returns an instance that is not connected yet.
func (m *Machine) newInstance(role Role, name string, addr Addr, g *masterGroup) *instance {
	inst := &instance{role: role, name: name, addr: addr, group: g, link: m.newLink(),
		lastHelloSentAt: m.now, lastHelloAt: m.now, lastDownReplyAt: m.now, roleSince: m.now, masterChangedAt: m.now,
		reportedInfo: reportedInfo{priority: defaultPriority, announced: true}}
	if role != Peer {
		inst.reportedRole = role
	}
	if g != nil {
		inst.downAfter = g.DownAfter
	}
	return inst
}

const errDuplicateMaster = "Duplicate master name."

// addGroup starts monitoring a master. It returns the reason if that isn't possible, otherwise "".
func (m *Machine) addGroup(name, host string, port int, s Settings) (*masterGroup, string) {
	addr, err := m.resolveAddr(host, port, true)
	if err != nil {
		return nil, err.Error()
	}
	if m.groupByName(name) != nil {
		return nil, errDuplicateMaster
	}
	g := &masterGroup{Settings: s}
	g.instance = m.newInstance(Master, name, addr, nil)
	g.instance.group, g.instance.downAfter = g, s.DownAfter
	m.groups = append(m.groups, g)
	return g, ""
}

// addReplica adds a replica. It returns nil if the replica is already known or has no valid address.
func (m *Machine) addReplica(g *masterGroup, host string, port int) *instance {
	addr, err := m.resolveAddr(host, port, true)
	if err != nil {
		return nil
	}
	name := joinHostPort(m.options.announcedHost(addr), port)
	if slices.ContainsFunc(g.replicas, func(r *instance) bool { return r.name == name }) {
		return nil
	}
	r := m.newInstance(Replica, name, addr, g)
	g.replicas = append(g.replicas, r)
	return r
}

// addPeer adds a sentinel. If the sentinel is already known for another master, they share its connection.
func (m *Machine) addPeer(g *masterGroup, host string, port int, runID string) *instance {
	addr, err := m.resolveAddr(host, port, true)
	if err != nil || g.peerByRunID(runID) != nil {
		return nil
	}
	p := m.newInstance(Peer, runID, addr, g)
	p.runID = runID
	g.peers = append(g.peers, p)
	m.shareLink(p)
	return p
}

func (g *masterGroup) peerByRunID(runID string) *instance {
	for _, p := range g.peers {
		if p.runID == runID {
			return p
		}
	}
	return nil
}

// removePeer forgets a sentinel for this master, and reports whether it was known.
func (m *Machine) removePeer(g *masterGroup, runID string) bool {
	i := slices.IndexFunc(g.peers, func(p *instance) bool { return p.runID == runID })
	if i < 0 {
		return false
	}
	m.conns.releaseInstance(g.peers[i])
	g.peers = slices.Delete(g.peers, i, i+1)
	return true
}

// eachInstance calls f for the master, its replicas and the other sentinels.
func (g *masterGroup) eachInstance(f func(*instance)) {
	f(g.instance)
	for _, r := range g.replicas {
		f(r)
	}
	for _, p := range g.peers {
		f(p)
	}
}

// setDownAfter sets down-after-milliseconds for the master, its replicas and the other sentinels.
func (g *masterGroup) setDownAfter(d time.Duration) {
	g.DownAfter = d
	g.eachInstance(func(inst *instance) { inst.downAfter = d })
}

// renamedCommand returns the name that a command has on the servers of the group: see Rename.
func (g *masterGroup) renamedCommand(name string) string {
	for _, r := range g.Renames {
		if strings.EqualFold(r.Old, name) {
			return r.New
		}
	}
	return name
}

// currentMasterAddr returns the address to tell clients: the promoted replica's as soon as it is a master, otherwise the master's.
func (g *masterGroup) currentMasterAddr() Addr {
	if g.inProgress && g.promotedReplica != nil && g.state >= ReconfSlaves {
		return g.promotedReplica.addr
	}
	return g.addr
}

// noDownFor reports whether an instance has not been found down within the last d.
func (inst *instance) noDownFor(now time.Time, d time.Duration) bool {
	last := inst.sdownSince
	if inst.odownSince.After(last) {
		last = inst.odownSince
	}
	return last.IsZero() || now.Sub(last) > d
}

// resetMaster forgets what we know about a master: its replicas, a failover in progress and, with peersToo, the other sentinels.
func (m *Machine) resetMaster(g *masterGroup, peersToo bool) {
	for _, r := range g.replicas {
		m.conns.releaseInstance(r)
	}
	g.replicas = nil
	if peersToo {
		for _, p := range g.peers {
			m.conns.releaseInstance(p)
		}
		g.peers = nil
	}
	m.conns.closeLink(g.link)
	g.instanceFlags = instanceFlags{}
	g.votedFor = ""
	g.failover = failover{epoch: g.failover.epoch}
	g.runID, g.masterHost = "", ""
	g.link.resetTimes(m.now)
	g.roleSince, g.reportedRole = m.now, Master
}

// switchMaster makes another address the master's. It keeps the replicas, and adds the old master to them. It returns false if the address is
// not valid.
func (m *Machine) switchMaster(g *masterGroup, host string, port int) bool {
	addr, err := m.resolveAddr(host, port, false)
	if err != nil {
		return false
	}
	var keep []Addr
	for _, r := range g.replicas {
		if !r.addr.same(addr) {
			keep = append(keep, r.addr)
		}
	}
	if !addr.same(g.addr) {
		keep = append(keep, g.addr)
	}
	m.resetMaster(g, false)
	g.addr = addr
	g.sdownSince, g.odownSince = time.Time{}, time.Time{}
	for _, a := range keep {
		if r := m.addReplica(g, a.Host, a.Port); r != nil {
			m.emitEvent(Notice, "+slave", r, "")
		}
	}
	m.requestSave()
	return true
}
