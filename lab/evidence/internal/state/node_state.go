package state

import (
	"slices"
	"sort"
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
)

// Series is the values that something has had, each from an index of the timeline on. The index after the last entry
// has what files and replies add.
type Series[T any] []change[T]

type change[T any] struct {
	from  int
	value *T
}

// At returns the value at an index, or the zero value if it had none yet.
func (h Series[T]) At(i int) (value T) {
	if n := sort.Search(len(h), func(k int) bool { return h[k].from > i }); n > 0 {
		return *h[n-1].value
	}
	return value
}

// Edit returns the value from an index on, for changing. No later index may have one.
func (h *Series[T]) Edit(i int) *T {
	if len(*h) == 0 || (*h)[len(*h)-1].from < i {
		value := h.At(i)
		*h = append(*h, change[T]{i, &value})
	}
	return (*h)[len(*h)-1].value
}

// compact drops the last value of a history if it changes nothing. Most lines of a log don't, and a value can be large.
func compact[T comparable](h *Series[T]) {
	if n := len(*h); n > 1 && *(*h)[n-1].value == *(*h)[n-2].value {
		*h = (*h)[:n-1]
	}
}

// NodeState is what the evidence has shown about a node so far. The zero value means that nothing is known.
type NodeState struct {
	Role            view.Role
	Master          *Node
	IsFormer        bool // it was replaced as a master, and has shown no role since
	IsForgotten     bool // the replies from collect no longer list it
	IsStray         bool // it is forgotten, but its log shows no end
	IsDownInReplies bool // and not only in a log or a file
	Link

	Ended   view.NodeState // by its own log
	Down    string         // by the latest report of another node: s_down, o_down or fail
	downAt  time.Time
	DownBy  Quote
	Reply   *Source // its latest INFO
	Run     *Run
	Outage  Quote  // its line that says the cluster is down
	Pending *Entry // a manual failover, a load or a script that hasn't ended
	voted   *Node  // the replica that it has voted for since it saw a master fail
	failed  *Node  // that master

	Mark     say.Text // its part in a failover
	MarkFrom int
	Epoch    uint64
	Tilt     *Entry
}

// Link is a replica's connection to its master. Only its own log and replies show it.
type Link struct {
	Status  string    // LinkUp, LinkDown or ""
	reached time.Time // when it last began to receive data
	Dial    Quote     // its last attempt to connect
	Dialed  string    // the address of that attempt
	DialLog *Entry    // and its line
	Syncing Quote     // the last sign of a full resync that hasn't ended
	Lost    *Entry    // where the link broke
	Errors  [3]*Entry // the latest ones since, the newest first
}

// Failures returns the errors that there are.
func (l Link) Failures() []*Entry {
	return slices.DeleteFunc(l.Errors[:], func(e *Entry) bool { return e == nil })
}

// LoginFault returns why the master refuses the replica's login, or 0 if no error says so.
func (l Link) LoginFault() LoginFault {
	for _, e := range l.Failures() {
		if e.SyncFault == LoginRefused {
			return e.LoginFault
		}
	}
	return 0
}

const (
	LinkUp   = "up"
	LinkDown = "down"
)

// Run is the life of one server process, as far as its log shows it.
type Run struct {
	pid, Index              int // index is that of last in the timeline
	Start, Ready, End, Last *Entry
	// where it had loaded its files, the age of its RDB file, and its save at the shutdown
	Loaded, Snapshot, FinalRDB *Entry
	FinalAOF                   *Entry // its fsync at the shutdown
	NewAOF                     *Entry // where it began an append-only file
	Keys, request              *Entry // its last key count and its last offer to resume
	Copies                     []FullSync
	Demoted                    *Entry // its first line as a replica after it was a master
	WasReplaced                bool   // another node took over from it
	HasSynced                  bool
	LastRole                   view.Role
	LostReplica                *Entry           // since it last synced one
	dropped                    map[*Node]*Entry // the same for each replica; nil stands for an unknown one

	copiedBy  map[*Node]bool // the replicas that took a full copy while it was their master; nil is an unknown one
	successor *Node          // the first node that took over from it
}

// HasPassedDataOn reports whether its successor began with a full copy from this process, or may have.
func (r *Run) HasPassedDataOn() bool {
	if r.successor == nil || len(r.successor.Addrs) == 0 {
		return len(r.copiedBy) > 0
	}
	return r.copiedBy[r.successor] || r.copiedBy[nil]
}

// FullSync is a full resync, which replaces a node's data.
type FullSync struct {
	Begin, Request, KeysBefore, Keys *Entry
	WasMaster                        bool  // and nobody had taken over from it
	WasReplaced                      bool  // so its offset may only count the sentinels' messages
	HadSynced                        bool  // since it started
	IsSameMaster                     bool  // as before its link broke
	Master                           *Node // nil if it is unknown
}

// Promotion is a replica's change into a master.
type Promotion struct {
	At        *Entry
	Node, Old *Node
	Before    NodeState
	OldRun    *Run
	HadSynced bool   // since it started
	Dropped   *Entry // where the old master had lost this replica
}

// follow makes the node a replica. master is nil if it is unknown.
func (s *NodeState) follow(master *Node) {
	if s.Role == view.Replica && s.Master == nil {
		s.Master = master
	} else if s.Role != view.Replica || s.Master != master {
		s.Role, s.Master, s.Link, s.IsFormer = view.Replica, master, Link{}, false
	}
}

// leave gives the node a role in which it has no master.
func (s *NodeState) leave(role view.Role) {
	s.Role, s.Master, s.Link, s.IsFormer = role, nil, Link{}, false
}

func (s *NodeState) hasNoRole() bool { return s.Role == "" && !s.IsFormer }

// IsGone reports whether the node has ended, or others consider it down.
func (s NodeState) IsGone() bool { return s.Down != "" || s.Ended != "" }
