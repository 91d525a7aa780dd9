package fleet

import (
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/commands/expect"
	"redislab/lab/internal/faults/addresses"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/nodes/lifecycle"
	"redislab/lab/internal/nodes/logfile"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/view"
)

// Node is one node of a lab. It stays valid when the node ends and is started again. Its exported fields guard
// themselves.
type Node struct {
	Lease       *addresses.Lease
	WriteAccess members.WriteAccess
	LogLevel    expect.HighestLevel
	IsSpare     atomic.Bool // redis-cli --cluster has left it out of the cluster

	fleet         *Fleet
	spec          backend.NodeSpec
	dir           string
	process       *lifecycle.Process
	startPassword atomic.Pointer[string]         // see PasswordAtStart
	lastParsed    atomic.Pointer[parsedPassword] // see passwordInFile
	savedConfig   atomic.Pointer[string]         // see SavedConfig
	logFiles      logfile.History

	sentinelKnownLines []string             // for a sentinel's file, about the nodes that it knows from the start
	initialAge         time.Duration        // LaunchSpec.Age for its first life
	failoverTimes      map[string]time.Time // LaunchSpec.Tried, likewise
	startImage         *backend.Image       // LaunchSpec.Image, likewise

	probeLock    chan struct{} // holds one value while cachedProber is in use
	cachedProber *prober

	mu             sync.Mutex
	clusterID      string      // its ID in the cluster
	lastSelfMember view.Member // what it last said about itself in the cluster
}

// prober is a connection that shows what clients get. It counts its own commands and errors, so that they can be subtracted from the
// node's statistics.
type prober struct {
	conn              *adminconn.Conn
	generation        int              // of the node
	probeCountsByStat map[string]int64 // by the name of the line in INFO: "errorstat_MOVED", "cmdstat_get"
}

// Close implements io.Closer.
func (p *prober) Close() error { p.conn.Close(); return nil }

// ID returns the node's name in the lab.
func (n *Node) ID() string { return n.spec.ID }

// Spec returns the description that the node was started with.
func (n *Node) Spec() backend.NodeSpec { return n.spec }

// Addr returns the node's host:port for clients.
func (n *Node) Addr() string { return n.Lease.Place().Addr }

// Host returns the host part of Addr.
func (n *Node) Host() string {
	host, _, _ := net.SplitHostPort(n.Addr())
	return host
}

// Port returns the port part of Addr.
func (n *Node) Port() int { return PortOf(n.Addr()) }

// PortOf returns the port of host:port.
func PortOf(addr string) int {
	_, port, _ := net.SplitHostPort(addr)
	p, _ := strconv.Atoi(port)
	return p
}

// State returns whether the node is up, paused, stopped or killed.
func (n *Node) State() view.NodeState { return n.process.Status().State }

// IsRunning reports whether the node is up or paused.
func (n *Node) IsRunning() bool { return n.process.Status().IsRunning() }

// Generation returns the number of the node's last start.
func (n *Node) Generation() int { return n.process.Status().Generation }

// Restarts returns how often the node was started again since the last reset, with or without success.
func (n *Node) Restarts() int { return n.process.Restarts() }

// PID returns the ID of the process in which the node runs; 0 when it does not run.
func (n *Node) PID() int {
	s := n.process.Status()
	if !s.IsRunning() {
		return 0
	}
	return s.Instance.PID()
}

// Instance returns the node's current or last instance.
func (n *Node) Instance() backend.Instance { return n.process.Status().Instance }

// ClusterID returns the ID that the node has in the cluster, 40 hexadecimal digits, as far as the lab knows it; "" outside of a cluster.
func (n *Node) ClusterID() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.clusterID
}

// SetClusterID tells the lab which ID the node has in the cluster.
func (n *Node) SetClusterID(id string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.clusterID = id
}

// IDsByClusterID returns the lab's IDs of the cluster's nodes, by their IDs in the cluster.
func (fl *Fleet) IDsByClusterID() map[string]string {
	nodes := fl.Nodes()
	names := make(map[string]string, len(nodes))
	for _, n := range nodes {
		if id := n.ClusterID(); id != "" && names[id] == "" { // a node that was started on another's file has the same ID
			names[id] = n.spec.ID
		}
	}
	return names
}

// selfMember returns what the node last said about itself in the cluster. Before its first answer, it returns what the topology says.
func (n *Node) selfMember() view.Member {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.lastSelfMember.ID == "" {
		return view.Member{Role: n.spec.Role(), MasterID: n.spec.Follows}
	}
	return n.lastSelfMember
}

func (n *Node) setSelfMember(m view.Member) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.lastSelfMember = m
}

// IsOnKubernetes reports whether the node has the setting orchestrator=kubernetes.
func (n *Node) IsOnKubernetes() bool { return n.spec.IsOnKubernetes() }

// IsOrchestrated reports whether the node has any orchestrator.
func (n *Node) IsOrchestrated() bool { return n.spec.Uses(backend.OrchestratorSetting) }

func (n *Node) processStateLocked() (life int, state orchestrate.State) {
	s := n.process.Status()
	switch {
	case s.IsRunning():
		return s.Generation, orchestrate.Running
	case s.State == view.StateStopped && s.EndedByLab, n.IsPoweredOff():
		return s.Generation, orchestrate.Stopped
	}
	return s.Generation, orchestrate.Dead
}

// powerGrid is the FaultPlane of a backend with CanPowerOff.
type powerGrid interface {
	PowerOff(id string)
	IsPoweredOff(id string) bool
}

// IsPoweredOff reports whether the node's machine has no power.
func (n *Node) IsPoweredOff() bool {
	grid, ok := n.fleet.backend.Faults().(powerGrid)
	return ok && grid.IsPoweredOff(n.ID())
}

// forgetConnections drops the connections to the node: they have ended with its life.
func (n *Node) forgetConnections() {
	n.fleet.hooks.Disconnected(n)
	n.fleet.poller.Reset(n)
}

// HostName returns the node's name in the lab: "node-1.lab". Nodes and the lab's clients resolve it to the node's current IP address, also while
// the node is down, except with orchestrator=kubernetes. With the setting names=yes, nodes know each other by these names.
func (n *Node) HostName() string { return view.HostName(n.ID()) }

// Planned is like Spec, but other nodes have taken the places of those that remove-node has removed.
func (n *Node) Planned() backend.NodeSpec { return n.fleet.Roster.Planned(n) }
