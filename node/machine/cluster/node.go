package cluster

import (
	"slices"
	"unique"

	"redislab/node/redis/bus"
	"redislab/node/redis/event"
	"redislab/node/redis/slot"
)

const idLen = 40

// node is what we know about a node, which may be ourselves.
type node struct {
	// The fields that each tick reads are next to each other, because there may be hundreds of nodes.
	flags          bus.Flags
	slotCount      int
	link           *link // the connection that we made
	pingSentAt     int64 // 0 if there is no unanswered PING
	pongReceivedAt int64
	dataReceivedAt int64
	createdAt      int64

	id           string // a random one until the handshake is done
	ip           string
	port         int
	otherPort    int // without TLS if port is with TLS, and the reverse; 0 if unknown
	busPort      int
	inboundLink  *link  // the connection that it made
	shardID      string // ID
	shardKnown   bool   // the node itself has named its shard
	capabilities peerCapabilities
	announcedNames
	secret string // ours only: see bus.Extensions

	seesMasterFailed bool // its last packet said that its master has failed
	meetSentAt       int64
	inboundLostAt    int64 // when inboundLink last ended

	configEpoch uint64
	replOffset  uint64 // of replication, as it last said
	slots       *slot.Set
	savedSlots  unique.Handle[string] // lets other machines find the same set: see slotTable.restore
	ownerNumber uint16                // in the ownerTable, while it has slots
	slotsShared bool                  // others refer to slots too: copy them before a change
	master      *node                 // nil for a master, and while a replica's master is unknown
	replicas    []*node

	failedAt         int64
	votedAt          int64  // when we last voted for one of its replicas
	orphanedAt       int64  // since when it has had no working replica, if it ever had one
	replacedMasterID string // ID of the master that it took over from
	promotedAt       int64  // when we heard of that

	failureReports []failureReport
	lastGossip     uint64 // the last packet that told about it
}

// announcedNames are what a node announces about itself in extensions.
type announcedNames struct {
	hostname   string
	name       string // for the log
	clientIPv4 string // replaces ip for clients that are connected by IPv4
	clientIPv6 string
	zone       string // availability-zone

	clientPort, clientTLSPort int // replace the ports for clients unless they are 0
}

// failureReport says that a master considers a node failing.
type failureReport struct {
	reporter *node
	at       int64
}

// newNode shares the ID with other nodes in this process, which makes comparing IDs faster.
func newNode(id string, flags bus.Flags) *node {
	return &node{id: unique.Make(id).Value(), shardID: initialShardID(id), flags: flags, slots: &noSlots, slotsShared: true}
}

// noSlots is never changed. Nodes share it until they get a slot, which most replicas never do.
var noSlots slot.Set

func (n *node) hasFlag(f bus.Flags) bool { return n.flags&f != 0 }
func (n *node) isMaster() bool           { return n.hasFlag(bus.Master) }
func (n *node) isReplica() bool          { return n.hasFlag(bus.Replica) }

// canVote reports whether n is a master with slots.
func (n *node) canVote() bool { return n.isMaster() && n.slotCount > 0 }

// masterOrSelf returns n itself if it is a master, or else the master that it replicates. It returns nil if that master is unknown.
func (n *node) masterOrSelf() *node {
	if n.isMaster() {
		return n
	}
	return n.master
}

// follow makes n a replica of master. A master that has had a replica can get another one by replica migration.
func (n *node) follow(master *node) {
	n.detachFromMaster()
	n.master = master
	if !slices.Contains(master.replicas, n) {
		master.replicas = append(master.replicas, n)
	}
	master.flags |= bus.MigrateTo
	n.joinShard(master.shardID)
}

// detachFromMaster removes a node from its master's replicas.
func (n *node) detachFromMaster() {
	m := n.master
	if n.master = nil; m == nil {
		return
	}
	m.replicas = slices.DeleteFunc(m.replicas, func(r *node) bool { return r == n })
	if len(m.replicas) == 0 {
		m.flags &^= bus.MigrateTo
	}
}

// countWorkingReplicas returns the number of replicas that have not failed.
func (n *node) countWorkingReplicas() int {
	working := 0
	for _, r := range n.replicas {
		if !r.hasFlag(bus.Failed) {
			working++
		}
	}
	return working
}

// nodeTable holds the nodes that we know.
type nodeTable struct {
	me    *node
	nodes []*node // in the order they became known
	byID  map[string]*node
}

func (t *nodeTable) add(n *node) {
	t.nodes = append(t.nodes, n)
	t.byID[n.id] = n
}

// find returns the node with an ID. If there is none, it adds one.
func (t *nodeTable) find(id string) *node {
	n := t.byID[id]
	if n == nil {
		n = newNode(id, 0)
		t.add(n)
	}
	return n
}

func (t *nodeTable) rename(n *node, id string) {
	delete(t.byID, n.id)
	n.id, n.shardID = id, initialShardID(id)
	t.byID[id] = n
}

// removeNode forgets a node and everything that refers to it.
func (m *Machine) removeNode(n *node) {
	m.slots.replacePeer(n, nil)
	m.slots.unassignAll(n)
	for _, o := range m.nodes {
		o.withdrawFailureReport(n)
	}
	for _, r := range slices.Clone(n.replicas) {
		r.master = nil
	}
	n.detachFromMaster()
	m.links.close(n.link)
	m.links.close(n.inboundLink)
	delete(m.byID, n.id)
	m.nodes = slices.DeleteFunc(m.nodes, func(o *node) bool { return o == n })
}

// forgetNode removes a node, and keeps gossip from adding it again for some seconds. In this time, all other nodes must forget it too.
func (m *Machine) forgetNode(n *node, seconds uint64) {
	m.members.ban(n.id, seconds)
	m.removeNode(n)
	m.emitEvent(event.ClusterForget, "node", n.id)
	m.configChanged(false)
}

// validID reports whether id has the form of a node's ID.
func validID(id string) bool {
	if len(id) != idLen {
		return false
	}
	for i := range len(id) {
		if c := id[i]; (c < 'a' || c > 'z') && (c < '0' || c > '9') {
			return false
		}
	}
	return true
}
