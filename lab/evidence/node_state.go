package evidence

import (
	"slices"
	"sort"
	"time"

	"redislab/lab/internal/lists"
	"redislab/lab/view"
)

// history is the values that something has had, each from an index of the timeline on. The index after the last entry has what files and
// replies add.
type history[T any] []change[T]

type change[T any] struct {
	from  int
	value *T
}

// at returns the value at an index, or the zero value if it had none yet.
func (h history[T]) at(i int) (value T) {
	if n := sort.Search(len(h), func(k int) bool { return h[k].from > i }); n > 0 {
		return *h[n-1].value
	}
	return value
}

// edit returns the value from an index on, for changing. No later index may have one.
func (h *history[T]) edit(i int) *T {
	if len(*h) == 0 || (*h)[len(*h)-1].from < i {
		value := h.at(i)
		*h = append(*h, change[T]{i, &value})
	}
	return (*h)[len(*h)-1].value
}

// compact drops the last value of a history if it changes nothing. Most lines of a log don't, and a value can be large.
func compact[T comparable](h *history[T]) {
	if n := len(*h); n > 1 && *(*h)[n-1].value == *(*h)[n-2].value {
		*h = (*h)[:n-1]
	}
}

// nodeState is what the evidence has shown about a node so far. The zero value means that nothing is known.
type nodeState struct {
	role            view.Role
	master          *Node
	isFormer        bool // it was replaced as a master, and has shown no role since
	isForgotten     bool // the replies from collect no longer list it
	isStray         bool // it is forgotten, but its log shows no end
	isDownInReplies bool // and not only in a log or a file
	link

	ended   view.NodeState // by its own log
	down    string         // by the latest report of another node: s_down, o_down or fail
	downAt  time.Time
	downBy  Quote
	reply   *source // its latest INFO
	run     *run
	outage  Quote  // its line that says the cluster is down
	pending *Entry // a manual failover, a load or a script that hasn't ended
	voted   *Node  // the replica that it has voted for since it saw a master fail
	failed  *Node  // that master

	mark     Text // its part in a failover
	markFrom int
	epoch    uint64
	tilt     *Entry
}

// link is a replica's connection to its master. Only its own log and replies show it.
type link struct {
	status  string    // linkUp, linkDown or ""
	reached time.Time // when it last began to receive data
	dial    Quote     // its last attempt to connect
	syncing Quote     // the last sign of a full resync that hasn't ended
	lost    *Entry    // where the link broke
	errors  [3]*Entry // the latest ones since, the newest first
}

// failures returns the errors that there are.
func (l link) failures() []*Entry {
	return slices.DeleteFunc(l.errors[:], func(e *Entry) bool { return e == nil })
}

const (
	linkUp   = "up"
	linkDown = "down"
)

// run is the life of one server process, as far as its log shows it.
type run struct {
	pid, index                 int // index is that of last in the timeline
	start, ready, end, last    *Entry
	loaded, snapshot, finalRDB *Entry // where it had loaded its files, the age of its RDB file, and its save at the shutdown
	finalAOF                   *Entry // its fsync at the shutdown
	newAOF                     *Entry // where it began an append-only file
	keys, request              *Entry // its last key count and its last offer to resume
	copies                     []fullSync
	demoted                    *Entry // its first line as a replica after it was a master
	wasReplaced                bool   // another node took over from it
	hasSynced                  bool
	lastRole                   view.Role
	lostReplica                *Entry           // since it last synced one
	dropped                    map[*Node]*Entry // the same for each replica; nil stands for an unknown one
}

// fullSync is a full resync, which replaces a node's data.
type fullSync struct {
	begin, request, keysBefore, keys *Entry
	wasMaster                        bool // and nobody had taken over from it
	wasReplaced                      bool // so its offset may only count the sentinels' messages
	isSameMaster                     bool // as before its link broke
}

// promotion is a replica's change into a master.
type promotion struct {
	at        *Entry
	node, old *Node
	before    nodeState
	oldRun    *run
	hadSynced bool   // since it started
	dropped   *Entry // where the old master had lost this replica
}

// follow makes the node a replica. master is nil if it is unknown.
func (s *nodeState) follow(master *Node) {
	if s.role == view.Replica && s.master == nil {
		s.master = master
	} else if s.role != view.Replica || s.master != master {
		s.role, s.master, s.link, s.isFormer = view.Replica, master, link{}, false
	}
}

// leave gives the node a role in which it has no master.
func (s *nodeState) leave(role view.Role) {
	s.role, s.master, s.link, s.isFormer = role, nil, link{}, false
}

func (s *nodeState) hasNoRole() bool { return s.role == "" && !s.isFormer }

func (s nodeState) isGone() bool { return s.down != "" || s.ended != "" }

// now returns the node's last known state. A nil node has the zero state.
func (n *Node) now() nodeState {
	if n == nil || len(n.states) == 0 {
		return nodeState{}
	}
	return *n.states[len(n.states)-1].value
}

// logsAt reports whether one of the node's own logs covers a time.
func (n *Node) logsAt(t time.Time) bool { return n.logAt(t) != nil }

// logAt returns the node's log that covers a time, or nil.
func (n *Node) logAt(t time.Time) *source {
	return lists.First(n.sources, func(s *source) bool {
		return s.kind == logSource && !t.Before(s.first) && !t.After(s.last)
	})
}
