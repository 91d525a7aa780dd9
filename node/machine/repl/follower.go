package repl

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"redislab/node/redis/event"
	"redislab/node/redis/version"
)

// Follower decides what a node does to replicate its master, and how it hands over to a replica. It must be told everything that happens on the
// link, and its outputs must be carried out in order. It is not safe for concurrent use.
//
// There is at most one link to a master. Inputs that belong to a link which the machine has closed must be dropped.
type Follower struct {
	node    Node
	now     int64 // Unix time in milliseconds, as all times here
	outputs []Output

	master           Address // without a Host if the node is a master
	state            LinkState
	handshake        Handshake
	canPsync         bool // the node's history is one that a master may know, so that PSYNC can offer it
	lastHeardAt      int64
	downSince        int64
	psyncAnswer      Answer // where the snapshot belongs in the master's history
	transferProgress Received
	failover         failover
	retriedThisTick  bool // an attempt has followed a failed one at once since the last tick

	// transferBroke is set from a snapshot that didn't arrive until the next link is up. Valkey 9 sends RDB 11 to a replica that names no version,
	// and breaks off at a hash whose fields expire. A node that speaks all versions then says that it reads Valkey 9's format. It doesn't do so
	// at first, because Redis counts the option as an error.
	transferBroke bool
}

// Address is where a node listens.
type Address struct {
	Host string
	Port int
}

// String returns the address as host:port, with brackets around an IPv6 address.
func (a Address) String() string {
	if strings.Contains(a.Host, ":") {
		return "[" + a.Host + "]:" + strconv.Itoa(a.Port)
	}
	return a.logString()
}

// logString returns the address as Redis logs it.
func (a Address) logString() string { return a.Host + ":" + strconv.Itoa(a.Port) }

// Node answers what a Follower asks about its node.
type Node interface {
	// History returns the node's place in the replication history. The machine changes it when the node gets another master or
	// none; the node adds to its Offset.
	History() *History
	NewID() string
	Speaks() version.Version
	// Introduction returns how the node introduces itself to a master.
	Introduction() Handshake
	// Timeout returns how long a master may be silent.
	Timeout() time.Duration
	Replicas() []Replica
}

// Resolver is a Node that looks up its master's host before each attempt to connect.
type Resolver interface {
	// Resolve returns the host to dial.
	Resolve(host string) (string, error)
}

// Replica is what a node knows of one of its replicas.
type Replica struct {
	Address
	Online bool  // it gets the stream
	Offset int64 // what it has acknowledged
}

// LinkState is how far a replica has come with its master.
type LinkState int

// The states of the link, in the order in which a replica goes through them.
const (
	LinkNone         LinkState = iota // the node is a master
	LinkDue                           // the next tick tries to connect
	LinkConnecting                    // TCP connection under way
	LinkHandshake                     // PING … REPLCONF
	LinkAsked                         // PSYNC has been sent
	LinkTransferring                  // receiving a snapshot
	LinkConnected                     // getting the stream
)

// String returns the state as ROLE shows it.
func (s LinkState) String() string {
	return [...]string{"none", "connect", "connecting", "handshake", "handshake", "sync", "connected"}[s]
}

// NewFollower returns the machine of a node that is a master.
func NewFollower(n Node) *Follower { return &Follower{node: n} }

// CopyFor returns a copy of the machine for a copy of its node.
func (f *Follower) CopyFor(n Node) *Follower {
	own := *f
	own.node, own.outputs = n, nil
	return &own
}

// HasMaster reports whether the node has a master.
func (f *Follower) HasMaster() bool { return f.state != LinkNone }

// Connected reports whether the node gets its master's stream.
func (f *Follower) Connected() bool { return f.state == LinkConnected }

// HasMasterHistory reports whether the data set has a place in a master's history.
func (f *Follower) HasMasterHistory() bool { return f.canPsync || f.state == LinkConnected }

// FailoverState returns how far the node has come with handing over to a replica.
func (f *Follower) FailoverState() FailoverState { return f.failover.state }

// View is what a Follower knows. Times are Unix times in milliseconds.
type View struct {
	Master    Address
	State     LinkState
	Heard     int64 // when the master last sent something
	DownSince int64 // 0 if there has been no link yet
	Snapshot  Received
}

