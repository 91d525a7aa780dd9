package cluster

import (
	"time"

	"redislab/node/redis/version"
)

// Config is what a machine gets from its node. When CONFIG SET changes Options, the node calls SetOptions.
type Config struct {
	Port    int // port for clients; the base port
	TLSPort int // port for clients with TLS, 0 for none
	BusPort int
	Options Options
	Data    Data
	// AtOnce lets a master serve as soon as it sees the others, instead of two seconds after the start. It is for a master whose slots
	// nobody can have taken meanwhile.
	AtOnce bool
}

// Options are the directives that begin with cluster-, and the other directives that the machine needs.
type Options struct {
	Speaks                version.Version // only New reads it
	NodeTimeout           time.Duration
	ReplicaValidityFactor int
	ReplicaNoFailover     bool
	MigrationBarrier      int
	AllowReplicaMigration bool
	RequireFullCoverage   bool
	AllowReadsWhenDown    bool
	AllowPubSubWhenDown   bool // cluster-allow-pubsubshard-when-down
	LinkSendBufferLimit   int64
	AnnounceIP            string
	AnnounceHostname      string
	TLS                   bool // tls-cluster: nodes know each other by their TLS ports
	AnnouncePort          int
	AnnounceTLSPort       int
	AnnounceBusPort       int
	PreferredEndpoint     string // ip, hostname or unknown-endpoint
	ReplPingPeriod        time.Duration
	AnnounceName          string // cluster-announce-human-nodename
	AnnounceClientIPv4    string
	AnnounceClientIPv6    string
	PingInterval          time.Duration // 0 for half the node timeout
	ForgetSeconds         uint64        // cluster-blacklist-ttl: how long gossip can't add a forgotten node again
	SlotStats             bool          // cluster-slot-stats-enabled
	ManualFailoverTimeout time.Duration // 0 for 5 seconds
	GossipPercent         int           // cluster-message-gossip-perc; 0 for 10
	AnnounceClientPort    int
	AnnounceClientTLSPort int
	AvailabilityZone      string
}

// Data tells the machine about the node's keys and their replication.
type Data interface {
	// KeysInSlot returns the number of keys in a slot.
	KeysInSlot(slot int) int
	// Keys returns up to max keys of a slot.
	Keys(slot, max int) []string
	// Empty reports whether there are no keys at all.
	Empty() bool
	// Offset returns the replication offset, as a master or as a replica.
	Offset() uint64
	// MasterLink reports whether the link to our master is up, and how long ago we last heard from the master.
	MasterLink() (up bool, silent time.Duration)
	// Queued returns the number of bytes that wait to be sent on a connection of the bus.
	Queued(ConnID) int64
}
