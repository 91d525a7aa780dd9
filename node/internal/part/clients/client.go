package clients

import (
	"strings"

	"redislab/node/engine/acl"
	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/internal/part/core/option"
	"redislab/node/io/transport"
	"redislab/node/resp"
)

type Flags uint32

const (
	FlagMaster          Flags = 1 << iota // our master: its commands are applied, nothing is replied
	FlagReplica                           // a replica fed by us
	flagMonitor                           // sent MONITOR
	FlagDirtyExec                         // a queued command was refused: EXEC aborts
	FlagDirtyCAS                          // a watched key changed: EXEC answers nil
	FlagCloseAfterReply                   // close once the output is out
	FlagCloseNow                          // close and drop the output
	flagNoEvict                           // CLIENT NO-EVICT ON
	FlagReplyOff                          // CLIENT REPLY OFF
	flagReplySkip                         // CLIENT REPLY SKIP: the reply of the current command is dropped
	flagReplySkipNext                     // … and this one makes the next command the skipped one
	FlagPaused                            // its command waits for the end of CLIENT PAUSE
	FlagLegacySync                        // a replica that sent SYNC instead of PSYNC
	FlagAsking                            // sent ASKING: may use a slot that is being imported
	FlagReadOnly                          // sent READONLY: a replica in a cluster serves it
	FlagScriptClient                      // stands for the running script
	FlagDebugNextScript                   // SCRIPT DEBUG YES: its next script is run line by line
	FlagDebugSync                         // … in the node itself instead of a copy
	FlagInDebugSession                    // a debug session owns its connection
	flagNoTouch                           // CLIENT NO-TOUCH ON
	FlagCapaRedirect                      // CLIENT CAPA REDIRECT: a replica sends it to its master
	FlagSlotImport                        // the source of an atomic slot migration: its commands are applied, nothing is replied
)

// Client is one connection, or the stand-in for one, with everything that Redis keeps for it. Use it only between enter and leave,
// except where a transport says otherwise.
type Client struct {
	reg           *Registry
	Conn          transport.Conn // nil for none
	ID            uint64
	Addr          string // remote ip:port
	laddr         string // local ip:port
	Name          string
	User          *acl.User // nil for the master, which may do everything
	Authenticated bool
	Flags         Flags

	libName, libVer string

	BytesIn, bytesOut, commandCount int64 // since it connected

	createdAt    int64 // ms
	LastActiveAt int64 // ms

	W                 resp.Writer    // output that the transport has not taken yet
	out               inFlightOutput // … and output that it has
	ReplyMuted        bool           // output from MuteMark on is dropped, except for kept
	MuteMark          resp.Mark
	writingPush       bool // a message that must be kept is being written
	pushesWhileMuted  []byte
	deferredPushes    []byte // messages that wait for the reply to its own command
	outputBeforeReset int64  // unread output from before RESET ended the login
	softLimitSince    int64  // when the soft output limit was first exceeded (ms), 0 if it is not
	HoldOutput        bool   // output must not be taken (a replica waiting for its RDB)
	inOutputQueue     bool   // is in Registry.clientsWithOutput

	Reader   resp.Reader
	QueryBuf []byte // input that is not a whole command yet, or that came while the client was blocked

	Ctx         command.Ctx
	DB          *store.DB
	LastCommand *command.Spec // the last command, nil if it was unknown

	Multi        *transaction
	watchedKeys  []watchedKey
	Tracking     *trackingOptions // nil unless it sent CLIENT TRACKING
	Block        *Block
	DelayedFault *option.Trouble                      // what is to go wrong with a command that was delayed for it, while that command runs
	Replica      ReplicaLink                          // what a master keeps for a replica
	hasLoggedIn  bool                                 // AUTH or HELLO has accepted a password
	Intercept    func(argv [][]byte, known bool) bool // takes a command away from the node; nil unless the node is embedded
	ImportJob    string                               // with FlagSlotImport, the name of the import
	WriteOffset  int64                                // replication offset after the client's last write, for WAIT

	memoryAccount clientMemoryAccount // its part of what maxmemory-clients limits
}

func (c *Client) HasFlag(f Flags) bool { return c.Flags&f != 0 }

