package cluster

import "redislab/node/redis/bus"

// Output is something that the node must do. Outputs must be carried out in order.
type Output interface{ output() }

// Save asks the node to write nodes.conf, completely and under another name, and then to rename it. This must be done before the outputs
// after it: a node that restarts without its last vote on disk could vote twice. If writing fails, Redis exits.
type Save struct {
	Text []byte
	Sync bool // and sync it to disk
}

// Dial asks for a connection to a node's bus port. Packets for it may follow at once, and must wait until the connection is up.
type Dial struct {
	Conn ConnID
	IP   string
	Port int
	Node string // ID, for faults and logs
}

// Send asks for a packet to be sent.
type Send struct {
	Conn   ConnID
	Packet *bus.Packet
}

// Close asks the node to close a connection, or to give it up while connecting.
type Close struct{ Conn ConnID }

// Follow asks the node to replicate another one.
type Follow struct {
	IP          string
	Port        int
	DropHistory bool // the node's offset belongs to another shard
}

// Promote asks the node to be a master from now on, with the data it has.
type Promote struct{}

// SlotsMoved reports slots that this node no longer serves. Sharded subscriptions and blocked clients in them must end. With Delete, their
// keys must be deleted too, because another master has them.
type SlotsMoved struct {
	Slots  []int
	Delete bool
}

// Flush asks for all keys to be deleted (CLUSTER RESET of a replica).
type Flush struct{}

// Pause asks the node to postpone clients' writes for a manual failover, until Resume or for Ms milliseconds.
type Pause struct{ Ms int64 }

// Resume ends a Pause.
type Resume struct{}

// Publish passes on another node's message to this node's own subscribers.
type Publish struct {
	Channel, Message []byte
	Sharded          bool
}

// Level is a log level of Redis.
type Level uint8

// The log levels.
const (
	Debug Level = iota
	Verbose
	Notice
	Warning
)

// Log is a line for the log, in Redis's words where tools look for them.
type Log struct {
	Level Level
	Text  string
}

// Event is a change that the lab shows: a node seems to be failing, an election begins, a node votes, a slot moves. Package event lists the
// kinds and their fields.
type Event struct {
	Kind   string
	Fields []string // name, value, name, value …
}

// Answer is the reply to a Command, in RESP.
type Answer struct {
	ID    uint64
	Reply []byte
}

func (Save) output()       {}
func (Dial) output()       {}
func (Send) output()       {}
func (Close) output()      {}
func (Follow) output()     {}
func (Promote) output()    {}
func (SlotsMoved) output() {}
func (Flush) output()      {}
func (Pause) output()      {}
func (Resume) output()     {}
func (Publish) output()    {}
func (Log) output()        {}
func (Event) output()      {}
func (Answer) output()     {}
