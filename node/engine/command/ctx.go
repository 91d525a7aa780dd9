package command

import (
	"time"
	"unsafe"

	"redislab/node/engine/store"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// Handler carries out one command: it reads c.Argv and appends exactly one reply.
type Handler func(c *Ctx)

// Ctx is the context of one command. Argv and the values that were looked up are valid until the handler returns; a
// handler copies what it keeps.
type Ctx struct {
	*resp.Writer

	// Speaks is the version whose options, replies and errors the handler has.
	Speaks version.Version

	Spec *Spec
	Argv [][]byte
	DB   *store.DB
	Keys *store.Keyspace
	Now  int64 // milliseconds of Unix time; the same for the whole command
	// Ahead is how far Now is ahead of the clock that clients have (ms). See ClientTime.
	Ahead int64

	// Server is the part of the node that data handlers may use.
	Server Server
	// Client is the node's own connection type. Handlers outside package node do not use it.
	Client any

	// Dirty counts changes to the data set. A command that leaves it at zero is not propagated.
	Dirty int
	// Replaced are the commands to propagate instead of Argv, see Propagate.
	Replaced [][][]byte
	// NoPropagate is set when the command changed data and must not reach the replicas and the append-only file.
	NoPropagate bool
	// Unheard is true when there is neither an append-only file nor a replica: Propagate does nothing then.
	Unheard bool
	// CanBlock is false inside MULTI and for replicated commands: blocking commands then reply at once, as after a
	// timeout.
	CanBlock bool
	// Scripted is true when a script calls the command.
	Scripted bool
	// Blocked is set by Wait.
	Blocked *Block
	// Retry is true when a blocked command runs again because a key became ready.
	Retry bool
	// Ready is the key that became ready. If it is set, a retry serves the command from that key alone.
	Ready string
}

// ClientTime returns the time at which the clock of the command's sender shows 0, in milliseconds of Unix time. Times that a client sends
// or gets count from there. It is 0 unless somebody has made the keys older. Scripts, masters and files use the time of the keys.
func (c *Ctx) ClientTime() int64 {
	if c.Ahead == 0 || c.Scripted || c.Server.FromMaster(c) {
		return 0
	}
	return c.Ahead
}

// Server is the part of the node that data handlers use.
type Server interface {
	// Notify publishes a keyspace event and does not retain key. class is one of Redis's event class letters
	// ('g' generic, '$' string, 'l' list, 's' set, 'h' hash, 'z' sorted set, 't' stream, 'x' expired, 'e' evicted, 'm' key miss, 'n' new key).
	Notify(class byte, event string, db int, key string)
	// FromMaster reports whether the command comes from the replication link or from a file that is being loaded.
	FromMaster(c *Ctx) bool
	// ReadsEverything reports whether the command's sender may read all keys, also those that the command does not name.
	ReadsEverything(c *Ctx) bool
	// ConfigBool, ConfigInt and ConfigString return the current value of a directive.
	ConfigBool(name string) bool
	ConfigInt(name string) int64
	ConfigString(name string) string
}

// Block describes what a command waits for.
type Block struct {
	Keys     []string      // any of them wakes the command; empty when it waits for the timeout alone
	Kind     store.Kind    // the type of value that wakes it
	Timeout  time.Duration // 0 means forever
	OnExpiry func(c *Ctx)  // writes the reply after the timeout
	Recheck  time.Duration // if not 0, the first key counts as ready after this time; each new wait of the command sets it anew

	// Serve is called when a key becomes ready or is deleted, with the key's present value: of any kind, or nil. It returns the
	// function that writes the reply, or nil to keep waiting. Without Serve the command runs again when there is a value of
	// Kind.
	Serve func(key string, o *store.Object) Handler
}

// Changed records a change of the value at key: it wakes watchers, publishes a keyspace event and adds one to Dirty.
func (c *Ctx) Changed(class byte, event string, key []byte) {
	c.DB.Modified(key)
	c.Server.Notify(class, event, c.DB.ID, unsafeString(key))
	c.Dirty++
}

// Notify publishes a keyspace event for key in the command's database.
func (c *Ctx) Notify(class byte, event string, key []byte) {
	c.Server.Notify(class, event, c.DB.ID, unsafeString(key))
}

// unsafeString returns b as a string without a copy. The string is valid until b changes.
func unsafeString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// Propagate sends a copy of argv to the replicas and the append-only file instead of this command. After several calls
// all of the commands are sent in order, as one transaction.
func (c *Ctx) Propagate(argv ...[]byte) {
	if c.Unheard {
		return
	}
	size := 0
	for _, a := range argv {
		size += len(a)
	}
	own, block := make([][]byte, len(argv)), make([]byte, 0, size)
	for i, a := range argv {
		at := len(block)
		block = append(block, a...)
		own[i] = block[at:len(block):len(block)]
	}
	c.Replaced = append(c.Replaced, own)
}

// PropagateStrings is Propagate for strings.
func (c *Ctx) PropagateStrings(argv ...string) {
	if c.Unheard {
		return
	}
	own := resp.ConvertWords[[]byte](argv)
	c.Replaced = append(c.Replaced, own)
}

// Wait blocks the client as b describes; the handler writes no reply. The command runs again with Retry set each time
// one of the keys becomes ready, and OnExpiry replies after the timeout.
func (c *Ctx) Wait(b Block) { c.Blocked = &b }

// Arg returns a copy of argument i as a string.
func (c *Ctx) Arg(i int) string { return string(c.Argv[i]) }

// ShortDoubles is the release since which a double has no more digits than it needs.
const ShortDoubles = version.Redis72

// Double writes a double in the form of the version that the handler speaks. It hides the Writer's method.
func (c *Ctx) Double(f float64) {
	if c.Speaks.Behaves(ShortDoubles) {
		c.ShortDouble(f)
		return
	}
	c.Writer.Double(f)
}