// IsPlaintext reports whether the connection was made without TLS.
func (c *Client) IsPlaintext() bool { return c.Conn != nil && !c.Conn.TLS() }

// IsReplica reports whether the client is a replica. Redis counts monitors as replicas too; IsReplica does not.
func (c *Client) IsReplica() bool { return c.HasFlag(FlagReplica) && !c.HasFlag(flagMonitor) }

// NewClient registers a client; laddr and addr are ip:port.
func (reg *Registry) NewClient(t transport.Conn, addr, laddr string) *Client {
	reg.nextClientID++
	c := reg.NewInternalClient(0)
	c.Conn, c.ID, c.Addr, c.laddr = t, reg.nextClientID, addr, laddr
	c.createdAt, c.LastActiveAt, c.W.Full = reg.NowMs, reg.NowMs, c.onOutputBlockFull
	c.Reader.Limits = resp.DefaultLimits()
	c.Reader.Limits.MaxBulk = reg.MaxBulkLen()
	c.logOut()
	reg.clients[c.ID] = c
	return c
}

// MarkHasOutput has the transport look at the client at the end of the batch.
func (c *Client) MarkHasOutput() {
	if !c.inOutputQueue && c.Conn != nil {
		c.inOutputQueue = true
		c.reg.clientsWithOutput = append(c.reg.clientsWithOutput, c)
	}
}

// CloseAsync drops the client's output and closes the connection as soon as the transport looks at it.
func (c *Client) CloseAsync() {
	c.Flags |= FlagCloseNow
	if c.Conn != nil {
		c.Conn.Cut()
	}
	c.MarkHasOutput()
}

// Gone implements transport.Client.
func (c *Client) Gone() {
	c.out.closeTimer.Stop()
	c.reg.RemoveClient(c)
}

// AfterPush must be called after writing to a client from outside its own command.
func (c *Client) AfterPush() {
	c.checkOutputLimit()
	c.UpdateMemoryAccount()
	c.MarkHasOutput()
}

// outputClass returns the client's row in client-output-buffer-limit.
func (c *Client) outputClass() int {
	switch {
	case c.IsReplica():
		return 1
	case c.reg.PubSub.Count(c) > 0:
		return 2
	}
	return 0
}

// checkOutputLimit closes the client if it leaves too much output unread.
func (c *Client) checkOutputLimit() {
	size := c.unsentBytes()
	if size < 1024 || c.HasFlag(FlagCloseNow|FlagMaster) {
		c.softLimitSince = 0
		return
	}
	limit := c.outputLimit()
	hard := limit.Hard != 0 && size >= int64(limit.Hard)
	soft := limit.Soft != 0 && size >= int64(limit.Soft)
	switch {
	case hard:
	case !soft:
		c.softLimitSince = 0
		return
	case c.softLimitSince == 0:
		c.softLimitSince = c.reg.NowMs
		c.reg.Transport.Wake() // some of it may have been sent already
		return
	case c.reg.NowMs-c.softLimitSince <= int64(limit.SoftSeconds)*1000:
		return
	}
	c.reg.Warnf("Client %s scheduled to be closed ASAP for overcoming of output buffer limits.", c.LogLine())
	c.reg.Stats.OutputLimitDisconnects++
	c.CloseAsync()
}

// RemoveClient forgets a client whose connection is closed or about to be. A second call does nothing.
func (reg *Registry) RemoveClient(c *Client) {
	if reg.clients[c.ID] != c {
		return
	}
	delete(reg.clients, c.ID)
	c.Flags |= FlagCloseNow
	c.countSent(-c.out.size)
	reg.PubSub.UnsubscribeAll(c)
	reg.watchers.remove(c)
	reg.tracking.untrack(c)
	reg.Unblock(c)
	delete(reg.monitors, c)
	if c.Replica != nil {
		reg.Replication.RemoveReplica(c)
	}
	if c.HasFlag(FlagMaster) {
		reg.Replication.OnMasterLinkLost(c)
	}
	if c.HasFlag(FlagSlotImport) {
		reg.Cluster.OnImportLost(c)
	}
	c.QueryBuf, c.Multi = nil, nil
	c.dropOutput()
	if reg.LimitsClientMemory() {
		c.RecountMemory()
	}
}

