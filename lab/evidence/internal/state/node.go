package state

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// Node is a server or a sentinel. What the evidence doesn't show has its zero value.
type Node struct {
	Name      string // unique: from a file's name or a log prefix, or else its address or ID
	Label     string // replaces the Name in sentences, if it is set
	Role      view.Role
	IsDown    bool     // others consider it down at the end of the evidence
	IsRetired bool     // logs or files know it, but the replies from collect no longer list it
	IDs       []string // its sentinel or cluster IDs
	Addrs     []string // the latest one is last
	Host      string   // of the latest address
	Version   string
	Slots     []view.Slots
	Monitored []Monitored
	Settings  []Setting // those that matter for availability
	Files     []string  // its own; none if only other nodes mention it

	ClockShift time.Duration // added to the times in its logs, which are in another time zone

	Sources    []*Source
	IsSentinel bool
	Port       string
	Watches    map[string]*Watch // by the master's name
	suspicions []*Watch          // that haven't been judged yet

	States        Series[NodeState]
	Runs          []*Run
	FollowsItself bool
	Part          Part
	Groups        []string // the names of the masters that sentinels' logs list it under
	Replicas      []*Node  // at the end
	Sentinels     []*Watch // that list it at the end

	observedName string // that a watcher draws it under, if that is none of its peers' names for it
}

// Monitored is a master that a sentinel monitors at the end.
type Monitored struct {
	Name   string
	Master *Node
	Quorum int // 0 if it is unknown
}

// Part is what a node was in its last failover. It is 0 if the node had none.
type Part int

// The parts.
const (
	OldMaster Part = iota + 1 // the master that was replaced
	NewMaster                 // the replica that took over
)

// NameOrNone returns "" for nil.
func NameOrNone(n *Node) string {
	if n == nil {
		return ""
	}
	return n.Name
}

// Now returns the node's last known state. A nil node has the zero state.
func (n *Node) Now() NodeState {
	if n == nil || len(n.States) == 0 {
		return NodeState{}
	}
	return *n.States[len(n.States)-1].value
}

// LogsAt reports whether one of the node's own logs covers a time.
func (n *Node) LogsAt(t time.Time) bool { return n.LogAt(t) != nil }

// LogAt returns the node's log that covers a time, or nil.
func (n *Node) LogAt(t time.Time) *Source {
	return lists.First(n.Sources, func(s *Source) bool {
		return s.Kind == LogSource && !t.Before(s.First) && !t.After(s.Last)
	})
}

// loggedAsReplica reports whether a node, which may be nil, wrote its entries before and after a time as a replica.
func (n *Node) loggedAsReplica(t time.Time) bool {
	if n == nil || !n.LogsAt(t) {
		return false
	}
	entries := n.LogAt(t).Entries
	next, _ := slices.BinarySearchFunc(entries, t, func(e *Entry, t time.Time) int { return e.At.Compare(t) })
	if next == 0 || next == len(entries) {
		return false
	}
	before := entries[next-1]
	return before.Role == 'S' && before.Kind != event.ClusterWon && entries[next].Role == 'S'
}

// LastLog returns the log that ends last, or nil.
func (n *Node) LastLog() (last *Source) {
	for _, s := range n.Sources {
		if s.Kind == LogSource && (last == nil || !s.Last.Before(last.Last)) {
			last = s
		}
	}
	return last
}

// Setting returns the node's last directive with one of the names.
func (n *Node) Setting(names ...string) (Setting, bool) {
	for _, d := range slices.Backward(n.Settings) {
		if slices.Contains(names, d.Name) {
			return d, true
		}
	}
	return Setting{Args: []string{""}}, false
}

// Keys returns how many keys the node has by its reply, or -1 if that is unknown.
func (n *Node) Keys() int64 {
	s := n.Now().Reply
	if s == nil || n.IsSentinel || s.Info["loading"] == "1" {
		return -1
	}
	all := s.Keyspace()
	if !all.IsListed && !s.IsCollected {
		return -1
	}
	return all.Keys
}

// HasAsked reports whether a node of the whole state has given a fresh reply.
func HasAsked(n *Node) bool {
	return n != nil && slices.ContainsFunc(n.Sources, func(s *Source) bool { return s.IsCollected })
}

// EntriesOf returns the entries of a kind in the node's last log.
func (n *Node) EntriesOf(kind kinds.Kind) (entries []*Entry) {
	for _, e := range cmp.Or(n.LastLog(), new(Source)).Entries {
		if e.Kind == kind {
			entries = append(entries, e)
		}
	}
	return entries
}

// FileSetting returns the last directive with a name in the node's configuration files.
func (n *Node) FileSetting(name string) (found Setting, ok bool) {
	for _, s := range n.Sources {
		if d, has := s.Setting(name); has && s.Kind == ConfigSource {
			found, ok = d, true
		}
	}
	return found, ok
}

// HasSetting reports whether its files or replies have a directive with one of the names.
func (n *Node) HasSetting(names ...string) bool {
	_, ok := n.Setting(names...)
	return ok
}

// FileDirectives returns what the node's configuration files have, with stand-ins for secrets.
func (n *Node) FileDirectives() (all []carry.Directive) {
	for _, s := range n.Sources {
		if s.Kind == ConfigSource {
			all = append(all, s.Directives...)
		}
	}
	return all
}

// EndedWords say how a process has ended.
var EndedWords = map[view.NodeState]say.Text{view.StateStopped: {
	En: "stopped",
	Zh: "已停止",
}, view.StateKilled: {
	En: "crashed",
	Zh: "已崩溃",
}}
