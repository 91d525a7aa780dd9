package state

import (
	"slices"
	"strings"
	"time"

	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/view"
)

// SourceKind is what a source is made of.
type SourceKind int

const (
	LogSource    SourceKind = iota
	ConfigSource            // redis.conf, sentinel.conf or nodes.conf
	ReplySource
)

// Source is a part of a file that comes from one node.
type Source struct {
	Kind       SourceKind
	File       string
	Label      string // the container, pod or host in the prefix of its lines
	isAlone    bool   // its file has only this node, so the file's name may be the node's
	IsSentinel bool
	Port       string
	Addr       string // its own, if it says so
	ID         string // its sentinel or cluster ID; the last one, if it had several
	IDQuote    Quote
	Version    string
	Service    ManagedService
	Node       *Node // set by [New]

	// Of a log.
	PID           int
	Section       int // how many fences and headings precede it in its file
	Entries       []*Entry
	First, Last   time.Time
	Role          byte                 // the letter in its newest line
	IsUntimed     bool                 // none of its lines has a date
	HasZone       bool                 // its lines state their time zone
	LastTimes     map[string]time.Time // of the lines that show the end of some trouble, by their prefix
	LastWarningAt time.Time
	LastWarning   *Warning
	HasStart      bool // it has a line that a server logs when it starts
	IsTrimmed     bool
	IsAligned     bool // its clock has been compared with those of the other aligned logs

	// Of configuration and replies.
	Settings       []Setting
	Directives     []carry.Directive // all that a twin can use
	NoConfig       Quote             // the error that shows that it doesn't know the command CONFIG
	FirstSample    *Source           // an earlier INFO of the same process
	NoSecondSample Quote             // collect's reason
	Info           map[string]string
	InfoQuotes     map[string]Quote
	Members        map[string]Quote // the lines of CLUSTER NODES, by ID
	LastPong       int64            // the latest time in those lines, in Unix milliseconds
	Cluster        *view.ClusterView
	Instances      []Instance
	Denials        []Denial // from ACL LOG, the newest first
	HasOwnPrompt   bool
	IsWholeConfig  bool   // the server's parser gets its file
	Dialed         string // the address at which collect asked, if that may be a tunnel's
	Prompt         string // the address in its prompt, if that is one that every host has
	PromptRun      int    // the same for replies in a row at one prompt of a file
	IsAnnounced    bool   // addr is from a directive
	Announced      string // the address in its announce directives, even if that is another node's
	// its members are from redis-cli --cluster check, which lists those that it reached, without flags
	IsChecked    bool
	IsCollected  bool     // its file begins with CollectedHeader
	IsCut        bool     // it is from collect, but its file ends early; IsCollected is false then
	Aliases      []string // more addresses from that line
	IsUnfiltered bool     // it follows the command CLUSTER NODES with no pipe after it, or is a file of its own
}

// Instance is a master, replica or sentinel in a reply to SENTINEL MASTERS, REPLICAS or SENTINELS.
type Instance struct {
	Master string // its name; "" when the paste doesn't say
	Fields map[string]string
	Quotes map[string]Quote // of each field
	Quote  Quote            // its address and flags
}

// HasFlag reports whether the sentinel gives it a flag such as s_down.
func (i Instance) HasFlag(flag string) bool {
	return slices.Contains(strings.Split(i.Fields["flags"], ","), flag)
}

// Addr returns "" if the reply lacks a part of the address.
func (i Instance) Addr() string { return address.Join(i.Fields["ip"], i.Fields["port"]) }

// Setting returns the last directive with a name whose arguments begin with args.
func (s *Source) Setting(name string, args ...string) (Setting, bool) {
	for _, d := range slices.Backward(s.Settings) {
		if d.Name == name && len(d.Args) > len(args) && slices.Equal(d.Args[:len(args)], args) {
			return d, true
		}
	}
	return Setting{}, false
}

// Overlaps reports whether two logs were written at the same time.
func (s *Source) Overlaps(o *Source) bool {
	return s.Kind == LogSource && o.Kind == LogSource && !s.IsUntimed && !o.IsUntimed && s.First.Before(o.Last) &&
		o.First.Before(s.Last)
}

// AppendNew appends a string unless it is empty, or the list has it.
func AppendNew(list []string, s string) []string {
	if s == "" || slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}

// Number returns -1 unless digits is a small number.
func Number(digits []byte) (n int) {
	for _, c := range digits {
		if c < '0' || c > '9' {
			return -1
		}
		n = n*10 + int(c-'0')
	}
	if len(digits) == 0 || len(digits) > 9 {
		return -1
	}
	return n
}
