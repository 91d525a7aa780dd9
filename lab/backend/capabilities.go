package backend

import (
	"slices"

	"redislab/lab/say"
	"redislab/node/redis/version"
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
	CanLoseReply  Capability = "lose-reply"  // a connection can break between a command and its reply
	CanShell      Capability = "shell"       // shell scripts can run where the nodes are: see HasShell
	CanHosts      Capability = "hosts"       // nodes and clients can have other loopback addresses than 127.0.0.1, as on Linux
	CanShareFiles Capability = "share-files" // a node may write into the folder of another
	CanChangeIP   Capability = "ips"         // nodes can have IP addresses of their own, and change them
	CanResolve    Capability = "names"       // nodes resolve host names in the lab
	CanDataSet    Capability = "dataset"     // a node can stand for more data than it holds
	CanPowerOff   Capability = "power-off"   // a node can lose what it has not synced to its disk
)

// Capabilities is what a backend can do.
type Capabilities struct {
	Faults, OneWay, Delay, Pause, SimulatedTime, ClockControl, Events, RealRedis, Cluster, Record, Answers, Shell, Hosts bool

	Ages         bool // it obeys LaunchSpec.Age; no lesson needs that
	OwnPorts     bool // its nodes' ports are not ports of this machine, so no other program can have taken them
	LosesReplies bool // it obeys LaunchSpec.Answer for answers that only Cut, even without Answers
	Confined     bool // each node keeps to its own folder

	Version version.Version // of the real server, or what our nodes speak unless a directive says otherwise; All if unknown or unlimited
	Server  string          // the real server's name and release: "Valkey 8.0.1"; "" if unknown, and for our nodes

	ChangesIPs, Resolves, DataSets, PowersOff bool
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
		{c.ChangesIPs, CanChangeIP}, {c.Resolves, CanResolve}, {c.DataSets, CanDataSet}, {c.PowersOff, CanPowerOff},
	} {
		if row.has {
			out = append(out, row.name)
		}
	}
	return out
}

// Has reports whether the backend has a capability. List leaves out CanShareFiles, which every backend has that is not Confined, and CanLoseReply.
func (c Capabilities) Has(name Capability) bool {
	return slices.Contains(c.List(), name) || name == CanShareFiles && !c.Confined || name == CanLoseReply && (c.Answers || c.LosesReplies)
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

// ErrUnsupported is wrapped in the errors for requests that the backend cannot fulfil.
var ErrUnsupported = say.Errorf("not supported by this backend", "当前后端不支持")

// Lacks returns the error for a request that needs a capability which b doesn't have. It wraps [ErrUnsupported].
func Lacks(b Backend, c Capability) error {
	return say.Errorf("backend %s lacks %q: %w", "后端 %s 没有 %q：%w", b.Name(), c, ErrUnsupported)
}
