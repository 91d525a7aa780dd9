// Package clients owns a node's connections: their input and output, users, subscriptions, transactions and tracked keys, and what
// they wait for. It has the commands that concern only a connection. Package dispatch decides whether and how a command runs.
package clients

import (
	"cmp"
	"maps"
	"slices"

	"redislab/node/engine/command"
	"redislab/node/internal/part/clients/pubsub"
	"redislab/node/internal/part/core"
)

// Registry holds the clients of a node. Call Init before use.
type Registry struct {
	Needs

	clients           Table
	clientMemory      int64 // bytes used by the clients that maxmemory-clients limits
	memoryBucketMoves uint64
	clientsWithOutput []*Client // clients with output for their transports
	outputBlocks      outputBlockPool
	unreadOutput      int64     // bytes of output that clients other than replicas have not read yet
	unblockedClients  []*Client // clients that were unblocked in this batch
	Current           *Client   // client whose command is running, nil for none
	tracking          trackingState
	monitors          map[*Client]bool
	bufferPeaks       bufferPeaks
	PubSub            *pubsub.Hub[*Client]
	nextClientID      uint64
	readyKeys         readyKeys
	watchers          watcherTable
	blockedClients    blockedClients
	Pause             Pause
	errorStats        errorCounts
	maxClientMemory   int64 // maxmemory-clients in bytes, 0 for none
	errorCounted      bool  // the error that the last script replied is counted already
	acl               aclState
	cronTicks         int64
}

// Needs is what a Registry uses of the node's other parts.
type Needs struct {
	*core.Env

	Propagation interface {
		Force(ctx *command.Ctx, log bool)
		UnitDepth() int
	}
	Disk        interface{ IsLoading() bool }
	Replication interface {
		ApplyMasterStream(c *Client, data []byte)
		FinishWait(c *Client)
		IsReplica() bool
		OnMasterLinkLost(c *Client)
		RemoveReplica(c *Client)
		ResumeMasterStream()
	}
	Cluster interface {
		Broadcast(channel []byte, message []byte, sharded bool)
		BusConnectionCount() int
		OnImportError(c *Client, text []byte)
		OnImportLost(c *Client)
		RedirectBlockedClients()
	}
	Scripts interface {
		Caller() *Client
		Running() bool
	}
	Keyspace interface {
		ArgsWouldExceedMemory(spec *command.Spec, argv [][]byte, bytes int64) bool
	}
	Shutdown interface {
		Completed() bool
		LeftMs() int64
		Waits() bool
	}
	Dispatcher interface {
		Call(c *Client, spec *command.Spec, argv [][]byte)
		ProcessCommand(c *Client, argv [][]byte)
		RefusalOnWake(c *Client, b *Block) string
	}
}

// Init makes an empty registry ready for use.
func (reg *Registry) Init() {
	reg.clients, reg.monitors, reg.PubSub = Table{}, map[*Client]bool{}, pubsub.New[*Client]()
	reg.watchers, reg.errorStats, reg.readyKeys.seen = watcherTable{}, errorCounts{}, map[watchKey]bool{}
	reg.blockedClients = blockedClients{byKey: map[watchKey][]*Client{}, wakeOnDelete: map[watchKey]bool{}}
	reg.bufferPeaks.resetInterval = peakResetInterval
}

// Configure applies the directives. counted is what LimitsClientMemory returned before they changed.
func (reg *Registry) Configure(counted bool) {
	reg.setMaxClientMemory(MaxmemoryClientsBytes(reg.Directives.Int("maxmemory-clients"), reg.Settings.Maxmemory), counted)
	reg.acl.log.Max = reg.Directives.Int("acllog-max-len")
	reg.acl.users.AllChannels = reg.Directives.String("acl-pubsub-default") == "allchannels"
}

// Cron does the periodic work, hz times a second.
func (reg *Registry) Cron() {
	reg.cronTicks++
	reg.checkClients()
	reg.recountNoEvictClients()
	reg.evictClients(nil)
	reg.TrimTrackingTable()
}

// idleBufferTimeoutMs is how many milliseconds a client may be idle before it loses the buffers that it does not use, as in Redis.
const idleBufferTimeoutMs = 2000

// clientsPerTickFactor sets how many clients each tick checks: all of them up to clientsPerTickFactor times hz. If there are more, each one is checked
// once a second, as in Redis.
const clientsPerTickFactor = 5

