package lab

import (
	"net"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/backend"
	"redislab/lab/internal/commands/expect"
	"redislab/lab/internal/faults/addresses"
	"redislab/lab/internal/nodes/lifecycle"
	"redislab/lab/internal/nodes/logfile"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// Node is a handle on one node of a lab. It stays valid when the node ends and is started again.
type Node struct {
	lab   *Lab
	spec  NodeSpec
	dir   string
	lease *addresses.Lease

	process *lifecycle.Process
	damage  damage

	writeAccess members.WriteAccess

	mu     sync.Mutex
	client *redis.Client
	loan   clientLoan

	laterClient   laterClient
	startPassword atomic.Pointer[string] // see passwordAtStart

	savedConfig atomic.Pointer[string] // see SavedConfig
	logLevel    expect.HighestLevel
	logFiles    logfile.History

	sentinelKnownLines []string             // lines for a sentinel's configuration file about nodes that it knows from the start
	initialAge         time.Duration        // LaunchSpec.Age for its first life
	failoverTimes      map[string]time.Time // LaunchSpec.Tried, likewise
	startImage         *backend.Image       // LaunchSpec.Image, likewise

	clusterID      string      // its ID in the cluster
	lastSelfMember view.Member // what it last said about itself in the cluster

	isSpare    atomic.Bool // redis-cli --cluster has left it out of the cluster
	isNewcomer bool        // its folder was empty, and it is to join the cluster that other folders have kept

	probeLock    chan struct{} // holds one value while cachedProber is in use
	cachedProber *prober
}

// ID returns the node's name in the lab.
func (n *Node) ID() string { return n.spec.ID }

// Spec returns the description that the node was started with.
func (n *Node) Spec() NodeSpec { return n.spec }

// Addr returns the node's host:port for clients. A restart keeps it, unless the node has the setting ips=changing. [Node.NewIP] and
// [Node.TakeIP] change it.
func (n *Node) Addr() string { return n.lease.Place().Addr }

// Host returns the host part of Addr.
func (n *Node) Host() string {
	host, _, _ := net.SplitHostPort(n.Addr())
	return host
}

// Port returns the port part of Addr.
func (n *Node) Port() int { return portOf(n.Addr()) }

func portOf(addr string) int {
	_, port, _ := net.SplitHostPort(addr)
	p, _ := strconv.Atoi(port)
	return p
}

// Dir returns the node's own folder, which serves as its disk.
func (n *Node) Dir() string {
	n.lab.syncNodeFiles()
	return n.dir
}

// State returns whether the node is up, paused, stopped or killed.
func (n *Node) State() NodeState { return n.process.Status().State }

// isRunning reports whether the node is up or paused.
func (n *Node) isRunning() bool { return n.process.Status().IsRunning() }

// PID returns the ID of the process in which the node runs; 0 when it does not run.
func (n *Node) PID() int {
	s := n.process.Status()
	if !s.IsRunning() {
		return 0
	}
	return s.Instance.PID()
}

// instance returns the node's current or last instance.
func (n *Node) instance() backend.Instance { return n.process.Status().Instance }

// ClusterID returns the ID that the node has in the cluster, 40 hexadecimal digits, as far as the lab knows it; "" outside of a cluster.
func (n *Node) ClusterID() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.clusterID
}

func (n *Node) setClusterID(id string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.clusterID = id
}

// idsByClusterID returns the lab's IDs of the cluster's nodes, by their IDs in the cluster.
func (l *Lab) idsByClusterID() map[string]string {
	nodes := l.Nodes()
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

// ConfigFile returns the path of the node's configuration file.
func (n *Node) ConfigFile() string { return filepath.Join(n.Dir(), nodeconf.FileName(n.spec)) }

// Version returns the version of the node's server, which is [version.All] for our own node unless it is limited to one. Ask the result
// what the server Offers and how it Behaves.
func (n *Node) Version() version.Version {
	c := n.lab.backend.Capabilities()
	if c.RealRedis {
		return c.Version
	}
	v, named := n.spec.Speaks()
	if text, err := os.ReadFile(n.ConfigFile()); err == nil { // the file decides, since it may have been edited to upgrade the node
		v, named = nodeconf.Speaks(string(text))
	}
	if named {
		return v
	}
	return c.Version
}
