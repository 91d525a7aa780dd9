package bus

import "redislab/node/redis/slot"

// Type is the kind of a packet.
type Type uint16

// The kinds of Redis 7.0, with their numbers on the wire.
const (
	Ping Type = iota
	Pong
	Meet
	Fail
	Publish
	AuthRequest // FAILOVER_AUTH_REQUEST
	AuthAck     // FAILOVER_AUTH_ACK
	Update
	MFStart
	Module
	PublishShard
	typeCount
)

// Flags of a node, as packets and nodes.conf carry them.
type Flags uint16

// The flags, with their values on the wire.
const (
	Master Flags = 1 << iota
	Replica
	PFail
	Failed
	Myself
	InHandshake
	NoAddr
	SendMeet
	MigrateTo
	NoFailover
	KnowsExtensions
	ReadsLight        // Valkey 8.0: the node reads packets with a light header
	ReadsRepeatedMeet // Valkey 9: the node accepts a second MEET, and reads Module packets with a light header
	MasterFailed      // Valkey 9: the sender is a replica and considers its master failed
)

// Message flags, the first of the header's three bytes.
const (
	Paused   = 1 << iota // a manual failover has paused this master's clients
	ForceAck             // vote even though the master is up
	ExtData              // extensions follow the gossip
)

// Packet is one message. It must not be changed after it was sent: several connections may share it.
type Packet struct {
	Type Type

	// Ignored says why a received packet must be dropped. Such a packet has only a type.
	Ignored string

	// Light is set for a Publish, PublishShard or Module with Valkey's light header, which says nothing about the sender.
	Light bool

	// About the sender.
	Sender       string // 40 hexadecimal digits
	Master       string // ID of the master that it replicates, "" for none
	IP           string // "" if the receiver should take it from the connection
	Port         uint16 // for clients, without TLS the base port
	PlainPort    uint16 // pport: the port without TLS if Port is a TLS port; else 0, or since Redis 7.2 the TLS port
	BusPort      uint16
	Flags        Flags
	Down         bool // it considers the cluster down (state)
	MFlags       byte
	CurrentEpoch uint64
	ConfigEpoch  uint64    // a replica sends its master's
	Offset       uint64    // of replication
	Slots        *slot.Set // a replica sends its master's; never nil

	// By type.
	Gossip   []Gossip // Ping, Pong, Meet
	Hostname *string  // extension of Ping, Pong, Meet; nil when there is none
	Subject  string   // Fail: the node that failed
	Channel  []byte   // Publish, PublishShard
	Message  []byte
	Update   *Ownership // Update

	Extensions // Ping, Pong, Meet
}

// Gossip is what the sender knows of another node.
type Gossip struct {
	ID        string
	PingSent  uint32 // seconds of Unix time, 0 if there is no unanswered PING
	PongTime  uint32 // seconds of Unix time
	IP        string
	Port      uint16
	BusPort   uint16
	Flags     Flags
	PlainPort uint16
}

// Ownership tells a node with an outdated view who owns some slots.
type Ownership struct {
	ID          string
	ConfigEpoch uint64
	Slots       *slot.Set
}