// View returns what the machine knows.
func (f *Follower) View() View {
	return View{f.master, f.state, f.lastHeardAt, f.downSince, f.transferProgress}
}

// Step processes an input.
func (f *Follower) Step(now time.Time, in Input) {
	f.now = now.UnixMilli()
	switch in := in.(type) {
	case Follow:
		if in.DropHistory && (f.Connected() || !f.HasMaster()) {
			f.canPsync = false
		}
		f.follow(Address{in.Host, in.Port}, !in.Starting && !in.DropHistory)
	case Configured:
		f.master, f.state = Address(in), LinkDue
	case Unfollow:
		f.unfollow()
	case Recovered:
		f.canPsync = true
	case LinkLost:
		f.downSince = in.At
	case LinkUp:
		f.beginHandshake()
	case Line:
		f.handleReply(in.Text)
	case Heard:
		f.lastHeardAt = f.now
	case Received:
		f.lastHeardAt, f.transferProgress = f.now, in
	case Flushed:
		f.handleFlushed()
	case Loaded:
		f.handleLoaded()
	case Unreadable:
		f.canPsync = false // the same bytes would come again: only a snapshot helps
	case LinkDown:
		f.onLinkDown(in.Reason)
		if in.Again {
			f.retryNow()
		}
	case Failover:
		f.beginFailover(in)
	case AbortFailover:
		f.abortFailover(in.Reason)
	case ReplicasChanged:
		f.checkFailover()
	}
}

// Tick does everything that depends on time. It must be called once a second, but not while the node loads data: it can't listen to its
// master then.
func (f *Follower) Tick(now time.Time) {
	f.now = now.UnixMilli()
	f.retriedThisTick = false
	f.checkTimeout()
	if f.state == LinkDue {
		f.log("Connecting to MASTER %s", f.master.logString())
		f.dial()
	}
	f.checkFailover()
}

// Drain returns the outputs, to be carried out in order.
func (f *Follower) Drain() []Output {
	out := f.outputs
	f.outputs = nil
	return out
}

func (f *Follower) emit(out Output) { f.outputs = append(f.outputs, out) }

func (f *Follower) wordingForVersion(format string, args ...any) string {
	return fmt.Sprintf(WordingFor(f.node.Speaks(), format), args...)
}

func (f *Follower) log(format string, args ...any) {
	f.emit(Log{Text: f.wordingForVersion(format, args...)})
}

func (f *Follower) warn(format string, args ...any) {
	f.emit(Log{Warning: true, Text: f.wordingForVersion(format, args...)})
}

// logRoutine logs an event that only Redis 7.0 warns of.
func (f *Follower) logRoutine(format string, args ...any) {
	f.emit(Log{Warning: !f.node.Speaks().Behaves(FewerWarningsSince), Text: f.wordingForVersion(format, args...)})
}

// emitEvent emits an event. fields alternates names and values.
func (f *Follower) emitEvent(kind string, fields ...string) { f.emit(Event{kind, fields}) }

// follow makes the node a replica of master.
func (f *Follower) follow(master Address, offerOwnHistory bool) {
	wasMaster := !f.HasMaster()
	f.closeLink()
	f.master, f.state = master, LinkDue
	f.emit(RoleChanged{})
	if wasMaster && offerOwnHistory {
		f.canPsync = true // the node's own history may be a prefix of the new master's
		f.log("Before turning into a replica, using my own master parameters to synthesize a cached master: I may be able to synchronize with the new master with just a partial transfer.")
	}
	f.emitEvent(event.Role, "role", "replica", "master", master.String())
	f.log("Connecting to MASTER %s", master.logString())
	f.dial()
}

// unfollow makes a replica a master that continues its history.
func (f *Follower) unfollow() {
	if !f.HasMaster() {
		return
	}
	f.closeLink()
	f.master, f.state, f.canPsync, f.downSince = Address{}, LinkNone, false, 0
	h := f.node.History()
	h.Shift(f.node.NewID())
	f.emit(RoleChanged{})
	f.logRoutine("Setting secondary replication ID to %s, valid up to offset: %d. New replication ID is %s", h.ID2, h.Second, h.ID)
	f.emit(DisconnectReplicas{})
	f.emitEvent(event.Role, "role", "master", "replid", h.ID, "replid2", h.ID2, "second", strconv.FormatInt(h.Second, 10))
}