// checkClients closes idle clients and those whose output stays above the soft limit.
func (reg *Registry) checkClients() {
	forget, shrink := reg.bufferPeaks.rotate(reg.NowMs)
	share, turn := uint64(1), uint64(reg.cronTicks)
	if hz := uint64(max(reg.Settings.Hz, 1)); !forget && !shrink && uint64(len(reg.clients)) > clientsPerTickFactor*hz {
		share = hz
	}
	for id, c := range reg.clients {
		if id%share != turn%share || c.HasFlag(FlagCloseNow) {
			continue
		}
		reg.bufferPeaks.record(c)
		if forget {
			c.fitReplyBuffer()
			c.out.peakBytes = 0
		}
		idle := reg.NowMs - c.LastActiveAt
		if t := reg.Settings.ClientIdleTimeout; t > 0 && idle > t*1000 && !c.HasFlag(FlagReplica|FlagMaster|FlagInDebugSession) && c.Block == nil && reg.PubSub.Count(c) == 0 {
			reg.Verbosef("Closing idle client")
			c.CloseAsync()
			continue
		}
		if shrink && idle > idleBufferTimeoutMs {
			c.freeEmptyBuffers()
		}
		c.checkOutputLimit()
	}
	if reg.ClusterOpen {
		reg.Cluster.RedirectBlockedClients()
	}
}

// NotifyTransports tells the connections that have output to take it.
func (reg *Registry) NotifyTransports() {
	for i := 0; i < len(reg.clientsWithOutput); i++ { // Notify may add clients
		c := reg.clientsWithOutput[i]
		c.inOutputQueue = false
		reg.clientsWithOutput[i] = nil
		c.Conn.Notify()
	}
	reg.clientsWithOutput = reg.clientsWithOutput[:0]
}

// ServeWaitingClients serves the clients that waited for what the commands did.
func (reg *Registry) ServeWaitingClients() {
	reg.ServeReadyKeys()
	reg.runPausedCommands()
	for len(reg.unblockedClients) > 0 {
		c := reg.unblockedClients[0]
		reg.unblockedClients = reg.unblockedClients[1:]
		c.resumeInput()
		reg.ServeReadyKeys()
		reg.runPausedCommands()
	}
	reg.unblockedClients = nil
	if reg.tracking.active {
		reg.BroadcastInvalidations()
	}
	for i := 0; i < len(reg.clientsWithOutput); i++ { // drop may add more
		if c := reg.clientsWithOutput[i]; c.HasFlag(FlagCloseNow) {
			reg.RemoveClient(c) // its connection may be closed already, so the next batch must not find it
		}
	}
}

// OnThaw queues the clients with input that arrived before a freeze and was not processed.
func (reg *Registry) OnThaw() {
	for _, c := range reg.clients {
		if len(c.QueryBuf) > 0 && !c.isInputStalled() && !c.HasFlag(FlagMaster) {
			reg.Resume(c)
		}
	}
	reg.Transport.Wake() // it held back output during the freeze
}

// Table holds the connected clients by ID.
type Table map[uint64]*Client

// sortedByID returns all clients in the order in which they connected.
func (t Table) sortedByID() []*Client {
	return slices.SortedFunc(maps.Values(t), func(a, b *Client) int { return cmp.Compare(a.ID, b.ID) })
}

// SortedByActivity returns all clients, those first that were active last.
func (t Table) SortedByActivity() []*Client {
	return slices.SortedFunc(maps.Values(t), func(a, b *Client) int { return cmp.Compare(b.LastActiveAt, a.LastActiveAt) })
}

// inEvictionOrder returns the clients that maxmemory-clients applies to, the largest first.
func (t Table) inEvictionOrder() (list []*Client) {
	for _, c := range t {
		if c.memoryAccount.bucket > 0 {
			list = append(list, c)
		}
	}
	slices.SortFunc(list, func(a, b *Client) int {
		return cmp.Or(cmp.Compare(b.memoryAccount.bucket, a.memoryAccount.bucket), cmp.Compare(a.memoryAccount.moveNumber, b.memoryAccount.moveNumber))
	})
	return list
}

// countOfType returns the number of clients of a type, as ClientTypeName returns it.
func (t Table) countOfType(kind string) int {
	return t.count(func(c *Client) bool { return c.ClientTypeName() == kind })
}

func (t Table) count(matches func(*Client) bool) (n int) {
	for _, c := range t {
		if matches(c) {
			n++
		}
	}
	return n
}

// Connected returns the clients, for reading.
func (reg *Registry) Connected() Table { return reg.clients }

// Unlist hides c from CLIENT LIST and INFO.
func (reg *Registry) Unlist(c *Client) { delete(reg.clients, c.ID) }
