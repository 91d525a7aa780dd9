package repl

import "time"

// Input is something that a Follower is told.
type Input interface{ input() }

// Follow makes the node a replica of another one.
type Follow struct {
	Host string
	Port int
	// Starting is set when the node starts as a replica. It then has no history to offer but one that it has Recovered.
	Starting bool
	// DropHistory is set when the master has unrelated data. As in Valkey, a replica whose link is down keeps its history anyway.
	DropHistory bool
}

// Unfollow makes a replica a master, which continues its history under a new ID.
type Unfollow struct{}

// Recovered tells that the data set comes from a file which says where in a master's history it belongs.
type Recovered struct{}

// LinkLost tells when an earlier life of the node lost the link to its master, in milliseconds of Unix time.
type LinkLost struct{ At int64 }

// LinkUp tells that the connection requested with Dial is up.
type LinkUp struct{}

// Line is a reply of the master, without its line ending. An empty line is a sign of life.
type Line struct{ Text string }

// Heard tells that the master has sent something else.
type Heard struct{}

// Configured names the master of a node that still loads its data at its start. The node connects only after Follow.
type Configured Address

// Received tells how much of the snapshot has arrived. Total is 0 if the master does not know its size.
type Received struct{ Read, Total int64 }

// Flushed tells that the old data set has been dropped to make room for the snapshot.
type Flushed struct{}

// Loaded tells that the data set is now that of the snapshot.
type Loaded struct{}

// Unreadable tells that the stream can't be parsed. The link must be closed then.
type Unreadable struct{}

// LinkDown tells that the connection has ended or could not be made. The reason is logged unless the machine knows a better one.
type LinkDown struct {
	Reason string
	Again  bool // the next attempt follows at once
}

// Failover hands over to a replica: the one at Host:Port, or without a Host the first that has everything.
type Failover struct {
	Host    string
	Port    int
	Timeout time.Duration // 0 waits forever
	Force   bool          // hand over after the timeout even if the replica lacks something
}

// AbortFailover ends a failover that has not succeeded yet.
type AbortFailover struct{ Reason string }

// ReplicasChanged tells that a replica has come, gone or acknowledged something, or that a failover's timeout may have passed.
type ReplicasChanged struct{}

func (Follow) input()          {}
func (Unfollow) input()        {}
func (Recovered) input()       {}
func (LinkLost) input()        {}
func (LinkUp) input()          {}
func (Line) input()            {}
func (Configured) input()      {}
func (Heard) input()           {}
func (Received) input()        {}
func (Flushed) input()         {}
func (Loaded) input()          {}
func (Unreadable) input()      {}
func (LinkDown) input()        {}
func (Failover) input()        {}
func (AbortFailover) input()   {}
func (ReplicasChanged) input() {}
