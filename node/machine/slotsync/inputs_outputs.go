package slotsync

import (
	"redislab/node/redis/slot"
	"redislab/node/resp"
)

// Input is something that has happened. Inputs and outputs identify a job and its connection by the job's name.
type Input interface{ input() }

// Command is CLUSTER MIGRATESLOTS, GETSLOTMIGRATIONS, CANCELSLOTMIGRATIONS or SYNCSLOTS, with a valid number of arguments. The machine
// appends the reply to Reply, if there is one.
type Command struct {
	Args       []string // without the word CLUSTER
	Reply      *resp.Writer
	Job        string // the import that the client feeds, "" for none
	FromMaster bool   // the command is in the replication stream or the append-only file
}

// Connected reports that the connection requested with Dial is up.
type Connected struct{ Job string }

// Received is a reply or a command from the target of an export.
type Received struct {
	Job   string
	Value resp.Value
}

// Disconnected reports that a job's connection was refused or lost.
type Disconnected struct{ Job, Err string }

// SnapshotSent reports that all keys of an export are queued for sending.
type SnapshotSent struct{ Job string }

// Rejected reports that the node has refused a command of an import, or that the command has failed.
type Rejected struct {
	Job         string
	OutOfMemory bool
}

// Flushed reports that a database was emptied.
type Flushed struct{}

// Loading reports that the node begins to replace its data. The machine forgets all jobs.
type Loading struct{}

// Restored is an import that was running when the snapshot that the node loads was taken.
type Restored struct {
	Name  string
	Slots []slot.Range
}

// Changed reports that Cluster or Node may answer differently now.
type Changed struct{}

func (Command) input()      {}
func (Connected) input()    {}
func (Received) input()     {}
func (Disconnected) input() {}
func (SnapshotSent) input() {}
func (Rejected) input()     {}
func (Flushed) input()      {}
func (Loading) input()      {}
func (Restored) input()     {}
func (Changed) input()      {}

// Output is something that the node must do. Outputs must be carried out in order.
type Output interface{ output() }

// Dial asks for a connection to the client port of an export's target.
type Dial struct {
	Job, IP string
	Port    int
}

// Accept makes the client of the current Command the connection of an import. It gets no replies after this one.
type Accept struct{ Job string }

// Send asks for a command to be sent on a job's connection.
type Send struct {
	Job   string
	Words []string
}

// Close asks the node to close a job's connection, if it has one.
type Close struct{ Job string }

// Export asks the node to send the keys of the slots, to report SnapshotSent, and to send all writes to these keys until Close.
type Export struct {
	Job   string
	Slots *slot.Set
}

// Yield asks the cluster machine to accept the claim of a node to the slots, whatever its epoch. An empty To withdraws that.
type Yield struct {
	Slots *slot.Set
	To    string
}

// TakeOver asks the cluster machine to take the slots from a node.
type TakeOver struct {
	Slots *slot.Set
	From  string
}

// Hide asks the node to hide the keys in exactly the slots that Machine.ImportedSlots returns.
type Hide struct{}

// Delete asks the node to delete the keys of slots, and to tell its replicas.
type Delete struct{ Slots []int }

// Propagate asks for a command to be sent to replicas and to the append-only file.
type Propagate struct{ Words []string }

// Log is a line for the log.
type Log struct {
	Warning bool
	Text    string
}

// Event is event.ClusterMigration.
type Event struct {
	Fields []string // name, value, name, value …
}

func (Dial) output()      {}
func (Accept) output()    {}
func (Send) output()      {}
func (Close) output()     {}
func (Export) output()    {}
func (Yield) output()     {}
func (TakeOver) output()  {}
func (Hide) output()      {}
func (Delete) output()    {}
func (Propagate) output() {}
func (Log) output()       {}
func (Event) output()     {}
