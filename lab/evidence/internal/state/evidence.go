package state

import (
	"time"

	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// File is one file of the input.
type File struct {
	Name               string `json:"name"`
	Lines              int    `json:"lines"`
	NotUnderstood      int    `json:"not_understood"`
	FirstNotUnderstood int    `json:"first_not_understood,omitempty"` // a line number
	FirstWrapped       int    `json:"-"`                              // a line number

	Skipped bool          `json:"skipped,omitempty"` // it is a data file, or a link or device inside a folder
	Error   sentence.Text `json:"error,omitzero"`    // why it wasn't read to its end
}

// Setting is a directive. A sentinel's has a name of two words, such as "sentinel monitor". A password's Args are
// hidden.
type Setting struct {
	Name  string   `json:"name"`
	Args  []string `json:"args"`
	Quote Quote    `json:"quote"`

	Renamed string `json:"-" anonymize:"no"` // the command of a rename-command, if sentinels need that command
}

// Unanswered is a node that gave collect no replies.
type Unanswered struct {
	Addr   string
	Cause  Cause
	Reason string // collect's words, for the user
	Quote  Quote
}

// Cause is why a node gave no replies.
type Cause int

// The causes.
const (
	OtherCause Cause = iota // such as a failed TLS handshake
	ErrorReply              // such as BUSY
	NotDialed               // only the nodes of one machine were asked
	NoListener              // the connection was refused
	NoAnswer                // it timed out, or has no route
	NoAddress               // its name doesn't resolve here, which says nothing about the node
	NoLogin                 // it didn't let collect log in
)

// IsSilent reports whether the node didn't answer at all.
func (u Unanswered) IsSilent() bool { return u.Cause == NoListener || u.Cause == NoAnswer }

// ShowsLife reports whether a server has replied at the address, although only with an error.
func (u Unanswered) ShowsLife() bool { return u.Cause == ErrorReply || u.Cause == NoLogin }

// IsUnreached reports whether nothing was heard from the address.
func (u Unanswered) IsUnreached() bool { return u.IsSilent() || u.Cause == NoAddress }

// ClientError is the first line with a kind of client error.
type ClientError struct {
	Kind  kinds.Kind
	Quote Quote
	Addr  string // of the server, if the line or its prompt has one

	IsFunction        bool // a function is busy, not a script
	IsSentinelCommand bool // the unknown command is SENTINEL
	IsOfCollect       bool // collect got it, so it is current
}

// Warning is the warnings that no rule knows, and that differ only in numbers, IDs and addresses.
type Warning struct {
	Quote Quote  // the first of them
	Words string // of that line, for the user
	Count int

	Sources       []*Source
	HasLooseLines bool // that are from no log, or from more logs than it lists
}

// RefusedLine is a line of a node's file that keeps a server from starting.
type RefusedLine struct {
	Text      say.Text // names the line and the reason
	IsCertain bool     // the real server refuses it too
	Node      *Node
	Quote     Quote

	IsOfLineEnds bool // the whole file is one line, since it has no LF
}

// ManagedService is a provider that replaces masters by itself. The zero value stands for none.
type ManagedService struct {
	Name  string
	Quote Quote // the line that shows it
}

// Circumstances is what the caller knows beside the evidence.
type Circumstances struct {
	IsPractice   bool      // the nodes are somebody's own processes on one machine, as in a tutorial
	Today        time.Time // the day whose times need no date; zero for the last day of the evidence
	Observations []Observation
	Client       Client
	Start        *Start // that a watcher asks about; may be nil
}

// Client is what a lab's client has met. Outside a lab, it is zero.
type Client struct {
	IsFailing     bool // some of its writes, at present
	MissingWrites int  // that were acknowledged
}

// Observation is what somebody who watches a node over time knows, and no single reply shows. What is unknown is zero.
type Observation struct {
	Addr    string
	Name    string   // what sentences call it, if not its address
	Aliases []string // the other addresses by which nodes know it

	FormerAddrs []string // that it has given up, and that no other node has

	Role          view.Role // by its last reply
	IsSilent      bool      // it owes a reply
	NeedsLogin    bool
	PID           int    // of its process on this machine, while that exists
	Container     string // its name, while the node runs in one
	IsSuspended   bool   // that process or container
	IsReplaced    bool   // it was a master, and a replica that took over answers
	WasEmpty      bool   // when it became a replica
	CameBackEmpty bool   // its last process had keys, and the present one has had none
	WasWiped      bool   // it restarted as a master without its keys, whatever it holds or is now
	LacksWrites   bool   // it is a master, and a client has just missed writes that had been acknowledged
	WasCutOff     bool   // by a network partition, when it was last considered down as a master
	FormerMaster  string // of the process before the present one
	FormerDir     string // of its last process that was a member of a cluster

	CheckedRestarts []CheckedRestart // its latest ones, oldest first

	EditedFile string     // the name of its file, if that has changed since the process read it
	File       ConfigFile // that its process was started with

	LastReply time.Time // of a node that no longer answers; in UTC within a state
}

// Observed returns the zero value for a node that nobody watches.
func (st *State) Observed(n *Node) Observation {
	for _, o := range st.Observations {
		if st.ByKey[o.Addr] == n {
			return o
		}
	}
	return Observation{}
}

// AddNotUnderstood counts lines that nothing could read.
func (f *File) AddNotUnderstood(line, count int) {
	if f.NotUnderstood += count; f.FirstNotUnderstood == 0 || line < f.FirstNotUnderstood {
		f.FirstNotUnderstood = line
	}
}

// HasUnreadEdit reports whether a watched node's file has changed since its start, and no CONFIG SET may have made the
// same change to the running node.
func (st *State) HasUnreadEdit(o Observation) bool {
	reply := st.ByKey[o.Addr].Now().Reply
	return o.EditedFile != "" && reply != nil && reply.Calls("calls", "config|set") == 0
}

// CheckedRestart is a master's restart that a watcher has judged by its key counts.
type CheckedRestart struct {
	KeptKeys bool // the master loaded at least as many keys as it last had
	WasSaved bool // and its last reply before showed no unsaved write
}
