package lab

import (
	"context"
	"crypto/tls"
	"net"
	"os/exec"
	"slices"
	"time"

	"redislab/lab/clock"
	"redislab/lab/netfault"
	"redislab/node/version"
)

// Time in a lab: see package redislab/lab/clock.
type (
	Clock = clock.Clock
	Timer = clock.Timer
	// ControlClock is a clock with the methods Pause, Resume, Step(d) and SetSpeed(x), which lets x seconds pass in one.
	ControlClock = clock.Control
)

// Faults of links: see package redislab/lab/netfault.
type (
	// Fault has the fields Kind, From, To, OneWay and Class, and some for certain kinds. Most tests call Cut, Delay and Drop instead.
	Fault = netfault.Rule
	// Class is the kind of traffic on a link: ClientLink, ReplicationLink, BusLink or SentinelLink.
	Class = netfault.Class
)

// The classes of links. A fault can be limited to one of them.
const (
	AnyClass        = netfault.AnyClass
	ClientLink      = netfault.Client
	ReplicationLink = netfault.Replication
	BusLink         = netfault.Bus
	SentinelLink    = netfault.Sentinel // from a sentinel to anything it watches or talks to
)

// The ends of links that are not nodes.
const (
	ClientEnd = netfault.ClientEnd // every client: programs, redis-cli and the lab's own, with or without a name
	RemoteEnd = netfault.RemoteEnd // a client that seems to be on another machine, to Redis before 7.2
	LabEnd    = "lab"              // the lab itself, which no fault affects
)

// Capability names something a backend can do and an exercise may need.
type Capability string

// The capabilities.
const (
	CanFault      Capability = "faults"      // cut, isolate, partition, heal
	CanOneWay     Capability = "one-way"     // cut one direction
	CanDelay      Capability = "delay"       // delay and drop
	CanPause      Capability = "pause"       // freeze a node
	CanClock      Capability = "clock"       // the lab's clock can be paused, stepped and sped up
	CanEvents     Capability = "events"      // nodes report typed events, in causal order
	CanSim        Capability = "sim"         // time is simulated: waiting costs nothing
	CanRealRedis  Capability = "real"        // nodes are real redis-server processes
	CanCluster    Capability = "cluster"     // nodes have cluster mode
	CanRecord     Capability = "record"      // what nodes send each other can be recorded
	CanAnswer     Capability = "answers"     // nodes can be told to answer with errors, late or not at all
	CanShell      Capability = "shell"       // shell scripts can run where the nodes are: see HasShell
	CanHosts      Capability = "hosts"       // nodes and clients can have other loopback addresses than 127.0.0.1, as on Linux
	CanShareFiles Capability = "share-files" // a node may write into the folder of another
)

// Capabilities is what a backend can do.
type Capabilities struct {
	Faults, OneWay, Delay, Pause, SimulatedTime, ClockControl, Events, RealRedis, Cluster, Record, Answers, Shell, Hosts bool

	Ages     bool // it obeys LaunchSpec.Age; no lesson needs that
	OwnPorts bool // its nodes' ports are not ports of this machine, so no other program can have taken them
	Confined bool // each node keeps to its own folder

	Version version.Version // of the real server, or what our nodes speak unless a directive says otherwise; All if unknown or unlimited
	Server  string          // the real server's name and release: "Valkey 8.0.1"; "" if unknown, and for our nodes
}

// List returns the names of the capabilities that the backend has.
func (c Capabilities) List() []Capability {
	var out []Capability
	for _, row := range []struct {
		has  bool
		name Capability
	}{
		{c.Faults, CanFault}, {c.OneWay, CanOneWay}, {c.Delay, CanDelay}, {c.Pause, CanPause},
		{c.ClockControl, CanClock}, {c.Events, CanEvents}, {c.SimulatedTime, CanSim}, {c.RealRedis, CanRealRedis},
		{c.Cluster, CanCluster}, {c.Record, CanRecord}, {c.Answers, CanAnswer}, {c.Shell, CanShell}, {c.Hosts, CanHosts},
	} {
		if row.has {
			out = append(out, row.name)
		}
	}
	return out
}

// Has reports whether the backend has a capability. Every backend that is not Confined has CanShareFiles, which List leaves out.
func (c Capabilities) Has(name Capability) bool {
	return slices.Contains(c.List(), name) || name == CanShareFiles && !c.Confined
}

// Missing returns those of the needed capabilities that the backend lacks.
func (c Capabilities) Missing(needs ...Capability) []Capability {
	var out []Capability
	for _, n := range needs {
		if !c.Has(n) {
			out = append(out, n)
		}
	}
	return out
}

