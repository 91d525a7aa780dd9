package state

import (
	"cmp"
	"strings"
	"time"

	"redislab/lab/evidence/kinds"
	"redislab/node/redis/event"
)

// Entry is a line of a log that the state or a rule needs.
type Entry struct {
	At    time.Time  `json:"at"`   // as the logs write it, moved to one time zone; the year is 0 if no log has one
	Node  string     `json:"node"` // the Name of its writer
	Kind  kinds.Kind `json:"kind" anonymize:"no"`
	Quote Quote      `json:"quote"`
	Count int        `json:"count"` // how often the node logged it in a row

	Untimed bool `json:"untimed,omitempty"` // its line has no date, so At only keeps the order of its log

	Level   byte      `json:"-"` // # for a warning, * for a notice; 0 if the line doesn't say
	Last    time.Time `json:"-"` // of the last repetition
	Role    byte      `json:"-"` // M, S, X for a sentinel, C for a child or a server that is starting; 0 before Redis 3
	IsFatal bool      `json:"-"` // the server exits after this line

	// A report's copy of the entry shares these with the state, and they are never anonymized.
	Fields   map[string]string         `json:"-" anonymize:"no"` // of its event, as package view names them
	Source   *Source                   `json:"-" anonymize:"no"`
	*Details `json:"-" anonymize:"no"` // shared by entries with the same message
}

// Details is what the reader has found in a message, beside the fields of its event. Most are zero.
type Details struct {
	Keys    int64         // that a snapshot had; negative if the line doesn't say
	Offset  int64         // of a full resync, or of a request to resume; negative if the line doesn't say
	Surplus int64         // by how many bytes of replication another node was ahead
	Age     time.Duration // of a snapshot

	Option string    // that a sentinel has set for a master
	Quorum int       // that a sentinel has set or reached; negative if the line is damaged
	Agreed int       // how many sentinels agreed at an o_down; negative if the line is damaged
	Until  time.Time // when a sentinel may start the next failover, on the clock of its log

	Members     []Member // that a cluster's line names by ID and address
	Directive   string   // that a starting server has refused
	SystemError string   // such as "No space left on device"
	SyncFault   SyncFault
	LoginFault  LoginFault // of LoginRefused
	Command     string     // that an ACL has refused, in capitals; "" if the line doesn't say

	IsPromotion  bool // the writer has become a master by a command
	IsTimeout    bool // a link has ended because the master was silent
	IsAOF        bool // the data was loaded from an append-only file
	IsOfFork     bool // a save has failed at the fork
	IsOfSync     bool // a replica has failed to store the snapshot that it received
	IsFunction   bool // a function is busy, not a script
	IsDamaged    bool // a snapshot has a wrong checksum, or ends early
	IsBadCommand bool // an append-only file has a damaged or unfinished command
}

// Member is a node of a cluster, as a line names it.
type Member struct{ ID, Addr string }

// SyncFault is why a replica couldn't sync. A lower one says more.
type SyncFault int

// The faults.
const (
	MasterProtected SyncFault = iota + 1
	LoginRefused
	MasterUnlinked // it is a replica without a link itself
	CommandMissing
	MasterCantSave
	MasterBusy
	MasterFull // it has reached maxclients
	SnapshotUnreadable
	TLSFails
	NameUnresolved
	DialNeverSent // it failed before it reached the network
	DialRefused
	DialUnanswered
	ClosedEarly
	TransferCut // while it waited for the snapshot, or received it
)

// LoginFault is why a master has turned a replica away. It is 0 if the reply doesn't say.
type LoginFault int

// The faults.
const (
	WrongPassword LoginFault = iota + 1
	MissingPassword
	NeedlessPassword
	MissingPermission
)

// LogLines are the messages that make entries of one kind. Rules declare them, and the reader looks for them.
type LogLines struct {
	Kind     kinds.Kind
	Lines    []string // each is a prefix of the message after the level mark, or "PREFIX…LATER PART"
	EndLines []string // prefixes of the lines that show that the trouble has ended
	IsFatal  bool     // a server that is starting exits with this error
}

// SavedLine ends trouble with snapshots, and dates a log by rdb_last_save_time.
const SavedLine = "Background saving terminated with success"

// KeyCount is Keys for an entry that may be nil.
func (e *Entry) KeyCount() int64 {
	if e == nil {
		return -1
	}
	return e.Keys
}

// ReplicationOffset is Offset for an entry that may be nil.
func (e *Entry) ReplicationOffset() int64 {
	if e == nil {
		return -1
	}
	return e.Offset
}

// Name returns the name of a sentinel's event, or else the entry's kind.
func (e *Entry) Name() kinds.Kind {
	if e.Kind == event.Sentinel {
		return kinds.Kind(e.Fields["name"])
	}
	return e.Kind
}

// QuoteOrNone is Quote for an entry that may be nil.
func (e *Entry) QuoteOrNone() Quote {
	if e == nil {
		return Quote{}
	}
	return e.Quote
}

// showsLink reports whether a replica has reached its master.
func (e *Entry) showsLink() bool {
	return e.Kind == event.FullSync || e.Kind == event.Continue || e.Kind == event.LinkUp
}

// Subject returns the node that an entry is about, or nil.
func (st *State) Subject(e *Entry) *Node {
	switch f := e.Fields; {
	case e.Kind == event.Sentinel && f["role"] == "sentinel":
		return cmp.Or(st.ByKey[f["instance"]], st.ByKey[f["addr"]])
	case e.Kind == event.Sentinel:
		return st.ByKey[cmp.Or(f["leader"], f["addr"], f["master_addr"])]
	default:
		return st.ByKey[cmp.Or(f["leader"], f["peer"], f["node"], f["addr"], f["master"], f["lost"])]
	}
}

// Vote returns the voter and the candidate, if an entry is a vote and they are known.
func (st *State) Vote(e *Entry) (from, to *Node) {
	switch e.Name() {
	case event.VoteForLeader, event.ClusterVote:
		return e.Source.Node, st.Subject(e)
	case kinds.PeerVote:
		return st.ByKey[e.Fields["voter"]], st.Subject(e)
	}
	return nil, nil
}

// IsOfCluster reports whether only a node in cluster mode logs such a line.
func (e *Entry) IsOfCluster() bool { return strings.HasPrefix(string(e.Kind), "cluster.") }
