// Package message describes what nodes send each other, as plain data. A lab that starts with lab.RecordMessages
// decodes the bytes of its links into these messages.
//
//	var log message.Log
//	stop, err := l.HearMessages(&log)
//	…
//	for _, line := range log.Take().Lines {
//		fmt.Println(line) // node-2 → node-1  PSYNC 8f3a… 1042
//	}
package message

import (
	"cmp"
	"time"

	"redislab/lab/say"
	"redislab/lab/view/rule"
	"redislab/node/redis/bus"
)

// Kind says what a message is for. A reply has the kind of its request, unless it is a Receipt.
type Kind string

// The kinds of messages between nodes that keep data.
const (
	Handshake Kind = "handshake"  // a replica's PING, AUTH and REPLCONF
	PSync     Kind = "psync"      // with +FULLRESYNC or +CONTINUE
	Snapshot  Kind = "snapshot"   // once it has arrived whole
	Write     Kind = "write"      // a command in the replication stream
	Ack       Kind = "ack"        // REPLCONF ACK and GETACK
	KeepAlive Kind = "keep-alive" // a PING or a sentinel's hello in the replication stream
	Migrate   Kind = "migrate"    // a key that MIGRATE sends; a real server sends it like a client, unheard
)

// The kinds of messages on a sentinel's connections.
const (
	Connect       Kind = "connect" // AUTH, CLIENT SETNAME and SUBSCRIBE
	Probe         Kind = "probe"   // PING
	Info          Kind = "info"
	Hello         Kind = "hello"          // as it is published
	HelloDelivery Kind = "hello-delivery" // as a subscriber gets it
	Opinion       Kind = "opinion"        // is-master-down-by-addr with *
	LeaderVote    Kind = "leader-vote"    // the same with a run ID
	Promote       Kind = "promote"        // SLAVEOF NO ONE
	Repoint       Kind = "repoint"        // SLAVEOF with an address
	Receipt       Kind = "receipt"        // a reply that says only that the request has arrived
)

// The kinds of messages on the cluster bus.
const (
	Meet           Kind = "meet"
	Ping           Kind = "ping"
	Pong           Kind = "pong"
	Suspicion      Kind = "suspicion" // a ping or pong that first tells its receiver of a "fail?"
	Fail           Kind = "fail"
	Publish        Kind = "publish"
	VoteRequest    Kind = "vote-request"
	Vote           Kind = "vote"
	Update         Kind = "update"
	ManualFailover Kind = "manual-failover"
)

// The kinds that any link may have.
const (
	Other      Kind = "other"
	Unreadable Kind = "unreadable" // bytes that are encrypted, or that follow damage; the Note says which
)

// Link returns the class of the links that carry a kind, or rule.AnyClass.
func (k Kind) Link() rule.Class {
	switch k {
	case Handshake, PSync, Snapshot, Write, Ack, KeepAlive, Migrate:
		return rule.Replication
	case Connect, Probe, Info, Hello, HelloDelivery, Opinion, LeaderVote, Promote, Repoint, Receipt:
		return rule.Sentinel
	case Other, Unreadable:
		return rule.AnyClass
	}
	return rule.Bus
}

// Header is what is known of a message before its content is read.
type Header struct {
	At       time.Time // of its arrival, on the lab's clock
	From, To string    // IDs of nodes
	Link     rule.Class
	Kind     Kind
	Size     int  // in bytes
	IsReply  bool // the receiver has opened the connection, as a replica does; never set on the bus
	IsRepeat bool // it is sent periodically, and says the same as before
}

// Message is one message that has arrived at a node.
type Message struct {
	Header
	// Text is the content on one line, without passwords and control characters. IDs and long values are shortened.
	Text   string
	TextZh string      // Text in Chinese, if it has the lab's own words, as the summary of a bus packet does
	Note   say.Text    // what the content means, where that isn't plain
	Gossip string      // what a bus packet says of other nodes: "node-3 master, node-5 slave"
	Packet *bus.Packet // nil off the bus
}

// Content returns Text in both languages. The words of the wire are the same in both.
func (m Message) Content() say.Text { return say.Text{En: m.Text, Zh: cmp.Or(m.TextZh, m.Text)} }

// Listener gets messages. Its methods are called one at a time, while the nodes wait. They must not call the lab.
type Listener interface {
	// Wants reports whether to read a message's content, and to pass it to Hear.
	Wants(Header) bool
	Hear(Message)
}