// HasShell reports whether this machine has a shell. A container whose image was built from scratch has none.
func HasShell() bool {
	_, err := exec.LookPath("/bin/sh")
	return err == nil
}

// Backend is a place where nodes run. One backend serves one lab and is closed with it.
type Backend interface {
	Name() string // "inproc", "inproc-sim", "proc-node", "proc-redis"
	Capabilities() Capabilities
	// Place chooses the address of a node before the node exists, and for a node of a cluster a second one for the cluster bus, 10000
	// ports above. Port 0 in s asks for any free port.
	Place(ctx context.Context, s NodeSpec) (Place, error)
	// Launch starts a node, also one that has ended. It returns once the node accepts connections.
	Launch(ctx context.Context, spec LaunchSpec) (Instance, error)
	// Dial connects to a node as the end named from: ClientEnd, a client's own name, or LabEnd.
	Dial(ctx context.Context, from, addr string) (net.Conn, error)
	// Faults returns the network's fault control; nil when the backend has none.
	Faults() FaultPlane
	Clock() Clock
	Close() error
}

// FileCopier is a Backend whose nodes may keep their files elsewhere, so that their folders here are copies. The lab calls CopyFiles before
// it returns the path of a folder or file.
type FileCopier interface {
	Backend
	// CopyFiles returns when both sides have what the other one had changed before the call.
	CopyFiles()
}

// Place says where a node can be reached.
type Place struct {
	Addr       string      // host:port, for clients and for other nodes
	Bus        string      // host:port, for other nodes of the cluster; "" outside of a cluster
	Directives []Directive // what the node's configuration needs for this address
	Announce   string      // the IP address to announce, if it differs from the node's own; "" otherwise
}

// LaunchSpec is what a backend needs to start a node.
type LaunchSpec struct {
	ID         string
	Addr       string // as Place returned it
	Bus        string // likewise
	Dir        string // the node's own folder: its disk
	ConfigFile string
	LogFile    string
	Role       Role
	ByName     bool                 // as in NodeSpec
	Fresh      bool                 // its first life in this lab: it cannot have been replaced while it was down
	Age        time.Duration        // how long a sentinel pretends to have run already, if the backend has Capabilities.Ages
	Tried      map[string]time.Time // when a sentinel last tried a failover of each master, by name, for backends that can copy nodes
	TLS        *tls.Config          // how to connect to it; nil without TLS
	Observe    func(Observation)    // must not block

	// Answer returns how to answer a client's command, for backends with Capabilities.Answers. It gets the names of the client and the
	// command, and a function that reports whether a key of the command matches a pattern.
	Answer func(client, command string, hasKey func(pattern string) bool) Answer
	// Disk returns what is wrong with the node's disk now; also for backends with Capabilities.Answers.
	Disk func() DiskFault
	// Own returns what carries out a command that the node does not know, or nil; also for backends with Capabilities.Answers.
	Own func(command string) func(words []string) any
}

// Observation is an event of a node.
type Observation struct {
	At     time.Time
	Kind   string
	Fields map[string]string
	Text   string // "" lets the lab describe the event by the other fields
}

// Instance is a running node.
type Instance interface {
	PID() int
	Kill() error                    // at once: nothing is flushed
	Stop(ctx context.Context) error // like SIGTERM
	Pause() error                   // like SIGSTOP
	Resume() error
	Done() <-chan struct{}
	Err() error // after Done; nil when the node ended in an orderly way
}

// SentinelInstance is an Instance that can show a sentinel's state directly. Other instances are asked with commands, which return less.
type SentinelInstance interface {
	Instance
	// SentinelView returns what the sentinel knows, without the NodeIDs of its Masters: the lab fills them in. It returns false when the
	// node is not a sentinel.
	SentinelView() (SentinelView, bool)
}

// ClusterInstance is an Instance that can show directly what it believes about its cluster. Other instances are asked with commands,
// which return less.
type ClusterInstance interface {
	Instance
	// ClusterView returns what the node believes. It names nodes by their IDs in the cluster and leaves out the Member fields that follow
	// from Flags: the lab translates the IDs and fills in the fields. It returns false when the node is not in a cluster.
	ClusterView() (ClusterView, bool)
}

// FaultPlane applies faults to links. netfault.Fabric implements it.
type FaultPlane interface {
	Apply(Fault) error
	Heal() // ends all faults
	HealLink(a, b string)
	Rules() []Fault
}

// Wiretap is a FaultPlane that also shows what passes on its links. netfault.Fabric implements it.
type Wiretap interface {
	FaultPlane
	Tap(Class, func(netfault.Heard)) (stop func())
}
