// Package option defines what a program can set when it starts a node. Package node has aliases for all of these types.
package option

import (
	"fmt"
	"io"
	"log/slog"
	"syscall"
	"time"

	"redislab/node/engine/persist"
	"redislab/node/io/host"
)

// Config is what a node runs with, besides its redis.conf directives. The zero value is a redis-server without arguments.
type Config struct {
	// Args is redis-server's command line without the program name:
	// [file.conf] [-] [--directive value …].
	Args  []string
	Stdin io.Reader
	// Image makes the node continue from another node's memory, instead of reading its configuration, users and data from
	// files. Args must still name a configuration file. WorkDir should have the other node's files of the same instant.
	Image *Image

	// Net, Clock and Seed replace the operating system's TCP, the wall clock and the random seed. With Seed 0 each node gets a new one.
	Net   Net
	Clock Clock
	Seed  uint64
	// Resolve replaces the operating system's resolver. It returns the IP address of a host name, and how long the answer takes on Clock:
	// as in Redis, the node does nothing else for that long. It must return at once and must not call the node.
	Resolve func(host string) (ip string, takes time.Duration, err error)

	// Files is the file system for the append-only file; nil means the operating system's.
	Files persist.FS
	// NoSync makes the node skip waiting for the disk, except for snapshots. It is for nodes whose files are deleted with the process.
	NoSync bool
	// Logger receives the log. If it is nil, the log goes to `logfile` in Redis's own format.
	Logger *slog.Logger
	// Observe receives every event, in causal order. It must return at once and must not call the node.
	Observe func(Event)
	// WorkDir is the folder that relative paths start from, "" for the process's own directory.
	WorkDir string
	// AnyPort makes `port 0` mean any free port. In redis-server, `port 0` means no TCP at all.
	AnyPort bool
	// OwnProcess means that no other node shares the process: the node may change into `dir`, write a pid file and
	// tune the garbage collector.
	OwnProcess bool
	// SetTitle changes the name that ps shows for the process; nil leaves the name alone.
	SetTitle func(title string)
	// Daemon means that the process was put into the background.
	Daemon bool
	// ClusterAtOnce lets a cluster master serve its slots as soon as it sees the other nodes. Redis waits two seconds after the start,
	// because a replica may have replaced the master while it was down. Set this only where that cannot happen.
	ClusterAtOnce bool
	// Ahead returns how far the time of the keys is ahead of Clock; nil means not at all. Keys expire and age by that time, and TIME
	// returns it. Everything else uses Clock, so a day can pass for the keys without a timeout anywhere.
	Ahead func() time.Duration
	// Trouble decides what goes wrong with a client's command, for tests of that client; nil means nothing. Its arguments are the
	// client's name, the command's name as in "get" or "cluster|slots", and a function that reports whether one of the command's keys
	// matches a pattern. It must return at once and must not call the node.
	Trouble func(client, command string, hasKey func(pattern string) bool) Trouble
	// Disk returns what is wrong with the node's disk now, for tests; nil means nothing. It must return at once and must not call the node.
	Disk func() DiskTrouble
	// DiskMet is told about each write that has failed or waited, with the part of the trouble that did it; it may be nil.
	// It must return at once and must not call the node.
	DiskMet func(DiskTrouble)
	// StandIn lets the node stand for more data than it holds, see [redislab/node.Node.SetDataSet]. Without it, the node ignores such sizes in files.
	StandIn bool
	// Served is told about each command of a client that has run, also inside a transaction or a script; it may be nil. It must return at
	// once and must not call the node.
	Served func(Served)
	// Own returns what carries out a command that the node does not know, such as one of a module; nil when nobody does. The function gets
	// the command's words and returns what [resp.Writer.Any] can write. It may take long and call the node. Own may be nil.
	Own func(command string) func(words []string) any
	// SentinelAge is how long a sentinel counts as running when it starts. Sentinels that start together need different ages: otherwise
	// they send their requests at the same moments from then on.
	SentinelAge time.Duration
	// SentinelTried says when a failover was last tried in an earlier life of the sentinel, by the name of the master.
	SentinelTried map[string]time.Time
	// Bounds limits what the users of the node can do to the machine; nil means no limits, for users who own it.
	Bounds *Bounds
	// Crashed is called when a panic ends the node, after the report has been written to the log. It may end the process. It may be nil,
	// because Err returns the crash too.
	Crashed func(*Crash)
	// Executable is the path of the program that INFO prints.
	Executable string
}

// What a node is built on, besides its directives.
type (
	Net   = host.Net
	Clock = host.Clock
	Timer = host.ClockTimer
	Event = host.Event
)

// Trouble is what goes wrong with a command because Config.Trouble says so. The zero value means nothing.
type Trouble struct {
	Error string        // the reply; the command is not carried out
	Cut   bool          // the connection ends where the reply should come; the command has run, unless it got an error
	Late  time.Duration // delays all of that; others are served meanwhile
}

// Served is a command that has run, see Config.Served. Its slices are valid during the call only.
type Served struct {
	Addr  string // of the client
	Argv  [][]byte
	Key   []byte // the first one; nil for none
	Wrote bool   // it has changed data

	// The place in the replication stream before the command. A replica has a write once its offset is higher.
	ReplID string
	Offset int64
}

// Crash is the error of a node that was ended by a panic in its own code. Nothing was saved. Other nodes in the
// process were not affected.
type Crash struct {
	Reason  string         // the value of the panic
	Command string         // the command that was running, with its arguments; "" if there was none
	Report  string         // reason, command, the last events and the stack
	Signal  syscall.Signal // the signal that would have ended Redis, 0 for an exit with status 1: see use-exit-on-panic
}

func (c *Crash) Error() string {
	if c.Command == "" {
		return "crashed: " + c.Reason
	}
	return fmt.Sprintf("crashed by %s: %s", c.Command, c.Reason)
}

// DiskTrouble is what is wrong with a node's disk because Config.Disk says so. The zero value means nothing.
type DiskTrouble struct {
	Full bool          // snapshots and writes of the append-only file fail
	Slow time.Duration // how long each write of the append-only file takes; clients wait meanwhile
}

// Bounds limits a node whose users may use the node but nothing else of the machine. Whatever the directives say, the node then reads
// and writes only files in its WorkDir, runs no program, resolves no host names, and does not change the settings of the process.
type Bounds struct {
	Memory int64 // bytes for the data set, clients, backlog and what Lua keeps together, and for a single value; output may take twice as much
	Disk   int64 // bytes for the append-only file; the log file may take an eighth of that

	// Turns limits how many long scripts run at the same time, over all nodes that share the channel. Its capacity is that number; the
	// other scripts wait. nil means no limit.
	Turns chan struct{}

	// Shared limits the memory of several nodes together. Before a command, it learns how many bytes the node uses, and reports whether the
	// node may take more. It must not block. nil means no limit.
	Shared Memory
}

// Memory is memory that a node shares with others.
type Memory interface {
	Room(used, more int64) bool
}