// ClientTypeName returns the client's type for CLIENT LIST TYPE and CLIENT KILL TYPE.
func (c *Client) ClientTypeName() string {
	switch {
	case c.HasFlag(FlagMaster):
		return "master"
	case c.IsReplica():
		return "replica"
	case c.reg.PubSub.Count(c) > 0:
		return "pubsub"
	}
	return "normal"
}

func (c *Client) userName() string {
	if c.User == nil {
		return "(superuser)"
	}
	return c.User.Name
}

func (c *Client) IP() string {
	if i := strings.LastIndexByte(c.Addr, ':'); i >= 0 {
		return strings.Trim(c.Addr[:i], "[]")
	}
	return c.Addr
}

// ReplicaLink is the replication stream as the connection of one replica sees it.
type ReplicaLink interface {
	NextChunk() []byte
	UnsentBytes() int64
	Online() bool
	MarkAlive()
}

// NewInternalClient returns a client without a connection, which may do everything and is not listed.
func (reg *Registry) NewInternalClient(flags Flags) *Client {
	c := &Client{reg: reg, Authenticated: true, Flags: flags, DB: reg.Keys.DB(0)}
	c.W.Proto = 2
	c.Ctx = command.Ctx{Writer: &c.W, Speaks: reg.Version, Keys: reg.Keys, Server: reg.CommandServer, Client: c}
	return c
}

// IsIPv6 reports whether the client is connected by IPv6.
func (c *Client) IsIPv6() bool { return strings.HasPrefix(c.Addr, "[") }

// EndAsking must run after each command: ASKING applies to the next command, or to a whole transaction.
func (c *Client) EndAsking(argv [][]byte) {
	if c.Multi != nil || c.HasFlag(FlagPaused) {
		return
	}
	if spec, _ := c.reg.Commands.Lookup(argv); spec == nil || spec.Name != "asking" {
		c.Flags &^= FlagAsking
	}
}

// CloneClientIntoFork creates a client in the fork with the state of c, which is a client of the original node.
func (reg *Registry) CloneClientIntoFork(c *Client) *Client {
	own := reg.NewClient(nil, c.Addr, c.laddr)
	own.ID, own.Name, own.DB, own.Authenticated = c.ID, c.Name, reg.Keys.DB(c.DB.ID), c.Authenticated
	own.W.Proto = c.W.Proto
	own.Flags = c.Flags & (FlagDirtyExec | FlagDirtyCAS | FlagAsking | FlagReadOnly | FlagDebugNextScript)
	if own.User = nil; c.User != nil {
		own.User = reg.Directives.Users.Find(c.User.Name)
	}
	if c.Multi != nil {
		own.Multi = &transaction{CombinedFlags: c.Multi.CombinedFlags, MissingFlags: c.Multi.MissingFlags, argBytes: c.Multi.argBytes}
		for _, q := range c.Multi.Queue {
			own.Multi.Queue = append(own.Multi.Queue, queuedCommand{reg.LocalCommandSpec(q.Argv), q.Argv})
		}
	}
	return own
}

// LocalCommandSpec returns this node's Spec of a command that another node with the same table has found.
func (reg *Registry) LocalCommandSpec(argv [][]byte) *command.Spec {
	spec, _ := reg.Commands.Lookup(argv)
	return spec
}

// MaxMasterBulkLen is the largest argument, in bytes, that the master may send. proto-max-bulk-len does not apply to it, because
// what the master has accepted is part of the data set.
const MaxMasterBulkLen = 1 << 40

func (reg *Registry) OnLimitsChanged() {
	for _, c := range reg.clients {
		limits := resp.DefaultLimits()
		limits.MaxBulk, limits.Authenticated = reg.MaxBulkLen(), !c.NeedsAuth()
		if c.HasFlag(FlagMaster) {
			limits.MaxBulk = MaxMasterBulkLen
		}
		c.Reader.Limits = limits
	}
}

// FinalSender implements transport.FinalSender: replicas are still sent what they lack, but nobody waits for those that do not read.
func (c *Client) FinalSender() bool {
	return c.reg.Shutdown.Completed() && c.Replica != nil && c.Replica.Online()
}
