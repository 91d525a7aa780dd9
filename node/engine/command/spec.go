package command

import (
	"slices"
	"strings"
)

// Flags are the properties of a command that COMMAND INFO lists.
type Flags uint32

// The flags of Redis 7.0, in the order COMMAND INFO prints them. MayReplicate and
// Protected follow the others and are never printed.
const (
	Write Flags = 1 << iota
	ReadOnly
	DenyOOM
	Module
	Admin
	PubSub
	NoScript
	Blocking
	Loading
	Stale
	SkipMonitor
	SkipSlowlog
	Asking
	Fast
	NoAuth
	NoMandatoryKeys
	NoAsyncLoading
	NoMulti
	MovableKeys
	AllowBusy

	MayReplicate // may send something to replicas although it is not a Write (PUBLISH, EVAL, PFCOUNT)
	Protected    // refused unless enable-debug-command or enable-module-command allows it
)

// flagNames are the printed names, lowest bit first.
var flagNames = [...]string{
	"write", "readonly", "denyoom", "module", "admin", "pubsub", "noscript", "blocking",
	"loading", "stale", "skip_monitor", "skip_slowlog", "asking", "fast", "no_auth",
	"no_mandatory_keys", "no_async_loading", "no_multi", "movablekeys", "allow_busy",
}

// Spec holds the facts about one command or sub-command. Rows are data: COMMAND, gates, key extraction and the README's table are
// made from them. The texts about a command are in its sentences.
type Spec struct {
	Name       string // lower case; sub-commands carry only their own part ("get" of "config|get")
	Parent     string // container command of a sub-command, else ""
	Arity      int    // > 0 exactly, < 0 at least; counts the name(s)
	Flags      Flags
	ACL        []string // categories without @
	KeySpecs   []KeySpec
	Tips       []string
	Group      string
	Since      string
	Complexity string   // O(…); sentences.cost says what is counted
	History    []string // versions that changed the command
	DocFlags   []string
	Deprecated string // deprecated_since
	Args       []Arg
	Subs       []*Spec

	// FirstKey, LastKey and Step are the older description of where keys are (COMMAND INFO).
	FirstKey, LastKey, Step int
	// GetKeys appends to dst the keys that key specs cannot describe (SORT … STORE, MIGRATE …). Call Keys instead.
	GetKeys func(dst []KeyRef, argv [][]byte) []KeyRef

	Handler Handler // nil when the node does not serve the command

	// ID numbers the commands and sub-commands of a Table from 0. It is an index for slices of length Table.Len.
	ID int

	fullName        string // of a sub-command
	subcommandIndex *specIndex
}

// FullName returns the name that errors, INFO commandstats and COMMAND print: "get", "config|get".
func (s *Spec) FullName() string {
	if s.Parent == "" {
		return s.Name
	}
	return s.fullName
}

// ArityOK reports whether the arity allows argc arguments, the names of the command included.
func (s *Spec) ArityOK(argc int) bool {
	return s.Arity > 0 && argc == s.Arity || s.Arity <= 0 && argc >= -s.Arity
}

// IsContainer reports whether the command has sub-commands.
func (s *Spec) IsContainer() bool { return len(s.Subs) != 0 }

// InCategory reports whether the command is in an ACL category, given without @ and in upper or lower case.
func (s *Spec) InCategory(category string) bool {
	return slices.ContainsFunc(s.ACL, func(c string) bool { return strings.EqualFold(c, category) })
}

// Arg documents one argument (COMMAND DOCS).
type Arg struct {
	Name       string
	Display    string // what a manual shows instead of the name; "" if it is the same
	Type       ArgType
	Key        int // number of the argument's key spec counted from 1; 0 when it is not a key
	Token      string
	Since      string
	Deprecated string
	Flags      ArgFlags
	Args       []Arg // of a block or oneof
}

// ArgType is the kind of an argument.
type ArgType uint8

// The kinds of Redis 7.0.
const (
	StringArg ArgType = iota
	IntegerArg
	DoubleArg
	KeyArg
	PatternArg
	UnixTimeArg
	PureToken
	OneOf
	BlockArg
)

var argTypeNames = [...]string{
	"string", "integer", "double", "key", "pattern", "unix-time", "pure-token", "oneof", "block",
}

// String returns the name that COMMAND DOCS prints.
func (t ArgType) String() string { return argTypeNames[t] }

// ArgFlags are the properties of an argument.
type ArgFlags uint8

// The flags of Redis 7.0, in the order COMMAND DOCS prints them.
const (
	Optional ArgFlags = 1 << iota
	Multiple
	MultipleToken
)

var argFlagNames = [...]string{"optional", "multiple", "multiple_token"}
